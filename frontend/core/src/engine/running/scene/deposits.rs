//! The clients' code and controls, and what they are doing.

mod advice;
mod damage;
mod report;

use lessons::html::highlight::{JAVASCRIPT, line_html};

use crate::engine::job::Operation;
use crate::engine::running::deposits::{CLIENTS, Deposits};
use crate::engine::running::function::Function;
use crate::engine::running::model::Model as _;
use crate::engine::running::scene::{Control, PromptChoices, Report, SystemView};
use crate::engine::running::{Actor, Fault, Gap, Guard, Move, Press, System};
use crate::engine::stage::{self, Change, Listing, Marker};
use crate::playback::Tone;
use crate::wording::dollars;

impl Deposits {
    pub(in crate::engine::running) fn view(&self, system: &System) -> SystemView {
        let card = |actor: &Actor| {
            system.card(*actor, actor.is_client().then(|| self.next_line(*actor).name()))
        };
        let gaps = |actor| {
            (0..self.function().operations.len())
                .map(move |before| self.pause_at(Gap { actor, before }))
        };
        SystemView {
            design: self.design(),
            listing: self.listing(),
            gaps: CLIENTS.into_iter().flat_map(gaps).collect(),
            cards: CLIENTS.iter().chain(self.services()).flat_map(card).collect(),
            activity: self.activity(),
            prompt_choices: self.story.faults.is_empty().then(|| PromptChoices {
                gap: Gap { actor: Actor::A, before: self.update_position() },
                show_me: Press::Replay(self.trial(Fault::Pause)),
            }),
            shows_ratings: self.faults().is_empty() || self.only_pause().is_some(),
            verdict: self.stop_reason.map(|reason| self.report(reason, system)),
            notes: self.notes(),
        }
    }

    /// `A charges $5 and B deposits $20`.
    fn amounts(&self) -> String {
        let [a, b] = self.settings.amounts.map(|amount| {
            format!("{} {}", if amount < 0 { "charges" } else { "deposits" }, dollars(amount.abs()))
        });
        format!("A {a} and B {b}")
    }

    fn notes(&self) -> Vec<String> {
        let false_release = self.story.false_owner.map(|client| {
            format!(
                "The lock service issued {client}'s token again, so {client}'s late release freed \
                 {}'s lock.",
                client.peer()
            )
        });
        let lapse = self.story.lapse.map(|client| {
            format!(
                "{client}'s lock expired in the middle of its call, which has the same effect as a \
                 pause."
            )
        });
        [false_release, self.storage_note(), lapse].into_iter().flatten().collect()
    }

    /// Says that a fault has erased less than the learner may expect.
    fn storage_note(&self) -> Option<String> {
        if self.story.has(Move::LoseStorage) {
            let text = "This design has no lock service, so no storage was lost.";
            return (!self.design().has_lock()).then(|| text.to_owned());
        }
        (self.story.latest_fault() == Some(Move::Halt(Actor::Lock))).then(|| {
            let hint = match self.is_damaged() {
                true => "",
                false => " To erase its storage, use its “…” menu while it is up.",
            };
            format!("The lock service's crash erased no lock.{hint}")
        })
    }

    /// Names a lock that has outlasted its holder's call.
    fn leftover_lock(&self) -> Option<String> {
        let holder = self.lock.holder.filter(|it| self.client(*it).position == 0)?;
        Some(format!(
            "{holder}'s release didn't free the lock, so no client can acquire it until it expires."
        ))
    }

    fn listing(&self) -> Listing {
        let unfixed = Function::of(Guard::Lock, false).code.listing();
        let line = |(_, code): (usize, &str)| stage::Line {
            html: line_html(code, JAVASCRIPT),
            change: unfixed.iter().all(|it| words(it.1).ne(words(code))).then_some(Change::Added),
            ..stage::Line::default()
        };
        let mut lines = Vec::from_iter(self.function().code.listing().into_iter().map(line));
        for position in 0..self.function().operations.len() {
            let here = CLIENTS.into_iter().filter(|it| self.client(*it).position == position);
            let paused: Vec<_> =
                here.clone().filter(|it| self.conditions.is_halted(*it)).map(Actor::id).collect();
            let line = &mut lines[self.function().listed_at(position)];
            line.gap_note = (!paused.is_empty())
                .then(|| (Tone::Fault, format!("{} paused here", paused.join(" and "))));
            line.markers = here.map(|it| Marker::new(it.id(), Some(it.index()))).collect();
        }
        Listing {
            footnote: format!("{}. A call that throws runs again.", self.amounts()),
            ..Listing::new(self.design().title(), lines)
        }
    }

