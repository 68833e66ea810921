//! Who has read a message in a group.

use super::{Result, key};
use crate::{
    protocol::{
        Response,
        errors::{ClientError, Code},
    },
    session::Session,
};
use hongyan_core::{
    log::{GroupKey, Item},
    model::{Conversation, MessageId, UserKey},
    read::{self, Readers, View},
    store::StoreError,
};
use std::sync::Arc;

/// Largest group whose members can see who has read a message.
const MAX_READERS: usize = 3_000;

/// Who has read one of the user's messages.
pub(crate) async fn readers(session: Arc<Session>, group: Conversation, id: MessageId) -> Result {
    let Readers { users, total } = readers_of(&session, &group, vec![id]).await?.remove(0)?;
    Ok(Response::Readers(users.into_iter().map(|(user, _)| user).collect(), total))
}

/// For each of these messages of a group: who has read it, or why the user may not know that.
pub async fn readers_of(
    session: &Session,
    group: &Conversation,
    ids: Vec<MessageId>,
) -> Result<Vec<Result<Readers>>> {
    let user = session.client.user.clone();
    let key = key(session, group)?;
    let read = session.hub.read(move |view| {
        let messages = own_messages(view, &key, &user, ids)?;
        let allowed: Vec<_> = messages.iter().flatten().map(|item| &**item).collect();
        let readers =
            if allowed.is_empty() { None } else { read::readers(view, &key, &allowed, MAX_READERS)? };

        // There is one list of readers for each allowed message, or none at all if the group is too large.
        let mut readers = readers.into_iter().flatten();
        let answers = messages.into_iter().map(|message| match message {
            Ok(_) => readers.next().ok_or_else(too_large_for_readers),
            Err(error) => Err(error),
        });
        Ok(answers.collect())
    });
    Ok(read.await?)
}

/// For each id: the message, or an error if `user` has not sent it or is no longer a member.
fn own_messages(
    view: View<'_>,
    group: &GroupKey,
    user: &UserKey,
    ids: Vec<MessageId>,
) -> Result<Vec<Result<Arc<Item>>>, StoreError> {
    let access = read::access(view, group, user.id())?;
    let reader = view.reader(user)?.in_group(&access);
    let is_own = |item: &Item| item.message().is_some_and(|message| message.from == *user);
    // A former member sees nothing here, because the list of readers would reveal who is still in the group.
    let sees = |item: &Item| access.changes.is_member() && (reader.sees(item) || is_own(item));

    let mut messages = Vec::new();
    for id in ids {
        messages.push(match read::message(view, group.conversation(), id, sees)? {
            Some(item) if is_own(&item) => Ok(item),
            Some(_) => {
                Err(ClientError::new(Code::NotAllowed, "only the sender can see who has read a message"))
            }
            None => Err(ClientError::new(Code::NotFound, "there is no such message")),
        });
    }
    Ok(messages)
}

fn too_large_for_readers() -> ClientError {
    let why = format!("groups with more than {MAX_READERS} members do not show who has read a message");
    ClientError::new(Code::NotSupported, why)
}
