//! The status of the invariants at the cursor: a few that matter here, and any that is violated.

use leptos::prelude::*;
use lessons::focus::{Focus, INVARIANTS_MAX};
use protocol::ids::ObjectKind;
use protocol::invariant::Invariant;

use crate::components::inline_code::with_code;
use crate::playback::{Playback, Status};

/// The state of one invariant's chip.
#[derive(Clone, Debug, PartialEq)]
struct Chip {
    invariant: Invariant,
    status: Status,
    /// The event index and description of the first violation.
    violation: Option<(usize, String)>,
}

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

/// A chip per invariant: green if it holds, red if it is violated, amber while it is blocked,
/// and gray until it is checked.
/// Shows the violated ones and those in the context's [`Focus`]. A button reveals the rest.
#[component]
pub fn InvariantStrip(
    /// The event log.
    #[prop(into)]
    playback: Signal<Playback>,
    /// The number of events played so far.
    #[prop(into)]
    cursor: Signal<usize>,
    /// Called with the cursor position that the user selects.
    #[prop(into)]
    on_seek: Callback<usize>,
) -> impl IntoView {
    let open = RwSignal::new(None::<Invariant>);
    let chips = Memo::new(move |_| {
        let cursor = cursor.get();
        playback.with(|log| {
            let all = log.relevant_invariants().into_iter();
            all.map(|(invariant, _)| Chip {
                invariant,
                status: log.status(invariant, cursor),
                violation: first_violation(log, invariant, cursor),
            })
            .collect::<Vec<_>>()
        })
    });
    let featured = use_context::<Focus>().map(|focus| focus.invariants).unwrap_or_default();
    let groups = Memo::new(move |_| chips.with(|chips| split(chips, &featured)));
    let unchecked = Memo::new(move |_| playback.with(|log| unchecked_note(log.unchecked_kinds())));
    let shows_all = RwSignal::new(false);
    let keys = move || {
        let (shown, rest) = groups.get();
        let rest = if shows_all.get() { rest } else { Vec::new() };
        shown.iter().chain(&rest).map(|chip| chip.invariant).collect::<Vec<_>>()
    };
    let toggle_label = move || match shows_all.get() {
        true => "Show fewer".to_owned(),
        false => groups.with(|(shown, rest)| rest_label(!shown.is_empty(), rest)),
    };
    view! {
        <ul class="invariants" aria-label="Invariants">
            <For each=keys key=|invariant| *invariant let:invariant>
                {
                    let chip = Memo::new(move |_| {
                        chips.with(|chips| chips.iter().find(|chip| chip.invariant == invariant).cloned())
                    });
                    view! { <ChipView invariant chip open on_seek /> }
                }
            </For>
            <li hidden=move || groups.with(|(_, rest)| rest.is_empty())>
                <button
                    type="button"
                    class="invariants-more"
                    aria-expanded=move || shows_all.get().to_string()
                    on:click=move |_| shows_all.update(|shows_all| *shows_all = !*shows_all)
                >
                    {toggle_label}
                </button>
            </li>
            {move || unchecked.get().map(|text| view! { <li class="invariants-unchecked">{text}</li> })}
        </ul>
    }
}

/// Splits the chips into those that are always shown, violations first, and the rest.
fn split(chips: &[Chip], featured: &[String]) -> (Vec<Chip>, Vec<Chip>) {
    let is_relevant = |wanted: &&Invariant| chips.iter().any(|chip| chip.invariant == **wanted);
    let is_featured = |invariant: Invariant| match featured {
        [] => DEFAULTS.iter().filter(is_relevant).take(INVARIANTS_MAX).any(|one| *one == invariant),
        _ => featured.iter().any(|keyword| keyword == invariant.keyword()),
    };
    let (mut violated, mut shown, mut rest) = (Vec::new(), Vec::new(), Vec::new());
    for chip in chips {
        let group = match chip.status {
            Status::Violated => &mut violated,
            _ if is_featured(chip.invariant) => &mut shown,
            _ => &mut rest,
        };
        group.push(chip.clone());
    }
    violated.append(&mut shown);
    (violated, rest)
}

fn unchecked_note(kinds: &[ObjectKind]) -> Option<String> {
    let subject = match kinds {
        [] => return None,
        [ObjectKind::Server] => "Redlock",
        [_] => "leader election",
        _ => "Redlock or leader election",
    };
    Some(format!("Mutual exclusion is not checked for {subject}."))
}

/// `9 more hold`. Does not claim that a blocked or unchecked invariant holds.
fn rest_label(follows_chips: bool, rest: &[Chip]) -> String {
    let all_hold = rest.iter().all(|chip| matches!(chip.status, Status::Holds | Status::Resolved));
    let (noun, verb) =
        if rest.len() == 1 { ("invariant", " holds") } else { ("invariants", " hold") };
    let noun = if follows_chips { "more" } else { noun };
    format!("{} {noun}{}", rest.len(), if all_hold { verb } else { "" })
}

