//! Says what a flaw shows about the code, for "Why?". A client without a function is only said to have
//! done what the log shows.

use std::mem::discriminant;

use protocol::trace::TraceKind;

use super::clauses::lock_noun;
use super::phrases::Voice;
use super::requests::{is_update_next, next_step};
use super::{Cause, Flaw, FlawKind, Length, Link, LinkKind, Mishap};
use crate::playback::{Names, Playback};
use crate::wording::{capitalize, dollars};

/// One flaw that is being worded. Numbers are indexes of events, unless they are called a line.
struct Diagnosis<'a> {
    cause: &'a Cause,
    flaw: &'a Flaw,
    voice: Voice<'a>,
}

impl Cause {
    /// One sentence for each kind of flaw.
    pub(crate) fn diagnoses(&self, log: &Playback, names: &Names) -> Vec<String> {
        let mut flaws = Vec::from_iter(self.flaws.iter().take(Length::Whole.n_flaws()));
        // A shared read that went on to be outdated is one mistake, with or without a lock.
        flaws.dedup_by_key(|flaw| match flaw.kind {
            FlawKind::Outdated { .. } | FlawKind::Shared { .. } | FlawKind::Unlocked { .. } => None,
            _ => Some(discriminant(&flaw.kind)),
        });
        let voice = Voice { log, names };
        flaws.into_iter().filter_map(|flaw| Diagnosis { cause: self, flaw, voice }.text()).collect()
    }

    /// Which request used which outdated read, if one did.
    pub(crate) fn outdated_read(&self, log: &Playback, names: &Names) -> Option<String> {
        let flaw = self.flaws.iter().find(|it| matches!(it.kind, FlawKind::Outdated { .. }))?;
        Diagnosis { cause: self, flaw, voice: Voice { log, names } }.text()
    }
}

