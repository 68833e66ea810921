//! Finds the links of uploaded files, which no mask touches.
//!
//! Only configured addresses and those of the local machine count. The address in a request does not, because
//! a client can choose it.

use hongyan_config::BaseUrl;
use hongyan_interfaces::files::{FileId, PREFIX};
use std::ops::Range;

/// The most bytes of a link before [`PREFIX`].
const MAX_BASE_BYTES: usize = 512;
const LOCAL_HOSTS: [&str; 2] = ["localhost", "127.0.0.1"];

pub(super) struct OwnFiles {
    /// In lower case, like a folded text.
    bases: Vec<BaseUrl>,
}

impl OwnFiles {
    /// `bases`: the public addresses with which the links begin. Empty ones are ignored.
    pub fn new(bases: &[&str]) -> Self {
        Self { bases: bases.iter().filter_map(|base| BaseUrl::parse(&base.to_ascii_lowercase())).collect() }
    }

    /// The links in a folded text, in their order. Each ends with its id.
    pub fn links(&self, folded: &str) -> Vec<Range<usize>> {
        folded.match_indices(PREFIX).filter_map(|(at, _)| self.link_around(folded, at)).collect()
    }

    fn link_around(&self, folded: &str, prefix_at: usize) -> Option<Range<usize>> {
        let id = folded[prefix_at + PREFIX.len()..].split(|c: char| !c.is_ascii_hexdigit()).next()?;
        id.parse::<FileId>().ok()?;

        let earliest = folded.ceil_char_boundary(prefix_at.saturating_sub(MAX_BASE_BYTES));
        let (before, _) = folded[earliest..prefix_at].rsplit_once("://")?;
        let start = earliest + before.rfind("http")?;
        let base = BaseUrl::parse(&folded[start..prefix_at])?;

        let is_local = base.path().is_empty() && LOCAL_HOSTS.contains(&base.host().split(':').next()?);
        (is_local || self.bases.contains(&base)).then_some(start..prefix_at + PREFIX.len() + id.len())
    }
}
