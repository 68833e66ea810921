//! Signatures with an app's secret: HMAC-SHA256.
//!
//! One secret signs tokens, links and webhooks. Each [`Purpose`] therefore adds its own prefix, so that a
//! signature for one purpose is not valid for another. Tokens and links outlive a release, so the prefixes
//! never change.

use hmac::{Hmac, KeyInit as _, Mac as _};
use sha2::Sha256;

/// Length of a signature in bytes.
pub(crate) const LENGTH: usize = 32;

/// What is signed.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Purpose {
    /// A user token.
    Token,
    /// The secret of a polling session.
    Poll,
    /// The link to an hourly log.
    MessageLog,
    /// The key that a page has chosen for a file. The signature is the id of the file.
    FileKey,
    /// The link for a part of an upload.
    UploadPart,
    /// The values of a sign-in with OpenID Connect.
    Oidc,
    /// The proofs of calls. The signature of an empty text is their key, and is never sent.
    CallProof,
    /// A webhook request. Standard Webhooks allows no prefix. The signed text still differs from those with a
    /// prefix: it begins with the id of the event, and no id begins with `hongyan`.
    Webhook,
    /// A token that a back end has signed. JWS allows no prefix. The signed text has one dot, which tells it
    /// from that of a webhook, which has at least two.
    Jwt,
}

impl Purpose {
    const fn prefix(self) -> &'static str {
        match self {
            Self::Token => "hongyan-token",
            Self::Poll => "hongyan-poll",
            Self::MessageLog => "hongyan-message-log",
            Self::FileKey => "hongyan-key\0",
            Self::UploadPart => "hongyan-part\0",
            Self::Oidc => "hongyan-oidc\0",
            Self::CallProof => "hongyan call proof",
            Self::Webhook | Self::Jwt => "",
        }
    }

    /// The signature of `text`.
    #[must_use]
    pub fn sign(self, secret: &str, text: impl AsRef<[u8]>) -> [u8; LENGTH] {
        self.hmac(secret, text.as_ref()).finalize().into_bytes().into()
    }

    /// Whether `signature` is the signature of `text`, or its first `N` bytes. Compares in constant time.
    #[must_use]
    pub fn verify<const N: usize>(self, secret: &str, text: impl AsRef<[u8]>, signature: &[u8; N]) -> bool {
        self.hmac(secret, text.as_ref()).verify_truncated_left(signature).is_ok()
    }

    fn hmac(self, secret: &str, text: &[u8]) -> Hmac<Sha256> {
        let hmac = Hmac::<Sha256>::new_from_slice(secret.as_bytes()).expect("HMAC keys can have any length");
        hmac.chain_update(self.prefix()).chain_update(text)
    }
}

#[cfg(test)]
mod tests {
    use super::{Purpose::*, *};

    /// The values are from `printf 'PREFIXtext' | openssl dgst -sha256 -hmac secret`.
    #[test]
    fn signatures_do_not_change() {
        let expected: [(Purpose, u64); 7] = [
            (Token, 0xa075_ed0e_db9d_51db),
            (Poll, 0xe980_5efb_e83b_88ee),
            (MessageLog, 0x7629_6088_0e06_1fb0),
            (FileKey, 0xce3d_2435_5eea_4ffb),
            (UploadPart, 0xb80a_8f8b_9647_d3f1),
            (Oidc, 0x9eca_7380_ca03_e083),
            (Webhook, 0x2f44_3685_5929_00e6),
        ];
        for (purpose, first) in expected {
            assert_eq!(purpose.sign("secret", "text")[..8], first.to_be_bytes(), "{purpose:?}");
            assert!(purpose.verify("secret", "text", &first.to_be_bytes()));
            assert!(!purpose.verify("other", "text", &first.to_be_bytes()));
            assert!(!purpose.verify("secret", "text", &[]));
        }
    }
}
