//! "Edit and resend": validates an edited body and sends it to the lab as a new request.

use frontend_core::playback::{EDITED_ID_PREFIX, RESENDER};
use frontend_core::requests::body;
use leptos::prelude::*;
use protocol::host::Envelope;
use protocol::ids::{Label, NodeId};
use protocol::object::Request;
use protocol::rules::RulesUpdate;
use script::driver::Driver as _;
use script::{ClientCommand, Command};
use wasm_bindgen_futures::spawn_local;

use super::element_ids::{DETAILS_ID, EDIT_BUTTON_ID, EDITOR_ID};
use super::state::Inspector;
use crate::browser::focus::{focus, when_painted};
use crate::client::known_request::KnownRequest;
use crate::components::inline_code::with_code;
use crate::session::Session;

#[component]
pub(super) fn Editor(inspector: Inspector, request: KnownRequest) -> impl IntoView {
    let (draft, operation, to) = (inspector.draft, request.operation, StoredValue::new(request.to));
    let text = move || draft.get_untracked().map(|(_, text)| text).unwrap_or_default();
    let error = RwSignal::new(None::<String>);
    let submit = move || match body::parse(operation, &text()) {
        Ok(request) => send(inspector, to.get_value(), request),
        Err(problem) => {
            error.set(Some(problem));
            focus(EDITOR_ID);
        }
    };
    let on_input = move |event: web_sys::Event| {
        error.set(None);
        if let Some((_, text)) = &mut *draft.write() {
            *text = event_target_value(&event);
        }
    };
    let on_key = move |event: web_sys::KeyboardEvent| {
        if event.key() == "Enter" && (event.ctrl_key() || event.meta_key()) {
            event.prevent_default();
            submit();
        }
    };
    let cancel = move |_| {
        draft.set(None);
        when_painted(|| focus(EDIT_BUTTON_ID));
    };
    view! {
        <div class="request-editor">
            <textarea
                id=EDITOR_ID
                class="mono"
                aria-label="Request body (JSON)"
                aria-describedby="request-error"
                aria-invalid=move || error.read().is_some().to_string()
                autocapitalize="off"
                spellcheck="false"
                rows="7"
                prop:value=text()
                on:input=on_input
                on:keydown=on_key
            ></textarea>
            <div>
                <button class="button small primary" type="button" on:click=move |_| submit()>"Send"</button>
                " "
                <button class="button small" type="button" on:click=cancel>"Cancel"</button>
                <p id="request-error" class="failed" role="alert">
                    {move || error.get().map(|error| with_code(&error))}
                </p>
                <p class="soft">
                    "A separate client, " {RESENDER} ", sends this request to the lab in its current state."
                </p>
            </div>
        </div>
    }
}

/// Sends the request and opens the new call.
fn send(inspector: Inspector, to: NodeId, request: Request) {
    match inspector.recorder {
        Some(session) => record(inspector, session, to, request),
        None => send_directly(inspector, to, request),
    }
    inspector.draft.set(None);
    when_painted(|| focus(DETAILS_ID));
}

/// In the sandbox, the request is a command of the script.
fn record(inspector: Inspector, session: Session, object: NodeId, request: Request) {
    let Ok(client) = Label::try_from(RESENDER) else { return };
    if !session.declarations().clients.contains(&client) {
        session.declare(NodeId::Client(client.clone()), RulesUpdate::default());
    }
    session.perform(Command::Client {
        client,
        action: ClientCommand::Send { object, request, is_verbatim: true },
        start: false,
    });
    inspector.select_next_resent();
}

fn send_directly(inspector: Inspector, to: NodeId, request: Request) {
    let lab_view = inspector.lab_view;
    let Some(driver) = lab_view.driver() else { return };
    let id =
        format!("{EDITED_ID_PREFIX}{}.{}", driver.now_ms(), inspector.rows.read_untracked().len());
    let envelope = Envelope {
        request: Label::try_from(id.as_str()).ok(),
        from: Label::try_from(RESENDER).ok(),
        // Get the same response as a client without a trace header.
        is_proxied: true,
        ..Envelope::default()
    };
    spawn_local(async move {
        // The capture records a failure, and the call's details show it.
        let _ = driver.send(&to, &envelope, &request).await;
        lab_view.catch_up().await;
    });
    if untrack(|| lab_view.is_replay()) {
        inspector.on_seek.run(lab_view.playback.read_untracked().len());
    }
    lab_view.leave_pause_position();
    lab_view.follow();
    inspector.selected.set(Some(id));
}
