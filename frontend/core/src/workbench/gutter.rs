//! Ties a run to the lines of its file: where each client stands, and which line sent a request.
//!
//! A line's number is that in the text which `script` was parsed from.

use protocol::ids::Label;
use protocol::trace::TraceKind;
use script::{Script, parse};
use serde::Serialize;

use crate::documents::Files;
use crate::engine::job::{Place, is_paused, places};
use crate::playback::{Playback, Snapshot};

/// A client at its next line.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct Marker {
    pub line: usize,
    pub client: String,
    pub letter: String,
    /// The number of its color.
    pub color: usize,
    pub is_paused: bool,
}

/// A gap that a client has yet to pass.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Pause {
    /// The line below the gap.
    pub line: usize,
    pub client: Label,
    /// The index by which a step names that line.
    pub step_line: usize,
}

/// Each client's next line at the snapshot's cursor.
pub fn markers(script: &Script, variant: &str, log: &Playback, snapshot: &Snapshot) -> Vec<Marker> {
    let marker = |place: Place<'_>| {
        let client = place.interpreter.client;
        let badge = log.names().badge(client.as_str())?;
        Some(Marker {
            line: place.gap()?.number,
            client: client.to_string(),
            letter: badge.letter.to_string(),
            color: badge.color,
            is_paused: is_paused(snapshot, client),
        })
    };
    let cursor = log.after_response(snapshot.cursor);
    places(script, variant, log, cursor).into_iter().filter_map(marker).collect()
}

/// Where the clients can pause, in the lab's `latest` state.
pub fn pauses(script: &Script, variant: &str, log: &Playback, latest: &Snapshot) -> Vec<Pause> {
    let mut all = Vec::new();
    for place in places(script, variant, log, log.len()) {
        let open = place.pauses(latest).into_iter().filter(|(_, is_open)| *is_open);
        all.extend(open.map(|(gap, _)| Pause {
            line: gap.number,
            client: place.interpreter.client.clone(),
            step_line: gap.line,
        }));
    }
    all
}

/// The line that sent the request to which the event at `index` belongs. A watchdog's renewal and a
/// step's own command have none.
pub fn line_of(script: &Script, variant: &str, log: &Playback, index: usize) -> Option<usize> {
    let request = log.event(index)?.request.as_ref()?;
    let (sent, operation) = log.events().enumerate().find_map(|(at, event)| match &event.kind {
        TraceKind::RequestSent { operation, .. } if event.request.as_ref() == Some(request) => {
            Some((at, operation))
        }
        _ => None,
    })?;
    let client = &log.at(sent).node;
    // After a job's own request, the interpreter logs its move, or sends that request again.
    let mut later = log.slice(sent + 1..log.len()).filter(|event| event.node == *client);
    let is_own = later.find_map(|event| match &event.kind {
        TraceKind::JobMoved { .. } => Some(true),
        TraceKind::RequestSent { operation: next, .. } => Some(next == operation),
        _ => None,
    });
    let gap =
        Place::after(script.interpreter(variant, client.name())?, log.slice(0..sent)).gap()?;
    let is_watchdog = operation.as_str() == "renew" && &*gap.call != "renew";
    (is_own != Some(false) && !is_watchdog).then_some(gap.number)
}

/// Like [`line_of`], for a run of the script with this `text`, and by the numbers of the user's file.
pub(super) fn line_in_file(
    text: &str,
    variant: &str,
    log: &Playback,
    index: usize,
) -> Option<usize> {
    let line = line_of(&parse(text).ok()?, variant, log, index)?;
    Some(Files::of(text).locate(line).1)
}
