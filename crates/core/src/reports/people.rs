//! Reports of people: a user's complaint about another user. Each report has its own *copy* of the person's
//! name, picture and profile. If the same reporter reports the person again, the copy keeps the first and the
//! latest appearance.
//!
//! A report of an id that nobody has is stored and charged like any other, so the reporter cannot tell which
//! ids exist. Administrators and back ends do not see it.
//!
//! All reports of one person form a *case*. A reporter is *charged* the bytes of a report, which count
//! against the reporter's daily limit.
//!
//! A report writes three records of the app: the list of the reporter's open cases, the copy, and the report
//! itself.

use super::{Filed, Report, SEPARATOR, case_of, current_reports, report_name};
use crate::{
    contacts::{Rules, profiles::Details},
    log::Table,
    model::{Timestamp, UserId, UserKey},
    read::{
        self, View,
        acquaintances::{self, Observer, Tie},
        records,
    },
    refused::Refused,
    store::Result,
};
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};
use std::sync::Arc;

/// The name of the webhook event. The field `group` of such an [event](crate::log::Event) has the name of the
/// report's record.
pub const EVENT: &str = "user.reported";
/// Begins the id of each case. It sorts after the ids of all cases of messages.
pub const PREFIX: &str = "person-";
/// Maximum number of people about whom one user can have an open report, so that nobody fills the
/// administrators' list alone.
pub const MAX_OPEN: usize = 25;
/// Begins the name of the record that lists the cases of one reporter.
const REPORTER_PREFIX: &str = "reporter-";
/// Each report is charged as at least this many bytes. Its true size would tell the reporter whether the
/// person has a name.
const CHARGED_BYTES: usize = 16 << 10;

/// How a person appeared to a reporter.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Appearance {
    /// The name. Can be empty.
    pub name: Arc<str>,
    /// The URL of the picture. Can be empty.
    pub portrait: Arc<str>,
    /// The profile, if there was one that the reporter could see.
    pub profile: Option<Details>,
}

impl Appearance {
    /// Its fields for back ends and the console, with the names of the server API.
    #[must_use]
    pub fn json(&self) -> Value {
        let mut fields = json!({ "name": self.name, "portraitUri": self.portrait });
        if let Some(profile) = &self.profile {
            fields["profile"] = profile.json();
        }
        fields
    }
}

/// The copy that belongs to one user's report.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Portrayal {
    /// The id of the person.
    pub user: Arc<str>,
    /// Whether anybody had this id.
    pub exists: bool,
    /// The person at the time of the report.
    pub latest: Appearance,
    /// The person at the time of the reporter's first report, if that was different.
    pub first: Option<Appearance>,
}

impl Portrayal {
    /// Copies a person. `earlier` belongs to an earlier report by the same user.
    fn read(
        view: View<'_>,
        rules: Option<&Rules>,
        by: &UserKey,
        person: &UserKey,
        earlier: Option<Self>,
    ) -> Result<Self> {
        let known = read::profile(view, person)?;
        let profile = match rules {
            Some(rules) => Details::visible(view, rules, person, by)?.filter(|details| !details.is_empty()),
            None => None,
        };
        // A back end can write for somebody whom it has never registered. So a person also exists if the
        // reporter knows the person from a chat or a group.
        let observer =
            Observer { user: by.clone(), rights: Arc::default(), friends_only: false, rooms: Vec::new() };
        let is_acquainted =
            acquaintances::ties(view, &observer, std::slice::from_ref(person))? != [Tie::None];
        let exists = is_acquainted || known.registered.is_some() || !known.name.is_empty();

        let latest = Appearance { name: known.name, portrait: known.portrait, profile };
        // Keep the oldest appearance that this reporter has reported, if the person has changed it since.
        let oldest = earlier.filter(|copy| copy.exists).map(|copy| copy.first.unwrap_or(copy.latest));
        let first = oldest.filter(|first| *first != latest);
        Ok(Self { user: person.id().into(), exists, latest, first })
    }

    /// The id of the person, and the fields of the latest appearance.
    #[must_use]
    pub fn json(&self) -> Value {
        let mut fields = self.latest.json();
        fields["userId"] = json!(self.user);
        fields
    }

    /// Its appearances, newest first.
    pub fn appearances(&self) -> impl Iterator<Item = &Appearance> {
        std::iter::once(&self.latest).chain(&self.first)
    }
}

/// A report with its copy.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct PersonReport {
    /// The report.
    pub report: Report,
    /// The copy.
    pub copy: Portrayal,
}

/// A person and the reports of that person.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct PersonCase {
    /// Its id.
    pub id: Arc<str>,
    /// The id of the person.
    pub user: Arc<str>,
    /// The reports, oldest first.
    pub reports: Vec<PersonReport>,
}

impl PersonCase {
    /// Whether administrators see it. They do not if nobody has the reported id.
    #[must_use]
    pub fn is_shown(&self) -> bool {
        self.reports.iter().any(|report| report.copy.exists)
    }

    /// The URLs of the pictures in its copies. One can occur several times.
    pub fn pictures(&self) -> impl Iterator<Item = &str> {
        let appearances = self.reports.iter().flat_map(|report| report.copy.appearances());
        appearances.map(|appearance| &*appearance.portrait).filter(|url| !url.is_empty())
    }
}

