//! The running bans and mutes of given users. A new ban or mute replaces the running one, so the console shows
//! that first.

use super::{Call, MAX_PAGE, check_length};
use crate::error::{Error, Result};
use hongyan_core::{
    account::Account,
    log::{GroupKey, MemberSetting},
    model::{Kind, Timestamp, UserKey},
    read::{self, View},
    store::Result as StoreResult,
};
use serde::{Deserialize, Serialize};

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct Show {
    of: Vec<Asked>,
}

/// A user, in at most one group or chatroom. Unknown ids have no penalties.
#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct Asked {
    user: String,
    group: Option<String>,
    room: Option<String>,
}

enum Place {
    App,
    /// A group or a discussion.
    Group(UserKey),
    Room(UserKey),
}

#[derive(Serialize)]
pub(super) struct Running {
    /// In the order of the request.
    penalties: Vec<Ends>,
}

/// When the penalties of a user end. `muted` and `banned` concern the group or chatroom.
#[derive(Serialize)]
#[serde(rename_all = "camelCase")]
struct Ends {
    banned_from_app: Option<u64>,
    muted: Option<u64>,
    banned: Option<u64>,
    /// Whether the request names a group of which the user is not a member.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    is_outside: bool,
}

fn read_ends(view: View<'_>, user: &UserKey, place: Place, now: Timestamp) -> StoreResult<Ends> {
    let group = match place {
        Place::App => None,
        Place::Group(id) => Some(read::group_or_discussion(view, id)?),
        Place::Room(id) => Some(GroupKey::new(Kind::Chatroom, id)),
    };
    let running = |until: Option<Timestamp>| until.filter(|until| *until > now).map(Timestamp::end_millis);
    let in_group = |which: MemberSetting| -> StoreResult<Option<u64>> {
        let Some(group) = &group else { return Ok(None) };
        let fact = read::member_setting(view, group, which, user.id())?;
        Ok(running(fact.and_then(|fact| fact.time())))
    };

    let is_outside = match &group {
        Some(group) if group.kind != Kind::Chatroom => {
            !view.store.member(group.conversation(), user.id())?.is_member()
        }
        _ => false,
    };

    Ok(Ends {
        banned_from_app: running(Account::read(view, user)?.banned_until),
        muted: in_group(MemberSetting::Muted)?,
        banned: in_group(MemberSetting::Banned)?,
        is_outside,
    })
}

pub(super) async fn show(call: &Call, Show { of }: Show) -> Result<Running> {
    check_length("of", &of, MAX_PAGE)?;
    let mut asked = Vec::new();
    for Asked { user, group, room } in of {
        let place = match (group, room) {
            (None, None) => Place::App,
            (Some(id), None) => Place::Group(call.id("group", &id)?),
            (None, Some(id)) => Place::Room(call.id("room", &id)?),
            (Some(_), Some(_)) => return Err(Error::field("room", "cannot be given together with a group")),
        };
        asked.push((call.id("user", &user)?, place));
    }

    let now = call.hub.now();
    let read = call.hub.read(move |view| {
        let ends = asked.into_iter().map(|(user, place)| read_ends(view, &user, place, now));
        ends.collect::<StoreResult<Vec<_>>>()
    });
    Ok(Running { penalties: read.await? })
}
