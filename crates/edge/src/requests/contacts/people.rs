//! Answers the requests about cards, friends and the directory.
//!
//! [`Asker`] is the session that asks, and `me` its user.

use super::{
    Asker, Result,
    directory::{self, Entry},
    listing, listing_with_total,
    pinyin::{self, Search},
};
use crate::{
    protocol::{
        contacts::{CardEdit, FriendEdit},
        errors::{ClientError, Code},
    },
    requests::{fields::MAX_SEARCH, strangers},
};
use hongyan_core::{
    account::Account,
    contacts::{
        Rules, Why,
        paging::{Page, Wanted},
        profiles::{self, Choices, Details, Field},
        requests::State,
    },
    log::{FactKey, Table},
    model::UserKey,
    read::{self, View, acquaintances::Tie, friends, records},
    replica::Refused,
    rights::{Action, Rule},
};
use serde_json::{Value, json};
use std::{collections::HashMap, sync::Arc};

fn no_user() -> Refused {
    Why::NoUser.because("there is no such user")
}

fn search(text: Option<&str>) -> Result<Search> {
    let text = text.unwrap_or_default();
    if text.len() > MAX_SEARCH {
        return Err(ClientError::field("text", format_args!("exceeds {MAX_SEARCH} bytes")));
    }
    Ok(Search::new(text))
}

/// The card of `user` as `me` sees it.
fn card(view: View<'_>, rules: &Rules, me: &UserKey, user: &UserKey) -> Result<Value, Refused> {
    let profile = read::profile(view, user)?;
    let friend = friends::get(view, me, user)?;
    let has_no_account = profile.registered.is_none() || Account::read(view, user)?.is_gone();
    let is_hidden = has_no_account && user != me;
    // A user can still look at a friend who no longer has an account, and remove the friend.
    if is_hidden && friend.is_none() {
        return Err(no_user());
    }

    let choices = Choices::read(view, user)?;
    let visible_details = Details::visible(view, rules, user, me)?;
    let details = if is_hidden { None } else { visible_details };
    let mut card = json!({
        "id": user.id(),
        "name": profile.name,
        "portrait": profile.portrait,
        "remark": if friend.is_some() { friends::remark(view, me, user)? } else { Arc::default() },
        "friend": friend.is_some(),
        "friend_attributes": friend.map_or_default(|friend| friend.attributes),
        "profile": details.as_ref().map(Details::json),
        "adding": choices.adding.unwrap_or(rules.adding),
    });

    if user == me {
        let or_default = |choice: Value| if choice.is_null() { "default".into() } else { choice };
        card["settings"] = json!({
            "visibility": or_default(json!(choices.visibility)),
            "adding": or_default(json!(choices.adding)),
        });
        card["defaults"] = json!({ "visibility": rules.visibility, "adding": rules.adding });
    }
    Ok(json!({ "card": card }))
}

/// A row in the list of friends or in the directory.
fn person(view: View<'_>, entry: &Entry, remark: &str) -> Result<Value, Refused> {
    let portrait = view.store.fact(&FactKey::Portrait(entry.user.clone()))?;
    Ok(json!({
        "id": entry.user.id(),
        "name": entry.name,
        "portrait": portrait.as_ref().and_then(|fact| fact.text()).map_or("", |text| text),
        "remark": remark,
        "letter": pinyin::letter(&entry.key),
    }))
}

/// A page of the friends of `me` who match a search, sorted by remark or name.
fn contacts(view: View<'_>, me: &UserKey, search: &Search, wanted: &Wanted) -> Result<Value, Refused> {
    let users: Vec<_> = friends::all(view, me)?.into_iter().map(|(user, _)| user).collect();
    let total = users.len();
    let remark_records = records::of::<Arc<str>>(view, Table::REMARKS, me)?;
    let remarks: HashMap<_, _> =
        remark_records.into_iter().map(|record| (record.name, record.value)).collect();
    let names = directory::names(view, &users)?;

    let mut matching = Vec::new();
    for (user, name) in users.into_iter().zip(names) {
        let remark = remarks.get(user.id()).map_or("", |remark| remark);
        let entry = Entry::new(user, name, remark);
        if entry.matches(search) || search.matches(remark) {
            matching.push((entry.key.to_string(), (entry, remark)));
        }
    }

    let page = wanted.of(matching);
    let rows =
        page.rows.iter().map(|(entry, remark)| person(view, entry, remark)).collect::<Result<_, _>>()?;
    Ok(listing_with_total("users", Page { rows, next: page.next }, total))
}

/// A row of the directory, which also says whether the user is a friend of `me`.
fn directory_row(view: View<'_>, me: &UserKey, entry: &Entry) -> Result<Value, Refused> {
    let is_friend = friends::are_friends(view, me, &entry.user)?;
    let remark = if is_friend { friends::remark(view, me, &entry.user)? } else { Arc::default() };

    let mut row = person(view, entry, &remark)?;
    row["friend"] = is_friend.into();
    Ok(row)
}

