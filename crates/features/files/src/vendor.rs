//! Uploads from web pages that were written for RongCloud. Its upload script sends the requests of Qiniu's
//! object storage:
//!
//! | request | body |
//! | --- | --- |
//! | `POST /` | a form with `token`, `key` and `file`, in any order |
//! | `POST /putb64/SIZE` | the file in base64. `SIZE` can be -1 |
//! | `POST /mkblk/SIZE` | a block of a large file |
//! | `POST /mkfile/SIZE/key/KEY/fname/NAME` | the `ctx` of each block, separated by commas |
//!
//! All but the form have the header `Authorization: UpToken TOKEN`. `KEY` and `NAME` are optional, and in
//! base64url.
//!
//! A *key* is a name that the page chooses for its file. A `ctx` is the receipt for a block: its node, id and
//! length. A *spool* is a temporary file, and a *claim* reserves its bytes in the owner's quotas.

use super::{
    Code, FileError, Files, Result,
    blocks::{Context, MAX_BLOCKS},
    content::ESCAPED,
    form,
    policy::Sender,
    routes::{base, collect},
    shares::Payer,
    source::{self, Source},
    spool::Spool,
    uploads::Entrance,
};
use axum::http::{HeaderMap, Method, header, request::Parts};
use base64::{
    Engine as _, alphabet,
    engine::{DecodePaddingMode, GeneralPurpose, GeneralPurposeConfig},
};
use bytes::Bytes;
use futures_util::{StreamExt as _, stream};
use hongyan_core::model::UserKey;
use hongyan_http_server::authorization::credentials;
use percent_encoding::{percent_decode_str, utf8_percent_encode};
use serde_json::{Value, json};
use std::sync::Arc;

/// Most bytes of the `ctx` of one block, with its comma.
const MAX_CONTEXT_LEN: usize = 64;

const ANY_PADDING: GeneralPurposeConfig =
    GeneralPurposeConfig::new().with_decode_padding_mode(DecodePaddingMode::Indifferent);
const BASE64: GeneralPurpose = GeneralPurpose::new(&alphabet::STANDARD, ANY_PADDING);
const BASE64_URL: GeneralPurpose = GeneralPurpose::new(&alphabet::URL_SAFE, ANY_PADDING);

/// Whether a request is one of the upload script, or the CORS preflight for one.
pub(super) fn handles(method: &Method, path: &str, headers: &HeaderMap) -> bool {
    let path = path.trim_start_matches('/');
    let has_prefix = ["putb64/", "mkblk/", "mkfile/"].iter().any(|prefix| path.starts_with(prefix));
    let is_root = path.is_empty();
    if method == Method::OPTIONS {
        return has_prefix || (is_root && headers.contains_key(header::ACCESS_CONTROL_REQUEST_METHOD));
    }
    if method != Method::POST {
        return false;
    }

    let looks_like_upload = || form::boundary(headers).is_some() || credentials(headers, "UpToken").is_some();
    has_prefix || (is_root && looks_like_upload())
}

fn invalid(why: &str) -> FileError {
    FileError::new(Code::BadRequest, why)
}

/// The value that follows `name` in the pairs of a path.
fn option(pairs: &[&str], name: &str) -> Result<Option<String>> {
    let Some([_, value]) = pairs.as_chunks().0.iter().find(|[key, _]| *key == name) else { return Ok(None) };
    let bytes = BASE64_URL.decode(percent_decode_str(value).collect::<Vec<u8>>()).ok();
    let text = bytes.and_then(|bytes| String::from_utf8(bytes).ok());
    text.map(Some).ok_or_else(|| invalid("key and fname must be UTF-8 in base64url"))
}

