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
use hongyan_core::{
    log::{ConversationSetting, FactKey},
    model::{Conversation, Kind, UserKey},
    notification::{Level, Levels},
    read::View,
    store::StoreError,
};
use hongyan_edge::protocol::{ClientRequest, errors::ClientError};
use std::collections::{BTreeMap, BTreeSet};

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
    level: Level,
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
                let of = Conversation { kind: *kind, target: target.clone() };
                let found = all.entry(of.clone()).or_default();
                match which {
                    ConversationSetting::Pinned => found.pinned = fact.value.is_some(),
                    ConversationSetting::DoNotDisturb => found.level = Levels::read(view, user, &of)?.own,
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

pub async fn pull(link: &Link, call: &Call) -> Reply {
    let StatesQuery { time } = link.dialect.decode(&call.payload)?;
    let changed = {
        let changes = &mut link.tap.lock().settings;
        changes.notice = Notice::Quiet;
        changes.conversations.replace(BTreeSet::new())
    };
    let (hub, user, now) = (&link.session.hub, link.user().clone(), link.now());
    let all = hub.read(move |view| read(view, &user)).await.map_err(ClientError::from)?;
    let removed_since = if time > 0 { time.min(now) } else { now } - MARGIN;
    let mut states = States { version: time.max(now), state: Vec::new() };
    for (of, found) in all.iter().filter(|(of, _)| messages::is_known(of.kind)) {
        let is_wanted = match &changed {
            Some(changed) => changed.contains(of),
            None => found.level != Level::Unset || found.pinned || found.time >= removed_since,
        };
        if !is_wanted {
            continue;
        }
        let level =
            if link.dialect.knows_levels() { found.level.into() } else { found.level.is_muted().into() };
        // Clients up to 5.7 reset a setting that is missing.
        let items = [(SILENT, level), (PINNED, found.pinned.into())];
        let item =
            |(which, value): (i32, i64)| StateItem { session_state_type: which, value: value.to_string() };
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
            let value: i64 = item.value.parse().map_err(|_| Failure::INVALID)?;
            match item.session_state_type {
                SILENT if link.dialect.knows_levels() => level = Some(value.into()),
                // Older clients have only a switch, which turns off all notifications.
                SILENT => level = Some(Level::of_switch(value > 0)),
                PINNED => pinned = Some(value == 1),
                _ => return Err(Failure::NOT_SUPPORTED),
            }
        }
        link.call(ClientRequest::Setting { conversation, level, pinned }).await?;
    }
    Ok(link.dialect.encode(&States { version: link.now(), state: Vec::new() }))
}
