//! The frames with which users read and change their own name and picture.

use crate::{
    Edge,
    protocol::{
        Response,
        errors::{ClientError, Code},
    },
    session::Session,
};
use hongyan_config::{BaseUrl, sign_in::Editable};
use hongyan_core::{contacts::groups, model::UserKey, read};
use hongyan_hub::Hub;
use hongyan_interfaces::{
    files::{self, FileError, FileId},
    sign_in::MAX_NAME,
};
use std::sync::Arc;

/// Largest picture, in bytes. Everybody who sees the user loads it.
const MAX_PICTURE: u64 = 2 << 20;
/// When a client should try again after the store of files has failed.
const FILES_RETRY_MS: u64 = 1_000;
const PICTURE_TYPES: [&str; 4] = ["image/jpeg", "image/png", "image/gif", "image/webp"];

fn editable(session: &Session) -> Editable {
    session.edge.apps.now().get(session.client.user.app()).map_or_default(|app| app.profile)
}

async fn stored(session: &Session) -> Result<read::Profile, ClientError> {
    let user = session.client.user.clone();
    Ok(session.hub.read(move |view| read::profile(view, &user)).await?)
}

pub(crate) async fn get(session: Arc<Session>) -> Result<Response, ClientError> {
    Ok(Response::Profile(stored(&session).await?, editable(&session)))
}

/// Changes what is given. An empty `portrait` removes the picture.
pub(crate) async fn set(
    session: Arc<Session>,
    name: Option<Arc<str>>,
    portrait: Option<Arc<str>>,
) -> Result<Response, ClientError> {
    let may_change = editable(&session);
    if name.is_some() && !may_change.name {
        return Err(not_editable("name"));
    }
    if portrait.is_some() && !may_change.portrait {
        return Err(not_editable("portrait"));
    }

    let name = name.map(|name| checked_name(&name)).transpose()?;
    if name.is_some() {
        check_unmuted(&session).await?;
    }
    let portrait = match portrait {
        Some(link) if !link.is_empty() => Some(keep_picture(&session, &link).await?),
        unchanged_or_removed => unchanged_or_removed,
    };

    let old_picture = FileId::in_link(&stored(&session).await?.portrait);
    let is_replaced = portrait.as_ref().is_some_and(|link| FileId::in_link(link) != old_picture);

    let user = &session.client.user;
    session.hub.register(user, None, None).await?;
    session.hub.rename_user(user, Some(user), name, portrait).await?;
    if is_replaced && let Some(old_picture) = old_picture {
        release_picture(&session.edge, &session.hub, old_picture, user.clone()).await?;
    }
    get(session.clone()).await
}

fn not_editable(field: &str) -> ClientError {
    let why = format!("this app does not let users change their {field} (apps.profile)");
    ClientError::new(Code::NotAllowed, why)
}

/// Refuses the new name of a muted user, if the app has turned on contacts.
async fn check_unmuted(session: &Session) -> Result<(), ClientError> {
    if session.edge.contact_rules(session.client.user.app()).is_none() {
        return Ok(());
    }

    let user = session.client.user.clone();
    let now = session.hub.now();
    if session.hub.read(move |view| read::is_muted_widely(view, &user, now)).await? {
        return Err(ClientError::new(Code::Muted, "a muted user cannot change his or her name"));
    }
    Ok(())
}

fn checked_name(name: &str) -> Result<Arc<str>, ClientError> {
    let name: Arc<str> = name.trim().into();
    if name.is_empty() || name.len() > MAX_NAME || name.chars().any(char::is_control) {
        return Err(ClientError::field(
            "name",
            format_args!("must be 1 to {MAX_NAME} bytes without control characters"),
        ));
    }
    Ok(name)
}

/// Checks an uploaded picture, and exempts it from `files.retention`. Returns its link.
pub(crate) async fn keep_picture(session: &Session, link: &str) -> Result<Arc<str>, ClientError> {
    let user = &session.client.user;
    let files = &session.edge.features.files;
    let foreign = || ClientError::field("portrait", "must be the link to a file that this user has uploaded");
    let refusal = |error: FileError| match error.code {
        files::Code::NotFound | files::Code::Gone => foreign(),
        _ => ClientError::new(Code::Busy, error.to_string()).retry_after(FILES_RETRY_MS),
    };

    let id = FileId::in_link(link).ok_or_else(foreign)?;
    // The returned link begins with the node's configured address. Only without one does it keep the address
    // in the client's link.
    let given = || BaseUrl::parse(link.rsplit_once("/v1/files/")?.0);
    let base = BaseUrl::configured(&session.edge.config).or_else(given).ok_or_else(foreign)?;

    let file = files.info(id).await.map_err(refusal)?;
    if file.owner != *user {
        return Err(foreign());
    }
    if !PICTURE_TYPES.contains(&file.media_type.as_str()) {
        return Err(ClientError::field("portrait", "must be a JPEG, PNG, GIF or WebP image"));
    }
    if file.size > MAX_PICTURE {
        return Err(ClientError::new(Code::TooLarge, format!("a portrait can have {MAX_PICTURE} bytes")));
    }

    files.keep(id, user).await.map_err(refusal)?;
    Ok(files.link(id, base.as_str()).into())
}

/// Ends a picture's exemption from `files.retention`, unless it is still the uploader's portrait, or a
/// picture that the uploader has set for a group.
pub(crate) async fn release_picture(
    edge: &Edge,
    hub: &Hub,
    id: FileId,
    uploader: UserKey,
) -> Result<(), ClientError> {
    let user = uploader.clone();
    let is_used = hub.read(move |view| {
        let group_texts = groups::texts_by(view, &user)?.into_iter().map(|(.., text)| text.text);
        let own_portrait = read::profile(view, &user)?.portrait;
        Ok(group_texts.chain([own_portrait]).any(|link| FileId::in_link(&link) == Some(id)))
    });
    if !is_used.await? {
        // An error usually means that the file is deleted, or not one of the user's.
        let _ = edge.features.files.stop_keeping(id, &uploader).await;
    }
    Ok(())
}