/// Decodes base64 and ignores white space.
fn decoded(text: Source<'_>) -> Source<'_> {
    // Base64 is decoded in groups of four characters. The rest waits for the next chunk, or for the end,
    // which is `None`.
    let mut rest = Vec::new();
    let decode = move |chunk: Option<Result<Bytes>>| -> Result<Bytes> {
        let usable = if let Some(chunk) = chunk {
            rest.extend(chunk?.iter().copied().filter(|byte| !byte.is_ascii_whitespace()));
            rest.len() / 4 * 4
        } else {
            rest.len()
        };
        let bytes = BASE64.decode(&rest[..usable]).map_err(|_| invalid("the body is not base64"))?;
        rest.drain(..usable);
        Ok(bytes.into())
    };
    text.map(Some).chain(stream::iter([None])).map(decode).fuse().boxed()
}

/// Reads the body of `mkfile`. Its blocks must have `size` bytes together.
async fn read_block_list(body: &mut Source<'static>, size: u64) -> Result<Vec<Context>> {
    let list = collect(body, MAX_BLOCKS * MAX_CONTEXT_LEN).await?;
    let parsed: Option<Vec<Context>> =
        String::from_utf8_lossy(&list).split(',').map(Context::parse).collect();
    let blocks =
        parsed.ok_or_else(|| invalid("the body must be the ctx of each block, separated by commas"))?;

    let total = blocks.iter().map(|block| block.len).fold(0, u64::saturating_add);
    if total != size {
        return Err(FileError::wrong_length(size));
    }
    Ok(blocks)
}

impl Files {
    /// Answers a request of the upload script.
    pub(super) async fn vendor_upload(
        self: &Arc<Self>,
        request: &Parts,
        body: &mut Source<'static>,
    ) -> Result<Value> {
        let path: Vec<&str> = request.uri.path().trim_start_matches('/').split('/').collect();
        let token = credentials(&request.headers, "UpToken");
        if let ([""], Some(boundary)) = (&path[..], form::boundary(&request.headers)) {
            return self.upload_form(token, request, body, boundary).await;
        }

        let token = token.unwrap_or_default();
        let owner = self.uploader(token).await?;

        let operation = path[0];
        let size = path.get(1).and_then(|size| size.parse::<u64>().ok());
        let pairs = path.get(2..).unwrap_or_default();
        let key = option(pairs, "key")?;
        let name = option(pairs, "fname")?;

        // Receive the bytes. The last arm is `putb64`.
        let spool = match (operation, size) {
            ("mkblk", Some(len)) => {
                self.receive_block(&owner, len, &mut source::processed(request, body)).await?
            }
            ("mkfile", Some(size)) => self.join_blocks(&owner, size, body).await?,
            ("mkblk" | "mkfile", None) => return Err(invalid("the path has no size")),
            _ => {
                let mut bytes = decoded(source::processed(request, body));
                self.receive_all(&owner, Sender::Client, size, &mut bytes).await?
            }
        };

        // The user may have been banned or erased while the body arrived.
        self.uploader(token).await?;
        match size {
            Some(size) if size != spool.size() => Err(FileError::wrong_length(size)),
            Some(len) if operation == "mkblk" => {
                let id = self.blocks.add(owner, spool)?;
                Ok(json!({ "ctx": Context { node: self.node, id, len }.text(), "offset": len }))
            }
            _ => self.store_for_page(owner, key, name, spool, request).await,
        }
    }

    /// Stores the file of a form. The token is that of the header, or else that of the form.
    async fn upload_form(
        self: &Arc<Self>,
        header_token: Option<&str>,
        request: &Parts,
        body: &mut Source<'static>,
        boundary: String,
    ) -> Result<Value> {
        let known_owner = match header_token {
            Some(token) => Some(self.uploader(token).await?),
            None => None,
        };
        let form::Received { spool, mut fields, file_name } =
            self.receive_form(known_owner, Sender::Client, request, body, boundary).await?;

        let token = header_token.or(fields.get("token").map(String::as_str)).unwrap_or_default();
        let owner = self.uploader(token).await?;
        self.store_for_page(owner, fields.remove("key"), file_name, spool, request).await
    }

    async fn receive_block(&self, owner: &UserKey, len: u64, body: &mut Source<'_>) -> Result<Spool> {
        self.make_room(owner, Some(len), &self.policy(owner)).await?;
        let mut claim = self.claim(owner, Sender::Client);
        self.extend_claim(&mut claim, len)?;
        let mut block = Spool::of(&self.disk, Payer::user(owner), body, len).await?;
        block.claim = Some(claim);
        Ok(block)
    }

    /// Joins the blocks that the body lists into a file of `size` bytes. Some can be on other nodes.
    async fn join_blocks(&self, owner: &UserKey, size: u64, body: &mut Source<'static>) -> Result<Spool> {
        let blocks = read_block_list(body, size).await?;

        // The file takes over the claims of the blocks that are here.
        let mut claim = self.claim(owner, Sender::Client);
        let mut local_blocks = Vec::new();
        for context in blocks.iter().filter(|context| context.node == self.node) {
            let mut block = self.blocks.take(owner, context.id, context.len)?;
            if let Some(block_claim) = block.claim.take() {
                claim.absorb(block_claim);
            }
            local_blocks.push(block);
        }
        if let Err(error) = self.extend_claim(&mut claim, size) {
            self.blocks.retain(|block_owner, _| block_owner != owner);
            return Err(error);
        }

        let mut spool = Spool::new(&self.disk, Payer::user(owner));
        spool.claim = Some(claim);
        let mut local_blocks = local_blocks.into_iter();
        for Context { node, id, len } in blocks {
            if node != self.node {
                let _share = self.shares.peers.acquire(Payer::user(owner)).await;
                self.fetch_block(node, owner.clone(), id, len, &mut spool).await?;
            } else if let Some(block) = local_blocks.next() {
                spool.append(&mut source::of_file(block.open().await?, 0, len), |_| Ok(())).await?;
            }
        }
        Ok(spool)
    }

    /// Stores a file, and returns the response for the script. A page that has chosen no key uses `hash` as
    /// the key.
    async fn store_for_page(
        self: &Arc<Self>,
        owner: UserKey,
        key: Option<String>,
        name: Option<String>,
        spool: Spool,
        request: &Parts,
    ) -> Result<Value> {
        let key = key.filter(|key| !key.is_empty());
        let name = self.name_from_client(owner.app(), &name.unwrap_or_default())?;
        let file = match &key {
            Some(key) => self.store_with_key(owner, key, &name, spool).await?,
            None => self.store(owner, Entrance::Plain, &name, spool).await?,
        };
        Ok(json!({
            "hash": file.id.to_string(),
            "key": key.unwrap_or_else(|| file.id.to_string()),
            "name": file.name,
            "size": file.size,
            "mimeType": file.media_type,
            "url": self.link(file.id, &base(request)),
        }))
    }

    /// The link to a file that RongCloud's upload script has sent.
    ///
    /// * `name`: the name for downloads.
    /// * `base`: see [`Self::link`].
    pub async fn link_of_key(
        &self,
        user: &UserKey,
        key: &str,
        name: Option<&str>,
        base: &str,
    ) -> Result<String> {
        let file = self.file_of_key(user, key).await?;
        let link = self.link(file.id, base);
        let name = name.filter(|name| !name.is_empty()).map(|name| self.name_from_client(user.app(), name));
        Ok(match name.transpose()?.filter(|name| *name != file.name) {
            Some(name) => format!("{link}?name={}", utf8_percent_encode(&name, ESCAPED)),
            None => link,
        })
    }
}
