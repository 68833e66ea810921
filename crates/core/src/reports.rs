//! Reports of messages by users.
//!
//! A client can lie, so a report keeps the node's own copy of the message. All reports of a message share that copy, and form a *case*.
//! The copy survives a recall. It ends when the case is closed or expires, when its author is erased, and when retention deletes the message.
//!
//! | name of the record in [`Table::REPORTS`] | value | an erasure of this user removes it |
//! | --- | --- | --- |
//! | the id of the case | [`Evidence`] | the author |
//! | that id, `/`, and the hash of the reporter | [`Report`] | the reporter |

use crate::{
    log::{Amend, Concerned, FactKey, FactValue, Item, Table},
    model::{ConversationId, Flags, Kind, MessageId, Timestamp, UserId, UserKey, json},
    read::{self, View, records},
    refused::Refused,
    store::Result,
    time::DAY,
};
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};
use std::{collections::BTreeMap, sync::Arc, time::Duration};

/// The name of the webhook event. The field `group` of such an [event](crate::log::Event) has the name of the report's record.
pub const EVENT: &str = "message.reported";
/// A case ends this long after its latest report.
pub const LIFETIME: Duration = DAY.saturating_mul(30);
/// Reports that a user can make at a node in 24 hours.
pub const MAX_PER_DAY: u64 = 50;
/// Longest reason, in characters.
pub const MAX_REASON: usize = 500;
/// A copy has whole edits up to this size, in bytes. Further ones are shortened.
const WHOLE_EDITS: usize = 768 << 10;
/// Characters of the text of a shortened edit.
const SHORTENED: usize = 500;
/// Follows the id of a case in the names of its reports.
const SEPARATOR: char = '/';
/// Follows [`SEPARATOR`] in ASCII, so it sorts after the names of all reports of a case.
const AFTER_REPORTS: char = '0';

/// The copy of a message.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Evidence {
    /// The id of the message.
    pub id: MessageId,
    /// The kind of its conversation.
    pub kind: Kind,
    /// Its sender.
    pub from: Arc<str>,
    /// Its receiver.
    pub to: Arc<str>,
    /// Its class.
    pub class: Arc<str>,
    /// When a node accepted it.
    pub at: Timestamp,
    /// The content with which it was sent.
    pub content: String,
    /// The texts that its sender has chosen for notifications, by their names in the server API.
    pub push: BTreeMap<String, String>,
    /// Its later contents, oldest first.
    pub edits: Vec<Edit>,
}

/// A later content of a message.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Edit {
    /// When it was made.
    pub at: Timestamp,
    /// The content.
    pub content: String,
    /// Whether `content` has only the beginning of the text.
    pub is_shortened: bool,
}

impl Edit {
    /// The size of its content in a record, in bytes.
    fn size(&self) -> usize {
        Value::from(&*self.content).to_string().len()
    }

    /// Keeps the first words that readers see. Neither other fields nor invisible characters can push them out.
    fn shorten(&mut self) {
        let fields = json::parse(&self.content).unwrap_or_default();
        let is_blank = |c: char| !c.is_alphanumeric() && !c.is_ascii_graphic();
        let words = fields["content"]
            .as_str()
            .unwrap_or(&self.content)
            .split(is_blank)
            .filter(|word| !word.is_empty());
        let text: String = words.collect::<Vec<_>>().join(" ").chars().take(SHORTENED).collect();
        (self.content, self.is_shortened) = (json!({ "content": text }).to_string(), true);
    }
}

/// Adds the `current` edits of a message to those that an earlier copy has `kept`. No edit is ever left out.
fn add_edits(mut kept: Vec<Edit>, mut current: Vec<Edit>) -> Vec<Edit> {
    current.retain(|edit| kept.iter().all(|known| known.at != edit.at));
    current.sort_by_key(|edit| edit.at);
    let newest = current.pop();

    // Space goes first to what this reporter sees, then to what earlier ones have seen, and then to the rest.
    kept.reverse();
    let mut all: Vec<_> = newest.into_iter().chain(kept).chain(current.into_iter().rev()).collect();
    let mut bytes = 0;
    for edit in all.iter_mut().filter(|edit| !edit.is_shortened) {
        match edit.size() {
            size if bytes == 0 || bytes + size <= WHOLE_EDITS || size <= SHORTENED => bytes += size,
            _ => edit.shorten(),
        }
    }
    all.sort_by_key(|edit| edit.at);
    all
}

/// One user's report.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Report {
    /// The id of the reporter.
    pub by: Arc<str>,
    /// What the reporter has written. Can be empty.
    pub reason: Arc<str>,
    /// When it was made.
    pub at: Timestamp,
}

