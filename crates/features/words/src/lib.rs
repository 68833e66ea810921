//! Sensitive words: each blocks the messages of clients that contain it, or is replaced in them. The *masks*
//! of an app apply to the same texts, before its words.
//!
//! Each word is a record of its app. Every node keeps all words in memory, so a check does not wait for
//! anything.
//!
//! An app's list has a main search index, and a small one for recently added words. A *plan* lists the words
//! of an index that has to be built, which happens on a thread that may block.

mod api;
mod content;
mod finder;
mod list;
mod masks;
mod matching;

pub use list::Word;
pub use matching::Pattern;

use content::Part;
use hongyan_config::{Config, masks::Mask};
use hongyan_core::{
    interactive::poll::Wording,
    log::{FactKey, Table},
    model::{Content, UserKey},
    read::records,
    store::StoreError,
    text::normalise,
};
use hongyan_hub::{ActionError, Changed, Hub, apps::SharedApps};
use hongyan_interfaces::words::{Cause, Masked, Verdict, WordFilter};
use list::{Index, List};
use masks::Masker;
use parking_lot::RwLock;
use std::{
    collections::{BTreeMap, BTreeSet},
    sync::Arc,
    time::Duration,
};

/// After this time without changes, the recent words of a list are added to its main index.
const MERGE_AFTER: Duration = Duration::from_secs(1);

/// Why words were not changed.
#[derive(Debug, thiserror::Error)]
pub enum NotChanged {
    /// The app would have more than this number of words. Nothing was changed.
    #[error("the app can have at most {0} words (api.max_words)")]
    TooMany(usize),
    /// The store has failed, or the change was refused.
    #[error(transparent)]
    Store(#[from] ActionError),
}

/// The sensitive words of all apps.
pub struct Words {
    hub: Hub,
    apps: SharedApps,
    masker: Masker,
    max_words: usize,
    /// A message is blocked if replacements make it larger than this, in bytes.
    max_content: usize,
    lists: RwLock<BTreeMap<Arc<str>, List>>,
    /// Held from a read of the store until `lists` has its result, so that an older result cannot replace a
    /// newer one.
    updating: tokio::sync::Mutex<()>,
    /// Held from the check of `max_words` until the new words are counted.
    changing: tokio::sync::Mutex<()>,
}

impl WordFilter for Words {
    fn has(&self, app: &str) -> bool {
        self.lists.read().contains_key(app) || self.has_masks(app)
    }

    fn has_masks(&self, app: &str) -> bool {
        self.apps.now().get(app).is_some_and(|app| !app.masks.is_empty())
    }

    fn check(&self, app: &str, class: &str, content: &Content, masked: &mut Masked) -> Verdict {
        let apps = self.apps.now();
        let masks = apps.get(app).map_or_default(|app| app.masks.all());
        let lists = self.lists.read();
        let list = lists.get(app);
        if masks.is_empty() && list.is_none() {
            return Verdict::Pass;
        }

        let check_part = |part, text: &str| self.apply(masks, list, part, text, masked);
        content::check(class, content, self.max_content, check_part)
    }

    fn check_text(&self, app: &str, text: &str, masked: &mut Masked) -> Verdict<String> {
        let apps = self.apps.now();
        let masks = apps.get(app).map_or_default(|app| app.masks.all());
        self.apply(masks, self.lists.read().get(app), Part::Text, text, masked)
    }

    fn check_words(&self, app: &str, text: &str) -> Verdict<String> {
        self.lists.read().get(app).map_or(Verdict::Pass, |list| list.check(text, self.max_content))
    }

    fn mask_file_name(&self, app: &str, name: String) -> String {
        let apps = self.apps.now();
        let masks = apps.get(app).map_or_default(|app| app.masks.all());
        self.masker.hide_in_file_name(masks, name)
    }
}

impl Words {
    /// Checks a text. The lines of a poll, also of a forwarded one, are checked one by one. Otherwise, a mask
    /// would take their keycaps for the digits of a phone number.
    fn apply(
        &self,
        masks: &[Mask],
        list: Option<&List>,
        part: Part,
        text: &str,
        masked: &mut Masked,
    ) -> Verdict<String> {
        let mut check = |text: &str| self.apply_to_whole(masks, list, part, text, masked);
        let Some(mut wording) = Wording::parse(text) else { return check(text) };

        match wording.rewrite(|line| content::replacement(check(line))) {
            Ok(false) => Verdict::Pass,
            Ok(true) if wording.text().len() > self.max_content => Verdict::Blocked(Cause::TooLarge),
            Ok(true) => Verdict::Replaced(wording.text()),
            Err(cause) => Verdict::Blocked(cause),
        }
    }

    /// Applies masks and then words. In the other order, a replaced word could disguise an address.
    fn apply_to_whole(
        &self,
        masks: &[Mask],
        list: Option<&List>,
        part: Part,
        text: &str,
        masked: &mut Masked,
    ) -> Verdict<String> {
        let list = list.filter(|_| !part.is_target());
        let check_words = |text: &str| list.map_or(Verdict::Pass, |list| list.check(text, self.max_content));
        match self.masker.check(masks, part, text, masked) {
            Verdict::Pass => check_words(text),
            Verdict::Replaced(hidden) => match check_words(&hidden) {
                Verdict::Pass => Verdict::Replaced(hidden),
                verdict @ (Verdict::Replaced(_) | Verdict::Blocked(_)) => verdict,
            },
            refused @ Verdict::Blocked(_) => refused,
        }
    }

