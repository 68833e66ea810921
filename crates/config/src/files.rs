//! The table `[files]` of the configuration.

use super::formats;
use serde::{Deserialize, Serialize};
use std::time::Duration;

/// `[files]`: uploaded files.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields, default)]
pub struct FilesConfig {
    /// Largest file in MiB. 0..=1,048,576, 0: uploads are off.
    pub max_size: u64,
    /// Size of all files of a user in MiB. 0..=1,073,741,824, 0: no limit.
    pub user_quota: u64,
    /// Size of all files of an app in MiB. 0..=1,073,741,824, 0: no limit.
    pub app_quota: u64,
    /// Free disk space that files leave for messages, in addition to `store.reserve`, in MiB.
    /// 0..=1,073,741,824.
    pub reserve: u64,
    /// Time until a file is deleted, in days. 0..=36,500, 0: never.
    #[serde(with = "formats::days")]
    pub retention: Duration,
    /// Time after which an unfinished upload is deleted. 1 s..=2,592,000 s.
    #[serde(with = "formats::seconds")]
    pub upload_timeout: Duration,
    /// How long a node can be unreachable before its files are copied to another one. 0 s..=604,800 s.
    #[serde(with = "formats::seconds")]
    pub repair_delay: Duration,
    /// How long the bytes of a file wait for a report after its link has ended. 0 s..=604,800 s.
    #[serde(with = "formats::seconds")]
    pub deletion_delay: Duration,
    /// The address in links, such as `https://im.example.com`. Empty: the one that the uploader has used.
    pub public_url: String,
    /// URL of an S3-compatible bucket for new files. Empty: the data directory.
    pub s3_url: String,
    /// URL at which clients reach the bucket. Empty: `s3_url`.
    pub s3_public_url: String,
    /// Region of the bucket.
    pub s3_region: String,
    /// Id of the key for the bucket.
    pub s3_access_key: String,
    /// Its secret.
    pub s3_secret_key: String,
}

impl Default for FilesConfig {
    fn default() -> Self {
        Self {
            max_size: 4_096,
            user_quota: 10_240,
            app_quota: 0,
            reserve: 1_024,
            retention: Duration::ZERO,
            upload_timeout: hongyan_core::time::DAY,
            repair_delay: Duration::from_secs(300),
            deletion_delay: Duration::from_secs(60),
            public_url: String::new(),
            s3_url: String::new(),
            s3_public_url: String::new(),
            s3_region: "us-east-1".into(),
            s3_access_key: String::new(),
            s3_secret_key: String::new(),
        }
    }
}

impl FilesConfig {
    /// The URL at which clients reach the bucket. Empty if there is none.
    #[must_use]
    pub fn bucket_for_clients(&self) -> &str {
        if self.s3_public_url.is_empty() { &self.s3_url } else { &self.s3_public_url }
    }
}
