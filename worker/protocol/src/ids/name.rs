//! Object names and client-chosen identifiers.
//!
//! Invariant: each has a bounded length and only characters that need no escaping in a URL or a
//! log, so that it has one spelling.

use core::fmt;

use serde::{Deserialize, Serialize};

use super::NAME_LENGTH_MAX;

/// Why a name was rejected.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct BadName {
    /// The rejected input, truncated to 80 characters.
    pub given: String,
    /// A description of the valid names.
    pub allowed: &'static str,
}

impl fmt::Display for BadName {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{:?} is not a name: use {}", self.given, self.allowed)
    }
}

macro_rules! checked_name {
    ($(#[$doc:meta])* $name:ident, $allowed:literal, $check:expr, $reserved:expr) => {
        $(#[$doc])*
        #[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
        #[serde(try_from = "String", into = "String")]
        #[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
        pub struct $name(String);

        impl $name {
            /// The text itself.
            pub fn as_str(&self) -> &str {
                &self.0
            }
        }

        impl TryFrom<String> for $name {
            type Error = BadName;

            fn try_from(text: String) -> Result<Self, BadName> {
                let allowed: fn(u8) -> bool = $check;
                let reserved: &[&str] = $reserved;
                let fits = !text.is_empty() && text.len() <= NAME_LENGTH_MAX;
                if fits && text.bytes().all(allowed) && !reserved.contains(&text.as_str()) {
                    Ok(Self(text))
                } else {
                    Err(BadName { given: text.chars().take(80).collect(), allowed: concat!("1 to 64 of ", $allowed) })
                }
            }
        }

        impl TryFrom<&str> for $name {
            type Error = BadName;

            fn try_from(text: &str) -> Result<Self, BadName> {
                text.to_owned().try_into()
            }
        }

        impl From<$name> for String {
            fn from(name: $name) -> String {
                name.0
            }
        }

        impl fmt::Display for $name {
            fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
                f.write_str(&self.0)
            }
        }
    };
}

checked_name!(
    /// The name of a Durable Object in a lab.
    ///
    /// Names are lowercase, so that each object has one spelling. `.` and `..` are reserved in
    /// URLs.
    Name,
    "a-z 0-9 - _ . (not . or .. alone)",
    |byte| byte.is_ascii_lowercase() || byte.is_ascii_digit() || b"-_.".contains(&byte),
    &[".", ".."]
);
checked_name!(
    /// An identifier that the client chooses: a holder, nonce, key or idempotency key.
    Label,
    "A-Z a-z 0-9 - _ . :",
    |byte| byte.is_ascii_alphanumeric() || b"-_.:".contains(&byte),
    &[]
);

impl Name {
    /// The strings that an unset variable typically turns into.
    pub const RESERVED: [&str; 2] = ["null", "undefined"];

    /// Returns an error message if the name is reserved. Existing objects keep such names.
    pub fn problem(&self) -> Option<String> {
        Self::RESERVED.contains(&self.as_str()).then(|| {
            format!(
                "`{self}` is a reserved name: check for an empty variable, or choose another name"
            )
        })
    }
}

impl Label {
    /// The maximum length of a shortened label. A request ID starts with its sender's label, and
    /// must itself fit in a label.
    const SHORT_LENGTH_MAX: usize = 32;

    /// Derives a label from an external identity, such as a hostname with a UUID. A long identity
    /// keeps its start and its end, which is usually the unique part. `None` if it is empty.
    pub fn short_for(identity: &str) -> Option<Self> {
        let sanitize = |c: char| {
            let is_allowed = c.is_ascii_alphanumeric() || "-_.:".contains(c);
            if is_allowed { c } else { '-' }
        };
        let chars: Vec<char> = identity.chars().map(sanitize).collect();
        let (n, half) = (chars.len(), Self::SHORT_LENGTH_MAX / 2);
        let text: String = if n <= Self::SHORT_LENGTH_MAX {
            chars.iter().collect()
        } else {
            chars[..half - 1].iter().chain(&[':']).chain(&chars[n - half..]).collect()
        };
        Self::try_from(text).ok()
    }
}

/// Every valid name is also a valid label.
impl From<&Name> for Label {
    fn from(name: &Name) -> Self {
        Self(name.0.clone())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_long_identity_keeps_its_end() {
        let short = |text: &str| Label::short_for(text).map(String::from);
        assert_eq!(short("py-b").as_deref(), Some("py-b"));
        assert_eq!(short("host 1_ü").as_deref(), Some("host-1_-"));
        assert_eq!(short(""), None);
        let uuid = "_3f0c2c5e-6a0d-4d7b-9f5e-0123456789ab";
        let (first, second) =
            (format!("operator-7c9f8d6b5a-x{uuid}"), format!("operator-7c9f8d6b5a-x{uuid}c"));
        let first = short(&first).expect("a label");
        assert_eq!((first.len(), first.as_str()), (32, "operator-7c9f8d:f5e-0123456789ab"));
        assert_ne!(Some(first), short(&second));
    }

    #[test]
    fn names_have_one_spelling() {
        for good in ["orders", "a", "shard-7", "a.b_c", "...", &"x".repeat(64)] {
            assert!(Name::try_from(good).is_ok(), "{good}");
        }
        for bad in ["", "Orders", " 7", "a/b", "ä", ".", "..", &"x".repeat(65)] {
            assert!(Name::try_from(bad).is_err(), "{bad}");
        }
    }
}
