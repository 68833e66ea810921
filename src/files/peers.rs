//! Requests to the disks of other nodes.
//!
//! Small ones are calls. Bytes travel on bulk streams: a [`Transfer`], a reply that accepts or refuses it, the bytes, and after a write,
//! another reply. Each message is a length of four bytes and a postcard value. New variants are appended.

use super::{
    Code, FileError, FileId, Files, MIB, Result,
    record::{Found, Stored},
    source::{self, Source},
    spool::Spool,
};
use crate::{
    calls::{Service, Stream},
    model::{NodeId, UserKey},
};
use bytes::Bytes;
use futures_util::{StreamExt as _, stream};
use serde::{Deserialize, Serialize, de::DeserializeOwned};
use std::{fs::File, io, sync::Arc, time::Duration};
use tokio::io::{AsyncReadExt as _, AsyncWriteExt as _};

const HAS: Service = Service(40);
const MISSING: Service = Service(41);
const FINISH: Service = Service(42);
const TRANSFER: Service = Service(43);

const CALL_TIMEOUT: Duration = Duration::from_secs(10);
/// Includes the wait for the second copy.
const FINISH_TIMEOUT: Duration = Duration::from_secs(40);
/// For each read or write of a stream.
const STALLED: Duration = Duration::from_secs(60);
const MAX_MESSAGE: u32 = 4_096;
const CHUNK: u64 = 64 << 10;
/// Most bytes of one [`Transfer::Read`].
pub(super) const MAX_READ: u64 = MIB;

#[derive(Serialize, Deserialize)]
enum Transfer {
    /// Sends bytes of a file of `size` bytes.
    Read { id: FileId, size: u64, start: u64, len: u64 },
    /// Stores a copy of a file.
    Copy { id: FileId, size: u64 },
    /// Stores a part of an upload.
    Part { id: FileId, number: u16, len: u64 },
    /// Sends a block of RongCloud's upload script, and forgets it.
    Block { owner: UserKey, id: FileId, len: u64 },
}

impl Files {
    /// The mesh drops the handlers when it stops.
    pub(super) fn answer_peers(self: &Arc<Self>) {
        let files = self.clone();
        self.calls.answer(HAS, move |_, ids: Vec<FileId>| {
            let files = files.clone();
            async move {
                let has = files.disk.has(ids).await;
                has.map(|has| (has, files.copies.is_leaving()))
            }
        });
        let files = self.clone();
        self.calls.answer(MISSING, move |_, (id, parts): (FileId, u16)| {
            let files = files.clone();
            async move { files.disk.missing(id, parts).await }
        });
        let files = self.clone();
        self.calls.answer(FINISH, move |_, id: FileId| {
            let files = files.clone();
            // As JSON, so that records can get further fields.
            async move {
                files.finish_here(id).await.map(|stored| serde_json::to_string(&stored).unwrap_or_default())
            }
        });
        let files = self.clone();
        self.calls.serve(TRANSFER, move |_, mut stream: Stream| {
            let files = files.clone();
            async move {
                if let Err(error) = files.serve(&mut stream).await {
                    tracing::debug!(%error, "a transfer of a file has failed");
                }
            }
        });
    }

    /// For each id, whether `node` has the file. And whether the node is shutting down.
    pub(super) async fn has_at(&self, node: NodeId, ids: &[FileId]) -> Result<(Vec<bool>, bool)> {
        self.calls.call::<_, Result<(Vec<bool>, bool)>>(node, HAS, ids, CALL_TIMEOUT).await?
    }

    pub(super) async fn missing_at(&self, node: NodeId, id: FileId, parts: u16) -> Result<Vec<u16>> {
        self.calls.call::<_, Result<Vec<u16>>>(node, MISSING, &(id, parts), CALL_TIMEOUT).await?
    }

    pub(super) async fn finish_at(&self, node: NodeId, id: FileId) -> Result<Stored> {
        let json = self.calls.call::<_, Result<String>>(node, FINISH, &id, FINISH_TIMEOUT).await??;
        serde_json::from_str(&json).map_err(|_| FileError::unreachable())
    }

    /// Up to [`MAX_READ`] bytes of a file. They are read at once, so that a slow client does not occupy the stream.
    pub(super) async fn read_at(
        &self,
        node: NodeId,
        id: FileId,
        size: u64,
        start: u64,
        len: u64,
    ) -> Result<Bytes> {
        let mut stream = self.transfer(node, &Transfer::Read { id, size, start, len }).await?;
        let mut bytes = vec![0; len as usize];
        timed(stream.read_exact(&mut bytes)).await?;
        Ok(bytes.into())
    }

    pub(super) async fn send_copy(&self, node: NodeId, id: FileId, size: u64) -> Result<()> {
        let file = self.disk.open(id, size).await?;
        self.send_file(node, &Transfer::Copy { id, size }, file, size).await
    }

