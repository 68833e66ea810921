//! Receives a file in one request: as the whole body, or as a field of a multipart form.

use super::{
    Code, FileError, FileInfo, Files, Result,
    anonymous::Share,
    media,
    policy::Sender,
    routes::collect,
    shares::Payer,
    source::{self, Source},
    spool::Spool,
    uploads::Entrance,
};
use axum::{
    body::Body,
    http::{HeaderMap, header, request::Parts},
};
use futures_util::StreamExt as _;
use hongyan_api_framework::disposition;
use hongyan_core::model::UserKey;
use hongyan_http_server::public::Caller;
use std::{collections::HashMap, net::IpAddr};

/// Most text fields of a form, and most bytes of each.
const MAX_FIELDS: usize = 32;
const MAX_FIELD: usize = 4_096;
/// What a form may contain besides the file, in bytes.
const OVERHEAD: u64 = 64 << 10;

/// A file that has arrived, but is not stored yet. Dropping it deletes the bytes.
pub struct Received {
    pub(super) spool: Spool,
    /// The text fields of the form.
    pub fields: HashMap<String, String>,
    /// The name that the form gives the file.
    pub file_name: Option<String>,
}

/// The boundary, if the body is a multipart form.
pub(super) fn boundary(headers: &HeaderMap) -> Option<String> {
    multer::parse_boundary(headers.get(header::CONTENT_TYPE)?.to_str().ok()?).ok()
}

/// Omits the parser's error, because that can quote the body.
fn malformed(_error: multer::Error) -> FileError {
    FileError::new(Code::BadRequest, "the multipart form is malformed or incomplete")
}

/// Reads a text field of a form.
async fn read_text(bytes: &mut Source<'_>) -> Result<String> {
    String::from_utf8(collect(bytes, MAX_FIELD).await?)
        .map_err(|_| FileError::new(Code::BadRequest, "a field of the form is not UTF-8"))
}

/// The name that a field of a form gives its file.
fn file_name(field: &multer::Field<'_>) -> Result<Option<String>> {
    let Some(header) = field.headers().get(header::CONTENT_DISPOSITION) else { return Ok(None) };
    disposition::file_name(header.as_bytes()).map_err(|_| {
        FileError::new(
            Code::BadRequest,
            "filename is not UTF-8. Convert it, or name its charset in filename*",
        )
    })
}

impl Files {
    /// Receives the file of a back end's request. The limits of `owner` are checked first, if the request has
    /// a length.
    pub async fn receive(&self, owner: &UserKey, request: &Parts, body: Body) -> Result<Received> {
        self.receive_body(owner, request, body, boundary(&request.headers)).await
    }

    /// Like [`Self::receive`]. Without the `boundary` of a form, the whole body is the file.
    pub(super) async fn receive_body(
        &self,
        owner: &UserKey,
        request: &Parts,
        body: Body,
        boundary: Option<String>,
    ) -> Result<Received> {
        let mut body = source::of_body(body);
        let received = match boundary {
            Some(boundary) => {
                self.receive_form(Some(owner.clone()), Sender::BackEnd, request, &mut body, boundary).await
            }
            None => {
                let mut bytes = source::processed(request, &mut body);
                let spool =
                    self.receive_all(owner, Sender::BackEnd, source::length(request), &mut bytes).await;
                spool.map(|spool| Received { spool, fields: HashMap::new(), file_name: None })
            }
        };
        if received.is_err() {
            source::discard(request, &mut body).await;
            return received;
        }

        // A form can end before its body does. Only the end of the body shows whether it fits the call's proof.
        let mut rest = source::processed(request, &mut body);
        while let Some(chunk) = rest.next().await {
            chunk?;
        }
        received
    }

    /// Stores what [`Self::receive`] has returned.
    ///
    /// # Errors
    /// If it is empty or exceeds a limit, or the disk or the bucket fails.
    pub async fn store_received(&self, owner: UserKey, name: &str, received: Received) -> Result<FileInfo> {
        self.store(owner, Entrance::Plain, name, received.spool).await
    }

