//! Encodes the responses to requests: the fields that follow `t` and `r` in an `ok` frame.

use super::{
    entries::{item_message, stored},
    object::{Object, list},
};
use crate::protocol::Response;
use hongyan_core::{
    log::Item,
    model::{MessageId, UserKey},
    read::{Appearance, Attribute, HistoryPage, Listed, Profile, ReplyCounts, roles::Role},
    replica::{Answer, CallAnswer},
};

/// The fields of a response.
pub(super) fn fields(object: &mut Object<'_>, user: &UserKey, response: &Response) {
    match response {
        // Answers of the replica.
        Response::Answer(Answer::Done | Answer::Streams(_) | Answer::Rooms(_) | Answer::Wait(_)) => {}
        Response::Answer(Answer::Sent { id, at, duplicate }) => {
            object.id("id", *id).number("at", at.0);
            if *duplicate {
                object.bool("dup", true);
            }
        }
        Response::Answer(Answer::Discarded { id, at }) => {
            object.id("id", *id).number("at", at.0).bool("dropped", true);
        }
        Response::Answer(Answer::Room { total, .. }) => {
            object.number("total", *total as u64);
        }
        Response::Answer(Answer::Online(users)) => {
            object.texts("online", users);
        }
        Response::Answer(Answer::Call(answer)) => match answer {
            CallAnswer::Dialled(record) | CallAnswer::Record(record) | CallAnswer::Rung(record) => {
                item_message(object.key("message"), record, user);
            }
            CallAnswer::Seated { seat, record, .. } => {
                item_message(object.id("seat", *seat).key("message"), record, user);
            }
            // The session replaces `MayRelay` with the credentials.
            CallAnswer::Changed(_) | CallAnswer::MayRelay { .. } => {}
        },
        Response::Replaced(answer, content, masked) => {
            fields(object, user, &Response::Answer(answer.clone()));
            object.key("content").extend_from_slice(content.json());
            if !masked.is_empty() {
                object.texts("masked", &masked.iter().map(|kind| kind.word()).collect::<Vec<_>>());
            }
        }

        // The user's own account.
        Response::Profile(profile, may_change) => {
            let editable = [may_change.name.then_some("name"), may_change.portrait.then_some("portrait")];
            let editable: Vec<_> = editable.into_iter().flatten().collect();
            object
                .text("name", &profile.name)
                .text("portrait", &profile.portrait)
                .texts("editable", &editable);
        }
        Response::Fields(all) => {
            for (key, value) in all.as_object().into_iter().flatten() {
                object.key(key).extend_from_slice(value.to_string().as_bytes());
            }
        }

        // Messages and conversations.
        Response::History(page) => history(object, user, page),
        Response::CountedHistory(page, counts) => {
            history(object, user, page);
            reply_counts(object, counts);
        }
        Response::ReplyCounts(counts) => reply_counts(object, counts),
        Response::Replies { root, page, count } => replies(object, user, root.as_deref(), page, *count),
        Response::Searched(page) => {
            list(object.key("messages"), &page.messages, |out, item| item_message(out, item, user));
            next(object, page.next);
            object.flag("indexing", page.indexing);
        }
        Response::Conversations(page) => {
            list(object.key("conversations"), &page.listed, |out, listed| conversation(out, user, listed));
            next(object, page.next);
        }
        Response::Conversation(Some(listed)) => conversation(object.key("conversation"), user, listed),
        Response::FormerGroup(name) => {
            object.key("conversation").extend_from_slice(b"null");
            object.text("former_name", name);
        }
        Response::Conversation(None) => object.key("conversation").extend_from_slice(b"null"),
        Response::Unread(unread) => {
            object.number("unread", unread.count as u64).flag("unread_partial", unread.partial);
        }

        // Groups and discussions.
        Response::Groups(groups, more) => {
            list(object.key("groups"), groups, |out, ((group, name), appearance)| {
                appearance_fields(Object::begin(out).conversation(group).text("name", name), appearance)
                    .end();
            });
            let last = if *more { groups.last() } else { None };
            next(object, last.map(|((group, _), _)| format!("{}:{}", group.kind.number(), group.target)));
        }
        Response::Members {
            users,
            roles,
            readers,
            more,
            total,
            total_capped,
            name,
            appearance,
            admin,
            dismissed,
        } => {
            object
                .texts("users", users)
                .bool("more", *more)
                .number("total", *total as u64)
                .flag("total_capped", *total_capped)
                .text("name", name);
            appearance_fields(object, appearance);
            if !roles.is_empty() {
                let words: serde_json::Value =
                    roles.iter().map(|(user, role)| (&**user, role.word())).collect();
                object.key("roles").extend(words.to_string().bytes());
            }
            if *readers > 0 {
                object.number("readers", *readers as u64);
            }
            if let Some(at) = dismissed {
                object.number("reused", at.millis());
            }
            if let Some((admin, open)) = admin {
                object.text("admin", admin).bool("open", *open);
            }
        }
        Response::Readers(users, total) => {
            object.texts("users", users).number("total", *total as u64);
        }

        // Chatrooms.
        Response::RoomEntered { messages, more, total, attributes, slow_mode } => {
            if !slow_mode.is_zero() {
                object.number("slow_mode", slow_mode.as_secs());
            }
            list(object.key("messages"), messages, |out, item| item_message(out, item, user));
            object.flag("more", *more).number("total", *total as u64);
            list(object.key("attributes"), attributes, attribute);
        }
        Response::RoomInfo { total, members, names, attributes } => {
            object.number("total", *total as u64);
            list(object.key("members"), members, |out, (user, joined)| {
                let mut member = Object::begin(out);
                member.text("user", user).number("at", joined.millis());
                if let Some(name) = names.get(user) {
                    member.text("name", name);
                }
                member.end();
            });
            list(object.key("attributes"), attributes, attribute);
        }

        // Other users.
        Response::Users(users) => list(object.key("users"), users, profile),
        Response::Found(page) => {
            list(object.key("users"), &page.users, profile);
            next(object, page.next.as_ref());
        }
    }
}

