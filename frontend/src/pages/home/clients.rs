//! A and B, who want to write to the ledger: two clients that really ask, and act on what they
//! were told.
//!
//! On the other pages a script says what clients do, and a runner plays it. Here two clients
//! have six things to do, and whoever opens the site for the first time need not load a
//! language for that.
//!
//! Invariant: as there, what happens is the objects' doing. The clients' own events reach the
//! log before what they led to.

use std::rc::Rc;

use lessons::client::{Client, Outcome};
use lessons::driver::{Answer, Driver, DriverError};
use lessons::script::Term;
use protocol::fence::{Read, Write};
use protocol::ids::{FencingToken, Label, Name, NodeId, ObjectKind, TtlMs};
use protocol::lease::{Acquire, Renew};
use protocol::object::Request;
use protocol::rules::{Preset, RuleValue, RulesUpdate};

/// Who acts.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Who {
    A,
    B,
}

/// What somebody does.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Deed {
    /// Asks for the lease, for so many ms.
    Acquire(u64),
    /// Asks to keep it, for so many ms from now on.
    Renew(u64),
    /// Reads the balance; with the token, if it has one.
    Read,
    /// Writes this balance.
    Write(i64),
    /// Writes what it read last, and so much more.
    Add(i64),
    /// Stops, and does not know it.
    Pause,
    /// Goes on, and believes what it believed.
    Resume,
}

/// The two, and their way to the lab.
pub(super) struct Actors<D> {
    driver: Rc<D>,
    clients: [Client; 2],
}

/// Their names.
pub(super) fn names() -> [Label; 2] {
    ["A", "B"].map(label)
}

/// Switches the ledger's fence on or off.
pub(super) async fn set_fence(driver: &impl Driver, on: bool) -> Result<(), DriverError> {
    let guard = RuleValue::Choice(if on { "at_least" } else { "none" }.to_owned());
    let set = [("guard".to_owned(), guard)].into();
    let update = RulesUpdate { preset: None, set };
    driver.set_rules(&ledger(), update).await
}

impl<D: Driver> Actors<D> {
    /// Both, in a fresh lab whose ledger trusts everybody.
    pub(super) async fn enter(driver: Rc<D>) -> Result<Self, DriverError> {
        let now_ms = driver.now_ms();
        let repaired = RulesUpdate { preset: Some(Preset::Repaired), ..RulesUpdate::default() };
        driver.set_rules(&orders(), repaired).await?;
        let none = RuleValue::Choice("none".to_owned());
        let set = [("guard", none), ("atomic_write", RuleValue::Switch(true))];
        let set = set.map(|(rule, value)| (rule.to_owned(), value)).into();
        let published = RulesUpdate { preset: Some(Preset::Published), set };
        driver.set_rules(&ledger(), published).await?;
        Ok(Self { driver, clients: names().map(|name| Client::new(name, now_ms)) })
    }

    /// Lets one of them do something; what came of it, if it asked an object.
    pub(super) async fn perform(
        &mut self,
        who: Who,
        deed: Deed,
    ) -> Result<Option<Outcome>, DriverError> {
        let outcome = match self.request(who, deed) {
            Some((to, request)) => {
                self.tell(Some(who)).await?;
                Some(self.ask(who, to, request).await?)
            }
            None => {
                let now_ms = self.driver.now_ms();
                let client = &mut self.clients[who as usize];
                match deed {
                    Deed::Pause => client.pause(now_ms),
                    _ => client.resume(now_ms),
                };
                None
            }
        };
        self.tell(None).await?;
        Ok(outcome)
    }

    async fn ask(
        &mut self,
        who: Who,
        to: NodeId,
        request: Request,
    ) -> Result<Outcome, DriverError> {
        let client = &mut self.clients[who as usize];
        let sent = client.send(self.driver.now_ms(), to, request);
        let answer = self.driver.send(&sent.to, &sent.envelope, &sent.request).await?;
        if let (Answer::Reply { .. }, Some(last)) = (&answer, sent.envelope.events.last()) {
            client.reported(last.local_seq);
        }
        Ok(client.receive(self.driver.now_ms(), &sent, Some(answer)))
    }

    /// Tells the log what the two have not told yet; all but one, who is about to send it.
    async fn tell(&mut self, except: Option<Who>) -> Result<(), DriverError> {
        for who in [Who::A, Who::B] {
            let client = &mut self.clients[who as usize];
            let events = client.to_report();
            if let (true, Some(last)) = (except != Some(who), events.last()) {
                let last = last.local_seq;
                self.driver.report(events).await?;
                client.reported(last);
            }
        }
        Ok(())
    }

