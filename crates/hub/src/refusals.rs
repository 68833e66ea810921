//! Remembers why the latest requests of each user were refused, so that operators can look it up. The memory
//! is bounded.

use hongyan_core::{
    code::Code,
    model::{Timestamp, UserId, UserKey},
    replica::Refused,
};
use parking_lot::Mutex;
use serde::{Deserialize, Serialize};
use std::collections::HashMap;

/// The refusals of at least this many users are kept.
const USERS_PER_GENERATION: usize = 5_000;
const REFUSALS_PER_USER: usize = 10;
/// Longest reason, in characters. A longer one ends with an ellipsis.
const MAX_REASON_CHARS: usize = 200;
/// Precedes the reason if the request was a call of the server API.
const SERVER_API: &str = "server API: ";

/// Refusals with the same reason that followed each other.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Refusal {
    /// The time of the last one.
    pub at: Timestamp,
    /// Their number.
    pub count: u64,
    /// `CODE: sentence` or `server API: CODE: sentence`. Of a message, it has at most the sensitive word.
    /// Nodes of all releases exchange this struct, so the code cannot be a field of its own.
    pub reason: String,
}

impl Refusal {
    /// Its code. `None` if only a newer node knows it.
    #[must_use]
    pub fn code(&self) -> Option<Code> {
        let (word, _) = self.reason.trim_start_matches(SERVER_API).split_once(':')?;
        Code::all().find(|code| code.word() == word)
    }

    /// Whether the request was a call of the server API.
    #[must_use]
    pub fn is_of_server_api(&self) -> bool {
        self.reason.starts_with(SERVER_API)
    }
}

/// The latest refusals by user, in two maps, the newer *generation* and the older one. A refused user moves
/// to the newer one. When that is full, it replaces the older one, whose users are forgotten.
#[derive(Default)]
pub struct Refusals(Mutex<[HashMap<UserId, Vec<Refusal>>; 2]>);

impl Refusals {
    /// Adds the refusal of a client's request.
    pub fn add_request(&self, user: &UserKey, at: Timestamp, code: Code, sentence: &str) {
        self.add(user, at, &format!("{}: {sentence}", code.word()));
    }

    /// Adds the refusal of a call of the server API.
    pub fn add_call(&self, user: &UserKey, at: Timestamp, why: &Refused) {
        self.add(user, at, &format!("{SERVER_API}{}: {why}", Code::of(why).word()));
    }

    fn add(&self, user: &UserKey, at: Timestamp, reason: &str) {
        let reason = abbreviated(reason);
        let id = UserId::of(user);

        let [newer, older] = &mut *self.0.lock();
        if newer.len() >= USERS_PER_GENERATION && !newer.contains_key(&id) {
            *older = std::mem::take(newer);
        }
        let refusals = newer.entry(id).or_insert_with(|| older.remove(&id).unwrap_or_default());

        match refusals.last_mut() {
            Some(last) if last.reason == reason => {
                last.at = at;
                last.count += 1;
            }
            _ => refusals.push(Refusal { at, count: 1, reason }),
        }
        refusals.drain(..refusals.len().saturating_sub(REFUSALS_PER_USER));
    }

    /// The refusals of a user, oldest first.
    #[must_use]
    pub fn of(&self, user: &UserKey) -> Vec<Refusal> {
        let id = UserId::of(user);
        self.0.lock().iter().find_map(|users| users.get(&id)).cloned().unwrap_or_default()
    }
}

/// A reason without control characters, cut after [`MAX_REASON_CHARS`].
fn abbreviated(reason: &str) -> String {
    let printable = reason.chars().map(|c| if c.is_control() { ' ' } else { c });
    let mut text: String = printable.take(MAX_REASON_CHARS + 1).collect();
    if text.chars().count() > MAX_REASON_CHARS {
        text.pop();
        text.push('…');
    }
    text
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_refusal_has_its_code_and_its_origin() {
        let refusals = Refusals::default();
        let user = UserKey::new("app", "ann").unwrap();
        refusals.add_request(&user, Timestamp(1), Code::Sensitive, "server API: muted: no");
        refusals.add_call(&user, Timestamp(2), &Refused::Blocked { to: "bo".into() });
        refusals.add(&user, Timestamp(3), "server API: something new");
        refusals.add(&user, Timestamp(4), "something new");
        let found: Vec<_> =
            refusals.of(&user).iter().map(|one| (one.code(), one.is_of_server_api())).collect();
        assert_eq!(
            found,
            [(Some(Code::Sensitive), false), (Some(Code::Blocked), true), (None, true), (None, false)]
        );
    }
}
