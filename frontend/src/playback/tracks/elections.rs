//! Bars for Kubernetes leader election.
//!
//! The API server knows how long each candidate's last renewal lets it lead, but not whether the
//! candidate is still working.

use protocol::ids::{Label, NodeId};
use protocol::trace::{TraceEvent, TraceKind};

use super::{At, Bar, BarKind, Tracks};
use crate::playback::Snapshot;

impl Tracks {
    pub(super) fn observe_election(
        &mut self,
        index: usize,
        lane: usize,
        event: &TraceEvent,
        snapshot: &Snapshot,
    ) {
        let (lease, leader) = match &event.kind {
            TraceKind::ElectionStored { lease, holder, since, lasts_ms, .. } => {
                let until = At::Time(event.at_ms + lasts_ms);
                (lease, holder.as_ref().map(|holder| (holder, *since, until)))
            }
            TraceKind::ElectionDeleted { lease } => (lease, None),
            _ => return,
        };
        let is_open = |bar: &Bar| {
            let is_same_lease =
                matches!(&bar.kind, BarKind::Held { lease_name: Some(of), .. } if of == lease);
            is_same_lease && bar.lane == lane
        };
        let open = self.find_open(is_open);
        let is_same_term = |bar: &Bar| matches!((&bar.kind, leader), (BarKind::Held { token, .. }, Some((_, since, _))) if *token == since);
        let held = match (open, leader) {
            (Some(open), Some((_, _, until))) if is_same_term(&self.bars[open]) => {
                self.bars[open].to = Some(until);
                open
            }
            (open, leader) => {
                if let Some(open) = open {
                    // The previous leader's term may have expired before this event.
                    let ended = self.bars[open]
                        .to
                        .filter(|to| matches!(to, At::Time(ms) if *ms <= event.at_ms));
                    self.close_bar(open, ended.unwrap_or(At::Event(index)));
                }
                let Some((holder, token, until)) = leader else {
                    return self.close_released_belief(index, event, snapshot);
                };
                let (holder, of) = (holder.clone(), Some(lease.clone()));
                self.open_bar(
                    lane,
                    BarKind::Held { holder, token, lease_name: of },
                    At::Event(index),
                    Some(until),
                );
                self.bars.len() - 1
            }
        };
        let Some((holder, token, _)) = leader else { return };
        // A traced client logs its own beliefs.
        let Some(node) = Label::short_for(holder).map(NodeId::Client) else { return };
        if !snapshot.client(&node).is_some_and(|client| client.is_untraced) {
            return;
        }
        let lane = self.lane(&node);
        let is_same = |bar: &Bar| {
            bar.lane == lane
                && matches!(&bar.kind, BarKind::Believed { token: known, .. } if *known == token)
        };
        if self.find_open(is_same).is_none() {
            let is_belief =
                |bar: &Bar| bar.lane == lane && matches!(bar.kind, BarKind::Believed { .. });
            self.close(At::Event(index), is_belief);
            let kind =
                BarKind::Believed { token, lease: event.node.clone(), grant_bar: Some(held) };
            self.open_bar(lane, kind, At::Event(index), None);
        }
    }

    /// Ends the belief bar of an untraced client that has released its lease.
    fn close_released_belief(&mut self, index: usize, event: &TraceEvent, snapshot: &Snapshot) {
        let is_release = matches!(event.kind, TraceKind::ElectionStored { .. });
        let sender = event.request.as_ref().filter(|_| is_release);
        let Some(node) = sender.and_then(|request| snapshot.untraced_sender(request)) else {
            return;
        };
        let lane = self.lane(&node);
        let is_belief =
            |bar: &Bar| bar.lane == lane && matches!(bar.kind, BarKind::Believed { .. });
        self.close(At::Event(index), is_belief);
    }
}
