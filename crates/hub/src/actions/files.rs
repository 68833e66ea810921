//! What the deletion of messages means for their files.

use crate::{ActionError, Hub};
use hongyan_core::{
    files::{self, deletions},
    log::GroupKey,
    model::{Kind, MessageId, UserKey},
};

impl Hub {
    /// Records that [the site](deletions) deletes messages of `senders`, so that their files end in all chats:
    /// one `message`, or with `None` the recent ones. It has to precede the deletion.
    pub async fn note_deletion_by_site(
        &self,
        group: &GroupKey,
        senders: &[UserKey],
        message: Option<MessageId>,
    ) -> Result<(), ActionError> {
        if group.kind != Kind::Group || self.level() < files::LEVEL {
            return Ok(());
        }

        let records = senders.iter().map(|sender| deletions::record(sender, group.conversation(), message));
        self.set(records.map(|(key, value)| (key, Some(value))).collect()).await
    }
}
