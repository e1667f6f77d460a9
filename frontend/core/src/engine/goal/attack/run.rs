//! Simulates an attack's moves.

use std::slice;

use lessons::lesson::{Goal, Lesson, StepFocus};
use protocol::ids::ObjectKind;
use script::parse;

use super::Moves;
use crate::engine::goal::job::terms;
use crate::engine::goal::{Board, Game, Kind, LessonLab, Standing};
use crate::engine::simulation::{Preview, START_MS, Simulation};
use crate::engine::stage::Listing;
use crate::engine::stage::markers::marked;
use crate::playback::{Playback, Snapshot};

pub struct Run {
    pub preview: Preview,
    pub listings: Vec<Listing>,
    /// Whether scripted moves are left.
    pub is_playing: bool,
    pub(super) goal: Goal,
    pub(super) board: Board,
}

impl Run {
    /// `None` unless the lesson has an attack with this ID.
    pub fn new(lesson: &Lesson, id: &str, moves: &Moves) -> Option<Self> {
        let (attempts, goal) = (lesson.attempts.as_ref()?, lesson.attack(id)?.clone());
        let step = attempts.steps.iter().find(|step| step.variant == id)?;
        let (mut game, scripted) = (Game::new(&goal)?, terms::moves(id)?);
        let (choices, is_scripted) = match moves {
            Moves::Own(own) => (own.as_slice(), false),
            Moves::Scripted(n) => (scripted.get(..*n).unwrap_or(scripted), true),
        };
        let mut simulation =
            Simulation::of_variant(parse(&attempts.script).ok()?, id.to_owned(), START_MS);
        let driver = simulation.driver();
        simulation.run(async |runner| runner.enter_next_step().await).ok()?;
        for choice in choices {
            simulation
                .run(async |runner| {
                    game.play(choice, &mut LessonLab { runner, driver: &*driver }).await
                })
                .ok()?;
        }
        let (log, board) = (simulation.playback(), game.board());
        let caption = match board.standing {
            Standing::Won | Standing::Missed if is_scripted => step.caption.clone()?,
            _ => board.caption.clone(),
        };
        Some(Self {
            listings: listings(&log, step, lesson, board.standing == Standing::Won),
            is_playing: is_scripted && choices.len() < scripted.len(),
            preview: Preview { snapshot: staged(&log, step, &game), caption, log },
            goal,
            board,
        })
    }

    /// Whether the attack has done its damage.
    pub fn is_broken(&self) -> bool {
        self.board.standing == Standing::Won
    }
}

fn staged(log: &Playback, step: &StepFocus, game: &Game) -> Snapshot {
    let mut snapshot = log.snapshot_at(log.len());
    log.stage(&mut snapshot, Some(&step.step), slice::from_ref(step));
    snapshot.emphasis.renews_to_check = matches!(&game.kind, Kind::Job(it) if it.calls("renew"));
    let ledger = step.nodes.iter().find(|node| node.object_kind() == Some(ObjectKind::Resource));
    if let Some((ledger, damage)) = ledger.zip(game.board().damage) {
        snapshot.emphasis.show_damage(ledger.clone(), damage);
    }
    snapshot
}

fn listings(log: &Playback, step: &StepFocus, lesson: &Lesson, is_broken: bool) -> Vec<Listing> {
    let events = || log.events().skip_while(|event| event.kind.step().is_none());
    let listing = |(index, code)| Listing {
        is_open: index == 0,
        ..marked(code, log.names(), events()).failed_if(is_broken)
    };
    lesson.listings_of(step).into_iter().enumerate().map(listing).collect()
}
