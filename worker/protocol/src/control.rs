//! Fault injection and other operator controls: rules, crashes, clock skew, network faults and
//! alarms. Each control is recorded in the event log.

use serde::{Deserialize, Serialize};
use strum::{Display, EnumString, IntoStaticStr};

use crate::ids::{Label, NodeId, ObjectKind, OffsetMs};
use crate::json::{DeserializeTagged, macro_rules_derive};
use crate::object::{self, Operation};
use crate::rules::{Preset, RuleValue, RulesUpdate};
use crate::sorted::SortedMap;
use crate::trace::{CrashPoint, DeliveryMode, Storage};
use crate::transaction::LEGS_MAX;
use crate::transaction::message::Message;

mod call;
mod takeover;
#[cfg(test)]
mod tests;

pub use crate::held_time::{HeldClocks, HoldTime, TimeHeld, can_hold};
pub use call::{ControlCall, ControlKind};
pub use takeover::Takeover;

/// The maximum number of active faults per object.
pub const FAULTS_MAX: usize = 16;

/// Crashes the object, immediately or at a crash point.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct Crash {
    /// The crash point.
    pub at: CrashPoint,
    /// Stay down until restarted. By default, the next request or alarm restarts the object.
    #[serde(default)]
    pub stay_down: bool,
    /// For `after_nth_vote` and `after_nth_ack`: which vote or ACK. Defaults to 1.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub n: Option<u64>,
    /// Set to `lost` to erase the object's storage.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub storage: Option<Storage>,
    /// For `before_persist`, `after_persist` and `after_send`: crash only on this operation or
    /// message.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub message: Option<Label>,
    /// For the same three crash points: crash only on a request from this client or object.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub from: Option<Label>,
}

impl Crash {
    /// A crash at this point, for any request.
    pub const fn new(at: CrashPoint, stay_down: bool) -> Self {
        Self { at, stay_down, n: None, storage: None, message: None, from: None }
    }

    /// Whether this request triggers the crash.
    pub(crate) fn matches(&self, operation: &str, from: Option<&Label>) -> bool {
        let is_message = self.message.as_ref().is_none_or(|name| name.as_str() == operation);
        is_message && (self.from.is_none() || self.from.as_ref() == from)
    }

    /// Returns an error message if the crash is invalid for this kind of object.
    pub fn problem(&self, kind: ObjectKind) -> Option<&'static str> {
        let has_filter = self.message.is_some() || self.from.is_some();
        if has_filter && (self.at.is_coordinator_only() || self.at == CrashPoint::Now) {
            return Some(
                "`message` and `from` apply only to `before_persist`, `after_persist` and \
                 `after_send`",
            );
        }
        let name = self.message.as_ref().map_or("", Label::as_str);
        let is_received =
            Operation::find(kind, name).is_some() || Message::sent_to(kind).contains(&name);
        if !name.is_empty() && !is_received {
            return Some("`message` must be an operation or message that this object receives");
        }
        if self.at.is_coordinator_only() && kind != ObjectKind::Transaction {
            return Some("only a transaction has this crash point");
        }
        match self.n {
            None => None,
            Some(_) if !self.at.is_counted() => {
                Some("`n` applies only to `after_nth_vote` and `after_nth_ack`")
            }
            Some(n) if n == 0 || n > LEGS_MAX as u64 => Some("`n` must be from 1 to 16"),
            Some(_) => None,
        }
    }
}

/// Skews the object's clock.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct Clock {
    /// The offset from real time, in ms. 0 removes the skew.
    pub offset_ms: OffsetMs,
}

/// What a fault does to a message.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub enum FaultAction {
    /// The object cannot be reached: the request never arrives.
    Unreachable,
    /// With an `atomic_…` rule off, delays the second half of a step for `delay_ms` or until the
    /// faults are cleared.
    SlowStore,
    /// Holds an outgoing message for manual delivery.
    Hold,
    /// Drops the message. Objects are not notified; an HTTP client gets a 503.
    Drop,
    /// Delays the message by `delay_ms`.
    Delay,
    /// Delivers the message twice. An HTTP response cannot be duplicated.
    Duplicate,
}

