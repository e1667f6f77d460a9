//! Where the line is slow, a lease lasts longer than the script says, so that there is time for what
//! is to happen in it. The words of the step give the script's time; this gives the lab's.

use leptos::prelude::*;
use lessons::script::{Act, Command, Step};
use protocol::ids::Label;
use protocol::trace::TraceKind;

use crate::playback::Playback;
use crate::session::Session;
use crate::wording::span;

/// Up to so much more, in per cent, is the same time to a reader.
const SAME: u64 = 10;

/// One line, once a lease of this step has been granted for longer.
#[component]
pub(super) fn Stretched(session: Session, step: usize) -> impl IntoView {
    let found = Memo::new(move |_| {
        let ids = session.step_ids();
        let script = session.script();
        let id = ids.get(step - 1)?;
        let asked = asked(script.steps.iter().find(|one| one.id == *id)?);
        let (from, to) = (session.end_of_step(step - 1), session.end_of_step(step));
        session.playback.with(|log| stretched(&asked, log, from, to))
    });
    move || {
        let (said_ms, lasts_ms) = found.get()?;
        Some(view! {
            <p class="small soft" data-testid="stretched">
                {format!(
                    "Slow connection: the lease was extended from {} to {} so that this step has \
                     time to finish.", span(said_ms), span(lasts_ms)
                )}
            </p>
        })
    }
}

/// Who asks for a lease in a step, and for how long.
fn asked(step: &Step) -> Vec<(Label, u64)> {
    let asked = step.lines.iter().filter_map(|line| match &line.command {
        Command::Act { client, act: Act::Acquire { ttl_ms, .. }, .. } => {
            Some((client.clone(), ttl_ms.get()))
        }
        _ => None,
    });
    asked.collect()
}

/// What was asked for and what was granted, of the first lease that is longer.
fn stretched(asked: &[(Label, u64)], log: &Playback, from: usize, to: usize) -> Option<(u64, u64)> {
    (from..to).filter_map(|index| log.event(index)).find_map(|event| {
        let TraceKind::LeaseGranted { holder, ttl_ms, .. } = &event.kind else { return None };
        let (_, said_ms) = asked.iter().find(|(client, _)| client == holder)?;
        (*ttl_ms > said_ms + said_ms * SAME / 100).then_some((*said_ms, *ttl_ms))
    })
}

#[cfg(test)]
mod tests {
    use lessons::script::parse;

    use super::*;
    use crate::test_logs::{lesson, play};

    #[test]
    fn a_lease_is_called_longer_only_where_it_is() {
        let text = include_str!("../../../../../lessons/scripts/the-paused-holder.txt");
        let script = parse(text).expect("a script");
        let pause = script.steps.iter().find(|step| step.id == "pause").expect("a step");
        let asked = asked(pause);
        assert_eq!(asked, [("A".try_into().expect("a name"), 1_000)]);
        let log = lesson("the-paused-holder", "strict");
        assert_eq!(stretched(&asked, &log, 0, log.len()), None);

        let slow = text.replace("ttl=1s", "ttl=4s");
        let log = play(parse(&slow).expect("a script"), "strict");
        assert_eq!(stretched(&asked, &log, 0, log.len()), Some((1_000, 4_000)));
    }
}
