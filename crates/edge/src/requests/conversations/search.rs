//! The request `search`, which finds messages that the user can read.

use crate::{
    protocol::{
        Response,
        errors::{ClientError, Code},
    },
    requests::{fields::PAGE_BYTES, groups::not_member, rooms},
    session::Session,
};
use hongyan_core::model::check_id;
use hongyan_interfaces::search::{MAX_TEXT, MAX_TYPES, SearchRequest, Searcher};
use std::sync::Arc;

/// Maximum number of messages in a page.
const MAX_LIMIT: usize = 100;

fn check(search: &dyn Searcher, request: &SearchRequest) -> Result<(), ClientError> {
    let SearchRequest { text, from, conversation, since, until, types, limit, .. } = request;
    if text.len() > MAX_TEXT {
        return Err(ClientError::field("text", format_args!("exceeds {MAX_TEXT} bytes")));
    }
    let has_filter =
        from.is_some() || conversation.is_some() || since.is_some() || until.is_some() || !types.is_empty();
    if !has_filter && search.is_blank(text) {
        return Err(ClientError::field("text", "is empty, and there is no other condition"));
    }
    if types.len() > MAX_TYPES {
        return Err(ClientError::field("types", format_args!("has more than {MAX_TYPES} classes")));
    }
    if !(1..=MAX_LIMIT).contains(limit) {
        return Err(ClientError::field("limit", format_args!("must be 1 to {MAX_LIMIT}")));
    }
    if let Some(from) = from {
        check_id(from).map_err(|bad| ClientError::field("from", bad))?;
    }
    Ok(())
}

/// Searches at the expense of the session's user.
pub(crate) async fn answer(
    session: Arc<Session>,
    request: Box<SearchRequest>,
) -> Result<Response, ClientError> {
    let search = session.edge.features.search.clone();
    if !search.is_enabled() {
        return Err(ClientError::new(Code::NotSupported, "search is switched off (search.enabled)"));
    }
    check(&*search, &request)?;
    if let Some(conversation) = &request.conversation {
        rooms::check_readable(&session, conversation).await?;
    }

    let user = session.client.user.clone();
    let bytes = PAGE_BYTES.min(session.edge.config.limits.outbox);
    let page = session.hub.read(move |view| search.find(view, &user, &request, bytes));
    page.await?.map(Response::Searched).ok_or_else(not_member)
}