impl FaultAction {
    /// Whether the action applies to a message in transit.
    pub const fn is_network_fault(self) -> bool {
        matches!(self, Self::Hold | Self::Drop | Self::Delay | Self::Duplicate)
    }

    const fn as_str(self) -> &'static str {
        match self {
            Self::Unreachable => "unreachable",
            Self::SlowStore => "slow store",
            Self::Hold => "hold",
            Self::Drop => "drop",
            Self::Delay => "delay",
            Self::Duplicate => "duplicate",
        }
    }
}

/// What happens after a fault drops a request or its response.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
#[derive(Display, EnumString)]
#[strum(serialize_all = "snake_case")]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub enum FollowUp {
    /// The lease named in the request is revoked, so another client can acquire it.
    Takeover,
    /// The lease is revoked. Another client then acquires it, claims the resource and releases the
    /// lease, all before the caller gets a response.
    AnotherHolder,
}

/// A fault that applies to matching messages.
///
/// `unreachable` and `slow_store` apply to incoming requests. `hold`, `drop`, `delay` and
/// `duplicate` apply to messages that the object sends; the last three also apply to client
/// requests. To affect a response, put the fault on the responding object, set `reply`, and name
/// the request in `message`. A client cannot tell a dropped request from a dropped response.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct Fault {
    /// The operation or message to match, such as `acquire` or `prepare`; `*` matches all.
    pub message: String,
    /// Match only requests from this client or object.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub from: Option<Label>,
    /// Match only messages to this object.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub to: Option<Label>,
    /// Apply the fault to the response instead of the request.
    #[serde(default, skip_serializing_if = "is_false")]
    pub reply: bool,
    /// The fault's effect.
    pub action: FaultAction,
    /// The delay in ms. Required for `slow_store` and `delay`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[cfg_attr(feature = "schema", schemars(range(max = Fault::DELAY_MAX_MS)))]
    pub delay_ms: Option<u64>,
    /// How many messages to affect. By default, the fault lasts until the faults are replaced.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub times: Option<u32>,
    /// What happens after a resource's `claim`, `read` or `write`, or its response, is dropped.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub then: Option<FollowUp>,
}

/// The operations of this kind of object.
fn operations(kind: ObjectKind) -> Vec<&'static str> {
    let operations = Operation::ALL.iter().filter(|operation| operation.kind() == kind);
    operations.map(|operation| operation.as_str()).collect()
}

/// Whether this kind of object has a rule that, when off, splits a step into two writes.
fn has_atomicity_rule(kind: ObjectKind) -> bool {
    let rules = object::rules(kind, Preset::Repaired);
    rules.iter().any(|(rule, _)| rule.starts_with("atomic_"))
}

impl Fault {
    /// The longest delay, in ms.
    pub const DELAY_MAX_MS: u64 = 60_000;

    /// A permanent fault that matches this message from any sender.
    pub fn new(action: FaultAction, message: &str) -> Self {
        let message = message.to_owned();
        let (from, to, delay_ms, times, then) = (None, None, None, None, None);
        Self { message, from, to, reply: false, action, delay_ms, times, then }
    }

    /// Returns an error message if the fault is invalid for this kind of object.
    pub fn problem(&self, kind: ObjectKind) -> Option<String> {
        self.problem_at("", kind)
    }

    /// Like `problem`, with a prefix for the field's path, such as `[0].`.
    fn problem_at(&self, place: &str, kind: ObjectKind) -> Option<String> {
        let problem = self.field_problem(kind).map(str::to_owned);
        problem.or_else(|| {
            if self.action.is_network_fault() {
                self.outgoing_problem(place, kind)
            } else {
                self.incoming_problem(place, kind)
            }
        })
    }

