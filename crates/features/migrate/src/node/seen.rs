//! Compares messages with what their receivers see in their histories.

use super::{
    Rules, Skipped,
    compare::Differences,
    files::{is_listed, record_name, replace_links},
    messages::{convert, is_erased, is_recalled},
    plan::outcome,
};
use crate::batch::{Field, Made, Outcome, Reason, Sent, What};
use hongyan_core::{
    log::{GroupKey, Item, Table},
    model::{Content, Kind, Message, MessageId, json},
    read::{self, Direction, View, records},
    store::Result as StoreResult,
};
use hongyan_interfaces::files::FileId;
use std::{collections::BTreeSet, sync::Arc, time::Duration};
use url::Url;

/// Logs and the query can disagree on a time by less than this.
const TOLERANCE: Duration = Duration::from_secs(1);
/// Members that are read at a time.
const MEMBERS: usize = 16;

/// Copied files, and the links to them.
type Copies = Vec<(FileId, String)>;

/// The outcome of each row, and the copied files that it needs.
pub(super) fn all(view: View<'_>, rules: &Rules, rows: Vec<Sent>) -> StoreResult<Vec<(Outcome, Copies)>> {
    let verify = |row| {
        let mut copies = Vec::new();
        Ok((outcome(compare(view, rules, row, &mut copies), Outcome::Present)?, copies))
    };
    rows.into_iter().map(verify).collect()
}

fn compare(view: View<'_>, rules: &Rules, row: Sent, copies: &mut Copies) -> Result<(), Skipped> {
    let id = row.recalled()?.map_or_else(|| row.id.clone(), |(id, _)| id);
    let recall = Made::new(What::Recall, &id, "");
    let missing = |why: &str| Skipped::from(Outcome::Missing(format!("the message {id:?}{why}")));
    let (old_id, wanted) = convert(rules, row)?;
    let stored = read::imported(view, &[(old_id, wanted.conversation_id())])?.pop().flatten();
    let stored = stored.as_deref().and_then(|item| Some((item.concerned().message, item.message()?)));
    let (new_id, stored) = match stored {
        Some((_, stored)) if is_recalled(stored) && is_recalled(&wanted) => return Ok(()),
        Some((_, stored)) if is_recalled(stored) => return Err(Outcome::Recalled(recall).into()),
        None if wanted.at < rules.oldest => return Err(Outcome::LeftOut(Reason::Expired).into()),
        _ if is_recalled(&wanted) => return Err(Outcome::Missing(recall.to_string()).into()),
        _ if is_erased(view, &wanted)? => return Err(missing(" is that of an erased user")),
        None => return Err(missing("")),
        Some(found) => found,
    };
    let seen_by = |user: &str| seen_by(view, rules, stored, new_id, user);
    let receivers = match wanted.kind {
        Kind::Group => wanted.only.iter().map(|id| &**id).collect(),
        Kind::Chatroom => vec![wanted.from.id()],
        Kind::System => vec![&*wanted.to],
        Kind::Private | Kind::Discussion | Kind::CustomerService => vec![wanted.from.id(), &wanted.to],
    };
    let mut shown = None;
    for user in receivers {
        let seen = seen_by(user)?;
        // The table of members says who should see a group's messages, and has a verification of its own.
        if seen.is_none()
            && (wanted.kind != Kind::Group
                || view.store.member(wanted.conversation_id(), user)?.was_member(stored.at))
        {
            return Err(missing(&format!(" is stored, but {user:?} does not see it")));
        }
        shown = shown.or(seen);
    }
    let shown = shown.map_or_else(|| seen_by_any_member(view, &wanted, seen_by), |shown| Ok(Some(shown)))?;
    let shown = shown.as_deref().and_then(Item::message);
    let shown = shown
        .ok_or_else(|| missing(&format!(" is stored, but no member of the group {:?} sees it", wanted.to)))?;

    let mut differences = Differences::default();
    differences.text("the sender", shown.from.id(), wanted.from.id());
    differences.text("the class", &shown.class, &wanted.class);
    if shown.at.abs_diff(wanted.at) >= TOLERANCE {
        differences.0.push(format!(
            "the time is {}, not {}",
            Field::Time(Some(shown.at)),
            Field::Time(Some(wanted.at))
        ));
    }
    if BTreeSet::from_iter(&*stored.only) != BTreeSet::from_iter(&*wanted.only) {
        differences.0.push(
            if stored.only.is_empty() { "all members see it" } else { "it has other receivers" }.into(),
        );
    }
    differences.0.extend(compare_contents(view, rules, &shown.content, &wanted, copies)?.map(String::from));
    differences.of(format_args!("the message {id:?}"))
}

