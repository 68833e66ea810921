//! Pinned conversations and do-not-disturb.
//!
//! A setting can arrive late from another region, so the time of a client cannot tell what it has. The first pull of a session gets all
//! settings, and later pulls get those that have changed.

use super::{
    conversations::MAX_CHANGES,
    frame::Call,
    link::{Link, Reply, conversation},
    messages,
    notice::Notice,
    schema::{State, StateItem, States, StatesQuery},
    status::Failure,
};
use crate::{
    edge::{errors::ClientError, protocol::ClientRequest},
    log::{ConversationSetting, FactKey, FactValue, Table},
    model::{Conversation, Kind, UserKey},
    push::settings as push,
    read::View,
    store::StoreError,
};
use std::collections::{BTreeMap, BTreeSet};

/// The notification levels of 5.x that the fact does not tell, by user and conversation: -1 and 5.
const LEVELS: Table = Table(51);
// Values of `StateItem::session_state_type`.
const SILENT: i32 = 1;
const PINNED: i32 = 2;
/// A client learns of settings that were removed up to this long before its newest one, in milliseconds: seven days.
const MARGIN: i64 = 7 * 86_400_000;
const ROWS: usize = 256;

/// The settings that a client has not pulled yet.
#[derive(Debug, Default)]
pub struct Changes {
    pub notice: Notice,
    /// `None`: all.
    conversations: Option<BTreeSet<Conversation>>,
}

impl Changes {
    pub fn add(&mut self, conversation: &Conversation) {
        if let Some(changed) = &mut self.conversations {
            changed.insert(conversation.clone());
        }
        self.conversations.take_if(|changed| changed.len() > MAX_CHANGES);
        self.notice.raise();
    }
}

/// The settings of a conversation, and when the last of them was changed.
#[derive(Default)]
struct Found {
    silent: bool,
    /// The level that lets mentions through.
    level: Option<i32>,
    pinned: bool,
    time: i64,
}

/// All settings of a user, including removed ones.
fn read(view: View<'_>, user: &UserKey) -> Result<BTreeMap<Conversation, Found>, StoreError> {
    let mut all = BTreeMap::<Conversation, Found>::new();
    for which in [ConversationSetting::DoNotDisturb, ConversationSetting::Pinned] {
        let mut after = FactKey::Conversation(which, user.clone(), Kind::Private, "".into());
        'pages: loop {
            let page = view.store.facts(&after, ROWS)?;
            let is_last = page.len() < ROWS;
            for (key, fact) in page {
                let FactKey::Conversation(setting, owner, kind, target) = &key else { break 'pages };
                if *setting != which || owner != user {
                    break 'pages;
                }
                let found = all.entry(Conversation { kind: *kind, target: target.clone() }).or_default();
                let flag =
                    if which == ConversationSetting::Pinned { &mut found.pinned } else { &mut found.silent };
                *flag = fact.value.is_some();
                if let (ConversationSetting::DoNotDisturb, Some(FactValue::Number(level))) =
                    (which, &fact.value)
                {
                    found.level = i32::try_from(*level).ok();
                }
                found.time = found.time.max(fact.at.millis() as i64);
                after = key;
            }
            if is_last {
                break;
            }
        }
    }
    Ok(all)
}

fn level_name(of: &Conversation) -> String {
    format!("{}:{}", of.kind.number(), of.target)
}

pub async fn pull(link: &Link, call: &Call) -> Reply {
    let StatesQuery { time } = link.dialect.decode(&call.payload)?;
    let changed = {
        let changes = &mut link.tap.lock().settings;
        changes.notice = Notice::Quiet;
        changes.conversations.replace(BTreeSet::new())
    };
    let (hub, user, now) = (&link.session.hub, link.user().clone(), link.now());
    let all = hub.read(move |view| read(view, &user)).await.map_err(ClientError::from)?;
    let levels = match all.is_empty() {
        true => Vec::new(),
        false => hub.records::<i32>(LEVELS, link.user()).await.map_err(ClientError::from)?,
    };
    let levels: BTreeMap<&str, i32> = levels.iter().map(|record| (&*record.name, record.value)).collect();
    let removed_since = if time > 0 { time.min(now) } else { now } - MARGIN;
    let mut states = States { version: time.max(now), state: Vec::new() };
    for (of, found) in all.iter().filter(|(of, _)| messages::is_known(of.kind)) {
        let is_wanted = match &changed {
            Some(changed) => changed.contains(of),
            None => found.silent || found.pinned || found.time >= removed_since,
        };
        if !is_wanted {
            continue;
        }
        // Another client may have changed the setting without the level.
        let level = levels.get(&*level_name(of)).copied().filter(|level| (*level > 0) == found.silent);
        let level = found.level.or(level).filter(|_| link.dialect.knows_levels());
        // Clients up to 5.7 reset a setting that is missing.
        let items = [(SILENT, level.unwrap_or(found.silent.into())), (PINNED, found.pinned.into())];
        let item =
            |(which, value): (i32, i32)| StateItem { session_state_type: which, value: value.to_string() };
        states.state.push(State {
            kind: of.kind.number().into(),
            channel_id: of.target.to_string(),
            time: found.time,
            state_item: items.into_iter().map(item).collect(),
        });
    }
    Ok(link.dialect.encode(&states))
}

pub async fn set(link: &Link, call: &Call) -> Reply {
    let States { state: changes, .. } = link.dialect.decode(&call.payload)?;
    if changes.len() > MAX_CHANGES {
        return Err(Failure::INVALID);
    }
    for change in changes {
        let conversation = conversation(change.kind, &change.channel_id)?;
        let (mut level, mut pinned) = (None, None);
        for item in &change.state_item {
            let value: i32 = item.value.parse().map_err(|_| Failure::INVALID)?;
            match item.session_state_type {
                SILENT => level = Some(value),
                PINNED => pinned = Some(value == 1),
                _ => return Err(Failure::NOT_SUPPORTED),
            }
        }
        let do_not_disturb = level.map(|level| level > 0);
        link.call(ClientRequest::Setting { conversation: conversation.clone(), do_not_disturb, pinned })
            .await?;
        if let Some(level) = level {
            set_level(link, conversation, level).await?;
        }
    }
    Ok(link.dialect.encode(&States { version: link.now(), state: Vec::new() }))
}

/// Refines do-not-disturb, as `conversation/notification/set` of the server API does.
async fn set_level(link: &Link, of: Conversation, level: i32) -> Result<(), ClientError> {
    let (hub, user) = (&link.session.hub, link.user());
    let records = [
        (LEVELS, level_name(&of), Some(level).filter(|level| !matches!(level, 0 | 1 | 2 | 4))),
        (push::LEVELS, push::conversation_name(of.kind, &of.target), Some(level).filter(|level| *level < 0)),
    ];
    let mut has_changed = false;
    for (table, name, value) in records {
        if hub.record::<i32>(table, user, &name).await? != value {
            hub.set_record(table, user, &name, value.as_ref())
                .await
                .map_err(|why| ClientError::from(&why))?;
            has_changed = true;
        }
    }
    // Older clients have only a switch, which turns off all notifications.
    let value = match level {
        1 | 2 | 4 if link.dialect.knows_levels() => Some(FactValue::Number(level.unsigned_abs().into())),
        _ if has_changed => (level > 0).then(|| FactValue::Time(hub.now())),
        _ => return Ok(()),
    };
    // Devices may have pulled the setting without the level. The fact tells them again.
    let key = FactKey::Conversation(ConversationSetting::DoNotDisturb, user.clone(), of.kind, of.target);
    Ok(hub.set(vec![(key, value)]).await?)
}
