//! The room's state machine: joining, presenting and voting.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};

use super::{Poll, Question, Refusal, RoomState, SEATS_MAX, Said, Seat, Shown, Told};
use crate::ids::{Label, Name};

/// The maximum number of raised hands. Further ones are ignored.
const HANDS_MAX: usize = 20;
/// The maximum number of client roles. No lesson has this many clients.
const PARTS_MAX: usize = 8;
/// The maximum number of answers to a question.
const ANSWERS_MAX: u8 = 9;

/// The recipients of an update.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Concerns {
    /// All attendees.
    All,
    /// The presenter and the hosts.
    Leaders,
    /// The presenter, who receives this message.
    Driver(Told),
}

/// The room's persisted state. Attendees and votes are stored separately.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct RoomRecord {
    seq: u64,
    driver: Option<Seat>,
    shown: Option<Shown>,
    poll: Option<Poll>,
    #[serde(default)]
    hands: Vec<Seat>,
    #[serde(default)]
    parts: BTreeMap<Label, Seat>,
    n_calls: u32,
    n_fenced: u32,
    /// The number of polls opened.
    n_polls: u32,
}

impl RoomRecord {
    /// The current poll's number. Stored votes from earlier polls do not count.
    pub fn n_polls(&self) -> u32 {
        self.n_polls
    }

    /// The presenter.
    pub fn driver(&self) -> Option<Seat> {
        self.driver
    }
}

/// The room's state machine.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Room {
    record: RoomRecord,
    /// The fencing token of each attendee's newest connection.
    seats: BTreeMap<Seat, u32>,
    /// The votes in the current poll.
    votes: BTreeMap<Seat, u8>,
}

impl Room {
    /// Restores a room from storage.
    pub fn restore(
        record: RoomRecord,
        seats: BTreeMap<Seat, u32>,
        votes: BTreeMap<Seat, u8>,
    ) -> Self {
        Self { record, seats, votes }
    }

    /// The state to persist, excluding attendees and votes.
    pub fn record(&self) -> &RoomRecord {
        &self.record
    }

    /// An attendee's vote in the current poll.
    pub fn vote_of(&self, seat: Seat) -> Option<u8> {
        self.votes.get(&seat).copied()
    }

    /// Adds or reconnects an attendee. Returns their ID and the connection's fencing token. The
    /// first host to join becomes the presenter.
    pub fn sit(&mut self, known: Option<Seat>, leads: bool) -> Result<(Seat, u32), Refusal> {
        let seat = match known.filter(|seat| self.seats.contains_key(seat)) {
            Some(seat) => seat,
            None if self.seats.len() >= SEATS_MAX => return Err(Refusal::Full),
            None => self.seats.last_key_value().map_or(0, |(last, _)| *last) + 1,
        };
        let connection = self.seats.entry(seat).or_default();
        *connection += 1;
        let connection = *connection;
        if leads && self.record.driver.is_none() {
            self.record.driver = Some(seat);
            self.record.seq += 1;
        }
        Ok((seat, connection))
    }

    /// Whether this is the attendee's newest connection. Counts each rejection.
    pub fn admits(&mut self, seat: Seat, connection: u32) -> bool {
        let is_newest = self.seats.get(&seat) == Some(&connection);
        if !is_newest {
            self.record.n_fenced += 1;
        }
        is_newest
    }

    /// Handles an attendee's message and returns who to notify.
    pub fn hear(&mut self, seat: Seat, leads: bool, said: Said) -> Result<Concerns, Refusal> {
        let drives = self.record.driver == Some(seat);
        match said {
            Said::Show(_) if !drives => return Err(Refusal::NotDriving(self.record.driver)),
            Said::Show(shown) => self.show(shown)?,
            Said::Vote { .. } if drives => return Err(Refusal::DriverVotes),
            Said::Vote { question, answer } => {
                self.vote(seat, &question, answer)?;
                return Ok(Concerns::Leaders);
            }
            Said::RaiseHand(is_up) => {
                self.record.hands.retain(|other| *other != seat);
                if is_up && !drives && self.record.hands.len() < HANDS_MAX {
                    self.record.hands.push(seat);
                }
                self.record.seq += 1;
                return Ok(Concerns::Leaders);
            }
            // The position is stored with the connection, and resent after a reconnect.
            Said::StepOut(_) => return Ok(Concerns::Leaders),
            Said::Act(line) => {
                let mut parts = self.record.parts.iter();
                let (client, _) =
                    parts.find(|(_, holder)| **holder == seat).ok_or(Refusal::NoPart)?;
                return Ok(Concerns::Driver(Told::Act { client: client.clone(), line }));
            }
            _ if !(drives || leads) => return Err(Refusal::NotLeading),
            Said::Close => self.close(),
            Said::VoteAgain => self.vote_again()?,
            Said::Drive(next) if !self.seats.contains_key(&next) => {
                return Err(Refusal::NoSuchSeat(next));
            }
            Said::Drive(next) => {
                self.record.driver = Some(next);
                self.record.hands.retain(|other| *other != next);
            }
            Said::CallAll => self.record.n_calls += 1,
            Said::GivePart { client, seat: None } => {
                self.record.parts.remove(&client);
            }
            Said::GivePart { seat: Some(next), .. } if !self.seats.contains_key(&next) => {
                return Err(Refusal::NoSuchSeat(next));
            }
            Said::GivePart { client, seat: Some(next) } => {
                self.record.parts.retain(|_, holder| *holder != next);
                self.record.hands.retain(|other| *other != next);
                if self.record.parts.len() < PARTS_MAX || self.record.parts.contains_key(&client) {
                    self.record.parts.insert(client, next);
                }
            }
            Said::Press(press) => return Ok(Concerns::Driver(Told::Press(press))),
        }
        self.record.seq += 1;
        Ok(Concerns::All)
    }