/// The message in the history of a user.
fn seen_by(
    view: View<'_>,
    rules: &Rules,
    message: &Message,
    id: MessageId,
    user: &str,
) -> Result<Option<Arc<Item>>, Skipped> {
    let user = rules.key("a receiver", user)?;
    let group = GroupKey::new(message.kind, rules.key("targetId", &message.to)?);
    let access = match message.kind {
        // A chatroom is created when somebody enters it.
        Kind::Chatroom => Some(read::room_access(view, &group)?),
        Kind::Group | Kind::Discussion => {
            Some(read::readable(view, &group, user.id(), rules.now)?.unwrap_or_default())
        }
        Kind::Private | Kind::System | Kind::CustomerService => None,
    };
    let reader = view.reader(&user)?.within(access.as_ref());
    if !reader.sees_message(message) {
        return Ok(None);
    }
    let mut page =
        read::history(view, message.conversation_id(), reader, Direction::Before(MessageId(id.0 + 1)), 1, 0)?;
    Ok(page.messages.pop().filter(|item| item.concerned().message == id))
}

fn seen_by_any_member(
    view: View<'_>,
    message: &Message,
    seen_by: impl Fn(&str) -> Result<Option<Arc<Item>>, Skipped>,
) -> Result<Option<Arc<Item>>, Skipped> {
    let mut page: Vec<Arc<str>> = vec![message.from.id().into()];
    let mut after = Arc::<str>::default();
    while !page.is_empty() {
        if let Some(seen) = page.iter().find_map(|user| seen_by(user).transpose()) {
            return seen.map(Some);
        }
        page = view
            .store
            .members(message.conversation_id(), &after, MEMBERS)?
            .into_iter()
            .map(|(user, _)| user)
            .collect();
        after = page.last().cloned().unwrap_or_default();
    }
    Ok(None)
}

/// A link to the copy of a file counts as the old link. Adds such files to `copies`.
fn compare_contents(
    view: View<'_>,
    rules: &Rules,
    shown: &Content,
    wanted: &Message,
    copies: &mut Copies,
) -> StoreResult<Option<&'static str>> {
    let mut links = Vec::new();
    replace_links(&wanted.content, |text| {
        links.extend(Url::parse(text).map(|url| (text.to_owned(), url)));
        None
    });
    let mut copied = Vec::new();
    for (link, url) in links {
        let id = records::get::<String>(view, Table::COPIED_FILES, &wanted.from, &record_name(&url))?;
        match id.filter(|id| shown.text().contains(id)) {
            Some(id) => copied.push((id, link)),
            None if is_listed(&rules.settings.copying.hosts, &url) => {
                return Ok(Some("its file was not copied"));
            }
            None => {}
        }
    }
    let restored = replace_links(shown, |text| {
        let (id, link) = copied.iter().find(|(id, _)| text.contains(id))?;
        copies.extend(id.parse().ok().map(|id| (id, text.into())));
        Some(link.clone())
    });
    let (shown, wanted) = (restored.unwrap_or_else(|| shown.text()), wanted.content.text());
    let is_same = shown == wanted
        || json::parse(&shown).is_ok_and(|shown| json::parse(&wanted).is_ok_and(|wanted| shown == wanted));
    Ok((!is_same).then_some("it has another content"))
}
