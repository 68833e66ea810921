//! The relay stream of a direct link. It carries the packets of *relayed links* and *announcements*, in which
//! a node tells its peer which nodes it reaches.

use super::{Carrier, frame::MAX_FRAME};
use crate::{
    error::CloseReason,
    hello::{MAGIC, RELAY_STREAM},
    lanes::{FrameReader, Lane, encode_frames},
    link::Link,
    shared::Shared,
    streams::{next_frames, write_failed},
};
use bytes::{Bytes, BytesMut};
use quinn::RecvStream;
use std::sync::Arc;

/// The name of the stream in errors.
pub(crate) const NAME: &str = "relay";
/// Maximum number of packets that are written at once.
const BATCH: usize = 64;

/// Writes the stream until the link ends.
pub(crate) async fn write(link: Arc<Link>, mut carrier: Carrier) -> CloseReason {
    let mut stream = match link.connection.open_uni().await {
        Ok(stream) => stream,
        Err(error) => return error.into(),
    };
    // Relayed links and the link's own items share a congested network equally.
    let _ = stream.set_priority(Lane::Chat.priority());

    let mut chunks = vec![Bytes::from([&MAGIC[..], &[RELAY_STREAM]].concat())];
    let mut frames = Vec::with_capacity(BATCH);
    let mut buffer = BytesMut::new();
    loop {
        if let Err(error) = stream.write_all_chunks(&mut chunks).await {
            return write_failed(NAME, error);
        }
        chunks.clear();

        if !wait_for_frames(&mut carrier, &mut frames).await {
            return CloseReason::Replaced;
        }
        while !frames.is_empty() {
            let count = encode_frames(&frames, &mut buffer, &mut chunks);
            frames.drain(..count);
        }
    }
}

/// Waits for a new announcement or for packets, and appends them to `frames`. Returns `false` if the router
/// no longer uses this link.
async fn wait_for_frames(carrier: &mut Carrier, frames: &mut Vec<Bytes>) -> bool {
    tokio::select! {
        biased;
        changed = carrier.announcement.changed() => {
            frames.push(carrier.announcement.borrow_and_update().clone());
            changed.is_ok()
        }
        count = carrier.packets.recv_many(frames, BATCH) => count > 0,
    }
}

/// Reads the stream until the link ends. Never waits for another link, so a slow link does not delay the
/// others.
pub(crate) async fn read(link: &Link, shared: &Shared, mut stream: RecvStream) -> CloseReason {
    let mut reader = FrameReader::new(MAX_FRAME);
    loop {
        let frames = match next_frames(&link.connection, NAME, &mut stream, &mut reader).await {
            Ok(frames) => frames,
            Err(reason) => return reason,
        };
        for frame in &frames {
            if let Err(error) = shared.router.receive(link.peer.member.node, frame) {
                return CloseReason::ProtocolError(format!("lane {NAME}: {error}"));
            }
        }
        // quinn's streams do not yield while they have data.
        tokio::task::coop::consume_budget().await;
    }
}
