//! Repeats recalls that were lost.
//!
//! A recall blanks its message in the log. The blank copy can reach a node before the recall does. If the
//! recall is then lost with a disk, other nodes and devices would keep the text.
//!
//! A node notices this in two ways: its store notes each blank item that has arrived without a recall
//! ([`lost_recalls`]), or the comparison with a peer shows that the peer has blanked a message
//! ([`repeated_recalls`]). In both cases, it writes a new recall in the name of the message's sender.
//!
//! The value of a note is here the position of a blank item.

use super::{Difference, Lack};
use crate::{
    discussion::Requests,
    log::{Body, Item, Recall, RecallMarks},
    model::UserId,
    read::{self, View},
    replica::Request,
    store::{Change, Note, Result, Seq},
};

/// Recalls that are repeated at a time.
const PAGE: usize = crate::small_in_tests(1_000, 8);

/// The requests that repeat the recalls of the blank items, up to the position `upto`, that have arrived
/// without their recall. Call it after catching up with the peers, which may still have the recall. It
/// deletes the notes that need no recall.
pub fn lost_recalls(view: View<'_>, upto: Seq) -> Result<Requests> {
    let mut requests = Vec::new();
    let mut obsolete = Vec::new();
    for (note, seq) in view.store.notes(Note::awaited_recalls(), PAGE)? {
        if seq > upto {
            continue;
        }
        match recalls_at(view, &[seq])?.pop() {
            Some(request) => requests.push(request),
            None => obsolete.push(Change::Note(note, None)),
        }
    }
    if !obsolete.is_empty() {
        view.store.clean(&obsolete)?;
    }
    Ok(requests)
}

/// The requests that repeat the recalls which this node lacks, according to differences from a peer that have
/// remained after both nodes received everything that could explain them.
pub fn repeated_recalls(view: View<'_>, differences: &[Difference]) -> Result<Requests> {
    let position =
        |difference: &Difference| if let Lack::Recall(seq) = difference.lack { Some(seq) } else { None };
    recalls_at(view, &differences.iter().filter_map(position).take(PAGE).collect::<Vec<_>>())
}

/// One recall request for each message concerned. The item at each position is a message, or an amendment of
/// one.
fn recalls_at(view: View<'_>, positions: &[Seq]) -> Result<Requests> {
    let mut recalls = Vec::new();
    view.each_item(positions, |item| {
        recalls.extend(recall_of(&item).map(|recall| (*item.concerned(), recall)));
    })?;
    recalls.sort_by_key(|(ids, _)| (ids.conversation, ids.message));
    recalls.dedup_by_key(|(ids, _)| (ids.conversation, ids.message));

    let mut requests = Vec::new();
    for (ids, mut recall) in recalls {
        // The message of an erased user is gone, and a new item must not name the user.
        if view.store.erasure(UserId::of(&recall.from))? >= Some(recall.at) {
            continue;
        }
        // `only` lists the receivers of a message that is for some members only. The message can be stored
        // several times with different lists, so the recall goes to all of them.
        if read::message(view, ids.conversation, ids.message, |_| true)?.is_some() {
            recall.only = read::receivers(view, ids.conversation, ids.message)?;
        }
        requests.push((recall.from.clone(), Request::RepeatRecall(Box::new(recall))));
    }
    Ok(requests)
}

/// The recall of a message, from the message itself or from an amendment of it. Its `at` is the time of the
/// message.
fn recall_of(item: &Item) -> Option<Recall> {
    let (from, kind, to, only, sent) = match &item.body {
        Body::Message(message) => {
            (message.from.clone(), message.kind, message.to.clone(), &message.only, message.at)
        }
        Body::Amendment(amendment) => {
            let kind = amendment.conversation.kind;
            // An amendment names the conversation as its own user sees it, but the recall is in the name of
            // the message's sender.
            let is_by_receiver = kind.is_between_two() && *amendment.sender != *amendment.by.id();
            let to =
                if is_by_receiver { amendment.by.id().into() } else { amendment.conversation.target.clone() };
            (amendment.by.sibling(&amendment.sender).ok()?, kind, to, &amendment.only, amendment.sent)
        }
        Body::Read(_)
        | Body::Recall(_)
        | Body::Fact(..)
        | Body::Membership(_)
        | Body::Event(_)
        | Body::Unreadable => {
            return None;
        }
    };

    let id = item.concerned().message;
    let marks = RecallMarks::from(item.recalled_as());
    Some(Recall { from, kind, to, id, extra: "".into(), only: only.clone(), at: sent, marks })
}
