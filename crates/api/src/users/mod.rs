//! Users: tokens, profiles, presence.

pub(crate) mod accounts;
pub(crate) mod bans;
pub(crate) mod data;
pub(crate) mod erasure;
pub mod export;
mod listing;
pub(crate) mod private_rules;
pub(crate) mod registrations;

use super::{context::Context, times::check_milliseconds};
use hongyan_api_framework::{
    call::{Outcome, call},
    error::{ApiError, Code},
    parameter::{MAX_PORTRAIT, MAX_USER_NAME, Number, Text, Users},
    reply::Fields,
    time::datetime,
};
use hongyan_core::{
    model::{Timestamp, UserKey},
    read::{self, Profile},
    replica::{Answer, Request},
    token::{self, Claims, order::Issue},
};

type Name = Text<MAX_USER_NAME>;
type Portrait = Text<MAX_PORTRAIT>;

call! {
    /// Registers a user, or updates the profile of a registered one, and returns a new token.
    ///
    /// Your back end calls this when one of your users logs in, and passes the token to the client, which
    /// connects with it. A user can have several tokens. They are valid until they expire (`tokens.lifetime`)
    /// or are revoked.
    GetToken("user/getToken") {
        /// The id of the user in your application.
        user: UserKey = "userId",
        /// The name that other users see.
        name: Name = "name",
        /// The address of the user's picture.
        portrait: Option<Portrait> = "portraitUri",
    }
    response: { "userId": String, "token": String }
    example: r#"{"userId":"ann","token":"dG9rZW4…"}"#
}

impl GetToken {
    pub(crate) async fn run(self, context: Context) -> Outcome {
        context.check_active("userId", &self.user).await?;
        let portrait = self.portrait.map(|portrait| portrait.0);
        context.hub.register(&self.user, Some(self.name.0), portrait).await?;
        let Issue { created, issued } = context.hub.issue_token(&self.user).await?;
        let expires = context.options.token_lifetime.map(|lifetime| created.plus(lifetime));
        let claims = Claims { user: self.user, issued, expires };
        let token = token::issue(context.app.secret.reveal(), &claims);
        Ok(Fields::none().with("userId", claims.user.id()).with("token", token))
    }
}

call! {
    /// Changes the profile of a user. A missing parameter leaves its field unchanged.
    Update("user/refresh") {
        /// The user.
        user: UserKey = "userId",
        /// The name that other users see.
        name: Option<Name> = "name",
        /// The address of the user's picture.
        portrait: Option<Portrait> = "portraitUri",
    }
    response: {}
}

impl Update {
    pub(crate) async fn run(self, context: Context) -> Outcome {
        context
            .hub
            .rename_user(
                &self.user,
                None,
                self.name.map(|name| name.0),
                self.portrait.map(|portrait| portrait.0),
            )
            .await?;
        Ok(Fields::none())
    }
}

call! {
    /// Returns the profile of a registered user. `createTime` is the time of the registration, in the time
    /// zone of `api.timezone` (default: UTC+8).
    Info("user/info") {
        /// The user.
        user: UserKey = "userId",
    }
    response: { "userName": String, "userPortrait": String, "createTime": String }
    example: r#"{"userName":"Ann","userPortrait":"https://example.com/ann.png","createTime":"2026-01-31 08:00:00"}"#
}

impl Info {
    pub(crate) async fn run(self, context: Context) -> Outcome {
        let profile = context.hub.read(move |view| read::profile(view, &self.user)).await?;
        info(&profile, context.options.utc_offset)
    }
}

fn info(profile: &Profile, offset: i32) -> Outcome {
    let registered =
        profile.registered.ok_or_else(|| ApiError::new(Code::Parameter, "userId is not registered."))?;
    Ok(Fields::none()
        .with("userName", &*profile.name)
        .with("userPortrait", &*profile.portrait)
        .with("createTime", datetime(registered, offset)))
}

call! {
    /// Returns whether a user is connected with at least one device: `"1"` or `"0"`.
    IsOnline("user/checkOnline") {
        /// The user.
        user: UserKey = "userId",
    }
    response: { "status": String }
    example: r#"{"status":"1"}"#
}

impl IsOnline {
    pub(crate) async fn run(self, context: Context) -> Outcome {
        let request = Request::Online(vec![self.user.clone()]);
        status(&context.call(self.user, request).await?)
    }
}

