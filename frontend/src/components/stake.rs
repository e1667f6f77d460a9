//! What is at stake beside a diagram's caption: one invariant, or the total of the money. "Why?" opens
//! everything else.

use std::cmp::Reverse;

use frontend_core::playback::{Money, Playback, Snapshot, Status, Tone};
use frontend_core::wording::{dollars, lost_or_created, signed_dollars};
use leptos::prelude::*;
use lessons::focus::Focus;
use protocol::ids::ObjectKind;
use protocol::invariant::Invariant;

use crate::chunks::lazy_view;
use crate::components::keys::Dialog;

mod why;

/// The invariants to feature when no lesson names any, most important first.
const DEFAULTS: [Invariant; 8] = [
    Invariant::Agreement,
    Invariant::NoLostUpdate,
    Invariant::NoOlderEffect,
    Invariant::NobodyStuck,
    Invariant::MoneyConserved,
    Invariant::OneHolder,
    Invariant::OneOperationPerNumber,
    Invariant::TokensRise,
];

/// What the "Why?" dialog can do on its page.
#[derive(Clone, Copy)]
pub struct Why {
    /// Moves the cursor.
    pub(crate) on_seek: Callback<usize>,
    /// Opens the source code behind the event at the cursor.
    pub(crate) on_source: Callback<()>,
    /// Renders the sections of the papers that a lesson follows.
    pub(crate) sources: Option<Callback<(), AnyView>>,
}

/// One invariant at the cursor.
#[derive(Clone, Debug, PartialEq)]
struct Standing {
    invariant: Invariant,
    status: Status,
    /// The event index and description of the verdict's violation, or else of the first one.
    violation: Option<(usize, String)>,
    /// Whether the verdict has a violation of it. Otherwise any violation is an earlier one.
    is_current: bool,
}

impl Standing {
    /// Its color, and its name with its status.
    fn line(&self) -> (Tone, String) {
        let (tone, icon, status) = match self.status {
            Status::NotChecked => (Tone::Plain, "", "not checked yet"),
            Status::Holds => return (Tone::Protection, format!("✓ {}", self.invariant.label())),
            Status::Blocked => (Tone::Warning, "", "blocked"),
            Status::Resolved => (Tone::Protection, "✓ ", "resolved"),
            Status::Violated if let Some(damage) = damage_name(self.invariant) => {
                return match self.is_current {
                    true => (Tone::Harm, format!("✕ {damage}")),
                    false => (Tone::Earlier, format!("{damage} earlier")),
                };
            }
            Status::Violated if !self.is_current => (Tone::Earlier, "", "violated earlier"),
            Status::Violated if self.invariant == Invariant::NobodyStuck => {
                (Tone::Harm, "✕ ", "blocked")
            }
            Status::Violated => (Tone::Harm, "✕ ", "violated"),
        };
        (tone, format!("{icon}{}: {status}", self.invariant.label()))
    }
}

/// What an invariant forbids, if its label is a negative: "no lost updates: violated" is hard to read.
fn damage_name(invariant: Invariant) -> Option<&'static str> {
    match invariant {
        Invariant::NoLostUpdate => Some("lost update"),
        Invariant::NoOlderEffect => Some("stale write"),
        Invariant::OneEffectPerWriteId => Some("duplicate write"),
        Invariant::OneEffectPerOpId => Some("duplicate operation"),
        Invariant::NothingLeftPrepared => Some("orphaned reservation"),
        Invariant::NoOverdraft => Some("overdraft"),
        _ => None,
    }
}

/// Shows the stake. The invariants of the context's [`Focus`] come first.
#[component]
pub fn Stake(
    #[prop(into)] playback: Signal<Playback>,
    /// What the diagram shows.
    snapshot: Memo<Snapshot>,
    /// Adds the "Why?" button.
    #[prop(optional)]
    why: Option<Why>,
    /// More buttons.
    #[prop(optional)]
    children: Option<Children>,
) -> impl IntoView {
    let keywords = use_context::<Focus>().map(|focus| focus.invariants).unwrap_or_default();
    let featured = keywords
        .iter()
        .filter_map(|keyword| Invariant::ALL.iter().find(|it| it.keyword() == keyword));
    let featured = StoredValue::new(if keywords.is_empty() {
        DEFAULTS.to_vec()
    } else {
        featured.copied().collect()
    });
    let standings =
        Memo::new(move |_| standings(&playback.read(), &snapshot.read(), &featured.read_value()));
    let line =
        Memo::new(move |_| stake(&standings.read(), &snapshot.read(), &featured.read_value()));
    let open = RwSignal::new(false);
    let why = why.map(|why| {
        let is_empty = move || {
            snapshot.with(|it| it.cursor == 0 || it.objects.is_empty() && why.sources.is_none())
        };
        let content = move || {
            lazy_view!(panels, |playback: Signal<Playback>, snapshot: Memo<Snapshot>, standings: Memo<Vec<Standing>>, why: Why, open: RwSignal<bool>| {
                why::content(playback, snapshot, standings, why, open)
            })
        };
        view! {
            <button class="link-button" type="button" aria-haspopup="dialog" hidden=is_empty on:click=move |_| open.set(true)>"Why?"</button>
            <Dialog title="Why?" open>{move || open.get().then(content)}</Dialog>
        }
    });
    // A new element for each change of color, so that it appears after the event has landed.
    let tones =
        move || line.read().as_ref().map(|(tone, _)| tone.class()).into_iter().collect::<Vec<_>>();
    view! {
        <div class="stakes">
            <For each=tones key=|tone| *tone let:tone>
                <p class="stake" data-testid="stake" data-tone=tone>{move || line.get().map(|(_, text)| text)}</p>
            </For>
            <div class="stake-buttons">{why} {children.map(|children| children())}</div>
        </div>
    }
}