    /// Where the deed leads, by what the client knows now; nothing when it asks nobody.
    fn request(&self, who: Who, deed: Deed) -> Option<(NodeId, Request)> {
        let client = &self.clients[who as usize];
        let (holder, nonce) = (client.name().clone(), Some(client.nonce()));
        let known = client.token(&name("orders"));
        let token = known.unwrap_or(FencingToken::try_from(0).expect("0 is a token"));
        let ttl = |ms: u64| TtlMs::try_from(ms).expect("a ttl within its range");
        let write = |value: i64| {
            let value = value.try_into().expect("a balance within its range");
            let (lease, key) = (name("orders"), label("balance"));
            let (write_id, seq, if_version) = (None, None, None);
            Request::Write(Write { lease, token, key, value, write_id, seq, if_version })
        };
        Some(match deed {
            Deed::Acquire(ms) => {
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
            Deed::Renew(ms) => {
                let renew = Renew { holder, nonce, token, ttl_ms: ttl(ms), request_id: None };
                (orders(), Request::Renew(renew))
            }
            Deed::Read => {
                let lease = known.map(|_| name("orders"));
                (ledger(), Request::Read(Read { lease, token: known, key: label("balance") }))
            }
            Deed::Write(value) => (ledger(), write(value)),
            Deed::Add(more) => {
                let read = client.known(&Term::Read(holder, label("balance")));
                (ledger(), write(read.unwrap_or(0) + more))
            }
            Deed::Pause | Deed::Resume => return None,
        })
    }
}

fn orders() -> NodeId {
    NodeId::Object(ObjectKind::Lease, name("orders"))
}

fn ledger() -> NodeId {
    NodeId::Object(ObjectKind::Resource, name("ledger"))
}

fn name(text: &str) -> Name {
    text.try_into().expect("a name of the scene")
}

fn label(text: &str) -> Label {
    text.try_into().expect("a word of the scene")
}

#[cfg(test)]
pub(super) mod tests {
    use std::pin::pin;
    use std::task::{Context, Poll, Waker};

    use lessons::sim_driver::SimDriver;

    use super::*;

    /// Runs a future to its end while simulated time goes by.
    pub(crate) fn run<F: Future>(driver: &SimDriver, future: F) -> F::Output {
        let mut future = pin!(future);
        loop {
            match future.as_mut().poll(&mut Context::from_waker(Waker::noop())) {
                Poll::Ready(output) => return output,
                Poll::Pending => assert!(driver.idle(), "it waits for nothing"),
            }
        }
    }

    /// The scene as the buttons play it; what became of A's late write, and the balance.
    fn play(fenced: bool) -> (&'static str, i64) {
        let driver = Rc::new(SimDriver::new(0, Preset::Repaired));
        let story = async {
            let mut actors = Actors::enter(Rc::clone(&driver)).await?;
            if fenced {
                set_fence(&*driver, true).await?;
            }
            for (who, deed, word) in [
                (Who::A, Deed::Acquire(6_000), "granted"),
                (Who::A, Deed::Write(100), "applied"),
                (Who::A, Deed::Read, "value"),
                (Who::B, Deed::Read, "value"),
                (Who::A, Deed::Renew(6_000), "granted"),
                (Who::B, Deed::Acquire(60_000), "refused"),
            ] {
                let outcome = actors.perform(who, deed).await?;
                assert_eq!(outcome.expect("a reply").word(), word, "{who:?} {deed:?}");
            }
            actors.perform(Who::A, Deed::Pause).await?;
            driver.sleep(6_100).await;
            for deed in [Deed::Acquire(60_000), Deed::Read, Deed::Add(20)] {
                actors.perform(Who::B, deed).await?;
            }
            actors.perform(Who::A, Deed::Resume).await?;
            let late = actors.perform(Who::A, Deed::Add(-5)).await?.expect("a reply");
            actors.perform(Who::B, Deed::Read).await?;
            let read = Term::Read(label("B"), label("balance"));
            let balance = actors.clients[1].known(&read).expect("a balance");
            Ok::<_, DriverError>((late.word(), balance))
        };
        run(&driver, story).expect("the lab is there")
    }

    #[test]
    fn without_a_fence_the_late_write_destroys_the_work_of_b() {
        assert_eq!(play(false), ("applied", 95));
    }

    #[test]
    fn with_the_fence_it_is_refused() {
        assert_eq!(play(true), ("fenced", 120));
    }
}
