//! The controls and the caption of an open run.

use script::job::Response;

use super::super::{Board, Choice, Control, START};
use super::terms::{Delay, Losses};
use super::{A, B, JobGame, NAMES, Sent};
use crate::engine::stage::Act;

impl JobGame {
    pub(in crate::engine::goal) fn board(&self) -> Board {
        self.result().unwrap_or_else(|| match self.caption() {
            Some(caption) => Board::open(caption, self.controls()),
            None => Board::at(START, self.controls()),
        })
    }

    fn controls(&self) -> Vec<Control> {
        let (a, b) = (self.step(A), self.step(B));
        match self.terms.losses {
            Losses::None => vec![a, self.wait(), b],
            Losses::OfLoneClient => [vec![a], self.drops("the next")].concat(),
            Losses::OutsideLock => [vec![a, b], self.drops("A's"), vec![self.wait()]].concat(),
        }
    }

    fn step(&self, client: usize) -> Control {
        let may_start = client == A || self.has_begun(A);
        Control::running_line(NAMES[client], self.clients[client].is_paused, Choice::Run(client))
            .with_detail(self.next_step(client))
            .enabled_if(may_start && self.next_call(client).is_some())
    }

    /// What a press of the client's Step button does.
    fn next_step(&self, client: usize) -> &str {
        match self.next_call(client) {
            None => "done",
            _ if self.terms.losses == Losses::OfLoneClient && self.lost.is_some() => {
                "retry the job"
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
            Delay::Pause => pause.with_detail("past TTL").enabled_if(self.is_held_by_a()),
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
            _ => self.caption_of_request(self.sent.last()?),
        })
    }

    fn caption_of_delay(&self) -> &'static str {
        match self.terms.delay {
            Delay::Days if self.clients.iter().any(|it| it.is_paused) => {
                "Three days pass. A paused client doesn't notice, and continues where it was."
            }
            Delay::Days => "Three days pass before the queue runs the job again.",
            Delay::Pause => "A's lease has expired, and A doesn't know. The lock is free.",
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
        ("read", _) => format!("{name} will compute its write from what it has just read."),
        ("write", _) => format!("The ledger stores {name}'s write."),
        (_, Response::Accepted) => format!("{name} releases the lease, and is done."),
        _ => format!("{name} has no lease left to release, and is done."),
    }
}