/// The id of the case about a person.
#[must_use]
pub fn case_id(person: &UserKey) -> String {
    format!("{PREFIX}{:032x}", UserId::of(person).0)
}

fn copy_name(report: &str) -> String {
    format!("{report}{SEPARATOR}copy")
}

fn list_name(reporter: &UserKey) -> String {
    format!("{REPORTER_PREFIX}{:032x}", UserId::of(reporter).0)
}

/// Whether the record with this name lists the cases of a reporter.
pub(super) fn is_reporter_list(name: &str) -> bool {
    name.starts_with(REPORTER_PREFIX)
}

/// Decides what a report of `person` stores. `rules` are those of the app's contacts, if it has any.
///
/// # Errors
/// If the person is the reporter, the reporter has too many open reports, or the store cannot be read.
pub fn file(
    view: View<'_>,
    rules: Option<&Rules>,
    by: &UserKey,
    person: &UserKey,
    reason: Arc<str>,
    now: Timestamp,
) -> Result<Filed, Refused> {
    if person == by {
        return Err(Refused::NotAllowed("users cannot report themselves"));
    }

    let case = case_id(person);
    let mut open = open_cases(view, by, now)?;
    if !open.contains(&case) {
        if open.len() >= MAX_OPEN {
            return Err(Refused::Full { what: "open reports of people by one user", max: MAX_OPEN });
        }
        open.push(case.clone());
    }

    let name = report_name(&case, by);
    let earlier = find(view, by.app(), &name)?.map(|earlier| earlier.copy);
    let copy = Portrayal::read(view, rules, by, person, earlier)?;

    let mut filed = Filed {
        name: name.as_str().into(),
        author: person.id().into(),
        event: copy.exists.then_some(EVENT),
        facts: Vec::new(),
        bytes: 0,
    };
    // The last argument of `add` is the user whose erasure removes the record.
    filed.add(by.app(), &list_name(by), &open, by.id())?;
    filed.add(by.app(), &copy_name(&name), &copy, person.id())?;
    filed.add_report(by, reason, now)?;
    filed.bytes = filed.bytes.max(CHARGED_BYTES);
    Ok(filed)
}

/// The cases in which `by` has a report that has neither expired nor been closed.
fn open_cases(view: View<'_>, by: &UserKey, now: Timestamp) -> Result<Vec<String>> {
    let owner = UserKey::of_app(by.app());
    let listed: Vec<String> = records::get(view, Table::REPORTS, &owner, &list_name(by))?.unwrap_or_default();

    let mut open = Vec::new();
    for case in listed {
        let stored = find(view, by.app(), &report_name(&case, by))?;
        if stored.is_some_and(|stored| now.since(stored.report.at) < super::LIFETIME) {
            open.push(case);
        }
    }
    Ok(open)
}

/// The report with this name, unless it was closed, or its reporter or its person was erased.
pub fn find(view: View<'_>, app: &str, name: &str) -> Result<Option<PersonReport>> {
    let owner = UserKey::of_app(app);
    let report = records::get::<Report>(view, Table::REPORTS, &owner, name)?;
    let copy = records::get::<Portrayal>(view, Table::REPORTS, &owner, &copy_name(name))?;
    let Some((report, copy)) = report.zip(copy) else { return Ok(None) };

    // An erasure voids the reports up to its time. Without one, `None` compares as less than any time.
    let is_person_erased = view.store.erasure(UserId::in_app(app, &copy.user))? >= Some(report.at);
    if is_person_erased || report.is_erased(view, app)? {
        return Ok(None);
    }
    Ok(Some(PersonReport { report, copy }))
}

/// The case with this id, if it is open and concerns a person.
pub fn case(view: View<'_>, app: &str, id: &str, now: Timestamp) -> Result<Option<PersonCase>> {
    if !id.starts_with(PREFIX) {
        return Ok(None);
    }

    let mut reports = Vec::new();
    for report in current_reports(view, app, id, now)? {
        let Ok(by) = UserKey::new(app, &report.by) else { continue };
        reports.extend(find(view, app, &report_name(id, &by))?);
    }

    let Some(user) = reports.first().map(|report| report.copy.user.clone()) else { return Ok(None) };
    Ok(Some(PersonCase { id: id.into(), user, reports }))
}

/// The reports of people that a user has made and that are still stored.
pub fn made_by(view: View<'_>, user: &UserKey) -> Result<Vec<PersonReport>> {
    // The reporter's list is not enough: it lacks old reports whose cases other users keep open.
    let owner = UserKey::of_app(user.app());
    let is_of_person = |name: &str| name.starts_with(PREFIX);
    let names = records::names(view, Table::REPORTS, &owner, PREFIX, usize::MAX, is_of_person)?;

    let mut made = Vec::new();
    for name in names {
        // `names` has the reports and copies of all reporters. Keep the name of this user's report in each
        // case.
        if *name == *report_name(case_of(&name), user) {
            made.extend(find(view, user.app(), &name)?);
        }
    }
    Ok(made)
}
