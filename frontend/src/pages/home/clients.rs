//! The demo's clients, A and B, which send real requests and act on the responses.
//!
//! Other pages drive their clients with a script and a runner. The demo needs only a few actions,
//! so it implements them directly and keeps the script language out of the home page's wasm bundle.
//!
//! Invariant: as with the runner, the objects decide every outcome, and a client's own events are
//! logged before the events that they cause.

use std::rc::Rc;

use lessons::client::{Client, Outcome};
use lessons::driver::{Answer, Driver, DriverError};
use lessons::script::Term;
use protocol::fence::{Read, Write};
use protocol::ids::{FencingToken, Label, Name, NodeId, ObjectKind, TtlMs};
use protocol::lease::{Acquire, Renew};
use protocol::object::Request;
use protocol::rules::{Preset, RuleValue, RulesUpdate};

/// Identifies a demo client.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum ClientId {
    A,
    B,
}

/// An action that a client can perform.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Action {
    /// Acquires the lease with this TTL in milliseconds.
    Acquire(u64),
    /// Renews the lease with this TTL in milliseconds.
    Renew(u64),
    /// Reads the balance, with the client's fencing token if it has one.
    Read,
    /// Writes this balance.
    Write(i64),
    /// Writes the balance that the client last read, plus this amount.
    Add(i64),
    /// Pauses the client without its knowledge, like a GC pause.
    Pause,
    /// Resumes the client with the state that it had before the pause.
    Resume,
}

/// Both clients and the driver that connects them to the lab.
pub(super) struct Clients<D> {
    driver: Rc<D>,
    clients: [Client; 2],
    /// Whether the ledger's fence is on, or `None` after a change that may not have arrived.
    is_fenced: Option<bool>,
}

/// The clients' names, in [`ClientId`] order.
pub(super) fn names() -> [Label; 2] {
    ["A", "B"].map(label)
}

impl<D: Driver> Clients<D> {
    /// Configures a new lab with an unfenced ledger and creates both clients.
    pub(super) async fn set_up(driver: Rc<D>) -> Result<Self, DriverError> {
        let now_ms = driver.now_ms();
        let repaired = RulesUpdate { preset: Some(Preset::Repaired), ..RulesUpdate::default() };
        driver.set_rules(&orders(), repaired).await?;
        let none = RuleValue::Choice("none".to_owned());
        let set = [("guard", none), ("atomic_write", RuleValue::Switch(true))];
        let set = set.map(|(rule, value)| (rule.to_owned(), value)).into();
        let published = RulesUpdate { preset: Some(Preset::Published), set };
        driver.set_rules(&ledger(), published).await?;
        let clients = names().map(|name| Client::new(name, now_ms));
        Ok(Self { driver, clients, is_fenced: Some(false) })
    }

    /// Switches the ledger's fence on or off, unless it is known to be in that state.
    pub(super) async fn set_fence(&mut self, on: bool) -> Result<(), DriverError> {
        if self.is_fenced == Some(on) {
            return Ok(());
        }
        self.is_fenced = None;
        let guard = RuleValue::Choice(if on { "at_least" } else { "none" }.to_owned());
        let set = [("guard".to_owned(), guard)].into();
        self.driver.set_rules(&ledger(), RulesUpdate { preset: None, set }).await?;
        self.is_fenced = Some(on);
        Ok(())
    }

    /// Performs an action. Returns the outcome if the action sent a request.
    pub(super) async fn perform(
        &mut self,
        id: ClientId,
        action: Action,
    ) -> Result<Option<Outcome>, DriverError> {
        let outcome = match self.request(id, action) {
            Some((to, request)) => {
                self.report_events(Some(id)).await?;
                Some(self.send_request(id, to, request).await?)
            }
            None => {
                let now_ms = self.driver.now_ms();
                let client = &mut self.clients[id as usize];
                match action {
                    Action::Pause => client.pause(now_ms),
                    _ => client.resume(now_ms),
                };
                None
            }
        };
        self.report_events(None).await?;
        Ok(outcome)
    }

    async fn send_request(
        &mut self,
        id: ClientId,
        to: NodeId,
        request: Request,
    ) -> Result<Outcome, DriverError> {
        let client = &mut self.clients[id as usize];
        let sent = client.send(self.driver.now_ms(), to, request);
        let answer = self.driver.send(&sent.to, &sent.envelope, &sent.request).await?;
        if let (Answer::Reply { .. }, Some(last)) = (&answer, sent.envelope.events.last()) {
            client.reported(last.local_seq);
        }
        Ok(client.receive(self.driver.now_ms(), &sent, Some(answer)))
    }

    /// Reports pending client events to the log. Skips `except`, whose next request carries them.
    async fn report_events(&mut self, except: Option<ClientId>) -> Result<(), DriverError> {
        for id in [ClientId::A, ClientId::B] {
            let client = &mut self.clients[id as usize];
            let events = client.to_report();
            if let (true, Some(last)) = (except != Some(id), events.last()) {
                let last = last.local_seq;
                self.driver.report(events).await?;
                client.reported(last);
            }
        }
        Ok(())
    }

