//! The calls of a node, and which of them a path selects.

use super::{call::Call, reply::Format};
use hongyan_http_server::public::is_plain_call;
use std::{borrow::Cow, collections::HashMap};

/// Calls of one dialect that belong together, and their heading in the reference.
pub type Subject = (&'static str, Vec<Call>);

/// Whether a declared path is that of a [plain](crate::plain) call.
#[must_use]
pub fn is_plain(path: &str) -> bool {
    path.starts_with("api/")
}

/// The path of a request for a declared path: `/api/users/put` or `/user/getToken.json`.
#[must_use]
pub fn route(path: &str) -> String {
    if is_plain(path) { format!("/{path}") } else { format!("/{path}.json") }
}

/// All calls of a node.
pub struct Calls {
    /// Those of plain calls come first.
    subjects: Vec<Subject>,
    plain_subjects: usize,
    by_path: HashMap<&'static str, Call>,
}

impl Calls {
    /// The reference lists the subjects in this order, but those of plain calls first.
    ///
    /// # Panics
    /// If two calls have the same path, or the HTTP server would take a plain call for a sub-path.
    #[must_use]
    pub fn new(subjects: Vec<Subject>) -> Self {
        let (mut subjects, compatible): (Vec<_>, Vec<_>) =
            subjects.into_iter().partition(|(_, calls)| calls.iter().any(Call::is_plain));
        let plain_subjects = subjects.len();
        subjects.extend(compatible);

        let mut by_path = HashMap::new();
        for call in subjects.iter().flat_map(|(_, calls)| calls) {
            for path in call.paths {
                assert_eq!(
                    is_plain(path),
                    is_plain_call(&route(path)),
                    "is_plain_call lacks the noun of {path}"
                );
                assert!(by_path.insert(*path, call.clone()).is_none(), "two calls have the path {path}");
            }
        }
        Self { subjects, plain_subjects, by_path }
    }

    /// The subjects of the plain calls, and those of RongCloud's.
    pub(super) fn dialects(&self) -> (&[Subject], &[Subject]) {
        self.subjects.split_at(self.plain_subjects)
    }

    /// All calls, by subject.
    #[must_use]
    pub fn subjects(&self) -> &[Subject] {
        &self.subjects
    }

    /// Finds the call of a path, and the format of its response. Repeated slashes count as one.
    /// Paths are case-sensitive.
    #[must_use]
    pub fn find(&self, path: &str) -> (Format, Option<(&'static str, &Call)>) {
        let path = collapse(path);
        let (name, format) = if path.strip_prefix('/').is_some_and(is_plain) {
            (&*path, Format::Plain)
        } else if let Some(name) = path.strip_suffix(".json") {
            (name, Format::Json)
        } else if let Some(name) = path.strip_suffix(".xml") {
            (name, Format::Xml)
        } else {
            return (Format::Json, None);
        };
        let route = name.strip_prefix('/').and_then(|name| self.by_path.get_key_value(name));
        (format, route.map(|(path, call)| (*path, call)))
    }
}

/// Replaces repeated slashes with one.
fn collapse(path: &str) -> Cow<'_, str> {
    if !path.contains("//") {
        return path.into();
    }
    let mut short = String::with_capacity(path.len());
    for c in path.chars() {
        if c != '/' || !short.ends_with('/') {
            short.push(c);
        }
    }
    short.into()
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{call::call, reply::Fields};

    call! {
        /// Does nothing.
        Nothing("user/getToken", "user/checkOnline") {}
        response: {}
    }

    fn subject() -> Subject {
        ("Users", vec![Call::new(|_: Nothing, _| async { Ok(Fields::none()) })])
    }

    #[test]
    fn paths_need_an_extension_and_may_repeat_slashes() {
        let calls = Calls::new(vec![subject()]);
        let found = |path| {
            let (format, call) = calls.find(path);
            call.map(|_| format)
        };
        for path in ["/user/getToken.json", "//user/getToken.json", "/user///getToken.json"] {
            assert_eq!(found(path), Some(Format::Json), "{path}");
        }
        assert_eq!(found("/user/checkOnline.xml"), Some(Format::Xml));
        for path in [
            "/",
            "",
            "/.json",
            "user/getToken.json",
            "/user/getToken",
            "/user/gettoken.json",
            "/user/getToken.JSON",
            "/user/getToken.json/",
            "/user/getToken.json.json",
            "/user/get%54oken.json",
            "/x/user/getToken.json",
        ] {
            assert_eq!(found(path), None, "{path}");
        }
        assert_eq!(calls.find("/nothing.xml").0, Format::Xml);
    }

    #[test]
    #[should_panic(expected = "two calls have the path user/getToken")]
    fn paths_are_unique() {
        drop(Calls::new(vec![subject(), subject()]));
    }
}
