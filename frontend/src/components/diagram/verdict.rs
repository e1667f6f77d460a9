//! What the object decided, in a few words beside it.

use leptos::prelude::*;
use protocol::trace::TraceKind;

use super::objects::lease;
use crate::components::diagram::context::Context;
use crate::kinds;
use crate::kinds::verdict::Verdict;
use crate::layout::frame::{Frame, Point};
use crate::layout::measure;
use crate::layout::placement::{Layout, ring_radius};
use crate::playback::{Snapshot, State};

/// The words, and whether they are good or bad news.
#[derive(Clone, Debug, PartialEq)]
struct Words {
    text: String,
    class: &'static str,
    at: Point,
}

#[component]
pub(super) fn VerdictWords(context: Context, has_arrived: Memo<bool>) -> impl IntoView {
    let words = Memo::new(move |_| {
        context.snapshot.with(|snapshot| context.layout.with(|layout| words(snapshot, layout)))
    });
    move || {
        let words = words.get().filter(|_| has_arrived.get())?;
        let class = format!("verdict {}", words.class);
        Some(
            view! { <text class=class x=words.at.x y=words.at.y text-anchor="middle">{words.text}</text> },
        )
    }
}

/// The area that the words cover.
pub(super) fn frame(snapshot: &Snapshot, layout: &Layout) -> Option<Frame> {
    let words = words(snapshot, layout)?;
    let width = measure::sans(&words.text, 13.0) + 10.0;
    let middle = Point::new(words.at.x, words.at.y - 4.0);
    Some(Frame { middle, width, height: 18.0 })
}

fn words(snapshot: &Snapshot, layout: &Layout) -> Option<Words> {
    let event = snapshot.spotlight.as_ref()?;
    let frame = layout.frame(&event.node)?;
    let object = snapshot.object(&event.node)?;
    let verdict = kinds::verdict(object, &event.kind).or_else(|| common(&event.kind))?;
    let Verdict { text, class } = verdict;
    let class = if snapshot.broken.is_empty() { class } else { "bad" };
    let y = match &object.state {
        // A ring has its name and its notes below it.
        State::Lease(lease) => {
            let n_notes = lease::notes(object, lease).len();
            frame.middle.y + ring_radius(layout) + 45.0 + 15.0 * n_notes as f64
        }
        _ => frame.bottom() + 20.0,
    };
    let half = measure::sans(&text, 13.0) / 2.0 + 6.0;
    let x = frame.middle.x.clamp(half, (layout.width - half).max(half));
    Some(Words { text, class, at: Point::new(x, y) })
}

/// What can happen to any object.
fn common(event: &TraceKind) -> Option<Verdict> {
    Some(match event {
        TraceKind::CrashArmed { .. } => Verdict::fault("crash scheduled"),
        TraceKind::Crashed { .. } => Verdict::bad("crashed: memory lost"),
        TraceKind::Restarted { incarnation } => {
            Verdict::soft(format!("restarted: incarnation {incarnation}"))
        }
        TraceKind::RulesChanged { .. } => Verdict::fault("rules changed"),
        TraceKind::ClockSet { .. } => Verdict::fault("clock changed"),
        TraceKind::FaultsSet { faults, .. } if faults.is_empty() => Verdict::soft("faults cleared"),
        TraceKind::FaultsSet { .. } => Verdict::fault("faults injected"),
        TraceKind::AlarmFired { .. } => Verdict::soft("alarm fired"),
        _ => return None,
    })
}
