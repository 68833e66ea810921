//! Formats of values in the configuration file, for `#[serde(with = "…")]`.

/// A [`Duration`](std::time::Duration) as a number of seconds. Fractions are allowed.
pub mod seconds {
    use serde::{Deserialize, Deserializer, Serializer, de::Error};
    use std::time::Duration;

    /// Writes an integer, or a fraction if there are subseconds.
    pub fn serialize<S: Serializer>(value: &Duration, serializer: S) -> Result<S::Ok, S::Error> {
        if value.subsec_nanos() == 0 {
            serializer.serialize_u64(value.as_secs())
        } else {
            serializer.serialize_f64(value.as_secs_f64())
        }
    }

    /// Reads an integer or a fraction.
    ///
    /// # Errors
    /// If the value is not a number, or is negative.
    pub fn deserialize<'de, D: Deserializer<'de>>(deserializer: D) -> Result<Duration, D::Error> {
        #[derive(Deserialize)]
        #[serde(untagged, expecting = "a time must be a number, without a unit")]
        enum Number {
            Integer(u64),
            Fraction(f64),
        }
        match Number::deserialize(deserializer)? {
            Number::Integer(seconds) => Ok(Duration::from_secs(seconds)),
            Number::Fraction(seconds) => Duration::try_from_secs_f64(seconds).map_err(D::Error::custom),
        }
    }
}

/// A [`Duration`](std::time::Duration) as a number of days. Fractions are allowed.
pub mod days {
    use super::seconds;
    use serde::{Deserializer, Serializer};
    use std::time::Duration;

    const SECONDS_PER_DAY: u32 = hongyan_core::time::DAY.as_secs() as u32;

    /// Writes an integer or a fraction.
    pub fn serialize<S: Serializer>(value: &Duration, serializer: S) -> Result<S::Ok, S::Error> {
        seconds::serialize(&(*value / SECONDS_PER_DAY), serializer)
    }

    /// Reads an integer or a fraction.
    ///
    /// # Errors
    /// If the value is not a number, or is negative.
    pub fn deserialize<'de, D: Deserializer<'de>>(deserializer: D) -> Result<Duration, D::Error> {
        seconds::deserialize(deserializer).map(|days| days.saturating_mul(SECONDS_PER_DAY))
    }
}

/// An optional address. `None` is written as `off`.
pub(crate) mod address_or_off {
    use serde::{Deserialize, Deserializer, Serialize, Serializer, de::Error};
    use std::net::SocketAddr;

    /// Writes the address or `off`.
    pub fn serialize<S: Serializer>(value: &Option<SocketAddr>, serializer: S) -> Result<S::Ok, S::Error> {
        match value {
            Some(address) => address.serialize(serializer),
            None => serializer.serialize_str("off"),
        }
    }

    /// Reads an address or `off`.
    ///
    /// # Errors
    /// If the value is neither.
    pub fn deserialize<'de, D: Deserializer<'de>>(deserializer: D) -> Result<Option<SocketAddr>, D::Error> {
        let text = String::deserialize(deserializer)?;
        if text == "off" {
            return Ok(None);
        }
        text.parse().map(Some).map_err(D::Error::custom)
    }
}
