//! A provider whose responses a test can change.

use super::signer::Signer;
use crate::{Attempt, Error, Kind, Person, Providers, Registration};
use axum::{
    Router,
    http::{HeaderMap, StatusCode, Uri, header},
};
use parking_lot::Mutex;
use serde_json::{Value, json};
use std::{collections::HashMap, sync::Arc};
use tokio::{net::TcpListener, runtime::Runtime};

/// With characters that have to be encoded.
pub const SECRET: &str = "not a secret:+/%";
pub const CONFIGURATION: &str = "/.well-known/openid-configuration";
pub const REDIRECT: &str = "https://chat.example.com/im/";
/// The example of RFC 7636, appendix B.
pub const VERIFIER: &str = "dBjftJeZ4CVP-mB92K27uhbUJU1p1r_wW1gFWFOEjXk";

/// The last request for a path.
#[derive(Clone)]
pub struct Received {
    pub authorization: Option<String>,
    pub form: HashMap<String, String>,
}

#[derive(Default)]
struct Paths {
    responses: HashMap<String, (StatusCode, String)>,
    requests: HashMap<String, Received>,
}

pub struct Mock {
    pub issuer: String,
    /// The secret that the client has.
    pub secret: &'static str,
    pub configuration: Value,
    pub keys: Vec<Value>,
    pub signer: Signer,
    pub header: Value,
    pub claims: Value,
    /// The response of the token endpoint. It gets an ID token unless it has that field.
    pub tokens: Value,
    pub user_info: Value,
    /// Status and body by path. They replace what the other fields describe.
    pub replies: HashMap<&'static str, (u16, String)>,
    paths: Arc<Mutex<Paths>>,
    providers: Providers,
    runtime: Runtime,
}

/// Sets the fields of `changes` in `object`.
pub fn merge(object: &mut Value, changes: &Value) {
    object.as_object_mut().unwrap().extend(changes.as_object().unwrap().clone());
}

pub fn now() -> u64 {
    jsonwebtoken::get_current_timestamp()
}

impl Mock {
    pub fn new() -> Self {
        Self::with(Signer::new("RS256"))
    }

    /// A provider that lists the algorithm of `signer`, and publishes its key.
    pub fn with(signer: Signer) -> Self {
        let runtime =
            tokio::runtime::Builder::new_multi_thread().worker_threads(1).enable_all().build().unwrap();
        let listener = runtime.block_on(TcpListener::bind("127.0.0.1:0")).unwrap();
        let issuer = format!("http://{}", listener.local_addr().unwrap());
        let paths = Arc::new(Mutex::new(Paths::default()));
        runtime.spawn(axum::serve(listener, router(paths.clone())).into_future());
        Self {
            secret: SECRET,
            configuration: json!({
                "issuer": issuer,
                "authorization_endpoint": format!("{issuer}/auth?tenant=team"),
                "token_endpoint": format!("{issuer}/token"),
                "userinfo_endpoint": format!("{issuer}/info"),
                "jwks_uri": format!("{issuer}/keys"),
                "id_token_signing_alg_values_supported": [signer.algorithm],
            }),
            keys: vec![signer.jwk.clone()],
            signer,
            header: json!({}),
            claims: json!({ "iss": issuer, "aud": "chat", "sub": "ann", "exp": now() + 300, "nonce": "the-nonce" }),
            tokens: json!({ "access_token": "the-access-token" }),
            user_info: json!({ "sub": "ann", "name": "Ann" }),
            replies: HashMap::new(),
            issuer,
            paths,
            providers: Providers::default(),
            runtime,
        }
    }

    fn publish(&self) {
        let mut tokens = json!({ "id_token": self.signer.token(&self.header, &self.claims) });
        merge(&mut tokens, &self.tokens);
        let documents = [
            (CONFIGURATION, &self.configuration),
            ("/keys", &json!({ "keys": self.keys })),
            ("/token", &tokens),
            ("/info", &self.user_info),
        ];
        let replies = documents.map(|(path, body)| (path, (200, body.to_string())));
        for (path, (status, body)) in replies.into_iter().chain(self.replies.clone()) {
            self.paths.lock().responses.insert(path.into(), (StatusCode::from_u16(status).unwrap(), body));
        }
    }

    fn registration(&self) -> Registration<'_> {
        Registration { issuer: &self.issuer, client_id: "chat", client_secret: self.secret, scopes: &[] }
    }

    pub fn begin(&self, scopes: &[String], again: bool) -> Result<String, Error> {
        self.publish();
        let oidc = Registration { scopes, ..self.registration() };
        self.runtime.block_on(self.providers.authorization_url(oidc, attempt(), again))
    }

    pub fn sign_in(&self) -> Result<Person, Error> {
        self.publish();
        self.runtime.block_on(self.providers.person(self.registration(), attempt(), "the code".into()))
    }

    pub fn check(&self) -> Result<(), String> {
        self.publish();
        crate::check(self.registration(), REDIRECT)
    }

    pub fn received(&self, path: &str) -> Received {
        self.paths.lock().requests[path].clone()
    }

    /// Asserts that the sign-in succeeds, including UserInfo.
    #[track_caller]
    pub fn assert_admits(&self) {
        let person = self.sign_in().unwrap();
        assert_eq!(person.id_token["sub"], "ann");
        assert_eq!(person.user_info.unwrap()["name"], "Ann");
    }

    #[track_caller]
    pub fn assert_fails(&self, reason: &str) {
        let Err(error) = self.sign_in() else { panic!("the sign-in succeeds in spite of: {reason}") };
        assert_eq!(error.kind, Kind::Failed, "{error}");
        assert!(error.message.contains(reason), "expected {reason:?} in: {error}");
    }

    /// Asserts that the sign-in has only the claims of the ID token.
    #[track_caller]
    pub fn assert_lacks_user_info(&self, reason: &str) {
        let error = self.sign_in().unwrap().user_info.unwrap_err();
        assert!(error.message.contains(reason), "expected {reason:?} in: {error}");
    }
}

fn attempt() -> Attempt {
    Attempt {
        state: "the-state".into(),
        nonce: "the-nonce".into(),
        verifier: VERIFIER.into(),
        redirect_uri: REDIRECT.into(),
    }
}

fn router(paths: Arc<Mutex<Paths>>) -> Router {
    Router::new().fallback(move |uri: Uri, headers: HeaderMap, body: String| async move {
        let authorization =
            headers.get(header::AUTHORIZATION).map(|value| value.to_str().unwrap().to_owned());
        let form = url::form_urlencoded::parse(body.as_bytes()).into_owned().collect();
        let mut paths = paths.lock();
        paths.requests.insert(uri.path().into(), Received { authorization, form });
        paths.responses.get(uri.path()).cloned().unwrap_or((StatusCode::NOT_FOUND, String::new()))
    })
}
