//! What the widget needs the simulator for. It is in a later chunk, so that the first press need not
//! wait for it.

use frontend_core::playback::Playback;
use frontend_core::running::{Player, Record, Run, Settings, Suggestion, System};
use leptos::prelude::*;

use crate::client::lab_view::LabView;
use crate::components::share_dialog::{SharePanel, SharedScenario};

#[derive(Clone)]
pub(super) enum Request {
    Open(Record),
    /// Repeats the run on screen with other durations.
    Preview(Settings),
}

/// A run that stands still.
pub(super) struct Position {
    pub(super) system: System,
    pub(super) player: Player,
    /// Before the first move, this is a healthy round.
    pub(super) log: Playback,
}

/// The functions of this chunk.
#[derive(Clone, Copy)]
pub(super) struct Simulator {
    pub(super) simulate: fn(Request, &System, Player) -> Result<Position, String>,
    pub(super) suggest: fn(&System, &Player) -> Suggestion,
}

pub(super) const SIMULATOR: Simulator = Simulator { simulate, suggest: System::suggest };

fn simulate(request: Request, system: &System, mut player: Player) -> Result<Position, String> {
    let (run, player) = match request {
        Request::Open(record) => (Run::simulate(&record)?, Player::default()),
        Request::Preview(settings) => {
            (player.preview(settings, system).ok_or("A transfer has no TTL.")?, player)
        }
    };
    let system = run.system().clone();
    Ok(Position { system, player, log: run.into_drawn().playback() })
}

pub(super) fn share_panel(lab_view: LabView, record: Memo<Record>) -> AnyView {
    let scenario = Memo::new(move |_| {
        let record = record.get();
        let script = Run::simulate(&record).map(|run| run.script()).unwrap_or_default();
        SharedScenario {
            text: script.to_string(),
            drawn: None,
            variant: String::new(),
            step: 1,
            run: Some(format!("run={record}")),
        }
    });
    let title = Signal::derive(move || record.read().design.title());
    view! { <SharePanel lab_view title scenario=Some(scenario.into()) /> }.into_any()
}
