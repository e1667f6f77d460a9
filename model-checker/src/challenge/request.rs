//! The messages between the challenge page and the Web Worker that runs its searches.

use serde::{Deserialize, Serialize};

use super::{Advice, Attempt, Error, FixVerdict, verdict};

/// A search in the challenge with the slug `challenge`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[allow(missing_docs, reason = "the variants describe their fields")]
pub enum Request {
    /// [`Attempt::advice`] after the moves with these IDs, on the original code.
    Advice { challenge: String, moves: Vec<String> },
    /// The [`verdict`] on the fix with this ID.
    Verdict { challenge: String, fix: String },
}

/// The response to a [`Request`].
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Response {
    /// For [`Request::Advice`].
    Advice(Advice),
    /// For [`Request::Verdict`].
    Verdict(FixVerdict),
    /// The request is invalid.
    Error(Error),
}

/// Handles a request.
pub fn respond(request: &Request) -> Response {
    let response = match request {
        Request::Advice { challenge, moves } => {
            Attempt::new(challenge, None, moves).map(|attempt| Response::Advice(attempt.advice()))
        }
        Request::Verdict { challenge, fix } => verdict(challenge, fix).map(Response::Verdict),
    };
    response.unwrap_or_else(Response::Error)
}
