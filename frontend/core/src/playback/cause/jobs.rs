//! Finds what interrupted or raced the clients whose updates broke a rule.

use std::collections::HashSet;

use protocol::fence::{Change, Column};
use protocol::ids::NodeId;
use protocol::trace::{JobTurn, TraceKind};

use super::access::{Observation, values_read, values_written};
use super::{LinkKind, Mishap, Search, mishap, sender};
use crate::playback::Code;
use crate::playback::intervals::IntervalKind;

impl Search<'_> {
    /// Adds the pauses that the other events of the cause fell into.
    pub(super) fn interruptions(&mut self, changes: &[usize]) {
        let log = self.log;
        for &change in changes {
            let Some(client) = sender(log.at(change)) else { continue };
            let own =
                |at: &usize| log.at(*at).node.is_client() && log.at(*at).node.name() == client;
            let others =
                Vec::from_iter(self.links.iter().map(|it| it.index).chain(changes.to_vec()));
            let mut pauses = log.intervals().before(change).iter();
            let pause = pauses.rfind(|it| it.kind == IntervalKind::Paused && own(&it.start));
            if let Some(pause) = pause
                && others.iter().any(|at| *at > pause.start && pause.is_open_at(*at))
            {
                self.add(pause.start, LinkKind::Pause);
            }
        }
    }

    /// Adds the crashes and the network faults of the clients that run a job. Each decides what the job
    /// does next, even if it is far from the values of a rule.
    pub(super) fn faults_of_jobs(&mut self) {
        let log = self.log;
        let moves = log.slice(self.start..self.end);
        let clients = HashSet::<&NodeId>::from_iter(
            moves.filter(|it| matches!(it.kind, TraceKind::JobMoved { .. })).map(|it| &it.node),
        );
        for index in self.start..self.end {
            let (kind, trip) = (&log.at(index).kind, log.trip(index));
            let has_job =
                trip.and_then(|it| it.message.client()).is_some_and(|it| clients.contains(it));
            match mishap(kind).filter(|_| has_job) {
                _ if matches!(kind, TraceKind::JobMoved { turn: JobTurn::Crashes, .. }) => {
                    self.add(index, LinkKind::Crash);
                }
                // Any other failure follows the event of its fault, and a job waits out a delay.
                Some(Mishap::Failed) if Code::of(kind) != Code::Down => {}
                Some(Mishap::Delayed) | None => {}
                Some(mishap) => self.add(index, LinkKind::Network(mishap)),
            }
        }
    }

    /// If the last change copied a value that its client had read elsewhere, adds the write that had
    /// outdated that value meanwhile.
    pub(super) fn outdated_copy(&mut self, changes: &[usize]) {
        let log = self.log;
        let Some(&copy) = changes.last() else { return };
        let copy_event = log.at(copy);
        let change = copy_event.kind.row_statement().and_then(|it| it.change.as_ref());
        // The resource computes a sum itself, and null is the absence of a value.
        let mut copied = values_written(&copy_event.kind);
        copied.retain(|_, value| *value != Column::Null && !matches!(change, Some(Change::Add(_))));
        let is_own = |at: &usize| sender(log.at(*at)) == sender(copy_event);
        for (own_key, value) in &copied {
            let source = (self.start..copy).rev().filter(is_own).find_map(|at| {
                let found = values_read(&log.at(at).kind).into_iter().find(|it| it.1 == *value);
                Some((at, found?.0))
            });
            let Some((read, key)) = source else { continue };
            let node = &log.at(read).node;
            let is_rival = |at: &usize| {
                log.at(*at).node == *node
                    && values_written(&log.at(*at).kind).get(&key).is_some_and(|new| new != value)
            };
            // A copy onto its own source is a lost update, which has its own sentence.
            if (node, &key) != (&copy_event.node, own_key)
                && let Some(rival) = (read..copy).rfind(is_rival)
            {
                self.add(read, LinkKind::Access);
                self.add(rival, LinkKind::Access);
                self.add(copy, LinkKind::Access);
            }
        }
    }

    /// Adds why the last two changes both happened, if no fault explains that.
    pub(super) fn race(&mut self, changes: &[usize]) {
        let log = self.log;
        let [.., first, second] = *changes else { return };
        let (Some(one), Some(other)) = (sender(log.at(first)), sender(log.at(second))) else {
            return;
        };
        if self.links.iter().any(|link| link.kind != LinkKind::Pause) {
            return;
        }
        let sent = |index: usize| log.trip(index).map(|trip| trip.message.sent);
        if one == other {
            let request = |index: usize| Some(&log.at(sent(index)?).kind);
            if let Some(index) = sent(second).filter(|_| request(first) == request(second)) {
                self.add(index, LinkKind::Repeat);
            }
            return;
        }
        let read = |at: usize| Observation::of(log.at(at));
        let reads = |client: &str, end: usize| {
            let is_own = |at: &usize| sender(log.at(*at)).as_deref() == Some(client);
            Vec::from_iter((self.start..end).rev().filter(is_own).filter(|at| read(*at).is_some()))
        };
        let earlier = reads(&one, first);
        let is_unchanged = |at: &usize| !self.has_written(*at, [&one, &other]);
        let shared = reads(&other, second).into_iter().filter(is_unchanged).find_map(|at| {
            let twin = earlier.iter().find(|twin| read(**twin) == read(at))?;
            Some(if *twin < at { (at, one.clone()) } else { (*twin, other.clone()) })
        });
        shared.into_iter().for_each(|(at, client)| self.add(at, LinkKind::SharedRead(client)));
    }

    /// Whether either client has written a key or a row, after the setup and before the event that reads it.
    fn has_written(&self, index: usize, clients: [&String; 2]) -> bool {
        let log = self.log;
        let first_step = log.steps_before(index).first().map_or(index, |step| step.start);
        let Some(own) = Observation::of(log.at(index)) else { return false };
        log.slice(first_step.max(self.start)..index).any(|event| {
            own.is_written_by(event)
                && sender(event).is_some_and(|writer| clients.contains(&&writer))
        })
    }
}
