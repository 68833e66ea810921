//! Reports the pictures that groups no longer have, so that retention can delete their files.

use crate::Hub;
use hongyan_core::model::UserKey;
use std::sync::Arc;
use tokio::sync::{Mutex, mpsc};

/// The number of former pictures of groups that can wait for [`Hub::unused_picture`]. Further ones are not
/// reported, so their files stay exempt from retention.
const MAX_UNUSED_PICTURES: usize = 10_000;

/// The link to the picture of a group, and the user who has set it.
type Picture = (Arc<str>, UserKey);

/// The queue for [`Hub::unused_picture`].
pub(super) struct UnusedPictures {
    sender: mpsc::Sender<Picture>,
    receiver: Mutex<mpsc::Receiver<Picture>>,
}

impl Default for UnusedPictures {
    fn default() -> Self {
        let (sender, receiver) = mpsc::channel(MAX_UNUSED_PICTURES);
        Self { sender, receiver: receiver.into() }
    }
}

impl Hub {
    /// Queues a picture for [`Self::unused_picture`].
    pub(crate) fn report_unused(&self, picture: Option<Picture>) {
        let Some(picture) = picture else { return };
        // An error means that the queue is full.
        let _ = self.inner.observers.contacts.pictures.sender.try_send(picture);
    }

    /// Waits for a picture that a change on this node has taken from a group.
    pub async fn unused_picture(&self) -> Option<(Arc<str>, UserKey)> {
        self.inner.observers.contacts.pictures.receiver.lock().await.recv().await
    }
}
