//! What the event log records about a client that runs a script's job.

use serde::{Deserialize, Serialize};

use crate::ids::{Label, Name};

/// A client's place in its job, and how it got there.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct JobState {
    /// The index of the next step's line. Once the job has ended, it is past the last line.
    pub line: usize,
    /// The name of the next request, or else `sleep` or `clock`. Absent once the job has ended, and in
    /// logs from earlier releases.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub call: Option<Label>,
    /// The function that a new job calls, with its arguments, as in `adjust amount=20`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub invocation: Option<String>,
    /// How often the job has started over.
    pub n_retries: u32,
    /// When the current `sleep` ends, in ms of held time since the run began.
    pub wakes_at_ms: Option<u64>,
    /// What the step has taken in. Absent for a crash, and in logs from earlier releases.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub input: Option<JobInput>,
    /// The `code` of the error that the step's request has thrown. Absent in logs from earlier releases.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub thrown: Option<String>,
    /// Present if the step has begun a loop's next iteration.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub iteration: Option<Iteration>,
    /// The title of each assertion that the step has checked, with whether it held.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub assertions: Vec<(String, bool)>,
    /// Each branch by which the step has skipped a request or left early, and any failed assertion.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub skips: Vec<Basis>,
    /// In logs from earlier releases: whether the job starts over after its `finally` lines.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub will_retry: Option<bool>,
    /// In logs from earlier releases: the job's variables.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub variables: Option<Vec<(Label, i64)>>,
    /// In logs from earlier releases: the locks that the client has acquired.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub locks: Option<Vec<Name>>,
}

/// A request or a branch of a function, with the responses that it depends on.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct Basis {
    /// The index of its line, as in [`JobState::line`].
    pub line: usize,
    /// The index of the line that has called its function, if several lines do.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub caller: Option<usize>,
    /// Whether it is a branch that has kept the client in a loop.
    #[serde(default, skip_serializing_if = "core::ops::Not::not")]
    pub is_loop: bool,
    /// What its arguments or its condition were computed from, and the branches that have led to it.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub inputs: Vec<Dependency>,
}

/// What an earlier step of the same attempt has taken in.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct Dependency {
    /// How many steps the client has ended since that one.
    pub age: usize,
    /// The field that was used, if the response is a record.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub field: Option<Label>,
    /// The index of the line of the branch or the `catch` that has tested it on the way.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub check: Option<usize>,
}

/// Everything from outside that decides where a step leads, so that it can be taken again.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct JobInput {
    /// The held time since the run began.
    pub run_ms: u64,
    /// The JSON of the response, if the step was a request that got one.
    pub response: Option<String>,
}

/// What an iteration of a loop has achieved.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub enum Iteration {
    /// The client is in a new state.
    Advances,
    /// The client is in a state in which it has been before, as after a poll.
    Repeats,
}

/// How a job has left a line.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub enum JobTurn {
    /// The client has a new job, and stands before its first step.
    Begins,
    /// It goes on, or ends after its last line.
    Continues,
    /// It returns early or gives up, so only its `finally` blocks are left.
    Stops,
    /// It starts over.
    Retries,
    /// Its process has crashed, without running the `finally` blocks.
    Crashes,
}

#[cfg(test)]
mod tests {
    use crate::trace::TraceKind;

    /// The event as 0.3.0 stores it.
    const STORED: &str = r#"{"kind":"job_moved","turn":"stops","condition":"status=paid","state":{
        "line":5,"n_retries":1,"will_retry":false,"variables":[["status",1]],"locks":["billing"],
        "wakes_at_ms":null}}"#;

    /// The event as 0.4.0 stores it.
    const STORED_WITH_INPUT: &str = r#"{"kind":"job_moved","turn":"continues","condition":null,"state":{
        "line":11,"call":"read","n_retries":0,"wakes_at_ms":null,"iteration":"repeats",
        "input":{"run_ms":30000,"response":"{\"outcome\":\"released\"}"},
        "assertions":[["In stock",true]]}}"#;

    /// A request and a branch with their inputs, as 0.4.0 stores them.
    const STORED_BASES: [&str; 2] = [
        r#"{"kind":"request_sent","to":"provider/stripe","operation":"call","summary":"charge",
        "asked":{},"basis":{"line":14,"caller":20,"inputs":[{"age":1},{"age":0,"field":"status","check":12}]}}"#,
        r#"{"kind":"job_moved","turn":"stops","condition":"paid","state":{"line":18,"n_retries":0,
        "wakes_at_ms":null,"skips":[{"line":13,"is_loop":true,"inputs":[{"age":0,"field":"paid"}]}]}}"#,
    ];

    /// A new job, as 0.4.0 stores it.
    const STORED_BEGINNING: &str = r#"{"kind":"job_moved","turn":"begins","condition":null,"state":{
        "line":7,"call":"acquire","invocation":"adjust amount=-5","n_retries":0,"wakes_at_ms":null}}"#;

    #[test]
    fn a_stored_move_opens_whole() {
        for text in [STORED, STORED_WITH_INPUT, STORED_BEGINNING].into_iter().chain(STORED_BASES) {
            let event: TraceKind = serde_json::from_str(text).unwrap();
            let stored: serde_json::Value = serde_json::from_str(text).unwrap();
            assert_eq!(serde_json::to_value(&event).unwrap(), stored);
        }
    }
}