    /// No words until [`Self::load`].
    #[must_use]
    pub fn new(config: &Config, hub: &Hub, apps: &SharedApps) -> Arc<Self> {
        Arc::new(Self {
            hub: hub.clone(),
            apps: apps.clone(),
            masker: Masker::new(&[&config.files.public_url, &config.mesh.public_url]),
            max_words: config.api.max_words,
            max_content: config.limits.content,
            lists: RwLock::default(),
            updating: tokio::sync::Mutex::default(),
            changing: tokio::sync::Mutex::default(),
        })
    }

    /// The words of an app, in the order of their normalised forms.
    #[must_use]
    pub fn all(&self, app: &str) -> Vec<Word> {
        self.lists.read().get(app).map_or_default(List::all)
    }

    /// Adds or replaces words. On this node, they are in effect when it returns. The result is the number of
    /// words that can still be added.
    ///
    /// # Errors
    /// If there would be too many, or they cannot be stored.
    pub async fn add(&self, app: &str, words: Vec<Word>) -> Result<usize, NotChanged> {
        let words: BTreeMap<Arc<str>, _> =
            words.into_iter().map(|word| (Arc::from(normalise(&word.word)), Some(word))).collect();

        let _changing = self.changing.lock().await;
        let (old, new) = match self.lists.read().get(app) {
            Some(list) => (list.len(), words.keys().filter(|name| !list.has(name)).count()),
            None => (0, words.len()),
        };
        if new > 0 && old + new > self.max_words {
            return Err(NotChanged::TooMany(self.max_words));
        }

        self.write(app, words).await?;
        Ok(self.max_words.saturating_sub(old + new))
    }

    /// Removes words, in any spelling with the same normalised form.
    pub async fn remove(&self, app: &str, words: &[Arc<str>]) -> Result<(), ActionError> {
        self.write(app, words.iter().map(|word| (normalise(word).into(), None)).collect()).await
    }

    /// Stores words by their normalised forms, and puts them into effect on this node. `None` removes a word.
    async fn write(&self, app: &str, words: BTreeMap<Arc<str>, Option<Word>>) -> Result<(), ActionError> {
        let owner = UserKey::of_app(app);
        let names = words.keys().cloned().collect();
        let records = words.into_iter().map(|(name, word)| (owner.clone(), name, word)).collect();
        self.hub.set_records(Table::WORDS, records).await?;
        Ok(self.update(&owner, names).await?)
    }

    /// Reads all words from the store.
    pub async fn load(&self) -> Result<(), StoreError> {
        let _updating = self.updating.lock().await;
        let lists = self.hub.read(|view| {
            let mut words: BTreeMap<Arc<str>, BTreeMap<_, _>> = BTreeMap::new();
            for record in records::page::<Word>(view, Table::WORDS, None, None, usize::MAX)? {
                words.entry(record.owner.app().into()).or_default().insert(record.name, record.value);
            }
            Ok(words.into_iter().map(|(app, words)| (app, List::new(words))).collect())
        });
        let lists = lists.await?;

        // The old lists are freed outside the lock.
        let old = std::mem::replace(&mut *self.lists.write(), lists);
        drop(old);
        Ok(())
    }

    /// Reads some words of an app from the store.
    async fn update(&self, owner: &UserKey, names: BTreeSet<Arc<str>>) -> Result<(), StoreError> {
        let _updating = self.updating.lock().await;
        let keys: Vec<_> =
            names.iter().map(|name| FactKey::Record(Table::WORDS, owner.clone(), name.clone())).collect();
        let facts = self.hub.read(move |view| view.store.facts_of(&keys)).await?;
        let words = facts.iter().map(|fact| fact.as_ref().and_then(records::value::<Word>));
        let changes: Vec<_> = names.into_iter().zip(words).collect();

        let plan = self.lists.read().get(owner.app()).unwrap_or(&List::default()).plan(&changes);
        let index = match plan {
            Some(plan) => Some(self.hub.read(move |_| Ok(Index::new(plan))).await?),
            None => None,
        };

        let mut lists = self.lists.write();
        let list = lists.entry(owner.app().into()).or_default();
        list.apply(changes, index);
        if list.len() == 0 {
            lists.remove(owner.app());
        }
        Ok(())
    }

    /// Gives each list a single index, so that a check reads a text once.
    async fn merge(&self) -> Result<(), StoreError> {
        let _updating = self.updating.lock().await;
        let plans: Vec<_> = self
            .lists
            .read()
            .iter()
            .filter_map(|(app, list)| Some((app.clone(), list.plan_merge()?)))
            .collect();
        for (app, plan) in plans {
            let index = self.hub.read(move |_| Ok(Index::new(plan))).await?;
            if let Some(list) = self.lists.write().get_mut(&app) {
                list.apply(Vec::new(), Some(index));
            }
        }
        Ok(())
    }

    /// Loads the words, and then the changes that any node makes. Never returns.
    pub async fn run(self: Arc<Self>) {
        let mut watch = self.hub.watch(&[Table::WORDS], Duration::ZERO);
        loop {
            let done = tokio::select! {
                changed = watch.next() => self.follow(changed).await,
                () = tokio::time::sleep(MERGE_AFTER), if self.has_recent() => self.merge().await,
            };
            watch.done("read the changes of the sensitive words", done);
        }
    }

    fn has_recent(&self) -> bool {
        self.lists.read().values().any(List::has_recent)
    }

    async fn follow(&self, changed: Changed) -> Result<(), StoreError> {
        let Changed::Records(records) = changed else { return self.load().await };
        let mut names: BTreeMap<UserKey, BTreeSet<_>> = BTreeMap::new();
        for (_, owner, name) in records {
            names.entry(owner).or_default().insert(name);
        }
        for (owner, names) in names {
            self.update(&owner, names).await?;
        }
        Ok(())
    }
}
