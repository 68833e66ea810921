//! Finds users by id or name.
//!
//! A search has three stages: ids that begin with the text, names that begin with it, and ids and names that
//! contain it. The first two use indexes, in which accents matter, and for ids also case. The third reads all
//! names, a limited number per page, and compares names and ids [folded](fold): without case and accents. A
//! user without a name is therefore found only by the first stage.

use super::{Profile, View, profile};
use crate::{log::FactKey, model::UserKey, store::Result, text::fold};
use base64::{Engine as _, engine::general_purpose::URL_SAFE_NO_PAD};
use serde::{Deserialize, Serialize};
use std::{fmt, str::FromStr, sync::Arc};

/// Users per read of the store. A read that returns fewer ends its stage.
const ROWS: usize = crate::small_in_tests(500, 2);
/// A page ends once this many users were looked at, even if none has matched.
const MAX_ROWS: usize = crate::small_in_tests(20_000, 5);
/// Longest [`FindFrom`] that a client can send, in bytes after decoding.
const MAX_FROM_BYTES: usize = 4_096;

/// Where a search continues. Clients get it as an opaque text.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub enum FindFrom {
    /// At the beginning.
    #[default]
    Start,
    /// With the ids that begin with the text, after this one.
    Id(Arc<str>),
    /// With the names that begin with the text, after this lower-case name and id.
    Name(Option<(Arc<str>, Arc<str>)>),
    /// With all names, after that of the user with this id.
    Other(Arc<str>),
}

impl fmt::Display for FindFrom {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&URL_SAFE_NO_PAD.encode(postcard::to_vec(self).map_err(|_| fmt::Error)?))
    }
}

impl FromStr for FindFrom {
    type Err = &'static str;

    fn from_str(text: &str) -> Result<Self, Self::Err> {
        let bytes = URL_SAFE_NO_PAD.decode(text).ok().filter(|bytes| bytes.len() <= MAX_FROM_BYTES);
        bytes
            .and_then(|bytes| postcard::from_bytes(&bytes).ok())
            .ok_or("is not the `next` of an earlier page")
    }
}

/// A page of users.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct UsersPage {
    /// The users.
    pub users: Vec<(UserKey, Profile)>,
    /// Where the next page begins, if there may be more.
    pub next: Option<FindFrom>,
}

/// A user who was looked at.
struct Step {
    /// The user's id, if the user matches.
    matching: Option<Arc<str>>,
    /// Where the search continues after this user.
    after: FindFrom,
}

/// At most `limit` registered users of an app whose name or id contains `text`, ignoring case and accents. A
/// user without a name matches only if the id begins with exactly `text`.
pub fn find_users(
    view: View<'_>,
    app: &str,
    text: &str,
    mut from: FindFrom,
    limit: usize,
) -> Result<UsersPage> {
    let search = Search { view, app, text, lower: text.to_lowercase() };
    let mut users = Vec::new();
    let mut rows = 0;
    while rows < MAX_ROWS {
        let (steps, next) = search.steps(&from)?;
        rows += steps.len();

        for step in steps {
            if let Some((user, profile)) = search.registered_match(&step)? {
                // `from` is still before this step, so the next page begins with this user.
                if users.len() == limit {
                    return Ok(UsersPage { users, next: Some(from) });
                }
                users.push((user, profile));
            }
            from = step.after;
        }

        match next {
            Next::SameStage => {}
            Next::Stage(stage) => from = stage,
            Next::End => return Ok(UsersPage { users, next: None }),
        }
    }
    Ok(UsersPage { users, next: Some(from) })
}

/// What follows the steps of one read.
enum Next {
    SameStage,
    Stage(FindFrom),
    End,
}

struct Search<'a> {
    view: View<'a>,
    app: &'a str,
    text: &'a str,
    /// The text in lower case.
    lower: String,
}

impl Search<'_> {
    /// Reads the next users of a stage. No user matches in two stages.
    fn steps(&self, from: &FindFrom) -> Result<(Vec<Step>, Next)> {
        let (steps, following) = match from {
            // The scan of ids begins after the text, so the text itself is tried as an id first.
            FindFrom::Start => {
                let exact_id =
                    Step { matching: Some(self.text.into()), after: FindFrom::Id(self.text.into()) };
                return Ok((vec![exact_id], Next::SameStage));
            }
            FindFrom::Id(after) => (self.by_id_prefix(after)?, Next::Stage(FindFrom::Name(None))),
            FindFrom::Name(after) => {
                let after = after.as_ref().map(|(name, id)| (&**name, &**id));
                (self.by_name_prefix(after)?, Next::Stage(FindFrom::Other("".into())))
            }
            FindFrom::Other(after) => (self.by_substring(after)?, Next::End),
        };

        let next = if steps.len() == ROWS { Next::SameStage } else { following };
        Ok((steps, next))
    }

    /// The first stage: ids that begin with the text, after the id `after`.
    fn by_id_prefix(&self, after: &str) -> Result<Vec<Step>> {
        let mut steps = Vec::new();
        for (key, _) in self.view.store.facts(&FactKey::Registered(self.scan_key(after)), ROWS)? {
            let FactKey::Registered(user) = key else { break };
            if user.app() != self.app || !user.id().starts_with(self.text) {
                break;
            }
            steps.push(Step { matching: Some(user.id().into()), after: FindFrom::Id(user.id().into()) });
        }
        Ok(steps)
    }

    /// The second stage: names that begin with the text, after the name and id `after`.
    fn by_name_prefix(&self, after: Option<(&str, &str)>) -> Result<Vec<Step>> {
        let mut steps = Vec::new();
        for (name, id) in self.view.store.names(self.app, &self.lower, after, ROWS)? {
            // The first stage has returned those whose id begins with the text.
            let is_new = !id.starts_with(self.text);
            steps
                .push(Step { matching: is_new.then(|| id.clone()), after: FindFrom::Name(Some((name, id))) });
        }
        Ok(steps)
    }

    /// The third stage: all users with a name, after the id `after`.
    fn by_substring(&self, after: &str) -> Result<Vec<Step>> {
        let folded = fold(self.text);
        let has_text = |id_or_name: &str| !folded.is_empty() && fold(id_or_name).contains(&folded);

        let mut steps = Vec::new();
        for (key, fact) in self.view.store.facts(&FactKey::Name(self.scan_key(after)), ROWS)? {
            let FactKey::Name(user) = key else { break };
            if user.app() != self.app {
                break;
            }

            let id = user.id();
            let name = fact.text().map_or_default(|name| name.to_lowercase());
            // The first two stages have returned those whose id or name begins with the text.
            let is_new = !id.starts_with(self.text) && !name.starts_with(&self.lower);
            let matches = is_new && (has_text(&name) || has_text(id));
            steps.push(Step { matching: matches.then(|| id.into()), after: FindFrom::Other(id.into()) });
        }
        Ok(steps)
    }

    /// The key after which a scan continues. If `id` is not valid, the scan begins with the app's first user.
    fn scan_key(&self, id: &str) -> UserKey {
        UserKey::new(self.app, id).unwrap_or_else(|_| UserKey::before_all(self.app))
    }

    /// The user of a step, if that user matches and is registered.
    fn registered_match(&self, step: &Step) -> Result<Option<(UserKey, Profile)>> {
        let Some(id) = &step.matching else { return Ok(None) };
        let Ok(user) = UserKey::new(self.app, id) else { return Ok(None) };

        let profile = profile(self.view, &user)?;
        Ok(profile.registered.is_some().then_some((user, profile)))
    }
}
