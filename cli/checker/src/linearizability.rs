//! Checks that some sequential order of the calls explains their responses.
//!
//! A call takes effect between its arrival and its response. A call with no response, because it
//! is still running or was interrupted by a crash, may take effect at any later time, or never.

use std::collections::BTreeMap;

use crate::call::{Request, Response};
use crate::monitor::{Check, Monitor, Violation};
use crate::time::{Millis, RETRY_WINDOW};

/// When a call could have taken effect.
#[derive(Clone, Copy)]
pub(crate) struct Window {
    pub(crate) start: Millis,
    pub(crate) end: Millis,
}

/// A sequential specification.
pub(crate) trait Model: Clone + Default + PartialEq {
    /// The field that identifies a request and its retries.
    const ID_FIELD: &str;
    /// The methods whose first arrival starts the period in which that ID can be retried.
    const STARTS_RETRY_WINDOW: &[&str];

    /// Applies a call, if the specification allows its response.
    fn observe(&mut self, request: &Request, response: &Response, window: Window) -> Check;

    /// Applies a call whose response is unknown, if it could have succeeded.
    fn assume(&mut self, request: &Request, window: Window);

    /// The other state that a call can lead to, if the specification leaves a choice that neither
    /// its response nor the earlier ones reveal. Consulted only once calls have overlapped.
    fn alternative(&self, _: &Request, _: Option<&Response>, _: Window) -> Option<Self> {
        None
    }
}

struct Operation {
    call: usize,
    request: Request,
    window: Window,
    response: Option<Response>,
    /// How many operations had been invoked when this one completed. All later ones follow it.
    horizon: usize,
}

#[derive(Default)]
pub(crate) struct Linearizable<M> {
    /// The state after the history's sequential prefix, which needs no search.
    base: M,
    /// The rest of the history, in order of arrival.
    operations: Vec<Operation>,
    retry_deadlines: BTreeMap<String, Millis>,
}

impl<M: Model> Monitor for Linearizable<M> {
    fn invoke(&mut self, call: usize, request: &Request, now: Millis) {
        if M::STARTS_RETRY_WINDOW.contains(&request.method.as_str()) {
            let id = request.text(M::ID_FIELD).to_owned();
            self.retry_deadlines.entry(id).or_insert(now + RETRY_WINDOW);
        }
        let (request, window) = (request.clone(), Window { start: now, end: now });
        self.operations.push(Operation {
            call,
            request,
            window,
            response: None,
            horizon: usize::MAX,
        });
    }

    fn complete(&mut self, call: usize, response: &Response, now: Millis) -> Check {
        let horizon = self.operations.len();
        for open in self.operations.iter_mut().filter(|open| open.response.is_none()) {
            open.window.end = now;
            if open.call == call {
                open.response = Some(response.clone());
                open.horizon = horizon;
            }
        }
        if horizon == 1 {
            return self.operations.remove(0).apply(&mut self.base);
        }
        let mut search = Search {
            operations: &self.operations,
            latest: call,
            visited: Vec::new(),
            closest: None,
        };
        if search.finds_order(self.base.clone(), (0..horizon).collect()) {
            return Ok(());
        }
        Err(search.closest.expect("only a violation rules out an order").1)
    }

    fn retry_deadline(&self, request: &Request) -> Option<Millis> {
        self.retry_deadlines.get(request.text(M::ID_FIELD)).copied()
    }
}

impl Operation {
    fn apply(&self, model: &mut impl Model) -> Check {
        let Some(response) = &self.response else {
            model.assume(&self.request, self.window);
            return Ok(());
        };
        model.observe(&self.request, response, self.window).map_err(|violation| Violation {
            detail: format!("{} {response}. {}", self.request, violation.detail),
            ..violation
        })
    }
}

/// A depth-first search with memoization.
struct Search<'a, M> {
    operations: &'a [Operation],
    /// The call that has just completed. The history was linearizable without its response.
    latest: usize,
    visited: Vec<(Vec<usize>, M)>,
    /// The violation in the order that left the fewest responses unexplained, with its rank. Ties
    /// go to the latest call.
    closest: Option<((usize, bool), Violation)>,
}

impl<M: Model> Search<'_, M> {
    fn finds_order(&mut self, model: M, remaining: Vec<usize>) -> bool {
        let operations = remaining.iter().map(|&index| &self.operations[index]);
        let completed = operations.filter(|operation| operation.response.is_some());
        let unexplained = completed.clone().count();
        let Some(horizon) = completed.map(|operation| operation.horizon).min() else { return true };
        if self.visited.iter().any(|seen| seen.0 == remaining && seen.1 == model) {
            return false;
        }
        for &index in remaining.iter().filter(|&&index| index < horizon) {
            let operation = &self.operations[index];
            let Operation { request, response, window, .. } = operation;
            let mut next = model.clone();
            let result = operation.apply(&mut next);
            if let Err(violation) = &result {
                let rank = (unexplained, operation.call != self.latest);
                if self.closest.as_ref().is_none_or(|(best, _)| rank < *best) {
                    self.closest = Some((rank, violation.clone()));
                }
            }
            let alternative = model.alternative(request, response.as_ref(), *window);
            for next in result.is_ok().then_some(next).into_iter().chain(alternative) {
                // Skip open calls that change nothing. Trying every subset takes exponential time.
                let is_redundant = response.is_none() && next == model;
                let rest = remaining.iter().copied().filter(|&other| other != index).collect();
                if !is_redundant && self.finds_order(next, rest) {
                    return true;
                }
            }
        }
        self.visited.push((remaining, model));
        false
    }
}
