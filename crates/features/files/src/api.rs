//! The calls of the server API for files: upload, list and delete. RongCloud has no such calls.

use crate::{FileId, FileInfo, Files, back_end};
use hongyan_api_framework::{
    call::{Call, Context, Outcome, call},
    error::ApiError,
    parameter::{Number, Text},
    reply::Fields,
    routes::Subject,
    shape::shapes,
};
use hongyan_core::model::UserKey;
use serde_json::json;
use std::sync::Arc;

/// Files in a page of the list, unless the caller chooses.
const DEFAULT_PAGE_SIZE: usize = 100;

impl Files {
    /// The calls of the server API for files.
    #[must_use]
    pub fn api(self: &Arc<Self>) -> Subject {
        let upload = Call::with(self, Upload::run).taking_file();
        ("Files", vec![upload, Call::with(self, List::run), Call::with(self, Delete::run)])
    }

    /// The plain calls for files.
    #[must_use]
    pub fn plain_api(self: &Arc<Self>) -> Subject {
        ("Files", vec![Call::with(self, PlainUpload::run).taking_file()])
    }
}

shapes! {
    /// A file.
    StoredFile {
        "url": String,
        "name": String,
        /// In bytes.
        "size": i64,
        /// The media type, such as `image/png`.
        "type": String,
    }

    /// A file, and when it was uploaded.
    ListedFile { ..StoredFile, "time": i64 }
}

fn owner(user: Option<UserKey>, context: &Context) -> UserKey {
    user.unwrap_or_else(|| back_end(&context.app.key))
}

fn link(files: &Files, file: &FileInfo, context: &Context) -> String {
    files.link(file.id, context.base.as_str())
}

/// The members of a [`StoredFile`].
fn stored_file(files: &Files, file: FileInfo, context: &Context) -> Fields {
    let fields = Fields::none().with("url", link(files, &file, context));
    fields.with("name", file.name).with("size", file.size).with("type", file.media_type)
}

call! {
    /// Stores a file and returns its link, which you can put into a message.
    ///
    /// The body is the file, and the parameters are in the query. Or the body is a multipart form with the
    /// field `file` and the parameters. The limit is `files.max_size`. The type is detected from the content.
    Upload("file/upload") {
        /// The name for downloads. Default: that in the form, or `file`.
        name: Option<Text<255>> = "name",
        /// The user to whom the file belongs, and towards whose quota it counts. Default: none, it belongs to
        /// the back end.
        user: Option<UserKey> = "userId",
    }
    response: { ..StoredFile }
    example: "{\"url\":\"https://im.example.com/v1/files/5f0c…\",\
        \"name\":\"report.pdf\",\"size\":48213,\"type\":\"application/pdf\"}"
}

impl Upload {
    async fn run(self, context: Context, files: Arc<Files>) -> Outcome {
        let (request, body) = context.take_body()?;
        let mut owner = owner(self.user, &context);
        let mut received = files.receive(&owner, request, body).await?;
        if let Some(id) = received.fields.get("userId").filter(|id| !id.is_empty()) {
            owner = UserKey::new(&context.app.key, id).map_err(|why| ApiError::bad_id("userId", why))?;
        }

        let in_form =
            received.fields.remove("name").filter(|name| !name.is_empty()).or(received.file_name.take());
        let name = self.name.map(|name| name.0.to_string()).or(in_form).unwrap_or_default();

        let file = files.store_received(owner, &name, received).await?;
        Ok(stored_file(&files, file, &context))
    }
}

call! {
    /// Stores a file. Pass its `id` to `messages/send` as `file`.
    ///
    /// The body is the file, and the fields are in the query. The limit is `files.max_size`. The type is
    /// detected from the content.
    ///
    /// A repeated upload stores a second copy. A copy that is never sent counts towards the quotas until
    /// `file/delete`, `files.retention` or the erasure of its user deletes it.
    PlainUpload("api/files/upload") {
        /// The user who will send the file. It counts towards this user's quota.
        from: UserKey = "from",
        /// The name for downloads. Default: `file`.
        name: Option<Text<255>> = "name",
    }
    response: { "id": String, ..StoredFile }
    example: "{\"id\":\"5f0c…\",\"url\":\"https://im.example.com/v1/files/5f0c…\",\
        \"name\":\"sheet.pdf\",\"size\":48213,\"type\":\"application/pdf\"}"
}

impl PlainUpload {
    async fn run(self, context: Context, files: Arc<Files>) -> Outcome {
        let (request, body) = context.take_body()?;
        let received = files.receive_body(&self.from, request, body, None).await?;

        let name = self.name.as_ref().map_or("", |name| &*name.0);
        let file = files.store_received(self.from, name, received).await?;
        let id = file.id.to_string();
        Ok(stored_file(&files, file, &context).with("id", id))
    }
}

call! {
    /// Lists the files of a user, or those of the back end. `time` is that of the upload, in milliseconds
    /// since 1970. `next` is missing on the last page.
    List("file/query") {
        /// The user. Default: none, which lists the files of the back end.
        user: Option<UserKey> = "userId",
        /// `next` of the previous page.
        after: Option<Text<32>> = "after",
        /// Files per page. Default: 100.
        size: Option<Number<1, 1_000>> = "size",
    }
    response: { "files": Vec<ListedFile>, "next": Option<String> }
    example: "{\"files\":[{\"url\":\"https://im.example.com/v1/files/5f0c…\",\
        \"name\":\"a.png\",\"size\":48213,\"type\":\"image/png\",\"time\":1769817600000}],\"next\":\"5f0c…\"}"
}

impl List {
    async fn run(self, context: Context, files: Arc<Files>) -> Outcome {
        let after = self.after.map(|after| after.0.parse::<FileId>()).transpose();
        let after = after.map_err(|_| ApiError::parameter("after", "must be next of the previous page"))?;
        let limit = self.size.map_or(DEFAULT_PAGE_SIZE, |size| size.0 as usize);
        let page = files.of_user(&owner(self.user, &context), after, limit).await?;

        let describe = |file: &FileInfo| {
            let url = link(&files, file, &context);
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
    /// Deletes a file of any user of the app. Its link then returns the status 410. Deleting it again
    /// succeeds.
    Delete("file/delete") {
        /// The link to the file.
        url: Text<4_096> = "url",
    }
    response: {}
}

impl Delete {
    async fn run(self, context: Context, files: Arc<Files>) -> Outcome {
        let id = FileId::in_link(&self.url.0)
            .ok_or_else(|| ApiError::parameter("url", "is not the link to a file"))?;
        files.delete(id, |owner| owner.app() == &*context.app.key).await?;
        Ok(Fields::none())
    }
}