fn first_violation(log: &Playback, invariant: Invariant, cursor: usize) -> Option<(usize, String)> {
    let (index, violation) = log.violations_before(invariant, cursor).next()?;
    Some((index, violation.sentence.clone()))
}

/// A chip's icon, the visible suffix of its label, and the suffix for screen readers.
fn chip_text(invariant: Invariant, status: Status) -> (&'static str, &'static str, &'static str) {
    match status {
        Status::NotChecked => ("–", "", ": not checked yet"),
        Status::Holds => ("✓", "", ": holds"),
        Status::Blocked => ("…", ": blocked", ""),
        Status::Resolved => ("✓", ": resolved", ""),
        Status::Violated if invariant == Invariant::NobodyStuck => ("✕", ": blocked", ", violated"),
        Status::Violated => ("✕", ": violated", ""),
    }
}

fn status_note(status: Status) -> Option<impl IntoView> {
    let (class, text) = match status {
        Status::NotChecked => ("soft", "Not checked yet: no event so far applies to it."),
        Status::Holds => ("invariant-holds", "This invariant holds so far."),
        Status::Blocked => ("invariant-blocked", "Blocked: at least one participant is in doubt."),
        Status::Resolved => ("invariant-holds", "Resolved: no participant is in doubt now."),
        Status::Violated => return None,
    };
    Some(view! { <p class=class>{text}</p> })
}

#[component]
fn ChipView(
    invariant: Invariant,
    chip: Memo<Option<Chip>>,
    open: RwSignal<Option<Invariant>>,
    on_seek: Callback<usize>,
) -> impl IntoView {
    let violation = move || chip.get().and_then(|chip| chip.violation);
    let status = Memo::new(move |_| chip.get().map_or(Status::NotChecked, |chip| chip.status));
    let text = move || chip_text(invariant, status.get());
    let is_open = move || open.get() == Some(invariant);
    let on_click = move |_| {
        open.update(|open| *open = if *open == Some(invariant) { None } else { Some(invariant) });
    };
    let on_key = move |event: leptos::ev::KeyboardEvent| {
        if event.key() == "Escape" && is_open() {
            event.stop_propagation();
            open.set(None);
        }
    };
    view! {
        <li class="invariant-item" on:keydown=on_key>
            <button
                type="button"
                class="invariant"
                class:broken=move || status.get() == Status::Violated
                class:unchecked=move || status.get() == Status::NotChecked
                class:blocked=move || status.get() == Status::Blocked
                aria-expanded=move || is_open().to_string()
                on:click=on_click
            >
                <span aria-hidden="true">{move || text().0}</span>
                {move || format!("{}{}", invariant.label(), text().1)}
                <span class="sr-only">{move || text().2}</span>
            </button>
            <Show when=is_open>
                <div class="invariant-card" role="note">
                    <p>{invariant.explanation()}</p>
                    {move || violation().map(|(index, sentence)| view! {
                        <p class="invariant-broken">{with_code(&sentence)}</p>
                        <button type="button" class="invariant-go" on:click=move |_| on_seek.run(index + 1)>
                            {format!("Go to event {}", index + 1)}
                        </button>
                    })}
                    {move || status_note(status.get())}
                </div>
            </Show>
        </li>
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn chips(violated: &[Invariant]) -> Vec<Chip> {
        let chip = |invariant: &Invariant| Chip {
            invariant: *invariant,
            status: if violated.contains(invariant) { Status::Violated } else { Status::Holds },
            violation: None,
        };
        Invariant::ALL.iter().map(chip).collect()
    }

    #[test]
    fn violations_come_before_the_featured_invariants() {
        let (shown, rest) = split(&chips(&[Invariant::NoOverdraft]), &["agreement".to_owned()]);
        let shown: Vec<_> = shown.iter().map(|chip| chip.invariant).collect();
        assert_eq!(shown, [Invariant::NoOverdraft, Invariant::Agreement]);
        assert_eq!(rest_label(true, &rest), "15 more hold");
    }

    #[test]
    fn three_invariants_are_featured_by_default() {
        assert_eq!(split(&chips(&[]), &[]).0.len(), INVARIANTS_MAX);
    }

    #[test]
    fn a_blocked_or_unchecked_invariant_is_not_said_to_hold() {
        for status in [Status::Blocked, Status::NotChecked] {
            let chip = Chip { invariant: Invariant::NobodyStuck, status, violation: None };
            assert_eq!(rest_label(true, &[chip]), "1 more");
        }
    }
}
