//! Pins messages. [`hongyan_core::contacts::pins`] has the rules.

use crate::{Hub, Initiator};
use hongyan_core::{
    contacts::pins::{self, Chat, Storage},
    model::MessageId,
    replica::Refused,
};

impl Hub {
    /// Pins a message, or removes its pin.
    pub async fn pin(
        &self,
        initiator: &Initiator,
        chat: Chat,
        id: MessageId,
        on: bool,
    ) -> Result<(), Refused> {
        let storage = if self.try_level(pins::LEVEL).await? { Storage::Records } else { Storage::List };
        let concerned = vec![chat.user.clone(), chat.target.clone()];
        self.change_contacts(initiator, concerned, move |plan| plan.pin(&chat, id, on, storage)).await
    }
}