impl Diagnosis<'_> {
    fn text(&self) -> Option<String> {
        let (voice, own, step) = (self.voice, |at| self.own(at), |at| self.step(at));
        let sentence = match self.flaw.kind {
            FlawKind::Unanswered { sent, is_pending: true, sequel } => self.pending(sent, sequel),
            FlawKind::Unanswered { sent, sequel, .. } => self.unanswered(sent, sequel),
            FlawKind::Interrupted { crash, done } => self.interrupted(crash, done?),
            FlawKind::Deadlock => {
                "The clients are deadlocked, because each holds what another one needs".to_owned()
            }
            FlawKind::Outdated { read, check, change, used } => {
                self.outdated(read, check, change, used)?
            }
            FlawKind::Shared { other, done, read, .. } => self.shared(other, done, read)?,
            FlawKind::Overtaken { update, change, read } => {
                let (change, update, read) = (own(change), own(update), step(read));
                format!(
                    "{change} fell between {update} and its {read}, so the read has both updates"
                )
            }
            FlawKind::Unlocked { write } => {
                let lock = lock_noun(voice.log, &voice.client(write), write);
                let object = voice.names.phrase(&voice.log.at(write).node);
                format!(
                    "{} came after its {lock} had ended, and {object} applied it anyway",
                    own(write)
                )
            }
            FlawKind::Rejected { request, done: Some(done) } => self.apart(done, request),
            FlawKind::Rejected { request, .. } => format!("{} never took effect", own(request)),
            FlawKind::Halfway { first, read, second } => {
                let rest =
                    second.map_or_else(|| self.rest(first, read), |it| format!("its {}", step(it)));
                format!("{} fell between {} and {rest}", own(read), own(first))
            }
            FlawKind::Allowed { read, check, used } => {
                let (check, used, read) =
                    (capitalize(&self.check(read, check)?), own(used), step(read));
                format!("{check} let {used} through, although the {read} was up to date")
            }
            FlawKind::Early { read } => self.early(read),
            FlawKind::Blind { write, .. } => {
                let write = own(write);
                format!(
                    "{write} has no condition, so it replaced another client's write without having read it"
                )
            }
            FlawKind::Order => return None,
        };
        Some(sentence + ".")
    }

    fn pending(&self, sent: usize, sequel: Option<(usize, usize)>) -> String {
        let exit = self.flaw.links.iter().find_map(|link| self.exit(link));
        let ended = exit.map(|place| format!("the check{place} then ended the attempt"));
        let rest = self.went_on(sent, sequel, "check").or(ended).map(|it| format!(", and {it}"));
        let (request, rest) = (self.own(sent), rest.unwrap_or_default());
        format!("{request} returned before the payment had succeeded or failed{rest}")
    }

    fn unanswered(&self, sent: usize, sequel: Option<(usize, usize)>) -> String {
        let (log, request, client) = (self.voice.log, self.own(sent), self.voice.client(sent));
        let is_own = |link: &Link| log.at(link.index).request == log.at(sent).request;
        let is_late = |link: &Link| link.kind == LinkKind::Network(Mishap::Late) && is_own(link);
        if self.cause.faults.iter().any(is_late) {
            return format!(
                "A timeout doesn't cancel {request}, which can still arrive after later requests"
            );
        } else if let Some(sentence) = self.mistaken_for_done(sent) {
            return sentence;
        }
        let has_effect = self.flaw.links.iter().any(is_own);
        let done = self.flaw.links.first().filter(|link| link.index < sent);
        match (self.went_on(sent, sequel, "error handler"), done) {
            (Some(rest), _) if has_effect => {
                format!("{request} took effect but timed out, and {rest}")
            }
            (Some(rest), _) => format!("{request} had no effect, but {rest}"),
            (None, Some(done)) => self.apart(done.index, sent),
            _ if has_effect => {
                format!("{request} took effect, but {client} couldn't know that without a response")
            }
            _ => format!("{request} had no effect, which {client} can't tell from a lost response"),
        }
    }

    fn interrupted(&self, crash: usize, done: usize) -> String {
        if let Some((first, _)) = self.cause.repeat {
            let (client, step) = (self.voice.client(crash), self.step(first));
            return format!(
                "{client} crashed after its {step} had taken effect, so the retry repeated it"
            );
        }
        self.mistaken_for_done(done).unwrap_or_else(|| {
            let (done, rest) = (self.own(done), self.rest(done, crash));
            format!("A crash can fall between {done} and {rest}, and it runs no `catch` or `finally` block")
        })
    }

    /// Blames a later attempt's branch, provided that the work ends there.
    fn mistaken_for_done(&self, done: usize) -> Option<String> {
        let links = &self.flaw.links;
        let has_read = links.iter().any(|link| matches!(link.kind, LinkKind::Read(_)));
        let (place, done) =
            (self.exit(links.iter().max_by_key(|link| link.index)?)?, self.own(done));
        (has_read && self.cause.repeat.is_none()).then(|| {
            format!("The check{place} can't tell finished work from an attempt that stopped after {done}")
        })
    }

    fn outdated(
        &self,
        read: usize,
        line: Option<usize>,
        change: usize,
        used: usize,
    ) -> Option<String> {
        let (voice @ Voice { log, names }, own) = (self.voice, self.own(used));
        let (trip, kind) = (log.trip(used), &log.at(read).kind);
        if trip.is_some() && voice.basis(used).is_none() && log.at(read).node != log.at(used).node {
            return None;
        } else if let TraceKind::ValueRead { key, value: Some(value), .. } = kind
            && names.is_money(key.as_str())
            && voice.place(read).is_empty()
        {
            return Some(format!("{own} was based on an outdated read of {}", dollars(*value)));
        }
        let changer = match log.at(change).kind {
            TraceKind::KeyRemoved { is_eviction: true, .. } => "an eviction".to_owned(),
            TraceKind::KeyRemoved { .. } => "its expiry".to_owned(),
            _ => log.trip(change).map_or("a crash".to_owned(), |_| voice.actor(change)),
        };
        let (changed, step) = (format!("{changer} changed {}", self.value(read)), self.step(read));
        let late = trip.filter(|it| it.message.sent < change && log.at(used).kind.is_update());
        Some(match (late, line.and_then(|line| self.check(read, line))) {
            (Some(trip), _) => {
                let copy = if trip.copy > 0 { "its duplicate" } else { "it" };
                format!(
                    "{own} was sent before {changed}, but {copy} arrived after that and was still applied"
                )
            }
            (_, Some(check)) => format!("{own} relied on {check}, but {changed} after the {step}"),
            _ if kind.is_update() => {
                format!("{own} was based on the condition of its {step}, but {changed} in between")
            }
            _ => format!("{own} was based on its {step}, but {changed} in between"),
        })
    }

    fn early(&self, read: usize) -> String {
        let (log, value, own) = (self.voice.log, self.value(read), self.own(read));
        let (node, key) = (&log.at(read).node, log.at(read).kind.facts().key);
        let mut later = (read + 1..log.len()).map(|index| log.at(index));
        let change =
            later.find(|it| it.node == *node && it.kind.is_update() && it.kind.facts().key == key);
        if let Some(TraceKind::KeyRemoved { is_eviction, .. }) = change.map(|it| &it.kind) {
            let verb = if *is_eviction { "was evicted" } else { "expired" };
            return format!(
                "Key {value} {verb} after {own}, and then looked as if it had never been set"
            );
        }
        let client = self.voice.client(read);
        format!("{own} came before {value} changed, and {client} never looked again")
    }

    fn shared(&self, other: usize, done: usize, read: usize) -> Option<String> {
        let (value, (client, _)) = (self.value(read), self.voice.basis(done)?);
        if done < read && next_step(self.voice.log, client, read).is_some_and(is_update_next) {
            let (read, done, rest) = (self.own(read), self.own(done), self.rest(done, read));
            return Some(format!(
                "{read} fell between {done} and {rest}, so {value} didn't show that work yet"
            ));
        }
        let [first, second] = [other.min(read), other.max(read)].map(|at| self.own(at));
        Some(format!(
            "Nothing changed {value} between {first} and {second}, so both clients acted on the same value"
        ))
    }

    fn apart(&self, first: usize, second: usize) -> String {
        let owner = format!("{}'s", self.voice.client(first));
        let (first, second) =
            (self.voice.request(first), self.voice.request(second).replacen(&owner, "its", 1));
        format!(
            "{first} and {second} are separate requests, so the first can take effect without the second"
        )
    }

    /// `the check on line 11 let A go on to its write on line 12`, unless that repeats the request.
    fn went_on(&self, sent: usize, sequel: Option<(usize, usize)>, noun: &str) -> Option<String> {
        let (line, update) = sequel.filter(|(_, update)| self.step(*update) != self.step(sent))?;
        let place = self.voice.on_line(&self.voice.log.at(sent).node, Some(line));
        Some(format!(
            "the {noun}{place} let {} go on to its {}",
            self.voice.client(sent),
            self.step(update)
        ))
    }

    /// What follows the request at `done`, for a client that has got as far as the event at `index`.
    fn rest(&self, done: usize, index: usize) -> String {
        let number = self.voice.basis(done).and_then(|(client, own)| {
            let next = next_step(self.voice.log, client, index)?;
            let is_request = next.line != own.line && next.wakes_at_ms.is_none();
            self.voice.names.line_number(client, next.line).filter(|_| is_request)
        });
        number
            .map_or("the rest of its function".to_owned(), |it| format!("its request on line {it}"))
    }

    /// `write on line 12`.
    fn step(&self, index: usize) -> String {
        match self.voice.log.trip(index) {
            Some(_) => format!("{}{}", self.voice.noun(index), self.voice.short_place(index)),
            None => "check".to_owned(),
        }
    }

    /// `A's write on line 12`.
    fn own(&self, index: usize) -> String {
        format!("{}'s {}", self.voice.client(index), self.step(index))
    }

    /// `the check on line 11`, if the reader sees that line of the function that made this read.
    fn check(&self, read: usize, line: usize) -> Option<String> {
        let number = self.voice.names.line_number(self.voice.basis(read)?.0, line)?;
        Some(format!("the check on line {number}"))
    }

    /// The place of a branch that has skipped work.
    fn exit(&self, link: &Link) -> Option<String> {
        let LinkKind::Skip(line) = link.kind else { return None };
        Some(self.voice.on_line(&self.voice.log.at(link.index).node, Some(line)))
    }

    /// What a read was about: `` `invoice.status` ``.
    fn value(&self, read: usize) -> String {
        let column = self.flaw.links.iter().find_map(|link| match &link.kind {
            LinkKind::Read(column) if link.index == read => column.as_ref(),
            _ => None,
        });
        let (names, node) = (self.voice.names, &self.voice.log.at(read).node);
        column.map_or_else(|| names.phrase(node), |it| format!("`{}`", names.field(node, it)))
    }
}
