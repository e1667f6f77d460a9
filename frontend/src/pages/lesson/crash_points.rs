//! A two-phase commit sequence diagram in which the learner chooses where the coordinator crashes.
//!
//! It replaces the variant buttons when every variant of a lesson crashes the coordinator at one
//! of the points drawn here.

use std::sync::Arc;

use leptos::prelude::*;
use lessons::lesson::Lesson;
use lessons::script::{Command, ObjectCommand, TimedScript};
use protocol::control::Crash;
use protocol::trace::CrashPoint;

use crate::session::Session;

const WIDTH: f64 = 300.0;
const HEIGHT: f64 = 396.0;
/// The x positions of the coordinator's and the participants' lifelines.
const COORDINATOR_X: f64 = 162.0;
const PARTICIPANT_X: [f64; 2] = [228.0, 280.0];

/// The y position of a variant's crash. `None` unless exactly one of the variant's own commands
/// crashes at a point that the diagram shows.
pub(super) fn crash_y(script: &TimedScript, variant: &str) -> Option<f64> {
    let lines = script.steps_of(variant).flat_map(|step| &step.lines);
    let mut positions = lines.filter_map(|line| match &line.command {
        Command::Object(_, ObjectCommand::Crash(Crash { at, n, .. }))
            if !line.only.0.is_empty() && line.only.includes(variant) =>
        {
            y_of(*at, n.unwrap_or(1))
        }
        _ => None,
    });
    positions.next().filter(|_| positions.next().is_none())
}

/// The y position of a crash point, if the diagram shows it. `n` counts votes or ACKs.
fn y_of(at: CrashPoint, n: u64) -> Option<f64> {
    Some(match (at, n) {
        (CrashPoint::AfterPreparing, _) => 84.0,
        (CrashPoint::AfterNthVote, 1) => 156.0,
        (CrashPoint::BeforeDecision, _) => 200.0,
        (CrashPoint::AfterDecision, _) => 254.0,
        (CrashPoint::AfterNthAck, 1) => 330.0,
        _ => return None,
    })
}

