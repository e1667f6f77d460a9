//! Opens, closes and archives rounds of voting.
//!
//! Invariant: each round is either current or archived. Leaving a question archives its round, and
//! returning resumes it, so navigation never changes a vote.

use core::mem::take;

use super::Room;
use crate::round::tally;
use crate::{AttendeeId, Ballot, Poll, Question, ROUNDS_MAX, Round, RoundId, Topic};

impl Room {
    pub(super) fn round_id(&self) -> Option<RoundId> {
        self.record.poll.as_ref().map(|_| self.record.n_polls)
    }

    fn current_round(&self) -> Option<Round> {
        Some(Round {
            id: self.record.n_polls,
            topic: self.record.topic.clone()?,
            poll: self.record.poll.clone()?,
            is_revealed: self.record.is_revealed,
            votes: self.votes.clone(),
        })
    }

    pub(super) fn archive_round(&mut self) {
        if let Some(round) = self.current_round() {
            if !self.unsaved.rounds.contains(&round.id) {
                self.unsaved.rounds.push(round.id);
            }
            let index = self.archive.partition_point(|other| other.id < round.id);
            self.archive.insert(index, round);
            if self.archive.len() > ROUNDS_MAX {
                self.archive.remove(0);
                self.record.presentation.n_dropped_rounds += 1;
            }
        }
        (self.record.poll, self.record.topic, self.record.is_revealed) = (None, None, false);
        self.votes.clear();
    }

    /// Makes the topic's latest round current, if it has one.
    pub(super) fn resume_round(&mut self, topic: &Topic) {
        if self.record.topic.as_ref() == Some(topic) {
            return;
        }
        self.archive_round();
        if let Some(index) = self.archive.iter().rposition(|round| round.topic == *topic) {
            let Round { id, topic, poll, is_revealed, votes } = self.archive.remove(index);
            (self.record.n_polls, self.record.is_revealed) = (id, is_revealed);
            (self.record.poll, self.record.topic, self.votes) = (Some(poll), Some(topic), votes);
        }
    }

    pub(super) fn open(&mut self, topic: Topic, question: Question, before: Option<Vec<u32>>) {
        self.close();
        self.archive_round();
        self.record.last_round += 1;
        self.record.n_polls = self.record.last_round;
        self.record.poll = Some(Poll { question, is_open: true, n_voted: 0, split: None, before });
        self.record.topic = Some(topic);
    }

    pub(super) fn close(&mut self) {
        if let Some(poll) = self.record.poll.as_mut().filter(|poll| poll.is_open) {
            poll.is_open = false;
            tally(poll, &self.votes);
        }
    }

    /// Hides the answer, and accepts votes again. They never replace votes from before a reveal.
    pub(super) fn reopen(&mut self) {
        if take(&mut self.record.is_revealed) && !self.votes.is_empty() {
            return self.vote_again();
        }
        if let Some(poll) = &mut self.record.poll {
            (poll.is_open, poll.n_voted, poll.split) = (true, 0, None);
        }
    }

    pub(super) fn reveal(&mut self) {
        self.close();
        self.record.is_revealed = self.record.poll.is_some();
    }

    pub(super) fn vote_again(&mut self) {
        self.close();
        let Some(Round { topic, poll, .. }) = self.current_round() else { return };
        // Every revote is compared with the first round.
        self.open(topic, poll.question, poll.before.or(poll.split));
    }

    /// Votes in any open round, and returns whether the vote counts. A duplicate of a counted vote
    /// succeeds even after the round closes.
    pub(super) fn cast(&mut self, attendee: AttendeeId, ballot: Ballot) -> bool {
        let archived = self.archive.iter_mut().find(|round| round.id == ballot.round);
        let is_archived = archived.is_some();
        let (poll, votes) = match (archived, &self.record.poll) {
            (Some(round), _) => (&round.poll, &mut round.votes),
            (None, Some(poll)) if ballot.round == self.record.n_polls => (poll, &mut self.votes),
            _ => return false,
        };
        if votes.get(&attendee) == Some(&ballot.answer) {
            return true;
        }
        // The presenter cannot vote, because everyone can see their screen.
        let is_presenter = self.record.presenter == Some(attendee);
        if is_presenter || !poll.is_open || ballot.answer >= poll.question.n_answers {
            return false;
        }
        votes.insert(attendee, ballot.answer);
        self.unsaved.vote = Some((attendee, ballot));
        if is_archived {
            self.unsaved.rounds.push(ballot.round);
        }
        true
    }

    fn all_rounds(&self) -> Vec<Round> {
        let mut rounds = self.archive.clone();
        if let Some(current) = self.current_round() {
            rounds.insert(rounds.partition_point(|round| round.id < current.id), current);
        }
        rounds
    }

    /// Every round's totals, without individual votes.
    pub(super) fn results(&self) -> Vec<Round> {
        let mut rounds = self.all_rounds();
        for round in &mut rounds {
            tally(&mut round.poll, &take(&mut round.votes));
        }
        rounds
    }

    /// The rounds in which `attendee` voted, and optionally every revealed one. They have neither
    /// other attendees' votes nor unrevealed answers.
    pub(super) fn rounds_for(&self, attendee: AttendeeId, with_revealed: bool) -> Vec<Round> {
        let current = self.current_round();
        let rounds = || self.archive.iter().chain(&current);
        let mut own = Vec::new();
        for Round { id, topic, poll, votes, is_revealed } in rounds() {
            let votes = match votes.get(&attendee) {
                Some(answer) => [(attendee, *answer)].into(),
                None if with_revealed && *is_revealed => Default::default(),
                None => continue,
            };
            // The attendee may have skipped the revote that ended with the reveal.
            let is_revealed =
                rounds().any(|later| later.id >= *id && later.is_revealed && later.topic == *topic);
            let (id, mut topic, poll) = (*id, topic.clone(), poll.clone());
            if let (Topic::Custom { choices, .. }, false) = (&mut topic, is_revealed) {
                choices.correct = None;
            }
            own.push(Round { id, topic, poll, is_revealed, votes });
        }
        own.sort_by_key(|round| round.id);
        own
    }
}
