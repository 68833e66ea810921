//! Finds *leftovers*: values that an earlier import has set, and that a row no longer has.
//!
//! An import removes them, and a verification lists them. A value that was changed in Hongyan is no leftover.
//!
//! A row *states* a column if its cell is the whole value, so that an empty cell means that there is none.
//! Only stated columns are searched.

use super::{
    Rules, Skipped, contacts,
    plan::{is_replaceable, replaced_time},
};
use crate::batch::{Friend, Member, Mode, Outcome, Owner, Profile, REVERSE, Row, User};
use hongyan_core::{
    contacts::{
        Attributes,
        groups::{Group, MemberDetails},
        profiles::{Details, Stored},
        vendor,
    },
    log::{Fact, FactKey, FactValue, GroupSetting},
    model::UserKey,
    read::{View, friends, records},
    replica::Request,
    store::Result as StoreResult,
};

/// Adds the leftovers of a row.
pub(super) type Finder<T> = fn(&mut Search<'_>, &T) -> Result<(), Skipped>;

/// The search for the leftovers of one row.
pub(super) struct Search<'a> {
    view: View<'a>,
    rules: &'a Rules,
    /// The columns in which the row has the whole value.
    stated: &'a [String],
    names: Vec<String>,
    requests: Vec<(UserKey, Request)>,
}

/// Changes the `outcomes` of the rows that have leftovers, and returns the requests that remove these.
pub(super) fn settle<T: Row>(
    view: View<'_>,
    rules: &Rules,
    rows: &[T],
    stated: &[Vec<String>],
    find: Finder<T>,
    outcomes: &mut [Outcome],
) -> StoreResult<Vec<(UserKey, Request)>> {
    let mut removals = Vec::new();
    for ((row, stated), outcome) in rows.iter().zip(stated).zip(outcomes) {
        if stated.is_empty()
            || !matches!(outcome, Outcome::Imported | Outcome::Present | Outcome::Different(_))
        {
            continue;
        }
        let mut search = Search { view, rules, stated, names: Vec::new(), requests: Vec::new() };
        // Only an error of the store matters here. An invalid row has got its outcome already.
        if let Err(Skipped::Store(error)) = find(&mut search, row) {
            return Err(error);
        }
        if search.names.is_empty() {
            continue;
        }

        let text = format!("the row lacks what an earlier import has set: {}", search.names.join(", "));
        *outcome = match (&*outcome, row.made().last()) {
            (Outcome::Different(known), _) => Outcome::Different(format!("{known}; {text}")),
            (_, Some(subject)) if rules.settings.mode == Mode::Verify => {
                Outcome::Different(format!("{subject}: {text}"))
            }
            _ => Outcome::Imported,
        };
        removals.extend(search.requests);
    }
    Ok(removals)
}

impl Search<'_> {
    fn states(&self, column: &str) -> bool {
        self.stated.iter().any(|stated| stated == column)
    }

    /// The imported fact with this key, if the row has the whole value of the column.
    fn imported(&self, column: &str, key: &FactKey) -> StoreResult<Option<Fact>> {
        if !self.states(column) {
            return Ok(None);
        }
        let fact = self.view.store.fact(key)?;
        let has_value = |fact: &Fact| fact.value.is_some() && fact.text().is_none_or(|text| !text.is_empty());
        Ok(fact.filter(|fact| has_value(fact) && is_replaceable(key, fact)))
    }

    /// Removes the fact that an import makes of one cell, if the cell is empty.
    fn remove(&mut self, column: &str, cell: &str, key: FactKey) -> StoreResult<()> {
        if cell.is_empty()
            && let Some(fact) = self.imported(column, &key)?
        {
            self.names.push(column.into());
            self.replace(key, &fact, None);
        }
        Ok(())
    }

    fn replace(&mut self, key: FactKey, known: &Fact, value: Option<FactValue>) {
        let user = key.user().clone();
        let replaces = replaced_time(&key, known.at);
        let request = match value {
            Some(value) => Request::Revise(key, value, replaces),
            None => Request::Withdraw(key, replaces),
        };
        self.requests.push((user, request));
    }
}

pub(super) fn of_user(search: &mut Search<'_>, row: &User) -> Result<(), Skipped> {
    let user = search.rules.key("userId", &row.id)?;
    search.remove("name", &row.name, FactKey::Name(user.clone()))?;
    Ok(search.remove("portraitUri", &row.portrait, FactKey::Portrait(user))?)
}