/// A protocol step, with its y position and label. It happens unless the coordinator crashes first.
enum ProtocolStep {
    /// The coordinator writes a log record.
    Log(f64, &'static str),
    /// A message to the participant with this index.
    To(f64, usize, &'static str),
    /// A message from the participant with this index.
    From(f64, usize, &'static str),
}

const PROTOCOL_STEPS: [ProtocolStep; 11] = [
    ProtocolStep::Log(54.0, "PREPARING"),
    ProtocolStep::To(98.0, 0, "PREPARE"),
    ProtocolStep::To(98.0, 1, ""),
    ProtocolStep::From(132.0, 0, "yes"),
    ProtocolStep::From(168.0, 1, "yes"),
    ProtocolStep::Log(226.0, "COMMIT"),
    ProtocolStep::To(270.0, 0, "COMMIT"),
    ProtocolStep::To(270.0, 1, ""),
    ProtocolStep::From(304.0, 0, "ACK"),
    ProtocolStep::From(342.0, 1, "ACK"),
    ProtocolStep::Log(376.0, "DONE"),
];

/// The sequence diagram, with a button for each variant.
#[component]
pub(super) fn CrashPoints(
    session: Session,
    lesson: Arc<Lesson>,
    /// Each variant's y position, in lesson order.
    positions: Vec<f64>,
) -> impl IntoView {
    let ids: Vec<String> = lesson.variants.iter().map(|variant| variant.id.clone()).collect();
    let variant_positions: Vec<(String, f64)> = ids.into_iter().zip(positions).collect();
    let buttons = lesson.variants.iter().zip(&variant_positions).map(|(variant, (id, y))| {
        let (id, chosen) = (id.clone(), id.clone());
        let top = format!("top:{:.2}%", y / HEIGHT * 100.0);
        view! {
            <button
                type="button"
                class="crash-point"
                style=top
                aria-pressed=move || (session.variant.get() == id).to_string()
                on:click=move |_| {
                    if session.variant.get_untracked() != chosen {
                        session.choose_variant(&chosen);
                    }
                }
            >
                {variant.title.clone()}
            </button>
        }
    });
    let buttons = buttons.collect_view();
    let crash_at = Memo::new(move |_| {
        let variant = session.variant.get();
        variant_positions.iter().find(|(id, _)| *id == variant).map_or(HEIGHT, |(_, y)| *y)
    });
    view! {
        <div class="crash-points" role="group" aria-label="Where the coordinator crashes">
            <svg viewBox=format!("0 0 {WIDTH} {HEIGHT}") aria-hidden="true">
                {lifelines(crash_at)} {PROTOCOL_STEPS.iter().map(|step| draw_step(step, crash_at)).collect_view()}
                <g class="death" transform=move || format!("translate({COORDINATOR_X} {})", crash_at.get())>
                    <path class="way" d=format!("M{} 0H-10", 112.0 - COORDINATOR_X) />
                    <circle r="8" />
                    <path class="cross" d="m-4-4 8 8m0-8-8 8" />
                </g>
            </svg>
            {buttons}
        </div>
    }
}

fn lifelines(crash_at: Memo<f64>) -> AnyView {
    let name = |x: f64, label: &'static str| {
        view! { <text class="who" x=x y="18" text-anchor="middle">{label}</text> }
    };
    view! {
        {name(COORDINATOR_X, "coordinator")} {name(PARTICIPANT_X[0], "alice")} {name(PARTICIPANT_X[1], "bob")}
        <path class="life" d=format!("M{} 26V{HEIGHT}M{} 26V{HEIGHT}", PARTICIPANT_X[0], PARTICIPANT_X[1]) />
        <path class="life" d=move || format!("M{COORDINATOR_X} 26V{}", crash_at.get()) />
        <path class="life down" d=move || format!("M{COORDINATOR_X} {}V{HEIGHT}", crash_at.get()) />
    }
    .into_any()
}

fn draw_step(step: &ProtocolStep, crash_at: Memo<f64>) -> AnyView {
    let (y, drawing) = match *step {
        ProtocolStep::Log(y, label) => (y, log_record(y, label)),
        ProtocolStep::To(y, participant, label) => {
            (y, arrow((COORDINATOR_X, y), (PARTICIPANT_X[participant], y + 16.0), label))
        }
        ProtocolStep::From(y, participant, label) => {
            (y, arrow((PARTICIPANT_X[participant], y), (COORDINATOR_X, y + 14.0), label))
        }
    };
    let is_after_crash = move || crash_at.get() < y + 14.0;
    view! { <g class="moment" class:never=is_after_crash>{drawing}</g> }.into_any()
}

fn log_record(y: f64, label: &'static str) -> AnyView {
    view! {
        <rect x=COORDINATOR_X - 41.0 y=y - 11.0 width="82" height="22" rx="5" />
        <text class="mono" x=COORDINATOR_X y=y + 4.0 text-anchor="middle">{label}</text>
    }
    .into_any()
}

fn arrow((x0, y0): (f64, f64), (x1, y1): (f64, f64), label: &'static str) -> AnyView {
    let back = if x1 > x0 { -7.0 } else { 7.0 };
    let head = format!("M{} {}L{x1} {y1}L{} {}", x1 + back, y1 - 5.0, x1 + back, y1 + 2.0);
    // Put the label near the coordinator, where the arrows to both participants still overlap.
    let (x, y) = if x1 > x0 { (x0 + 26.0, y0 - 1.0) } else { (x1 + 24.0, y1 - 8.0) };
    view! {
        <path d=format!("M{x0} {y0}L{x1} {y1}") />
        <path d=head />
        <text x=x y=y text-anchor="middle">{label}</text>
    }
    .into_any()
}
