//! What the load generator needs from the configuration of the measured program.

use std::path::{Path, PathBuf};

/// The credentials of an app.
#[derive(Clone)]
pub struct App {
    /// Its key.
    pub key: String,
    /// Its secret.
    pub secret: String,
}

/// The configuration of the measured nodes.
pub trait Configuration {
    /// The value of `limits.content`.
    fn max_content(&self) -> usize;

    /// The value of `limits.connections`.
    fn max_connections(&self) -> usize;

    /// The parent of the temporary directory: the configured data directory, or the working directory.
    fn parent_directory(&self) -> PathBuf;

    /// The non-default settings as `--set` arguments. `overrides` take precedence.
    fn setting_arguments(&self, overrides: &[(&str, String)]) -> Vec<String>;

    /// The configured app with this key, or the only one.
    fn select_app(&self, key: Option<&str>) -> anyhow::Result<App>;

    /// Creates an app in a data directory, with the credentials of `like` or with new ones.
    fn create_app(&self, data: &Path, like: Option<&App>) -> anyhow::Result<App>;
}
