//! Rules: each safety mechanism in a state machine is a named switch.
//!
//! `published()` matches the paper's code, and `repaired()` turns every rule on. A lesson flips one
//! rule and reruns the same script. [`crate::trace::DecidedBy`] links an event to the source line
//! where its rule applied.

use core::fmt;

use serde::de::{Error, Visitor};
use serde::{Deserialize, Deserializer, Serialize};

use crate::sorted::SortedMap;

/// A rule's value: a boolean for most rules, or a string for `guard` and `store`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[serde(untagged)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub enum RuleValue {
    /// On or off.
    Switch(bool),
    /// One of several named options.
    Choice(String),
}

impl<'de> Deserialize<'de> for RuleValue {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        struct RuleValueVisitor;

        impl Visitor<'_> for RuleValueVisitor {
            type Value = RuleValue;

            fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
                f.write_str("true, false or a word in quotes")
            }

            fn visit_bool<E: Error>(self, on: bool) -> Result<RuleValue, E> {
                Ok(RuleValue::Switch(on))
            }

            fn visit_str<E: Error>(self, choice: &str) -> Result<RuleValue, E> {
                Ok(RuleValue::Choice(choice.to_owned()))
            }
        }

        deserializer.deserialize_any(RuleValueVisitor)
    }
}

impl fmt::Display for RuleValue {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Switch(on) => f.write_str(if *on { "on" } else { "off" }),
            Self::Choice(choice) => f.write_str(choice),
        }
    }
}

/// A named set of rule values.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub enum Preset {
    /// The paper's version.
    Published,
    /// The fixed version, with every safety rule on.
    Repaired,
}

/// Updates the rules: applies the preset, if any, then the individual overrides.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct RulesUpdate {
    /// The preset to start from. Defaults to the current rules.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub preset: Option<Preset>,
    /// Individual rules to set, by name.
    #[serde(default, skip_serializing_if = "SortedMap::is_empty")]
    pub set: SortedMap<String, RuleValue>,
}

impl From<Preset> for RulesUpdate {
    fn from(preset: Preset) -> Self {
        Self { preset: Some(preset), set: SortedMap::new() }
    }
}

/// Why a rule update was rejected.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct BadRule {
    /// The rule's name as given.
    pub rule: String,
    /// The valid names or values.
    pub allowed: String,
}

impl fmt::Display for BadRule {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "rule {:?}: use {}", self.rule, self.allowed)
    }
}

/// The rules of one state machine.
pub trait Rules:
    Copy + fmt::Debug + Eq + core::hash::Hash + Serialize + serde::de::DeserializeOwned
{
    /// The paper's version.
    fn published() -> Self;
    /// The fixed version, with every safety rule on.
    fn repaired() -> Self;
    /// Every rule with its value, in declaration order.
    fn entries(&self) -> Vec<(&'static str, RuleValue)>;
    /// Sets one rule by name.
    fn set(&mut self, rule: &str, value: &RuleValue) -> Result<(), BadRule>;

    /// The rules of a preset.
    fn of(preset: Preset) -> Self {
        match preset {
            Preset::Published => Self::published(),
            Preset::Repaired => Self::repaired(),
        }
    }

    /// Returns the updated rules, or an error if any name or value is invalid.
    fn updated(self, update: &RulesUpdate) -> Result<Self, BadRule> {
        let mut rules = update.preset.map_or(self, Self::of);
        for (rule, value) in &update.set {
            rules.set(rule, value)?;
        }
        Ok(rules)
    }
}

/// Defines a struct of on/off switches: `name: published value,`.
///
/// A rule missing from stored data defaults to off. With a new rule off, the state machine must
/// therefore behave as it did before the rule existed.
macro_rules! switches {
    ($(#[$doc:meta])* $name:ident { $($(#[$rule_doc:meta])* $rule:ident: $published:literal,)+ }) => {
        $(#[$doc])*
        #[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, serde::Serialize, serde::Deserialize)]
        #[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
        pub struct $name { $($(#[$rule_doc])* #[serde(default)] pub $rule: bool,)+ }

        impl $crate::rules::Rules for $name {
            fn published() -> Self {
                Self { $($rule: $published,)+ }
            }

            fn repaired() -> Self {
                Self { $($rule: true,)+ }
            }

            fn entries(&self) -> Vec<(&'static str, $crate::rules::RuleValue)> {
                vec![$((stringify!($rule), $crate::rules::RuleValue::Switch(self.$rule)),)+]
            }

            fn set(
                &mut self,
                rule: &str,
                value: &$crate::rules::RuleValue,
            ) -> Result<(), $crate::rules::BadRule> {
                let bad = |allowed: String| $crate::rules::BadRule { rule: rule.to_owned(), allowed };
                let $crate::rules::RuleValue::Switch(on) = value else {
                    return Err(bad("true or false".to_owned()));
                };
                match rule {
                    $(stringify!($rule) => self.$rule = *on,)+
                    _ => return Err(bad([$(stringify!($rule)),+].join(", "))),
                }
                Ok(())
            }
        }
    };
}
pub(crate) use switches;

/// The rules of a kind that plays another system, and so has none to switch.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct NoRules {}

impl Rules for NoRules {
    fn published() -> Self {
        Self {}
    }

    fn repaired() -> Self {
        Self {}
    }

    fn entries(&self) -> Vec<(&'static str, RuleValue)> {
        Vec::new()
    }

    fn set(&mut self, rule: &str, _: &RuleValue) -> Result<(), BadRule> {
        let allowed = "another object, because this kind has no rules".to_owned();
        Err(BadRule { rule: rule.to_owned(), allowed })
    }
}
