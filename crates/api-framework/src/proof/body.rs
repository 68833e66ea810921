//! Compares the body of a request with the hash in its proof.

use super::refusal;
use crate::error::ApiError;
use axum::body::{Body, BodyDataStream};
use bytes::Bytes;
use futures_util::{TryStreamExt as _, stream};
use sha2::{Digest as _, Sha256};
use std::sync::{Arc, OnceLock};

/// The SHA-256 hash of a body.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct BodyHash(pub(super) [u8; 32]);

/// The error of a streamed body that differed from its hash. Its reader only sees that it is incomplete.
pub(crate) type BodyCheck = Arc<OnceLock<ApiError>>;

impl BodyHash {
    pub(super) fn of(body: &[u8]) -> Self {
        Self(Sha256::digest(body).into())
    }

    /// Fails if a complete body has another hash.
    pub fn check(self, body: &[u8]) -> Result<(), ApiError> {
        if Self::of(body) == self { Ok(()) } else { Err(mismatch()) }
    }

    /// The same body, but with an error in place of its last bytes if it has another hash. The error is also
    /// stored in `check`.
    pub fn check_stream(self, body: Body, check: BodyCheck) -> Body {
        let chunks = body.into_data_stream();
        let checked = Checked { chunks, hash: Sha256::new(), held: Bytes::new(), expected: self, check };
        Body::from_stream(stream::try_unfold(Some(checked), Checked::advance))
    }
}

fn mismatch() -> ApiError {
    refusal("was made for another body")
}

/// A body that is being read.
struct Checked {
    chunks: BodyDataStream,
    hash: Sha256,
    /// The latest chunk. It is held back, because a reader who knows the length may not wait for the end.
    held: Bytes,
    expected: BodyHash,
    check: BodyCheck,
}

impl Checked {
    /// The next chunk, and the state after it. The state is `None` after the last chunk.
    async fn advance(state: Option<Self>) -> Result<Option<(Bytes, Option<Self>)>, axum::Error> {
        let Some(mut body) = state else { return Ok(None) };

        while let Some(chunk) = body.chunks.try_next().await? {
            if chunk.is_empty() {
                continue;
            }
            body.hash.update(&chunk);
            let previous = std::mem::replace(&mut body.held, chunk);
            if !previous.is_empty() {
                return Ok(Some((previous, Some(body))));
            }
        }

        if BodyHash(body.hash.finalize().into()) != body.expected {
            return Err(axum::Error::new(body.check.get_or_init(mismatch).clone()));
        }
        Ok(Some((body.held, None)))
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use futures_util::StreamExt as _;

    /// The chunks that a reader gets, with `None` for an error.
    async fn read(expected: &[u8], check: &BodyCheck) -> Vec<Option<Bytes>> {
        let chunks = ["ab", "cd", ""].map(|chunk| Ok::<_, axum::Error>(Bytes::from(chunk)));
        let body =
            BodyHash::of(expected).check_stream(Body::from_stream(stream::iter(chunks)), check.clone());
        body.into_data_stream().map(Result::ok).collect().await
    }

    #[tokio::test]
    async fn the_last_bytes_arrive_only_if_the_hash_is_right() {
        let check = BodyCheck::default();
        assert_eq!(read(b"abcd", &check).await, [Some(Bytes::from("ab")), Some(Bytes::from("cd"))]);
        assert_eq!(check.get(), None);

        assert_eq!(read(b"abce", &check).await, [Some(Bytes::from("ab")), None]);
        assert_eq!(check.get(), Some(&mismatch()));
    }
}
