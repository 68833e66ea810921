//! Ends sessions whose clients have stopped sending or reading.
//!
//! One timer checks all sessions, which needs less memory than a timer per session. The transports count every part of a large
//! message as a sign of life.

use super::{
    Edge,
    errors::Code,
    session::{End, Transport},
};
use std::{sync::Arc, time::Duration};

/// How often all sessions are checked.
const INTERVAL: Duration = Duration::from_secs(2);
/// Seconds that a client has to receive the close reason. Then the connection is dropped.
const CLOSE_WITHIN: u32 = 5;

/// Ends idle sessions. Never returns.
pub(super) async fn run(edge: Arc<Edge>) {
    let sessions = &edge.config.sessions;
    let timeout = sessions.idle_timeout.as_secs_f64().ceil() as u32;
    // The answer to a ping needs time, even if `ping_interval` is almost `idle_timeout`.
    let is_close = (sessions.idle_timeout / 2..sessions.idle_timeout).contains(&sessions.ping_interval);
    let ping =
        if is_close { sessions.idle_timeout / 2 } else { sessions.ping_interval }.as_secs().max(1) as u32;
    let mut interval = tokio::time::interval(INTERVAL.min(sessions.idle_timeout / 4));
    interval.set_missed_tick_behavior(tokio::time::MissedTickBehavior::Delay);
    loop {
        interval.tick().await;
        edge.polls.keep_downloading();
        for session in edge.registry.all() {
            // Polling clients read only when they poll, so unread frames do not mean that they have disconnected.
            let is_socket = session.client.transport == Transport::WebSocket;
            if session.idle().0 >= ping && session.ended().is_none() && session.pause().is_some() {
                // The node itself does not read, because the user has sent too many bytes.
                session.mark_active();
            }
            let (silent, unread) = session.idle();
            if silent > timeout {
                session.end(End::Code(Code::Timeout), "the client has sent nothing for too long");
            } else if unread > timeout && is_socket {
                session.end(End::Code(Code::Timeout), "the client has read nothing for too long");
            }
            if silent >= ping && is_socket {
                session.request_probe();
            }
            if session.ended().is_some() && silent.max(unread) > timeout + CLOSE_WITHIN {
                session.abort();
            }
        }
        edge.polls.close_ended();
        edge.quotas.forget_unused();
    }
}
