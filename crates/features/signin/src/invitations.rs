//! Invitations: links that sign a user in once.
//!
//! An invitation has the format of a user token, but is signed with a key of its own. It is not stored, so
//! every node accepts it at once. Only its *use* is stored, as a record. Of the nodes that are linked,
//! rendezvous hashing selects the one that writes this record, so two browsers cannot both be first.

use super::{
    MAX_NAME, SignIn, Via, digest,
    failure::{Failure, Reason},
    hash,
};
use hongyan_core::{
    log::Table,
    model::{NodeId, Timestamp, UserKey},
    read,
    time::micros,
    token::{self, Claims, TokenError, order::DERIVED_WITHIN},
};
use hongyan_hub::{
    Hub,
    peer_calls::{PeerCalls, Service},
};
use serde::{Deserialize, Serialize};
use std::{sync::Arc, time::Duration};
use tokio::sync::Mutex;

/// The request is a digest and a [`Use`]. The answer is the first use, or `None` after an error.
const SERVICE: Service = Service::UseInvitation;
/// If the selected node does not answer in this time, the next one decides.
const TIMEOUT: Duration = Duration::from_secs(3);
/// For this time, the browser that has used an invitation can repeat its request.
const REPEAT_WINDOW: Duration = Duration::from_secs(600);

/// Longest validity of an invitation, in seconds: 90 days.
pub const MAX_VALIDITY: u64 = 90 * 86_400;

/// The use of an invitation by a browser, which identifies itself with a random *key*.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
struct Use {
    /// The hash of the browser's key.
    browser: String,
    /// When the browser has accepted the invitation.
    at: Timestamp,
}

impl Use {
    /// The time of issue of the token that this use gets. `invited` is the invitation's time of issue.
    ///
    /// The token counts as issued just after the invitation, within `DERIVED_WITHIN`, and not at the time of
    /// the use. So revoking the user's tokens also revokes one that a node issues later, before it has heard
    /// of the revocation.
    ///
    /// The time of the use selects one of 5,000 offsets, so that two uses rarely share a token. The result is
    /// not before the invitation, and otherwise not later than the use.
    fn issued(&self, invited: Timestamp) -> Timestamp {
        let offset = Duration::from_micros(self.at.0 % micros(DERIVED_WITHIN / 2));
        invited.plus(DERIVED_WITHIN - offset).min(self.at.max(invited))
    }
}

/// Creates the link of an invitation.
///
/// * `base`: the address of the chat page.
/// * `secret`: that of the user's app.
#[must_use]
pub fn link(base: &str, secret: &str, user: UserKey, issued: Timestamp, expires: Timestamp) -> String {
    let invitation = token::issue(&signing_key(secret), &Claims { user, issued, expires: Some(expires) });
    // Browsers do not send the fragment, so it is in no access log.
    format!("{base}/#invite={invitation}")
}

/// Checks the name of an invited user.
///
/// # Errors
/// The end of a sentence that begins with the name of the field.
pub fn check_name(name: &str) -> Result<(), String> {
    let is_valid = !name.trim().is_empty() && name.len() <= MAX_NAME && !name.chars().any(char::is_control);
    if is_valid { Ok(()) } else { Err(format!("must be 1 to {MAX_NAME} bytes without control characters")) }
}

fn signing_key(secret: &str) -> Arc<str> {
    format!("hongyan-invitation\0{secret}").into()
}

fn browser(key: &str) -> String {
    format!("{:032x}", hash(&[key.as_bytes()]))
}

/// Records the first use of each invitation.
pub(super) struct Ledger {
    hub: Hub,
    /// Held from the read of a record until its write.
    writing: Mutex<()>,
}

impl Ledger {
    pub fn new(hub: &Hub, calls: &PeerCalls) -> Arc<Self> {
        let ledger = Arc::new(Self { hub: hub.clone(), writing: Mutex::new(()) });
        // The handler belongs to `calls`, and must not keep the node alive.
        let weak = Arc::downgrade(&ledger);
        calls.answer(SERVICE, move |_: NodeId, (id, wanted): (u128, Use)| {
            let ledger = weak.upgrade();
            async move { ledger?.enter(id, wanted).await.ok() }
        });
        ledger
    }

    async fn find(&self, id: u128) -> Result<Option<Use>, Failure> {
        Ok(self.hub.record(Table::INVITATIONS, &UserKey::of_cluster(), &format!("{id:032x}")).await?)
    }

