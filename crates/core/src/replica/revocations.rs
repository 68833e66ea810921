//! Which facts are *revocations*: changes that end access, or delete a file or an hourly message log.
//!
//! A node that knows of a revocation and cannot store it serves nobody (R8 in ARCHITECTURE.md).

use crate::{
    log::{Body, FactKey, MemberSetting, Table},
    read::file_state::ends_link,
};

/// Whether an item is a revocation: a fact that ends somebody's access, or deletes a file or an hourly log.
pub(super) fn is_revocation(body: &Body) -> bool {
    let Body::Fact(key, fact) = body else { return false };
    match key {
        FactKey::Record(Table::FILES, ..) => ends_link(fact),
        FactKey::Record(Table::CONSOLE_LOGINS, ..) => fact.value.is_none(),
        FactKey::Record(Table::DELETED_LOGS | Table::CONSOLE_REVOCATIONS, ..) => true,
        _ => ends_access(body),
    }
}

/// Whether an item ends the access of a user or of an app.
pub(super) fn ends_access(body: &Body) -> bool {
    let Body::Fact(key, fact) = body else { return false };
    match key {
        FactKey::Banned(_)
        | FactKey::TokensBefore(_)
        | FactKey::Member(MemberSetting::Banned, ..)
        | FactKey::Record(
            Table::ERASURES
            | Table::DEACTIVATED
            | Table::REMOVED_USERS
            | Table::SESSION_ENDS
            | Table::SIGN_OUTS,
            ..,
        ) => fact.value.is_some(),
        FactKey::Record(Table::APPS, ..) => true,
        _ => false,
    }
}
