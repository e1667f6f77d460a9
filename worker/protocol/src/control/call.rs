//! A person's act as a request of the API: the method, the path and the body.
//!
//! The page and the smoke test write it, the server reads it, and the description of the API
//! lists it, all of them from here.

use serde::de::DeserializeSeed;
use serde::{Deserialize, Deserializer, Serialize};

use super::{Alarm, Clock, Control, Crash, Fault};
use crate::ids::NodeId;
use crate::rules::RulesUpdate;

/// What a person does to one object, by the last word of its path:
/// `/api/labs/{lab}/objects/{kind}/{name}/{word}`.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ControlWord {
    /// `rules`
    Rules,
    /// `crash`
    Crash,
    /// `restart`
    Restart,
    /// `clock`
    Clock,
    /// `faults`
    Faults,
    /// `fault`
    Fault,
    /// `alarm`
    Alarm,
}

/// A request that asks for a control.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ControlCall {
    /// The HTTP method.
    pub method: &'static str,
    /// What follows the lab's own path, `/api/labs/{lab}`.
    pub path: String,
    /// JSON.
    pub body: String,
}

/// An empty object.
#[derive(Debug, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
struct Nothing {}

impl ControlWord {
    /// Every word.
    pub const ALL: [Self; 7] = [
        Self::Rules,
        Self::Crash,
        Self::Restart,
        Self::Clock,
        Self::Faults,
        Self::Fault,
        Self::Alarm,
    ];

    /// As it stands in the path.
    pub const fn as_str(self) -> &'static str {
        match self {
            Self::Rules => "rules",
            Self::Crash => "crash",
            Self::Restart => "restart",
            Self::Clock => "clock",
            Self::Faults => "faults",
            Self::Fault => "fault",
            Self::Alarm => "alarm",
        }
    }

    /// The word in a path.
    pub fn find(word: &str) -> Option<Self> {
        Self::ALL.into_iter().find(|one| one.as_str() == word)
    }

    /// `PUT` sets what the object has, `POST` makes it do something. A server takes either.
    pub const fn method(self) -> &'static str {
        match self {
            Self::Rules | Self::Clock | Self::Faults => "PUT",
            Self::Crash | Self::Restart | Self::Fault | Self::Alarm => "POST",
        }
    }

    /// The request with this body. Whoever sends one kind of control only, as the first page
    /// does, needs no code for the others.
    ///
    /// # Errors
    /// When the body cannot be written as JSON.
    pub fn call(self, to: &NodeId, body: &impl Serialize) -> serde_json::Result<ControlCall> {
        // The node's own text is `kind/name`, which is what the path wants.
        let path = format!("/objects/{to}/{}", self.as_str());
        Ok(ControlCall { method: self.method(), path, body: serde_json::to_string(body)? })
    }

    /// What its body looks like.
    #[cfg(feature = "schema")]
    pub(crate) fn schema(self, generator: &mut schemars::SchemaGenerator) -> schemars::Schema {
        match self {
            Self::Rules => generator.subschema_for::<RulesUpdate>(),
            Self::Crash => generator.subschema_for::<Crash>(),
            Self::Restart => generator.subschema_for::<Nothing>(),
            Self::Clock => generator.subschema_for::<Clock>(),
            Self::Faults => generator.subschema_for::<Vec<Fault>>(),
            Self::Fault => generator.subschema_for::<Fault>(),
            Self::Alarm => generator.subschema_for::<Alarm>(),
        }
    }
}

/// Reads the control that a body stands for.
impl<'de> DeserializeSeed<'de> for ControlWord {
    type Value = Control;

    fn deserialize<D: Deserializer<'de>>(self, body: D) -> Result<Control, D::Error> {
        Ok(match self {
            Self::Rules => Control::Rules(RulesUpdate::deserialize(body)?),
            Self::Crash => Control::Crash(Crash::deserialize(body)?),
            Self::Restart => {
                Nothing::deserialize(body)?;
                Control::Restart
            }
            Self::Clock => Control::Clock(Clock::deserialize(body)?),
            Self::Faults => Control::Faults(Vec::deserialize(body)?),
            Self::Fault => Control::AddFault(Fault::deserialize(body)?),
            Self::Alarm => Control::Alarm(Alarm::deserialize(body)?),
        })
    }
}

impl Control {
    /// The request that asks for it.
    ///
    /// # Errors
    /// When the body cannot be written as JSON.
    pub fn to_call(&self, to: &NodeId) -> serde_json::Result<ControlCall> {
        match self {
            Self::Rules(body) => ControlWord::Rules.call(to, body),
            Self::Crash(body) => ControlWord::Crash.call(to, body),
            Self::Restart => ControlWord::Restart.call(to, &Nothing {}),
            Self::Clock(body) => ControlWord::Clock.call(to, body),
            Self::Faults(body) => ControlWord::Faults.call(to, body),
            Self::AddFault(body) => ControlWord::Fault.call(to, body),
            Self::Alarm(body) => ControlWord::Alarm.call(to, body),
            // Of the lab's whole network; the object is one of those that it reaches.
            Self::Delivery(body) => {
                let (path, body) = ("/delivery".to_owned(), serde_json::to_string(body)?);
                Ok(ControlCall { method: "PUT", path, body })
            }
            Self::Outbox { id, action } => {
                let word: &str = action.into();
                let path = format!("/objects/{to}/outbox/{id}/{word}");
                Ok(ControlCall { method: "POST", path, body: "{}".to_owned() })
            }
        }
    }
}
