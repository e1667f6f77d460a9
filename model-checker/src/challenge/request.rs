//! The messages between the challenge page and the Web Worker that runs its searches.

use serde::{Deserialize, Serialize};

use super::{Advice, Attempt, Error, FixVerdict, View, verdict};

/// A query about an attempt.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Request {
    /// The challenge's slug.
    pub challenge: String,
    /// The fix's ID, or `None` for the original code.
    pub fix: Option<String>,
    /// The move IDs.
    pub moves: Vec<String>,
    /// What to compute.
    pub query: Query,
}

impl Request {
    /// Creates a request.
    pub fn new(challenge: &str, fix: Option<&str>, moves: &[String], query: Query) -> Self {
        let (challenge, fix) = (challenge.to_owned(), fix.map(str::to_owned));
        Self { challenge, fix, moves: moves.to_vec(), query }
    }
}

/// What a [`Request`] asks for.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Query {
    /// [`Attempt::view`].
    View,
    /// The view of [`Attempt::adapted`]. Needs a fix.
    Adapt,
    /// [`Attempt::advice`].
    Advice,
    /// The [`verdict`] on the fix. The moves play no part.
    Verdict,
}

/// The response to a [`Request`].
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Response {
    /// For [`Query::View`] and [`Query::Adapt`].
    View(View),
    /// For [`Query::Advice`].
    Advice(Advice),
    /// For [`Query::Verdict`].
    Verdict(FixVerdict),
    /// The request is invalid.
    Error(Error),
}

/// Handles a request.
pub fn respond(request: &Request) -> Response {
    let Request { challenge, fix, moves, query } = request;
    let attempt = || Attempt::new(challenge, fix.as_deref(), moves);
    let required_fix = fix.as_deref().unwrap_or_default();
    let response = match query {
        Query::View => attempt().map(|attempt| Response::View(attempt.view())),
        Query::Adapt => Attempt::adapted(challenge, required_fix, moves)
            .map(|attempt| Response::View(attempt.view())),
        Query::Advice => attempt().map(|attempt| Response::Advice(attempt.advice())),
        Query::Verdict => verdict(challenge, required_fix).map(Response::Verdict),
    };
    response.unwrap_or_else(Response::Error)
}
