//! A short label below an object that gives the result of the current event.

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

/// The verdict's text, CSS class and position.
#[derive(Clone, Debug, PartialEq)]
struct PlacedVerdict {
    text: String,
    class: &'static str,
    at: Point,
}

/// Shows the verdict once the animated message has arrived.
#[component]
pub(super) fn VerdictLabel(context: Context, has_arrived: Memo<bool>) -> impl IntoView {
    let verdict = Memo::new(move |_| {
        context.snapshot.with(|snapshot| context.layout.with(|layout| place(snapshot, layout)))
    });
    move || {
        let verdict = verdict.get().filter(|_| has_arrived.get())?;
        let class = format!("verdict {}", verdict.class);
        Some(
            view! { <text class=class x=verdict.at.x y=verdict.at.y text-anchor="middle">{verdict.text}</text> },
        )
    }
}

/// The area that the verdict covers, which message labels must avoid.
pub(super) fn frame(snapshot: &Snapshot, layout: &Layout) -> Option<Frame> {
    let verdict = place(snapshot, layout)?;
    let width = measure::sans(&verdict.text, 13.0) + 10.0;
    let middle = Point::new(verdict.at.x, verdict.at.y - 4.0);
    Some(Frame { middle, width, height: 18.0 })
}

fn place(snapshot: &Snapshot, layout: &Layout) -> Option<PlacedVerdict> {
    let event = snapshot.spotlight.as_ref()?;
    let frame = layout.frame(&event.node)?;
    let object = snapshot.object(&event.node)?;
    let verdict = kinds::verdict(object, &event.kind).or_else(|| common_verdict(&event.kind))?;
    let Verdict { text, class } = verdict;
    let class = if snapshot.violations.is_empty() { class } else { "bad" };
    let y = match &object.state {
        // Leave space for the title and notes below a lease's ring.
        State::Lease(lease) => {
            let n_notes = lease::notes(object, lease).len();
            frame.middle.y + ring_radius(layout) + 45.0 + 15.0 * n_notes as f64
        }
        _ => frame.bottom() + 20.0,
    };
    let half = measure::sans(&text, 13.0) / 2.0 + 6.0;
    let x = frame.middle.x.clamp(half, (layout.width - half).max(half));
    Some(PlacedVerdict { text, class, at: Point::new(x, y) })
}

/// Verdicts for events that apply to every kind of object.
fn common_verdict(event: &TraceKind) -> Option<Verdict> {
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
