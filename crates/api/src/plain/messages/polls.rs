//! The field `poll` of `messages/send`, and the call that counts the votes of a poll.

use super::place::{self, PlaceFields};
use crate::context::Context;
use hongyan_api_framework::{
    call::{Outcome, call},
    error::ApiError,
    parameter::{Parameter, Schema},
    params::Params,
    plain::JsonObject,
    reply::Fields,
    sending::message_parameters::StoredUid,
    shape::{Described as _, Nullable, shapes},
};
use hongyan_core::{
    interactive::poll::{Poll, Wording},
    log::Amended,
    model::{Timestamp, UserKey},
};
use serde::Deserialize;
use serde_json::{Value, json};
use std::collections::BTreeSet;

/// Holds the longest question and options, even if all their characters are escaped.
const MAX_BYTES: usize = 16 << 10;

shapes! {
    /// A new poll. It cannot be edited, and everybody who sees it also sees who has voted for what.
    pub(crate) NewPoll {
        /// One line of at most 300 characters.
        "question": String,
        /// 2 to 10 lines of at most 100 characters.
        "options": Vec<String>,
        /// Whether a user can vote for several options. Default: `false`.
        "multiple": Option<bool>,
        /// When the voting ends, in milliseconds since 1970. Default: never.
        "ends": Option<i64>,
    }

    /// An option of a poll, and its votes.
    pub(crate) PollOption {
        "text": String,
        /// The number of its voters.
        "count": i64,
        /// The users who have voted for it, in the order of their votes.
        "voters": Vec<String>,
    }
}

/// A field with the shape [`NewPoll`].
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct PollField(pub Poll);

impl Parameter for PollField {
    fn schema() -> Schema {
        Schema::Object(NewPoll::SHAPE, MAX_BYTES)
    }

    fn find(params: &Params<'_>, app: &str, name: &str) -> Result<Option<Self>, ApiError> {
        #[derive(Deserialize)]
        #[serde(deny_unknown_fields)]
        struct Given {
            question: String,
            options: Vec<String>,
            multiple: Option<bool>,
            ends: Option<u64>,
        }

        let Some(JsonObject(json)) = JsonObject::find(params, app, name)? else { return Ok(None) };
        if json.len() > MAX_BYTES {
            return Err(ApiError::too_long(name, json.len(), MAX_BYTES));
        }
        let invalid = |why: &str| ApiError::parameter(name, format!("is invalid: {why}"));

        // The errors of the parser would quote the texts, and errors are logged.
        let given: Given = serde_json::from_str(&json).map_err(|_| {
            invalid(
                "its fields are question (a string), options (a list of strings), and optionally multiple \
                 (true or false) and ends (a whole number)",
            )
        })?;
        if given.ends.is_some_and(|ends| ends > Timestamp::MAX.millis()) {
            return Err(invalid("ends must be in milliseconds since 1970"));
        }

        Ok(Some(Self(Poll {
            wording: Wording::new(&given.question, &given.options).map_err(|why| invalid(&why))?,
            is_multiple: given.multiple == Some(true),
            ends: given.ends.map(Timestamp::from_millis),
        })))
    }
}

call! {
    /// Returns a poll with its votes. Votes that other nodes have accepted can still arrive after its end.
    Get("api/polls/get") {
        /// The place.
        place: PlaceFields,
        /// With `to`, the other user of the private chat.
        from: Option<UserKey> = "from",
        /// The message that is the poll.
        id: StoredUid = "id",
    }
    response: {
        "question": String,
        "options": Vec<PollOption>,
        /// Whether a user can vote for several options.
        "multiple": bool,
        /// When the voting ends, in milliseconds since 1970.
        "ends": Nullable<i64>,
        "ended": bool,
        /// The number of users who have voted.
        "total": i64,
    }
    example:
        r#"{"question":"Lunch?","options":[{"text":"Pizza","count":2,"voters":["ann","tom"]},"#
        r#"{"text":"Sushi","count":0,"voters":[]}],"multiple":false,"ends":null,"ended":false,"total":2}"#
}

impl Get {
    pub(crate) async fn run(self, context: Context) -> Outcome {
        let place = self.place.find(&context, self.from.as_ref()).await?;
        // The time is taken first, so that `ended` is never reported with the votes of before the end.
        let now = context.hub.now();
        let item = place.message(&context, &self.id).await?.ok_or_else(place::no_message)?;
        let message = item.message().filter(|_| !item.is_blank());
        let message = message.ok_or_else(|| ApiError::not_found("the message was deleted."))?;

        let unamended = Amended::default();
        let amended = item.amended().unwrap_or(&unamended);
        let poll = amended.poll(message).ok_or_else(|| ApiError::parameter("id", "is not a poll"))?;

        let voters = poll.count(&amended.reactions);
        let options: Vec<Value> = std::iter::zip(&poll.wording.options, &voters)
            .map(|(text, voters)| json!({ "text": text, "count": voters.len(), "voters": voters }))
            .collect();
        Ok(Fields::none()
            .with("question", poll.wording.question.as_str())
            .with("options", options)
            .with("multiple", poll.is_multiple)
            .with("ends", poll.ends.map(Timestamp::millis))
            .with("ended", poll.has_ended(now))
            .with("total", voters.iter().flatten().collect::<BTreeSet<_>>().len()))
    }
}