impl Report {
    /// Whether its reporter was erased since. Its record is deleted a little later.
    fn is_erased(&self, view: View<'_>, app: &str) -> Result<bool> {
        Ok(view.store.erasure(UserId::in_app(app, &self.by))? >= Some(self.at))
    }
}

/// A message and its reports.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Case {
    /// Its id. Ids sort from the newest message to the oldest.
    pub id: Arc<str>,
    /// The message.
    pub evidence: Evidence,
    /// The reports, oldest first.
    pub reports: Vec<Report>,
}

/// What a new report stores.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Filed {
    /// The name of its record.
    pub name: Arc<str>,
    /// The id of the message's sender.
    pub author: Arc<str>,
    /// The facts, in the order in which they are written.
    pub facts: Vec<(FactKey, Option<FactValue>)>,
    /// Their size in bytes.
    pub bytes: usize,
}

fn key(app: &str, name: &str) -> FactKey {
    FactKey::Record(Table::REPORTS, UserKey::of_app(app), name.into())
}

/// The bits of the message's id are inverted, so that the newest messages sort first. The conversation tells messages with one id apart.
fn case_id(about: &Concerned) -> String {
    format!("{:032x}{:016x}", !about.message.0, about.conversation.0 >> 64)
}

fn report_name(case: &str, by: &UserKey) -> String {
    format!("{case}{SEPARATOR}{:016x}", UserId::of(by).short())
}

impl Evidence {
    /// Copies a message, unless it is recalled. `kept` are the edits in an earlier copy.
    fn copy_from(view: View<'_>, item: &Item, kept: Vec<Edit>) -> Result<Option<Self>> {
        let Some(message) = item.message().filter(|message| !message.flags.has(Flags::RECALLED)) else {
            return Ok(None);
        };
        let about = item.concerned();

        let mut edits = Vec::new();
        for amendment in read::amendments(view, about.conversation, about.message)? {
            // Different senders can use the same id. A recall of this message covers only its own amendments.
            if let Some(of) = amendment.amendment().filter(|_| amendment.erased_by() == item.erased_by())
                && let Amend::Edit(content) = &of.change
            {
                edits.push(Edit { at: of.at, content: content.text(), is_shortened: false });
            }
        }

        Ok(Some(Self {
            id: about.message,
            kind: message.kind,
            from: message.from.id().into(),
            to: message.to.clone(),
            class: message.class.clone(),
            at: message.at,
            content: message.content.text().to_string(),
            push: message.push_texts().map(|(name, text)| (name.into(), text.into())).collect(),
            edits: add_edits(kept, edits),
        }))
    }

    /// Whether an erasure or retention has removed the message. A node that merely lacks it so far does not count.
    fn has_ended(&self, view: View<'_>, app: &str) -> Result<bool> {
        if view.store.erasure(UserId::in_app(app, &self.from))? >= Some(self.at) {
            return Ok(true);
        }
        let conversation = ConversationId::of(self.kind, app, &self.from, &self.to);
        Ok(self.at <= read::expired_until(view)?
            && read::message(view, conversation, self.id, |_| true)?.is_none())
    }

    /// Its fields for back ends and the console, with the names of the server API.
    #[must_use]
    pub fn json(&self) -> Value {
        let edits = self.edits.iter().map(|edit| {
            let mut fields = json!({ "time": edit.at.millis(), "content": edit.content });
            if edit.is_shortened {
                fields["isShortened"] = true.into();
            }
            fields
        });
        let mut fields = json!({
            "messageUID": self.id.to_string(),
            "conversationType": self.kind.number(),
            "fromUserId": self.from,
            "targetId": self.to,
            "objectName": self.class,
            "sentTime": self.at.millis(),
            "content": self.content,
            "edits": edits.collect::<Vec<_>>(),
        });
        self.push.iter().for_each(|(name, text)| fields[name] = text.as_str().into());
        fields
    }
}

