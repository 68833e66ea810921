//! The settings of conversations: pins, notification levels and tags.
//!
//! A setting can arrive late from another region, so the time that a client sends cannot tell which settings
//! it has. The first pull of a session therefore gets all settings, and later pulls get those that have
//! changed.

use super::{
    conversations::MAX_CHANGES,
    dialect::Dialect,
    frame::Call,
    link::{Link, Reply, conversation, kind},
    messages,
    notice::Notice,
    schema::{KindLevel, State, StateItem, States, StatesQuery, TagItem},
    status::Failure,
};
use hongyan_api::tags::{self, Tags};
use hongyan_core::{
    log::{ConversationSetting, Fact, FactKey},
    model::{Conversation, Kind, Timestamp, UserKey},
    notification::{self, Level, Levels},
    read::View,
    store::StoreError,
};
use hongyan_edge::protocol::{ClientRequest, ConversationRequest, errors::ClientError};
use std::{
    collections::{BTreeMap, BTreeSet},
    sync::Arc,
};

// Values of `StateItem::session_state_type`.
const SILENT: i32 = 1;
const PINNED: i32 = 2;
const TAGS: i32 = 3;
/// A pull of all settings also lists the removed ones, if they were removed at most this long before the
/// client's newest setting. Seven days, in milliseconds.
const REMOVED_SETTINGS_MARGIN: i64 = 7 * 86_400_000;
/// Facts in one read of the store.
const FACTS_PER_READ: usize = 256;

/// The settings that a client has not pulled yet.
#[derive(Debug, Default)]
pub struct Changes {
    pub notice: Notice,
    /// The conversations whose settings have changed. `None` if the client needs all settings.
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

    /// The client pulls. Returns the conversations that have changed, or `None` for all.
    fn take(&mut self) -> Option<BTreeSet<Conversation>> {
        self.notice = Notice::Quiet;
        self.conversations.replace(BTreeSet::new())
    }

    /// Any setting may have changed.
    pub fn add_all(&mut self) {
        self.conversations = None;
        self.notice.raise();
    }
}

/// The settings of a conversation, and when the last of them was changed.
#[derive(Default)]
struct Settings {
    level: Level,
    pinned: bool,
    /// `None` if it has never had a tag.
    tags: Option<Tags>,
    time: i64,
}

impl Settings {
    fn is_set(&self) -> bool {
        let has_tag = self.tags.as_ref().is_some_and(|tags| !tags.pinned_by_id.is_empty());
        self.level != Level::Unset || self.pinned || has_tag
    }

    fn note_change(&mut self, at: Timestamp) {
        self.time = self.time.max(at.millis() as i64);
    }

    /// The form for a client.
    fn to_state(&self, conversation: &Conversation, dialect: Dialect) -> State {
        let level = if dialect.knows_levels() { self.level.into() } else { self.level.is_muted().into() };
        // Clients up to 5.7 reset a setting that is missing.
        let mut state_item = vec![item(SILENT, level), item(PINNED, self.pinned.into())];
        state_item.extend(self.tags.as_ref().map(tags_item));
        State {
            kind: conversation.kind.number().into(),
            channel_id: conversation.target.to_string(),
            time: self.time,
            state_item,
        }
    }
}

fn item(which: i32, value: i64) -> StateItem {
    StateItem { session_state_type: which, value: value.to_string(), tags: Vec::new() }
}

fn tags_item(tags: &Tags) -> StateItem {
    let tag = |(id, pinned): (&Arc<str>, &bool)| TagItem {
        tag_id: id.to_string(),
        is_top: Some(*pinned),
        ..TagItem::default()
    };
    StateItem {
        session_state_type: TAGS,
        value: String::new(),
        tags: tags.pinned_by_id.iter().map(tag).collect(),
    }
}

/// The user's level for each kind of conversations.
fn of_kinds(view: View<'_>, user: &UserKey) -> Result<Vec<State>, StoreError> {
    let state = |kind: &Kind| {
        let level = notification::of_kind(view, user, kind.number())?;
        Ok(State {
            kind: kind.number().into(),
            state_item: vec![item(SILENT, level.into())],
            ..State::default()
        })
    };
    messages::LISTED.iter().map(state).collect()
}

