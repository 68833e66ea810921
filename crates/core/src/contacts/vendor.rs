//! Converts users' profiles and groups' settings from and to the JSON of RongCloud, the vendor whose server
//! API this service also offers. That API and imports share this code.
//!
//! Each parameter, such as `userProfile` or `permissions`, is a text that contains a JSON object. Those with
//! `Ext` in their names hold custom attributes. A *member* is here a key of such an object, with its value.

use super::{
    Attributes, Why,
    groups::{Edit, Group, Joining, MemberEditing, PermissionsEdit, TextField, Who},
    profiles::{Details, Field},
};
use crate::{model::json, refused::Refused};
use serde_json::{Map, Value, value::RawValue};
use std::{collections::BTreeMap, sync::Arc};

/// The values of each kind of permission. RongCloud's number for a value is its index.
const JOINING: [Joining; 4] = [Joining::Owner, Joining::Open, Joining::Managers, Joining::Closed];
const WHO: [Who; 3] = [Who::Owner, Who::Managers, Who::Members];
const CONSENT: [bool; 2] = [false, true];
const MEMBER_EDITING: [MemberEditing; 3] =
    [MemberEditing::Managers, MemberEditing::Owner, MemberEditing::Oneself];

/// The keys of `groupProfile`, except for `name`.
const TEXTS: [(&str, TextField); 3] = [
    ("introduction", TextField::Introduction),
    ("announcement", TextField::Announcement),
    ("portraitUrl", TextField::Portrait),
];

/// The members of the JSON object in `text`, with their values as texts. `null` becomes an empty text. `name`
/// is the name of the parameter, for errors.
///
/// # Errors
/// If it is neither empty nor an object of texts, numbers and booleans.
pub fn members(name: &str, text: &str) -> Result<Attributes, Refused> {
    let invalid = || Refused::Invalid(format!("{name} must be a JSON object of texts and numbers"));
    // PHP encodes an empty map as an empty list.
    if matches!(text.trim(), "" | "[]" | "null") {
        return Ok(Attributes::new());
    }
    let object: BTreeMap<String, &RawValue> = serde_json::from_str(text).map_err(|_| invalid())?;
    let member = |(key, raw): (String, &RawValue)| match json::parse(raw.get()).map_err(|_| invalid())? {
        Value::String(text) => Ok((key.into(), text.into())),
        Value::Null => Ok((key.into(), "".into())),
        Value::Number(_) | Value::Bool(_) => Ok((key.into(), raw.get().into())),
        Value::Array(_) | Value::Object(_) => Err(invalid()),
    };
    object.into_iter().map(member).collect()
}

/// Custom attributes as a JSON text.
#[must_use]
pub fn attributes_text(attributes: &Attributes) -> String {
    serde_json::json!(attributes).to_string()
}

/// Takes `name` and `portraitUri` out of the members of `userProfile`. `limits` has their maximum lengths in
/// characters, in the same order.
pub fn take_name(fields: &mut Attributes, limits: [usize; 2]) -> Result<[Option<Arc<str>>; 2], Refused> {
    let keys = ["name", "portraitUri"];
    for (key, max) in keys.into_iter().zip(limits) {
        if let Some(text) = fields.get(key) {
            super::texts::line(key, text, max, Why::TooLong)?;
        }
    }
    Ok(keys.map(|key| fields.remove(key)))
}

/// The change that `userProfile` and `userExtProfile` describe, after [`take_name`].
///
/// # Errors
/// If a field is unknown.
pub fn details(fields: Attributes, attributes: Attributes) -> Result<Details, Refused> {
    let mut details = Details { fields: BTreeMap::new(), attributes };
    for (name, value) in fields {
        let Some(field) = Field::ALL.into_iter().find(|field| *field.vendor_name() == *name) else {
            let all = "name, portraitUri, uniqueId, birthday, location, email, gender, role and level";
            return Err(Why::UnknownField.because(format!("userProfile can only have {all}")));
        };
        details.fields.insert(field, value);
    }
    Ok(details)
}

