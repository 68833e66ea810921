//! Finds the conversation or chatroom that a plain call names.
//!
//! Every group and discussion is a conversation whose messages the plain calls can reach. Only one with a
//! subject can be read, changed and removed with `conversations/*`.

use crate::context::Context;
use hongyan_core::{
    log::{GroupKey, GroupSetting},
    model::{Kind, Timestamp, UserKey},
    read::{self, View},
    store::StoreError,
};

/// A conversation or chatroom that exists.
pub(super) struct Found {
    pub group: GroupKey,
    /// Older messages belong to a removed one with the same id.
    pub since: Timestamp,
    pub has_subject: bool,
}

/// The chatroom with this id, or for another kind the group or discussion.
pub(super) async fn find(context: &Context, kind: Kind, id: &UserKey) -> Result<Option<Found>, StoreError> {
    let look_up = || {
        let id = id.clone();
        context.hub.read(move |view| stored(view, kind, id))
    };
    match look_up().await? {
        // Another node may just have created it.
        None if context.hub.catch_up().await => look_up().await,
        found => Ok(found),
    }
}

fn stored(view: View<'_>, named: Kind, id: UserKey) -> Result<Option<Found>, StoreError> {
    let group = GroupKey::new(read::meant_kind(view, named, &id)?, id);
    let has_subject = read::subject(view, &group)?.is_some();
    let exists = if group.kind == Kind::Chatroom {
        read::group_setting(view, &group, GroupSetting::Created)?.is_some()
    } else {
        has_subject || read::group_exists(view, &group)?
    };
    if !exists {
        return Ok(None);
    }

    let since = read::dismissed(view, &group)?;
    Ok(Some(Found { group, since, has_subject }))
}
