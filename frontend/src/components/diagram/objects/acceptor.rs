//! An acceptor: the votes that it keeps.

use leptos::prelude::*;
use protocol::ids::NodeId;
use protocol::transaction::acceptor::Acceptor;
use protocol::transaction::message::Vote;

use super::card::{Face, PAD, draw_card};
use crate::components::diagram::context::Context;
use crate::layout::frame::Frame;
use crate::layout::measure;
use crate::playback::{Object, State};

/// Draws it, anew whenever it changes.
pub(crate) fn draw(node: NodeId, context: Context, frame: Memo<Option<Frame>>) -> AnyView {
    draw_card(node, context, frame, face)
}

/// How many votes have a line of their own.
const VOTES_SHOWN: usize = 2;

fn face(acceptor: &Object, frame: Frame) -> Face {
    let badge = acceptor.condition.is_down().then_some(("down", "badge lost"));
    let (x, y) = (-frame.width / 2.0 + PAD, -frame.height / 2.0);
    let room = frame.width - 2.0 * PAD;
    // Those on the latest transaction: an older one is over.
    let latest = match &acceptor.state {
        State::Acceptor(own) => own.latest.as_ref(),
        _ => None,
    };
    let record = acceptor.record_of::<Acceptor>();
    let kept = latest.zip(record).and_then(|(txn, record)| record.transactions.get_key_value(txn));
    let votes = kept.iter().flat_map(|(txn, kept)| {
        kept.votes.iter().map(move |(account, accepted)| (txn, account, accepted))
    });
    let votes = votes.take(VOTES_SHOWN).enumerate();
    let votes = votes.map(|(nth, (txn, account, accepted))| {
        let (word, class) = match accepted.vote {
            Vote::Yes => ("yes", "mono foot acked"),
            Vote::No(_) => ("no", "mono foot mixed"),
        };
        let y = y + 39.0 + 16.0 * nth as f64;
        let name = measure::fit(&format!("{txn} · {account}"), 11.5, room - 26.0);
        view! {
            <text class="mono foot" x=x y=y>{name}</text>
            <text class=class x=x + room y=y text-anchor="end">{word}</text>
        }
    });
    let votes: Vec<_> = votes.collect();
    let nothing = votes.is_empty().then(|| {
        view! { <text class="foot" x=x y=y + 39.0>"no votes yet"</text> }
    });
    Face { class: "acceptor", badge, inside: view! { {votes} {nothing} }.into_any() }
}
