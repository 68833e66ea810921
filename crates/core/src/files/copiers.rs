//! The users who have sent the link to another user's file. Their [uses](super::uses) belong to them, so the
//! app has a record `copier/FILE/USER` by which a file finds them.

use super::{Id, uses::Revision};
use crate::{
    log::{FactKey, Table},
    model::{Timestamp, UserId, UserKey},
    read::{View, records},
    store::Result,
};

fn prefix(file: Id) -> String {
    format!("copier/{file:032x}/")
}

/// The key has only a hash of the user, because keys remain after an erasure.
pub(super) fn key(file: Id, user: &UserKey) -> FactKey {
    let name = format!("{}{:032x}", prefix(file), UserId::of(user).0);
    FactKey::Record(Table::FILE_USES, UserKey::of_app(user.app()), name.into())
}

/// The record that `user` has sent the link at this time. `None` if it exists.
pub(super) fn revision(view: View<'_>, file: Id, user: &UserKey, at: Timestamp) -> Result<Option<Revision>> {
    let key = key(file, user);
    let exists = view.store.fact(&key)?.is_some_and(|fact| fact.value.is_some());
    Ok((!exists).then(|| Revision::new(key, user, &user.id(), at)))
}

/// The copiers of a file. A node that did not know the file can have recorded the uploader, who is left out.
pub(super) fn of(view: View<'_>, uploader: &UserKey, file: Id) -> Result<Vec<UserKey>> {
    let app = uploader.app();
    let ids = records::below::<String>(view, Table::FILE_USES, &UserKey::of_app(app), &prefix(file))?;
    let users = ids.iter().filter_map(|id| UserKey::new(app, &id.value).ok());
    Ok(users.filter(|user| user != uploader).collect())
}
