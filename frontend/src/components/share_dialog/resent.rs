//! Adds the requests that were edited and resent to the script of a lesson or a run.
//!
//! The sandbox needs none of this, because it records them as they are sent.

use frontend_core::playback::{EDITED_ID_PREFIX, Playback, RESENDER};
use frontend_core::requests::body;
use frontend_core::requests::calls::Calls;
use frontend_core::requests::rows::rows;
use leptos::prelude::*;
use script::{ClientCommand, parse};

use super::SharedScenario;
use crate::client::known_request::KnownRequest;
use crate::client::lab_view::LabView;

/// The script then ends with a step that sends them, after the steps that have run.
pub(super) fn added_to(scenario: SharedScenario, lab_view: LabView) -> SharedScenario {
    let log = lab_view.playback.read_untracked();
    let commands = resent(lab_view, &log);
    let script = parse(&scenario.text).ok().filter(|_| !commands.is_empty());
    let Some(mut script) = script else { return scenario };
    script.steps.retain(|step| log.step(&step.id).is_some());
    if script.declarations.clients.iter().all(|client| client.as_str() != RESENDER) {
        script.declarations.clients.extend(RESENDER.try_into().ok());
    }
    let lines: String =
        commands.iter().map(|command| format!("  {RESENDER} {command}\n")).collect();
    SharedScenario {
        text: format!("{script}\nstep resent \"Edited and resent\"\n{lines}"),
        step: script.steps.len() + 1,
        run: None,
        ..scenario
    }
}

fn resent(lab_view: LabView, log: &Playback) -> Vec<ClientCommand> {
    let mut calls = Calls::default();
    calls.update(log);
    let captured = lab_view.driver().map(|driver| untrack(|| driver.traffic().read().to_vec()));
    let rows = rows(&calls, &captured.unwrap_or_default(), false);
    let edited = rows.iter().filter(|row| row.call.key.starts_with(EDITED_ID_PREFIX));
    let command = |KnownRequest { to, operation, body }| {
        Some(ClientCommand::Send {
            object: to,
            request: body::parse(operation, &body).ok()?,
            is_verbatim: true,
        })
    };
    edited.filter_map(|row| command(KnownRequest::from_row(row, log)?)).collect()
}
