//! What the clients of a generator share.

use hongyan_pem::{Verification, Verifier};
use rustls::{ClientConfig, client::Resumption, crypto::aws_lc_rs};
use serde::{Deserialize, Serialize};
use serde_json::Value;
use std::{
    cell::{Cell, RefCell},
    collections::BTreeMap,
    sync::Arc,
    time::UNIX_EPOCH,
};
use tokio::sync::Semaphore;
use tokio_rustls::TlsConnector;

/// The argument of the program.
#[derive(Deserialize)]
pub struct Plan {
    /// The URLs of all nodes, and of the one where the clients begin.
    pub urls: Vec<String>,
    pub url: String,
    /// When the script's clock was zero, in milliseconds since 1970.
    origin: f64,
    /// Maximum number of clients between the beginning of an attempt and `welcome`.
    connecting: usize,
}

/// As in `scripts/bench/rush-hour/generators.js`, except for the first two fields.
#[derive(Default, Serialize)]
pub struct Records {
    /// The number of frames of the schedule whose time has come.
    pub played: usize,
    /// The id of each acknowledged message and the time, by its number.
    pub answered: BTreeMap<u64, (Value, f64)>,
    pub received: Vec<f64>,
    pub transmitted: usize,
    pub lost: Vec<Value>,
    pub live: Vec<Value>,
    pub attempts: Vec<Value>,
    pub reconnects: Vec<f64>,
    pub delays: Vec<f64>,
    counts: BTreeMap<String, usize>,
}

pub struct World {
    pub plan: Plan,
    /// Makes a full handshake with X25519 each time, and does not verify the certificate.
    pub tls: TlsConnector,
    pub connecting: Semaphore,
    pub records: RefCell<Records>,
    /// Clients that are not live, and frames without an answer.
    open: Cell<usize>,
}

impl World {
    pub fn new(plan: Plan) -> anyhow::Result<Self> {
        let mut provider = aws_lc_rs::default_provider();
        provider.kx_groups = vec![aws_lc_rs::kx_group::X25519];
        let verifier = Verifier::new(
            Verification::Nothing,
            Vec::new(),
            Vec::new(),
            provider.signature_verification_algorithms,
        );
        let mut config = ClientConfig::builder_with_provider(provider.into())
            .with_safe_default_protocol_versions()?
            .dangerous()
            .with_custom_certificate_verifier(Arc::new(verifier))
            .with_no_client_auth();
        config.resumption = Resumption::disabled();
        Ok(Self {
            connecting: Semaphore::new(plan.connecting),
            plan,
            tls: Arc::new(config).into(),
            records: RefCell::default(),
            open: Cell::new(0),
        })
    }

    /// The script's clock, in milliseconds.
    pub fn now(&self) -> f64 {
        UNIX_EPOCH.elapsed().unwrap_or_default().as_secs_f64() * 1e3 - self.plan.origin
    }

    pub fn count(&self, what: &str) {
        *self.records.borrow_mut().counts.entry(what.into()).or_default() += 1;
    }

    pub fn begin(&self) {
        self.open.update(|open| open + 1);
    }

    pub fn end(&self) {
        self.open.update(|open| open - 1);
    }

    pub fn is_settled(&self) -> bool {
        self.open.get() == 0
    }
}
