//! The option of bans and removals that also deletes the users' recent messages.

use crate::context::Context;
use hongyan_api_framework::{
    call::{Outcome, parameters},
    reply::Fields,
};
use hongyan_core::{log::GroupKey, model::UserKey};
use hongyan_hub::Deleter;

parameters! {
    /// Whether the messages of the users are deleted, too.
    pub(crate) Deletion {
        /// 1: also deletes the users' messages of the last 24 hours in this conversation, at most 500 of
        /// each. The response then has `deletedMessages` and `hasMoreMessages`. If there are more, repeat the
        /// call. Default: 0.
        is_wanted: Option<bool> = "deleteMessages",
    }
}

impl Deletion {
    /// Deletes the messages if the caller has asked for it, and adds the result to `response`.
    pub(crate) async fn run(
        self,
        context: &Context,
        group: &GroupKey,
        users: &[UserKey],
        response: Fields,
    ) -> Outcome {
        if self.is_wanted != Some(true) {
            return Ok(response);
        }
        let deleted =
            context.retry(|| context.hub.delete_recent_messages(group, users, Deleter::Site)).await?;
        Ok(response.with("deletedMessages", deleted.count).with("hasMoreMessages", deleted.has_more))
    }
}
