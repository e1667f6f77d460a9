//! Tells the learner when a lease's TTL was extended.
//!
//! The runner scales TTLs to the measured latency, so that the step can finish before the lease
//! expires. The lesson text quotes the scripted TTL, so this notice gives the actual one.

use frontend_core::playback::Playback;
use frontend_core::wording::span;
use leptos::prelude::*;
use lessons::script::{ClientCommand, Command, Step};
use protocol::ids::Label;
use protocol::trace::TraceKind;

use crate::session::Session;

/// Extensions up to this size are too small to mention.
const TOLERANCE_PERCENT: u64 = 10;

/// Appears once this step has granted a lease for longer than the script requested.
#[component]
pub(super) fn TtlNotice(session: Session, step: usize) -> impl IntoView {
    let extension = Memo::new(move |_| {
        let ids = session.step_ids();
        let script = session.script();
        let id = ids.get(step - 1)?;
        let requested = scripted_ttls(script.steps.iter().find(|step| step.id == *id)?);
        let (from, to) = (session.end_of_step(step - 1), session.end_of_step(step));
        session.playback.with(|log| find_extension(&requested, log, from, to))
    });
    move || {
        let (scripted_ms, granted_ms) = extension.get()?;
        Some(view! {
            <p class="small soft" data-testid="stretched">
                {format!(
                    "This run's lease lasts {} instead of {}, to leave time for the step's round trips.",
                    span(granted_ms), span(scripted_ms)
                )}
            </p>
        })
    }
}

/// The client and TTL, in milliseconds, of each acquire command in a step.
fn scripted_ttls(step: &Step) -> Vec<(Label, u64)> {
    let requested = step.lines.iter().filter_map(|line| match &line.command {
        Command::Act { client, act: ClientCommand::Acquire { ttl_ms, .. }, .. } => {
            Some((client.clone(), ttl_ms.get()))
        }
        _ => None,
    });
    requested.collect()
}

/// The scripted and granted TTLs of the first extended lease among the events in `from..to`.
fn find_extension(
    requested: &[(Label, u64)],
    log: &Playback,
    from: usize,
    to: usize,
) -> Option<(u64, u64)> {
    (from..to).filter_map(|index| log.event(index)).find_map(|event| {
        let TraceKind::LeaseGranted { holder, ttl_ms, .. } = &event.kind else { return None };
        let (_, scripted_ms) = requested.iter().find(|(client, _)| client == holder)?;
        (*ttl_ms > scripted_ms + scripted_ms * TOLERANCE_PERCENT / 100)
            .then_some((*scripted_ms, *ttl_ms))
    })
}

#[cfg(test)]
mod tests {
    use frontend_core::test_logs::{lesson, play};
    use lessons::script::parse;

    use super::*;

    #[test]
    fn extension_is_reported_only_when_the_grant_exceeds_the_scripted_ttl() {
        let text = include_str!("../../../../../lessons/scripts/the-paused-holder.txt");
        let script = parse(text).expect("a script");
        let pause = script.steps.iter().find(|step| step.id == "pause").expect("a step");
        let requested = scripted_ttls(pause);
        assert_eq!(requested, [("A".try_into().expect("a name"), 2_000)]);
        let log = lesson("the-paused-holder", "strict");
        assert_eq!(find_extension(&requested, &log, 0, log.len()), None);

        let slow = text.replace("ttl=2s", "ttl=4s");
        let log = play(parse(&slow).expect("a script"), "strict");
        assert_eq!(find_extension(&requested, &log, 0, log.len()), Some((2_000, 4_000)));
    }
}