/// Adds the messages of a page, and where the next one begins.
fn history(object: &mut Object<'_>, user: &UserKey, page: &HistoryPage) {
    list(object.key("messages"), &page.messages, |out, item| item_message(out, item, user));
    next(object, page.next);
}

fn replies(object: &mut Object<'_>, user: &UserKey, root: Option<&Item>, page: &HistoryPage, count: usize) {
    history(object, user, page);
    object.number("count", count as u64);
    if let Some(root) = root {
        item_message(object.key("root"), root, user);
    }
}

fn reply_counts(object: &mut Object<'_>, counts: &ReplyCounts) {
    let mut by_id = Object::begin(object.key("replies"));
    for (id, count) in counts {
        by_id.number(&id.to_string(), *count as u64);
    }
    by_id.end();
}

/// Adds how a group appears to one user.
fn appearance_fields<'o, 'a>(object: &'o mut Object<'a>, appearance: &Appearance) -> &'o mut Object<'a> {
    if let Some(subject) = &appearance.subject {
        object.key("subject").extend(subject.json().to_string().bytes());
    }
    for (key, text) in [("peer", &appearance.peer), ("remark", &appearance.remark)] {
        if let Some(text) = text {
            object.text(key, text);
        }
    }
    if appearance.role != Role::Write {
        object.text("role", appearance.role.word());
    }
    if !appearance.writers.is_empty() {
        object.texts("writers", &appearance.writers);
    }
    object
}

/// Whether a list continues, and where.
fn next(object: &mut Object<'_>, next: Option<impl ToString>) {
    object.bool("more", next.is_some());
    if let Some(next) = next {
        object.text("next", &next.to_string());
    }
}

fn profile(out: &mut Vec<u8>, (user, profile): &(UserKey, Profile)) {
    let mut object = Object::begin(out);
    object.text("id", user.id()).text("name", &profile.name).text("portrait", &profile.portrait);
    if let Some(at) = profile.erased {
        object.number("reused", at.millis());
    }
    object.end();
}

/// An attribute of a chatroom.
pub(super) fn attribute(out: &mut Vec<u8>, attribute: &Attribute) {
    let mut object = Object::begin(out);
    object.text("key", &attribute.key);
    if let Some(value) = &attribute.value {
        object.text("value", value).text("by", &attribute.by);
    }
    object.number("at", attribute.at.millis()).end();
}

/// A conversation of the list.
fn conversation(out: &mut Vec<u8>, viewer: &UserKey, listed: &Listed) {
    let mut object = Object::begin(out);
    object.conversation(&listed.conversation).number("unread", listed.unread as u64);

    let out = object.key("last");
    match listed.last.as_ref().and_then(|item| stored(out, item, viewer)) {
        Some(mut last) => last.flag("preview", listed.preview).end(),
        None => out.extend_from_slice(b"null"),
    }

    object.flag("unread_partial", listed.unread_partial);
    if let Some(first) = listed.first_unread {
        object.id("first_unread", first);
    }
    if let Some(mention) = listed.mention {
        object.id("mention", mention);
    }
    if listed.receipt != MessageId::default() {
        object.id("peer_read", listed.receipt);
    }
    object
        .flag("dnd", listed.do_not_disturb)
        .flag("pinned", listed.pinned)
        .flag("marked_unread", listed.marked_unread);
    object.end();
}
