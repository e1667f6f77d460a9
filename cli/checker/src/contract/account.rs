//! The specification of `Account`.

use std::collections::BTreeMap;

use crate::call::{Request, Response};
use crate::contract::{integer, succeeded};
use crate::linearizability::{Model, Window};
use crate::monitor::{Check, violated};

#[derive(Clone, Default, PartialEq)]
pub(super) struct Account {
    balance: i64,
    transactions: BTreeMap<String, State>,
}

#[derive(Clone, Copy, PartialEq)]
enum State {
    VotedNo,
    Held(i64),
    Committed,
    Aborted,
}

impl Model for Account {
    const ID_FIELD: &str = "txnId";
    const STARTS_RETRY_WINDOW: &[&str] = &["commit", "abort"];

    fn observe(&mut self, request: &Request, response: &Response, window: Window) -> Check {
        let (invariant, outcome) = match request.method.as_str() {
            "prepare" => {
                return self.vote(request, succeeded(response, "vote", &["yes"], &["no"])?);
            }
            "read" => return self.check_balance(integer(response, "balance")?),
            "open" => ("Interface", "opened"),
            "commit" => ("Binding vote", "committed"),
            _ => ("Binding vote", "aborted"),
        };
        if response.field("outcome") != outcome {
            return violated(invariant, format!("The outcome must be `{outcome}`."));
        }
        self.assume(request, window);
        Ok(())
    }

    fn assume(&mut self, request: &Request, _: Window) {
        match (request.method.as_str(), self.state(request)) {
            ("open", _) => self.balance = request.integer("balance"),
            ("prepare", None | Some(State::VotedNo)) => {
                self.record_vote(request, self.covers(request))
            }
            ("commit", Some(State::Held(delta))) => {
                self.balance += delta;
                self.set(request, State::Committed);
            }
            ("abort", _) => self.set(request, State::Aborted),
            _ => {}
        }
    }
}

impl Account {
    fn vote(&mut self, request: &Request, is_yes: bool) -> Check {
        let funds = format!(
            "The balance is ${}, of which ${} is available.",
            self.balance,
            self.available()
        );
        match (self.state(request), is_yes) {
            (Some(State::Held(_)), false) => {
                violated("Binding vote", "The account already voted yes.")
            }
            (Some(State::Aborted), true) => {
                violated("Final decision", "The transaction has already aborted.")
            }
            (Some(State::Held(_) | State::Committed | State::Aborted), _) => Ok(()),
            (_, true) if !self.covers(request) => violated("No overdraft", funds),
            (None, false) if self.covers(request) => violated("Availability", funds),
            _ => {
                self.record_vote(request, is_yes);
                Ok(())
            }
        }
    }

    fn check_balance(&self, reported: i64) -> Check {
        if reported != self.balance {
            return violated("Conservation", format!("The balance should be ${}.", self.balance));
        }
        Ok(())
    }

    fn available(&self) -> i64 {
        self.transactions.values().fold(self.balance, |sum, state| match *state {
            State::Held(delta) => sum + delta.min(0),
            _ => sum,
        })
    }

    fn covers(&self, request: &Request) -> bool {
        self.available() + request.integer("delta") >= 0
    }

    fn record_vote(&mut self, request: &Request, is_yes: bool) {
        self.set(
            request,
            if is_yes { State::Held(request.integer("delta")) } else { State::VotedNo },
        );
    }

    fn state(&self, request: &Request) -> Option<State> {
        self.transactions.get(request.text("txnId")).copied()
    }

    fn set(&mut self, request: &Request, state: State) {
        self.transactions.insert(request.text("txnId").to_owned(), state);
    }
}
