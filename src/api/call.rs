//! Declarations of calls.
//!
//! [`call!`] declares a call: its path, its parameters with their checks, an example of its response, and the documentation of all
//! of them. It generates a struct; [`Run`] executes the call. [`CALLS`] lists all calls. The reference page and the OpenAPI
//! document (`reference`) are generated from the same declarations.

use super::{
    Options, bans, conversations,
    error::ApiError,
    group_mutes, group_sync, groups,
    joins::Joins,
    messages,
    parameter::Schema,
    params::Params,
    recall,
    repeats::Repeats,
    reply::{Fields, Format},
    room_attributes, room_moderation, room_options, rooms, users,
};
use crate::{
    apps::App,
    hub::{Hub, NotRegistered},
    log::{FactKey, FactValue},
    model::UserKey,
    replica::{Answer, Refused, Request},
};
use futures_util::future::BoxFuture;
use std::{borrow::Cow, sync::Arc, time::Duration};

/// Declares a call.
///
/// ```ignore
/// call! {
///     /// Bans users for some minutes. Their sessions end at once.
///     Ban("user/block") {
///         /// The users.
///         users: Users<20> = "userId",
///         /// For how long.
///         minutes: Number<1, 43_200> = "minute",
///     }
///     response: r#"{}"#
/// }
/// ```
///
/// Further paths can follow the first one. A parameter's type decides how it is checked, see `parameter`. A field without a
/// name is a group of parameters that several calls have in common, see [`parameters!`].
macro_rules! call {
    (
        $(#[doc = $doc:literal])+
        $name:ident($($path:literal),+) { $($fields:tt)* }
        response: $response:literal
    ) => {
        $crate::api::call::parameters! {
            $(#[doc = $doc])+
            $name { $($fields)* }
        }

        impl $crate::api::call::Declared for $name {
            const PATHS: &'static [&'static str] = &[$($path),+];
            const DOC: &'static str = concat!($($doc, "\n"),+);
            const RESPONSE: &'static str = $response;
        }
    };
}

/// Declares parameters that several calls have in common.
macro_rules! parameters {
    (
        $(#[$attribute:meta])+
        $name:ident { $( $(#[doc = $doc:literal])+ $field:ident: $type:ty $(= $parameter:literal)?, )* }
    ) => {
        $(#[$attribute])+
        #[derive(Clone, Debug, PartialEq)]
        pub(super) struct $name { $( $(#[doc = $doc])+ $field: $type, )* }

        impl $crate::api::call::Parameters for $name {
            fn read(
                _params: &$crate::api::params::Params<'_>,
                _app: &str,
            ) -> Result<Self, $crate::api::error::ApiError> {
                Ok(Self { $($field: $crate::api::call::read_field!(_params, _app, $type $(, $parameter)?),)* })
            }

            fn describe(_all: &mut Vec<$crate::api::call::ParameterDoc>) {
                $($crate::api::call::describe_field!(_all, concat!($($doc, "\n"),+), $type $(, $parameter)?);)*
            }
        }
    };
}

macro_rules! read_field {
    ($params:ident, $app:ident, $type:ty, $name:literal) => {
        <$type as $crate::api::parameter::Parameter>::read($params, $app, $name)?
    };
    ($params:ident, $app:ident, $type:ty) => {
        <$type as $crate::api::call::Parameters>::read($params, $app)?
    };
}

macro_rules! describe_field {
    ($all:ident, $doc:expr, $type:ty, $name:literal) => {
        $all.push($crate::api::call::ParameterDoc {
            name: $name,
            doc: $doc,
            required: <$type as $crate::api::parameter::Parameter>::REQUIRED,
            schema: <$type as $crate::api::parameter::Parameter>::schema(),
        })
    };
    ($all:ident, $doc:expr, $type:ty) => {
        <$type as $crate::api::call::Parameters>::describe($all)
    };
}

pub(super) use {call, describe_field, parameters, read_field};

/// The parameters of a call, or a part of them.
pub(super) trait Parameters: Sized {
    /// Reads and checks them. `app` is the app that calls.
    fn read(params: &Params<'_>, app: &str) -> Result<Self, ApiError>;

    /// Adds their documentation.
    fn describe(all: &mut Vec<ParameterDoc>);
}

/// What [`call!`] declares.
pub(super) trait Declared: Parameters {
    /// Its paths, without the leading slash and the extension. The first one is documented.
    const PATHS: &'static [&'static str];
    /// What it does.
    const DOC: &'static str;
    /// An example of the response's fields, besides `code`.
    const RESPONSE: &'static str;
}

/// Carries out a call.
pub(super) trait Run: Declared + Send + 'static {
    /// Returns the fields of the response.
    fn run(self, context: Context) -> impl Future<Output = Outcome> + Send;
}

/// The result of a call.
pub(super) type Outcome = Result<Fields, ApiError>;

/// The documentation of a parameter.
#[derive(Clone, Debug)]
pub(super) struct ParameterDoc {
    pub name: &'static str,
    pub doc: &'static str,
    pub required: bool,
    pub schema: Schema,
}

/// A call of the server API.
#[derive(Clone, Copy)]
pub(super) struct Call {
    pub paths: &'static [&'static str],
    pub doc: &'static str,
    pub response: &'static str,
    pub parameters: fn(&mut Vec<ParameterDoc>),
    pub start: Start,
}

impl Call {
    /// The documentation of its parameters.
    pub(super) fn describe(&self) -> Vec<ParameterDoc> {
        let mut all = Vec::new();
        (self.parameters)(&mut all);
        all
    }
}

/// Reads the parameters. The returned future carries out the call.
pub(super) type Start = fn(Context, &Params<'_>) -> Result<BoxFuture<'static, Outcome>, ApiError>;

const fn entry<C: Run>() -> Call {
    Call {
        paths: C::PATHS,
        doc: C::DOC,
        response: C::RESPONSE,
        parameters: C::describe,
        start: |context, params| {
            let call = C::read(params, &context.app.key)?;
            Ok(Box::pin(call.run(context)))
        },
    }
}

/// All calls, by subject.
pub(super) const CALLS: &[(&str, &[Call])] = &[
    (
        "Users",
        &[
            entry::<users::GetToken>(),
            entry::<users::Update>(),
            entry::<users::Info>(),
            entry::<users::IsOnline>(),
            entry::<users::RevokeTokens>(),
        ],
    ),
    ("Bans", &[entry::<bans::Ban>(), entry::<bans::Unban>(), entry::<bans::Bans>()]),
    ("Blocked users", &[entry::<bans::Block>(), entry::<bans::Unblock>(), entry::<bans::Blocks>()]),
    (
        "Groups",
        &[
            entry::<groups::Create>(),
            entry::<groups::Join>(),
            entry::<groups::Quit>(),
            entry::<groups::Dismiss>(),
            entry::<groups::Rename>(),
            entry::<group_sync::Sync>(),
            entry::<groups::Members>(),
            entry::<groups::GroupsOf>(),
            entry::<groups::SetHistory>(),
            entry::<conversations::SetRemark>(),
            entry::<conversations::RemoveRemark>(),
            entry::<conversations::Remark>(),
        ],
    ),
    (
        "Mutes in groups",
        &[
            entry::<group_mutes::MuteMembers>(),
            entry::<group_mutes::UnmuteMembers>(),
            entry::<group_mutes::MutedMembers>(),
            entry::<group_mutes::MuteGroups>(),
            entry::<group_mutes::UnmuteGroups>(),
            entry::<group_mutes::MutedGroups>(),
            entry::<group_mutes::Exempt>(),
            entry::<group_mutes::EndExemption>(),
            entry::<group_mutes::ExemptMembers>(),
        ],
    ),
    (
        "Chatrooms",
        &[
            entry::<rooms::Create>(),
            entry::<rooms::CreateWithSettings>(),
            entry::<rooms::SetClosing>(),
            entry::<rooms::Close>(),
            entry::<rooms::Rooms>(),
            entry::<rooms::Room>(),
            entry::<rooms::Members>(),
            entry::<rooms::AreMembers>(),
            entry::<rooms::IsMember>(),
            entry::<rooms::Join>(),
            entry::<room_attributes::SetAttribute>(),
            entry::<room_attributes::SetAttributes>(),
            entry::<room_attributes::RemoveAttribute>(),
            entry::<room_attributes::AttributesOf>(),
            entry::<room_options::KeepOpen>(),
            entry::<room_options::EndKeepOpen>(),
            entry::<room_options::KeptOpen>(),
            entry::<room_options::Keep>(),
            entry::<room_options::EndKeep>(),
            entry::<room_options::Kept>(),
        ],
    ),
    (
        "Moderation of chatrooms",
        &[
            entry::<room_moderation::Mute>(),
            entry::<room_moderation::Unmute>(),
            entry::<room_moderation::Muted>(),
            entry::<room_moderation::Ban>(),
            entry::<room_moderation::Unban>(),
            entry::<room_moderation::Banned>(),
            entry::<room_moderation::MuteEverywhere>(),
            entry::<room_moderation::UnmuteEverywhere>(),
            entry::<room_moderation::MutedEverywhere>(),
            entry::<room_moderation::MuteRoom>(),
            entry::<room_moderation::UnmuteRoom>(),
            entry::<room_moderation::IsMuted>(),
            entry::<room_moderation::MutedRooms>(),
            entry::<room_moderation::Exempt>(),
            entry::<room_moderation::EndExemption>(),
            entry::<room_moderation::ExemptUsers>(),
            entry::<room_options::Stop>(),
            entry::<room_options::Resume>(),
            entry::<room_options::AddLow>(),
            entry::<room_options::RemoveLow>(),
            entry::<room_options::Low>(),
            entry::<room_options::AddHigh>(),
            entry::<room_options::RemoveHigh>(),
            entry::<room_options::High>(),
        ],
    ),
    (
        "Settings of conversations",
        &[
            entry::<conversations::SetNotifications>(),
            entry::<conversations::Notifications>(),
            entry::<conversations::Pin>(),
        ],
    ),
    (
        "Messages",
        &[
            entry::<messages::SendPrivate>(),
            entry::<messages::SendGroup>(),
            entry::<messages::SendDiscussion>(),
            entry::<messages::SendRoom>(),
            entry::<messages::SendRooms>(),
            entry::<messages::SendPrivateStatus>(),
            entry::<messages::SendGroupStatus>(),
            entry::<messages::SendSystem>(),
            entry::<recall::Recall>(),
        ],
    ),
];

/// What a running call can use.
#[derive(Clone)]
pub(super) struct Context {
    /// Requests and reads.
    pub(super) hub: Hub,
    /// Push, files and others.
    pub(super) services: Arc<crate::services::Services>,
    /// Settings.
    pub(super) options: Arc<Options>,
    /// The app that calls.
    pub(super) app: App,
    /// Recent calls with `msgRandom`.
    pub(super) repeats: Arc<Repeats>,
    /// Running calls that add members to groups.
    pub(super) joins: Arc<Joins>,
}

/// Finds the call of a path, and the format that its extension requests. Repeated slashes count as one. Paths are case-sensitive.
pub(super) fn find(path: &str) -> (Format, Option<(&'static str, Call)>) {
    let path = collapse(path);
    let (name, format) = if let Some(name) = path.strip_suffix(".json") {
        (name, Format::Json)
    } else if let Some(name) = path.strip_suffix(".xml") {
        (name, Format::Xml)
    } else {
        return (Format::Json, None);
    };
    let name = name.strip_prefix('/');
    let calls = CALLS.iter().flat_map(|(_, calls)| calls.iter());
    let mut paths = calls.flat_map(|call| call.paths.iter().map(|path| (*path, *call)));
    (format, paths.find(|(path, _)| name == Some(path)))
}

fn collapse(path: &str) -> Cow<'_, str> {
    if !path.contains("//") {
        return path.into();
    }
    let mut short = String::with_capacity(path.len());
    for c in path.chars() {
        if c != '/' || !short.ends_with('/') {
            short.push(c);
        }
    }
    short.into()
}

impl Context {
    /// Sends a request on behalf of `user`.
    pub(super) async fn call(&self, user: UserKey, request: Request) -> Result<Answer, ApiError> {
        let answer = self.call_all(vec![(user, request)]).await.pop();
        answer.map_or_else(|| Err(ApiError::internal()), |answer| answer.map_err(ApiError::from))
    }

    /// Sends several requests. Those that are refused as busy are repeated up to three times, because callers would otherwise
    /// repeat the whole call. The answers have the order of the requests.
    pub(super) async fn call_all(&self, requests: Vec<(UserKey, Request)>) -> Vec<Result<Answer, Refused>> {
        let mut answers = self.hub.call_all(requests.clone()).await;
        for _ in 0..BUSY_ROUNDS {
            let wait = |answer: &Result<Answer, Refused>| match answer {
                Err(Refused::Busy(wait)) => Some(*wait),
                _ => None,
            };
            let Some(longest) = answers.iter().filter_map(wait).max() else { break };
            tokio::time::sleep(longest.min(BUSY_WAIT)).await;
            let busy: Vec<usize> = (0..answers.len()).filter(|&i| wait(&answers[i]).is_some()).collect();
            let again = busy.iter().map(|&i| requests[i].clone()).collect();
            for (i, answer) in busy.into_iter().zip(self.hub.call_all(again).await) {
                answers[i] = answer;
            }
        }
        answers
    }

    /// Makes a change that can be repeated, and repeats it like [`Self::call_all`].
    pub(super) async fn retry<T, F>(&self, change: impl Fn() -> F) -> Result<T, NotRegistered>
    where
        F: Future<Output = Result<T, NotRegistered>>,
    {
        for _ in 0..BUSY_ROUNDS {
            match change().await {
                Err(NotRegistered::Refused(Refused::Busy(wait))) => {
                    tokio::time::sleep(wait.min(BUSY_WAIT)).await;
                }
                result => return result,
            }
        }
        change().await
    }

    /// Sets facts.
    pub(super) async fn set(&self, facts: Vec<(FactKey, Option<FactValue>)>) -> Outcome {
        self.hub.set(facts).await?;
        Ok(Fields::none())
    }
}

/// How often requests that were refused as busy are repeated.
const BUSY_ROUNDS: usize = 3;
/// Longest wait before a repetition.
const BUSY_WAIT: Duration = Duration::from_millis(500);

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn paths_need_an_extension_and_may_repeat_slashes() {
        let found = |path| {
            let (format, call) = find(path);
            call.map(|_| format)
        };
        for path in ["/user/getToken.json", "//user/getToken.json", "/user///getToken.json"] {
            assert_eq!(found(path), Some(Format::Json), "{path}");
        }
        assert_eq!(found("/user/checkOnline.xml"), Some(Format::Xml));
        for path in [
            "/",
            "",
            "/.json",
            "user/getToken.json",
            "/user/getToken",
            "/user/gettoken.json",
            "/user/getToken.JSON",
            "/user/getToken.json/",
            "/user/getToken.json.json",
            "/user/get%54oken.json",
            "/x/user/getToken.json",
        ] {
            assert_eq!(found(path), None, "{path}");
        }
        assert_eq!(find("/nothing.xml").0, Format::Xml);
    }

    #[test]
    fn paths_are_unique() {
        let calls = CALLS.iter().flat_map(|(_, calls)| calls.iter());
        let mut paths: Vec<_> = calls.flat_map(|call| call.paths).collect();
        let count = paths.len();
        paths.sort_unstable();
        paths.dedup();
        assert_eq!(paths.len(), count);
    }
}
