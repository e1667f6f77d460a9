//! The dock's one-line summary of the latest request at the cursor.

use frontend_core::playback::Snapshot;
use frontend_core::requests::exchange::{Exchange, http_result};
use frontend_core::requests::latest::{Latest, latest};
use frontend_core::wording::latency;
use leptos::prelude::*;
use protocol::ids::ObjectKind;

use crate::client::lab_view::{LabView, Mode};

/// A button that opens the latest request in the inspector.
#[component]
pub(super) fn LatestRequest(
    lab_view: LabView,
    snapshot: Memo<Snapshot>,
    /// Called with the request's ID.
    on_open: Callback<String>,
    /// Whether the page follows a script's steps.
    has_steps: bool,
) -> impl IntoView {
    let request = Memo::new(move |_| latest(&lab_view.playback.read(), snapshot.read().cursor));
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
        step.zip(request.read().as_ref()).is_some_and(|(step, request)| request.sent < step.start)
    };
    // Under a live step, a simulated or an earlier request would suggest that the step is not live.
    let is_hidden = move || match *lab_view.mode.read() {
        _ if !has_steps => false,
        Mode::Simulated => false,
        Mode::Ready | Mode::Preview | Mode::Starting => true,
        Mode::Live(_) | Mode::Recorded => is_earlier(),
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
            hidden=is_hidden
            disabled=move || request.read().is_none()
            on:click=open
        >
            {content}
        </button>
    }
}

struct Summary {
    /// `POST` if this tab sent the request over HTTP. Otherwise `Simulated` or the client's name.
    sender: String,
    target: String,
    result: String,
}

impl Summary {
    /// Shows a method, status code and latency only if `captured` has them.
    fn new(message: &Latest, captured: &[Exchange], is_simulated: bool) -> Self {
        let Latest { id, from, to, operation, status: outcome, has_response, .. } = message;
        let is_captured = captured.iter().any(|exchange| exchange.id.as_ref() == Some(id));
        let kind = to.object_kind().map_or("", ObjectKind::plural);
        let (sender, target) = if is_captured && !is_simulated {
            ("POST".to_owned(), format!("…/{kind}/{}/{operation}", to.name()))
        } else {
            let sender = match is_simulated {
                true => "Simulated:".to_owned(),
                false => format!("Client {}:", from.name()),
            };
            (sender, format!("{operation} on {}", to.name()))
        };
        // The log decides when to show the outcome, so the line is never ahead of the diagram.
        let result = match http_result(captured, id).filter(|_| *has_response) {
            Some((status, ms)) => format!("→ {status} {outcome} · {}", latency(ms)),
            None => format!("→ {outcome}"),
        };
        Self { sender, target, result }
    }
}
