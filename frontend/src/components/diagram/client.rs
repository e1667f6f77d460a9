//! A client's card: its activity and the leases that it believes it holds.

use leptos::prelude::*;
use protocol::ids::{NodeId, ObjectKind};

use crate::components::diagram::context::Context;
use crate::layout::frame::Frame;
use crate::layout::measure::{self, TEXT};
use crate::playback::{Activity, Client, Snapshot};
use crate::wording::{clock_offset_label, span, stored_value};

/// The contents of the card.
#[derive(Clone, Debug, PartialEq)]
struct Card {
    name: String,
    /// Each token or lock count that the client believes it holds, and whether that is still true.
    chips: Vec<(String, bool)>,
    state: String,
    /// The last value read, or else the last transaction outcome received.
    memory: Option<String>,
    is_paused: bool,
    /// Whether any of the client's beliefs is stale.
    is_stale: bool,
    /// The fault that is noted below the card.
    note: Option<String>,
}

#[component]
pub(super) fn ClientNode(
    node: NodeId,
    context: Context,
    #[prop(into)] frame: Signal<Option<Frame>>,
) -> impl IntoView {
    let Context { snapshot, now_ms, layout, .. } = context;
    let is_narrow = Memo::new(move |_| layout.with(|layout| layout.is_narrow));
    let card = Memo::new(move |_| {
        let width = frame.get().map_or(136.0, |frame| frame.width);
        let now_ms = now_ms.get();
        snapshot.with(|snapshot| {
            snapshot.client(&node).map(|client| card(snapshot, client, now_ms, width))
        })
    });
    move || {
        let (card, frame) = (card.get()?, frame.get()?);
        Some(draw(card, frame, is_narrow.get()))
    }
}

fn card(snapshot: &Snapshot, client: &Client, now_ms: f64, width: f64) -> Card {
    let now = now_ms.max(0.0) as u64;
    let beliefs: Vec<(String, bool)> = client
        .beliefs
        .iter()
        .map(|belief| {
            let token = client.token_for(belief);
            let label = format!("token {token}");
            let used = measure::sans(client.node.name(), 20.0) + measure::sans(&label, TEXT) + 38.0;
            let fits = client.beliefs.len() == 1 && client.majority.is_none() && used <= width;
            let label = if fits { label } else { token.to_string() };
            (label, snapshot.is_belief_true(&client.node, belief, now))
        })
        .collect();
    let majority = client.majority.as_ref().map(|majority| {
        let lock_count = match majority.n_servers {
            1 => "lock".to_owned(),
            n_servers => format!("{} of {n_servers}", majority.n_locked),
        };
        (lock_count, snapshot.has_majority(majority, now))
    });
    let chips: Vec<_> = beliefs.iter().cloned().chain(majority.clone()).collect();
    let is_stale = chips.iter().any(|(_, is_true)| !is_true);
    let text_width = width - 20.0;
    let longest_that_fits = |texts: &[&str]| measure::first_fit(texts, text_width);
    let is_elected = client
        .beliefs
        .iter()
        .any(|belief| belief.lease.object_kind() == Some(ObjectKind::Apiserver));
    let mut state = match &client.activity {
        _ if is_stale && is_elected => "stale leader".to_owned(),
        _ if is_stale => "stale holder".to_owned(),
        _ if is_elected => "leader".to_owned(),
        _ if !beliefs.is_empty() => "holds the lease".to_owned(),
        _ if majority.is_some() => "holds the lock".to_owned(),
        Activity::Waiting { on } => {
            longest_that_fits(&[&format!("calling {}", on.name()), "waiting"])
        }
        Activity::Paused { .. } => "paused".to_owned(),
        Activity::Idle if snapshot.leases().next().is_none() => String::new(),
        // The card must not deny what the ring shows.
        Activity::Idle
            if snapshot.leases().any(|lease| lease.is_held_by(client.node.name(), now)) =>
        {
            longest_that_fits(&["assumes no lease", "unaware"])
        }
        Activity::Idle => "no lease".to_owned(),
    };
    let memory = client.reads.last().map(|read| {
        let value = read.value.map_or("–".to_owned(), |value| stored_value(&read.key, value));
        let long = format!("read {} {value}", read.key);
        longest_that_fits(&[&long, &format!("read {value}")])
    });
    let memory = memory.or_else(|| {
        let (transaction, outcome, _) = client.last_outcome.as_ref()?;
        let long = format!("{transaction}: {outcome}");
        if measure::sans(&long, TEXT) <= text_width {
            return Some(long);
        }
        if state.is_empty() {
            state = longest_that_fits(&[&format!("{transaction}:")]);
        }
        let told = format!("told: {outcome}");
        Some(longest_that_fits(&[if state.ends_with(':') { outcome } else { &told }, outcome]))
    });
    let is_paused = client.is_paused();
    // A challenge skips time by advancing a clock, so the measured pause would be misleading.
    let skips_time = snapshot.emphasis.hides_timers
        || snapshot.objects.iter().any(|object| object.host.clock_offset_ms != 0);
    let note = match &client.activity {
        Activity::Paused { since_ms } => match now.saturating_sub(*since_ms) {
            paused_ms if skips_time || paused_ms < 1_000 => Some("paused".to_owned()),
            paused_ms => Some(format!("paused {}", span(paused_ms))),
        },
        _ => (client.clock_offset_ms != 0).then(|| clock_offset_label(client.clock_offset_ms)),
    };
    Card { name: client.node.name().to_owned(), chips, state, memory, is_paused, is_stale, note }
}

