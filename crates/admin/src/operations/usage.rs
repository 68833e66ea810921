//! The usage of an app.

use super::Call;
use crate::error::{Error, Result};
use hongyan_hub::usage::{Period, Report};
use serde::Deserialize;

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct Month {
    month: String,
}

pub(super) async fn get(call: &Call, Month { month }: Month) -> Result<Report> {
    let period =
        Period::month(&month).ok_or_else(|| Error::field("month", "must be a month, such as 2027-01"))?;
    let app = call.settings()?.key.clone();
    Ok(call.parts.api_services.usage.report(&app, period).await?)
}
