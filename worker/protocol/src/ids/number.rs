//! Range-checked integers: tokens, times, counts and values.
//!
//! Invariant: each is a safe integer, which JSON and JavaScript represent without rounding.

use core::fmt;

use serde::de::{Error, Unexpected, Visitor};
use serde::{Deserialize, Deserializer, Serialize};

use super::MAX_SAFE_INTEGER;

/// Deserializes an integer within a range. JSON has only one number type, so `1000.0` and `1e3`
/// count as integers.
struct WholeNumber {
    min: i64,
    max: i64,
}

impl Visitor<'_> for WholeNumber {
    type Value = i64;

    fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "a whole number from {} to {}", self.min, self.max)
    }

    fn visit_i64<E: Error>(self, value: i64) -> Result<i64, E> {
        if (self.min..=self.max).contains(&value) {
            Ok(value)
        } else {
            Err(E::invalid_value(Unexpected::Signed(value), &self))
        }
    }

    fn visit_u64<E: Error>(self, value: u64) -> Result<i64, E> {
        match i64::try_from(value) {
            Ok(value) => self.visit_i64(value),
            Err(_) => Err(E::invalid_value(Unexpected::Unsigned(value), &self)),
        }
    }

    fn visit_f64<E: Error>(self, value: f64) -> Result<i64, E> {
        if value.fract() == 0.0 && value.abs() <= MAX_SAFE_INTEGER as f64 {
            self.visit_i64(value as i64)
        } else {
            Err(E::invalid_value(Unexpected::Float(value), &self))
        }
    }
}

macro_rules! bounded_integer {
    ($(#[$doc:meta])* $name:ident, $repr:ident, $repr_text:literal, $min:expr, $max:expr) => {
        $(#[$doc])*
        #[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize)]
        #[serde(into = $repr_text)]
        #[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
        pub struct $name($repr);

        impl $name {
            /// The smallest value allowed.
            pub const MIN: $repr = $min;
            /// The largest value allowed.
            pub const MAX: $repr = $max;

            /// The number itself.
            pub const fn get(self) -> $repr {
                self.0
            }
        }

        impl TryFrom<$repr> for $name {
            type Error = OutOfRange;

            fn try_from(value: $repr) -> Result<Self, OutOfRange> {
                if (Self::MIN..=Self::MAX).contains(&value) {
                    Ok(Self(value))
                } else {
                    Err(OutOfRange { value: value as i128, min: Self::MIN as i128, max: Self::MAX as i128 })
                }
            }
        }

        impl<'de> Deserialize<'de> for $name {
            fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
                let range = WholeNumber { min: Self::MIN as i64, max: Self::MAX as i64 };
                deserializer.deserialize_i64(range).map(|value| Self(value as $repr))
            }
        }

        impl From<$name> for $repr {
            fn from(value: $name) -> $repr {
                value.0
            }
        }

        impl fmt::Display for $name {
            fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
                self.0.fmt(f)
            }
        }
    };
}

bounded_integer!(
    /// A fencing token, which increases with each grant of a lease. Token 0 is never granted: it is
    /// the initial high-water mark.
    FencingToken,
    u64,
    "u64",
    0,
    MAX_SAFE_INTEGER
);
bounded_integer!(
    /// A lease's time to live, in milliseconds: 100 ms to 1 h.
    TtlMs,
    u64,
    "u64",
    100,
    3_600_000
);
bounded_integer!(
    /// A waiting time, in milliseconds: 0 to 10 min.
    WaitMs,
    u64,
    "u64",
    0,
    600_000
);
bounded_integer!(
    /// A Unix timestamp in milliseconds, compared with the receiver's clock.
    TimestampMs,
    u64,
    "u64",
    0,
    MAX_SAFE_INTEGER
);
bounded_integer!(
    /// A nonnegative integer, such as a sequence number or an epoch.
    Count,
    u64,
    "u64",
    0,
    MAX_SAFE_INTEGER
);
bounded_integer!(
    /// A value that a resource or a shard stores: −(2^53 − 1) to 2^53 − 1.
    Value,
    i64,
    "i64",
    -(MAX_SAFE_INTEGER as i64),
    MAX_SAFE_INTEGER as i64
);
bounded_integer!(
    /// An amount in a request to a provider, in dollars. A refund is negative.
    Amount,
    i64,
    "i64",
    -1_000_000_000,
    1_000_000_000
);
bounded_integer!(
    /// A clock offset, in milliseconds: up to one year in either direction.
    OffsetMs,
    i64,
    "i64",
    -31_536_000_000,
    31_536_000_000
);

