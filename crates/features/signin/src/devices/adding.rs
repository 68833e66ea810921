//! Adds a device from another one. The *first* device makes an *offer*, and shows its *code*. The new device
//! requests a token with that code, and the first one grants or refuses it.
//!
//! The node that has made an offer decides all its steps, and other nodes forward them to it.
//!
//! A *login* is a token that a node has issued to a device. The token's time of issue identifies it among
//! those of its user. Its record lists it as a device.
//!
//! Invariants: a token is handed out only after its record is on disk. Both the node that gets a request and
//! the one that decides it check again that the login of the first device is still valid.

use super::{
    code::Code,
    login::{self, Login, Via},
    offers::{Browser, GRACE, LIFETIME, Offer, Offers, Refusal, Stage, Status},
    qr::Qr,
};
use crate::{
    SignIn,
    allowance::Payer,
    failure::{Failure, Reason},
    hash,
};
use hongyan_config::BaseUrl;
use hongyan_core::{
    log::Table,
    model::{NodeId, Timestamp, UserKey},
    read, token,
};
use hongyan_hub::peer_calls::Service;
use hongyan_support::permits::Permits;
use parking_lot::Mutex;
use serde::{Deserialize, Serialize};
use std::{sync::Arc, time::Duration};

/// The request is the text of a code and a [`Step`]. The answer is a `Result<Outcome, Failure>`.
const SERVICE: Service = Service::AddDevice;
/// Time for the answer of the node that keeps an offer.
const TIMEOUT: Duration = Duration::from_secs(3);
/// Time between two sweeps of old offers.
const SWEEP_INTERVAL: Duration = Duration::from_secs(5);
/// A user with this many devices cannot add one. Invitations and providers still sign the user in.
const MAX_DEVICES: usize = 50;

/// The state of this module.
#[derive(Default)]
pub(crate) struct Adding {
    offers: Mutex<Offers>,
    /// Held from the count of a user's devices until the offer is decided.
    deciding: Permits<UserKey, 1>,
    /// Held during a step, so that one user cannot occupy the calls between two nodes.
    stepping: Permits<UserKey, 2>,
}

/// The response to an offer.
#[derive(Serialize)]
pub(crate) struct Offered {
    code: String,
    link: String,
    qr: Qr,
    /// In seconds.
    expires_in: u64,
}

/// An operation on an offer. It is sent between nodes, so add new variants at the end.
#[derive(Serialize, Deserialize)]
enum Step {
    Status,
    Request(Browser),
    Grant,
    Refuse,
}

#[derive(Default, Serialize, Deserialize)]
struct Outcome {
    status: Status,
    /// Only for the browser that owns a granted offer.
    token: Option<String>,
}

/// The response to a new device.
pub(crate) enum Progress {
    Waiting { name: Arc<str>, check: String },
    Granted { token: String },
}

impl From<Refusal> for Failure {
    fn from(why: Refusal) -> Self {
        let reason = match why {
            Refusal::Expired => Reason::CodeExpired,
            Refusal::Used => Reason::CodeUsed,
            Refusal::Refused => Reason::CodeRefused,
            Refusal::NotRequested => Reason::NotAllowed,
            Refusal::TooMany => Reason::TooManyCodes,
            Refusal::Full => Reason::Busy,
        };
        Self::new(reason, why.to_string())
    }
}

fn random() -> u32 {
    getrandom::u32().expect("the operating system provides random bytes")
}

fn require_room(devices: usize) -> Result<(), Failure> {
    if devices >= MAX_DEVICES {
        let message = format!("a user with {MAX_DEVICES} devices cannot add another. Sign one out first");
        return Err(Failure::new(Reason::TooManyDevices, message));
    }
    Ok(())
}

impl SignIn {
    /// Decides the steps that other nodes forward, from now on.
    pub(crate) fn answer_steps(self: &Arc<Self>) {
        // The handler belongs to `calls`, and must not keep the node alive.
        let weak = Arc::downgrade(self);
        self.calls.answer(SERVICE, move |_: NodeId, (text, step): (String, Step)| {
            let this = weak.upgrade();
            async move {
                let this = this.ok_or_else(|| Failure::new(Reason::Busy, "the node is shutting down"))?;
                this.require_ready()?;
                this.decide(&this.code(&text)?, step).await
            }
        });
    }

