//! Files: upload, list and delete. RongCloud has no such calls.

use super::{
    call::{Call, Context, Declared as _, Outcome, Run, call},
    error::{ApiError, Code},
    parameter::{Number, Text},
    reply::Fields,
};
use crate::{
    files::{FileError, FileId, FileInfo, Files, back_end},
    model::UserKey,
    public::Caller,
};
use axum::{body::Body, http::request::Parts};
use parking_lot::Mutex;
use serde_json::json;
use std::sync::Arc;

/// The request of a call, for those that use more of it than its parameters.
#[derive(Clone)]
pub(super) struct Attached {
    /// The address at which the back end reaches this node.
    pub base: Arc<str>,
    /// The request of [`Upload`], with its unread body.
    upload: Option<Arc<(Parts, Mutex<Body>)>>,
}

impl Attached {
    /// Takes the body if it is a file. The parameters are then in the query.
    pub(super) fn take(call: &Call, request: &Parts, body: &mut Body) -> Self {
        let is_upload = call.paths == Upload::PATHS;
        let upload = is_upload.then(|| Arc::new((request.clone(), Mutex::new(std::mem::take(body)))));
        Self { base: Caller::of(&request.extensions).base.as_str().into(), upload }
    }
}

impl From<FileError> for ApiError {
    fn from(error: FileError) -> Self {
        let code = match error.code.http().0 {
            500.. => Code::Internal,
            429 => Code::RateLimited,
            413 => Code::TooLong,
            _ => Code::Parameter,
        };
        Self::new(code, format!("{error}."))
    }
}

fn owner(user: Option<UserKey>, context: &Context) -> UserKey {
    user.unwrap_or_else(|| back_end(&context.app.key))
}

fn link(files: &Files, file: &FileInfo, context: &Context) -> String {
    files.link(file.id, &context.attached.base)
}

call! {
    /// Stores a file and returns its link, which you can put into a message.
    ///
    /// The body is the file, and the parameters are in the query. Or the body is a multipart form with the field `file` and the
    /// parameters. The limit is `files.max_size`. The type is detected from the content.
    Upload("file/upload") {
        /// The name for downloads. Default: that in the form, or `file`.
        name: Option<Text<255>> = "name",
        /// The user to whom the file belongs, and towards whose quota it counts. Default: none, it belongs to the back end.
        user: Option<UserKey> = "userId",
    }
    response: r#"{"url":"https://im.example.com/v1/files/5f0c…","name":"report.pdf","size":48213,"type":"application/pdf"}"#
}

impl Run for Upload {
    async fn run(self, context: Context) -> Outcome {
        let files = &context.services.files;
        let (request, body) = &**context.attached.upload.as_ref().ok_or_else(ApiError::internal)?;
        let body = std::mem::take(&mut *body.lock());
        let mut owner = owner(self.user, &context);
        let mut received = files.receive(&owner, request, body).await?;
        if let Some(id) = received.fields.get("userId").filter(|id| !id.is_empty()) {
            owner = UserKey::new(&context.app.key, id).map_err(|why| ApiError::bad_id("userId", why))?;
        }
        let in_form =
            received.fields.remove("name").filter(|name| !name.is_empty()).or(received.file_name.take());
        let name = self.name.map(|name| name.0.to_string()).or(in_form).unwrap_or_default();
        let file = files.store_received(owner, &name, received).await?;
        let fields = Fields::none().with("url", link(files, &file, &context));
        Ok(fields.with("name", file.name).with("size", file.size).with("type", file.media_type))
    }
}

call! {
    /// Lists the files of a user, or those of the back end. `time` is that of the upload, in milliseconds since 1970. `next` is
    /// missing on the last page.
    List("file/query") {
        /// The user. Default: none, which lists the files of the back end.
        user: Option<UserKey> = "userId",
        /// `next` of the previous page.
        after: Option<Text<32>> = "after",
        /// Files per page. Default: 100.
        size: Option<Number<1, 1_000>> = "size",
    }
    response: r#"{"files":[{"url":"https://im.example.com/v1/files/5f0c…","name":"a.png","size":48213,"type":"image/png","time":1769817600000}],"next":"5f0c…"}"#
}

impl Run for List {
    async fn run(self, context: Context) -> Outcome {
        let files = &context.services.files;
        let after = self.after.map(|after| after.0.parse::<FileId>()).transpose();
        let after = after.map_err(|_| ApiError::parameter("after", "must be next of the previous page"))?;
        let limit = self.size.map_or(100, |size| size.0 as usize);
        let page = files.of_user(&owner(self.user, &context), after, limit).await?;
        let describe = |file: &FileInfo| {
            let url = link(files, file, &context);
            json!({ "url": url, "name": file.name, "size": file.size, "type": file.media_type, "time": file.at })
        };
        let fields = Fields::none().with("files", page.files.iter().map(describe).collect::<Vec<_>>());
        Ok(match page.next {
            Some(next) => fields.with("next", next.to_string()),
            None => fields,
        })
    }
}

call! {
    /// Deletes a file of any user of the app. Its link then returns the status 410. Deleting it again succeeds.
    Delete("file/delete") {
        /// The link to the file.
        url: Text<4_096> = "url",
    }
    response: r#"{}"#
}

impl Run for Delete {
    async fn run(self, context: Context) -> Outcome {
        let id = FileId::in_link(&self.url.0)
            .ok_or_else(|| ApiError::parameter("url", "is not the link to a file"))?;
        context.services.files.delete(id, |owner| owner.app() == &*context.app.key).await?;
        Ok(Fields::none())
    }
}
