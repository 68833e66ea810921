//! A user's quiet hours. The server API and RongCloud's SDKs both use this module.

use hongyan_core::{
    log::Table,
    model::{Timestamp, UserKey},
    notification::Level,
    read::{View, records},
    replica::Refused,
    store::StoreError,
    time::DAY,
};
use hongyan_hub::Hub;
use jiff::tz::TimeZone;
use serde::{Deserialize, Serialize};

/// A daily period with fewer notifications.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct QuietHours {
    /// Its begin, in seconds after midnight.
    pub start: u32,
    /// Its length.
    pub minutes: u32,
    /// The level during this time.
    pub level: Level,
    /// The IANA name of its time zone. `None`: `api.timezone`, which earlier versions always use.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub zone: Option<String>,
}

impl QuietHours {
    /// The longest period.
    pub const MAX_MINUTES: u32 = 1_440;

    /// A period in the time zone of `api.timezone`. Without a level, only mentions cause notifications.
    #[must_use]
    pub fn new(start: u32, minutes: u32, level: Level) -> Self {
        let level = if level == Level::Unset { Level::Mentions } else { level };
        Self { start, minutes, level, zone: None }
    }

    /// The same times of day in another zone, such as `Europe/Berlin`. `None` if there is no such zone.
    #[must_use]
    pub fn in_zone(self, name: &str) -> Option<Self> {
        let zone = TimeZone::get(name).ok()?.iana_name()?.to_owned();
        Some(Self { zone: Some(zone), ..self })
    }

    /// Reads `HH:MM:SS` or `HH:MM` as seconds after midnight.
    #[must_use]
    pub fn parse_start(text: &str) -> Option<u32> {
        let parts: Vec<u32> = text.trim().split(':').map(|part| part.parse().ok()).collect::<Option<_>>()?;
        match *parts {
            [hour @ 0..24, minute @ 0..60] => Some(hour * 3_600 + minute * 60),
            [hour @ 0..24, minute @ 0..60, second @ 0..60] => Some(hour * 3_600 + minute * 60 + second),
            _ => None,
        }
    }

    /// The begin as `HH:MM:SS`.
    #[must_use]
    pub fn start_text(&self) -> String {
        format!("{:02}:{:02}:{:02}", self.start / 3_600, self.start / 60 % 60, self.start % 60)
    }

    /// Whether `now` is within the period. `utc_offset` is `api.timezone`, in seconds east of UTC.
    #[must_use]
    pub fn contains(&self, now: Timestamp, utc_offset: i64) -> bool {
        let utc = now.seconds().cast_signed();
        let local = utc + self.zone_offset(utc).unwrap_or(utc_offset);
        (local - i64::from(self.start)).rem_euclid(DAY.as_secs().cast_signed()) < i64::from(self.minutes) * 60
    }

    /// Seconds east of UTC at this second, if the period has its own zone.
    fn zone_offset(&self, utc: i64) -> Option<i64> {
        let zone = TimeZone::get(self.zone.as_ref()?).ok()?;
        Some(zone.to_offset(jiff::Timestamp::from_second(utc).ok()?).seconds().into())
    }

    /// Reads the quiet hours of a user.
    pub fn read(view: View<'_>, user: &UserKey) -> Result<Option<Self>, StoreError> {
        records::get(view, Table::QUIET_HOURS, user, "")
    }

    /// Sets or removes the quiet hours of a user.
    pub async fn write(hub: &Hub, user: &UserKey, hours: Option<&Self>) -> Result<(), Refused> {
        hub.set_record(Table::QUIET_HOURS, user, "", hours).await
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_named_zone_replaces_that_of_the_node_and_follows_summer_time() {
        let night = QuietHours::new(22 * 3_600, 120, Level::Never).in_zone("Europe/Berlin").unwrap();
        let quiet = |day: u64| -> Vec<u64> {
            let at = |hour| Timestamp::from_millis((day * 24 + hour) * 3_600_000);
            (0..24).filter(|hour| night.contains(at(*hour), 8 * 3_600)).collect()
        };
        // 2026-01-15 and 2026-07-15.
        assert_eq!(quiet(20_468), [21, 22]);
        assert_eq!(quiet(20_649), [20, 21]);
    }

    #[test]
    fn an_unknown_zone_is_refused() {
        assert_eq!(QuietHours::new(0, 60, Level::Never).in_zone("Europe/Atlantis"), None);
    }
}