/// All settings of a user, including removed ones.
fn read(view: View<'_>, user: &UserKey) -> Result<BTreeMap<Conversation, Settings>, StoreError> {
    let mut all = BTreeMap::<Conversation, Settings>::new();
    for_each_fact(view, user, ConversationSetting::DoNotDisturb, |conversation, fact| {
        let level = Levels::read(view, user, &conversation)?.own;
        let settings = all.entry(conversation).or_default();
        settings.level = level;
        settings.note_change(fact.at);
        Ok(())
    })?;

    for_each_fact(view, user, ConversationSetting::Pinned, |conversation, fact| {
        let settings = all.entry(conversation).or_default();
        settings.pinned = fact.value.is_some();
        settings.note_change(fact.at);
        Ok(())
    })?;

    for (conversation, tags) in tags::by_conversation(view, user)? {
        let settings = all.entry(conversation).or_default();
        settings.note_change(tags.changed);
        settings.tags = Some(tags);
    }
    Ok(all)
}

/// Calls `each` for every conversation in which the user has ever changed this setting.
fn for_each_fact(
    view: View<'_>,
    user: &UserKey,
    wanted: ConversationSetting,
    mut each: impl FnMut(Conversation, &Fact) -> Result<(), StoreError>,
) -> Result<(), StoreError> {
    let mut after = FactKey::Conversation(wanted, user.clone(), Kind::Private, "".into());
    loop {
        let page = view.store.facts(&after, FACTS_PER_READ)?;
        let is_last = page.len() < FACTS_PER_READ;
        for (key, fact) in page {
            // Facts are sorted by their keys, so any other key ends the search.
            let FactKey::Conversation(setting, owner, kind, target) = &key else { return Ok(()) };
            if *setting != wanted || owner != user {
                return Ok(());
            }
            each(Conversation { kind: *kind, target: target.clone() }, &fact)?;
            after = key;
        }
        if is_last {
            return Ok(());
        }
    }
}

/// Answers a pull with the settings that have changed, or with all of them.
pub async fn pull(link: &Link, call: &Call) -> Reply {
    let StatesQuery { time } = link.dialect.decode(&call.payload)?;
    let changed = link.tap.lock().settings.take();

    let user = link.user().clone();
    let now = link.now();
    let with_kinds = link.dialect.knows_levels_of_kinds();
    let reading = link.session.hub.read(move |view| {
        let kinds = if with_kinds { of_kinds(view, &user)? } else { Vec::new() };
        Ok((read(view, &user)?, kinds))
    });
    let (all, kinds) = reading.await?;

    let newest_known = if time > 0 { time.min(now) } else { now };
    let mut states = States { version: time.max(now), state: kinds };
    for (conversation, settings) in &all {
        let is_wanted = match &changed {
            Some(changed) => changed.contains(conversation),
            None => settings.is_set() || settings.time >= newest_known - REMOVED_SETTINGS_MARGIN,
        };
        if is_wanted && messages::is_known(conversation.kind) {
            states.state.push(settings.to_state(conversation, link.dialect));
        }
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
        let mut level = None;
        let mut pinned = None;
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
        link.call(ClientRequest::Conversations(ConversationRequest::Setting { conversation, level, pinned }))
            .await?;
    }
    Ok(link.dialect.encode(&States { version: link.now(), state: Vec::new() }))
}

/// Sets the level of all conversations of a kind.
pub async fn set_kind(link: &Link, call: &Call) -> Reply {
    let KindLevel { kind: number, unpush_level } = link.dialect.decode(&call.payload)?;
    let kind = kind(number)?;
    if !messages::LISTED.contains(&kind) {
        return Err(Failure::NOT_SUPPORTED);
    }
    link.admit(1)?;
    let fact = notification::set_kind(link.user(), kind.number(), i64::from(unpush_level).into());
    link.session.hub.set(vec![fact]).await.map_err(ClientError::from)?;
    Ok(link.dialect.encode(&States { version: link.now(), state: Vec::new() }))
}
