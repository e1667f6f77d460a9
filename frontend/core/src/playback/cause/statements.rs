//! Adds what has gone wrong inside a database: an error, a missed row, a stall or another order of rows.

use protocol::trace::TraceKind::{self, *};
use sql::state::DEADLOCK_DETECTED;

use super::walk::Walk;
use super::{FlawKind, Link, LinkKind};

pub(super) fn is_reordered(event: &TraceKind) -> bool {
    matches!(event, StatementExecuted { statement, .. } | StatementBlocked { statement, .. }
        if statement.is_reordered)
}

impl Walk<'_> {
    pub(super) fn statements(&mut self) {
        let (log, requests) = (self.log, self.requests());
        // A client that starts over may well recover from its error.
        let is_final = |at: usize| {
            requests.behind(log, at).is_some_and(|own| {
                requests.later(own.client, own.sent).all(|it| it.attempt == own.attempt)
            })
        };
        let is_explained = self.flaws.iter().any(|flaw| flaw.kind.is_decisive());
        for at in self.start..self.end {
            match &log.at(at).kind {
                // A write that matches no row is no error, so its function may not have noticed.
                StatementExecuted { statement, result, .. }
                    if statement.is_write && result.count == 0 && !is_explained && is_final(at) =>
                {
                    self.add(at, LinkKind::Update);
                }
                StatementFailed { .. } if !is_final(at) => {}
                StatementFailed { error, .. } if error.code == DEADLOCK_DETECTED => {
                    self.deadlock(at)
                }
                StatementFailed { .. } | StatementStalled { .. } => self.add(at, LinkKind::Update),
                other if is_reordered(other) => self.add(at, LinkKind::Update),
                _ => {}
            }
        }
    }

    /// Adds the error at `index`, with each client's latest wait before it.
    fn deadlock(&mut self, index: usize) {
        let (log, requests) = (self.log, self.requests());
        let client = |at: usize| requests.behind(log, at).map(|it| it.client);
        let mut waits = Vec::new();
        for at in (self.start..index).rev() {
            if matches!(log.at(at).kind, StatementBlocked { .. })
                && waits.iter().all(|other| client(*other) != client(at))
            {
                waits.push(at);
            }
        }
        self.add_flaw(FlawKind::Deadlock, waits.into_iter().chain([index]).map(Link::update));
    }
}
