//! An acceptor's card: the votes that it has accepted.

use leptos::prelude::*;
use protocol::ids::{Name, NodeId};
use protocol::transaction::acceptor::Acceptor;
use protocol::transaction::message::Vote;

use super::card::{Area, CardContent, Line, draw_card};
use crate::components::diagram::context::Context;
use crate::layout::frame::Frame;
use crate::playback::{Object, State};

/// Draws the acceptor and redraws it when it changes.
pub(crate) fn draw(node: NodeId, context: Context, frame: Memo<Option<Frame>>) -> AnyView {
    let (snapshot, acceptor) = (context.snapshot, node.clone());
    // An acceptor that is down keeps the votes of an earlier scenario.
    let latest = Memo::new(move |_| {
        let snapshot = snapshot.read();
        let State::Acceptor(state) = &snapshot.object(&acceptor)?.state else { return None };
        state.latest.clone().filter(|name| !snapshot.is_earlier_transaction(name))
    });
    draw_card(node, context, frame, move |acceptor, area| {
        content(acceptor, latest.get().as_ref(), area)
    })
}

/// Lists only the `latest` transaction's votes. Earlier transactions are finished.
fn content(acceptor: &Object, latest: Option<&Name>, area: Area) -> CardContent {
    let record = acceptor.record_of::<Acceptor>();
    let entry = latest.zip(record).and_then(|(txn, record)| record.transactions.get_key_value(txn));
    let votes = entry.iter().flat_map(|(_, entry)| entry.votes.iter());
    let lines = votes.map(|(account, accepted)| {
        let end = if matches!(accepted.vote, Vote::Yes) { "yes" } else { "no" };
        Line { text: account.to_string(), end, class: "settled" }
    });
    let mut lines: Vec<_> = lines.collect();
    if lines.is_empty() {
        lines.push(Line::new("no new votes", ""));
    }
    CardContent::new("acceptor", area.draw_lines(area.title_y + 18.0, lines))
}