    /// Makes an offer. `url` is the address of the chat page.
    pub(crate) async fn offer(&self, token: &str, url: &str) -> Result<Offered, Failure> {
        let bad_url = || {
            Failure::new(Reason::BadRequest, "url must be the address of the page, with a slash at the end")
        };
        if !url.ends_with('/') || BaseUrl::parse(url).is_none() {
            return Err(bad_url());
        }

        let caller = self.caller(token).await?;
        if !caller.can_add() {
            let message = "only a login from an invitation or a provider can add a device";
            return Err(Failure::new(Reason::NotAllowed, message));
        }
        let user = &caller.claims.user;
        let devices = self.devices(user).await?;
        require_room(devices.len())?;

        let now = self.hub.now();
        let expires = {
            let mut offers = self.adding.offers.lock();
            let is_taken = |issued: Timestamp| {
                devices.iter().any(|device| device.login.issued == issued)
                    || offers.reserves(user, issued)
                    || self.sign_outs.contains(user, issued)
            };
            let added =
                login::added_claims(&caller.claims, caller.valid_from, self.expiry(now), random(), is_taken);
            let exhausted = || Failure::new(Reason::NotAllowed, "sign in again to add a device");
            offers.open(added.ok_or_else(exhausted)?, now)?
        };

        let first = caller.claims.issued;
        let code = Code { node: self.node, user: user.clone(), first, expires, secret: caller.secret }.text();
        let link = format!("{url}#device={code}");
        let qr = Qr::new(&link).ok_or_else(bad_url)?;
        Ok(Offered { code, link, qr, expires_in: LIFETIME.as_secs() })
    }

    /// A new device asks for its token. It repeats this with the same `key`, a random text that identifies
    /// its browser, until the first device has decided. Meanwhile, both devices show the four digits of
    /// `check`, so that the user can compare them.
    pub(crate) async fn request(
        &self,
        text: &str,
        key: &str,
        label: String,
    ) -> Result<(UserKey, Progress), Failure> {
        let code = self.code(text)?;
        let check = format!("{:04}", random() % 10_000);
        let browser = Browser { key: hash(&[key.as_bytes()]), label, check };
        let Outcome { status, token } = self.step(&code, Step::Request(browser)).await?;
        if let Some(token) = token {
            return Ok((code.user, Progress::Granted { token }));
        }
        let user = code.user.clone();
        let name = self.hub.read(move |view| read::profile(view, &user)).await?.name;
        Ok((code.user, Progress::Waiting { name, check: status.check }))
    }

    pub(crate) async fn status(&self, token: &str, text: &str) -> Result<Status, Failure> {
        let code = self.own_code(token, text).await?;
        match self.step(&code, Step::Status).await {
            Err(failure) if failure.reason == Reason::CodeExpired => Ok(Status::default()),
            outcome => Ok(outcome?.status),
        }
    }

    pub(crate) async fn confirm(&self, token: &str, text: &str, allow: bool) -> Result<(), Failure> {
        let code = self.own_code(token, text).await?;
        self.step(&code, if allow { Step::Grant } else { Step::Refuse }).await.map(drop)
    }

    /// Drops old offers, and the records of tokens that no device has collected. Never returns.
    pub async fn sweep_offers(self: Arc<Self>) {
        let job = self.hub.jobs().register("device_offers");
        loop {
            let run = job.due(SWEEP_INTERVAL).await;
            let uncollected = self.adding.offers.lock().sweep(self.hub.now());
            for added in uncollected {
                self.forget(&added.user, added.issued).await;
            }
            run.succeed();
        }
    }

    fn code(&self, text: &str) -> Result<Code, Failure> {
        let code = Code::verify(text, &self.apps.now());
        code.ok_or_else(|| Failure::new(Reason::CodeInvalid, "the code is not valid"))
    }

