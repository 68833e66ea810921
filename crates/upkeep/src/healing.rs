//! Replaces a damaged store with a copy from the other nodes.
//!
//! 1. A peer reads its whole store, and vouches that it is intact and has everything that this node has.
//! 2. This node drains. After its last write, the peer vouches again.
//! 3. The node moves its store aside, starts again, and *refills*: it copies everything like a new node.
//! 4. It verifies the new store, and deletes the old one.
//!
//! A version vector does not show a *gap*: items that it covers, but that the store lacks. So gaps are
//! checked separately. `Restart::prepare` moves the store in step 3.
//!
//! Invariant: a node that is damaged, or about to give up its store, vouches for nothing. Two nodes therefore
//! never empty each other.

use super::{
    blocking,
    refill::{self, Restart},
    scrub::Scrub,
};
use crate::{
    Incomplete, Services,
    decisions::healing::{Condition, Occasion, Voucher, kept_for, require_room, require_superseded},
};
use anyhow::{Result, anyhow, bail, ensure};
use hongyan_config::Config;
use hongyan_core::{log::Vector, model::NodeId, store::Store as _};
use hongyan_hub::peer_calls::Service;
use hongyan_store::Embedded;
use parking_lot::Mutex;
use serde::{Deserialize, Serialize};
use std::{os::unix::fs::MetadataExt as _, sync::Arc, time::Duration};
use tokio::time::{Instant, sleep};
use tokio_util::sync::CancellationToken;

const LOG: &str = "hongyan::node::upkeep::healing";
/// Takes a [`Question`]. Answers with `Result<(), String>`.
const VOUCH: Service = Service::VouchForHealing;
/// Longest time for a peer to read its store.
const VERIFY_TIMEOUT: Duration = hongyan_core::time::DAY;
/// How long a peer waits for items that are on their way.
const ARRIVAL_TIMEOUT: Duration = Duration::from_secs(10);
const INTERVAL: Duration = Duration::from_secs(2);

#[derive(Serialize, Deserialize)]
struct Question {
    /// What the asking node has.
    vector: Vector,
    /// For how long it keeps messages.
    retention: Duration,
    /// Whether the peer has to read its whole store.
    verifies: bool,
}

/// How thoroughly a peer checks its store before it vouches.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Check {
    /// It reads its whole store.
    WholeStore,
    /// It only compares the version vectors.
    VectorOnly,
}

/// Heals the store of this node, and vouches for the healing of others.
pub struct Healing {
    config: Config,
    services: Arc<Services>,
    store: Arc<Embedded>,
    /// Reads the store to find damage.
    scrub: Arc<Scrub>,
    /// Knows which nodes lack data.
    incomplete: Arc<Incomplete>,
    /// Cancelling it stops the whole node.
    stop: CancellationToken,
    /// The peer that has vouched in step 1. Set when the drain begins.
    source: Mutex<Option<NodeId>>,
}

impl Healing {
    /// Answers other nodes from now on.
    pub(super) fn new(
        config: &Config,
        services: &Arc<Services>,
        store: &Arc<Embedded>,
        scrub: &Arc<Scrub>,
        incomplete: &Arc<Incomplete>,
        stop: &CancellationToken,
    ) -> Arc<Self> {
        let this = Arc::new(Self {
            config: config.clone(),
            services: services.clone(),
            store: store.clone(),
            scrub: scrub.clone(),
            incomplete: incomplete.clone(),
            stop: stop.clone(),
            source: Mutex::default(),
        });
        let weak = Arc::downgrade(&this);
        services.calls.answer(VOUCH, move |_, question: Question| {
            let this = weak.upgrade();
            async move {
                let this = this.ok_or("a peer is shutting down")?;
                this.vouch(&question).await.map_err(|why| format!("{} {why:#}", this.config.node))
            }
        });
        this
    }

    fn retention(&self) -> Duration {
        kept_for(self.config.retention.messages)
    }

    fn vector(&self) -> Result<Vector> {
        Ok(self.store.state()?.vector)
    }

    fn condition(&self) -> Condition {
        let hub = &self.services.hub;
        Condition {
            is_damaged: self.scrub.is_damaged(),
            has_lost_items: hongyan_store::has_lost_items(&self.config.store_directory()),
            differs: self.incomplete.agreement.findings().contains_key(&hub.node()),
            is_ready: hub.is_ready(),
        }
    }

    fn as_voucher(&self) -> Voucher {
        Voucher {
            is_leaving: refill::is_requested(&self.config) || self.is_draining() || self.stop.is_cancelled(),
            condition: self.condition(),
            is_refilling: refill::is_refilling(&self.config),
            retention: self.retention(),
        }
    }

    /// Answers a peer that wants to heal. Fails unless this node is reliable, and has all data of that peer.
    async fn vouch(&self, question: &Question) -> Result<()> {
        self.as_voucher().require_reliable(question.retention)?;

        let deadline = Instant::now() + ARRIVAL_TIMEOUT;
        while !self.vector()?.includes(&question.vector) {
            ensure!(Instant::now() < deadline, "lacks some of its data");
            sleep(INTERVAL / 20).await;
        }
        if question.verifies {
            self.scrub.verify_store().await?;
        }

        // The check may have found damage, and the node may have begun to leave meanwhile.
        Ok(self.as_voucher().require_reliable(question.retention)?)
    }

    /// Asks a peer to vouch for all data of this node. Returns the version vector of that data.
    async fn ask(&self, peer: NodeId, check: Check) -> Result<Vector> {
        let verifies = check == Check::WholeStore;
        let question = Question { vector: self.vector()?, retention: self.retention(), verifies };
        let timeout = if verifies { VERIFY_TIMEOUT } else { 2 * ARRIVAL_TIMEOUT };
        match self.services.calls.call::<_, Result<(), String>>(peer, VOUCH, &question, timeout).await {
            Ok(answer) => answer.map(|()| question.vector).map_err(|why| anyhow!(why)),
            Err(_) => bail!("a peer does not answer, or uses a database"),
        }
    }

