//! Finds files with secrets that every user of this machine can read.

use hongyan_config::Config;
use std::{
    fs,
    os::unix::fs::PermissionsExt as _,
    path::{Path, PathBuf},
};

/// The files of a configuration that have to be private but are not.
///
/// * `file`: the configuration file.
pub(super) fn exposed(config: &Config, file: Option<&Path>) -> Vec<PathBuf> {
    let has_secret = |path: &&Path| {
        let text = hongyan_pem::read_text(path).unwrap_or_default();
        text.lines().any(|line| {
            let is_empty =
                line.split_once('=').is_some_and(|(_, value)| matches!(value.trim(), "\"\"" | "''"));
            !line.trim_start().starts_with('#')
                && !is_empty
                && (line.contains("secret") || line.contains("postgres"))
        })
    };
    let mut files: Vec<PathBuf> = file.filter(has_secret).into_iter().map(Into::into).collect();
    files.push(config.data_directory().apps());
    files.push(config.store.key_file.clone());
    files.extend(config.tls_files().map(|(_, key)| key));
    files.extend([config.push.apns_key.clone(), config.push.fcm_credentials.clone()]);
    if config.mesh.listen.is_some() {
        files.push(config.mesh.certs.join(format!("{}.key", config.node)));
    }
    files.retain(|path| is_public(path));
    files
}

/// Whether everybody can read the file and enter the directories that contain it.
fn is_public(path: &Path) -> bool {
    let allows = |path: &Path, bit| fs::metadata(path).is_ok_and(|data| data.permissions().mode() & bit != 0);
    let Ok(path) = path.canonicalize() else { return false };
    allows(&path, 0o004) && path.ancestors().skip(1).all(|directory| allows(directory, 0o001))
}
