//! Renders the tables in `docs/script-language.md`.

use protocol::ids::ObjectKind;
use protocol::trace::CrashPoint;
use protocol::transaction::message::Message;
use script::REFERENCE;

use crate::markdown::table;
use crate::source::doc_comment;

pub(crate) fn examples() -> String {
    let tables = REFERENCE.map(|(title, lines)| {
        let rows = lines.iter().map(|(line, meaning)| [format!("`{line}`"), (*meaning).to_owned()]);
        table([title, "Notes"], rows)
    });
    tables.join("\n\n")
}

pub(crate) fn crash_points() -> String {
    let rows = CrashPoint::ALL.iter().map(|point| {
        let name = point.as_str();
        let scope = if point.is_coordinator_only() { "Coordinator" } else { "Any object" };
        let when = doc_comment("worker/protocol/src/trace/event.rs", "CrashPoint", name);
        [format!("`{name}`"), scope.to_owned(), when]
    });
    table(["Crash point", "Applies to", "When"], rows)
}

pub(crate) fn messages() -> String {
    let rows = ObjectKind::ALL.into_iter().filter_map(|kind| {
        let sent = Message::sent_by(kind).join("`, `");
        (!sent.is_empty()).then(|| [format!("`{}`", kind.as_str()), format!("`{sent}`")])
    });
    table(["Sender", "Messages"], rows)
}