    pub(super) async fn send_part(&self, node: NodeId, id: FileId, number: u16, part: &Spool) -> Result<()> {
        let len = part.size();
        self.send_file(node, &Transfer::Part { id, number, len }, part.open().await?, len).await
    }

    /// Appends a block that `node` has received.
    pub(super) async fn fetch_block(
        &self,
        node: NodeId,
        owner: UserKey,
        id: FileId,
        len: u64,
        to: &mut Spool,
    ) -> Result<()> {
        let mut stream = self.transfer(node, &Transfer::Block { owner, id, len }).await?;
        let mut bytes = receive_bytes(&mut stream, len);
        to.append(&mut bytes, |_| Ok(())).await
    }

    async fn send_file(&self, node: NodeId, transfer: &Transfer, file: Arc<File>, len: u64) -> Result<()> {
        let mut stream = self.transfer(node, transfer).await?;
        send_bytes(&mut stream, source::of_file(file, 0, len)).await?;
        receive::<Result<()>>(&mut stream).await?
    }

    /// Opens a stream, and waits until the other node has accepted the transfer.
    async fn transfer(&self, node: NodeId, transfer: &Transfer) -> Result<Stream> {
        let mut stream = self.calls.open(node, TRANSFER).await?;
        send(&mut stream, transfer).await?;
        receive::<Result<()>>(&mut stream).await??;
        Ok(stream)
    }

    async fn serve(&self, stream: &mut Stream) -> Result<()> {
        match receive::<Transfer>(stream).await? {
            Transfer::Read { id, size, start, len } => {
                let file = reply(stream, self.disk.open(id, size).await).await?;
                send_bytes(stream, source::of_file(file, start.min(size), len.min(MAX_READ))).await
            }
            Transfer::Block { owner, id, len } => {
                let file = reply(stream, self.blocks.take(&owner, id, len).await).await?;
                send_bytes(stream, source::of_file(file, 0, len)).await
            }
            Transfer::Copy { id, size } => {
                let room = if self.copies.is_leaving() {
                    Err(FileError::new(Code::Busy, "this node is shutting down"))
                } else {
                    self.disk.check_room(size).await
                };
                reply(stream, room).await?;
                let kept = self.keep_copy(id, size, &mut receive_bytes(stream, size)).await;
                reply(stream, kept).await
            }
            Transfer::Part { id, number, len } => {
                let stored = reply(stream, self.live(id).await).await?;
                let put = self.disk.put_part(id, &stored, number, &mut receive_bytes(stream, len)).await;
                reply(stream, put).await
            }
        }
    }

    async fn keep_copy(&self, id: FileId, size: u64, bytes: &mut Source<'_>) -> Result<()> {
        Spool::of(&self.disk, bytes, size).await?.keep(id).await?;
        // The file may have been deleted while its bytes were on their way.
        if matches!(self.find(id).await?, Found::Removed) {
            self.disk.remove(id).await?;
        }
        Ok(())
    }
}

async fn timed<T>(work: impl Future<Output = io::Result<T>>) -> Result<T> {
    tokio::time::timeout(STALLED, work).await.ok().and_then(io::Result::ok).ok_or_else(FileError::unreachable)
}

async fn send<T: Serialize + Sync>(stream: &mut Stream, message: &T) -> Result<()> {
    let bytes = postcard::to_stdvec(message).map_err(|_| FileError::unreachable())?;
    let framed = [&(bytes.len() as u32).to_be_bytes()[..], &bytes[..]].concat();
    timed(stream.write_all(&framed)).await
}

async fn receive<T: DeserializeOwned>(stream: &mut Stream) -> Result<T> {
    let len = timed(stream.read_u32()).await?;
    if len > MAX_MESSAGE {
        return Err(FileError::unreachable());
    }
    let mut bytes = vec![0; len as usize];
    timed(stream.read_exact(&mut bytes)).await?;
    postcard::from_bytes(&bytes).map_err(|_| FileError::unreachable())
}

/// Tells the other node whether a step has succeeded, and returns its result.
async fn reply<T: Send>(stream: &mut Stream, result: Result<T>) -> Result<T> {
    let answer: Result<()> = result.as_ref().map(drop).map_err(FileError::clone);
    send(stream, &answer).await?;
    result
}

async fn send_bytes(stream: &mut Stream, mut source: Source<'static>) -> Result<()> {
    while let Some(chunk) = source.next().await {
        timed(stream.write_all(&chunk?)).await?;
    }
    Ok(())
}

fn receive_bytes(stream: &mut Stream, len: u64) -> Source<'_> {
    let chunks = stream::try_unfold((stream, len), |(stream, left)| async move {
        if left == 0 {
            return Ok::<_, FileError>(None);
        }
        let mut bytes = vec![0; left.min(CHUNK) as usize];
        timed(stream.read_exact(&mut bytes)).await?;
        Ok(Some((Bytes::from(bytes), (stream, left.saturating_sub(CHUNK)))))
    });
    chunks.fuse().boxed()
}