    /// Receives a file of at least `announced` bytes.
    pub(super) async fn receive_all(
        &self,
        owner: &UserKey,
        sender: Sender,
        announced: Option<u64>,
        bytes: &mut Source<'_>,
    ) -> Result<Spool> {
        self.wait_for_index().await?;
        self.make_room(owner, announced, &self.upload_policy(owner, sender)).await?;

        // The limits refuse a size of 0 as an empty file, so an unknown size counts as one byte. The claim
        // reserves the bytes in the owner's quotas, and grows as they arrive.
        let announced = announced.unwrap_or(1).max(1);
        let mut claim = self.claim(owner, sender);
        self.extend_claim(&mut claim, announced)?;
        self.disk.check_room(announced).await?;

        let mut spool = Spool::new(&self.disk, Payer::user(owner));
        let mut bytes = self.check_stream(owner, sender, bytes, announced.max(media::HEAD)).await?;
        spool.append(&mut bytes, |size| self.extend_claim(&mut claim, size.max(1))).await?;
        spool.claim = Some(claim);
        Ok(spool)
    }

    /// Receives a form with one file. Without `owner`, the field `token` can name one.
    pub(super) async fn receive_form(
        &self,
        mut owner: Option<UserKey>,
        sender: Sender,
        request: &Parts,
        body: &mut Source<'static>,
        boundary: String,
    ) -> Result<Received> {
        let announced = source::length(request).map(|len| len.saturating_sub(OVERHEAD));
        self.check_size(announced.unwrap_or(1).max(1))?;

        let mut form = multer::Multipart::new(body, boundary);
        let address = Caller::of(&request.extensions).address;
        let mut share = self.anonymous.share(address);
        let mut fields = HashMap::new();
        let mut file = None;

        // One round for each text field, one for the file, and one that finds the end.
        for _ in 0..MAX_FIELDS + 2 {
            let Some(field) = form.next_field().await.map_err(malformed)? else {
                let (spool, file_name) =
                    file.ok_or_else(|| FileError::new(Code::BadRequest, "the form has no field `file`"))?;
                return Ok(Received { spool, fields, file_name });
            };

            let name = field.name().unwrap_or_default().to_owned();
            let file_name = file_name(&field)?;
            let mut bytes = field.map(|chunk| chunk.map_err(malformed)).fuse().boxed();

            let is_text = name != "file" && file_name.is_none();
            if is_text {
                let text = read_text(&mut bytes).await?;
                if name == "token" && owner.is_none() {
                    owner = Some(self.uploader(&text).await?);
                }
                fields.insert(name, text);
                continue;
            }

            if file.is_some() {
                return Err(FileError::new(Code::BadRequest, "the form has more than one file"));
            }
            let mut bytes = source::processed(request, bytes);
            let spool = match &owner {
                Some(owner) => self.receive_all(owner, sender, announced, &mut bytes).await?,
                None => self.receive_before_token(&mut share, address, announced, &mut bytes).await?,
            };
            file = Some((spool, file_name));
        }
        Err(FileError::new(Code::BadRequest, format!("the form has more than {MAX_FIELDS} fields")))
    }

    /// Receives a file whose owner is not known yet. Its bytes count towards `share`, the form's part of the
    /// budget for uploads without a token.
    async fn receive_before_token(
        &self,
        share: &mut Share<'_>,
        address: IpAddr,
        announced: Option<u64>,
        bytes: &mut Source<'_>,
    ) -> Result<Spool> {
        share.check(announced.unwrap_or(0))?;

        let mut spool = Spool::new(&self.disk, Payer::address(address));
        let allow = |size: u64| {
            self.check_size(size.max(1))?;
            share.grow(size)
        };
        spool.append(bytes, allow).await?;
        Ok(spool)
    }
}