/// `userProfile`, with the keys that are set.
#[must_use]
pub fn profile_text(name: &str, portrait: &str, details: &Details) -> String {
    let texts = [("name", name), ("portraitUri", portrait)].into_iter().filter(|(_, text)| !text.is_empty());
    let fields = details.fields.iter().map(|(field, value)| (field.vendor_name(), field.json(value)));
    texts.map(|(key, text)| (key, Value::from(text))).chain(fields).collect::<Value>().to_string()
}

/// The change that `groupProfile`, `groupExtProfile` and `permissions` describe.
///
/// # Errors
/// If one is not an object, or has an unknown key or number.
pub fn group_edit(profile: &str, attributes: &str, permissions: &str) -> Result<Edit, Refused> {
    let mut edit = Edit { attributes: members("groupExtProfile", attributes)?, ..Edit::default() };

    let mut profile = members("groupProfile", profile)?;
    edit.name = profile.remove("name").filter(|name| !name.is_empty());
    for (key, text) in profile {
        let unknown = || {
            Refused::Invalid(
                "groupProfile can only have name, introduction, announcement and portraitUrl".into(),
            )
        };
        let (_, field) = TEXTS.iter().find(|(name, _)| **name == *key).ok_or_else(unknown)?;
        edit.texts.insert(*field, text);
    }

    edit.permissions = permissions_edit(permissions)?;
    Ok(edit)
}

fn permissions_edit(text: &str) -> Result<PermissionsEdit, Refused> {
    let mut given = members("permissions", text)?;
    let edit = PermissionsEdit {
        join: take(&mut given, "joinPerm", &JOINING)?,
        remove: take(&mut given, "removePerm", &WHO)?,
        invite: take(&mut given, "memInvitePerm", &WHO)?,
        edit: take(&mut given, "profilePerm", &WHO)?,
        consent: take(&mut given, "invitePerm", &CONSENT)?,
        member_edit: take(&mut given, "memProfilePerm", &MEMBER_EDITING)?,
    };

    if !given.is_empty() {
        let all = "joinPerm, removePerm, memInvitePerm, profilePerm, invitePerm and memProfilePerm";
        return Err(Refused::Invalid(format!("permissions can only have {all}")));
    }
    Ok(edit)
}

/// Takes a permission out of `given`. Its number is an index of `values`. `None` if it is missing or empty.
fn take<T: Copy>(given: &mut Attributes, key: &str, values: &[T]) -> Result<Option<T>, Refused> {
    let Some(text) = given.remove(key).filter(|text| !text.is_empty()) else { return Ok(None) };
    let value = text.parse::<usize>().ok().and_then(|number| values.get(number).copied());
    value
        .map(Some)
        .ok_or_else(|| Refused::Invalid(format!("permissions.{key} must be 0 to {}", values.len() - 1)))
}

fn number<T: PartialEq>(values: &[T], value: &T) -> Option<usize> {
    values.iter().position(|known| known == value)
}

/// `groupProfile`, `groupExtProfile` and `permissions` of a group, each as a JSON text.
#[must_use]
pub fn group_texts(group: &Group) -> [(&'static str, String); 3] {
    let texts = TEXTS.map(|(key, field)| (key.to_owned(), group.text(field).text));
    let profile: Map<_, _> = texts
        .into_iter()
        .filter(|(_, text)| !text.is_empty())
        .map(|(key, text)| (key, Value::from(&*text)))
        .collect();

    let permissions = &group.permissions;
    let numbers = serde_json::json!({
        "joinPerm": number(&JOINING, &permissions.join),
        "removePerm": number(&WHO, &permissions.remove),
        "memInvitePerm": number(&WHO, &permissions.invite),
        "profilePerm": number(&WHO, &permissions.edit),
        "invitePerm": number(&CONSENT, &permissions.consent),
        "memProfilePerm": number(&MEMBER_EDITING, &permissions.member_edit),
    });
    [
        ("groupProfile", Value::from(profile).to_string()),
        ("groupExtProfile", attributes_text(&group.attributes())),
        ("permissions", numbers.to_string()),
    ]
}
