//! What one could do next where a script ends: with a lease and a store, what leads to the question
//! that fences are about.

use leptos::prelude::*;
use lessons::runner::delivery;
use protocol::ids::{NodeId, ObjectKind};
use protocol::trace::TraceKind;

use super::Bench;
use crate::components::inline_code::with_code;
use crate::playback::{Client, Playback, Snapshot};

/// Where to find [`turn`].
pub(super) const TURN: &str = "turn";

/// Something to do, in words and as a line of the script.
#[derive(Clone, Debug, PartialEq)]
struct Act {
    words: String,
    line: String,
}

/// At the end of a script somebody has to go on by hand: with what, if that is plain.
pub(super) fn turn(bench: Bench, newest: Memo<Snapshot>) -> Option<AnyView> {
    let session = bench.session;
    if session.step.get() < session.n_steps() || session.stepping.get() {
        return None;
    }
    let act = newest.with(|snapshot| session.playback.with(|log| next_act(snapshot, log)));
    let waits = session.playback.with(|log| !delivery::waiting(log.events()).is_empty());
    let what = match act {
        Some(Act { words, line }) => {
            let title = line.clone();
            let perform = move |_| session.perform_line(&line);
            view! {
                {with_code(&words)}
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

/// The next step toward a stale write. `None` after that write, or without a lease and a resource.
///
/// Steps follow what each client believes, as the diagram does, rather than who holds the lease right
/// now. A lease that expires while the user is reading therefore leads to the same stale write.
fn next_act(snapshot: &Snapshot, log: &Playback) -> Option<Act> {
    let of_kind = |kind| snapshot.objects.iter().find(|one| one.node.object_kind() == Some(kind));
    let (authority, resource) =
        (&of_kind(ObjectKind::Lease)?.node, &of_kind(ObjectKind::Resource)?.node);
    let grant = snapshot.lease(authority)?;
    let is_held = grant.holder_at(snapshot.at_ms).is_some();
    let token_of = |client: &Client| {
        let belief = client.beliefs.iter().find(|belief| belief.lease == *authority);
        belief.map(|belief| belief.token.get())
    };
    let has_written = |token| has_written_since_grant(log, authority, resource, token);
    let running = || snapshot.clients.iter().filter(|client| !client.is_paused());
    let newest = running().find(|client| token_of(client) == Some(grant.token));
    let newest = newest.map(|client| client.node.name());
    let (lease, store) = (authority.name(), resource.name());
    let act = |words, line| Some(Act { words, line });
    let acquire = || {
        let name = running().next()?.node.name();
        act(
            format!("Have {name} acquire lease `{lease}`."),
            format!("{name} acquire {lease} ttl=1min"),
        )
    };

    if let Some(paused) = snapshot.clients.iter().find(|client| client.is_paused()) {
        let name = paused.node.name();
        return match (token_of(paused), newest) {
            (None, _) => act(format!("{name} is paused. Resume it."), format!("resume {name}")),
            (Some(token), _) if token == grant.token && is_held => act(
                format!("{name} is paused and can't renew lease `{lease}`. Let the lease expire."),
                format!("wait until {lease} expires"),
            ),
            (Some(token), _) if token == grant.token => acquire(),
            (_, Some(next)) if !has_written(grant.token) => act(
                format!("{next} took over with fencing token {}. Have it write.", grant.token),
                format!("{next} write {store} balance=20"),
            ),
            _ => act(
                format!("Resume {name}, which still believes it holds lease `{lease}`."),
                format!("resume {name}"),
            ),
        };
    }
    let is_stale = |token| token != grant.token && !has_written(token);
    if let Some(stale) = running().find(|client| token_of(client).is_some_and(is_stale)) {
        let name = stale.node.name();
        return act(
            format!("{name} still believes it holds lease `{lease}`. Have it write."),
            format!("{name} write {store} balance=10"),
        );
    }
    match newest {
        _ if grant.token > 1 => None,
        Some(name) => act(
            format!("{name} acquired lease `{lease}`. Pause {name} before it writes."),
            format!("pause {name}"),
        ),
        None if is_held => None,
        None => acquire(),
    }
}

/// Whether a write with `token` has reached the resource since the lease was last granted.
fn has_written_since_grant(log: &Playback, lease: &NodeId, resource: &NodeId, token: u64) -> bool {
    let mut recent = log.events().rev().take_while(|event| {
        event.node != *lease || !matches!(event.kind, TraceKind::LeaseGranted { .. })
    });
    recent.any(|event| match &event.kind {
        TraceKind::WriteApplied { token: used, .. }
        | TraceKind::WriteRefused { presented: used, .. } => {
            event.node == *resource && used.get() == token
        }
        _ => false,
    })
}

#[cfg(test)]
mod tests {
    use lessons::script::parse;

    use super::*;
    use crate::test_logs::play;

    fn hint_after(commands: &str) -> Option<Act> {
        let script = parse(&format!(
            "clients A B\nlease orders\nresource ledger\nrules orders repaired\n\
             rules ledger guard=at_least\nstep one \"One\"\nwait 1ms\n{commands}"
        ))
        .expect("a script");
        let mut log = crate::session::log(&script, "");
        play(script, "").events().cloned().for_each(|event| log.push(event));
        next_act(&log.snapshot_at(log.len()), &log)
    }

    /// Follows the hints to the end, waiting for `delay` after each one.
    fn follow_hints(delay: &str) -> Vec<String> {
        let (mut commands, mut lines) = (String::new(), Vec::new());
        for _ in 0..12 {
            let Some(Act { line, .. }) = hint_after(&commands) else { break };
            commands.push_str(&format!("{line}\nwait {delay}\n"));
            lines.push(line);
        }
        lines
    }

    #[test]
    fn a_slow_reader_reaches_the_same_stale_write() {
        let mut expected = follow_hints("1ms");
        expected.retain(|line| !line.starts_with("wait until"));
        assert_eq!(follow_hints("2min"), expected);
    }

    #[test]
    fn a_hint_never_attributes_a_belief_that_the_client_does_not_have() {
        let fenced = follow_hints("1ms").join("\n");
        let never_held = "B acquire orders ttl=1min\nB write ledger balance=20";
        let released = format!("A acquire orders ttl=1min\nA release orders\n{never_held}");
        for commands in [&fenced, never_held, &released] {
            let hint = hint_after(&format!("{commands}\npause A")).expect("a hint");
            assert_eq!(hint.words, "A is paused. Resume it.", "{commands}");
        }
    }

    #[test]
    fn the_hints_lead_to_a_stale_write() {
        assert_eq!(
            follow_hints("1ms"),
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
