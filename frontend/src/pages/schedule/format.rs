//! Parses and validates the schedule files that `fencepost check` writes. See `docs/schedules.md`.

use serde::Deserialize;
use serde_json::Value;

/// The latest format that this release reads.
const FORMAT: u64 = 1;
const EVENTS_MAX: usize = 2_000;
const NODES_MAX: usize = 32;

/// One run of a learner's code that violated an invariant. It has at least one event.
#[derive(Debug, Deserialize)]
pub(super) struct Schedule {
    pub(super) exercise: String,
    pub(super) title: String,
    pub(super) invariant: String,
    pub(super) violation: String,
    pub(super) events: Vec<Event>,
}

#[derive(Debug, Deserialize)]
pub(super) struct Event {
    pub(super) at_ms: u64,
    pub(super) node: String,
    pub(super) kind: Kind,
    /// The recipient of a request or response.
    pub(super) to: Option<String>,
    /// Connects a request or response to its deliveries and drops.
    pub(super) message: Option<u64>,
    #[serde(default)]
    pub(super) label: String,
    text: Option<String>,
    /// The node's whole storage after this event.
    pub(super) tables: Option<Vec<Table>>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Deserialize)]
#[serde(rename_all = "lowercase")]
pub(super) enum Kind {
    Request,
    Response,
    Deliver,
    Drop,
    Commit,
    Crash,
    Restart,
    Pause,
    Resume,
    Alarm,
    Fault,
    Violation,
    /// Also stands for kinds that a later release adds.
    #[serde(other)]
    Note,
}

#[derive(Debug, Deserialize)]
pub(super) struct Table {
    pub(super) name: String,
    pub(super) columns: Vec<String>,
    pub(super) rows: Vec<Vec<Value>>,
}

impl Schedule {
    pub(super) fn parse(text: &str) -> Result<Self, String> {
        let json: Value = serde_json::from_str(text).unwrap_or_default();
        let format = json["schedule"].as_u64().ok_or(
            "This file is not a schedule, or it is incomplete. Choose the JSON file that \
             `fencepost check` wrote.",
        )?;
        if format > FORMAT {
            return Err(
                "This schedule is from a later release. Open it on a newer deployment.".to_owned()
            );
        }
        serde_json::from_value(json)
            .map_err(|error| error.to_string())
            .and_then(Self::validate)
            .map_err(|cause| {
                format!("This schedule is invalid: {cause}. Run `fencepost check` again.")
            })
    }

    fn validate(self) -> Result<Self, String> {
        let count = self.events.len();
        if !(1..=EVENTS_MAX).contains(&count) {
            return Err(format!("it has {count} events, but must have 1 to {EVENTS_MAX}"));
        }
        if self.nodes().len() > NODES_MAX {
            return Err(format!("it has more than {NODES_MAX} nodes"));
        }
        if !self.exercise.chars().all(|c| c.is_ascii_alphanumeric() || c == '-') {
            return Err("`exercise` is not an exercise name".to_owned());
        }
        for (index, event) in self.events.iter().enumerate() {
            let is_ragged =
                |table: &Table| table.rows.iter().any(|row| row.len() != table.columns.len());
            let problem = match (event.kind, self.send_before(index)) {
                _ if event.is_send() && (event.to.is_none() || event.message.is_none()) => {
                    "needs `to` and `message`"
                }
                (Kind::Request | Kind::Response, Some(_)) => "reuses a message ID",
                (Kind::Deliver | Kind::Drop, None) => "refers to a message that was not sent",
                _ if event.tables.iter().flatten().any(is_ragged) => {
                    "has a row that does not match its table's columns"
                }
                _ => continue,
            };
            return Err(format!("event {} {problem}", index + 1));
        }
        Ok(self)
    }

    /// The clients and Durable Objects, in order of appearance.
    pub(super) fn nodes(&self) -> Vec<&str> {
        let mut nodes = Vec::new();
        for event in &self.events {
            for node in std::iter::once(event.node.as_str()).chain(event.to.as_deref()) {
                if !nodes.contains(&node) {
                    nodes.push(node);
                }
            }
        }
        nodes
    }

    /// The index of the violation, or else of the last event.
    pub(super) fn violation_index(&self) -> usize {
        let violation = self.events.iter().position(|event| event.kind == Kind::Violation);
        violation.unwrap_or(self.events.len() - 1)
    }

    /// Describes the event at `index`. Backticks mark code.
    pub(super) fn describe(&self, index: usize) -> String {
        let event = &self.events[index];
        match (&event.text, event.kind, self.send_before(index)) {
            (Some(text), ..) => text.clone(),
            (None, Kind::Deliver, Some(send)) => format!("`{}` is delivered.", send.label),
            (None, Kind::Drop, Some(send)) => format!("`{}` is lost.", send.label),
            _ => event.label.clone(),
        }
    }

    /// The earlier request or response with the same message ID as the event at `index`.
    pub(super) fn send_before(&self, index: usize) -> Option<&Event> {
        let message = self.events[index].message;
        self.events[..index].iter().find(|event| event.is_send() && event.message == message)
    }
}

impl Event {
    pub(super) fn is_send(&self) -> bool {
        matches!(self.kind, Kind::Request | Kind::Response)
    }
}