/// The status is a text, because existing applications compare it with `'0'`.
fn status(answer: &Answer) -> Outcome {
    match answer {
        Answer::Online(online) => {
            Ok(Fields::none().with("status", if online.is_empty() { "0" } else { "1" }))
        }
        _ => Err(ApiError::internal()),
    }
}

call! {
    /// Revokes all tokens of some users that were issued before `time`. The sessions of JWTs end. Those
    /// of tokens from `user/getToken` continue.
    RevokeTokens("user/token/expire") {
        /// The users.
        users: Users<20> = "userId",
        /// The time, in milliseconds since 1970. A time in the future counts as now. If this time is within
        /// 2 s of the header `Timestamp`, and more than 30 minutes behind the node's clock, the node assumes
        /// that the clocks differ. It then revokes all tokens older than about 5 s. Sign a delayed call again
        /// to avoid that.
        before: Number<0, { Timestamp::MAX.millis() }> = "time",
    }
    response: {}
}

impl RevokeTokens {
    pub(crate) async fn run(self, context: Context) -> Outcome {
        check_milliseconds("time", self.before.0)?;

        // The back end's clock may differ from this node's. The time of its signature shows by how much.
        let named = Timestamp::from_millis(self.before.0);
        let before = token::order::by_own_clock(named, context.signed_at, context.hub.now());
        let facts = context.hub.revocations(&self.users.0, before).await?;
        context.set(facts).await
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use hongyan_api_framework::{
        body::{Encoding, decode},
        call::Parameters,
    };

    fn parse<C: Parameters>(body: &str) -> Result<C, ApiError> {
        C::read(&decode(Encoding::Form, body.as_bytes()).unwrap(), "app")
    }

    fn code<C: Parameters>(body: &str) -> Code {
        parse::<C>(body).err().unwrap().code
    }

    #[test]
    fn a_token_needs_user_and_name_within_their_limits() {
        let call: GetToken = parse("userId=u1&name=Ann&portraitUri=").unwrap();
        assert_eq!((call.user.id(), &*call.name.0, call.portrait), ("u1", "Ann", None));
        assert_eq!(code::<GetToken>("userId=u1"), Code::Missing);
        assert_eq!(code::<GetToken>("name=Ann"), Code::Missing);
        let long = |n| "x".repeat(n);
        assert!(parse::<GetToken>(&format!("userId={}&name={}", long(64), long(128))).is_ok());
        assert_eq!(code::<GetToken>(&format!("userId={}&name=a", long(6_600))), Code::TooLong);
        assert_eq!(code::<GetToken>(&format!("userId=a&name={}", long(129))), Code::TooLong);
        assert!(parse::<GetToken>(&format!("userId=a&name={}", "雁".repeat(128))).is_ok());
        assert!(parse::<Update>(&format!("userId=a&portraitUri={}", long(1_024))).is_ok());
        assert_eq!(code::<Update>(&format!("userId=a&portraitUri={}", long(1_025))), Code::TooLong);
        assert_eq!(code::<Update>(&format!("userId={}", long(65))), Code::TooLong);
    }

    #[test]
    fn the_status_is_a_text() {
        let zero = status(&Answer::Online(vec![])).unwrap();
        assert_eq!(zero.get("status"), Some(&"0".into()));
        let one = status(&Answer::Online(vec!["u".into()])).unwrap();
        assert_eq!(one.get("status"), Some(&"1".into()));
        assert_eq!(status(&Answer::Done).unwrap_err().code, Code::Internal);
    }

    #[test]
    fn a_user_who_never_registered_is_an_error() {
        assert_eq!(info(&Profile::default(), 480).unwrap_err().code, Code::Parameter);
        let profile =
            Profile { name: "Ann".into(), portrait: "".into(), registered: Some(Timestamp(0)), erased: None };
        let fields = info(&profile, 480).unwrap();
        assert_eq!(fields.get("createTime"), Some(&"1970-01-01 08:00:00".into()));
        assert_eq!(fields.get("userPortrait"), Some(&"".into()));
    }

    #[test]
    fn revocation_accepts_up_to_twenty_users_and_a_time() {
        let call: RevokeTokens = parse("userId=a&userId=b&time=1700000000000").unwrap();
        assert_eq!((call.users.0.len(), call.before.0), (2, 1_700_000_000_000));
        assert_eq!(code::<RevokeTokens>("userId=a"), Code::Missing);
        assert_eq!(code::<RevokeTokens>("userId=a&time=soon"), Code::Parameter);
        let many = "userId=a&".repeat(21) + "time=1";
        assert_eq!(code::<RevokeTokens>(&many), Code::Parameter);
    }
}
