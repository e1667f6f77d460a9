//! The controls and the caption of an open run.

use script::job::Response;

use super::super::{Board, Choice, Control, START};
use super::terms::{Delay, Losses};
use super::{A, B, JobGame, NAMES, RENEWAL_MS, Sent};
use crate::engine::job::controller::{TTL_MS, outlasting_ms};
use crate::engine::stage::Act;
use crate::wording::span;

impl JobGame {
    pub(in crate::engine::goal) fn board(&self) -> Board {
        self.result().unwrap_or_else(|| match self.caption() {
            Some(caption) => Board::open(caption, self.controls()),
            None => Board::at(START, self.controls()),
        })
    }

    fn controls(&self) -> Vec<Control> {
        let (a, b) = (self.step(A), self.step(B));
        let mut all = match self.terms.losses {
            Losses::None => vec![a, self.wait(), b],
            Losses::OfLoneClient => [vec![a], self.drops("the next")].concat(),
            Losses::OutsideLock => [vec![a, b], self.drops("A's"), vec![self.wait()]].concat(),
        };
        all.extend(self.terms.offers_renewal.then(|| {
            Control::new(format!("Let A work for {}", span(RENEWAL_MS)), Choice::Alarm)
                .enabled_if(self.is_held_by_a() && !self.has_renewed)
        }));
        all
    }

    fn step(&self, client: usize) -> Control {
        // A goes first, unless the order of two requests is the whole game.
        let is_free_order = self.terms.victim.is_some() && !self.calls("acquire");
        let may_start = client == A || self.has_begun(A) || is_free_order;
        Control::running_line(NAMES[client], self.clients[client].is_paused, Choice::Run(client))
            .with_detail(self.next_step(client))
            .enabled_if(may_start && self.next_call(client).is_some())
    }

    /// What a press of the client's Step button does.
    fn next_step(&self, client: usize) -> &str {
        let previous = self.sent.iter().rfind(|it| it.client == client);
        let has_read =
            previous.is_some_and(|it| it.call == "read" && it.response == Response::Accepted);
        match self.next_call(client) {
            None => "done",
            _ if self.terms.losses == Losses::OfLoneClient && self.lost.is_some() => {
                if self.facts.gives_up { "give up" } else { "retry the job" }
            }
            Some("read") if has_read => "reread",
            Some("renew") => "check",
            Some("sleep") => {
                let mut calls = self.goal.job.iter().skip_while(|call| *call != "sleep");
                calls.nth(1).map_or("sleep", String::as_str)
            }
            Some(call) => call,
        }
    }

    /// `whose` names the message, as in `Drop A's request`.
    fn drops(&self, whose: &str) -> Vec<Control> {
        let is_allowed = |call: &&str| {
            self.terms.losses == Losses::OfLoneClient || !["acquire", "release"].contains(call)
        };
        let can_lose = self.lost.is_none() && !self.clients[A].is_paused;
        let call = self.next_call(A).filter(is_allowed).filter(|_| can_lose);
        let drop = |(message, choice)| {
            Control::new(format!("Drop {whose} {message}"), choice)
                .with_detail(call.unwrap_or_default())
                .enabled_if(call.is_some())
        };
        [("request", Choice::LoseRequest), ("response", Choice::LoseReply)].map(drop).into()
    }

    fn wait(&self) -> Control {
        let pause = Control::on_card(Act::Pause, NAMES[A], NAMES[A], Choice::Expire);
        match self.terms.delay {
            Delay::Days => Control::new("Wait three days", Choice::Expire)
                .enabled_if(!self.has_waited && self.has_begun(A)),
            _ if self.calls("acquire") => {
                pause.with_detail("past TTL").enabled_if(self.is_held_by_a())
            }
            _ => pause
                .with_detail(span(outlasting_ms(TTL_MS)))
                .enabled_if(!self.has_waited && self.next_call(A).is_some()),
        }
    }

    /// What the latest move has done. `None` if the lesson's `@status` says how to start.
    fn caption(&self) -> Option<String> {
        if self.terms.losses == Losses::OfLoneClient {
            let next = self.next_step(A);
            return Some(match &self.lost {
                Some(call) => format!("A's {call} times out and throws. Step A to {next}."),
                None => format!("A's next line is its {next}. Step A, or drop a message."),
            });
        }
        Some(match self.latest.as_ref()? {
            Choice::Expire => self.caption_of_delay().to_owned(),
            Choice::Alarm => "A is slow but running, so its timer renews the lease.".to_owned(),
            _ => self.caption_of_request(self.sent.last()?),
        })
    }

    fn caption_of_delay(&self) -> &'static str {
        match self.terms.delay {
            Delay::Days if self.clients.iter().any(|it| it.is_paused) => {
                "Three days pass. A paused client doesn't notice, and continues where it was."
            }
            Delay::Days => "Three days pass before the queue runs the job again.",
            _ if self.calls("acquire") => {
                "A's lease has expired, and A doesn't know. The lock is free."
            }
            _ if self.when(A, "read").is_some() => {
                "A is paused, and remembers the balance that it has read."
            }
            _ => "A is paused, but it hasn't read a balance that could go stale.",
        }
    }

    fn caption_of_request(&self, Sent { client, call, response }: &Sent) -> String {
        let name = NAMES[*client];
        match (response, self.next_call(*client)) {
            (Response::Rejected, _) if call == "acquire" => {
                format!("The lease is taken, so {name} has to wait.")
            }
            _ if self.terms.victim.is_some() => caption_in_race(name, call, *response),
            (_, None) => format!("{name}'s job has ended."),
            (Response::Missing, _) => format!("{name}'s {call} times out, so its job fails."),
            (Response::Rejected, _) if call != "release" => {
                format!("{name}'s {call} is rejected, so its job fails.")
            }
            _ if !self.clients[*client].is_working => {
                format!("The queue will run {name}'s job again.")
            }
            (_, Some(next)) => format!("{name} will {next} next."),
        }
    }
}

/// A race teaches what each request means for the balance.
fn caption_in_race(name: &str, call: &str, response: Response) -> String {
    match (call, response) {
        ("acquire", _) => format!("{name} holds the lease."),
        ("claim", _) => format!("The ledger now knows {name}'s token."),
        ("renew", _) => format!("{name} still holds the lease, so its check passes."),
        ("read", _) => format!("{name} will compute its write from what it has just read."),
        ("write", _) => format!("The ledger stores {name}'s write."),
        ("add", _) => {
            format!("The object reads and writes within {name}'s one request, so {name} is done.")
        }
        (_, Response::Accepted) => format!("{name} releases the lease, and is done."),
        _ => format!("{name} has no lease left to release, and is done."),
    }
}
