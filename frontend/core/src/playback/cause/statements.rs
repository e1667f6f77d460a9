//! Adds what has gone wrong inside a database: a deadlock, an error that was swallowed, or a stall.

use protocol::trace::TraceKind::{StatementBlocked, StatementFailed, StatementStalled};
use sql::state::{DEADLOCK_DETECTED, IN_FAILED_SQL_TRANSACTION};

use super::walk::Walk;
use super::{FlawKind, Link, LinkKind};

impl Walk<'_> {
    pub(super) fn statements(&mut self) {
        let (log, requests) = (self.log, self.requests());
        let request = |at: usize| requests.behind(log, at);
        let client = |at: usize| request(at).map(|it| it.client);
        for at in self.start..self.end {
            let earlier = (self.start..at).rev();
            match &log.at(at).kind {
                StatementStalled { .. } => self.add(at, LinkKind::Update),
                // A client that goes on after its deadlock may well recover from it.
                StatementFailed { error, .. }
                    if error.code == DEADLOCK_DETECTED
                        && request(at).is_some_and(|own| {
                            requests.later(own.client, own.sent).all(|it| it.attempt == own.attempt)
                        }) =>
                {
                    let mut waits = Vec::new();
                    for wait in
                        earlier.filter(|it| matches!(log.at(*it).kind, StatementBlocked { .. }))
                    {
                        if waits.iter().all(|other| client(*other) != client(wait)) {
                            waits.push(wait);
                        }
                    }
                    self.add_flaw(
                        FlawKind::Deadlock,
                        waits.into_iter().chain([at]).map(Link::update),
                    );
                }
                StatementFailed { error, .. } if error.code == IN_FAILED_SQL_TRANSACTION => {
                    let mut own = earlier.filter(|it| client(*it) == client(at));
                    let first = own.find(|it| matches!(log.at(*it).kind, StatementFailed { .. }));
                    first.into_iter().chain([at]).for_each(|it| self.add(it, LinkKind::Update));
                }
                _ => {}
            }
        }
    }
}