bounded_integer!(
    /// The number of operations in a job: 1 to 20.
    OperationCount,
    i64,
    "i64",
    1,
    20
);
bounded_integer!(
    /// How long an operation keeps a shard busy, in milliseconds: 1 to 500.
    OperationMs,
    u64,
    "u64",
    1,
    500
);

impl From<OperationCount> for Value {
    fn from(n: OperationCount) -> Self {
        Self(n.0)
    }
}

impl TtlMs {
    /// Formats the TTL for display: `2 s`, `1.5 s`, `10 min`, `1 h`.
    pub fn to_display_string(self) -> String {
        match self.get() {
            ms if ms.is_multiple_of(3_600_000) => format!("{} h", ms / 3_600_000),
            ms if ms.is_multiple_of(60_000) => format!("{} min", ms / 60_000),
            ms if ms >= 1000 => format!("{} s", ms as f64 / 1000.0),
            ms => format!("{ms} ms"),
        }
    }
}

bounded_integer!(
    /// How long a coordinator waits for votes, in milliseconds: 100 ms to 10 min.
    VoteWithinMs,
    u64,
    "u64",
    100,
    600_000
);

/// Why a number was rejected.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct OutOfRange {
    /// The rejected number.
    pub value: i128,
    /// The smallest number allowed.
    pub min: i128,
    /// The largest number allowed.
    pub max: i128,
}

impl fmt::Display for OutOfRange {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(
            f,
            "{} is out of range: use a whole number from {} to {}",
            self.value, self.min, self.max
        )
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn numbers_that_would_be_rounded_are_rejected() {
        assert!(FencingToken::try_from(MAX_SAFE_INTEGER).is_ok());
        assert!(FencingToken::try_from(MAX_SAFE_INTEGER + 1).is_err());
        for bad in ["1.5", "-1", "\"1\"", "null", "1e300", "9007199254740992"] {
            assert!(serde_json::from_str::<FencingToken>(bad).is_err(), "{bad}");
        }
        let error = serde_json::from_str::<TtlMs>("5").unwrap_err().to_string();
        assert!(error.contains("`5`, expected a whole number from 100 to 3600000"), "{error}");
    }

    #[test]
    fn integers_are_accepted_in_any_json_notation() {
        for whole in ["1000", "1000.0", "1e3", "0.1e4"] {
            let ttl: TtlMs = serde_json::from_str(whole).expect(whole);
            assert_eq!(ttl.get(), 1000, "{whole}");
        }
        assert_eq!(serde_json::from_str::<Value>("-3e1").expect("whole").get(), -30);
        for bad in ["1000.5", "1e-1", "1e16", "-1e300", "18446744073709551615"] {
            assert!(serde_json::from_str::<Value>(bad).is_err(), "{bad}");
        }
    }

    #[test]
    fn a_ttl_is_displayed_in_the_largest_unit_that_fits() {
        let cases = [
            (100, "100 ms"),
            (1000, "1 s"),
            (1500, "1.5 s"),
            (60_000, "1 min"),
            (90_000, "90 s"),
            (3_600_000, "1 h"),
        ];
        for (ms, expected) in cases {
            assert_eq!(TtlMs::try_from(ms).expect("a ttl").to_display_string(), expected);
        }
    }
}
