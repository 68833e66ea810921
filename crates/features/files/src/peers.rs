//! Requests to the disks of other nodes, and the handlers that answer them. A *digest* is a short hash of the
//! checksums of a copy.
//!
//! Small requests are remote calls. Bytes travel on bulk streams: a [`Transfer`], a reply that accepts or
//! refuses it, the bytes, and after a write, another reply. Each message is a length of four bytes and a
//! postcard value. New variants are appended.

use super::{
    Code, FileError, FileId, Files, MIB, Result,
    policy::Sender,
    record::Stored,
    shares::Payer,
    source::{self, Source},
    spool::Spool,
    tasks::READ_RATE,
};
use bytes::Bytes;
use futures_util::{FutureExt as _, StreamExt as _, future, stream};
use hongyan_core::files::{CopyState, Digest, Input, Report};
use hongyan_core::{
    model::{NodeId, UserKey},
    store::{Space, Store as _},
};
use hongyan_hub::peer_calls::{Service, Stream};
use serde::{Deserialize, Serialize, de::DeserializeOwned};
use std::{io, ops::Range, sync::Arc, time::Duration};
use tokio::io::{AsyncReadExt as _, AsyncWriteExt as _};

const MISSING: Service = Service::FileMissingParts;
const FINISH: Service = Service::FileFinish;
const TRANSFER: Service = Service::FileTransfer;
const REPORT: Service = Service::FileReport;
const VERIFY: Service = Service::FileVerify;
const CHANGED: Service = Service::FileChanged;