    /// Verifies a code, and that the login with this token has created it.
    async fn own_code(&self, token: &str, text: &str) -> Result<Code, Failure> {
        let claims = self.caller(token).await?.claims;
        let code = self.code(text)?;
        if code.user != claims.user || code.first != claims.issued {
            return Err(Failure::new(Reason::NotAllowed, "another login has created this code"));
        }
        Ok(code)
    }

    /// Lets the node that keeps the offer decide a step.
    async fn step(&self, code: &Code, step: Step) -> Result<Outcome, Failure> {
        let _share = self.adding.stepping.acquire(code.user.clone()).await;
        if code.expires.plus(GRACE) <= self.hub.now() {
            return Err(Refusal::Expired.into());
        }
        if code.node == self.node {
            return self.decide(code, step).await;
        }

        self.require_admitted(&code.user, code.first).await?;
        match self.calls.call(code.node, SERVICE, &(code.text(), step), TIMEOUT).await {
            Ok(outcome) => outcome,
            Err(_) if code.expires <= self.hub.now() => Err(Refusal::Expired.into()),
            Err(_) => Err(Failure::new(
                Reason::Busy,
                "the node that has created the code cannot be reached. Try again, or create a new code",
            )),
        }
    }

    async fn decide(&self, code: &Code, step: Step) -> Result<Outcome, Failure> {
        self.require_admitted(&code.user, code.first).await?;
        let now = self.hub.now();
        match step {
            Step::Status => {
                let status = self.with_offer(code, |offer| Ok(offer.status(now)))?;
                return Ok(Outcome { status, token: None });
            }
            Step::Request(browser) => return self.hand_out(code, browser, now).await,
            Step::Grant => {
                self.grant(code).await?;
                self.spread().await;
            }
            Step::Refuse => {
                let _deciding = self.adding.deciding.acquire(code.user.clone()).await;
                self.with_offer(code, Offer::refuse)?;
            }
        }
        Ok(Outcome::default())
    }

    /// Answers the request of a new device, with its token if the offer is granted.
    async fn hand_out(&self, code: &Code, browser: Browser, now: Timestamp) -> Result<Outcome, Failure> {
        let (status, added) = self.with_offer(code, |offer| {
            let status = offer.request(browser, now)?;
            Ok((status, offer.added.clone()))
        })?;
        if status.state != Stage::Granted {
            return Ok(Outcome { status, token: None });
        }
        // The new device has been in the user's list since the confirmation, so the user may have signed it
        // out already.
        self.require_admitted(&added.user, added.issued).await?;
        Ok(Outcome { status, token: Some(token::issue(code.secret.reveal(), &added)) })
    }

    /// Stores the login of the device that has requested the offer, and then grants it.
    async fn grant(&self, code: &Code) -> Result<(), Failure> {
        let _deciding = self.adding.deciding.acquire(code.user.clone()).await;
        let now = self.hub.now();
        let (browser, added) =
            self.with_offer(code, |offer| Ok((offer.candidate(now)?, offer.added.clone())))?;
        let Some(browser) = browser else { return Ok(()) };

        // An interrupted attempt can have written the record already, so this device does not count towards
        // the limit.
        let devices = self.devices(&code.user).await?;
        require_room(devices.iter().filter(|device| device.login.issued != added.issued).count())?;
        self.charge(&[Payer::AddedDevices(code.user.clone())])?;

        let login = Login::new(&added, code.secret.reveal(), Via::Device, browser.label, now);
        self.hub
            .set_record(Table::LOGINS, &code.user, &login::id(&code.user, added.issued), Some(&login))
            .await?;
        Ok(self.with_offer(code, |offer| offer.grant(now))?)
    }

    fn with_offer<T>(
        &self,
        code: &Code,
        action: impl FnOnce(&mut Offer) -> Result<T, Refusal>,
    ) -> Result<T, Refusal> {
        action(self.adding.offers.lock().find(&code.user, code.expires, self.hub.now())?)
    }

    /// Refuses a code if the user's token with this time of issue is no longer admitted.
    async fn require_admitted(&self, user: &UserKey, issued: Timestamp) -> Result<(), Failure> {
        if !self.admits(user, issued).await? {
            return Err(Failure::new(Reason::CodeRefused, "the login that belongs to this code has ended"));
        }
        Ok(())
    }
}
