//! Access to the console. A *login* lets an administrator use the console for some time. It comes from
//! a *link*, a URL that works once, or from an OpenID Connect provider. An administrator with a login can
//! create further links.
//!
//! Each link and login is a record, so every node accepts it. The record is named after the hash of the
//! secret, so no store reveals the secret.
//!
//! A record is written once and removed once, so no write can undo a revocation. But a node that is cut off
//! does not see the removal. It can still turn a revoked link into a login, or let a revoked login create a
//! link. A revocation therefore also leaves a record in [`Table::CONSOLE_REVOCATIONS`], which ends
//! everything that is derived from the revoked access.

use crate::{
    Parts, answers,
    error::{Code, Result},
};
use hongyan_config::console::Role;
use hongyan_core::{
    log::Table,
    model::{Timestamp, UserKey},
    read::{View, records},
    store::StoreError,
};
use hongyan_hub::{Hub, ReadQuota};
use hongyan_signin::{Callback, PersonClaims};
use serde::{Deserialize, Serialize};
use sha2::{Digest as _, Sha256};
use std::{net::IpAddr, sync::Arc, time::Duration};

/// How long a change waits for the linked nodes.
const REPLICATION_TIMEOUT: Duration = Duration::from_secs(1);
/// Logins and links with the same name that can be valid at a time.
const MAX_LOGINS: usize = 100;
/// The quota for checking links and tokens, which needs no login: concurrent reads, and milliseconds per
/// second.
const CHECKING_READS: usize = 2;
const CHECKING_MILLIS: u32 = 100;

/// What a secret is.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub(crate) enum Kind {
    /// A link that has not been used.
    Link,
    /// The login of somebody who has used a link.
    LinkLogin,
    /// The login of somebody whom the provider has confirmed.
    ProviderLogin,
}

/// The name of the revocation record that ends all access which was granted before its time.
const REVOKE_ALL: &str = "all";

/// A login or an unused link, as its record stores it.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub(crate) struct Login {
    pub kind: Kind,
    /// The name in the audit log.
    pub name: String,
    pub role: Role,
    /// Who has created the link.
    pub by: Option<String>,
    pub created: Timestamp,
    pub expires: Timestamp,
    /// The [chain](Self::chain) of the link or login from which it is derived.
    #[serde(default)]
    pub links: Vec<String>,
    /// When the first link or login of the chain was created that has led to this one. `None` if this is the
    /// first.
    #[serde(default)]
    pub granted: Option<Timestamp>,
    /// The element of `console.oidc_allow` that has granted a provider's login.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub rule: Option<String>,
}

impl Login {
    /// The ids whose revocation ends this and all that is derived from it, oldest first. The last one stands
    /// for this record, whose name is `id`. A login that was made of a link shares the id of that link.
    pub fn chain(&self, id: &str) -> Vec<String> {
        let mut chain = self.links.clone();
        if self.kind != Kind::LinkLogin || chain.is_empty() {
            chain.push(id.into());
        }
        chain
    }

    /// When the access began that has led to this one.
    pub fn granted(&self) -> Timestamp {
        self.granted.unwrap_or(self.created)
    }

    /// Whether it has neither expired nor been ended by a revocation record.
    fn is_valid(&self, view: View<'_>, now: Timestamp) -> std::result::Result<bool, StoreError> {
        let revoked =
            |name| records::get::<Timestamp>(view, Table::CONSOLE_REVOCATIONS, &UserKey::of_cluster(), name);
        for link in &self.links {
            if revoked(link)?.is_some() {
                return Ok(false);
            }
        }

        // Without a revocation of all access, the time is `None`, which is less than any `Some`.
        Ok(self.expires > now && revoked(REVOKE_ALL)? < Some(self.granted()))
    }

    /// The login as administrators see it. `id` is the name of its record.
    pub fn describe(&self, id: &str) -> answers::Login {
        let (role, app) = match &self.role {
            Role::All => ("all", None),
            Role::Read => ("read", None),
            Role::App(key) => ("app", Some(key.clone())),
        };
        let via = if self.kind == Kind::ProviderLogin { "provider" } else { "link" };
        answers::Login {
            id: id.into(),
            name: self.name.clone(),
            role: role.into(),
            app,
            via: via.into(),
            is_link: self.kind == Kind::Link,
            by: self.by.clone(),
            created: self.created.millis(),
            expires: self.expires.millis(),
        }
    }
}

/// See the module documentation.
pub(crate) struct Logins {
    parts: Arc<Parts>,
    /// The hub for checking secrets. Anybody can cause these reads, so they have a quota of their own.
    checking: Hub,
}

