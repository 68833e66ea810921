//! `hongyan keys`: print all configuration keys as JSON. The manual's reference of settings is generated from
//! this.

use super::output;
use hongyan_config::keys::{KEYS, Key};
use serde_json::{Value, json};

pub(super) fn run() -> anyhow::Result<()> {
    let keys = Value::Array(KEYS.iter().map(describe).collect());
    output::line(&keys.to_string())?;
    Ok(())
}

fn describe(key: &Key) -> Value {
    json!({
        "name": key.name,
        "variable": key.variable(),
        "default": key.default_text(),
        "allowed": key.kind.allowed(),
        "meaning": key.meaning,
        "is_tuning": key.is_tuning,
    })
}
