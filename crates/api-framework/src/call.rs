//! Declarations of calls.
//!
//! [`call!`] declares a call: its path, its parameters with their checks, its response with an example, and
//! the documentation of all of them. It generates a struct; [`Call::new`] connects it to the function that
//! carries it out. The reference page (`reference`) and the OpenAPI document (`open_api`) are generated from
//! the same declarations.

use super::{
    Options,
    error::{ApiError, Code},
    parameter::Schema,
    params::Params,
    reply::Fields,
    routes,
    sending::repeats::Repeats,
    shape::{Member, check_object},
};
use axum::{body::Body, http::request::Parts};
use futures_util::future::BoxFuture;
use hongyan_core::{
    log::{FactKey, FactValue},
    model::UserKey,
    replica::{Answer, Refused, Request},
};
use hongyan_hub::{ActionError, Hub, apps::App, refusals::Refusals};
use parking_lot::Mutex;
use std::{sync::Arc, time::Duration};

/// Declares a call.
///
/// ```ignore
/// call! {
///     /// Lists the users whom a user has blocked.
///     Blocks("user/blacklist/query") {
///         /// The user.
///         user: UserKey = "userId",
///         /// Users per page.
///         size: Option<Number<1, 1_000>> = "size",
///     }
///     response: { "users": Vec<String>, "next": Option<String> }
///     example: r#"{"users":["bo","cy"],"next":"2.cy"}"#
/// }
/// ```
///
/// A path that begins with `api/` declares a [plain](crate::plain) call.
///
/// Further paths can follow the first one. A parameter's type decides how it is checked, see `parameter`. A
/// field without a name is a group of parameters that several calls have in common, see [`parameters!`].
///
/// `response` has the members besides `code`, in the notation of [`shapes!`](crate::shapes). Without members,
/// it needs no example. A long example is written as several literals, which are joined.
#[macro_export]
macro_rules! call {
    (
        $(#[doc = $doc:literal])+
        $name:ident($($path:literal),+) { $($fields:tt)* }
        response: { $($members:tt)* }
        $(example: $($example:literal)+)?
    ) => {
        $crate::parameters! {
            $(#[doc = $doc])+
            pub(crate) $name { $($fields)* }
        }

        impl $crate::call::Declared for $name {
            const PATHS: &'static [&'static str] = &[$($path),+];
            const DOC: &'static str = concat!($($doc, "\n"),+);
            $(const EXAMPLE: &'static str = concat!($($example),+);)?

            fn response() -> Vec<$crate::shape::Member> {
                $crate::describe_members!($($members)*)
            }
        }
    };
}

/// Declares parameters that several calls have in common.
#[macro_export]
macro_rules! parameters {
    (
        $(#[$attribute:meta])+
        $visibility:vis $name:ident {
            $( $(#[doc = $doc:literal])+ $field:ident: $type:ty $(= $parameter:literal)?, )*
        }
    ) => {
        $(#[$attribute])+
        #[derive(Clone, Debug, PartialEq)]
        $visibility struct $name { $( $(#[doc = $doc])+ $field: $type, )* }

        impl $crate::call::Parameters for $name {
            fn read(
                _params: &$crate::params::Params<'_>,
                _app: &str,
            ) -> Result<Self, $crate::error::ApiError> {
                Ok(Self { $($field: $crate::read_field!(_params, _app, $type $(, $parameter)?),)* })
            }

            fn describe(_all: &mut Vec<$crate::call::ParameterDoc>) {
                $($crate::describe_field!(_all, concat!($($doc, "\n"),+), $type $(, $parameter)?);)*
            }
        }
    };
}

#[doc(hidden)]
#[macro_export]
macro_rules! read_field {
    ($params:ident, $app:ident, $type:ty, $name:literal) => {
        <$type as $crate::parameter::Parameter>::read($params, $app, $name)?
    };
    ($params:ident, $app:ident, $type:ty) => {
        <$type as $crate::call::Parameters>::read($params, $app)?
    };
}

#[doc(hidden)]
#[macro_export]
macro_rules! describe_field {
    ($all:ident, $doc:expr, $type:ty, $name:literal) => {
        $all.push($crate::call::ParameterDoc {
            name: $name,
            doc: $doc,
            required: <$type as $crate::parameter::Parameter>::REQUIRED,
            schema: <$type as $crate::parameter::Parameter>::schema(),
        })
    };
    ($all:ident, $doc:expr, $type:ty) => {
        <$type as $crate::call::Parameters>::describe($all)
    };
}

pub use crate::{call, parameters};

/// The parameters of a call, or a part of them.
pub trait Parameters: Sized {
    /// Reads and checks them. `app` is the app that calls.
    fn read(params: &Params<'_>, app: &str) -> Result<Self, ApiError>;

    /// Adds their documentation.
    fn describe(all: &mut Vec<ParameterDoc>);
}

/// What [`call!`] declares.
pub trait Declared: Parameters {
    /// Its paths, without the leading slash and the extension. The first one is documented.
    const PATHS: &'static [&'static str];
    /// What it does.
    const DOC: &'static str;
    /// An example of the response, without `code`.
    const EXAMPLE: &'static str = "{}";

    /// The members of the response, besides `code`.
    fn response() -> Vec<Member>;
}

/// The result of a call.
pub type Outcome = Result<Fields, ApiError>;

/// The documentation of a parameter.
#[derive(Clone, Debug)]
pub struct ParameterDoc {
    /// Its name in requests.
    pub name: &'static str,
    /// What it means.
    pub doc: &'static str,
    /// Whether each call needs it.
    pub required: bool,
    /// Its values.
    pub schema: Schema,
}

/// A call of the server API.
#[derive(Clone)]
pub struct Call {
    /// See [`Declared::PATHS`].
    pub paths: &'static [&'static str],
    /// See [`Declared::DOC`].
    pub doc: &'static str,
    /// See [`Declared::EXAMPLE`].
    pub example: &'static str,
    /// See [`Declared::response`].
    pub(super) response: fn() -> Vec<Member>,
    /// Whether it also accepts `GET`.
    pub(super) accepts_get: bool,
    /// Whether the body is a file, which the call reads itself.
    pub takes_file: bool,
    parameters: fn(&mut Vec<ParameterDoc>),
    pub(super) start: Arc<Start>,
}

/// Reads the parameters. The returned future carries out the call.
type Start = dyn Fn(Context, &Params<'_>) -> Result<BoxFuture<'static, Outcome>, ApiError> + Send + Sync;

impl Call {
    /// The declared call that `run` carries out.
    pub fn new<C, F>(run: impl Fn(C, Context) -> F + Send + Sync + 'static) -> Self
    where
        C: Declared + 'static,
        F: Future<Output = Outcome> + Send + 'static,
    {
        Self {
            paths: C::PATHS,
            doc: C::DOC,
            example: C::EXAMPLE,
            response: C::response,
            accepts_get: false,
            takes_file: false,
            parameters: C::describe,
            start: Arc::new(move |context, params| {
                let call = C::read(params, &context.app.key)?;
                Ok(Box::pin(run(call, context)))
            }),
        }
    }

    /// Like [`Self::new`], for a function that also needs the state of a feature.
    pub fn with<C, S, F>(state: &S, run: impl Fn(C, Context, S) -> F + Send + Sync + 'static) -> Self
    where
        C: Declared + 'static,
        S: Clone + Send + Sync + 'static,
        F: Future<Output = Outcome> + Send + 'static,
    {
        let state = state.clone();
        Self::new(move |call, context| run(call, context, state.clone()))
    }

    /// Accepts `GET` in addition to `POST`.
    #[must_use]
    pub fn accepting_get(self) -> Self {
        Self { accepts_get: true, ..self }
    }

    /// Makes the body a file that the call reads itself, see [`Context::take_body`]. The parameters are then
    /// in the query.
    #[must_use]
    pub fn taking_file(self) -> Self {
        Self { takes_file: true, ..self }
    }

    /// Whether it is a [plain](crate::plain) call.
    #[must_use]
    pub fn is_plain(&self) -> bool {
        routes::is_plain(self.paths[0])
    }

    /// The documentation of its parameters.
    #[must_use]
    pub fn describe(&self) -> Vec<ParameterDoc> {
        let mut all = Vec::new();
        (self.parameters)(&mut all);

        for parameter in &mut all {
            if matches!(parameter.schema, Schema::Flag) && !self.is_plain() {
                parameter.schema = Schema::OneOf(&[0, 1]);
            }
        }
        all
    }

    /// Fails if a response differs from the declaration.
    pub(super) fn check_response(&self, fields: &Fields) -> Result<(), ApiError> {
        check_object(&(self.response)(), fields.iter()).map_err(|mismatch| {
            ApiError::new(Code::Internal, format!("the response differs from its declaration: {mismatch}."))
        })
    }

    /// The example of its response. That of one of RongCloud's calls gets `code`.
    pub(super) fn full_example(&self) -> String {
        if self.is_plain() {
            return self.example.into();
        }
        let members = self.example.trim_start_matches('{');
        let comma = if members == "}" { "" } else { "," };
        format!("{{\"code\":200{comma}{members}")
    }
}

/// What a running call can use.
#[derive(Clone)]
pub struct Context {
    /// Sends requests to the node's state machine, and reads its store.
    pub hub: Hub,
    /// Takes the refusals of requests, so that operators can look them up.
    pub(super) refusals: Arc<Refusals>,
    /// Settings.
    pub options: Arc<Options>,
    /// The URL at which the caller reaches this node.
    pub base: hongyan_config::BaseUrl,
    /// The app that calls.
    pub app: App,
    /// The header `Timestamp`, by the back end's own clock. Some back ends set it only once, when they start.
    pub signed_at: Option<hongyan_core::model::Timestamp>,
    /// Recent calls with the parameter `msgRandom`, by which a repeated call is recognised.
    pub repeats: Arc<Repeats>,
    /// The request and its body, for a call that [takes a file](Call::taking_file).
    pub(super) unread: Option<Arc<(Parts, Mutex<Body>)>>,
}

impl Context {
    /// The request and its unread body. A body that differs from the request's proof ends with an error, so
    /// read it to its end before anything takes effect.
    ///
    /// # Errors
    /// If the call was not added with [`Call::taking_file`].
    pub fn take_body(&self) -> Result<(&Parts, Body), ApiError> {
        let (request, body) = &**self.unread.as_ref().ok_or_else(ApiError::internal)?;
        Ok((request, std::mem::take(&mut *body.lock())))
    }

    /// Sends a request on behalf of `user`.
    pub async fn call(&self, user: UserKey, request: Request) -> Result<Answer, ApiError> {
        let answer = self.call_all(vec![(user, request)]).await.pop().ok_or_else(ApiError::internal)?;
        Ok(answer?)
    }

    /// Sends several requests. A request that is refused as busy is repeated up to three times, because the
    /// back end would otherwise repeat the whole call. The answers have the order of the requests.
    pub async fn call_all(&self, requests: Vec<(UserKey, Request)>) -> Vec<Result<Answer, Refused>> {
        let mut answers = self.hub.call_all(requests.clone()).await;
        for _ in 0..MAX_BUSY_RETRIES {
            let Some(longest) = answers.iter().filter_map(busy_wait).max() else { break };
            tokio::time::sleep(longest.min(MAX_BUSY_WAIT)).await;

            let busy: Vec<usize> = (0..answers.len()).filter(|&i| busy_wait(&answers[i]).is_some()).collect();
            let again = busy.iter().map(|&i| requests[i].clone()).collect();
            for (i, answer) in busy.into_iter().zip(self.hub.call_all(again).await) {
                answers[i] = answer;
            }
        }

        // Operators can look up the refusals that remain.
        for ((user, _), answer) in requests.iter().zip(&answers) {
            if let Err(why) = answer {
                self.refusals.add_call(user, self.hub.now(), why);
            }
        }
        answers
    }

    /// Makes a change that can be repeated, and repeats it like [`Self::call_all`].
    pub async fn retry<T, F>(&self, change: impl Fn() -> F) -> Result<T, ActionError>
    where
        F: Future<Output = Result<T, ActionError>>,
    {
        for _ in 0..MAX_BUSY_RETRIES {
            match change().await {
                Err(ActionError::Refused(Refused::Busy(wait))) => {
                    tokio::time::sleep(wait.min(MAX_BUSY_WAIT)).await;
                }
                result => return result,
            }
        }
        change().await
    }

    /// Writes facts: settings that all nodes know, such as a name or a ban. The value `None` removes a fact.
    pub async fn set(&self, facts: Vec<(FactKey, Option<FactValue>)>) -> Outcome {
        self.hub.set(facts).await?;
        Ok(Fields::none())
    }
}

/// The time to wait, if the request was refused as busy.
fn busy_wait(answer: &Result<Answer, Refused>) -> Option<Duration> {
    match answer {
        Err(Refused::Busy(wait)) => Some(*wait),
        _ => None,
    }
}

/// How often requests that were refused as busy are repeated.
const MAX_BUSY_RETRIES: usize = 3;
/// Longest wait before a repetition.
const MAX_BUSY_WAIT: Duration = Duration::from_millis(500);