const CALL_TIMEOUT: Duration = Duration::from_secs(10);
/// Includes the wait for the second copy.
const FINISH_TIMEOUT: Duration = Duration::from_secs(40);
/// For each read or write of a stream.
const STALL_TIMEOUT: Duration = Duration::from_secs(60);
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
    /// Sets the handlers for the requests of other nodes. The mesh drops them when it stops.
    pub(super) fn answer_peers(self: &Arc<Self>) {
        self.answer_about_copies();
        self.answer_about_uploads();
        self.serve_transfers();
    }

    fn answer_about_copies(self: &Arc<Self>) {
        // Release 0.6 reads a flag after the report. It is always `false`.
        self.answer(REPORT, |files, asked: Vec<(FileId, u64)>| async move {
            files.report(asked).await.map(|report| (report, false))
        });

        self.answer(VERIFY, |files, (id, size): (FileId, u64)| async move {
            let digest = files.read_copy(id, size).await?.digest();
            files.ensure_staying().map(|()| digest)
        });

        self.answer(CHANGED, |files, ids: Vec<FileId>| {
            for id in ids {
                files.tell(Input::Changed(id.0));
            }
            std::future::ready(())
        });
    }

    fn answer_about_uploads(self: &Arc<Self>) {
        self.answer(MISSING, |files, (id, parts): (FileId, u16)| async move {
            files.disk.missing(id, parts).await
        });

        self.answer(FINISH, |files, id: FileId| async move {
            let stored = files.finish_here(id, &files.live(id).await?, Sender::Client).await?;
            // As JSON, so that records can get further fields.
            Ok::<_, FileError>(serde_json::to_string(&stored).unwrap_or_default())
        });
    }

    /// Sets the handler for the calls of a service. Each call gets its own reference to `self`.
    fn answer<Q, A, F>(
        self: &Arc<Self>,
        service: Service,
        handler: impl Fn(Arc<Self>, Q) -> F + Send + Sync + 'static,
    ) where
        Q: DeserializeOwned + Send + 'static,
        A: Serialize + Send + 'static,
        F: Future<Output = A> + Send + 'static,
    {
        let files = self.clone();
        self.calls.answer(service, move |_, request| handler(files.clone(), request));
    }

    fn serve_transfers(self: &Arc<Self>) {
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

    fn ensure_staying(&self) -> Result<()> {
        if self.copies.is_leaving() {
            Err(FileError::new(Code::Busy, "this node is shutting down"))
        } else {
            Ok(())
        }
    }

    /// Refuses a copy at once if it cannot be stored, so that the sender offers it to another node.
    async fn accepts_copy(&self, size: u64) -> Result<()> {
        self.ensure_staying()?;
        if self.hub.erasing().space() == Space::Unresponsive {
            return Err(FileError::new(Code::Busy, "the disk of this node does not respond"));
        }
        self.disk.check_room(size).await
    }

    /// What a node, which can be this one, has of the files with these ids and sizes.
    pub(super) async fn report_of(&self, node: NodeId, files: &[(FileId, u64)]) -> Result<Report> {
        if node == self.node {
            return self.report(files.to_vec()).await;
        }
        let (report, _) =
            self.calls.call::<_, Result<(Report, bool)>>(node, REPORT, files, CALL_TIMEOUT).await??;
        Ok(report)
    }

    /// A linked node that has a copy in any state, other than those in `except`.
    pub(super) async fn holder(&self, id: FileId, size: u64, except: &[NodeId]) -> Option<NodeId> {
        let mut questions = Vec::new();
        for node in self.calls.linked().into_iter().filter(|node| !except.contains(node)) {
            let question = async move {
                let report = self.report_of(node, &[(id, size)]).await?;
                let has = report.holdings.iter().any(|holding| holding.copy != CopyState::Absent);
                if has { Ok(node) } else { Err(FileError::unreachable()) }
            };
            questions.push(question.boxed());
        }
        if questions.is_empty() {
            return None;
        }
        future::select_ok(questions).await.ok().map(|(node, _)| node)
    }

    /// Asks a node to read its copy and return the digest. The timeout is four times the duration on an idle
    /// disk.
    pub(super) async fn digest_at(&self, node: NodeId, id: FileId, size: u64) -> Result<Digest> {
        let timeout = CALL_TIMEOUT + Duration::from_secs(4 * size.div_ceil(READ_RATE));
        self.calls.call::<_, Result<Digest>>(node, VERIFY, &(id, size), timeout).await?
    }

    /// Asks the linked nodes to check now whether these files have enough good copies. A node that misses the
    /// call checks them at the regular time.
    pub(super) async fn announce(&self, ids: Vec<FileId>) {
        let tell = |node| self.calls.call::<_, ()>(node, CHANGED, &ids, CALL_TIMEOUT);
        let calls: Vec<_> = self.calls.linked().into_iter().map(tell).collect();
        future::join_all(calls).await;
    }

    pub(super) async fn missing_at(&self, node: NodeId, id: FileId, parts: u16) -> Result<Vec<u16>> {
        self.calls.call::<_, Result<Vec<u16>>>(node, MISSING, &(id, parts), CALL_TIMEOUT).await?
    }

    pub(super) async fn finish_at(&self, node: NodeId, id: FileId) -> Result<Stored> {
        let json = self.calls.call::<_, Result<String>>(node, FINISH, &id, FINISH_TIMEOUT).await??;
        serde_json::from_str(&json).map_err(|_| FileError::unreachable())
    }

    /// Appends up to [`MAX_READ`] bytes of `node`'s copy of a file to `to`. They are read at once, so that a
    /// slow client does not occupy the stream.
    pub(super) async fn read_at(
        &self,
        node: NodeId,
        id: FileId,
        size: u64,
        range: Range<u64>,
        to: &mut Vec<u8>,
    ) -> Result<()> {
        let start = range.start;
        let len = range.end - range.start;
        let mut stream = self.transfer(node, &Transfer::Read { id, size, start, len }).await?;
        let end = to.len();
        to.resize(end + len as usize, 0);
        timed(stream.read_exact(&mut to[end..])).await.map(drop)
    }

    pub(super) async fn send_copy(self: &Arc<Self>, node: NodeId, id: FileId, size: u64) -> Result<()> {
        let bytes = self.reader(id, size).await?.stream(0..size, Payer::Node);
        self.send_file(node, &Transfer::Copy { id, size }, bytes).await
    }

    pub(super) async fn send_part(&self, node: NodeId, id: FileId, number: u16, part: &Spool) -> Result<()> {
        let len = part.size();
        let bytes = source::of_file(part.open().await?, 0, len);
        self.send_file(node, &Transfer::Part { id, number, len }, bytes).await
    }

    /// Appends to `to` a block that `node` has received from RongCloud's upload script.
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

    async fn send_file(&self, node: NodeId, transfer: &Transfer, bytes: Source<'static>) -> Result<()> {
        let mut stream = self.transfer(node, transfer).await?;
        send_bytes(&mut stream, bytes).await?;
        receive::<Result<()>>(&mut stream).await?
    }

    /// Opens a stream, and waits until the other node has accepted the transfer.
    async fn transfer(&self, node: NodeId, transfer: &Transfer) -> Result<Stream> {
        let mut stream = self.calls.open(node, TRANSFER).await?;
        send(&mut stream, transfer).await?;
        receive::<Result<()>>(&mut stream).await??;
        Ok(stream)
    }

    async fn serve(self: &Arc<Self>, stream: &mut Stream) -> Result<()> {
        match receive::<Transfer>(stream).await? {
            Transfer::Read { id, size, start, len } => {
                let range = start.min(size)..start.saturating_add(len.min(MAX_READ)).min(size);
                let read = async { self.reader(id, size).await?.read_here(range).await };
                let bytes = reply(stream, read.await).await?;
                timed(stream.write_all(&bytes)).await
            }
            Transfer::Block { owner, id, len } => {
                let block = reply(stream, self.blocks.take(&owner, id, len)).await?;
                send_bytes(stream, source::of_file(block.open().await?, 0, len)).await
            }
            Transfer::Copy { id, size } => {
                let room = self.accepts_copy(size).await;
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
}

/// Runs a read or write of a stream. If it fails or stalls, the other node counts as unreachable.
async fn timed<T>(work: impl Future<Output = io::Result<T>>) -> Result<T> {
    match tokio::time::timeout(STALL_TIMEOUT, work).await {
        Ok(Ok(value)) => Ok(value),
        Ok(Err(_)) | Err(_) => Err(FileError::unreachable()),
    }
}

async fn send<T: Serialize + Sync>(stream: &mut Stream, message: &T) -> Result<()> {
    let bytes = postcard::to_vec(message).map_err(|_| FileError::unreachable())?;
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
