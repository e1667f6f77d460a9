//! An acceptor's card: the votes that it has accepted.

use leptos::prelude::*;
use protocol::ids::NodeId;
use protocol::transaction::acceptor::Acceptor;
use protocol::transaction::message::Vote;

use super::card::{CardContent, PAD, draw_card};
use crate::components::diagram::context::Context;
use crate::layout::frame::Frame;
use crate::layout::measure;
use crate::playback::{Object, State};

/// Draws the acceptor and redraws it when it changes.
pub(crate) fn draw(node: NodeId, context: Context, frame: Memo<Option<Frame>>) -> AnyView {
    draw_card(node, context, frame, content)
}

/// The maximum number of votes listed.
const VOTES_SHOWN: usize = 2;

fn content(acceptor: &Object, frame: Frame) -> CardContent {
    let badge = acceptor.host.is_down().then_some(("down", "badge lost"));
    let (x, y) = (-frame.width / 2.0 + PAD, -frame.height / 2.0);
    let text_width = frame.width - 2.0 * PAD;
    // List only the latest transaction's votes. Earlier transactions are finished.
    let latest = match &acceptor.state {
        State::Acceptor(state) => state.latest.as_ref(),
        _ => None,
    };
    let record = acceptor.record_of::<Acceptor>();
    let entry = latest.zip(record).and_then(|(txn, record)| record.transactions.get_key_value(txn));
    let votes = entry.iter().flat_map(|(txn, entry)| {
        entry.votes.iter().map(move |(account, accepted)| (txn, account, accepted))
    });
    let votes = votes.take(VOTES_SHOWN).enumerate();
    let votes = votes.map(|(index, (txn, account, accepted))| {
        let (label, class) = match accepted.vote {
            Vote::Yes => ("yes", "mono foot acked"),
            Vote::No(_) => ("no", "mono foot mixed"),
        };
        let y = y + 39.0 + 16.0 * index as f64;
        let name = measure::fit(&format!("{txn} · {account}"), 11.5, text_width - 26.0);
        view! {
            <text class="mono foot" x=x y=y>{name}</text>
            <text class=class x=x + text_width y=y text-anchor="end">{label}</text>
        }
    });
    let votes: Vec<_> = votes.collect();
    let placeholder = votes.is_empty().then(|| {
        view! { <text class="foot" x=x y=y + 39.0>"no votes yet"</text> }
    });
    CardContent { class: "acceptor", badge, body: view! { {votes} {placeholder} }.into_any() }
}
