//! Reads the streams of a connection, and converts their errors.

use super::{
    error::{CloseReason, ConnectError},
    hello::{PREAMBLE, preamble},
    lanes::FrameReader,
};
use bytes::Bytes;
use quinn::{Connection, ReadError, ReadExactError, RecvStream, WriteError};
use std::time::Duration;

/// Maximum number of chunks that a reader takes from its stream at once. A chunk is the content of one datagram.
pub(super) const MAX_CHUNKS: usize = 32;
/// How long a reader waits for the end of the connection after its stream has ended.
const CLOSE_TIMEOUT: Duration = Duration::from_millis(500);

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
        _ => ConnectError::Protocol("incomplete message"),
    }
}

/// Waits for at least one frame of a lane. An error ends the link.
pub(super) async fn next_frames(
    connection: &Connection,
    lane: &str,
    stream: &mut RecvStream,
    reader: &mut FrameReader,
) -> Result<Vec<Bytes>, CloseReason> {
    let mut chunks = [const { Bytes::new() }; MAX_CHUNKS];
    let mut frames = Vec::new();
    while frames.is_empty() {
        let count = match stream.read_chunks(&mut chunks).await {
            Ok(Some(count)) => count,
            end => return Err(ended(connection, lane, end.err()).await),
        };
        for chunk in &mut chunks[..count] {
            let pushed = reader.push(std::mem::take(chunk), &mut frames);
            pushed.map_err(|error| CloseReason::ProtocolError(format!("lane {lane}: {error}")))?;
        }
    }
    Ok(frames)
}

/// Why a link ends whose lane has ended, or cannot be read.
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
        _ => ConnectError::Protocol("control stream stopped"),
    }
}
