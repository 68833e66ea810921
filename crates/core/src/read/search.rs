//! What a user's search covers.

use super::{
    Joined, View,
    memberships::{self, Memberships},
};
use crate::{
    model::{Timestamp, UserKey},
    store::Result,
};

/// All groups and discussions that a user is or was in, and which of their messages the user can read in the
/// history.
pub fn readable_groups(view: View<'_>, user: &UserKey) -> Result<Vec<Joined>> {
    let mut groups = Memberships::read(view, user, Timestamp::ZERO)?.groups;
    memberships::open_histories(view, user, &mut groups)?;
    Ok(groups)
}