/// Decides what a report of `item` stores. The caller has made sure that `by` sees the message.
///
/// # Errors
/// If the message is the user's own or was recalled, or the store cannot be read.
pub fn file(
    view: View<'_>,
    by: &UserKey,
    item: &Item,
    reason: Arc<str>,
    now: Timestamp,
) -> Result<Filed, Refused> {
    let about = item.concerned();
    if about.user == UserId::of(by) {
        return Err(Refused::NotAllowed("users cannot report their own messages"));
    }

    let case = case_id(about);
    let earlier = records::get::<Evidence>(view, Table::REPORTS, &UserKey::of_app(by.app()), &case)?;
    let kept = earlier.as_ref().map(|earlier| earlier.edits.clone()).unwrap_or_default();
    let evidence = Evidence::copy_from(view, item, kept)?.ok_or(Refused::NoMessage)?;
    let name: Arc<str> = report_name(&case, by).into();
    let report = Report { by: by.id().into(), reason, at: now };

    let mut records = Vec::new();
    if earlier.as_ref() != Some(&evidence) {
        records.push((&*case, serde_json::to_string(&evidence), &evidence.from));
    }
    records.push((&name, serde_json::to_string(&report), &report.by));

    let mut filed = Filed { name: name.clone(), author: evidence.from.clone(), facts: Vec::new(), bytes: 0 };
    for (name, json, person) in records {
        let json = json.map_err(|_| Refused::Failed)?;
        filed.bytes += json.len();
        let value = FactValue::Attribute { value: json.into(), by: person.clone(), auto_delete: false };
        filed.facts.push((key(by.app(), name), Some(value)));
    }
    Ok(filed)
}

/// The case with this id, unless it has ended.
fn case(view: View<'_>, app: &str, id: &str, now: Timestamp) -> Result<Option<Case>> {
    let owner = UserKey::of_app(app);
    let Some(evidence) = records::get::<Evidence>(view, Table::REPORTS, &owner, id)? else { return Ok(None) };

    let facts = records::facts(view, Table::REPORTS, &owner, &format!("{id}{SEPARATOR}"))?;
    let mut reports = Vec::new();
    for report in facts.iter().filter_map(|(_, fact)| records::value::<Report>(fact)) {
        if !report.is_erased(view, app)? {
            reports.push(report);
        }
    }
    reports.sort_by_key(|report| report.at);

    let is_current = reports.last().is_some_and(|latest| now.since(latest.at) < LIFETIME);
    Ok((is_current && !evidence.has_ended(view, app)?).then(|| Case { id: id.into(), evidence, reports }))
}

/// The report with this name and its message, unless they have ended.
///
/// # Errors
/// If the store cannot be read.
pub fn find(view: View<'_>, app: &str, name: &str) -> Result<Option<(Report, Evidence)>> {
    let owner = UserKey::of_app(app);
    let report = records::get::<Report>(view, Table::REPORTS, &owner, name)?;
    let evidence = records::get::<Evidence>(view, Table::REPORTS, &owner, case_of(name))?;
    match report.zip(evidence) {
        Some((report, evidence)) if !evidence.has_ended(view, app)? && !report.is_erased(view, app)? => {
            Ok(Some((report, evidence)))
        }
        _ => Ok(None),
    }
}

/// The reports that a user has made and that are still stored, each with its message.
///
/// # Errors
/// If the store cannot be read.
pub fn made_by(view: View<'_>, user: &UserKey) -> Result<Vec<(Report, Evidence)>> {
    let mut made = Vec::new();
    let mut after: Option<Next> = None;
    loop {
        let position = after.as_ref().map(|last| (&last.app, &*last.id));
        // Only the id of the case is used, so the time does not matter.
        let Some(next) = next(view, Some(user.app()), position, Timestamp::ZERO)? else { return Ok(made) };
        made.extend(find(view, user.app(), &report_name(&next.id, user))?);
        after = Some(next);
    }
}

/// The id of the case to which a record belongs.
#[must_use]
pub fn case_of(name: &str) -> &str {
    name.split(SEPARATOR).next().unwrap_or(name)
}

/// A case that has records.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Next {
    /// Its app.
    pub app: UserKey,
    /// Its id.
    pub id: Arc<str>,
    /// When the first of its records was written.
    pub written: Timestamp,
    /// `None` if it has ended.
    pub case: Option<Case>,
}

/// The case that follows the one with the app and id `after`. With `app`, only the cases of that app count.
///
/// # Errors
/// If the store cannot be read.
pub fn next(
    view: View<'_>,
    app: Option<&str>,
    after: Option<(&UserKey, &str)>,
    now: Timestamp,
) -> Result<Option<Next>> {
    let after = after.map(|(owner, id)| (owner, format!("{id}{AFTER_REPORTS}")));
    let after = after.as_ref().map(|(owner, name)| (*owner, name.as_str()));
    let found = records::page::<serde::de::IgnoredAny>(view, Table::REPORTS, app, after, 1)?.pop();
    let Some(record) = found else { return Ok(None) };

    let id: Arc<str> = case_of(&record.name).into();
    let case = case(view, record.owner.app(), &id, now)?;
    Ok(Some(Next { app: record.owner, id, written: record.at, case }))
}