pub(super) fn of_member(search: &mut Search<'_>, row: &Member) -> Result<(), Skipped> {
    let group = search.rules.group(&row.group)?;
    let user = search.rules.key("userId", &row.user)?;
    search.remove("nickname", &row.nickname, MemberDetails::key(&group, &user))?;
    Ok(search.remove("groupName", &row.name, FactKey::Group(GroupSetting::Name, group))?)
}

/// Name and picture stay, because the table of users can have set them.
pub(super) fn of_profile(search: &mut Search<'_>, row: &Profile) -> Result<(), Skipped> {
    let user = search.rules.key("userId", &row.user)?;
    let key = Details::key(&user);
    let Some(known) = search.view.store.fact(&key)? else { return Ok(()) };
    let found: Details = records::value(&known).unwrap_or_default();
    let (_, wanted) = contacts::profile_of(search.rules, row)?;

    // An empty value removes its key.
    let mut removal = Details::default();
    if search.states("userProfile") {
        let lacking = found.fields.keys().filter(|field| !wanted.fields.contains_key(field));
        removal.fields = lacking.map(|field| (*field, "".into())).collect();
    }
    if search.states("userExtProfile") {
        let lacking = found.attributes.keys().filter(|key| !wanted.attributes.contains_key(*key));
        removal.attributes = lacking.map(|key| (key.clone(), "".into())).collect();
    }

    let Some(left) = Stored::imported(Some(&known), removal) else { return Ok(()) };
    let fields = found.fields.keys().filter(|field| !left.details.fields.contains_key(field));
    let attributes = found.attributes.keys().filter(|key| !left.details.attributes.contains_key(*key));
    search.names.extend(fields.map(|field| field.vendor_name().to_owned()));
    search.names.extend(attributes.map(|key| format!("userExtProfile.{}", key.escape_debug())));
    search.replace(key, &known, Some(contacts::record(&left)));
    Ok(())
}

pub(super) fn of_friend(search: &mut Search<'_>, row: &Friend) -> Result<(), Skipped> {
    let user = search.rules.key("userId", &row.user)?;
    let other = search.rules.key("targetId", &row.other)?;
    of_half(search, (&user, &other), row, "")?;

    // Only a complete table says that the other direction has no row.
    let settings = &search.rules.settings;
    if settings.is_complete || settings.mode == Mode::Verify {
        of_half(search, (&other, &user), &Friend::default(), REVERSE)?;
    }
    Ok(())
}

/// What `user` has attached to a friendship. `prefix` precedes the names of the columns.
fn of_half(
    search: &mut Search<'_>,
    (user, other): (&UserKey, &UserKey),
    row: &Friend,
    prefix: &str,
) -> Result<(), Skipped> {
    search.remove(&format!("{prefix}remarkName"), &row.remark, friends::remark_key(user, other))?;

    let column = format!("{prefix}friendExtProfile");
    let key = friends::key(user, other);
    let Some(known) = search.imported(&column, &key)? else { return Ok(()) };
    let Some(mut friend) = records::value::<friends::Friend>(&known) else { return Ok(()) };
    let wanted = vendor::members("friendExtProfile", &row.attributes)?;
    let (kept, lacking): (_, Attributes) =
        friend.attributes.into_iter().partition(|(key, _)| wanted.contains_key(key));
    if !lacking.is_empty() {
        friend.attributes = kept;
        search.names.extend(lacking.keys().map(|key| format!("{column}.{}", key.escape_debug())));
        search.replace(key, &known, Some(contacts::record(&friend)));
    }
    Ok(())
}

pub(super) fn of_owner(search: &mut Search<'_>, row: &Owner) -> Result<(), Skipped> {
    let Some(group) = Group::read(search.view, &search.rules.group(&row.group)?)? else { return Ok(()) };
    let edit = vendor::group_edit(&row.profile, &row.attributes, &row.permissions)?;

    let columns = ["groupProfile", "groupExtProfile", "permissions"];
    for (column, lacking) in columns.into_iter().zip(group.lacking_in(&edit)) {
        for (name, key, default) in lacking {
            if let Some(known) = search.imported(column, &key)?.filter(|known| known.value != default) {
                search.names.push(format!("{column}.{}", name.escape_debug()));
                search.replace(key, &known, default);
            }
        }
    }
    Ok(())
}
