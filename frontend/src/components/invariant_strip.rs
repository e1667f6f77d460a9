//! The status of the invariants at the cursor: a few that matter here, or a count of violations.

use leptos::prelude::*;
use lessons::focus::{Focus, INVARIANTS_MAX};
use protocol::invariant::Invariant;

use crate::chunks::lazy_view;
use crate::components::inline_code::with_code;
use crate::playback::{Playback, Snapshot, Status, Tone};

/// The state of one invariant's chip.
#[derive(Clone, Debug, PartialEq)]
struct Chip {
    invariant: Invariant,
    status: Status,
    /// The event index and description of the verdict's violation, or else of the first one.
    violation: Option<(usize, String)>,
    /// Whether the verdict has a violation of it. Otherwise any violation is an earlier one.
    is_current: bool,
}

impl Chip {
    fn is_violated_now(&self) -> bool {
        self.status == Status::Violated && self.is_current
    }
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
/// and gray until it is checked or if its violation is an earlier one.
/// Shows those in the context's [`Focus`], and a button that reveals the rest. Beside damage or a
/// warning it shows no green chip, which would seem to deny it.
#[component]
pub fn InvariantStrip(
    /// The event log.
    #[prop(into)]
    playback: Signal<Playback>,
    /// What the diagram shows.
    snapshot: Memo<Snapshot>,
    /// Called with the cursor position that the user selects.
    #[prop(into)]
    on_seek: Callback<usize>,
) -> impl IntoView {
    let open = RwSignal::new(None::<Invariant>);
    let chips = Memo::new(move |_| {
        let (cursor, start) = snapshot.with(|shown| (shown.cursor, shown.emphasis.verdict_start));
        playback.with(|log| {
            let (all, verdict) = (log.relevant_invariants(), log.verdict_on(start..cursor));
            all.into_iter()
                .map(|(invariant, _)| {
                    let current = verdict.findings().find(|one| one.invariant == invariant);
                    let earlier = verdict.earlier().find(|one| one.invariant == invariant);
                    Chip {
                        invariant,
                        status: log.status(invariant, cursor),
                        violation: current
                            .or(earlier)
                            .map(|one| (one.violated_at, one.sentence.clone())),
                        is_current: current.is_some(),
                    }
                })
                .collect::<Vec<_>>()
        })
    });
    let featured = use_context::<Focus>().map(|focus| focus.invariants).unwrap_or_default();
    let has_trouble = Memo::new(move |_| {
        snapshot.read().emphasis.consequences.iter().any(|shown| shown.tone != Tone::Protection)
    });
    let has_stale_holder = Memo::new(move |_| snapshot.read().has_stale_holder());
    let groups = Memo::new(move |_| {
        let (mut shown, mut rest) = split(&chips.read(), &featured, has_trouble.get());
        // It holds at the authority, but seems to deny that two clients believe they hold the lease.
        let is_denial =
            |chip: &mut Chip| chip.invariant == Invariant::OneHolder && has_stale_holder.get();
        rest.extend(shown.extract_if(.., is_denial));
        (shown, rest)
    });
    let shows_all = RwSignal::new(false);
    let keys = move || {
        let (shown, rest) = groups.get();
        let rest = if shows_all.get() { rest } else { Vec::new() };
        shown.iter().chain(&rest).map(|chip| chip.invariant).collect::<Vec<_>>()
    };
    let toggle_label = move || match shows_all.get() {
        true => "Show fewer".to_owned(),
        false => {
            groups.with(|(shown, rest)| rest_label(!shown.is_empty(), rest, has_trouble.get()))
        }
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
                    class:broken=move || groups.read().1.iter().any(Chip::is_violated_now)
                    aria-expanded=move || shows_all.get().to_string()
                    on:click=move |_| shows_all.update(|shows_all| *shows_all = !*shows_all)
                >
                    {toggle_label}
                </button>
            </li>
        </ul>
    }
}

/// Splits the chips into those that are always shown, and the rest with the violations first.
fn split(chips: &[Chip], featured: &[String], has_trouble: bool) -> (Vec<Chip>, Vec<Chip>) {
    let is_relevant = |wanted: &&Invariant| chips.iter().any(|chip| chip.invariant == **wanted);
    let is_featured = |invariant: Invariant| match featured {
        [] => DEFAULTS.iter().filter(is_relevant).take(INVARIANTS_MAX).any(|one| *one == invariant),
        _ => featured.iter().any(|keyword| keyword == invariant.keyword()),
    };
    let has_trouble = has_trouble
        || chips.iter().any(|chip| matches!(chip.status, Status::Violated | Status::Blocked));
    let (mut violated, mut shown, mut rest) = (Vec::new(), Vec::new(), Vec::new());
    for chip in chips {
        let group = match chip.status {
            Status::Violated => &mut violated,
            Status::Holds | Status::Resolved if has_trouble => &mut rest,
            _ if is_featured(chip.invariant) => &mut shown,
            _ => &mut rest,
        };
        group.push(chip.clone());
    }
    violated.append(&mut rest);
    (shown, violated)
}

/// `3 invariants violated`, or `9 more invariants hold`. Never says that invariants hold beside trouble, or
/// while one is blocked or unchecked.
fn rest_label(follows_chips: bool, rest: &[Chip], has_trouble: bool) -> String {
    let counted = |n: usize| format!("{n} {}", if n == 1 { "invariant" } else { "invariants" });
    let n_violated = rest.iter().filter(|chip| chip.status == Status::Violated).count();
    let current: Vec<_> = rest.iter().filter(|chip| chip.is_violated_now()).collect();
    let earlier = match n_violated - current.len() {
        0 => String::new(),
        n => format!(", and {n} earlier"),
    };
    match current[..] {
        [] if n_violated > 0 => return counted(n_violated) + " violated earlier",
        [] => {}
        [only] => return format!("1 invariant violated (“{}”){earlier}", only.invariant.label()),
        _ => return format!("{} violated{earlier}", counted(current.len())),
    }
    let all_hold = rest.iter().all(|chip| matches!(chip.status, Status::Holds | Status::Resolved));
    let verb = match rest.len() {
        _ if has_trouble || !all_hold => "",
        1 => " holds",
        _ => " hold",
    };
    counted(rest.len()).replacen(' ', if follows_chips { " more " } else { " " }, 1) + verb
}

/// A chip's icon, the visible suffix of its label, and the suffix for screen readers.
fn chip_text(
    invariant: Invariant,
    status: Status,
    is_current: bool,
) -> (&'static str, &'static str, &'static str) {
    match status {
        Status::NotChecked => ("–", "", ": not checked yet"),
        Status::Holds => ("✓", "", ": holds"),
        Status::Blocked => ("…", ": blocked", ""),
        Status::Resolved => ("✓", ": resolved", ""),
        Status::Violated if !is_current => ("✕", ": violated earlier", ""),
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

/// What an invariant means, and its violation.
fn details(chip: Chip, on_seek: Callback<usize>) -> impl IntoView {
    view! {
        <div class="invariant-card" role="note">
            <p>{chip.invariant.explanation()}</p>
            {chip.violation.map(|(index, sentence)| view! {
                <p class="invariant-broken">{with_code(&sentence)}</p>
                <button type="button" class="invariant-go" on:click=move |_| on_seek.run(index + 1)>
                    {format!("Go to event {}", index + 1)}
                </button>
            })}
            {status_note(chip.status)}
        </div>
    }
}

#[component]
fn ChipView(
    invariant: Invariant,
    chip: Memo<Option<Chip>>,
    open: RwSignal<Option<Invariant>>,
    on_seek: Callback<usize>,
) -> impl IntoView {
    let card = move || {
        lazy_view!(panels, |chip: Memo<Option<Chip>>, on_seek: Callback<usize>| {
            let content = move || Some(details(chip.get()?, on_seek));
            content.into_any()
        })
    };
    let status = Memo::new(move |_| chip.get().map_or(Status::NotChecked, |chip| chip.status));
    let is_broken = move || chip.read().as_ref().is_some_and(Chip::is_violated_now);
    let text = move || chip_text(invariant, status.get(), is_broken());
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
                class:broken=is_broken
                class:earlier=move || status.get() == Status::Violated && !is_broken()
                class:unchecked=move || status.get() == Status::NotChecked
                class:blocked=move || status.get() == Status::Blocked
                aria-expanded=move || is_open().to_string()
                on:click=on_click
            >
                <span aria-hidden="true">{move || text().0}</span>
                {move || format!("{}{}", invariant.label(), text().1)}
                <span class="sr-only">{move || text().2}</span>
            </button>
            {move || is_open().then(card)}
        </li>
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn chips(violated: &[Invariant], is_current: bool) -> Vec<Chip> {
        let chip = |invariant: &Invariant| Chip {
            invariant: *invariant,
            status: if violated.contains(invariant) { Status::Violated } else { Status::Holds },
            violation: None,
            is_current,
        };
        Invariant::ALL.iter().map(chip).collect()
    }

    #[test]
    fn violations_become_one_link_with_no_green_chip() {
        let violated = [Invariant::NoOverdraft, Invariant::Validity];
        for (is_current, label) in
            [(true, "2 invariants violated"), (false, "2 invariants violated earlier")]
        {
            let (shown, rest) =
                split(&chips(&violated, is_current), &["agreement".to_owned()], false);
            assert_eq!(shown, []);
            assert!(rest[..2].iter().all(|chip| violated.contains(&chip.invariant)));
            assert_eq!(rest_label(false, &rest, false), label);
        }
    }

    #[test]
    fn three_invariants_are_featured_unless_the_diagram_shows_trouble() {
        let (shown, rest) = split(&chips(&[], false), &[], false);
        assert_eq!(
            (shown.len(), &*rest_label(true, &rest, false)),
            (INVARIANTS_MAX, "14 more invariants hold")
        );
        let (shown, rest) = split(&chips(&[], false), &[], true);
        assert_eq!((shown.len(), &*rest_label(false, &rest, true)), (0, "17 invariants"));
    }

    #[test]
    fn a_blocked_or_unchecked_invariant_is_not_said_to_hold() {
        for status in [Status::Blocked, Status::NotChecked] {
            let chip = Chip { status, ..chips(&[], false).remove(0) };
            assert_eq!(rest_label(true, &[chip], false), "1 more invariant");
        }
    }
}
