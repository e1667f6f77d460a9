//! The dock's one-line summary of the latest request at the cursor.

use frontend_core::playback::{Message, Phase, Playback, Snapshot};
use frontend_core::requests::exchange::{Exchange, Received};
use frontend_core::wording::latency;
use leptos::prelude::*;
use protocol::ids::ObjectKind;
use protocol::trace::TraceKind;

use crate::client::lab_view::LabView;

/// A button that opens the latest request in the inspector.
#[component]
pub(super) fn LatestRequest(
    lab_view: LabView,
    snapshot: Memo<Snapshot>,
    /// Called with the request's ID.
    on_open: Callback<String>,
) -> impl IntoView {
    let request = Memo::new(move |_| {
        let (snapshot, log) = (snapshot.read(), lab_view.playback.read());
        match latest(&snapshot) {
            Some(message) => Some(with_next_response(message, &log, snapshot.cursor)),
            None => latest_in_log(&log, snapshot.cursor),
        }
    });
    let line = move || {
        let is_simulated = lab_view.mode.read().is_simulated();
        let message = &request.get()?;
        Some(match lab_view.driver() {
            Some(driver) => Summary::new(message, &driver.traffic().read(), is_simulated),
            None => Summary::new(message, &[], is_simulated),
        })
    };
    // A step without a client's request would otherwise seem to have this outcome.
    let is_earlier = move || {
        let (cursor, log) = (snapshot.read().cursor, lab_view.playback.read());
        let step = log.steps().iter().rfind(|span| span.start < cursor);
        step.zip(request.read().as_ref())
            .is_some_and(|(step, request)| request.sent_at < step.start)
    };
    let open = move |_| {
        if let Some(message) = request.get_untracked() {
            on_open.run(message.id.to_string());
        }
    };
    let content = move || match line() {
        Some(Summary { sender, target, result }) => view! {
            <span>{is_earlier().then_some("Earlier: ")} {sender}</span>
            <span class="latest-target">{target}</span>
            <span>{result}</span>
        }
        .into_any(),
        None => "No requests yet".into_any(),
    };
    view! {
        <button
            class="latest-request"
            type="button"
            title="Inspect this request"
            data-testid="latest-request"
            disabled=move || request.read().is_none()
            on:click=open
        >
            {content}
        </button>
    }
}

/// The client request that changed last. A delayed write becomes the latest again when it arrives.
fn latest(snapshot: &Snapshot) -> Option<&Message> {
    let requests = snapshot.messages.iter().filter(|message| !message.is_rpc());
    requests.max_by_key(|message| message.changed_at)
}

/// The latest client request before `cursor`. A snapshot drops a request soon after it finishes.
fn latest_in_log(log: &Playback, cursor: usize) -> Option<Message> {
    let index = (0..cursor).rfind(|index| {
        log.event(*index).is_some_and(|event| event.node.is_client() && event.request.is_some())
    })?;
    latest(&log.snapshot_at(index + 1)).cloned()
}

/// Applies the request's response if that is the next event. Playback pauses just before the
/// response to a rejection or violation, where "pending" would contradict the diagram.
fn with_next_response(message: &Message, log: &Playback, cursor: usize) -> Message {
    let mut upcoming = (cursor..).map_while(|index| log.event(index));
    let next = upcoming.find(|event| !matches!(event.kind, TraceKind::BeliefLost { .. }));
    let mut message = message.clone();
    if let Some(event) = next.filter(|event| event.request.as_ref() == Some(&message.id))
        && let TraceKind::ReplyReceived { outcome, .. } = &event.kind
    {
        message.phase = Phase::Answered(outcome.clone());
    }
    message
}

struct Summary {
    /// `POST` if this tab sent the request over HTTP. Otherwise `Simulated` or the client's name.
    sender: String,
    target: String,
    result: String,
}

impl Summary {
    /// Shows a method, status code and latency only if `captured` has them.
    fn new(message: &Message, captured: &[Exchange], is_simulated: bool) -> Self {
        let Message { id, from, to, operation, phase, .. } = message;
        let attempts = || captured.iter().filter(|exchange| exchange.id.as_ref() == Some(id));
        let kind = to.object_kind().map_or("", ObjectKind::plural);
        let (sender, target) = if attempts().next().is_some() && !is_simulated {
            ("POST".to_owned(), format!("…/{kind}/{}/{operation}", to.name()))
        } else {
            let sender = match is_simulated {
                true => "Simulated:".to_owned(),
                false => format!("Client {}:", from.name()),
            };
            (sender, format!("{operation} on {}", to.name()))
        };
        // The log decides when to show the outcome, so the line is never ahead of the diagram.
        let (outcome, has_response) = match phase {
            Phase::Answered(outcome) | Phase::Failed(outcome) => (outcome.as_str(), true),
            Phase::Rejected(outcome) if message.is_untraced => (outcome.as_str(), true),
            Phase::Handled if message.is_untraced => ("handled", true),
            Phase::RequestLost => ("request lost", false),
            Phase::ReplyLost => ("response lost", false),
            Phase::Delayed(_) => ("delayed", false),
            Phase::Requesting | Phase::Held | Phase::Handled | Phase::Rejected(_) => {
                ("pending", false)
            }
        };
        // A rejection's status is 200 too, and an outcome such as `changed` would read as success.
        let is_unclear =
            has_response && message.rejected && !matches!(outcome, "fenced" | "refused");
        let outcome = format!("{outcome}{}", if is_unclear { " (rejected)" } else { "" });
        let http = attempts().find_map(|exchange| match exchange.result {
            Received::Http { status, duration_ms, .. } => Some((status, duration_ms)),
            _ => None,
        });
        let result = match http.filter(|_| has_response) {
            Some((status, ms)) => format!("→ {status} {outcome} · {}", latency(u64::from(ms))),
            None => format!("→ {outcome}"),
        };
        Self { sender, target, result }
    }
}
