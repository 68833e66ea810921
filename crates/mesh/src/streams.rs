//! Reads the streams of a connection, and converts their errors.

use super::{
    error::{CloseReason, ConnectError},
    hello::{PREAMBLE, preamble},
    lanes::FrameReader,
};
use bytes::Bytes;
use futures_util::FutureExt as _;
use quinn::{Connection, ReadError, ReadExactError, RecvStream, WriteError};
use std::time::Duration;

/// A reader that has a complete frame takes no more from its stream after this many bytes. This limits what
/// it holds while the queue of events is full.
pub(super) const BATCH_BYTES: usize = 64 << 10;
/// How long a reader waits for the end of the connection after its stream has ended.
const CLOSE_TIMEOUT: Duration = Duration::from_millis(500);
/// The peer has ended its stream in the middle of the handshake.
pub(super) const INCOMPLETE: ConnectError = ConnectError::Protocol("incomplete message");
/// The peer has stopped reading in the middle of the handshake.
pub(super) const STOPPED: ConnectError = ConnectError::Protocol("control stream stopped");

/// Reads the preamble of a stream. Returns the number of its lane.
pub(super) async fn read_preamble(stream: &mut RecvStream) -> Result<u8, ConnectError> {
    let mut bytes = [0; PREAMBLE];
    stream.read_exact(&mut bytes).await.map_err(read_error)?;
    preamble(bytes)
}

/// Converts the error of an incomplete read.
pub(super) fn read_error(error: ReadExactError) -> ConnectError {
    match error {
        ReadExactError::ReadError(ReadError::ConnectionLost(error)) => error.into(),
        _ => INCOMPLETE,
    }
}

/// Waits for at least one frame of a lane, and adds those that have already arrived. An error ends the link.
pub(super) async fn next_frames(
    connection: &Connection,
    lane: &str,
    stream: &mut RecvStream,
    reader: &mut FrameReader,
) -> Result<Vec<Bytes>, CloseReason> {
    let mut frames = Vec::new();
    let mut taken = 0;
    while frames.is_empty() || taken < BATCH_BYTES {
        let read = stream.read_chunk(BATCH_BYTES, true);
        let read = if frames.is_empty() { Some(read.await) } else { read.now_or_never() };
        let bytes = match read {
            Some(Ok(Some(chunk))) => chunk.bytes,
            Some(end) if frames.is_empty() => return Err(ended(connection, lane, end.err()).await),
            // The frames are delivered first. The next call finds the end of the stream again.
            Some(_) | None => break,
        };

        taken += bytes.len();
        let pushed = reader.push(bytes, &mut frames);
        pushed.map_err(|error| CloseReason::ProtocolError(format!("lane {lane}: {error}")))?;
    }
    Ok(frames)
}

/// The reason to end a link after one of its lanes has failed. `error` is `None` if the peer has ended the
/// stream.
pub(super) async fn ended(connection: &Connection, lane: &str, error: Option<ReadError>) -> CloseReason {
    match error {
        None => {
            // A peer that closes the link can drop its streams shortly before the connection.
            let closed = tokio::time::timeout(CLOSE_TIMEOUT, connection.closed()).await;
            closed
                .map_or_else(|_| CloseReason::ProtocolError(format!("lane {lane} ended")), CloseReason::from)
        }
        Some(ReadError::ConnectionLost(error)) => error.into(),
        Some(error) => CloseReason::ProtocolError(format!("lane {lane}: {error}")),
    }
}

/// Converts the error of a write to a lane.
pub(super) fn write_failed(lane: &str, error: WriteError) -> CloseReason {
    match error {
        WriteError::ConnectionLost(error) => error.into(),
        other => CloseReason::ProtocolError(format!("lane {lane}: {other}")),
    }
}

/// Converts the error of a write during the handshake.
pub(super) fn write_error(error: WriteError) -> ConnectError {
    match error {
        WriteError::ConnectionLost(error) => error.into(),
        _ => STOPPED,
    }
}
