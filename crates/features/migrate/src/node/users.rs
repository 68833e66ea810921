//! Decides what a batch of users changes.

use super::{Plan, Rules, check_length, micros};
use crate::batch::{Outcome, Reason, User};
use hongyan_core::{
    log::{FactKey, FactValue},
    model::{UserId, UserKey},
    read::View,
    store::Result as StoreResult,
    token::{self, Claims},
};
use hongyan_hub::imported::{OLD_TOKEN_LENGTH, OldToken};
use hongyan_server::api::parameter::{MAX_PORTRAIT, MAX_USER_NAME};

pub(super) fn plan(view: View<'_>, rules: &Rules, rows: &[User]) -> StoreResult<Plan> {
    let mut keys = Vec::new();
    for row in rows {
        if let Ok(user) = rules.key("userId", &row.id) {
            keys.extend([FactKey::Registered, FactKey::Name, FactKey::Portrait].map(|key| key(user.clone())));
            keys.extend(OldToken::new(&row.token).map(|token| token.record()));
        }
    }
    let facts = view.store.facts_of(&keys)?;
    let facts = keys.into_iter().zip(facts).filter_map(|(key, fact)| Some((key, fact?))).collect();
    let mut plan = Plan { facts, ..Plan::default() };
    for row in rows {
        let is_erased = view.store.erasure(UserId::in_app(&rules.app, &row.id))?.is_some();
        plan.add(
            |plan| if is_erased { Err(Outcome::LeftOut(Reason::Erased)) } else { add_user(plan, rules, row) },
        );
    }
    Ok(plan)
}

fn add_user(plan: &mut Plan, rules: &Rules, row: &User) -> Result<(), Outcome> {
    let user = rules.key("userId", &row.id)?;
    check_length("name", &row.name, MAX_USER_NAME)?;
    check_length("portraitUri", &row.portrait, MAX_PORTRAIT)?;
    if !row.token.is_empty() {
        add_token(plan, rules, &user, &row.token)?;
    }
    let registered = FactKey::Registered(user.clone());
    if !plan.facts.contains_key(&registered) {
        plan.set(registered, FactValue::Time(rules.now));
    }
    for (key, text) in [(FactKey::Name(user.clone()), &row.name), (FactKey::Portrait(user), &row.portrait)] {
        if !text.is_empty() {
            plan.set(key, FactValue::Text(text.as_str().into()));
        }
    }
    Ok(())
}

/// The record of a token is written once. A token that has ended therefore stays ended.
fn add_token(plan: &mut Plan, rules: &Rules, user: &UserKey, text: &str) -> Result<(), String> {
    let (shortest, longest) = OLD_TOKEN_LENGTH.into_inner();
    let old = OldToken::new(text).filter(|_| text.is_ascii() && !text.contains(char::is_control));
    let old =
        old.ok_or_else(|| format!("token must have {shortest} to {longest} ASCII characters before any @"))?;
    if let Some(record) = plan.facts.get(&old.record()) {
        // Even if its app is disabled or it has expired.
        return match old.open(record).and_then(|token| token::named_user(&token)) {
            Some(owner) if owner.app() != user.app() => {
                Err(format!("token already belongs to another user, of the app {}", owner.app()))
            }
            Some(owner) if owner != *user => Err("token already belongs to another user".into()),
            Some(_) | None => Ok(()),
        };
    }
    let expires = rules.options.token_lifetime.map(|lifetime| rules.now.plus(micros(lifetime)));
    let claims = Claims { user: user.clone(), issued: old.issued(), expires };
    let sealed = rules.apps.secret(&rules.app).and_then(|secret| old.seal(&token::issue(&secret, &claims)));
    plan.set(old.record(), sealed.ok_or("the token cannot be encrypted")?);
    Ok(())
}
