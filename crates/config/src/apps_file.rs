//! `apps.toml` in the data directory: apps that can be added while a node runs.
//!
//! `hongyan app create` writes the file, and operators can edit it.
//!
//! Invariants: only its owner can read the file. It is replaced atomically. An invalid file never replaces
//! the apps of a running node.

use super::{App, Problem, Problems, apps, former::FormerKey, policy::Preset, source};
use hongyan_support::data_directory::DataDirectory;
use std::{
    fs::{self, DirBuilder, File, OpenOptions},
    io::{self, Write as _},
    os::unix::fs::{DirBuilderExt as _, MetadataExt as _, OpenOptionsExt as _, chown},
    path::{Path, PathBuf},
    time::Duration,
};
use tokio_util::sync::CancellationToken;
use tracing::{info, warn};

/// How often [`watch`] checks the file.
const INTERVAL: Duration = Duration::from_millis(500);
const HEADER: &str = "# Apps of this node, in addition to those in its configuration. \
                      A running node loads changes within seconds.\n";
/// Characters of a random key and of a random secret.
const KEY_LENGTH: usize = 13;
const SECRET_LENGTH: usize = 32;

/// Why `apps.toml` could not be read, or an app could not be added.
#[derive(Debug, thiserror::Error)]
#[non_exhaustive]
pub enum AppsFileError {
    /// An I/O error.
    #[error("{}: {}", path.display(), hongyan_pem::describe_io(error))]
    Io {
        /// The file or directory.
        path: PathBuf,
        /// The cause.
        error: io::Error,
    },
    /// The content is invalid.
    #[error(transparent)]
    Invalid(#[from] Problems),
    /// A field of the new app is invalid.
    #[error("app {field} {why}")]
    InvalidField {
        /// Name of the field.
        field: &'static str,
        /// Describes the allowed values.
        why: String,
    },
    /// Another app has the same key.
    #[error("an app with the key {0} already exists")]
    Exists(String),
    /// The file does not have the app.
    #[error("{} has no [[apps]] with this key", .0.display())]
    Missing(PathBuf),
}

/// Path of the file in the data directory `data`.
#[must_use]
pub fn path(data: &Path) -> PathBuf {
    DataDirectory::new(data).apps()
}

/// Loads the apps of the data directory `data`. Returns none if the file does not exist.
pub fn load(data: &Path) -> Result<Vec<App>, AppsFileError> {
    let path = path(data);
    if fs::metadata(&path).is_err_and(|error| error.kind() == io::ErrorKind::NotFound) {
        return Ok(Vec::new());
    }

    let parsed = source::file(&path);
    let mut problems = parsed.problems;
    let misplaced = |entry: source::Entry| {
        Problem::new(entry.key, None, "is not allowed here. This file can only contain [[apps]]")
            .with_origin(entry.origin)
    };
    problems.extend(parsed.entries.into_iter().map(misplaced));

    let apps = parsed.apps.unwrap_or_default();
    problems.extend(apps::problems(apps.iter().map(|(app, origin)| (app, origin.clone()))));
    if problems.is_empty() {
        Ok(apps.into_iter().map(|(app, _)| app).collect())
    } else {
        Err(Problems(problems).into())
    }
}

/// The former keys of the apps of the data directory `data`. A file that cannot be read has none.
pub(super) fn former_keys(data: &Path) -> Vec<FormerKey> {
    source::file(&path(data)).former
}

/// Reads the app with this key from any file with `[[apps]]`. It need not have a secret.
///
/// * `policy`: the app's policy if the file names none.
pub fn settings(path: &Path, key: &str, policy: Preset) -> Result<App, AppsFileError> {
    let parsed = source::file(path);
    if !parsed.problems.is_empty() {
        return Err(Problems(parsed.problems).into());
    }
    let mut apps = parsed.apps.into_iter().flatten().map(|(app, _)| app);
    let app = apps.find(|app| app.key == key).ok_or_else(|| AppsFileError::Missing(path.into()))?;
    Ok(if parsed.with_policy.contains(&app.key) { app } else { App { policy, ..app } })
}

/// A new secret for an app.
pub fn random_secret() -> io::Result<String> {
    random(SECRET_LENGTH)
}

/// Adds an app to the file. Creates the data directory (mode 0700) and the file (mode 0600) if they do not
/// exist. Several processes can do this at the same time.
///
/// * `key`, `secret`: `None` for random ones.
///
/// # Errors
/// If a field is invalid, the key already exists, or the file cannot be written. The file is then unchanged.
pub fn create(
    data: &Path,
    key: Option<&str>,
    secret: Option<&str>,
    name: &str,
) -> Result<App, AppsFileError> {
    create_with(data, key, secret, App { name: name.to_owned(), ..App::default() })
}

/// Like [`create`], with the name and the policy of `settings`.
pub fn create_with(
    data: &Path,
    key: Option<&str>,
    secret: Option<&str>,
    settings: App,
) -> Result<App, AppsFileError> {
    let or_random = |text: Option<&str>, len| text.map_or_else(|| random(len), |text| Ok(text.to_owned()));
    let app = App {
        key: or_random(key, KEY_LENGTH).map_err(failed_at(data))?,
        secret: or_random(secret, SECRET_LENGTH).map_err(failed_at(data))?,
        name: settings.name,
        policy: settings.policy,
        ..App::default()
    };
    if let Some((field, why)) = app.problems().into_iter().next() {
        return Err(AppsFileError::InvalidField { field, why });
    }

    let directory = lock_directory(data).map_err(failed_at(data))?;
    if load(data)?.iter().any(|other| other.key == app.key) {
        return Err(AppsFileError::Exists(app.key));
    }

    let path = path(data);
    append(&directory, &path, &app).map_err(failed_at(&path))?;
    Ok(app)
}

/// Adds the path to an I/O error.
fn failed_at(path: &Path) -> impl FnOnce(io::Error) -> AppsFileError {
    move |error| AppsFileError::Io { path: path.to_owned(), error }
}

/// Creates the data directory if it does not exist, and locks it until the result is dropped.
fn lock_directory(data: &Path) -> io::Result<File> {
    DirBuilder::new().recursive(true).mode(0o700).create(data)?;
    let directory = File::open(data)?;
    directory.lock()?;
    Ok(directory)
}

/// Adds an app at the end of the file, so that the operator's comments stay.
fn append(directory: &File, path: &Path, app: &App) -> io::Result<()> {
    let mut text = match fs::read_to_string(path) {
        Err(e) if e.kind() == io::ErrorKind::NotFound => HEADER.to_owned(),
        read => read?,
    };
    if !text.ends_with('\n') {
        text.push('\n');
    }

    text.push_str(&table(app));
    replace(directory, path, &text)
}

/// The `[[apps]]` table of a new app.
fn table(app: &App) -> String {
    let quoted = |text: &str| toml::Value::String(text.to_owned()).to_string();
    let mut text = format!("\n[[apps]]\nkey = {}\nsecret = {}\n", quoted(&app.key), quoted(&app.secret));
    if !app.name.is_empty() {
        text.push_str(&format!("name = {}\n", quoted(&app.name)));
    }
    if app.policy == Preset::Public {
        text.push_str("policy = \"public\"\n");
    }
    text
}

/// A random text of `len` characters with 5 bits each.
fn random(len: usize) -> io::Result<String> {
    const ALPHABET: &[u8; 32] = b"0123456789abcdefghjkmnpqrstvwxyz";
    let mut bytes = vec![0_u8; len];
    getrandom::fill(&mut bytes).map_err(|e| io::Error::other(e.to_string()))?;
    Ok(bytes.iter().map(|byte| char::from(ALPHABET[usize::from(byte & 31)])).collect())
}

/// Replaces the file atomically, even if the machine crashes.
fn replace(directory: &File, path: &Path, text: &str) -> io::Result<()> {
    let temporary = path.with_extension("toml.new");
    // A crash can leave this file behind.
    let _ = fs::remove_file(&temporary);
    let mut file = OpenOptions::new().write(true).create_new(true).mode(0o600).open(&temporary)?;

    // If root creates an app, the user of the node must be able to read the file. That user is taken to be
    // the owner of the store, or else of the old file, or else of the directory.
    let of_node = fs::metadata(path.with_file_name(DataDirectory::STORE)).or_else(|_| fs::metadata(path));
    let owner = of_node.or_else(|_| directory.metadata())?;
    if owner.uid() != file.metadata()?.uid() {
        match chown(&temporary, Some(owner.uid()), Some(owner.gid())) {
            // On Kubernetes, the node can write a directory that belongs to another user.
            Err(error) if error.kind() == io::ErrorKind::PermissionDenied => {}
            result => result?,
        }
    }

    file.write_all(text.as_bytes())?;
    file.sync_all()?;
    fs::rename(&temporary, path)?;
    directory.sync_all()
}

/// Calls `changed` with all apps of the node (see [`super::merged`]) at the start and after each change of
/// the file, until `stop`. It also gets the keys of the file's apps that the configuration overrides.
///
/// If the file is invalid or was deleted, this logs a warning and does not call `changed`.
///
/// * `configured`: the apps of the configuration.
pub async fn watch(
    data: PathBuf,
    configured: Vec<App>,
    stop: CancellationToken,
    changed: impl FnMut(Vec<App>, Vec<String>) + Send,
) {
    watch_every(INTERVAL, data, configured, stop, changed).await;
}

async fn watch_every(
    interval: Duration,
    data: PathBuf,
    configured: Vec<App>,
    stop: CancellationToken,
    mut changed: impl FnMut(Vec<App>, Vec<String>) + Send,
) {
    let path = path(&data);
    // The version of the file at the last load. The outer `None` means that there was no load yet, and the
    // inner one that the file was missing.
    let mut loaded = None;
    loop {
        let version = FileVersion::read(&path).await;
        if loaded != Some(version) {
            let is_first_load = loaded.is_none();
            loaded = Some(version);

            // This blocks, but the file is small and rarely changes.
            let apps = load(&data);
            let is_deleted = !is_first_load && (version.is_none() || !path.exists());
            let file = path.display();
            match apps {
                _ if is_deleted => {
                    warn!(%file, "apps.toml was deleted. Its apps stay valid until the node restarts");
                }
                Ok(apps) => {
                    if !is_first_load {
                        info!(%file, apps = apps.len(), "apps loaded");
                    }
                    let shadowed = apps::shadowed(&configured, &apps);
                    changed(super::merged(&configured, apps), shadowed);
                }
                Err(error) => {
                    warn!(%file, %error, "cannot load the changed apps. The previous ones stay valid");
                }
            }
        }

        tokio::select! {
            () = stop.cancelled() => return,
            () = tokio::time::sleep(interval) => {}
        }
    }
}

/// The metadata that differs after a file was edited or replaced.
#[derive(Clone, Copy, PartialEq, Eq)]
struct FileVersion {
    inode: u64,
    size: u64,
    /// Seconds since 1970, and nanoseconds.
    modified: (i64, i64),
}

impl FileVersion {
    /// `None` if the file does not exist, or cannot be reached.
    async fn read(path: &Path) -> Option<Self> {
        let file = tokio::fs::metadata(path).await.ok()?;
        Some(Self { inode: file.ino(), size: file.len(), modified: (file.mtime(), file.mtime_nsec()) })
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use hongyan_test_support::wait::until;
    use std::os::unix::fs::PermissionsExt as _;
    use tokio::sync::mpsc;

    fn mode(path: &Path) -> u32 {
        fs::metadata(path).unwrap().permissions().mode() & 0o777
    }

    #[test]
    fn new_apps_are_appended_to_a_private_file() {
        let directory = tempfile::tempdir().unwrap();
        let data = directory.path().join("new/data");
        assert_eq!(load(&data).unwrap(), []);
        let one = create(&data, None, None, "").unwrap();
        assert_eq!((one.key.len(), one.secret.len()), (13, 32));
        assert_eq!((mode(&data), mode(&path(&data))), (0o700, 0o600));
        fs::write(path(&data), fs::read_to_string(path(&data)).unwrap() + "# a note").unwrap();
        let two = create(&data, Some("shop"), Some("s3cr3t-example"), "Quote \" shop").unwrap();
        assert_eq!(load(&data).unwrap(), [one, two]);
        assert!(fs::read_to_string(path(&data)).unwrap().contains("# a note\n"));
        assert_eq!(mode(&path(&data)), 0o600);
    }

    #[test]
    fn invalid_apps_and_existing_keys_are_refused() {
        let directory = tempfile::tempdir().unwrap();
        create(directory.path(), Some("shop"), None, "").unwrap();
        let before = fs::read(path(directory.path())).unwrap();
        assert!(matches!(create(directory.path(), Some("shop"), None, ""), Err(AppsFileError::Exists(_))));
        for (key, secret) in [(Some("a b"), None), (None, Some("short"))] {
            let refused = create(directory.path(), key, secret, "");
            assert!(matches!(refused, Err(AppsFileError::InvalidField { .. })), "{refused:?}");
        }
        assert_eq!(fs::read(path(directory.path())).unwrap(), before);
    }

    #[test]
    fn apps_can_be_created_concurrently() {
        let directory = tempfile::tempdir().unwrap();
        std::thread::scope(|scope| {
            for _ in 0..8 {
                scope.spawn(|| create(directory.path(), None, None, "").unwrap());
            }
        });
        assert_eq!(load(directory.path()).unwrap().len(), 8);
    }

    #[test]
    fn invalid_content_is_reported_with_its_line() {
        let directory = tempfile::tempdir().unwrap();
        fs::write(path(directory.path()), "listen = \"x\"\n[[apps]]\nkee = \"a\"\n[[apps]]\nkey = \"b\"\n")
            .unwrap();
        let text = load(directory.path()).unwrap_err().to_string();
        for part in [
            "apps.toml:1): is not allowed here. This file can only contain [[apps]]",
            "apps.toml:3): unknown key, did you mean apps.key?",
            "apps.toml:4): must be 8",
        ] {
            assert!(text.contains(part), "{part} in {text}");
        }
    }

    #[tokio::test]
    async fn changed_apps_are_loaded_unless_the_file_is_invalid_or_deleted() {
        let directory = tempfile::tempdir().unwrap();
        let data = directory.path().to_owned();
        let log = tempfile::NamedTempFile::new().unwrap();
        // With a single subscriber, tracing disables an event for all threads if a thread without one reaches
        // it first.
        let _second = tracing::Dispatch::new(tracing::subscriber::NoSubscriber::new());
        let subscriber = tracing_subscriber::fmt().with_writer(log.reopen().unwrap()).finish();
        let _guard = tracing::subscriber::set_default(subscriber);
        let logged =
            async |text| until(text, async || fs::read_to_string(&log).unwrap().contains(text)).await;

        let (sender, mut loaded) = mpsc::unbounded_channel();
        let stop = CancellationToken::new();
        let configured = vec![App { key: "configured".into(), ..App::default() }];
        let interval = Duration::from_millis(5);
        let watching = watch_every(interval, data.clone(), configured, stop.clone(), move |apps, _| {
            sender.send(apps).unwrap();
        });
        let changes = async {
            assert_eq!(loaded.recv().await.unwrap().len(), 1);
            create(&data, Some("one"), None, "").unwrap();
            assert_eq!(loaded.recv().await.unwrap().len(), 2);
            fs::write(path(&data), "nonsense").unwrap();
            logged("cannot load the changed apps").await;
            fs::remove_file(path(&data)).unwrap();
            logged("apps.toml was deleted").await;
            assert!(loaded.try_recv().is_err());
            create(&data, Some("two"), None, "").unwrap();
            assert_eq!(loaded.recv().await.unwrap()[1].key, "two");
            stop.cancel();
        };
        tokio::join!(watching, changes);
    }
}