/// 256 random bits as text.
fn random() -> Result<String> {
    let mut bytes = [0; 32];
    getrandom::fill(&mut bytes).map_err(|error| Code::Failed.because(error))?;
    Ok(hex::encode(bytes))
}

fn hash(secret: &str) -> u128 {
    let digest = Sha256::new().chain_update("hongyan-console\0").chain_update(secret).finalize();
    u128::from_be_bytes(std::array::from_fn(|i| digest[i]))
}

/// The name of the record of a secret. It is no secret itself.
pub(crate) fn id(secret: &str) -> String {
    format!("{:032x}", hash(secret))
}

/// The administrator's name in the audit log.
fn name_in(claims: &PersonClaims) -> String {
    if let Some(email) = claims.text("email") {
        return email;
    }
    let subject = claims.text("sub").unwrap_or_default();
    match claims.text("preferred_username") {
        // People can choose their user name at some providers, so the subject is added to it.
        Some(name) => format!("{name} ({subject})"),
        None => subject,
    }
}

impl Logins {
    pub fn new(parts: &Arc<Parts>) -> Self {
        Self {
            parts: parts.clone(),
            checking: parts.hub.with_quota(Arc::new(ReadQuota::new(CHECKING_READS, CHECKING_MILLIS))),
        }
    }

    /// The link or login with this id, unless it has ended.
    pub async fn get(&self, id: &str) -> Result<Option<Login>> {
        let found = self.checking.record::<Login>(Table::CONSOLE_LOGINS, &UserKey::of_cluster(), id).await?;
        let Some(login) = found else { return Ok(None) };
        let now = self.checking.now();
        Ok(self.checking.read(move |view| Ok(login.is_valid(view, now)?.then_some(login))).await?)
    }

    /// The login with this token.
    pub async fn of_token(&self, token: &str) -> Result<Login> {
        let login = self.get(&id(token)).await?.filter(|login| login.kind != Kind::Link);
        // Nodes can have different rules, so the record stays. A node without rules does not judge.
        let rules = &self.parts.config.console.oidc_allow;
        let is_allowed =
            |login: &Login| rules.is_empty() || login.rule.as_ref().is_none_or(|rule| rules.contains(rule));
        login
            .filter(is_allowed)
            .ok_or_else(|| Code::Unauthorized.because("the login has expired or was revoked. Sign in again"))
    }

    /// The valid links and logins with their ids, and the ids of those that have expired or were revoked.
    pub async fn all(&self) -> Result<(Vec<(Arc<str>, Login)>, Vec<Arc<str>>)> {
        let hub = &self.parts.hub;
        let all = hub.records::<Login>(Table::CONSOLE_LOGINS, &UserKey::of_cluster()).await?;
        let now = hub.now();
        let sorted = hub.read(move |view| {
            let mut valid = Vec::new();
            let mut ended = Vec::new();
            for record in all {
                if record.value.is_valid(view, now)? {
                    valid.push((record.name, record.value));
                } else {
                    ended.push(record.name);
                }
            }
            Ok((valid, ended))
        });
        Ok(sorted.await?)
    }

    /// Stores a link or a login, and removes those that have expired. Returns its secret.
    pub async fn add(&self, login: &Login) -> Result<String> {
        let (mut valid, mut ended) = self.all().await?;
        // The limit applies per name and ends the oldest logins, so that nobody can lock others out. One
        // place stays free for the new login.
        valid.retain(|(_, other)| other.name == login.name);
        valid.sort_by_key(|(_, other)| std::cmp::Reverse(other.created));
        ended.extend(valid.into_iter().skip(MAX_LOGINS - 1).map(|(id, _)| id));

        let secret = random()?;
        let mut records = vec![(UserKey::of_cluster(), id(&secret).into(), Some(login))];
        records.extend(ended.into_iter().map(|id| (UserKey::of_cluster(), id, None)));
        self.write(records).await?;
        Ok(secret)
    }

    /// Ends links or logins, but not what is derived from them.
    pub async fn revoke(&self, ids: Vec<Arc<str>>) -> Result<()> {
        self.write(ids.into_iter().map(|id| (UserKey::of_cluster(), id, None)).collect()).await
    }

    /// Ends a link or a login, and all that any node has derived from it.
    pub async fn revoke_with_derived(&self, id: &str, login: &Login) -> Result<()> {
        self.record_revocation(login.chain(id).last().map_or(id, String::as_str)).await?;
        self.revoke(vec![id.into()]).await
    }