    /// Builds the destination and request for an action from the client's current state. Returns
    /// `None` for actions that send no request.
    fn request(&self, id: ClientId, action: Action) -> Option<(NodeId, Request)> {
        let client = &self.clients[id as usize];
        let (holder, nonce) = (client.name().clone(), Some(client.nonce()));
        let held_token = client.token(&name("orders"));
        let token = held_token.unwrap_or(FencingToken::try_from(0).expect("0 is a token"));
        let ttl = |ms: u64| TtlMs::try_from(ms).expect("a ttl within its range");
        let write = |value: i64| {
            let value = value.try_into().expect("a balance within its range");
            let (lease, key) = (name("orders"), label("balance"));
            let (write_id, seq, if_version) = (None, None, None);
            Request::Write(Write { lease, token, key, value, write_id, seq, if_version })
        };
        Some(match action {
            Action::Acquire(ms) => {
                let (request_id, wait_ms, not_after_ms) = (None, None, None);
                let ttl_ms = ttl(ms);
                let acquire = Acquire {
                    holder,
                    nonce,
                    ttl_ms,
                    request_id,
                    wait_ms,
                    not_after_ms,
                    lock_delay_ms: None,
                };
                (orders(), Request::Acquire(acquire))
            }
            Action::Renew(ms) => {
                let renew = Renew { holder, nonce, token, ttl_ms: ttl(ms), request_id: None };
                (orders(), Request::Renew(renew))
            }
            Action::Read => {
                let lease = held_token.map(|_| name("orders"));
                (ledger(), Request::Read(Read { lease, token: held_token, key: label("balance") }))
            }
            Action::Write(value) => (ledger(), write(value)),
            Action::Add(delta) => {
                let read = client.term_value(&Term::Read(holder, label("balance")));
                (ledger(), write(read.unwrap_or(0) + delta))
            }
            Action::Pause | Action::Resume => return None,
        })
    }
}

pub(super) fn orders() -> NodeId {
    NodeId::Object(ObjectKind::Lease, name("orders"))
}

pub(super) fn ledger() -> NodeId {
    NodeId::Object(ObjectKind::Resource, name("ledger"))
}

fn name(text: &str) -> Name {
    text.try_into().expect("a valid name")
}

fn label(text: &str) -> Label {
    text.try_into().expect("a valid label")
}

#[cfg(test)]
pub(super) mod tests {
    use std::pin::pin;
    use std::task::{Context, Poll, Waker};

    use lessons::sim_driver::SimDriver;

    use super::*;

    /// Runs a future to completion, advancing simulated time whenever it is pending.
    pub(crate) fn run<F: Future>(driver: &SimDriver, future: F) -> F::Output {
        let mut future = pin!(future);
        loop {
            match future.as_mut().poll(&mut Context::from_waker(Waker::noop())) {
                Poll::Ready(output) => return output,
                Poll::Pending => assert!(driver.idle(), "the future is pending with no work left"),
            }
        }
    }

    /// Runs the demo's steps. Returns the outcome of A's stale write and the final balance.
    fn play(fenced: bool) -> (&'static str, i64) {
        let driver = Rc::new(SimDriver::new(0, Preset::Repaired));
        let scenario = async {
            let mut clients = Clients::set_up(Rc::clone(&driver)).await?;
            clients.set_fence(fenced).await?;
            for (id, action, expected) in [
                (ClientId::A, Action::Acquire(6_000), "granted"),
                (ClientId::A, Action::Write(100), "applied"),
                (ClientId::A, Action::Read, "value"),
                (ClientId::B, Action::Read, "value"),
                (ClientId::A, Action::Renew(6_000), "granted"),
                (ClientId::B, Action::Acquire(60_000), "refused"),
            ] {
                let outcome = clients.perform(id, action).await?;
                assert_eq!(outcome.expect("a reply").word(), expected, "{id:?} {action:?}");
            }
            clients.perform(ClientId::A, Action::Pause).await?;
            driver.sleep(6_100).await;
            for action in [Action::Acquire(60_000), Action::Read, Action::Add(20)] {
                clients.perform(ClientId::B, action).await?;
            }
            clients.perform(ClientId::A, Action::Resume).await?;
            let stale_write =
                clients.perform(ClientId::A, Action::Add(-5)).await?.expect("a reply");
            clients.perform(ClientId::B, Action::Read).await?;
            let read = Term::Read(label("B"), label("balance"));
            let balance = clients.clients[1].term_value(&read).expect("a balance");
            Ok::<_, DriverError>((stale_write.word(), balance))
        };
        run(&driver, scenario).expect("the simulated lab is reachable")
    }

    #[test]
    fn stale_write_overwrites_newer_value_without_fencing() {
        assert_eq!(play(false), ("applied", 95));
    }

    #[test]
    fn stale_write_is_rejected_with_fencing() {
        assert_eq!(play(true), ("fenced", 120));
    }
}
