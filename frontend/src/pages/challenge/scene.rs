//! Describes a challenge for the stage: each actor's code, and each move on the thing that it affects.

use frontend_core::playback::{Names, Playback};
use frontend_core::stage::{Act, Control, Line, Listing, Marker, Scene};
use leptos::prelude::*;
use lessons::html::highlight::{JAVASCRIPT, line_html};
use model_checker::challenge::{Actor, Attempt, Choice, CodeLine, MoveKind, View};
use script::runner::delivery::held_messages;

use super::game::{Game, Press};
use super::reports;
use crate::components::stage::Stage;

/// A projector shows no controls, because its presenter has a clicker.
pub(super) fn stage(game: Game, is_projected: Signal<bool>) -> Stage {
    let open = Memo::new(move |_| last_mover(game).unwrap_or(0));
    let scene = move || {
        let (view, log) = (game.view.read(), game.lab.view.playback.read());
        let mut listings = listings(&view, log.names());
        for (index, listing) in listings.iter_mut().enumerate() {
            listing.is_open = index == open.get();
            listing.is_optional =
                !listing.is_open && view.actors.get(index).is_some_and(|it| it.is_typescript);
        }
        let is_playable = game.screen.read().is_playable() && !view.is_won && !is_projected.get();
        let mut controls = if is_playable { moves(&view, &log) } else { Vec::new() };
        let hinted = game.hinted_move().map(Press::Move);
        let is_hinted = |it: &Control<Press>| it.is_enabled && Some(&it.press) == hinted.as_ref();
        let (report, offers) = reports::of(game, controls.iter().find(|it| is_hinted(it)));
        if hinted.is_some() {
            controls.iter_mut().for_each(|it| it.is_primary = is_hinted(it));
        }
        controls.extend(offers);
        Scene { listings, controls, has_manual_delivery: is_playable, report }
    };
    Stage::new(scene, move |press| game.press(press))
}

/// The position of the actor that the latest move advanced.
fn last_mover(game: Game) -> Option<usize> {
    let view = game.view.read();
    let (last, earlier) = view.moves.split_last()?;
    let before = Attempt::new(&game.slug(), game.screen.read().fix(), earlier).ok()?.view();
    let mover = before.choices.into_iter().find(|it| it.id == *last)?.actor?;
    view.actors.iter().position(|it| it.id == mover)
}

pub(in crate::pages) fn listings(view: &View, names: &Names) -> Vec<Listing> {
    let listing = |actor: &Actor| {
        let marker = || {
            names
                .badge(&actor.id)
                .map_or_else(Marker::unnamed, |it| Marker::new(it.letter, Some(it.color)))
        };
        let keywords = if actor.is_typescript { JAVASCRIPT } else { &[] };
        let line = |line: &CodeLine| Line {
            html: line_html(&line.text, keywords),
            markers: Vec::from_iter(line.is_current.then(marker)),
            result: line.comment.clone(),
            ..Line::default()
        };
        Listing::new(&actor.name, actor.code.iter().map(line).collect())
    };
    view.actors.iter().chain(&view.services).map(listing).collect()
}

