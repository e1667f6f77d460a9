//! What one could do next where a script ends: with a lease and a store, what leads to the question
//! that fences are about.

use leptos::prelude::*;
use lessons::runner::delivery;
use protocol::ids::ObjectKind;
use protocol::trace::TraceKind;

use super::Bench;
use crate::playback::{Client, Playback, Scene};

/// Where to find [`turn`].
pub(super) const TURN: &str = "turn";

/// Something to do, in words and as a line of the script.
#[derive(Clone, Debug, PartialEq)]
struct Act {
    words: String,
    line: String,
}

/// At the end of a script somebody has to go on by hand: with what, if that is plain.
pub(super) fn turn(bench: Bench, newest: Memo<Scene>) -> Option<AnyView> {
    let session = bench.session;
    if session.step.get() < session.n_steps() || session.stepping.get() {
        return None;
    }
    let act = newest.with(|scene| session.playback.with(|log| next_act(scene, log)));
    let waits = session.playback.with(|log| !delivery::waiting(log.events()).is_empty());
    let what = match act {
        Some(Act { words, line }) => {
            let title = line.clone();
            let perform = move |_| session.perform_line(&line);
            view! {
                {words}
                " "
                <button class="chip strong" type="button" data-testid="do-turn" title=title on:click=perform>
                    "Run"
                </button>
            }
            .into_any()
        }
        None if waits => "A message is waiting in the diagram. Deliver it or drop it.".into_any(),
        None => "Select a client in the diagram and choose an action.".into_any(),
    };
    Some(view! { <p class="card" id=TURN tabindex="-1"><b>"Your turn: "</b>{what}</p> }.into_any())
}

/// The next act on the way to a write by somebody who has lost the lease without knowing it. Nothing
/// once that write has come, or in a scene without a lease and a store.
fn next_act(scene: &Scene, log: &Playback) -> Option<Act> {
    let of_kind = |kind| scene.objects.iter().find(|one| one.node.object_kind() == Some(kind));
    let (lease, store) = (&of_kind(ObjectKind::Lease)?.node, &of_kind(ObjectKind::Resource)?.node);
    let granted = scene.lease(lease)?;
    let has_written = |token: u64| {
        log.events().any(|event| match &event.kind {
            TraceKind::WriteApplied { token: own, .. }
            | TraceKind::WriteRefused { presented: own, .. } => {
                event.node == *store && own.get() == token
            }
            _ => false,
        })
    };
    let name = |client: &Client| client.node.name().to_owned();
    let act = |words: String, line: String| Some(Act { words, line });
    let (lease_name, store_name) = (lease.name(), store.name());
    let believes = |client: &&Client| client.beliefs.iter().any(|belief| belief.lease == *lease);
    let holder = granted.holder_at(scene.at_ms).map(|holder| holder.as_str().to_owned());
    let paused = scene.clients.iter().find(|client| client.is_paused()).map(name);
    let others = || scene.clients.iter().filter(|client| !client.is_paused());

    if let Some(paused) = paused {
        return match holder {
            Some(holder) if holder == paused => act(
                format!(
                    "{paused} still has {lease_name}, and knows nothing of its pause. Let its time run out."
                ),
                format!("wait until {lease_name} expires"),
            ),
            None => {
                let next = others().map(name).next()?;
                act(
                    format!("nobody has {lease_name} any more. Let {next} take it."),
                    format!("{next} acquire {lease_name} ttl=1min"),
                )
            }
            Some(holder) if !has_written(granted.token) => act(
                format!("{holder} has {lease_name} now. Let it write."),
                format!("{holder} write {store_name} balance=20"),
            ),
            Some(_) => act(
                format!("wake {paused}, which still believes that it has {lease_name}."),
                format!("resume {paused}"),
            ),
        };
    }
    let misled =
        others().filter(believes).find(|client| holder.as_deref() != Some(client.node.name()));
    match (misled.map(name), holder) {
        // It has shown what comes of it.
        (None, _) if granted.token > 1 => None,
        (Some(misled), _) => {
            let mut after = log
                .events()
                .rev()
                .take_while(|event| !matches!(&event.kind, TraceKind::ClientResumed { .. }));
            let has_tried = after.any(|event| {
                matches!(
                    event.kind,
                    TraceKind::WriteApplied { .. } | TraceKind::WriteRefused { .. }
                )
            });
            (!has_tried).then(|| Act {
                words: format!("{misled} still believes that it has {lease_name}. Let it write."),
                line: format!("{misled} write {store_name} balance=10"),
            })
        }
        (None, Some(holder)) => act(
            format!("{holder} has {lease_name}. Pause it in the middle of its work."),
            format!("pause {holder}"),
        ),
        (None, None) => {
            let first = others().map(name).next()?;
            act(
                format!("let {first} take {lease_name}."),
                format!("{first} acquire {lease_name} ttl=1min"),
            )
        }
    }
}

#[cfg(test)]
mod tests {
    use lessons::script::parse;

    use super::*;
    use crate::test_logs::play;

    #[test]
    fn one_act_after_the_other_leads_to_a_write_that_comes_late() {
        let mut script = "clients A B\nlease orders\nresource ledger\n\
                          rules orders repaired\nrules ledger guard=at_least\n"
            .to_owned();
        let mut lines = Vec::new();
        for _ in 0..12 {
            let played = parse(&script).expect("a script");
            // With what is declared and has done nothing yet.
            let mut log = crate::session::log(&played, "");
            play(played, "").events().cloned().for_each(|event| log.push(event));
            let Some(act) = next_act(&log.scene_at(log.len()), &log) else { break };
            script.push_str(&format!("step s{} \"Next\"\n  {}\n", lines.len(), act.line));
            lines.push(act.line);
        }
        assert_eq!(
            lines,
            [
                "A acquire orders ttl=1min",
                "pause A",
                "wait until orders expires",
                "B acquire orders ttl=1min",
                "B write ledger balance=20",
                "resume A",
                "A write ledger balance=10",
            ]
        );
    }
}
