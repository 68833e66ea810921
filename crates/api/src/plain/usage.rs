//! The plain call for the usage of an app.

use crate::context::Context;
use hongyan_api_framework::{
    call::{Outcome, call},
    error::ApiError,
    parameter::Text,
    reply::Fields,
    shape::shapes,
};
use hongyan_hub::usage::{Day, Period};
use serde_json::json;

shapes! {
    /// The usage of an app.
    pub(crate) PlainUsage {
        "messages": i64, "activeUsers": i64, "newUsers": i64, "fileBytes": i64, "callMinutes": i64
    }
    /// The usage of an app on one day.
    pub(crate) PlainUsageOfDay { "day": String, ..PlainUsage }
}

call! {
    /// Returns the app's messages, active users, new users, bytes of uploaded files and minutes of calls, for
    /// each day in UTC. `total` counts each user once. Name either `month`, or `from` and `to`.
    Get("api/usage/get") {
        /// A month, such as `2027-01`.
        month: Option<Text<64>> = "month",
        /// The first day, such as `2027-01-01`.
        from: Option<Text<64>> = "from",
        /// The last day. A period has at most 366 days.
        to: Option<Text<64>> = "to",
    }
    response: { "days": Vec<PlainUsageOfDay>, "total": PlainUsage }
    example: r#"{"days":[{"day":"2027-01-01","messages":412,"activeUsers":37,"newUsers":3,"fileBytes":5242880,"callMinutes":45}],"total":{"messages":412,"activeUsers":37,"newUsers":3,"fileBytes":5242880,"callMinutes":45}}"#
}

impl Get {
    pub(crate) async fn run(self, context: Context) -> Outcome {
        let report = context.services.usage.report(&context.hub, &context.app.key, self.period()?).await?;
        Ok(Fields::none().with("days", json!(report.days)).with("total", json!(report.total)))
    }

    fn period(&self) -> Result<Period, ApiError> {
        match (&self.month, &self.from, &self.to) {
            (Some(month), None, None) => Period::month(&month.0)
                .ok_or_else(|| ApiError::parameter("month", "must be a month, such as 2027-01")),
            (Some(_), _, _) => Err(ApiError::parameter("month", "cannot be combined with from and to")),
            (None, None, None) => Err(ApiError::parameter("month", "is required, or else from and to")),
            (None, from, to) => Period::new(day("from", from.as_ref())?, day("to", to.as_ref())?)
                .map_err(|why| ApiError::parameter("to", why.to_string())),
        }
    }
}

fn day(field: &str, text: Option<&Text<64>>) -> Result<Day, ApiError> {
    let text = text.ok_or_else(|| ApiError::missing(field))?;
    Day::parse(&text.0).ok_or_else(|| ApiError::parameter(field, "must be a day, such as 2027-01-31"))
}