    /// Ends all links and logins. That includes those that only other nodes know. Returns how many this
    /// node knows.
    pub async fn revoke_all(&self) -> Result<usize> {
        let (valid, _) = self.all().await?;
        self.record_revocation(REVOKE_ALL).await?;
        let count = valid.len();
        self.revoke(valid.into_iter().map(|(id, _)| id).collect()).await?;
        Ok(count)
    }

    /// Writes the revocation record for an id in a chain, or for [`REVOKE_ALL`].
    async fn record_revocation(&self, name: &str) -> Result<()> {
        let hub = &self.parts.hub;
        hub.set_record(Table::CONSOLE_REVOCATIONS, &UserKey::of_cluster(), name, Some(&hub.now())).await?;
        Ok(())
    }

    async fn write(&self, records: Vec<(UserKey, Arc<str>, Option<&Login>)>) -> Result<()> {
        let hub = &self.parts.hub;
        hub.set_records(Table::CONSOLE_LOGINS, records).await?;
        // Wait for the linked nodes, because the browser's next request can reach one of them.
        let _ = tokio::time::timeout(REPLICATION_TIMEOUT, hub.settle()).await;
        Ok(())
    }

    /// Uses a link up. Returns the login that it grants, which is not stored yet.
    pub async fn use_link(&self, secret: &str) -> Result<Login> {
        let invalid =
            || Code::LinkInvalid.because("the link was used or revoked, or has expired. Ask for a new one");
        let link = self.get(&id(secret)).await?.filter(|link| link.kind == Kind::Link).ok_or_else(invalid)?;
        if !self.parts.sign_in.use_once(hash(secret), &random()?).await? {
            return Err(invalid());
        }
        self.revoke(vec![id(secret).into()]).await?;
        Ok(Login {
            links: link.chain(&id(secret)),
            granted: Some(link.granted()),
            ..self.login(Kind::LinkLogin, link.name, link.role, link.by)
        })
    }

    /// Begins a sign-in at the provider. Returns the URL to visit there, and the state that the browser keeps
    /// until it returns.
    pub async fn begin(&self, redirect_uri: String) -> Result<(String, String)> {
        Ok(self.parts.sign_in.begin_administrator(&self.provider()?, redirect_uri).await?)
    }

    /// Asks the provider who has signed in. Returns the login that `console.oidc_allow` grants, which is not
    /// stored yet.
    ///
    /// The first rule that matches the person's claims decides the role. The sign-in fails if an earlier rule
    /// with another role might have matched too, but its claim is missing.
    pub async fn finish(&self, callback: Callback, address: IpAddr) -> Result<Login> {
        let (claims, incomplete) =
            self.parts.sign_in.finish_administrator(&self.provider()?, callback, address).await?;

        let grants: Vec<_> = self.parts.config.console.grants().collect();
        let first_match = grants.iter().position(|(_, rule)| claims.matches(rule));
        // `incomplete` says why some claims could not be fetched. That does no harm if a rule matches, and
        // all earlier rules give the same role.
        let is_certain =
            first_match.is_some_and(|at| grants[..at].iter().all(|(role, _)| *role == grants[at].0));
        if !is_certain && let Some(failure) = incomplete {
            return Err(failure.into());
        }

        let Some(matched) = first_match else {
            tracing::info!(reason = claims.overview(), "no rule of console.oidc_allow admits a sign-in");
            return Err(Code::NotAdmitted.because("no rule of console.oidc_allow matches this account"));
        };

        // The provider can also leave out a claim without any failure.
        let role = grants[matched].0.clone();
        if grants[..matched].iter().any(|(other, rule)| *other != role && claims.omits(rule)) {
            return Err(Code::ProviderFailed
                .because("the provider has left out a claim that console.oidc_allow needs"));
        }
        let rule = self.parts.config.console.oidc_allow.get(matched).cloned();
        Ok(Login { rule, ..self.login(Kind::ProviderLogin, name_in(&claims), role, None) })
    }

    fn provider(&self) -> Result<hongyan_config::sign_in::Oidc> {
        let oidc = self.parts.config.console.oidc();
        if oidc.is_on() {
            Ok(oidc)
        } else {
            Err(Code::NotFound.because("console.oidc_issuer is not set on this node"))
        }
    }

    fn login(&self, kind: Kind, name: String, role: Role, by: Option<String>) -> Login {
        let created = self.parts.hub.now();
        let expires = created.plus(self.parts.config.console.login_time);
        Login { kind, name, role, by, created, expires, links: Vec::new(), granted: None, rule: None }
    }
}