    /// Whether the fault applies to client requests. If the name or `*` also matches a message that
    /// the object sends, that message takes precedence.
    pub fn applies_to_calls(&self, kind: ObjectKind) -> bool {
        let messages = if self.reply { Message::answered_by(kind) } else { Message::sent_by(kind) };
        let message = self.message.as_str();
        self.action.is_network_fault()
            && self.action != FaultAction::Hold
            && match message {
                "*" => messages.is_empty(),
                _ => !messages.contains(&message) && Operation::find(kind, message).is_some(),
            }
    }

    fn call_problem(&self, kind: ObjectKind) -> Option<&'static str> {
        let has_grant =
            kind == ObjectKind::Resource && ["claim", "read", "write"].contains(&&*self.message);
        match self.action {
            _ if self.to.is_some() => Some("`to` does not apply to client requests: remove it"),
            FaultAction::Duplicate if self.reply => {
                Some("an HTTP response cannot be duplicated: remove `reply`")
            }
            action if self.then.is_some() && !(has_grant && action == FaultAction::Drop) => {
                Some("`then` applies only to `drop` of a `claim`, `read` or `write`")
            }
            _ => None,
        }
    }

    fn field_problem(&self, kind: ObjectKind) -> Option<&'static str> {
        let targets_calls = self.applies_to_calls(kind);
        if let Some(problem) = self.call_problem(kind).filter(|_| targets_calls) {
            return Some(problem);
        }
        let is_network = self.action.is_network_fault();
        let has_long_delay = self.delay_ms.is_none_or(|ms| ms > Self::DELAY_MAX_MS);
        match self.action {
            _ if self.times == Some(0) => Some("`times` must be at least 1"),
            _ if !is_network && (self.reply || self.to.is_some()) => {
                Some("`to` and `reply` apply only to `hold`, `drop`, `delay` and `duplicate`")
            }
            _ if self.then.is_some() && !targets_calls => {
                Some("`then` applies only to `drop` of a `claim`, `read` or `write`")
            }
            _ if is_network && !targets_calls && self.from.is_some() => {
                Some("`from` does not apply to outgoing messages: use `to`")
            }
            FaultAction::SlowStore if has_long_delay => {
                Some("`slow_store` needs `delay_ms` from 0 to 60000")
            }
            FaultAction::Delay if has_long_delay => {
                Some("`delay` needs `delay_ms` from 0 to 60000")
            }
            FaultAction::SlowStore if !has_atomicity_rule(kind) => Some(
                "this object always writes atomically: `slow_store` requires an `atomic_…` rule",
            ),
            FaultAction::SlowStore | FaultAction::Delay => None,
            _ if self.delay_ms.is_some() => {
                Some("`delay_ms` applies only to `slow_store` and `delay`")
            }
            _ => None,
        }
    }

    /// Checks that the object can receive this operation or message.
    fn incoming_problem(&self, place: &str, kind: ObjectKind) -> Option<String> {
        let mut names = operations(kind);
        // `slow_store` applies only to client requests.
        if self.action == FaultAction::Unreachable {
            let is_new = |name: &&&str| !names.contains(*name);
            let messages: Vec<_> = Message::sent_to(kind).iter().filter(is_new).copied().collect();
            names.extend(messages);
        }
        let message = self.message.as_str();
        if message == "*" || names.contains(&message) {
            return None;
        }
        let names = names.join("`, `");
        Some(format!("`{place}message` is {message:?}: use `{names}` or `*` for all"))
    }

    /// Checks that the object sends or responds to this message. Otherwise, the fault would never
    /// trigger.
    fn outgoing_problem(&self, place: &str, kind: ObjectKind) -> Option<String> {
        let message = self.message.as_str();
        let (verb, messages_of): (_, fn(ObjectKind) -> &'static [&'static str]) = if self.reply {
            ("answers", Message::answered_by)
        } else {
            ("sends", Message::sent_by)
        };
        let is_known = messages_of(kind).contains(&message) || self.applies_to_calls(kind);
        if is_known {
            return None;
        }
        if messages_of(kind).is_empty() && self.action == FaultAction::Hold {
            let advice = "use `drop`, `delay` or `duplicate` on its requests";
            return Some(format!("this {} sends no messages to hold: {advice}", kind.as_str()));
        }
        if messages_of(kind).is_empty() {
            let (names, kind) = (operations(kind).join("`, `"), kind.as_str());
            return Some(format!(
                "`{place}message` is {message:?}: this {kind} accepts `{names}`, or `*` for all"
            ));
        }
        let owner =
            ObjectKind::ALL.into_iter().find(|other| messages_of(*other).contains(&message));
        let hint = match owner {
            _ if message == "*" => return None,
            Some(ObjectKind::Account) => format!(", which an account {verb}"),
            Some(ObjectKind::Acceptor) => format!(", which an acceptor {verb}"),
            Some(_) => format!(", which a transaction {verb}"),
            None => String::new(),
        };
        let names = messages_of(kind).join("`, `");
        Some(format!("`{place}message` is {message:?}{hint}: use `{names}` or `*` for all"))
    }

    /// Whether the fault does `action` to this operation from this sender.
    pub fn matches(&self, action: FaultAction, operation: &str, from: Option<&Label>) -> bool {
        let is_message = self.message == "*" || self.message == operation;
        let is_sender = self.from.is_none() || self.from.as_ref() == from;
        self.action == action && is_message && is_sender
    }

    /// Whether the fault matches this outgoing message.
    pub(crate) fn matches_outgoing(&self, message: &Message, to: &NodeId) -> bool {
        let operation = if self.reply { message.answers() } else { Some(message.operation()) };
        let is_message =
            operation.is_some_and(|operation| self.message == "*" || self.message == operation);
        let is_receiver = self.to.as_ref().is_none_or(|name| name.as_str() == to.name());
        self.action.is_network_fault() && is_message && is_receiver
    }

    /// One line for the log: `unreachable: acquire from A, 2 times`.
    pub fn summary(&self) -> String {
        let reply = if self.reply { "reply to " } else { "" };
        let mut text = format!("{}: {reply}{}", self.action.as_str(), self.message);
        if let Some(from) = &self.from {
            text += &format!(" from {from}");
        }
        if let Some(to) = &self.to {
            text += &format!(" to {to}");
        }
        if matches!(self.action, FaultAction::SlowStore | FaultAction::Delay) {
            text += &format!(", {} ms", self.delay_ms.unwrap_or(0));
        }
        match self.times {
            None => {}
            Some(1) => text += ", once",
            Some(times) => text += &format!(", {times} times"),
        }
        if self.then == Some(FollowUp::AnotherHolder) {
            text += ", then another holder claims the resource";
        } else if self.then == Some(FollowUp::Takeover) {
            text += ", then the lease is revoked";
        }
        text
    }
}

