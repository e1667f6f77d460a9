//! A request and its response, as the browser captured them.

use protocol::ids::NodeId;
use protocol::trace::MessageId;
use serde::{Deserialize, Serialize};

/// One attempt to send a request. Retries and duplicates share the request's ID.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Exchange {
    pub id: Option<MessageId>,
    pub to: NodeId,
    pub operation: String,
    pub body: String,
    pub result: Received,
}

/// What an attempt received.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub enum Received {
    /// No response has arrived yet.
    Nothing,
    NetworkError,
    Http {
        status: u16,
        body: String,
        duration_ms: u32,
    },
    /// The simulator's response body. It has no status code and no real latency.
    Simulated(String),
    /// The reason that a simulated object did not respond.
    Unavailable(String),
}

/// The status code of the first HTTP response to a request, and how many milliseconds it took.
pub fn http_result(captured: &[Exchange], id: &MessageId) -> Option<(u16, u64)> {
    captured.iter().filter(|it| it.id.as_ref() == Some(id)).find_map(|it| match it.result {
        Received::Http { status, duration_ms, .. } => Some((status, duration_ms.into())),
        _ => None,
    })
}