/// The keys of all records of a case.
///
/// # Errors
/// If the store cannot be read.
pub fn keys(view: View<'_>, app: &str, id: &str) -> Result<Vec<FactKey>> {
    let reports = records::facts(view, Table::REPORTS, &UserKey::of_app(app), &format!("{id}{SEPARATOR}"))?;
    let mut keys: Vec<_> = reports.iter().map(|(name, _)| key(app, name)).collect();
    if view.store.fact(&key(app, id))?.is_some_and(|fact| fact.value.is_some()) {
        keys.push(key(app, id));
    }
    Ok(keys)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{
        read::Position,
        store::{
            Batch, Indexer, MemoryStore, Store as _,
            conformance::{Author, user},
        },
    };

    /// A store with one message of eve.
    struct Scene {
        store: MemoryStore,
        end: Position,
        node: Author,
        message: Arc<Item>,
    }

    impl Scene {
        fn new() -> Self {
            let mut node = Author::new(1);
            let message = node.message("eve", Kind::Group, "club", 1_000, "abuse");
            let store = MemoryStore::new(Indexer::default());
            let mut scene = Self { store, end: Position::default(), node, message: message.clone() };
            scene.append(message);
            scene
        }

        fn view(&self) -> View<'_> {
            View { store: &self.store, end: &self.end }
        }

        fn append(&mut self, item: Arc<Item>) {
            let state = self.store.append(&Batch { items: vec![item], ..Batch::default() }).unwrap().state;
            self.end = Position { seq: state.seq, vector: state.vector.into() };
        }

        fn set(&mut self, key: FactKey, at: Timestamp, value: Option<FactValue>) {
            let fact = self.node.fact(key, at.millis(), value);
            self.append(fact);
        }

        fn report(&mut self, by: &str, at: Timestamp) {
            let filed = file(self.view(), &user(by), &self.message, "insult".into(), at).unwrap();
            filed.facts.into_iter().for_each(|(key, value)| self.set(key, at, value));
        }

        fn reporters(&self, now: Timestamp) -> Vec<String> {
            let case = next(self.view(), Some("app"), None, now).unwrap().unwrap().case;
            case.iter().flat_map(|case| &case.reports).map(|report| report.by.to_string()).collect()
        }
    }

    const FIRST: Timestamp = Timestamp::from_millis(2_000);

    #[test]
    fn a_case_ends_30_days_after_its_latest_report() {
        let mut scene = Scene::new();
        scene.report("bo", FIRST);
        assert_eq!(scene.reporters(FIRST.plus(DAY * 29)), ["bo"]);
        assert_eq!(scene.reporters(FIRST.plus(DAY * 30)), [""; 0]);

        scene.report("cy", FIRST.plus(DAY * 10));
        assert_eq!(scene.reporters(FIRST.plus(DAY * 39)), ["bo", "cy"]);
        assert_eq!(scene.reporters(FIRST.plus(DAY * 40)), [""; 0]);
    }

    #[test]
    fn the_report_of_an_erased_user_is_hidden_before_its_record_is_deleted() {
        let mut scene = Scene::new();
        scene.report("bo", FIRST);
        scene.report("cy", FIRST);
        assert_eq!(made_by(scene.view(), &user("bo")).unwrap().len(), 1);

        let later = FIRST.plus(DAY);
        scene.set(FactKey::erasure(UserId::of(&user("bo"))), later, Some(FactValue::Text("true".into())));

        assert_eq!(scene.reporters(later), ["cy"]);
        assert_eq!(made_by(scene.view(), &user("bo")).unwrap(), []);
    }

    fn padded(at: u64) -> Edit {
        let (padding, invisible) = ("x".repeat(100_000), "\u{200b}".repeat(600));
        let content = format!(r#"{{"a":"{padding}","content":"{invisible}text {at}"}}"#);
        Edit { at: Timestamp(at), content, is_shortened: false }
    }

    fn whole(edits: &[Edit]) -> Vec<u64> {
        edits.iter().filter(|edit| !edit.is_shortened).map(|edit| edit.at.0).collect()
    }

    #[test]
    fn padding_pushes_no_edit_out_of_a_copy() {
        let first = add_edits(Vec::new(), (0..10).map(padded).collect());
        assert_eq!(whole(&first), [3, 4, 5, 6, 7, 8, 9]);

        let second = add_edits(first, (0..200).map(padded).collect());
        assert_eq!(whole(&second), [4, 5, 6, 7, 8, 9, 199]);
        assert!((0..200).all(|at| second[at].content.contains(&format!("text {at}\""))));
        assert!(serde_json::to_string(&second).unwrap().len() < 800_000);
    }
}