impl Asker {
    /// The card of the user with this id, or with this handle (a unique name for lookups).
    pub(super) async fn card(&self, user: Option<&str>, handle: Option<Arc<str>>) -> Result {
        let user = match (user, &handle) {
            (Some(id), None) => Some(self.user("user", id)?),
            (None, Some(_)) => None,
            _ => return Err(ClientError::new(Code::BadFrame, "card needs either user or handle")),
        };
        // A session that may not look up ids gets only the cards of users whom it knows.
        if let Some(user) = &user
            && let Err(why) = self.session.rights().check(Action::Guarded(Rule::Lookup))
            && strangers::known(&self.session, vec![user.clone()], Tie::Name).await?.is_empty()
        {
            return Err((&why).into());
        }

        let read = self.read(move |view, me, rules| {
            let user = match handle {
                Some(handle) => profiles::by_handle(view, me.app(), handle.trim())?,
                None => user,
            };
            let user = user.ok_or_else(no_user)?;
            Ok((card(view, rules, me, &user)?, user))
        });
        let (card, user) = read.await?;
        self.introduce([&user]);
        Ok(card)
    }

    /// Lets the session look up the names of users who appear in a response, even if the app's policy forbids
    /// lookups of strangers.
    pub(super) fn introduce<'a>(&self, users: impl IntoIterator<Item = &'a UserKey>) {
        if self.session.rights().policy().forbids(Rule::Lookup) {
            let mut people = self.session.people.lock();
            users.into_iter().for_each(|user| people.introduce(user));
        }
    }

    pub(super) async fn edit_card(&self, edit: CardEdit) -> Result {
        let CardEdit { birthday, location, email, gender, attributes, visibility, adding } = edit;
        let gender = gender.map(|number| number.to_string().into());
        let edits = [
            (Field::Birthday, birthday),
            (Field::Location, location),
            (Field::Email, email),
            (Field::Gender, gender),
        ];
        let fields = edits.into_iter().filter_map(|(field, value)| Some((field, value?))).collect();

        self.change(vec![], move |plan, me| {
            // The privacy settings are written before the profile, so that a profile is never visible to more
            // users than its user has wanted.
            if let Some(choice) = visibility {
                plan.set_visibility(me, choice.own())?;
            }
            if let Some(choice) = adding {
                plan.set_adding(me, choice.own())?;
            }
            plan.edit_profile(me, &Details { fields, attributes })
        })
        .await?;
        self.card(Some(self.me().id()), None).await
    }

    pub(super) async fn contacts(&self, text: Option<&str>, wanted: Wanted) -> Result {
        let search = search(text)?;
        self.read(move |view, me, _| contacts(view, me, &search, &wanted)).await
    }

    pub(super) async fn directory(&self, text: Option<&str>, wanted: Wanted) -> Result {
        if !self.rules.directory {
            return Err(ClientError::new(
                Code::NotAllowed,
                "this app does not let users list all others (contacts.directory)",
            ));
        }
        let search = search(text)?;

        let edge = &self.session.edge;
        let users = edge.directories.users(&edge.hub, self.me().app()).await?;
        self.read(move |view, me, _| {
            let page = users.page(&search, &wanted);
            let mut rows = Vec::new();
            for entry in page.rows {
                if !Account::read(view, &entry.user)?.is_gone() {
                    rows.push(directory_row(view, me, entry)?);
                }
            }
            Ok(listing_with_total("users", Page { rows, next: page.next }, users.len()))
        })
        .await
    }

    /// A page of the user's remarks, without those for former friends.
    pub(super) async fn remarks(&self, wanted: Wanted) -> Result {
        self.read(move |view, me, _| {
            let all = records::of::<Arc<str>>(view, Table::REMARKS, me)?.into_iter();
            let page = wanted.of(all.map(|record| (record.name.to_string(), record)).collect());

            let mut rows = Vec::new();
            for record in page.rows {
                if let Ok(user) = me.sibling(&record.name)
                    && friends::are_friends(view, me, &user)?
                {
                    rows.push(json!({ "id": record.name, "remark": record.value }));
                }
            }
            Ok(listing("users", Page { rows, next: page.next }))
        })
        .await
    }

    pub(super) async fn add_friend(&self, user: &str, text: Arc<str>) -> Result {
        let user = self.user("user", user)?;
        strangers::charge_new_chats(&self.session, std::slice::from_ref(&user)).await?;
        let state = self
            .change(vec![user.clone()], move |plan, me| match plan.ask_friend(me, &user, &text) {
                Err(Refused::Rule(Why::AlreadyFriends, _)) => Ok(State::Accepted),
                state => state,
            })
            .await?;
        Ok(json!({ "state": if state == State::Accepted { "accepted" } else { "pending" } }))
    }

    pub(super) async fn remove_friends(&self, users: &[Arc<str>]) -> Result {
        let users = self.users(users)?;
        self.change(vec![], move |plan, me| plan.remove_friends(me, &users)).await?;
        Ok(json!({}))
    }

    pub(super) async fn edit_friend(
        &self,
        user: &str,
        FriendEdit { remark, attributes }: FriendEdit,
    ) -> Result {
        let user = self.user("user", user)?;
        self.change(vec![], move |plan, me| plan.edit_friend(me, &user, remark.as_deref(), &attributes))
            .await?;
        Ok(json!({}))
    }
}