/// The CSS class and text of a name. A long name gets a smaller font before it is truncated.
fn fit_name(name: &str, width: f64) -> (&'static str, String) {
    if measure::sans(name, 20.0) <= width {
        ("name", name.to_owned())
    } else {
        ("name long", measure::fit(name, 14.0, width))
    }
}

fn draw(card: Card, frame: Frame, is_narrow: bool) -> impl IntoView {
    let (half_w, half_h) = (frame.width / 2.0, frame.height / 2.0);
    let left = -half_w + 12.0;
    let mut chip_right = half_w - 10.0;
    let chips: Vec<_> = card
        .chips
        .iter()
        .map(|(token, is_true)| {
            let width = measure::sans(token, TEXT) + 12.0;
            chip_right -= width;
            let x = chip_right;
            chip_right -= 4.0;
            let class = if *is_true { "chip holds" } else { "chip stale" };
            view! {
                <g class=class style=format!("transform:translate({x:.1}px,{:.1}px)", -half_h + 11.0)>
                    <rect width=width height="22" rx="5" />
                    <text x=width / 2.0 y="16" text-anchor="middle">{token.clone()}</text>
                </g>
            }
        })
        .collect();
    let (name_class, name) = fit_name(&card.name, (chip_right - left).max(16.0));
    // In the narrow layout, messages attach on the left, so the note is right-aligned.
    let (note_x, anchor) = if is_narrow { (half_w - 2.0, "end") } else { (0.0, "middle") };
    let memory_y = -half_h + if card.state.is_empty() { 52.0 } else { 71.0 };
    view! {
        <g class="client" class:paused=card.is_paused class:wrong=card.is_stale>
            <rect class="halo" x=-half_w - 4.0 y=-half_h - 4.0 width=frame.width + 8.0 height=frame.height + 8.0 rx="15" />
            <rect class="box" x=-half_w y=-half_h width=frame.width height=frame.height rx="12" />
            {card.is_paused.then(|| view! {
                <rect class="veil" x=-half_w y=-half_h width=frame.width height=frame.height rx="12" fill="url(#hatch)" />
            })}
            <text class=name_class x=left y=-half_h + 29.0>{name}</text>
            {chips}
            <text class="detail state" x=left y=-half_h + 52.0>{card.state}</text>
            {card.memory.map(|memory| view! {
                <text class="detail" x=left y=memory_y>{memory}</text>
            })}
            {card.note.map(|note| view! {
                <text class="note fault" x=note_x y=half_h + 17.0 text-anchor=anchor>{note}</text>
            })}
        </g>
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::test_logs::lesson;

    #[test]
    fn a_leader_shows_the_token_that_it_sends() {
        for (variant, expected) in [("transitions", "token 1"), ("kept", "token 3")] {
            let log = lesson("two-leaders", variant);
            let snapshot = log.snapshot_at(log.len());
            let b = snapshot.clients.iter().find(|client| client.node.name() == "B").unwrap();
            assert_eq!(card(&snapshot, b, 0.0, 200.0).chips[0].0, expected);
        }
    }

    #[test]
    fn a_name_shrinks_before_it_is_truncated() {
        assert_eq!(fit_name("A", 74.0), ("name", "A".to_owned()));
        assert_eq!(fit_name("program", 74.0), ("name long", "program".to_owned()));
        assert!(fit_name("payments-worker-7", 74.0).1.ends_with('…'));
    }
}
