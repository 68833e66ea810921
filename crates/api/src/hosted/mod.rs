//! Server API endpoints for profiles, friends and hosted groups. The rules are in [`hongyan_core::contacts`].
//!
//! *Contacts* is the common name of these three functions, which each app can turn on or off.

pub(crate) mod friends;
pub(crate) mod groups;
pub(crate) mod members;
pub(crate) mod profiles;
pub(crate) mod roles;

use crate::context::Context;
use hongyan_api_framework::{
    call::{Outcome, parameters},
    error::{ApiError, Code},
    parameter::{Number, Parameter, Schema, Text},
    params::Params,
    reply::Fields,
};
use hongyan_core::{
    contacts::{Plan, Rules, Why, paging::Wanted},
    model::UserKey,
    read::View,
    replica::Refused,
    store::ScanOrder,
};
use hongyan_hub::{ActionError, Initiator};
use serde_json::Value;
use std::{collections::HashSet, sync::Arc};

/// Longest JSON object in a parameter, in characters. It is generous, because one character of a value can
/// take twelve as an escape, such as `\ud83d\ude00`.
const MAX_JSON: usize = 100_000;

/// A JSON object in a text.
type Json = Text<MAX_JSON>;

/// The text of an optional parameter. Empty if it is missing.
fn text<const MAX: usize>(text: Option<&Text<MAX>>) -> &str {
    text.map_or("", |text| &text.0)
}

/// At most `MAX` ids with commas between them, without duplicates. The items of a JSON list are not split.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Ids<const MAX: usize>(Vec<UserKey>);

impl<const MAX: usize> Parameter for Ids<MAX> {
    fn schema() -> Schema {
        Schema::Joined(MAX)
    }

    fn find(params: &Params<'_>, app: &str, name: &str) -> Result<Option<Self>, ApiError> {
        let items = params.list(name, MAX)?;
        let mut ids: Vec<&str> = if params.is_list(name) {
            items.iter().map(|item| &**item).collect()
        } else {
            items.iter().flat_map(|item| item.split(',')).map(str::trim).collect()
        };

        let mut seen = HashSet::new();
        ids.retain(|id| !id.is_empty() && seen.insert(*id));
        if ids.is_empty() {
            return Ok(None);
        }
        if ids.len() > MAX {
            return Err(ApiError::parameter(name, format!("has {} ids, the limit is {MAX}", ids.len())));
        }

        let keys = ids.iter().map(|id| UserKey::new(app, id).map_err(|why| ApiError::bad_id(name, why)));
        Ok(Some(Self(keys.collect::<Result<_, _>>()?)))
    }
}

parameters! {
    /// Which page of a list is wanted.
    pub(crate) Paging {
        /// `pageToken` of the previous page. Default: the first page. The last page has an empty one.
        token: Option<Text<1_024>> = "pageToken",
        /// Rows per page. Default: 50.
        size: Option<Number<0, 1_000>> = "size",
        /// 0: oldest first. 1: newest first. Default: 0, but 1 for the calls `entrust/*`.
        newest_first: Option<bool> = "order",
    }
}

impl Paging {
    /// The wanted page of a list of groups or members, which begins with the newest row by default.
    fn of_groups(&self) -> Result<Wanted, Refused> {
        Self { newest_first: self.newest_first.or(Some(true)), ..self.clone() }.wanted()
    }

    fn wanted(&self) -> Result<Wanted, Refused> {
        let size = self.size.map(|size| size.0 as usize).filter(|size| *size > 0);
        let order =
            if self.newest_first == Some(true) { ScanOrder::Descending } else { ScanOrder::Ascending };
        Wanted::new(text(self.token.as_ref()), size.unwrap_or(50), order)
    }
}

/// The fields that each page of a list with a known length has.
fn counted_page(total: usize, next_token: Option<String>) -> Fields {
    Fields::none().with("totalCount", total).with("pageToken", next_token.unwrap_or_default())
}

/// The fields of a response that is one object.
fn fields(pairs: impl IntoIterator<Item = (&'static str, Value)>) -> Fields {
    pairs.into_iter().fold(Fields::none(), |all, (name, value)| all.with(name, value))
}

impl Context {
    /// The rules of the app. Fails like an unknown call while the functions are off.
    fn contact_rules(&self) -> Result<Rules, ApiError> {
        let mode = self.options.contacts;
        if !self.app.contacts.is_on(mode) {
            let hint = "this app has not turned on profiles, friends and hosted groups. Set \
                contacts.enabled of the app to true.";
            return Err(ApiError::new(Code::NotFound, hint));
        }
        Ok(self.app.contact_rules(mode))
    }

    /// Reads the store with the app's rules of contacts. Fails while contacts are off.
    async fn read_contacts<T: Send + 'static>(
        &self,
        read: impl FnOnce(View<'_>, &Rules) -> Result<T, Refused> + Send + 'static,
    ) -> Result<T, ApiError> {
        let rules = self.contact_rules()?;
        Ok(self.hub.read(move |view| Ok(read(view, &rules))).await??)
    }

    /// Makes a change of the users or groups in `concerned`, and returns its result.
    ///
    /// `change` checks the rules, and collects its writes in a [`Plan`]. It runs again if the node is busy.
    async fn change_with<T: Send + 'static>(
        &self,
        concerned: Vec<UserKey>,
        change: impl Fn(&mut Plan<'_>) -> Result<T, Refused> + Send + Sync + 'static,
    ) -> Result<T, ApiError> {
        let initiator = Initiator::back_end(&self.app.key, self.contact_rules()?);
        let change = Arc::new(change);
        let attempt = || async {
            let change = change.clone();
            self.hub
                .change_contacts(&initiator, concerned.clone(), move |plan| change(plan))
                .await
                .map_err(ActionError::from)
        };
        Ok(self.retry(attempt).await?)
    }

    /// Like [`Self::change_with`], for a change of one user or group whose response has no fields.
    async fn change(
        &self,
        concerned: UserKey,
        change: impl Fn(&mut Plan<'_>) -> Result<(), Refused> + Send + Sync + 'static,
    ) -> Outcome {
        self.change_with(vec![concerned], change).await.map(|()| Fields::none())
    }
}

/// An optional text of at most `MAX` characters. Unlike with `Option`, an empty one differs from a missing
/// one.
///
/// `OF_GROUP` says whether the text belongs to a group or to a user. RongCloud has a different error code for
/// each if the text is too long.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Clearable<const MAX: usize, const OF_GROUP: bool = true>(Option<Arc<str>>);

impl<const MAX: usize, const OF_GROUP: bool> Parameter for Clearable<MAX, OF_GROUP> {
    const REQUIRED: bool = false;

    fn schema() -> Schema {
        Schema::Characters(MAX)
    }

    fn find(params: &Params<'_>, _app: &str, name: &str) -> Result<Option<Self>, ApiError> {
        let text = params.document(name)?.map(Arc::<str>::from);
        if text.as_ref().is_some_and(|text| text.chars().count() > MAX) {
            let why = if OF_GROUP { Why::GroupTextTooLong } else { Why::TooLong };
            return Err(why.because(format!("{name} exceeds {MAX} characters")).into());
        }
        Ok(Some(Self(text.or_else(|| params.is_empty_text(name).then(Arc::default)))))
    }
}
