//! What a script expects, compared with what happened.

use core::fmt;
use std::rc::Rc;

use protocol::ids::NodeId;
use protocol::invariant::{self, Invariant, Violation};
use protocol::object::Reply;
use protocol::trace::ObjectRecord;
use serde_json::{Map, Value as Json};

use super::Runner;
use crate::client::Outcome;
use crate::driver::Driver;
use crate::fact::{Fact, count, record_fact};
use crate::script::{Expectation, FieldExpected, ReplyExpected, Value};

/// How long an expectation about the log is given to become true, in ms: events of alarms
/// and crashes reach the log a little later than the reply.
pub(super) const PATIENCE_MS: u64 = 1_500;
/// How often the log is asked for meanwhile by a driver that is not told what happens, in ms.
pub(super) const AGAIN_MS: u64 = 100;
/// So much longer an expectation is given while the log goes on.
const PATIENCE_FACTOR: u64 = 5;

/// One comparison.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Check {
    /// Where in the script, from 1.
    pub line: usize,
    /// What was expected, as text.
    pub expected: String,
    /// What was found.
    pub found: String,
    /// Whether they agree.
    pub met: bool,
}

impl fmt::Display for Check {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "line {}: expected `{}`, found `{}`", self.line, self.expected, self.found)
    }
}

pub(super) fn check_reply(
    expected: &ReplyExpected,
    outcome: Option<&Outcome>,
    number: impl Fn(&Value) -> Result<i64, String>,
) -> Check {
    let facts = match outcome {
        Some(Outcome::Reply(reply)) => reply_facts(reply),
        Some(Outcome::Counted { tally, .. }) => vec![
            ("n_locked".to_owned(), count(tally.n_locked)),
            ("n_servers".to_owned(), count(tally.n_servers)),
        ],
        _ => Vec::new(),
    };
    let word = outcome.map_or("no reply", Outcome::word);
    let mut found = word.to_owned();
    let mut met = word == expected.outcome;
    for (name, want) in &expected.fields {
        let fact = facts.iter().find(|(fact, _)| fact == name).map(|(_, fact)| fact);
        met &= fact.is_some_and(|fact| agrees(fact, want, &number));
        found += &fact.map_or(format!(" without {name}"), |fact| format!(" {name}={fact}"));
    }
    Check { line: expected.number, expected: expected.to_string(), found, met }
}

fn agrees(
    fact: &Fact,
    want: &FieldExpected,
    number: impl Fn(&Value) -> Result<i64, String>,
) -> bool {
    match (fact, want) {
        (Fact::Number(fact), FieldExpected::Number(want)) => number(want) == Ok(*fact),
        (Fact::Word(fact), FieldExpected::Word(want)) => fact == want,
        (Fact::Nothing, FieldExpected::Word(want)) => want == "nothing",
        _ => false,
    }
}

/// What a reply says, by the names of its JSON members; those of a member that has members of
/// its own come last.
fn reply_facts(reply: &Reply) -> Vec<(String, Fact)> {
    fn read(members: Map<String, Json>, facts: &mut Vec<(String, Fact)>) {
        let mut inner = Vec::new();
        for (name, value) in members {
            match value {
                Json::Object(members) => inner.push(members),
                Json::String(word) => facts.push((name, Fact::Word(word))),
                Json::Null => facts.push((name, Fact::Nothing)),
                other => facts.extend(other.as_i64().map(|number| (name, Fact::Number(number)))),
            }
        }
        inner.into_iter().for_each(|members| read(members, facts));
    }
    let mut facts = Vec::new();
    if let Ok(Json::Object(members)) = serde_json::to_value(reply) {
        read(members, &mut facts);
    }
    facts
}

impl<D: Driver + 'static> Runner<D> {
    /// Compares; what only needs the log to catch up is given a moment.
    pub(super) async fn check(&mut self, expectation: &Expectation) -> Result<Check, String> {
        self.check_within(expectation, PATIENCE_MS).await
    }

    /// Waits on while anything happens, within reason: on a busy machine the same takes longer.
    pub(super) async fn check_within(
        &mut self,
        expectation: &Expectation,
        within_ms: u64,
    ) -> Result<Check, String> {
        let longest_ms = self.driver.now_ms() + within_ms * PATIENCE_FACTOR;
        let mut give_up_ms = self.driver.now_ms() + within_ms;
        let mut n_events = self.log.len();
        loop {
            self.read_log().await?;
            let (met, found) = self.compare(expectation);
            let now_ms = self.driver.now_ms();
            if self.log.len() > n_events {
                n_events = self.log.len();
                give_up_ms = (now_ms + within_ms).min(longest_ms);
            }
            if met || now_ms >= give_up_ms {
                let expected = format!("expect {expectation}");
                return Ok(Check { line: 0, expected, found, met });
            }
            self.await_news(give_up_ms, AGAIN_MS).await;
        }
    }

    /// Waits for the log to go on, until this time at most. Where nobody tells of events it is to
    /// be read again after so many ms.
    pub(super) async fn await_news(&mut self, give_up_ms: u64, again_ms: u64) {
        let last_seq = self.log.last().map_or(0, |event| event.seq);
        let within_ms = give_up_ms.saturating_sub(self.driver.now_ms());
        let driver = Rc::clone(&self.driver);
        if !self.meanwhile(driver.news_after(last_seq, within_ms)).await {
            self.sleep(again_ms).await;
        }
    }

    pub(super) async fn read_log(&mut self) -> Result<(), String> {
        let last_seq = self.log.last().map_or(0, |event| event.seq);
        let driver = Rc::clone(&self.driver);
        let news = self.meanwhile(driver.log_after(last_seq)).await?;
        self.log.extend(news);
        Ok(())
    }

    fn compare(&self, expectation: &Expectation) -> (bool, String) {
        let violations = invariant::check(&self.log);
        let broken = |one: Invariant| violations.iter().find(|found| found.invariant == one);
        let sentence = |found: &Violation| format!("event {}: {}", found.seq, found.sentence);
        match expectation {
            Expectation::Broken(one) => match broken(*one) {
                Some(found) => (true, sentence(found)),
                None => (false, format!("{} holds", one.word())),
            },
            Expectation::Holds(one) => match broken(*one) {
                Some(found) => (false, sentence(found)),
                None => (true, format!("{} holds", one.word())),
            },
            Expectation::AllHold => match violations.first() {
                Some(found) => (false, sentence(found)),
                None => (true, "all invariants hold".to_owned()),
            },
            Expectation::Field { object, field, value } => {
                let fact = self.record(object).map_or(Fact::Nothing, |one| record_fact(one, field));
                let met = agrees(&fact, value, |value| self.number(value));
                (met, format!("{}.{field}={fact}", object.name()))
            }
        }
    }

    /// The object's latest durable record in the log.
    pub(super) fn record(&self, object: &NodeId) -> Option<&ObjectRecord> {
        let own = self.log.iter().rev().filter(|event| event.node == *object);
        own.filter_map(|event| event.record.as_ref()).next()
    }
}