    /// Records a use, unless there is one. Returns the first.
    async fn enter(&self, id: u128, wanted: Use) -> Result<Use, Failure> {
        let _writing = self.writing.lock().await;
        if let Some(first) = self.find(id).await? {
            return Ok(first);
        }
        self.hub
            .set_record(Table::INVITATIONS, &UserKey::of_cluster(), &format!("{id:032x}"), Some(&wanted))
            .await?;
        Ok(wanted)
    }
}

impl SignIn {
    /// The user of an invitation and the user's name, if the browser with this key can accept it. Changes
    /// nothing.
    pub(super) async fn invited(&self, invitation: &str, key: &str) -> Result<(UserKey, Arc<str>), Failure> {
        let (Claims { user, .. }, _) = self.usable(invitation, key).await?;
        let invited = user.clone();
        let profile = self.hub.read(move |view| read::profile(view, &invited)).await?;
        Ok((user, profile.name))
    }

    /// Uses an invitation, and returns a token. If the response is lost, the same `key` gets the same token
    /// again.
    pub(super) async fn accept(
        &self,
        invitation: &str,
        key: &str,
        label: String,
    ) -> Result<(UserKey, String), Failure> {
        let (Claims { user, issued, .. }, known) = self.usable(invitation, key).await?;
        let wanted = Use { browser: browser(key), at: self.hub.now().max(issued) };
        let first = match known {
            Some(first) => first,
            None => self.enter(digest(&user, issued), wanted).await?,
        };
        self.check_use(&user, issued, &first, key)?;
        let token = self.log_in(&user, first.issued(issued), first.at, Via::Invitation, label).await?;
        Ok((user, token))
    }

    /// Fails unless the browser with this key can accept the invitation. Returns its claims, and its first
    /// use if this node knows one.
    async fn usable(&self, invitation: &str, key: &str) -> Result<(Claims, Option<Use>), Failure> {
        let claims = self.verify(invitation)?;
        if claims.issued < self.account(&claims.user).await?.valid_from {
            return Err(Failure::new(Reason::InvitationInvalid, "the invitation was revoked"));
        }
        let first = self.ledger.find(digest(&claims.user, claims.issued)).await?;
        if let Some(first) = &first {
            self.check_use(&claims.user, claims.issued, first, key)?;
        }
        Ok((claims, first))
    }

    /// Verifies an invitation with all valid secrets of its app.
    fn verify(&self, invitation: &str) -> Result<Claims, Failure> {
        match self.apps.now().verify_derived(invitation, self.hub.now(), |secret| signing_key(secret)) {
            Ok((claims, _)) => Ok(claims),
            Err(TokenError::Expired { .. }) => {
                Err(Failure::new(Reason::InvitationExpired, "the invitation has expired"))
            }
            Err(_) => Err(Failure::new(Reason::InvitationInvalid, "the invitation is not valid")),
        }
    }

    /// Fails unless the browser with this key has just made the first use.
    fn check_use(&self, user: &UserKey, invited: Timestamp, first: &Use, key: &str) -> Result<(), Failure> {
        let is_recent = self.hub.now().since(first.at) < REPEAT_WINDOW;
        // A token that was signed out must not be handed out again. Both possible times of issue are checked,
        // because release 0.3 issues the token at the time of the use.
        let is_signed_out =
            [first.issued(invited), first.at].iter().any(|issued| self.sign_outs.contains(user, *issued));
        if first.browser == browser(key) && is_recent && !is_signed_out {
            return Ok(());
        }
        Err(Failure::new(Reason::InvitationUsed, "the invitation has been used"))
    }

    /// Uses up another kind of link that works once. Returns whether this was its first use in the cluster.
    ///
    /// * `id`: a hash of the link.
    /// * `attempt`: a random text.
    pub async fn use_once(&self, id: u128, attempt: &str) -> Result<bool, Failure> {
        let wanted = Use { browser: browser(attempt), at: self.hub.now() };
        Ok(self.enter(id, wanted.clone()).await? == wanted)
    }

    /// Records a use at the node that the hash selects, and returns the first use of the invitation. Tries at
    /// most two nodes that rank before this one, and then records it here.
    async fn enter(&self, id: u128, wanted: Use) -> Result<Use, Failure> {
        let mut nodes = self.calls.linked();
        nodes.push(self.node);
        nodes.sort_by_key(|node| hash(&[&id.to_be_bytes(), &node.0.to_be_bytes()]));

        let request = (id, wanted);
        // If the first node fails, the others agree on the second.
        for node in nodes.into_iter().take_while(|node| *node != self.node).take(2) {
            if let Ok(Some(first)) = self.calls.call::<_, Option<Use>>(node, SERVICE, &request, TIMEOUT).await
            {
                return Ok(first);
            }
        }

        let (_, wanted) = request;
        self.ledger.enter(id, wanted).await
    }
}
