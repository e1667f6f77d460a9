//! The clients' code and controls, and what they are doing.

use super::{CLIENTS, Deposits};
use crate::playback::Tone;
use crate::program::{Line, Program, TTL_MS};
use crate::running::moves::Cue;
use crate::running::player::Plan;
use crate::running::scene::{CodeLine, Control, Listing, Report, Scene};
use crate::running::{Actor, Gap, Guard, Move, Press, System};
use crate::wording::round_span;

impl Deposits {
    pub(in crate::running) fn scene(&self, system: &System) -> Scene {
        let card = |actor: &Actor| {
            let mut card = system.card(*actor);
            card.more.extend(actor.is_client().then(|| self.stale_token(*actor)));
            card
        };
        Scene {
            design: self.design(),
            dare: "Can you make a deposit disappear?",
            description: match self.guard {
                Guard::OneObject => {
                    "Client A keeps depositing $5, and B $20. Each sends its amount, and the \
                     ledger adds it in one step."
                }
                _ => {
                    "Client A keeps depositing $5, and B $20. Each deposit takes a lease: \
                          a lock that expires after its TTL."
                }
            },
            listing: self.listing(),
            markers: CLIENTS.map(|actor| (actor, self.client(actor).call.position())).into(),
            cards: CLIENTS.iter().chain(self.services()).map(card).collect(),
            activity: self.activity(system),
            hint: self.hint(),
            verdict: self.verdict.map(|verdict| self.report(verdict, system)),
            note: self.note(),
        }
    }

    fn note(&self) -> Option<String> {
        if self.story.cues.contains(&Cue::Move(Move::Halt(Actor::Lock))) {
            let text = "This lock service keeps its locks in a crash. To crash one that loses them, \
                        select “Use your own TTL”.";
            return Some(text.to_owned());
        }
        Some(format!(
            "{}'s lock expired in the middle of its call, which has the same effect as a pause.",
            self.story.lapse?
        ))
    }

    fn listing(&self) -> Listing {
        let unfixed = Program::locking();
        let line = |(before, line): (usize, &Line)| {
            let code = self.program.code(*line);
            CodeLine {
                is_fix: unfixed.position(*line).is_none() || unfixed.code(*line) != code,
                code,
                gaps: CLIENTS.map(|actor| (actor, self.pause_at(Gap { actor, before }))).into(),
            }
        };
        let ttl = match self.guard {
            Guard::OneObject => "no lock".to_owned(),
            _ => format!("TTL {}", round_span(TTL_MS)),
        };
        Listing {
            title: format!("{} · {ttl}", self.guard.title()),
            action: "Pause a client here",
            lines: self.program.lines.iter().enumerate().map(line).collect(),
            footnote: self.program.error_handling(),
        }
    }

    pub(super) fn pause_at(&self, gap: Gap) -> Control {
        Control::at(gap, place(self.program.lines[gap.before]))
    }

    /// A client sends only what its program says, so a token goes stale through a pause.
    fn stale_token(&self, client: Actor) -> Control {
        let lines = Program::locking().lines;
        let mut cues: Vec<_> = lines[..2].iter().map(|line| Cue::Line(client, *line)).collect();
        cues.extend([Move::Halt(client), Move::Expire].map(Cue::Move));
        cues.extend(lines.iter().map(|line| Cue::Line(client.peer(), *line)));
        cues.push(Cue::Move(Move::Recover(client)));
        let label = match self.guard {
            Guard::Fencing => "Send a stale token, in a new run",
            _ => "Send a stale token, in a new run with fencing",
        };
        Control::new(label, Press::Replay(Plan::new(self.with_guard(Guard::Fencing), cues)))
    }

    fn activity(&self, system: &System) -> Report {
        let Some(repair) = self.conditions.repairs().last() else { return self.invitation() };
        let (headline, text) = match repair {
            Move::Recover(client) if client.is_client() => {
                let text = match self.client(client).call.position() {
                    _ if self.holder == Some(client) => {
                        "Wait for its lock to expire, and watch the other client."
                    }
                    0 => "It holds no lock, and has read nothing.",
                    _ => "Its lock has expired, and it doesn't know.",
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
        Report { offers: system.repairs(), ..Report::new(Tone::Fault, headline, text) }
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

    fn hint(&self) -> Option<Control> {
        let before = self.program.lines.iter().position(|line| line.updates())?;
        self.story.faults.is_empty().then(|| self.pause_at(Gap { actor: Actor::A, before }))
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
