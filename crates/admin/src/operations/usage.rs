//! The usage of an app.

use super::Call;
use crate::error::{Error, Result};
use hongyan_hub::usage::{Period, Report};
use serde::{Deserialize, Serialize};
use std::collections::BTreeSet;

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct Month {
    month: String,
}

#[derive(Serialize)]
pub(super) struct Usage {
    #[serde(flatten)]
    report: Report,
    /// The nodes whose latest counts may be missing.
    unreachable: BTreeSet<String>,
}

pub(super) async fn get(call: &Call, Month { month }: Month) -> Result<Usage> {
    let period =
        Period::month(&month).ok_or_else(|| Error::field("month", "must be a month, such as 2027-01"))?;
    let app = call.settings()?.key.clone();
    let report = call.parts.api_services.usage.report(&call.hub, &app, period).await?;

    let mut unreachable = BTreeSet::from_iter(call.unreachable().await);
    unreachable.extend(report.silent.iter().map(|node| call.parts.node_name(*node)));
    Ok(Usage { report, unreachable })
}
