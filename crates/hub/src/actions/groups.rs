//! Names and mutes groups of any kind, and removes their texts.
//!
//! After a change of a hosted group, its members get a hint.

use crate::{ActionError, Hub, Initiator};
use hongyan_core::{
    contacts::groups::{Edit, Group, TextField},
    discussion::Requests,
    log::{FactKey, FactValue, GroupKey, GroupSetting, Hint, MemberSetting, RecallMarks},
    model::{Flags, Message, MessageId, Origin, Timestamp, UserKey},
    read::{self, View},
    replica::Request,
    store::{ScanOrder, StoreError},
};
use std::sync::Arc;

/// Rows of a history that are read at a time.
const ROWS_PER_PAGE: usize = 1_000;

impl Hub {
    /// Renames a group without a notice or an event.
    pub async fn rename_group(&self, group: &GroupKey, name: Arc<str>) -> Result<(), ActionError> {
        let key = FactKey::Group(GroupSetting::Name, group.clone());
        self.set(vec![(key, Some(FactValue::Text(name)))]).await?;

        if self.is_hosted(group).await? {
            self.hint_groups(vec![group.clone()]).await;
        }
        Ok(())
    }

    pub(super) async fn is_hosted(&self, group: &GroupKey) -> Result<bool, StoreError> {
        let group = group.clone();
        Ok(self.read(move |view| Group::read(view, &group)).await?.is_some())
    }

    /// Gives a group this name if it has none.
    pub async fn name_group(&self, group: &GroupKey, name: Arc<str>) -> Result<(), ActionError> {
        let key = group.clone();
        if self.read(move |view| read::group_name(view, &key)).await?.is_none() {
            self.rename_group(group, name).await?;
        }
        Ok(())
    }

    /// Sets or removes a user's own name for a group.
    pub async fn set_group_remark(
        &self,
        group: GroupKey,
        user: &UserKey,
        remark: Option<Arc<str>>,
    ) -> Result<(), ActionError> {
        let key = FactKey::Member(MemberSetting::Remark, group.clone(), user.id().into());
        self.set(vec![(key, remark.map(FactValue::Text))]).await?;

        if self.is_hosted(&group).await? {
            self.hint(user, &Hint::Group(group.key.id().into())).await;
        }
        Ok(())
    }

    /// Creates a chatroom because a user joins it.
    pub async fn open_room(&self, user: &UserKey, room: &GroupKey) -> Result<(), ActionError> {
        let key = FactKey::Group(GroupSetting::Created, room.clone());
        let requests = self.requests_to_set(vec![(key, Some(FactValue::Time(self.now())))]).await?;

        let in_name_of_user = requests.into_iter().map(|(_, request)| (user.clone(), request));
        Ok(self.write(in_name_of_user.collect()).await?)
    }

    /// Mutes groups for all members but the exempt ones.
    pub async fn mute_groups(&self, groups: Vec<GroupKey>) -> Result<(), ActionError> {
        self.set_muted_since(groups, Some(self.now())).await
    }

    /// Ends the mutes of whole groups. Those of single members stay.
    pub async fn unmute_groups(&self, groups: Vec<GroupKey>) -> Result<(), ActionError> {
        self.set_muted_since(groups, None).await
    }

    async fn set_muted_since(
        &self,
        groups: Vec<GroupKey>,
        since: Option<Timestamp>,
    ) -> Result<(), ActionError> {
        let fact = |group| (FactKey::Group(GroupSetting::Muted, group), since.map(FactValue::Time));
        self.set(groups.into_iter().map(fact).collect()).await
    }

    /// Removes the introduction, the announcement and the picture of a hosted group, and recalls the notices
    /// of all its announcements.
    pub async fn clear_texts(&self, initiator: &Initiator, group: &GroupKey) -> Result<(), ActionError> {
        let edit = Edit { texts: TextField::ALL.map(|field| (field, "".into())).into(), ..Edit::default() };
        let key = group.clone();
        self.change_contacts(initiator, vec![group.key.clone()], move |plan| plan.edit_group(&key, &edit))
            .await?;

        let mut next = Some(MessageId::MAX);
        while let Some(upto) = next {
            let key = group.clone();
            let page = self.read(move |view| recalls_of_announcements(view, &key, upto)).await?;
            self.write(page.recalls).await?;
            next = page.next;
        }
        Ok(())
    }
}

/// The recalls for one page of a group's history.
struct Page {
    recalls: Requests,
    /// The id at which the next, older page ends. `None` after the last page.
    next: Option<MessageId>,
}

/// Finds the announcements among the newest [`ROWS_PER_PAGE`] messages up to the id `upto`.
fn recalls_of_announcements(view: View<'_>, group: &GroupKey, upto: MessageId) -> Result<Page, StoreError> {
    let rows = view.store.messages(
        group.conversation(),
        MessageId(0)..=upto,
        ScanOrder::Descending,
        view.end.seq,
        ROWS_PER_PAGE,
    )?;
    // A notice of the server has only the flag `STORED`, so the items of ordinary messages need not be read.
    let notices: Vec<_> =
        rows.iter().filter(|(_, row)| row.flags == Flags::STORED).map(|(_, row)| row.seq).collect();

    let marks = RecallMarks { admin: true, delete: true, keeps_last: false };
    let mut recalls = Vec::new();
    view.each_item(&notices, |item| {
        let Some(message) = item.message().filter(|message| is_announcement(message)) else { return };
        let id = item.concerned().message;
        let recall =
            Request::Recall { kind: message.kind, to: message.to.clone(), id, extra: "".into(), marks };
        recalls.push((message.from.clone(), recall));
    })?;

    let next = match rows.last() {
        Some((oldest, _)) if rows.len() == ROWS_PER_PAGE => oldest.0.checked_sub(1).map(MessageId),
        _ => None,
    };
    Ok(Page { recalls, next })
}

/// Whether this is the server's notice of a new announcement.
fn is_announcement(message: &Message) -> bool {
    message.origin() == Some(Origin::Server)
        && serde_json::from_slice(message.content.json())
            .is_ok_and(|content: serde_json::Value| content["operation"] == "Bulletin")
}
