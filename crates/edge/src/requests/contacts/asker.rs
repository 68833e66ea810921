//! Runs the reads and changes of contacts in the name of a session's user.

use super::{MAX_USERS, Result};
use crate::{protocol::errors::ClientError, requests::fields, session::Session};
use hongyan_core::{
    contacts::{Plan, Rules},
    log::GroupKey,
    model::{Kind, UserKey},
    read::View,
    replica::Refused,
};
use hongyan_hub::Initiator;
use serde_json::json;
use std::sync::Arc;

/// A session that makes a request, with the rules of its app.
pub(crate) struct Asker {
    pub(super) session: Arc<Session>,
    pub(super) rules: Arc<Rules>,
}

impl Asker {
    /// `None` if the session's app has not turned on contacts.
    pub(crate) fn new(session: &Arc<Session>) -> Option<Self> {
        Some(Self {
            rules: Arc::new(session.edge.contact_rules(session.client.user.app())?),
            session: session.clone(),
        })
    }

    /// For changes that need no rules of contacts, such as a mute in a group with a subject.
    pub(crate) fn without_contacts(session: &Arc<Session>) -> Self {
        Self { rules: Arc::default(), session: session.clone() }
    }

    pub(super) fn me(&self) -> &UserKey {
        &self.session.client.user
    }

    pub(super) fn user(&self, field: &str, id: &str) -> Result<UserKey> {
        self.me().sibling(id).map_err(|bad| ClientError::field(field, bad))
    }

    pub(super) fn users(&self, ids: &[Arc<str>]) -> Result<Vec<UserKey>> {
        let mut users = fields::users(&self.session, "users", ids, MAX_USERS)?;
        users.sort_unstable();
        users.dedup();
        Ok(users)
    }

    pub(super) fn group(&self, target: &str) -> Result<GroupKey> {
        Ok(GroupKey::new(Kind::Group, self.user("target", target)?))
    }

    /// Runs a read, which gets the session's user and the rules.
    pub(super) async fn read<T: Send + 'static>(
        &self,
        read: impl FnOnce(View<'_>, &UserKey, &Rules) -> Result<T, Refused> + Send + 'static,
    ) -> Result<T> {
        let me = self.me().clone();
        let rules = self.rules.clone();
        let read = self.session.hub.read(move |view| Ok(read(view, &me, &rules)));
        read.await?.map_err(|why| (&why).into())
    }

    /// Makes a change as the session's user. `concerned` are the other users and the groups that it changes.
    pub(super) async fn change<T: Send + 'static>(
        &self,
        concerned: Vec<UserKey>,
        change: impl FnOnce(&mut Plan<'_>, &UserKey) -> Result<T, Refused> + Send + 'static,
    ) -> Result<T> {
        let me = self.me().clone();
        let initiator = Initiator {
            app: me.app().into(),
            user: Some(me.clone()),
            rules: self.rules.clone(),
            is_silent: false,
        };
        let changed = self.session.hub.change_contacts(&initiator, concerned, move |plan| change(plan, &me));
        changed.await.map_err(|why| (&why).into())
    }

    /// Like [`Self::change_in`], but drops the result, and returns a response without fields.
    pub(super) async fn change_group<T: Send + 'static>(
        &self,
        target: &str,
        change: impl FnOnce(&mut Plan<'_>, &GroupKey, &UserKey) -> Result<T, Refused> + Send + 'static,
    ) -> Result {
        self.change_in(target, change).await?;
        Ok(json!({}))
    }

    /// Changes the group with the id `target`. Waits first while another change by this user would delay the
    /// webhook events of the other members.
    pub(crate) async fn change_in<T: Send + 'static>(
        &self,
        target: &str,
        change: impl FnOnce(&mut Plan<'_>, &GroupKey, &UserKey) -> Result<T, Refused> + Send + 'static,
    ) -> Result<T> {
        let group = self.group(target)?;
        self.session.edge.features.webhooks.wait_for_turn(self.me(), &group).await;
        self.change(vec![group.key.clone()], move |plan, me| change(plan, &group, me)).await
    }
}
