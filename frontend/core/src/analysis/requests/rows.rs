//! Joins the log's calls with the browser's captured requests, to make the request list.

use protocol::ids::NodeId;
use protocol::sorted::SortedMap;
use protocol::trace::sender_of;
use serde_json::Value;

use super::calls::{Call, CallKind, Calls, Progress};
use super::exchange::{Exchange, Received};
use crate::wording::{latency, message_name, title};

/// A call, and this browser's attempts to send it.
#[derive(Clone, Debug, PartialEq)]
pub struct Row {
    pub call: Call,
    pub attempts: Vec<Exchange>,
}

/// Lists the calls, with each RPC after the request or alarm that caused it. Only the log of a live
/// lab is known to have real timestamps.
pub fn rows(calls: &Calls, captured: &[Exchange], is_live: bool) -> Vec<Row> {
    let row = |call: Call| Row { call, attempts: Vec::new() };
    let mut rows: Vec<Row> = calls.all.iter().cloned().map(row).collect();
    let mut by_key = SortedMap::new();
    // Each row's group, then its index.
    let mut order = Vec::new();
    for (index, Row { call, .. }) in rows.iter_mut().enumerate() {
        call.round_trip_ms = call.round_trip_ms.filter(|_| is_live);
        by_key.insert(call.key.clone(), index);
        order.push((call.root.unwrap_or(index), index));
    }
    for exchange in captured {
        let Some(id) = &exchange.id else { continue };
        // The log lacks a request that is in flight, or that never reached its object.
        let index = *by_key.entry(id.to_string()).or_insert_with(|| {
            let from = sender_of(id).map(NodeId::Client);
            order.push((rows.len(), rows.len()));
            rows.push(row(Call::new(id.to_string(), CallKind::Request, from, exchange.to.clone())));
            rows.len() - 1
        });
        rows[index].call.operation = Some(exchange.operation.as_str().into());
        rows[index].attempts.push(exchange.clone());
    }
    order.sort_unstable();
    let mut rows: Vec<_> = rows.into_iter().map(Some).collect();
    order.into_iter().filter_map(|(_, index)| rows[index].take()).collect()
}

impl Row {
    /// The result that the client acts on: the first response, or else the last network error.
    fn result(&self) -> Option<&Received> {
        let results = || self.attempts.iter().map(|attempt| &attempt.result);
        results().find(|result| **result != Received::NetworkError).or(results().next_back())
    }

    pub fn operation(&self) -> String {
        let operation = self.call.operation.clone().unwrap_or_else(|| "request".into());
        if self.call.kind == CallKind::Rpc {
            message_name(&operation)
        } else {
            operation.to_string()
        }
    }

    pub fn sender(&self) -> String {
        let unnamed = if self.call.kind == CallKind::Alarm { "runtime" } else { "client" };
        self.call.from.as_ref().map_or(unnamed.to_owned(), title)
    }

    pub fn status(&self) -> String {
        let status = match (self.call.progress, self.result()) {
            (Progress::RequestLost, _) => "Request lost",
            (Progress::ResponseLost, _) | (Progress::Handled, Some(Received::NetworkError)) => {
                "Response lost"
            }
            (_, Some(Received::Http { status, .. })) => return status.to_string(),
            (_, Some(Received::NetworkError)) => "Network error",
            (Progress::Failed, _) | (_, Some(Received::Unavailable(_))) => "Failed",
            (Progress::Completed, _) | (_, Some(Received::Simulated(_))) => "Completed",
            (Progress::Pending, _) | (_, Some(Received::Nothing)) => "Pending",
            (Progress::RequestHeld, None) => "Held",
            (Progress::ResponseHeld, None) => "Response held",
            (Progress::Handled, None) => "Handled",
        };
        status.to_owned()
    }

    /// Whether the sender got an error or no response. A rejection is a normal response.
    pub fn has_failed(&self) -> bool {
        use Received::{Http, NetworkError, Unavailable};
        let progress = self.call.progress;
        matches!(progress, Progress::RequestLost | Progress::ResponseLost | Progress::Failed)
            || matches!(
                self.result(),
                Some(NetworkError | Unavailable(_) | Http { status: 400.., .. })
            )
    }

    pub fn outcome(&self) -> Option<String> {
        self.call.outcome.clone().or_else(|| match self.result()? {
            Received::Http { body, .. } | Received::Simulated(body) => {
                let body: Value = serde_json::from_str(body).ok()?;
                Some(body.get("outcome").or(body.get("reason"))?.as_str()?.to_owned())
            }
            Received::Unavailable(reason) => Some(reason.clone()),
            Received::Nothing | Received::NetworkError => None,
        })
    }

    pub fn duration(&self) -> Option<String> {
        let ms = match self.result() {
            Some(Received::Http { duration_ms, .. }) => u64::from(*duration_ms),
            _ => self.call.round_trip_ms?,
        };
        Some(latency(ms))
    }

    /// Whether the row's columns contain every word of the filter, ignoring ASCII case.
    pub fn matches(&self, filter: &str) -> bool {
        filter.to_ascii_lowercase().split_whitespace().all(|word| {
            let outcome = self.outcome().unwrap_or_default();
            [self.operation(), self.sender(), title(&self.call.to), self.status(), outcome]
                .iter()
                .any(|column| column.to_ascii_lowercase().contains(word))
        })
    }
}
