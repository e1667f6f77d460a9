//! Renders the tables in `docs/limits.md`.

use protocol::control::{self, Fault};
use protocol::ids::{self, OffsetMs, TtlMs, VoteWithinMs, WaitMs};
use protocol::transaction::{self, account};
use protocol::{apiserver, cache, fence, lease, provider, shard};

use crate::markdown::table;
use crate::source::constant;

pub(crate) fn labs() -> String {
    limits([
        ("Events in the log", count(worker("lab/events.rs", "EVENTS_MAX"))),
        (
            "Objects, excluding finished transactions",
            count(worker("lab/registry.rs", "OBJECTS_MAX")),
        ),
        ("Objects in total", count(worker("lab/registry.rs", "OBJECTS_HARD_MAX"))),
        (
            "Requests, rows or seconds of active time, in a guest's lab",
            count(worker("lab/guest_allowance.rs", "LIFETIME_USAGE_MAX")),
        ),
        ("WebSockets with the secret lab ID", count(worker("lab/sockets.rs", "SOCKETS_MAX"))),
        ("WebSockets with the read-only ID", count(worker("lab/sockets.rs", "VIEWERS_MAX"))),
    ])
}

pub(crate) fn settings() -> String {
    let rate = worker("runtime/limits.rs", "REQUESTS_PER_HOUR");
    let default = |name| duration(worker("runtime/limits.rs", name));
    let rows = [
        ("LAB_REQUESTS_PER_HOUR", count(rate), "Requests per lab, including calls between objects"),
        ("THROTTLE_MS", default("THROTTLE_MS"), "Delay before a 429 response"),
        ("LAB_REST_MS", default("DORMANT_AFTER_MS"), "Idle time until a lab suspends its alarms"),
        ("LAB_IDLE_MS", default("IDLE_MS"), "Idle time until a lab is deleted, or a room closes"),
    ];
    let rows = rows.map(|(name, value, meaning)| [format!("`{name}`"), value, meaning.to_owned()]);
    table(["Variable", "Default", "Meaning"], rows)
}

pub(crate) fn requests() -> String {
    let range = |min, max| format!("{} to {}", duration(min), duration(max));
    limits([
        ("Request body, in bytes", count(worker("http/request.rs", "BODY_BYTES_MAX"))),
        ("Characters in a name or label", count(ids::NAME_LENGTH_MAX)),
        ("Largest token, value or balance", count(ids::MAX_SAFE_INTEGER)),
        ("Lease TTL", range(TtlMs::MIN, TtlMs::MAX)),
        ("Queue wait or lock delay", duration(WaitMs::MAX)),
        ("Vote timeout", range(VoteWithinMs::MIN, VoteWithinMs::MAX)),
        ("Legs per transaction", count(transaction::LEGS_MAX)),
        ("Active faults per object", count(control::FAULTS_MAX)),
        ("Injected delay", duration(Fault::DELAY_MAX_MS)),
        ("Clock skew, in either direction", duration(OffsetMs::MAX.unsigned_abs())),
        (
            "Bytes of stored events per WebSocket connection",
            count(worker("lab/sockets.rs", "BACKLOG_BYTES_MAX")),
        ),
        ("Events per page of the log", count(worker("lab/dispatch.rs", "PAGE_EVENTS_MAX"))),
    ])
}

pub(crate) fn objects() -> String {
    let private = |file, name| count(constant(&format!("worker/protocol/src/{file}"), name));
    limits([
        ("Idempotency keys per object", private("idempotency.rs", "IDS_MAX")),
        ("Queued requests per lease", count(lease::WAITERS_MAX)),
        ("Keys per resource or shard", count(fence::KEYS_MAX)),
        ("Fences per resource", count(fence::SCOPES_MAX)),
        ("Clients with sequence numbers per shard", count(shard::CLIENTS_MAX)),
        ("Queued jobs per shard", private("shard/work.rs", "JOBS_MAX")),
        ("In-doubt or heuristically resolved transactions per account", count(account::HOLDS_MAX)),
        ("Leases per Kubernetes API server", count(apiserver::LEASES_MAX)),
        ("Unexpired idempotency keys per provider", count(provider::KEYS_MAX)),
        ("Drafts per provider", count(provider::DRAFTS_MAX)),
        ("Distinct actions per provider", count(provider::ACTIONS_MAX)),
        ("Tables per database", count(worker("../sql/src/schema.rs", "TABLES_MAX"))),
        ("Columns per table", count(worker("../sql/src/schema.rs", "COLUMNS_MAX"))),
        ("Rows per table", count(worker("../sql/src/database.rs", "ROWS_MAX"))),
        (
            "Open transactions per database",
            count(worker("../sql/src/database.rs", "TRANSACTIONS_MAX")),
        ),
        ("Keys per cache", count(cache::KEYS_MAX)),
        ("Messages in an object's outbox", private("host/network.rs", "OUTBOX_MAX")),
    ])
}

pub(crate) fn rooms() -> String {
    let socket = |name| worker("room/messages.rs", name);
    let window = duration(socket("RATE_LIMIT_WINDOW_MS"));
    let own_labs = constant("frontend/src/room/attendee.rs", "OWN_LABS_MAX");
    limits([
        ("Attendees", count(room::ATTENDEES_MAX)),
        ("Further places, only for devices with the room's key", count(room::HOST_PLACES)),
        ("Attendees who use polling", count(room::POLLING_ATTENDEES_MAX)),
        (
            "Presenter's labs per day beyond the budget",
            count(worker("room/allowance.rs", "LABS_PER_DAY")),
        ),
        ("Room size up to which **Try it yourself** uses Durable Objects", count(own_labs)),
        ("Earlier rounds of voting kept", count(room::ROUNDS_MAX)),
        ("Wins, one per attendee and challenge", count(room::presentation::WINS_MAX)),
        ("A win's list of moves, in bytes", count(room::presentation::MOVES_BYTES_MAX)),
        ("Attendee's message size, in bytes", count(socket("MESSAGE_BYTES_MAX"))),
        ("Messages per connection", format!("{} per {window}", socket("RATE_LIMIT_MESSAGES"))),
    ])
}