    fn show(&mut self, shown: Shown) -> Result<(), Refusal> {
        let n_answers = shown.question.as_ref().map_or(1, |question| question.n_answers);
        if !(1..=ANSWERS_MAX).contains(&n_answers) {
            return Err(Refusal::NoSuchAnswer(ANSWERS_MAX));
        }
        let place = |shown: &Shown| (shown.lesson.clone(), shown.variant.clone(), shown.step);
        let is_same_place = self.record.shown.as_ref().map(place) == Some(place(&shown));
        let asked = self.record.poll.as_ref().map(|poll| &poll.question);
        match &shown.question {
            Some(question) if !is_same_place || asked != Some(question) => {
                self.open(question.clone(), None);
            }
            Some(_) => {}
            // The step has started, so close the poll and keep its results visible.
            None if is_same_place => self.close(),
            None => self.record.poll = None,
        }
        self.record.shown = Some(shown);
        Ok(())
    }

    fn open(&mut self, question: Question, before: Option<Vec<u32>>) {
        self.votes.clear();
        self.record.n_polls += 1;
        let poll = Poll { question, is_open: true, n_voted: 0, split: None, before };
        self.record.poll = Some(poll);
    }

    fn vote(&mut self, seat: Seat, question: &Name, answer: u8) -> Result<(), Refusal> {
        let poll = self.record.poll.as_ref().filter(|poll| poll.question.id == *question);
        let poll = poll.ok_or(Refusal::NotAsked)?;
        if !poll.is_open {
            return Err(Refusal::Closed);
        }
        if answer >= poll.question.n_answers {
            return Err(Refusal::NoSuchAnswer(poll.question.n_answers));
        }
        self.votes.insert(seat, answer);
        Ok(())
    }

    fn close(&mut self) {
        let Some(poll) = self.record.poll.as_mut().filter(|poll| poll.is_open) else { return };
        let mut split = vec![0; usize::from(poll.question.n_answers)];
        let votes = self.votes.values().map(|answer| usize::from(*answer));
        for answer in votes {
            if let Some(n) = split.get_mut(answer) {
                *n += 1;
            }
        }
        poll.is_open = false;
        poll.n_voted = self.votes.len() as u32;
        poll.split = Some(split);
    }

    fn vote_again(&mut self) -> Result<(), Refusal> {
        self.close();
        let poll = self.record.poll.take().ok_or(Refusal::NotAsked)?;
        // Every revote is compared with the first poll.
        self.open(poll.question, poll.before.or(poll.split));
        Ok(())
    }

    /// Builds the public snapshot. `present` yields each connected attendee and whether they are a
    /// host.
    pub fn state(&self, present: impl Iterator<Item = (Seat, bool)>) -> RoomState {
        let (mut n_present, mut n_voters) = (0, 0);
        for (seat, leads) in present {
            n_present += 1;
            n_voters += u32::from(!leads && self.record.driver != Some(seat));
        }
        let RoomRecord { seq, driver, shown, poll, hands, parts, n_calls, n_fenced, .. } =
            self.record.clone();
        let count = |mut poll: Poll| {
            if poll.is_open {
                poll.n_voted = self.votes.len() as u32;
            }
            poll
        };
        let poll = poll.map(count);
        let apart = Vec::new();
        RoomState {
            seq,
            n_present,
            n_voters,
            driver,
            shown,
            poll,
            hands,
            parts,
            n_calls,
            n_fenced,
            apart,
        }
    }
}
