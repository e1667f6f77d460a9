//! Runs the faults that a remote asks for, and tells it what came of them.

use frontend_core::faults::FaultList;
use leptos::prelude::*;
use room::presentation::{Fault, WhatIf, WhatIfCommand};
use wasm_bindgen_futures::spawn_local;

use crate::chunks::load;
use crate::components::fault_list::Faults;
use crate::room::context::InRoom;
use crate::session::Session;
use crate::session::staging::staged;

/// The list of faults is in a chunk that attendees don't need in order to join.
pub(super) fn serve(room: InRoom, session: Session) {
    // A reload must not repeat the last command.
    let n_handled = room.connection.presentation.get_untracked().what_if_command.map(|(_, n)| n);
    let owner = Owner::current();
    spawn_local(async move {
        let start = load!(panels, start => fn(InRoom, Session, Option<u32>)).await;
        if let (Ok(start), Some(owner), false) = (start, owner, session.picked.is_disposed()) {
            owner.with(|| start(room, session, n_handled));
        }
    });
}

fn start(room: InRoom, session: Session, n_handled: Option<u32>) {
    let (faults, is_offering) = (Faults::new(session), RwSignal::new(false));
    let command = Memo::new(move |_| room.connection.presentation.get().what_if_command);
    Effect::new(move |_| {
        let (command, _) = command.get().filter(|(_, n)| Some(*n) > n_handled)?;
        is_offering.set(command != WhatIfCommand::Return);
        untrack(|| match command {
            WhatIfCommand::Inject(title) if !session.is_busy() => _ = faults.run.run(title),
            WhatIfCommand::Return if session.is_off_script() => session.return_to_script(),
            WhatIfCommand::Offer => session.prepare_fault(),
            _ => {}
        });
        Some(())
    });
    // The presenter has gone on with a clicker.
    let page = move || (session.step.get(), session.variant.get());
    let close = move |_: &_, _: Option<&_>, _| is_offering.set(false);
    Effect::watch(page, close, false);

    let caption = staged(session, session.step.into(), session.cursor.into()).caption;
    let what_if = Memo::new(move |_| {
        let mut what_if = WhatIf { is_off_script: session.is_off_script(), ..WhatIf::default() };
        (what_if.is_off_script || is_offering.get()).then_some(())?;
        what_if.is_running = session.is_busy();
        what_if.outcome = caption.get().filter(|_| what_if.is_off_script && !what_if.is_running);
        let FaultList { follow_ups, faults } = faults.list.get();
        for entry in follow_ups.into_iter().chain(faults) {
            what_if.faults.push(Fault { title: entry.title, description: entry.description });
        }
        Some(what_if)
    });
    Effect::new(move |_| room.projection.update(|projection| projection.what_if = what_if.get()));
}