#[allow(clippy::trivially_copy_pass_by_ref, reason = "serde passes a reference")]
fn is_false(value: &bool) -> bool {
    !*value
}

/// What happens to the alarm.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
#[derive(Display, EnumString)]
#[strum(serialize_all = "snake_case")]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub enum AlarmAction {
    /// Fires the alarm now.
    Fire,
    /// Suspends the alarm until it is resumed.
    Suppress,
    /// Resumes the alarm. An overdue alarm fires immediately.
    Resume,
}

/// Controls the object's alarm.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct Alarm {
    /// Whether to fire, suspend or resume the alarm.
    pub action: AlarmAction,
}

/// Sets how messages between objects are delivered.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct Delivery {
    /// The delivery mode. Switching to `auto` releases waiting messages.
    pub mode: DeliveryMode,
}

/// What happens to a message that waits in an outbox.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
#[derive(EnumString, IntoStaticStr)]
#[strum(serialize_all = "snake_case")]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub enum OutboxAction {
    /// Delivers the message.
    Deliver,
    /// Drops the message.
    Drop,
    /// Adds a duplicate to the outbox.
    Duplicate,
}

/// An operator's command to an object.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(tag = "control", content = "body", rename_all = "snake_case")]
pub enum Control {
    /// `PUT …/rules`
    Rules(RulesUpdate),
    /// `POST …/crash`
    Crash(Crash),
    /// `POST …/restart`
    Restart,
    /// `PUT …/clock`
    Clock(Clock),
    /// `PUT …/faults`: replaces the active faults.
    Faults(Vec<Fault>),
    /// `POST …/fault`: adds to the active faults.
    AddFault(Fault),
    /// `POST …/alarm`
    Alarm(Alarm),
    /// `PUT /api/labs/{lab}/delivery`, for each of the lab's objects.
    Delivery(Delivery),
    /// `POST …/outbox/{id}/{action}`
    Outbox {
        /// The message's number in the outbox.
        id: u64,
        /// What to do with the message.
        action: OutboxAction,
    },
}

