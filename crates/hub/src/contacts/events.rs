//! Tells the webhooks of the events that changes cause.

use crate::Hub;
use hongyan_core::log::Event;

/// Sends the events of changes to back ends. Its methods must not block.
pub trait EventListener: Send + Sync + 'static {
    /// Whether the back end of an app gets events. They are then stored in the log.
    fn wants(&self, app: &str) -> bool;
    /// Whether the back end of an app gets the events of [blocks](crate::blocks).
    fn wants_blocks(&self, app: &str) -> bool;
    /// Takes an event that the log cannot take, because the store is full.
    fn unstored(&self, event: &Event);
}

impl Hub {
    /// Sets the listener for the events of changes on this node, unless there is one.
    pub fn on_contact_event(&self, listener: impl EventListener) {
        self.inner.observers.contacts.listener.get_or_init(|| Box::new(listener));
    }

    pub(super) fn listener(&self) -> Option<&dyn EventListener> {
        self.inner.observers.contacts.listener.get().map(Box::as_ref)
    }

    /// Whether the back end of an app gets the events of `contacts`.
    pub(crate) fn wants_events(&self, app: &str) -> bool {
        self.listener().is_some_and(|listener| listener.wants(app))
    }

    /// Whether the back end of an app gets the events of blocks.
    pub(crate) fn wants_block_events(&self, app: &str) -> bool {
        self.listener().is_some_and(|listener| listener.wants_blocks(app))
    }
}
