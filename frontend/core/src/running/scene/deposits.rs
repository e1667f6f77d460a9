//! The clients' code and controls, and what they are doing.

mod damage;
mod report;
pub(in crate::running) mod search;

use crate::playback::Tone;
use crate::program::{Line, Program};
use crate::running::deposits::{CLIENTS, Deposits};
use crate::running::moves::Cue;
use crate::running::scene::{Control, Report, Scene};
use crate::running::{Actor, Gap, Guard, Move, Press, System};
use crate::stage::{self, Change, Listing, Marker, Place};
use crate::wording::dollars;

impl Deposits {
    pub(in crate::running) fn scene(&self, system: &System) -> Scene {
        let card = |actor: &Actor| {
            let mut card =
                system.card(*actor, actor.is_client().then(|| self.client(*actor).line().name()));
            card.extend(actor.is_client().then(|| self.stale_token(*actor)));
            card
        };
        let gaps = |actor| {
            (0..self.program.lines.len()).map(move |before| self.pause_at(Gap { actor, before }))
        };
        Scene {
            design: self.design(),
            dare: "Can you make a deposit disappear?",
            description: self.description(),
            listing: self.listing(),
            gaps: CLIENTS.into_iter().flat_map(gaps).collect(),
            cards: CLIENTS.iter().chain(self.services()).flat_map(card).collect(),
            activity: self.activity(system),
            hint: self.hint(),
            verdict: self.verdict.map(|verdict| self.report(verdict, system)),
            note: self.note(),
        }
    }

    fn description(&self) -> String {
        let how = match self.design().has_lock() {
            true => "Each first takes a lease: a lock that expires after its TTL.",
            false => "Each sends its amount, and the ledger adds it in one step.",
        };
        format!("In every round, client {}. {how}", self.amounts())
    }

    /// `A charges $5 and B deposits $20`.
    fn amounts(&self) -> String {
        let [a, b] = self.settings.amounts.map(|amount| {
            format!("{} {}", if amount < 0 { "charges" } else { "deposits" }, dollars(amount.abs()))
        });
        format!("A {a} and B {b}")
    }

    fn note(&self) -> Option<String> {
        if let Some(client) = self.story.false_owner {
            return Some(format!(
                "The lock service reused {client}'s token, so it also let {client} release the \
                 other client's lock."
            ));
        }
        let has_lost_storage = self.story.has(Move::LoseStorage);
        if has_lost_storage && !self.design().has_lock() {
            return Some("This design has no lock service, so no storage was lost.".to_owned());
        }
        if self.story.has(Move::Halt(Actor::Lock)) && !has_lost_storage {
            let text = "This crash keeps the locks. To lose them, use the lock service's “…” menu.";
            return Some(text.to_owned());
        }
        Some(format!(
            "{}'s lock expired in the middle of its call, which has the same effect as a pause.",
            self.story.lapse?
        ))
    }

    fn listing(&self) -> Listing {
        let unfixed = Program::locking();
        let line = |(index, line): (usize, &Line)| {
            let code = self.program.code(*line);
            let is_fix = unfixed.position(*line).is_none() || unfixed.code(*line) != code;
            let here = CLIENTS.into_iter().filter(|it| self.client(*it).call.position() == index);
            let paused: Vec<_> =
                here.clone().filter(|it| self.conditions.is_halted(*it)).map(Actor::id).collect();
            stage::Line {
                gap_note: (!paused.is_empty())
                    .then(|| (Tone::Fault, format!("{} paused here", paused.join(" and ")))),
                change: is_fix.then_some(Change::Added),
                markers: here.map(|it| Marker::new(it.id(), Some(it.index()))).collect(),
                ..stage::Line::of_pseudocode(&code)
            }
        };
        let lines = self.program.lines.iter().enumerate().map(line).collect();
        Listing {
            footnote: format!("{}. {}", self.amounts(), self.program.error_handling()),
            ..Listing::new(self.guard.title(), lines)
        }
    }

    pub(super) fn pause_at(&self, gap: Gap) -> Control {
        Control::at(gap, place(self.program.lines[gap.before]))
    }

    /// A client sends only what its program says, so a token goes stale through a pause.
    fn stale_token(&self, client: Actor) -> Control {
        let fenced =
            Self::new(Guard::Fencing, self.program.sends_key, self.settings.with_long_pause(), 0);
        let plan = fenced.overtaking(client, &[Cue::Move(Move::Halt(client)), Cue::Elapse]);
        let label = match self.guard {
            Guard::Fencing => "Send a stale token, in a new run",
            _ => "Send a stale token, in a new run with fencing",
        };
        Control {
            place: Place::Menu(client.id().to_owned()),
            ..Control::new(label, Press::Replay(plan))
        }
    }

    fn activity(&self, system: &System) -> Report {
        let Some(repair) = self.conditions.repairs().last() else { return self.invitation() };
        let (headline, text) = match repair {
            Move::Recover(client) if client.is_client() => {
                let text = match self.client(client).call.position() {
                    _ if self.lock.holder == Some(client) => match self.elapse() {
                        Some(Move::Expire) => "Its lock will expire, so watch the other client.",
                        _ => "Its lock outlasts a pause of this length.",
                    },
                    0 => "It holds no lock, and has read nothing.",
                    _ => "It has lost its lock, and doesn't know.",
                };
                // An offer to resume would invite the learner to end the pause too early.
                let headline = format!("{client} is paused {}.", place(self.client(client).line()));
                return Report::new(Tone::Fault, headline, text);
            }
            Move::Recover(service) => {
                (format!("{service} is down."), "Requests to it fail, but its storage survives.")
            }
            Move::Heal(client) => (
                format!("{client} can't reach {}.", self.services()[0]),
                match self.conditions.is_halted(client) {
                    true => "It is also paused.",
                    false => "It keeps running, and retries when the partition heals.",
                },
            ),
            _ => unreachable!("only these moves end a fault"),
        };
        system.with_repairs(Report::new(Tone::Fault, headline, text))
    }

    /// What to say while every actor is running.
    fn invitation(&self) -> Report {
        let loses = |client: &Actor| self.conditions.has(Move::LoseResponse(*client));
        if let Some(client) = CLIENTS.into_iter().find(loses) {
            let headline = format!("The response to {client}'s next write will be lost.");
            return Report::new(Tone::Fault, headline, "A timeout doesn't say whether it landed.");
        }
        if !self.story.faults.is_empty() {
            return Report::new(Tone::Plain, "", "The clients continue with what they remember.");
        }
        let text = "Select a gap in the code to pause a client there. Or run the system, and press \
                    Pause whenever you like.";
        Report::new(Tone::Plain, "", text)
    }

    fn hint(&self) -> Option<Gap> {
        let before = self.program.lines.iter().position(|line| line.updates())?;
        self.story.faults.is_empty().then_some(Gap { actor: Actor::A, before })
    }
}

/// The gap above a line.
pub(super) fn place(line: Line) -> &'static str {
    match line {
        Line::Acquire => "before it locks",
        Line::Claim => "before it claims",
        Line::Read => "before it reads",
        Line::Renew => "before it checks",
        Line::Write | Line::Add => "before it writes",
        Line::Release => "before it releases",
    }
}
