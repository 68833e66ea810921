//! Authenticates apps and limits how often they call.

use super::{
    Options, auth,
    call::Call,
    error::{ApiError, Code},
    proof::{self, BodyHash, Proof, UsedProofs, Validity},
    rate::Rates,
};
use axum::http::request::Parts;
use hongyan_core::model::Timestamp;
use hongyan_hub::{
    ReadQuota,
    apps::{App, SharedApps},
};
use parking_lot::Mutex;
use std::{
    collections::HashMap,
    sync::Arc,
    time::{Duration, Instant},
};

/// Reads of the store that the calls of one app can run at a time. Further reads wait.
const CONCURRENT_READS_PER_APP: usize = 2;

pub(super) struct Gate {
    apps: SharedApps,
    rates: Option<Rates>,
    /// See [`Options::timestamp_skew`].
    timestamp_skew: Option<Duration>,
    used_proofs: UsedProofs,
    /// Limits the reads of each app. Only apps with a valid signature get an entry.
    reads: Mutex<HashMap<Arc<str>, Arc<ReadQuota>>>,
}

/// What the headers of a request have shown.
pub(super) struct Admitted {
    pub app: App,
    /// When the call can begin. RongCloud's signature has no such limit.
    pub validity: Option<Validity>,
    /// The hash that the body must have. RongCloud's signature has none.
    pub body: Option<BodyHash>,
}

impl Gate {
    pub fn new(apps: SharedApps, options: &Options) -> Self {
        Self {
            apps,
            rates: options.calls_per_second.map(Rates::new),
            timestamp_skew: options.timestamp_skew,
            used_proofs: UsedProofs::default(),
            reads: Mutex::default(),
        }
    }

    pub fn read_quota(&self, app: &App) -> Arc<ReadQuota> {
        // The 0 means that the time spent on reads has no limit.
        let new = || Arc::new(ReadQuota::new(CONCURRENT_READS_PER_APP, 0));
        self.reads.lock().entry(app.key.clone()).or_insert_with(new).clone()
    }

    pub fn admit(&self, call: &Call, request: &Parts, now: Timestamp) -> Result<Admitted, ApiError> {
        let admitted = self.authenticate(call, request, now)?;
        match &self.rates {
            Some(rates) if !rates.allow(&admitted.app.key, Instant::now()) => {
                Err(ApiError::new(Code::RateLimited, "the app makes too many calls. Try again later."))
            }
            _ => Ok(admitted),
        }
    }

    /// If a request has a proof, only that counts. Without one, RongCloud's calls accept its signature.
    fn authenticate(&self, call: &Call, request: &Parts, now: Timestamp) -> Result<Admitted, ApiError> {
        let apps = self.apps.now();
        match Proof::of(&request.headers)? {
            Some(proof) => {
                let app = proof.admit(request, &apps, now)?;
                auth::check_enabled(app)?;
                self.used_proofs.record(&app.key, &proof, now)?;
                Ok(Admitted { app: app.clone(), validity: Some(proof.validity), body: Some(proof.body) })
            }
            None if call.is_plain() => Err(proof::missing()),
            None => {
                let app = auth::admit(&request.headers, &apps, now, self.timestamp_skew)?;
                Ok(Admitted { app: app.clone(), validity: None, body: None })
            }
        }
    }
}
