//! Explains why a resource accepted a write whose lease had already ended.

use protocol::ids::{NodeId, ObjectKind};
use protocol::trace::{TraceEvent, TraceKind};

use crate::playback::Playback;

/// If the event at `index` is a write that was accepted after its lease ended, explains why.
pub(crate) fn explain_late_write(log: &Playback, index: usize) -> Option<String> {
    let write = log.event(index)?;
    let TraceKind::WriteApplied { lease, token, .. } = &write.kind else { return None };
    // A write without a token belongs to no grant.
    if token.get() == 0 {
        return None;
    }
    let earlier = || (0..index).rev().filter_map(|index| log.event(index));
    let is_lease_event = |event: &&TraceEvent| {
        let NodeId::Object(ObjectKind::Lease, name) = &event.node else { return false };
        name.as_str() == lease.as_str()
    };

    for event in earlier().filter(is_lease_event) {
        match &event.kind {
            TraceKind::LeaseGranted { holder, token: newest, .. } if newest > token => {
                let saw_newer_token = |prior: &TraceEvent| match &prior.kind {
                    TraceKind::Claimed { token, .. } | TraceKind::WriteApplied { token, .. } => {
                        prior.node == write.node && token >= newest
                    }
                    _ => false,
                };
                // A resource that has seen the newer token and still accepts the write has no
                // fence. The invariant violation reports that case.
                return (!earlier().any(saw_newer_token)).then(|| {
                    format!(
                        "Client {holder} took over with token {newest}, but the resource has not \
                         seen that token yet."
                    )
                });
            }
            TraceKind::LeaseGranted { token: granted, expires_at_ms, clock_ms, .. }
            | TraceKind::LeaseRenewed { token: granted, expires_at_ms, clock_ms, .. }
                if granted == token =>
            {
                let ends_at_ms = log.time_ms(log.index_of_seq(event.seq)?)
                    + expires_at_ms.saturating_sub(*clock_ms);
                return (ends_at_ms <= log.time_at_node_ms(event, index)).then(|| {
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
    use script::parse;

    use super::*;
    use crate::testing::test_logs::play;

    fn last_write(steps: &str) -> Option<String> {
        let head = "clients A B\nlease orders\nresource ledger\nrules ledger guard=at_least\n\
                    step one \"One\"\n  A acquire orders ttl=1s\n";
        let log = play(parse(&format!("{head}{steps}")).expect("a script"), "");
        let is_write = |index: &usize| {
            log.event(*index)
                .is_some_and(|event| matches!(event.kind, TraceKind::WriteApplied { .. }))
        };
        explain_late_write(&log, (0..log.len()).rev().find(is_write).expect("a write"))
    }

    #[test]
    fn late_write_is_explained_unless_the_resource_saw_a_newer_token() {
        assert_eq!(last_write("  A write ledger balance=1\n"), None);
        let expired = last_write("  wait until orders expires\n  A write ledger balance=1\n");
        assert!(expired.expect("a sentence").contains("compares tokens, not clocks"));
        let takeover =
            "  pause A\n  wait until orders expires\n  B acquire orders ttl=1min\n  resume A\n";
        let token_unseen = last_write(&format!("{takeover}  A write ledger balance=1\n"));
        let expected =
            "Client B took over with token 2, but the resource has not seen that token yet.";
        assert_eq!(token_unseen.as_deref(), Some(expected));
        let token_seen =
            "  B write ledger balance=1\n  rules ledger guard=none\n  A write ledger balance=1\n";
        assert_eq!(last_write(&format!("{takeover}{token_seen}")), None);
    }
}
