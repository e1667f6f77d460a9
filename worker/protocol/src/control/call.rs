//! Maps a [`Control`] to and from an HTTP request: method, path and body.
//!
//! The front end, the smoke test, the Worker and the OpenAPI document all share this mapping.

use serde::de::DeserializeSeed;
use serde::{Deserialize, Deserializer, Serialize};

use super::{Alarm, Clock, Control, Crash, Fault};
use crate::ids::NodeId;
use crate::rules::RulesUpdate;

/// The kind of a per-object control, named by the last segment of its path:
/// `/api/labs/{lab}/objects/{kind}/{name}/{control}`.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ControlKind {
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

/// The HTTP request for a control.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ControlCall {
    /// The HTTP method.
    pub method: &'static str,
    /// The path, relative to `/api/labs/{lab}`.
    pub path: String,
    /// The JSON body.
    pub body: String,
}

/// An empty object.
#[derive(Debug, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
struct Nothing {}

impl ControlKind {
    /// All kinds of per-object control.
    pub const ALL: [Self; 7] = [
        Self::Rules,
        Self::Crash,
        Self::Restart,
        Self::Clock,
        Self::Faults,
        Self::Fault,
        Self::Alarm,
    ];

    /// The path segment.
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

    /// Parses a path segment.
    pub fn find(segment: &str) -> Option<Self> {
        Self::ALL.into_iter().find(|kind| kind.as_str() == segment)
    }

    /// `PUT` for a setting, `POST` for an action. The Worker accepts either method.
    pub const fn method(self) -> &'static str {
        match self {
            Self::Rules | Self::Clock | Self::Faults => "PUT",
            Self::Crash | Self::Restart | Self::Fault | Self::Alarm => "POST",
        }
    }

    /// Builds the request with this body. Unlike [`Control::to_call`], this does not link the
    /// serializers of the other controls.
    ///
    /// # Errors
    /// Fails if the body cannot be serialized.
    pub fn call(self, to: &NodeId, body: &impl Serialize) -> serde_json::Result<ControlCall> {
        // An object's ID is displayed as `kind/name`, the form that the path needs.
        let path = format!("/objects/{to}/{}", self.as_str());
        Ok(ControlCall { method: self.method(), path, body: serde_json::to_string(body)? })
    }

    /// The JSON Schema of the request body.
    #[cfg(feature = "schema")]
    pub fn schema(self, generator: &mut schemars::SchemaGenerator) -> schemars::Schema {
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

/// Deserializes a request body as this kind of control.
impl<'de> DeserializeSeed<'de> for ControlKind {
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
    /// Builds the HTTP request that applies this control to the object `to`.
    ///
    /// # Errors
    /// Fails if the body cannot be serialized.
    pub fn to_call(&self, to: &NodeId) -> serde_json::Result<ControlCall> {
        match self {
            Self::Rules(body) => ControlKind::Rules.call(to, body),
            Self::Crash(body) => ControlKind::Crash.call(to, body),
            Self::Restart => ControlKind::Restart.call(to, &Nothing {}),
            Self::Clock(body) => ControlKind::Clock.call(to, body),
            Self::Faults(body) => ControlKind::Faults.call(to, body),
            Self::AddFault(body) => ControlKind::Fault.call(to, body),
            Self::Alarm(body) => ControlKind::Alarm.call(to, body),
            // The delivery mode applies to the whole lab, so the path names no object.
            Self::Delivery(body) => {
                let (path, body) = ("/delivery".to_owned(), serde_json::to_string(body)?);
                Ok(ControlCall { method: "PUT", path, body })
            }
            Self::Outbox { id, action } => {
                let segment: &str = action.into();
                let path = format!("/objects/{to}/outbox/{id}/{segment}");
                Ok(ControlCall { method: "POST", path, body: "{}".to_owned() })
            }
        }
    }
}
