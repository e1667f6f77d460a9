//! At a stop without what-ifs, injects a fault on the projector, and says what happened.

use leptos::prelude::*;
use room::ClientMessage;
use room::presentation::{Fault, WhatIf, WhatIfCommand};

use crate::components::fault_button::fault_button;
use crate::components::inline_code::with_code;
use crate::room::connection::RoomConnection;
use crate::room::widgets::button;

fn send(connection: RoomConnection, command: WhatIfCommand) {
    let visit = connection.workshop.read_untracked().visit;
    connection.send(&ClientMessage::WhatIf { visit, command });
}

pub(super) fn open_button(connection: RoomConnection) -> AnyView {
    button("Inject a fault", move || send(connection, WhatIfCommand::Offer))
}

/// Takes the place of Back and Next.
pub(super) fn return_button(connection: RoomConnection) -> AnyView {
    let go_back = move |_| send(connection, WhatIfCommand::Return);
    view! { <button class="button primary lead-return" type="button" on:click=go_back>"Back to the talk"</button> }
        .into_any()
}

/// Takes the place of the script's text.
pub(super) fn panel(connection: RoomConnection, what_if: Signal<WhatIf>) -> AnyView {
    let is_running = Memo::new(move |_| what_if.read().is_running);
    let faults = Memo::new(move |_| what_if.get().faults);
    let inject = Callback::new(move |title| send(connection, WhatIfCommand::Inject(title)));
    let entry =
        move |fault: Fault| fault_button(fault.title, &fault.description, is_running, inject);
    let status = move || match what_if.get() {
        WhatIf { is_running: true, .. } => "Running on the projector…".into_any(),
        WhatIf { outcome: Some(outcome), .. } => {
            view! { <b>"What happened: "</b> {with_code(&outcome)} }.into_any()
        }
        WhatIf { is_off_script: true, .. } => "Playing on the projector…".into_any(),
        _ if faults.read().is_empty() => "No fault fits this step. Try a later one.".into_any(),
        _ => "Choose a fault. Going back to the talk undoes it.".into_any(),
    };
    view! {
        <section class="lead-what-if" aria-label="Faults">
            <p role="status">{status}</p>
            <div class="fault-list"><div>{move || faults.get().into_iter().map(entry).collect_view()}</div></div>
        </section>
    }
    .into_any()
}
