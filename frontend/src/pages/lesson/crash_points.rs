//! The picture of two-phase commit in which the learner chooses where the coordinator dies.
//!
//! It stands in place of the switch of rules when every variant of a lesson is a crash of the
//! coordinator at a point of its own.

use std::sync::Arc;

use leptos::prelude::*;
use lessons::lesson::Lesson;
use lessons::script::{Command, ObjectAct, Script};
use protocol::control::Crash;
use protocol::trace::CrashPoint;

use crate::session::Session;
use crate::session::open::Start;

const WIDTH: f64 = 300.0;
const HEIGHT: f64 = 396.0;
/// x of the lifelines: the coordinator and two accounts.
const COORDINATOR: f64 = 162.0;
const ACCOUNTS: [f64; 2] = [228.0, 280.0];

/// Where a variant lets the coordinator die, if that is what it is about: at which y.
pub(super) fn place(script: &Script, variant: &str) -> Option<f64> {
    let lines = script.steps.iter().flat_map(|step| &step.lines);
    let mut places = lines.filter_map(|line| match &line.command {
        Command::Object(_, ObjectAct::Crash(Crash { at, n, .. }))
            if !line.only.0.is_empty() && line.only.includes(variant) =>
        {
            height_of(*at, n.unwrap_or(1))
        }
        _ => None,
    });
    places.next().filter(|_| places.next().is_none())
}

/// The moments of the picture, from top to bottom.
fn height_of(at: CrashPoint, n: u64) -> Option<f64> {
    Some(match (at, n) {
        (CrashPoint::AfterPreparing, _) => 84.0,
        (CrashPoint::AfterNthVote, 1) => 156.0,
        (CrashPoint::BeforeDecision, _) => 200.0,
        (CrashPoint::AfterDecision, _) => 254.0,
        (CrashPoint::AfterNthAck, 1) => 330.0,
        _ => return None,
    })
}

/// Something that happens if the coordinator lives that long.
enum Moment {
    /// The coordinator writes this down.
    Written(f64, &'static str),
    /// To the account, with its words.
    To(f64, usize, &'static str),
    /// From the account.
    From(f64, usize, &'static str),
}

const MOMENTS: [Moment; 11] = [
    Moment::Written(54.0, "PREPARING"),
    Moment::To(98.0, 0, "PREPARE"),
    Moment::To(98.0, 1, ""),
    Moment::From(132.0, 0, "yes"),
    Moment::From(168.0, 1, "yes"),
    Moment::Written(226.0, "COMMIT"),
    Moment::To(270.0, 0, "COMMIT"),
    Moment::To(270.0, 1, ""),
    Moment::From(304.0, 0, "ACK"),
    Moment::From(342.0, 1, "ACK"),
    Moment::Written(376.0, "DONE"),
];

/// The picture, with a button for each variant.
#[component]
pub(super) fn CrashPoints(
    session: Session,
    lesson: Arc<Lesson>,
    /// For each variant its place, in the order of the lesson.
    places: Vec<f64>,
) -> impl IntoView {
    let ids: Vec<String> = lesson.variants.iter().map(|one| one.id.clone()).collect();
    let known: Vec<(String, f64)> = ids.into_iter().zip(places).collect();
    let buttons = lesson.variants.iter().zip(&known).map(|(variant, (id, y))| {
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
                        session.start(Start { variant: Some(chosen.clone()), ..Start::default() });
                    }
                }
            >
                {variant.title.clone()}
            </button>
        }
    });
    let buttons = buttons.collect_view();
    let dies_at = Memo::new(move |_| {
        let variant = session.variant.get();
        known.iter().find(|(id, _)| *id == variant).map_or(HEIGHT, |(_, y)| *y)
    });
    view! {
        <div class="crash-points" role="group" aria-label="Where the coordinator crashes">
            <svg viewBox=format!("0 0 {WIDTH} {HEIGHT}") aria-hidden="true">
                {lifelines(dies_at)} {MOMENTS.iter().map(|one| moment(one, dies_at)).collect_view()}
                <g class="death" transform=move || format!("translate({COORDINATOR} {})", dies_at.get())>
                    <path class="way" d=format!("M{} 0H-10", 112.0 - COORDINATOR) />
                    <circle r="8" />
                    <path class="cross" d="m-4-4 8 8m0-8-8 8" />
                </g>
            </svg>
            {buttons}
        </div>
    }
}

fn lifelines(dies_at: Memo<f64>) -> AnyView {
    let name = |x: f64, words: &'static str| {
        view! { <text class="who" x=x y="18" text-anchor="middle">{words}</text> }
    };
    view! {
        {name(COORDINATOR, "coordinator")} {name(ACCOUNTS[0], "alice")} {name(ACCOUNTS[1], "bob")}
        <path class="life" d=format!("M{} 26V{HEIGHT}M{} 26V{HEIGHT}", ACCOUNTS[0], ACCOUNTS[1]) />
        <path class="life" d=move || format!("M{COORDINATOR} 26V{}", dies_at.get()) />
        <path class="life down" d=move || format!("M{COORDINATOR} {}V{HEIGHT}", dies_at.get()) />
    }
    .into_any()
}

fn moment(moment: &Moment, dies_at: Memo<f64>) -> AnyView {
    let (y, drawing) = match *moment {
        Moment::Written(y, words) => (y, stamp(y, words)),
        Moment::To(y, account, words) => {
            (y, arrow((COORDINATOR, y), (ACCOUNTS[account], y + 16.0), words))
        }
        Moment::From(y, account, words) => {
            (y, arrow((ACCOUNTS[account], y), (COORDINATOR, y + 14.0), words))
        }
    };
    let is_never = move || dies_at.get() < y + 14.0;
    view! { <g class="moment" class:never=is_never>{drawing}</g> }.into_any()
}

fn stamp(y: f64, words: &'static str) -> AnyView {
    view! {
        <rect x=COORDINATOR - 41.0 y=y - 11.0 width="82" height="22" rx="5" />
        <text class="mono" x=COORDINATOR y=y + 4.0 text-anchor="middle">{words}</text>
    }
    .into_any()
}

fn arrow((x0, y0): (f64, f64), (x1, y1): (f64, f64), words: &'static str) -> AnyView {
    let back = if x1 > x0 { -7.0 } else { 7.0 };
    let head = format!("M{} {}L{x1} {y1}L{} {}", x1 + back, y1 - 5.0, x1 + back, y1 + 2.0);
    // Beside the coordinator, where the ways have not parted yet.
    let (x, y) = if x1 > x0 { (x0 + 26.0, y0 - 1.0) } else { (x1 + 24.0, y1 - 8.0) };
    view! {
        <path d=format!("M{x0} {y0}L{x1} {y1}") />
        <path d=head />
        <text x=x y=y text-anchor="middle">{words}</text>
    }
    .into_any()
}
