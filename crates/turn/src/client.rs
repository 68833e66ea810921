//! The requests of a TURN client.

use crate::{Credentials, connection::Connection, failure::Failure};
use std::net::SocketAddr;
use turn_types::{
    attribute::{Lifetime, RequestedTransport, XorPeerAddress, XorRelayedAddress},
    message::{ALLOCATE, CREATE_PERMISSION, REFRESH},
    stun::{
        attribute::{ErrorCode, Nonce, Realm, Username},
        message::{
            IntegrityAlgorithm, LongTermKeyCredentials, Message, MessageClass, MessageWriteVec, Method,
            StunWriteError,
        },
        prelude::{MessageWrite as _, MessageWriteExt as _},
    },
};

/// What the relay has named when it refused the first request. Later ones are signed with it.
struct Challenge {
    realm: Realm,
    nonce: Nonce,
}

pub(crate) struct Client<'a> {
    connection: Connection,
    credentials: &'a Credentials,
    challenge: Option<Challenge>,
}

impl<'a> Client<'a> {
    pub const fn new(connection: Connection, credentials: &'a Credentials) -> Self {
        Self { connection, credentials, challenge: None }
    }

    /// Whether the relay has asked for credentials.
    pub const fn is_challenged(&self) -> bool {
        self.challenge.is_some()
    }

    /// Makes an allocation, and returns the address at which the other party would reach it.
    pub fn allocate(&mut self) -> Result<SocketAddr, Failure> {
        let transport = RequestedTransport::new(RequestedTransport::UDP);
        let response = self.request(ALLOCATE, |request| request.add_attribute(&transport))?;

        let response = parse(&response)?;
        let relayed = response.attribute::<XorRelayedAddress>().map_err(|_| Failure::NotTurn)?;
        Ok(relayed.addr(response.transaction_id()))
    }

    /// Asks the relay to forward between the allocation and `peer`. That sends nothing to `peer`.
    pub fn permit(&mut self, peer: SocketAddr) -> Result<(), Failure> {
        let response = self.request(CREATE_PERMISSION, |request| {
            request.add_attribute(&XorPeerAddress::new(peer, request.transaction_id()))
        });
        match response {
            Err(Failure::Other { code: ErrorCode::FORBIDDEN, .. }) => Err(Failure::PeerDenied(peer.ip())),
            result => result.map(drop),
        }
    }

    /// Ends the allocation.
    pub fn release(&mut self) -> Result<(), Failure> {
        match self.request(REFRESH, |request| request.add_attribute(&Lifetime::new(0))) {
            // This answers a repeated request if the first one has worked.
            Err(Failure::Other { code: ErrorCode::ALLOCATION_MISMATCH, .. }) => Ok(()),
            result => result.map(drop),
        }
    }

    /// Sends a request to which `fill` adds the attributes, and returns the response if it is a success. The
    /// first request has no credentials, and is repeated with them if the relay asks for that.
    pub fn request(
        &mut self,
        method: Method,
        fill: impl Fn(&mut MessageWriteVec) -> Result<(), StunWriteError>,
    ) -> Result<Vec<u8>, Failure> {
        loop {
            let mut request = Message::builder_request(method, MessageWriteVec::new());
            fill(&mut request)?;
            self.sign(&mut request)?;

            let bytes = self.connection.exchange(&request.finish())?;
            let response = parse(&bytes)?;
            if response.has_class(MessageClass::Success) {
                return Ok(bytes);
            }

            let error = response.attribute::<ErrorCode>().map_err(|_| Failure::NotTurn)?;
            if error.code() != ErrorCode::UNAUTHORIZED || self.is_challenged() {
                return Err(error.into());
            }
            let realm = response.attribute().map_err(|_| Failure::NotTurn)?;
            let nonce = response.attribute().map_err(|_| Failure::NotTurn)?;
            self.challenge = Some(Challenge { realm, nonce });
        }
    }

    fn sign(&self, request: &mut MessageWriteVec) -> Result<(), StunWriteError> {
        let Some(Challenge { realm, nonce }) = &self.challenge else { return Ok(()) };
        let Credentials { username, credential, .. } = self.credentials;

        request.add_attribute(&Username::new(username)?)?;
        request.add_attribute(realm)?;
        request.add_attribute(nonce)?;

        let key = LongTermKeyCredentials::new(username.clone(), credential.clone(), realm.realm().into());
        request.add_message_integrity(&key.into(), IntegrityAlgorithm::Sha1)
    }
}

fn parse(response: &[u8]) -> Result<Message<'_>, Failure> {
    Message::from_bytes(response).map_err(|_| Failure::NotTurn)
}