    /// Checks every `INTERVAL` whether a healing has to begin, or can be completed. Never returns.
    pub async fn run(self: Arc<Self>) {
        let job = self.services.hub.jobs().register("healing").lasting(2 * VERIFY_TIMEOUT);
        let mut was_refilling = true;
        loop {
            let run = job.due(INTERVAL).await;
            let is_refilling = refill::is_refilling(&self.config);
            if was_refilling && !is_refilling {
                // The refill also ends if an operator deletes the old store. Update the metrics, and what
                // peers are told.
                self.scrub.publish();
            }
            was_refilling = is_refilling;

            run.finish(&self.advance(is_refilling).await);
        }
    }

    /// Takes the next step, if there is one. The error is a sentence for the status.
    async fn advance(&self, is_refilling: bool) -> Result<(), String> {
        let node = &self.config.node;
        if !is_refilling {
            let begun = self.try_to_begin().await;
            return begun
                .map_err(|why| format!("{node} cannot replace its store with that of a peer: {why:#}"));
        }

        let old = self.config.data_directory().replaced_store();
        self.delete_old_store().await.map_err(|why| {
            format!("{node} keeps its old store in {}, because it {why:#}. See docs/damage.md", old.display())
        })
    }

    /// Steps 1 and 2: begins the drain if the store has to be replaced, and a peer vouches.
    async fn try_to_begin(&self) -> Result<()> {
        let occasion = Occasion {
            is_requested: refill::is_requested(&self.config),
            is_stopping: self.stop.is_cancelled(),
            heals_by_itself: self.config.store.heal,
            is_damaged: self.scrub.is_damaged(),
            since_last_attempt: refill::since_last_attempt(&self.config),
        };
        if !occasion.should_heal()? {
            return Ok(());
        }
        self.require_room().await?;

        let mut refusals = Vec::new();
        for peer in self.services.calls.linked() {
            self.require_complete_peers().await?;
            if let Err(why) = self.ask(peer, Check::WholeStore).await {
                refusals.push(why.to_string());
                continue;
            }
            // The peer's check can take hours, so the state of the others may have changed.
            self.require_complete_peers().await?;
            if !self.stop.is_cancelled() {
                self.begin_drain(peer)?;
            }
            return Ok(());
        }

        ensure!(!refusals.is_empty(), "no node is linked");
        bail!(refusals.join("; "))
    }

    /// Stops the node, so that it replaces its store. `peer` has vouched.
    fn begin_drain(&self, peer: NodeId) -> Result<()> {
        *self.source.lock() = Some(peer);
        if let Err(error) = refill::record_attempt(&self.config) {
            *self.source.lock() = None;
            return Err(error.into());
        }

        tracing::warn!(
            target: LOG,
            %peer,
            "a verified peer has all data of this node. The node restarts, and replaces its store"
        );
        self.stop.cancel();
        Ok(())
    }

    /// Fails if a linked node lacks data, because a new store copies from all of them.
    async fn require_complete_peers(&self) -> Result<()> {
        self.incomplete.ask_peers().await;
        ensure!(
            !self.incomplete.has_peer_with_gap(),
            "a linked node lacks data, and a new store could copy that gap. See \"Nodes differ\" in \
             docs/operations.md"
        );
        Ok(())
    }

    /// Fails unless the store can be moved aside by a rename, and the disk has room for a second one.
    async fn require_room(&self) -> Result<()> {
        let store = self.config.store_directory();
        let is_plain = !store.is_symlink() && store.metadata()?.dev() == self.config.data.metadata()?.dev();
        ensure!(is_plain, "{} is a mount point or a link, and cannot be moved aside", store.display());

        let usage = blocking(&self.store, |store| store.usage()).await?;
        Ok(require_room(usage.used, usage.free, self.config.store.reserve as u64)?)
    }

    /// Whether the node drains in order to heal.
    pub fn is_draining(&self) -> bool {
        self.source.lock().is_some()
    }

    /// Step 2: asks the peer to vouch again. Call it after the last write. `None` if the node is not draining
    /// in order to heal. Otherwise the node restarts, and it keeps its store if the peer has not vouched.
    pub async fn confirm(&self) -> Option<Restart> {
        let peer = (*self.source.lock())?;
        let confirmed = self.ask(peer, Check::VectorOnly).await;
        if let Err(why) = &confirmed {
            tracing::error!(target: LOG, %why, "the node keeps its store");
        }
        Some(Restart { confirmed: confirmed.ok() })
    }

    /// Step 4: deletes the old store once the new one has everything, and is intact.
    async fn delete_old_store(&self) -> Result<()> {
        self.condition().require_whole()?;
        let old =
            refill::old_vector(&self.config).map_err(|why| anyhow!("does not know what that had: {why}"))?;
        let is_old_incomplete = hongyan_store::is_incomplete(&self.config.data_directory().replaced_store());
        require_superseded(&old, is_old_incomplete, &self.vector()?)?;
        self.require_complete_peers()
            .await
            .map_err(|_| anyhow!("may have copied the gap of a node that lacks data"))?;

        self.scrub.verify_store().await?;
        // The condition may have changed while the store was read.
        self.condition().require_whole()?;

        blocking(&self.config, |config| refill::finish(&config)).await?;
        self.scrub.publish();
        tracing::info!(target: LOG, "the store is healed");
        Ok(())
    }
}