    fn pause_at(&self, gap: Gap) -> Control {
        let place = place(self.function().operations[gap.before]);
        Control::at(gap, self.function().listed_at(gap.before), place)
    }

    fn activity(&self) -> Report {
        let report = match self.conditions.repairs().last() {
            Some(repair) => self.during_fault(repair),
            None => self.invitation(),
        };
        self.with_storage_loss(report).because_of(self.leftover_lock())
    }

    fn with_storage_loss(&self, report: Report) -> Report {
        match self.guard {
            _ if !self.story.has(Move::LoseStorage) => report,
            Guard::OneObject => report,
            Guard::Fencing => report
                .announce("The lock service lost its storage, and restarted its token counter."),
            _ => report.announce("The lock service lost its storage, and any lock with it."),
        }
    }

    fn fault_ended_by(&self, repair: Move) -> String {
        match repair {
            Move::Recover(client) if client.is_client() => {
                format!("{client} is paused {}", place(self.next_line(client)))
            }
            Move::Recover(service) => format!("{service} is down"),
            Move::Heal(client) => format!("{client} can't reach {}", self.services()[0]),
            _ => unreachable!("only these moves end a fault"),
        }
    }

    fn during_fault(&self, repair: Move) -> Report {
        let text = match repair {
            Move::Recover(client) if client.is_client() => match self.client(client).position {
                _ if self.lock.holder == Some(client) => match self.elapse() {
                    Some(Move::Expire) => "Its lock will expire, so watch the other client.",
                    _ => "Its lock outlasts a pause of this length.",
                },
                0 => "It holds no lock, and has read nothing.",
                _ => "It has lost its lock, and doesn't know.",
            },
            Move::Heal(client) if self.conditions.is_halted(client) => "It is also paused.",
            Move::Heal(_) if self.design().has_lock() => {
                "It keeps running, but can't acquire, renew or release a lock."
            }
            Move::Heal(_) => "It keeps running, and retries when the partition heals.",
            _ => "Requests to it fail, but its storage survives.",
        };
        let others = self.conditions.repairs().filter(|it| *it != repair);
        Report::new(Tone::Fault, format!("{}.", self.fault_ended_by(repair)))
            .because(text)
            .because_of(others.map(|it| format!("{}.", self.fault_ended_by(it))))
    }

    /// What to say while every actor is running.
    fn invitation(&self) -> Report {
        let loses = |client: &Actor| self.conditions.has(Move::LoseResponse(*client));
        if CLIENTS.iter().any(loses) {
            return Report::new(Tone::Plain, "")
                .because("A timeout doesn't say whether it landed.");
        }
        if !self.story.faults.is_empty() {
            return Report::new(Tone::Plain, "")
                .because("Both clients can run, and continue with what they remember.");
        }
        let (amount, noun) = (self.settings.amount(Actor::A).abs(), self.settings.noun(Actor::A));
        Report::new(Tone::Plain, "").because(match self.guard {
            Guard::Fencing => "First pause A, so that B gets a newer token.".to_owned(),
            _ => format!("Pause A just before it writes its {} {noun}.", dollars(amount)),
        })
    }
}

/// A line that only has other punctuation is no part of a fix.
fn words(code: &str) -> impl Iterator<Item = &str> {
    code.split(|it: char| !it.is_alphanumeric()).filter(|word| !word.is_empty())
}

/// The gap above a line.
pub(super) fn place(line: Operation) -> &'static str {
    match line {
        Operation::Acquire => "before it locks",
        Operation::Claim => "before it claims",
        Operation::Read => "before it reads",
        Operation::Renew => "before it checks",
        Operation::Write | Operation::Add => "before it writes",
        Operation::Release => "before it releases",
    }
}
