//! The times that back ends send.

use hongyan_api_framework::error::ApiError;
use std::ops::Range;

/// Numbers that are probably times in seconds. As seconds since 1970, these are the years 2001 to 2286. As
/// milliseconds, they are in early 1970.
const TIMES_IN_SECONDS: Range<u64> = 1_000_000_000..10_000_000_000;

/// Fails if the parameter `name` has a time in seconds instead of milliseconds.
pub(crate) fn check_milliseconds(name: &str, time: u64) -> Result<(), ApiError> {
    if TIMES_IN_SECONDS.contains(&time) {
        return Err(ApiError::parameter(name, "must be in milliseconds since 1970, but looks like seconds"));
    }
    Ok(())
}
