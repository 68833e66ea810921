//! Gives hints outside a change. A hint tells devices to read something again.

use super::Initiator;
use crate::Hub;
use hongyan_core::{
    contacts::{Plan, Rules},
    log::{Audience, GroupKey, Hint},
    model::UserKey,
};

impl Hub {
    /// Tells the members of hosted groups to read them again, after a change that has sent no hints itself,
    /// such as the removal of a user.
    pub async fn hint_groups(&self, groups: Vec<GroupKey>) {
        let hint = move |plan: &mut Plan<'_>| groups.iter().try_for_each(|group| plan.hint_group(group));
        // The initiator's app is only used for events, and this change has none. An error is harmless,
        // because devices also read again when they connect.
        let _ = self.change_contacts(&Initiator::back_end("", Rules::default()), vec![], hint).await;
    }

    /// Gives a hint to the devices of a user.
    pub(crate) async fn hint(&self, user: &UserKey, hint: &Hint) {
        let (key, value) = hint.fact(&Audience::User(user.clone()));
        // A full node refuses hints. Devices also read again when they connect.
        let _ = self.set(vec![(key, Some(value))]).await;
    }
}
