//! What a request costs its user: for the rate limits, and of the budget that a policy allows.

use crate::{
    protocol::errors::{ClientError, Code},
    session::{Session, rate::Cost},
};
use hongyan_core::rights::Spending;

/// How many lookups a search by name costs: about the number of users whom it finds.
pub(super) const MAX_NAME_MATCHES: usize = 20;
/// Bytes that an item without content needs on disk, approximately.
pub(super) const ITEM_OVERHEAD_BYTES: usize = 200;
/// What a name and its notice need, in bytes.
pub(super) const NAME_BYTES: usize = 800;
/// When a user whose webhook events are backed up should try again.
const BACKLOG_RETRY_MS: u64 = 1_000;

/// What a request costs. The default is that of a read, whose time is charged when it has run.
#[derive(Default)]
pub(super) struct Price {
    /// What counts for the rate limits.
    pub cost: Cost,
    /// What it uses of the user's budget per minute and per day.
    pub spending: Spending<'static>,
    ignores_backlog: bool,
}

impl Price {
    /// Counts only for the rate limits.
    pub fn rate(cost: Cost) -> Self {
        Self { cost, ..Self::default() }
    }

    /// Asks for the names or the presence of this many users.
    pub fn lookups(lookups: usize) -> Self {
        Self::rate(Cost { lookups, ..Cost::default() })
    }

    /// Writes this many bytes beside its texts, and counts as a sent message.
    pub fn write(written: usize) -> Self {
        Self::rate(Cost { send: true, written, ..Cost::default() }).with_bytes(written)
    }

    /// [Writes](Self::write) this many items.
    pub fn items(count: usize) -> Self {
        Self::write(count * ITEM_OVERHEAD_BYTES)
    }

    /// Takes further bytes of the budget, such as those of its texts.
    pub fn with_bytes(mut self, bytes: usize) -> Self {
        self.spending.bytes += bytes as u64;
        self
    }

    /// Other users see it, as they see a message.
    pub fn seen(mut self) -> Self {
        self.spending.is_seen = true;
        self
    }

    /// It can use the reserve of the budget, as a block or a report does.
    pub fn protective(mut self) -> Self {
        self.spending.is_protective = true;
        self
    }

    /// It always passes [`Self::check_backlog`].
    pub fn despite_backlog(mut self) -> Self {
        self.ignores_backlog = true;
        self
    }

    /// Refuses the writes of a user whose webhook events would otherwise fill the queue for everybody.
    ///
    /// Reads stay possible, and so do the requests with which users protect themselves, because they cause no
    /// such events.
    pub fn check_backlog(&self, session: &Session) -> Result<(), ClientError> {
        let webhooks = &session.edge.features.webhooks;
        if self.cost.send && !self.ignores_backlog && webhooks.has_backlog(&session.client.user) {
            let why = "too many events of this user wait for the application's server";
            return Err(ClientError::new(Code::RateLimited, why).retry_after(BACKLOG_RETRY_MS));
        }
        Ok(())
    }
}