/// The invariants that apply to the log: those that are violated, latest first, then the featured ones.
fn standings(log: &Playback, snapshot: &Snapshot, featured: &[Invariant]) -> Vec<Standing> {
    let verdict = log.verdict_on(snapshot.emphasis.verdict_start..snapshot.cursor);
    let standing = |(invariant, _): (Invariant, usize)| {
        let current = verdict.findings().find(|one| one.invariant == invariant);
        let earlier = verdict.earlier().find(|one| one.invariant == invariant);
        Standing {
            invariant,
            status: log.status(invariant, snapshot.cursor),
            violation: current.or(earlier).map(|one| (one.violated_at, one.sentence.clone())),
            is_current: current.is_some(),
        }
    };
    let mut all: Vec<_> = log.relevant_invariants().into_iter().map(standing).collect();
    if snapshot.emphasis.hides_tokens {
        all.retain(|it| {
            !matches!(it.invariant, Invariant::TokensRise | Invariant::EffectsInTokenOrder)
        });
    }
    // These invariants compare tokens, so without any they hold even after a stale holder's write.
    let has_tokens = snapshot
        .objects
        .iter()
        .any(|object| matches!(object.kind, ObjectKind::Lease | ObjectKind::Apiserver));
    all.retain(|it| {
        has_tokens
            || it.status == Status::Violated
            || !matches!(it.invariant, Invariant::NoOlderEffect | Invariant::EffectsInTokenOrder)
    });
    all.sort_by_key(|it| {
        let is_violated = it.status == Status::Violated;
        let place = featured.iter().position(|other| *other == it.invariant);
        let current = it.violation.as_ref().filter(|_| is_violated && it.is_current);
        (Reverse(current.map(|(index, _)| *index)), !is_violated, place.unwrap_or(usize::MAX))
    });
    all
}

/// The worst news, or else what the lesson is about. Beside damage or a warning it names no invariant
/// that holds, which would seem to deny them.
fn stake(
    standings: &[Standing],
    snapshot: &Snapshot,
    featured: &[Invariant],
) -> Option<(Tone, String)> {
    let money = snapshot.money().map(|money| money_line(&money));
    let is_featured = |standing: &&Standing| featured.contains(&standing.invariant);
    let worst = |tone: Tone| {
        let own = money.clone().filter(|(other, _)| *other == tone);
        let shown = standings.iter().filter(|it| it.status == Status::Violated || is_featured(it));
        own.or_else(|| shown.map(Standing::line).find(|(other, _)| *other == tone))
    };
    let total = || money.clone().filter(|_| featured.contains(&Invariant::MoneyConserved));
    let holding = || {
        let has_trouble = snapshot.emphasis.shown().any(|shown| shown.tone != Tone::Protection)
            || standings.iter().any(|standing| standing.status == Status::Blocked);
        // Mutual exclusion holds at the authority, but seems to deny that two clients believe they hold.
        let is_denial =
            |it: &&Standing| it.invariant == Invariant::OneHolder && snapshot.has_stale_holder();
        let shown =
            standings.iter().filter(is_featured).filter(|it| !has_trouble && !is_denial(it));
        shown.map(Standing::line).find(|(tone, _)| *tone == Tone::Protection)
    };
    [Tone::Harm, Tone::Warning, Tone::Earlier]
        .into_iter()
        .find_map(worst)
        .or_else(total)
        .or_else(holding)
}

/// An unchanged total gets no praise, because a double payment conserves money too.
fn money_line(money: &Money) -> (Tone, String) {
    let (total, surplus) = (format!("Total {}", dollars(money.total())), money.surplus());
    let (amount, verb) = (dollars(surplus.abs()), lost_or_created(surplus));
    match (surplus, money.pending) {
        (0, 0) => (Tone::Plain, total),
        (0, pending) => {
            (Tone::Warning, format!("{total}, and {} not yet applied", signed_dollars(pending)))
        }
        _ if money.total() == money.opening_total => {
            (Tone::Harm, format!("✕ {total}: {amount} will be {verb}"))
        }
        _ if money.is_earlier => (Tone::Earlier, format!("{total}: {amount} was {verb} earlier")),
        _ => (Tone::Harm, format!("✕ {total}: {amount} {verb}")),
    }
}