impl Control {
    /// Returns an error message if the control is invalid for this kind of object. The simulator
    /// and the Worker check this before they create the object.
    pub fn problem(&self, kind: ObjectKind) -> Option<String> {
        match self {
            Self::Rules(update) => {
                object::check_rules(kind, update).err().map(|bad| bad.to_string())
            }
            Self::Crash(crash) => crash.problem(kind).map(str::to_owned),
            Self::Faults(faults) if faults.len() > FAULTS_MAX => Some(too_many_faults()),
            Self::Faults(faults) => {
                let mut faults = faults.iter().enumerate();
                faults.find_map(|(index, fault)| fault.problem_at(&format!("[{index}]."), kind))
            }
            Self::AddFault(fault) => fault.problem(kind),
            Self::Restart
            | Self::Clock(_)
            | Self::Alarm(_)
            | Self::Delivery(_)
            | Self::Outbox { .. } => None,
        }
    }

    /// Whether the control clears all faults, which also ends a `slow_store` delay.
    pub fn heals(&self) -> bool {
        matches!(self, Self::Faults(faults) if faults.is_empty())
    }

    /// Whether the control takes effect immediately, which is impossible while the object is down.
    pub(crate) fn needs_a_running_object(&self) -> bool {
        matches!(
            self,
            Self::Crash(Crash { at: CrashPoint::Now, .. })
                | Self::Alarm(Alarm { action: AlarmAction::Fire })
        )
    }
}

/// The error message for exceeding [`FAULTS_MAX`].
pub(crate) fn too_many_faults() -> String {
    format!("at most {FAULTS_MAX} faults at once")
}

/// The result of a control.
#[macro_rules_derive(DeserializeTagged!)]
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[serde(tag = "outcome", rename_all = "snake_case")]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub enum ControlReply {
    /// The rules were updated.
    RulesSet {
        /// The current rules, by name.
        rules: SortedMap<String, RuleValue>,
    },
    /// The object will crash when it reaches the crash point.
    CrashArmed {
        /// The crash point.
        at: CrashPoint,
    },
    /// The object has crashed or is about to.
    Crashed,
    /// The object restarted.
    Restarted {
        /// Starts at 1 and increases with each restart after a crash.
        incarnation: u64,
    },
    /// The object was already running.
    AlreadyRunning,
    /// The clock offset was set.
    ClockSet {
        /// The offset, in ms.
        offset_ms: i64,
    },
    /// The faults were updated.
    FaultsSet {
        /// The number of active faults.
        n_faults: u64,
    },
    /// The alarm fired.
    AlarmFired,
    /// The alarm is suspended.
    AlarmSuppressed,
    /// The alarm was resumed.
    AlarmResumed,
    /// The delivery mode was set.
    DeliverySet {
        /// The new mode.
        mode: DeliveryMode,
    },
    /// The control was rejected. Nothing was changed.
    Refused {
        /// The cause and the next step.
        reason: String,
    },
    /// The message was released for delivery.
    MessageReleased {
        /// The message's ID.
        id: u64,
    },
    /// The message was dropped.
    MessageDropped {
        /// The message's ID.
        id: u64,
    },
    /// The message was duplicated.
    MessageDuplicated {
        /// The duplicate's ID.
        id: u64,
    },
    /// The outbox has no waiting message with this ID.
    NoSuchMessage {
        /// The requested ID.
        id: u64,
    },
}