pub(crate) fn plans() -> String {
    use room::plan;
    limits([
        (
            "Plan file, in bytes",
            count(constant("frontend/core/src/workshop/plan_file.rs", "FILE_BYTES_MAX")),
        ),
        ("Plan as JSON, in bytes", count(plan::PLAN_BYTES_MAX)),
        ("Stops", count(plan::STOPS_MAX)),
        ("Minutes per stop", count(plan::MINUTES_MAX)),
        ("Characters in a title or question", count(plan::TITLE_CHARS_MAX)),
        ("Answers per question", format!("2 to {}", plan::CHOICES_MAX)),
        ("Characters in an answer", count(plan::ANSWER_CHARS_MAX)),
        ("Characters in notes or a slide's text", count(plan::TEXT_CHARS_MAX)),
        ("Characters in a script", count(plan::SCRIPT_CHARS_MAX)),
    ])
}

pub(crate) fn sandbox() -> String {
    let documents = |name| count(constant("frontend/core/src/documents.rs", name));
    let sharing = |file, name| count(constant(&format!("frontend/src/sharing/{file}"), name));
    limits([
        (
            "Moves in one run of the running system",
            count(constant("frontend/core/src/engine/running/record.rs", "MOVES_MAX")),
        ),
        ("Versions of each scenario or plan", documents("VERSIONS_MAX")),
        ("All versions of one, in bytes", documents("HISTORY_BYTES_MAX")),
        (
            "A script's total waiting time, above which it opens simulated",
            duration(constant("frontend/src/pages/sandbox/runtime.rs", "LIVE_WAIT_MAX_MS")),
        ),
        ("Script in a link, in bytes", sharing("link.rs", "SCRIPT_MAX")),
        ("Compressed script in a link, in characters", sharing("link.rs", "PAYLOAD_MAX")),
        ("Link length without a warning, in characters", sharing("link.rs", "LENGTH_SAFE")),
        ("Imported script, in bytes", sharing("file.rs", "SCRIPT_BYTES_MAX")),
        ("Imported recording or image, in bytes", sharing("file.rs", "SIZE_MAX")),
        (
            "Rows in an exported diagram",
            count(constant("frontend/core/src/diagram/layout/grid.rs", "WHOLE_ROWS_MAX")),
        ),
        (
            "Events that the simulator's alarms log during one command",
            count(constant("frontend/src/client/live/fast_forward.rs", "TIMER_EVENTS_MAX")),
        ),
        (
            "A model, in bytes",
            count(constant("lessons/function/src/compile.rs", "SOURCE_BYTES_MAX")),
        ),
        (
            "A string in a model, in bytes",
            count(constant("lessons/function/src/value.rs", "STRING_BYTES_MAX")),
        ),
        ("A SQL statement, in bytes", count(worker("../sql/src/parse.rs", "STATEMENT_BYTES_MAX"))),
        (
            "The SQL that declares a database, in bytes",
            count(worker("../sql/src/parse.rs", "SETUP_BYTES_MAX")),
        ),
        (
            "Values in one record or array of a model",
            count(constant("lessons/function/src/value.rs", "PARTS_MAX")),
        ),
        ("Clients in a search", count(script::search::CLIENTS_MAX as u64)),
        ("Objects in a search", count(script::search::OBJECTS_MAX as u64)),
        ("Faults in one run of a search", count(script::search::FAULTS_MAX)),
        ("Attempts per client in a search", count(script::search::ATTEMPTS_MAX)),
        ("Turns to finish a longer run in a search", count(script::search::TURNS_MAX as u64)),
        ("Memory at which a search stops, in bytes", count(script::search::BYTES_MAX as u64)),
        (
            "Memory at which the model checker stops, in bytes",
            count(constant("model-checker/src/report.rs", "MEMORY_BYTES_MAX")),
        ),
        ("`wait until` a field, with no new events", duration(script::WAIT_FIELD_MAX_MS)),
    ])
}

fn worker(file: &str, name: &str) -> u64 {
    constant(&format!("worker/src/{file}"), name)
}

fn limits<const N: usize>(rows: [(&str, String); N]) -> String {
    table(["Limit", "Value"], rows.map(|(name, value)| [name.to_owned(), value]))
}

/// Adds thousands separators.
fn count(number: impl ToString) -> String {
    let digits = number.to_string();
    let groups = digits.as_bytes().rchunks(3).rev().map(String::from_utf8_lossy);
    groups.collect::<Vec<_>>().join(",")
}

/// Formats milliseconds in the largest unit that gives a whole number.
fn duration(ms: u64) -> String {
    let units = [("day", 86_400_000), ("hour", 3_600_000), ("minute", 60_000), ("second", 1_000)];
    match units.into_iter().find(|(_, size)| ms.is_multiple_of(*size)) {
        Some((unit, size)) if ms == size => format!("1 {unit}"),
        Some((unit, size)) => format!("{} {unit}s", ms / size),
        None => format!("{ms} ms"),
    }
}
