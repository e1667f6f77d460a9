//! Suggests the next action at the end of a script. Given a lease and a resource, the suggestions
//! lead to a stale write, the problem that fencing solves.

use leptos::prelude::*;
use lessons::runner::delivery;
use protocol::ids::{NodeId, ObjectKind};
use protocol::trace::TraceKind;

use super::SandboxState;
use crate::components::inline_code::with_code;
use crate::playback::{Client, Playback, Snapshot};

/// The element ID of the [`suggestion_card`].
pub(super) const SUGGESTION_CARD: &str = "turn";

/// A suggested action, as a description and a script command.
#[derive(Clone, Debug, PartialEq)]
struct Suggestion {
    text: String,
    line: String,
}

/// At the end of the script, prompts the user for a manual action and suggests one if possible.
pub(super) fn suggestion_card(sandbox: SandboxState, newest: Memo<Snapshot>) -> Option<AnyView> {
    let session = sandbox.session;
    if session.step.get() < session.n_steps() || session.stepping.get() {
        return None;
    }
    let suggestion =
        newest.with(|snapshot| session.playback.with(|log| next_suggestion(snapshot, log)));
    let has_held_message =
        session.playback.with(|log| !delivery::held_messages(log.events()).is_empty());
    let content = match suggestion {
        Some(Suggestion { text, line }) => {
            let title = line.clone();
            let perform = move |_| session.run_command(&line);
            view! {
                {with_code(&text)}
                " "
                <button class="chip strong" type="button" data-testid="do-turn" title=title on:click=perform>
                    "Run"
                </button>
            }
            .into_any()
        }
        None if has_held_message => {
            "A message is waiting in the diagram. Deliver it or drop it.".into_any()
        }
        None => "Select a client in the diagram and choose an action.".into_any(),
    };
    Some(view! { <p class="card" id=SUGGESTION_CARD tabindex="-1"><b>"Your turn: "</b>{content}</p> }.into_any())
}

/// The next step toward a stale write. `None` after that write, or without a lease and a resource.
///
/// Steps follow what each client believes, as the diagram does, rather than who holds the lease
/// now. A lease that expires while the user is reading therefore leads to the same stale write.
fn next_suggestion(snapshot: &Snapshot, log: &Playback) -> Option<Suggestion> {
    let of_kind =
        |kind| snapshot.objects.iter().find(|object| object.node.object_kind() == Some(kind));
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
    let suggest = |text, line| Some(Suggestion { text, line });
    let acquire = || {
        let name = running().next()?.node.name();
        suggest(
            format!("Have {name} acquire lease `{lease}`."),
            format!("{name} acquire {lease} ttl=1min"),
        )
    };

    if let Some(paused) = snapshot.clients.iter().find(|client| client.is_paused()) {
        let name = paused.node.name();
        return match (token_of(paused), newest) {
            (None, _) => suggest(format!("{name} is paused. Resume it."), format!("resume {name}")),
            (Some(token), _) if token == grant.token && is_held => suggest(
                format!("{name} is paused and can't renew lease `{lease}`. Let the lease expire."),
                format!("wait until {lease} expires"),
            ),
            (Some(token), _) if token == grant.token => acquire(),
            (_, Some(next)) if !has_written(grant.token) => suggest(
                format!("{next} took over with fencing token {}. Have it write.", grant.token),
                format!("{next} write {store} balance=20"),
            ),
            _ => suggest(
                format!("Resume {name}, which still believes it holds lease `{lease}`."),
                format!("resume {name}"),
            ),
        };
    }
    let is_stale = |token| token != grant.token && !has_written(token);
    if let Some(stale) = running().find(|client| token_of(client).is_some_and(is_stale)) {
        let name = stale.node.name();
        return suggest(
            format!("{name} still believes it holds lease `{lease}`. Have it write."),
            format!("{name} write {store} balance=10"),
        );
    }
    match newest {
        _ if grant.token > 1 => None,
        Some(name) => suggest(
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

    fn hint_after(commands: &str) -> Option<Suggestion> {
        let script = parse(&format!(
            "clients A B\nlease orders\nresource ledger\nrules orders repaired\n\
             rules ledger guard=at_least\nstep one \"One\"\nwait 1ms\n{commands}"
        ))
        .expect("a script");
        let mut log = crate::session::empty_playback(&script, "");
        play(script, "").events().cloned().for_each(|event| log.push(event));
        next_suggestion(&log.snapshot_at(log.len()), &log)
    }

    /// Follows the hints to the end, waiting for `delay` after each one.
    fn follow_hints(delay: &str) -> Vec<String> {
        let (mut commands, mut lines) = (String::new(), Vec::new());
        for _ in 0..12 {
            let Some(Suggestion { line, .. }) = hint_after(&commands) else { break };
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
            assert_eq!(hint.text, "A is paused. Resume it.", "{commands}");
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