/// `log` is the run of the attempt's script.
fn moves(view: &View, log: &Playback) -> Vec<Control<Press>> {
    let (held, mut all) = (held_messages(log.events()), Vec::new());
    let latest = log.snapshot_at(log.len());
    let is_down = view.choices.iter().any(|it| matches!(it.kind, MoveKind::Restart(_)));
    for Choice { id, label, is_enabled, note, kind, .. } in &view.choices {
        let (press, note) = (|| Press::Move(id.clone()), note.as_deref().unwrap_or_default());
        let coordinator = |act, node: &str| {
            Control::on_card(act, node, "the coordinator", press()).with_detail(note)
        };
        let mut add = |control: Control<Press>| {
            all.push(Control { is_enabled: control.is_enabled && *is_enabled, ..control })
        };
        match kind {
            MoveKind::Step { client, line, .. } => {
                let is_paused =
                    latest.clients.iter().any(|it| it.node.name() == client && it.is_paused());
                add(Control::running_line(client, is_paused && *is_enabled, press())
                    .with_detail(line.as_deref().unwrap_or(note)))
            }
            // Every client has the button, so that none moves when the lease changes hands.
            MoveKind::Pause(holder) => {
                for Actor { id, .. } in &view.actors {
                    add(Control::on_card(Act::Pause, id, id, press())
                        .with_detail("past TTL")
                        .enabled_if(holder.as_ref() == Some(id)));
                }
            }
            MoveKind::Crash(_) if is_down => {}
            MoveKind::Crash(node) => add(coordinator(Act::Crash, node)),
            MoveKind::Restart(node) => add(coordinator(Act::Restart, node)),
            MoveKind::TimeOut(node) => {
                let actor = view.actors.iter().chain(&view.services).find(|it| it.id == *node);
                let name = actor.map_or(node, |it| &it.name);
                add(Control::on_card(Act::TimeOut, node, name, press()).with_detail(note))
            }
            MoveKind::Retry(node) => {
                add(Control::on_card(Act::Retry, node, "the request", press()).with_detail(note))
            }
            MoveKind::Message { from, to, operation, n_earlier, fails, .. } => {
                let mut alike = held.iter().filter(|it| {
                    it.from.name() == from
                        && it.to.name() == to
                        && it.operation.as_str() == operation
                });
                if let Some(message) = alike.nth(*n_earlier) {
                    let act = if *fails { Act::Fail } else { Act::Deliver };
                    // The model's label tells a retry's message from the original.
                    add(Control {
                        label: label.clone(),
                        ..Control::on_message(act, message, &held, log.names(), press())
                    });
                }
            }
            MoveKind::DropResponse { client, from } => add(Control {
                label: format!("{label} ({note})"),
                ..Control::on_card(Act::Drop, from, client, press())
                    .with_detail(format!("{client}'s response"))
            }),
        }
    }
    all
}

#[cfg(test)]
mod tests {
    use frontend_core::layout::grid::{self, Grid};
    use frontend_core::stage::Place;
    use frontend_core::test_logs::{play, random};
    use model_checker::challenge::{SLUGS, fixes};

    use super::super::staging;
    use super::*;

    fn assert_every_move_is_drawn(view: &View) {
        let log = play(script::parse(&view.replay.script).unwrap(), "");
        let snapshot = staging::stage(&log, log.snapshot_at(log.len()), view, None);
        let phone =
            grid::View { width: 390.0, height: 360.0, has_controls: true, ..Default::default() };
        let (grid, controls) = (Grid::new(&log, &snapshot, phone), moves(view, &log));
        for choice in view.choices.iter().filter(|it| it.is_enabled) {
            let own = controls
                .iter()
                .find(|it| it.is_enabled && it.press == Press::Move(choice.id.clone()));
            let is_drawn = own.is_some_and(|own| match &own.place {
                Place::Card(name) => {
                    grid.columns.iter().any(|it| it.nodes.iter().map(|it| it.name()).eq([name]))
                }
                Place::Message { from, number } => grid
                    .entries
                    .iter()
                    .flat_map(|it| &it.held)
                    .any(|it| (&it.from, it.number) == (from, *number)),
                _ => false,
            });
            assert!(is_drawn, "{} after {:?}", choice.id, view.moves);
        }
    }

    #[test]
    fn every_possible_move_has_a_control_on_something_that_is_drawn() {
        let next = random(1);
        for slug in SLUGS {
            for fix in fixes(slug).unwrap().into_iter().map(Some).chain([None; 4]) {
                let mut played = Vec::new();
                while played.len() < 10 {
                    let mut view = Attempt::new(slug, fix, &played).unwrap().view();
                    assert_every_move_is_drawn(&view);
                    view.choices.retain(|it| it.is_enabled);
                    let Some(index) = (next() as usize).checked_rem(view.choices.len()) else {
                        break;
                    };
                    played.push(view.choices.remove(index).id);
                }
            }
        }
    }
}
