//! What a write that was let in does not say of itself: that its lease was not the writer's any more.

use protocol::ids::{NodeId, ObjectKind};
use protocol::trace::{TraceEvent, TraceKind};

use crate::playback::Playback;

/// Why nothing stopped a write that came after its lease had ended, if this event is one.
pub(crate) fn late(log: &Playback, index: usize) -> Option<String> {
    let write = log.event(index)?;
    let TraceKind::WriteApplied { lease, token, .. } = &write.kind else { return None };
    let earlier = || (0..index).rev().filter_map(|index| log.event(index));
    let of_lease = |event: &&TraceEvent| {
        let NodeId::Object(ObjectKind::Lease, name) = &event.node else { return false };
        name.as_str() == lease.as_str()
    };

    for event in earlier().filter(of_lease) {
        match &event.kind {
            TraceKind::LeaseGranted { holder, token: newest, .. } if newest > token => {
                let heard = |one: &TraceEvent| match &one.kind {
                    TraceKind::Claimed { token, .. } | TraceKind::WriteApplied { token, .. } => {
                        one.node == write.node && token >= newest
                    }
                    _ => false,
                };
                // Whoever has heard of it and lets the write in all the same has no fence, and that is
                // said where it breaks something.
                return (!earlier().any(heard)).then(|| {
                    format!(
                        "Client {holder} took over with token {newest}, but the resource has not \
                         seen that token yet."
                    )
                });
            }
            TraceKind::LeaseGranted { token: own, expires_at_ms, clock_ms, .. }
            | TraceKind::LeaseRenewed { token: own, expires_at_ms, clock_ms, .. }
                if own == token =>
            {
                let ends_at_ms = event.at_ms + expires_at_ms.saturating_sub(*clock_ms);
                return (ends_at_ms < write.at_ms).then(|| {
                    "The lease had already expired, but a fence compares tokens, not clocks."
                        .to_owned()
                });
            }
            _ => {}
        }
    }
    None
}

#[cfg(test)]
mod tests {
    use lessons::script::parse;

    use super::*;
    use crate::test_logs::play;

    fn last_write(steps: &str) -> Option<String> {
        let head = "clients A B\nlease orders\nresource ledger\nrules ledger guard=at_least\n\
                    step one \"One\"\n  A acquire orders ttl=1s\n";
        let log = play(parse(&format!("{head}{steps}")).expect("a script"), "");
        let is_write = |index: &usize| {
            log.event(*index)
                .is_some_and(|event| matches!(event.kind, TraceKind::WriteApplied { .. }))
        };
        late(&log, (0..log.len()).rev().find(is_write).expect("a write"))
    }

    #[test]
    fn a_write_that_comes_late_says_why_it_was_let_in() {
        assert_eq!(last_write("  A write ledger balance=1\n"), None);
        let run_out = last_write("  wait until orders expires\n  A write ledger balance=1\n");
        assert!(run_out.expect("a sentence").contains("compares tokens, not clocks"));
        let taken =
            "  pause A\n  wait until orders expires\n  B acquire orders ttl=1min\n  resume A\n";
        let unheard = last_write(&format!("{taken}  A write ledger balance=1\n"));
        let says = "Client B took over with token 2, but the resource has not seen that token yet.";
        assert_eq!(unheard.as_deref(), Some(says));
        let heard =
            "  B write ledger balance=1\n  rules ledger guard=none\n  A write ledger balance=1\n";
        assert_eq!(last_write(&format!("{taken}{heard}")), None);
    }
}
