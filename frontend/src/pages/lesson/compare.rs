//! The dialog that compares two variants of a lesson side by side. A step with the same outcomes on
//! both sides collapses to one line.

use std::ops::Range;
use std::sync::Arc;

use frontend_core::narration;
use frontend_core::session::machine::{Intent, Role, Runtime};
use frontend_core::session::outline::{Page, Part};
use frontend_core::session::record::Record;
use leptos::prelude::*;
use lessons::lesson::{Lesson, StepFocus};
use protocol::trace::TraceKind;

use super::paper::variant_title;
use crate::chunks::lazy_view;
use crate::components::diagram::Diagram;
use crate::components::icon::Icon;
use crate::components::inline_code::with_code;
use crate::components::keys::Dialog;
use crate::components::picture;
use crate::components::stake::Stake;
use crate::session::staging::{Staged, staged};
use crate::session::{LabError, Mode, Session};

/// Whether the dialog is open, as a context.
#[derive(Clone, Copy)]
pub(super) struct CompareOpen(pub(super) RwSignal<bool>);

/// Whether the takeaways are open after two parts that can be compared. Does not subscribe.
fn is_after_both_parts(session: Session) -> bool {
    untrack(|| session.page() == Page::Takeaways && session.part() == Some(Part::Two))
        && session.outline().is_some_and(|outline| outline.has_compare)
}

/// Opens the dialog from the takeaways.
pub(super) fn compare_button(session: Session) -> Option<AnyView> {
    let CompareOpen(open) = use_context().filter(|_| is_after_both_parts(session))?;
    let button = view! {
        <div class="actions">
            <button class="button" type="button" on:click=move |_| open.set(true)>
                <Icon name="compare" />
                "Compare both runs side by side"
            </button>
        </div>
    };
    Some(button.into_any())
}

/// The comparison dialog. The second run starts when the dialog opens.
#[component]
pub(super) fn CompareDialog(
    session: Session,
    lesson: Arc<Lesson>,
    /// The lesson before its goals were merged.
    published: Lesson,
    open: RwSignal<bool>,
) -> impl IntoView {
    let content = move || {
        let lesson = Arc::clone(&lesson);
        if is_after_both_parts(session) {
            provide_context(Arc::clone(&lesson));
            return lazy_view!(panels, |session: Session, lesson: Arc<Lesson>| {
                both_parts(session, lesson)
            });
        }
        provide_context(published.clone());
        lazy_view!(panels, |session: Session, lesson: Arc<Lesson>| steps_so_far(session, lesson))
    };
    view! {
        <Dialog title="Compare" open=open wide=true>
            {move || open.get().then(&content)}
        </Dialog>
    }
}

/// Compares Part 2 with the learner's own run of Part 1. If this page does not have that run, it
/// is simulated.
fn both_parts(session: Session, lesson: Arc<Lesson>) -> AnyView {
    let Some(outline) = session.outline() else { return ().into_any() };
    let first = Session::new(Role::Learner, (*session.script()).clone());
    match session.part_one_log() {
        Some((log, mode)) => {
            first.playback.set(log);
            first.mode.set(mode);
        }
        None => first.open(Record::after("", outline.n_first), Runtime::Simulator, Intent::Look),
    }
    let shared = session.step_ids().into_iter().take(outline.n_shared).collect();
    let conclusion = use_context::<Arc<Lesson>>().and_then(|lesson| lesson.comparison.clone());
    let conclusion = move || {
        let is_as_scripted = [first, session].iter().all(|run| run.divergence.read().is_none());
        let text = conclusion.as_ref().filter(|_| is_as_scripted)?;
        Some(view! { <p class="compare-lead">{with_code(text)}</p> })
    };
    view! {
        {conclusion}
        {comparison([first, session], first, shared, lesson)}
    }
    .into_any()
}

/// Runs another variant in a separate lab, for as many steps as the current one has run. A goal
/// has no counterpart there, so a variant with goals is compared as scripted, in the simulator.
fn steps_so_far(session: Session, lesson: Arc<Lesson>) -> AnyView {
    let Ok(script) = lesson.parse_script() else { return ().into_any() };
    let length = |step| session.goal(step).map_or(1, |goal| goal.steps.len());
    let up_to: usize = (1..=session.n_run.get_untracked()).map(length).sum();
    if up_to == 0 {
        let text = "Run at least one step first. Compare then replays it in another variant.";
        return view! { <p class="compare-note">{text}</p> }.into_any();
    }
    let current = session.variant.get_untracked();
    let part_two = session.outline().map(|outline| outline.variant(Part::Two).to_owned());
    let variants = lesson.variants.iter().map(|variant| variant.id.clone());
    let variant = part_two.into_iter().chain(variants).find(|id| *id != current);
    let run = |variant: &str, runtime| {
        let run = Session::new(Role::Learner, script.clone());
        run.open(Record::after(variant, up_to), runtime, Intent::Run);
        run
    };
    let has_goals = (1..=session.n_steps()).any(|step| session.goal(step).is_some());
    let own = if has_goals { run(&current, Runtime::Simulator) } else { session };
    let other = run(&variant.unwrap_or_default(), session.runtime());
    comparison([own, other], other, Vec::new(), lesson)
}

/// Shows two runs, once they have finished. `other` is the one that the page does not otherwise
/// show, and the steps in `skipped` are left out.
fn comparison(
    runs: [Session; 2],
    other: Session,
    skipped: Vec<String>,
    lesson: Arc<Lesson>,
) -> AnyView {
    let outcomes = Memo::new(move |_| {
        let is_ready = runs.iter().all(|run| !run.stepping.get() && run.n_run.get() > 0);
        is_ready.then(|| runs.map(|run| outcomes_by_step(run, &skipped)))
    });
    let scripted =
        use_context::<Arc<Lesson>>().map(|lesson| lesson.focus.clone()).unwrap_or_default();
    let key_steps = Memo::new(move |_| Some(key_steps(runs, &outcomes.get()?, &scripted)));
    let note = move || match other.lab_error.get() {
        Some(LabError::Failed(problem) | LabError::Unavailable(problem)) => {
            format!("The other run stopped. {problem}")
        }
        _ if outcomes.read().is_none() => "Running the other variant…".to_owned(),
        _ => "Differences are highlighted in the list below.".to_owned(),
    };
    let title = |run: Session| variant_title(&lesson, &run.variant.get_untracked());
    let sides = [0, 1].map(|index| {
        side(runs[index], &lesson, Signal::derive(move || key_steps.get()?[index].clone()))
    });
    let headings = runs.map(|run| view! { <p>{title(run)}</p> });
    view! {
        <div class="compare">{Vec::from(sides)}</div>
        <p class="soft compare-note" role="status">{note}</p>
        <div class="compare-heads">{Vec::from(headings)}</div>
        <ol class="compare-steps">
            {move || outcomes.get().map(|[left, right]| step_rows(&left, &right, &lesson))}
        </ol>
    }
    .into_any()
}

/// One run's diagram and stake after `key_step`, or at its end if it has no such step.
fn side(session: Session, lesson: &Lesson, key_step: Signal<Option<String>>) -> AnyView {
    let step = Memo::new(move |_| {
        let id = key_step.get();
        let index = session.step_ids().iter().position(|step_id| Some(step_id) == id.as_ref());
        index.map_or_else(|| session.n_run.get(), |index| index + 1)
    });
    let end = Memo::new(move |_| session.pause_position_of_step(step.get()));
    let Staged { snapshot, caption, .. } = staged(session, step.into(), end.into());
    let id = session.variant.get_untracked();
    let variant = lesson.variants.iter().find(|variant| variant.id == id);
    let titles: Vec<_> =
        lesson.steps.iter().map(|step| (step.id.clone(), step.title.clone())).collect();
    // The two sides can show different steps.
    let step_title = move || {
        let id = session.step_ids().into_iter().nth(step.get().checked_sub(1)?)?;
        titles.iter().find(|(other, _)| *other == id).map(|(_, title)| format!("Step: {title}"))
    };
    view! {
        <section class="compare-side" aria-label=variant.map(|variant| variant.title.clone())>
            <header>
                <h3>{variant_title(lesson, &id)}</h3>
                <span class="compare-step">{step_title}</span>
                <span class="eyebrow">{move || origin(session)}</span>
            </header>
            <Diagram playback=session.playback snapshot caption picture=picture::plain()>
                <Stake playback=session.playback snapshot />
            </Diagram>
        </section>
    }
    .into_any()
}

/// Where a side's events came from.
fn origin(session: Session) -> &'static str {
    match session.mode.get() {
        Mode::Ready | Mode::Starting => "",
        Mode::Preview | Mode::Simulated => "Simulated",
        Mode::Recorded | Mode::Live(_) => "Recorded",
    }
}

/// A step's ID, and a sentence for each of its responses and crashes.
type StepOutcomes = (String, Vec<String>);

/// A row for each step that has run on either side, in lesson order.
fn step_rows(left: &[StepOutcomes], right: &[StepOutcomes], lesson: &Lesson) -> Vec<AnyView> {
    let find_step = |side: &[StepOutcomes], id: &str| {
        side.iter().find(|(step_id, _)| step_id == id).map(|(_, outcomes)| outcomes.clone())
    };
    let rows = lesson.steps.iter().filter_map(|step| {
        let both = (find_step(left, &step.id), find_step(right, &step.id));
        (both.0.is_some() || both.1.is_some()).then_some((&step.title, both))
    });
    rows.map(|(title, (left, right))| {
        if left == right {
            return view! { <li data-same="">{title.clone()} <span>"same responses to clients"</span></li> }
                .into_any();
        }
        let column = |own: &Option<Vec<String>>, other: &Option<Vec<String>>| match own {
            None => {
                view! { <p class="soft">"This step did not run in this variant."</p> }.into_any()
            }
            Some(own) => {
                let lines = own.iter().enumerate().map(|(nth, text)| {
                    let is_same = other.as_ref().and_then(|other| other.get(nth)) == Some(text);
                    view! { <li data-same=is_same.then_some("")>{with_code(text)}</li> }
                });
                view! { <ul>{lines.collect_view()}</ul> }.into_any()
            }
        };
        view! {
            <li>
                <h4>{title.clone()}</h4>
                <div>{column(&left, &right)} {column(&right, &left)}</div>
            </li>
        }
        .into_any()
    })
    .collect()
}

/// The ID of the step that each diagram shows: the run's last damage. A run without damage shows its
/// last rejection that prevented the other's damage, or else the last step up to that damage that both have.
/// Without any damage, both show the first step whose outcomes differ.
fn key_steps(
    runs: [Session; 2],
    outcomes: &[Vec<StepOutcomes>; 2],
    scripted: &[StepFocus],
) -> [Option<String>; 2] {
    let damaged = [0, 1].map(|side| {
        let found = outcomes[side].iter().rfind(|(id, _)| has_damage(runs[side], id, scripted));
        found.map(|(id, _)| id.clone())
    });
    let find = |side: usize, id: &String| outcomes[side].iter().find(|(other, _)| other == id);
    let differs = |step: &&StepOutcomes| find(1, &step.0).is_some_and(|other| other != *step);
    let first_difference = outcomes[0].iter().find(differs).map(|(id, _)| id.clone());
    [0, 1].map(|side| {
        let counterpart = damaged[1 - side].as_ref().and_then(|damaged| {
            let later_first = outcomes[1 - side].iter().rev().skip_while(|(id, _)| id != damaged);
            let shared = later_first.filter_map(|step| Some((step, find(side, &step.0)?)));
            let has_prevented = |(other, own): &(&StepOutcomes, &StepOutcomes)| {
                other != own && has_rejection(runs[side], &own.0)
            };
            let (_, (id, _)) = shared.clone().find(has_prevented).or(shared.clone().next())?;
            Some(id.clone())
        });
        damaged[side].clone().or(counterpart).or_else(|| first_difference.clone())
    })
}

fn events_of(session: Session, id: &str) -> Range<usize> {
    let index = session.step_ids().iter().position(|step| step == id);
    index.map_or(0..0, |index| session.end_of_step(index)..session.end_of_step(index + 1))
}

fn has_rejection(session: Session, id: &str) -> bool {
    let events = events_of(session, id);
    session.playback.read().slice(events).any(|event| event.kind.rejection().is_some())
}

fn has_damage(session: Session, id: &str, scripted: &[StepFocus]) -> bool {
    let events = events_of(session, id);
    let variant = session.variant.get();
    scripted
        .iter()
        .any(|step| step.variant == variant && step.step == id && !step.damage.is_empty())
        || session.playback.read().violations_in(events).next().is_some()
}

/// The outcomes of each step that has run. Timestamps are omitted so that runs can be compared.
fn outcomes_by_step(session: Session, skipped: &[String]) -> Vec<StepOutcomes> {
    let is_outcome = |kind: &TraceKind| {
        matches!(
            kind,
            TraceKind::ReplyReceived { .. }
                | TraceKind::ReplyFailed { .. }
                | TraceKind::ReplyDropped { .. }
                | TraceKind::Crashed { .. }
        )
    };
    let steps =
        with_context(|it: &Arc<Lesson>| it.focus_of(&session.variant.read())).unwrap_or_default();
    let ids = session.step_ids().into_iter().take(session.n_run.get());
    ids.enumerate()
        .filter(|(_, id)| !skipped.contains(id))
        .map(|(index, id)| {
            let (start, end) = (session.end_of_step(index), session.end_of_step(index + 1));
            let outcomes = session.playback.with(|log| {
                let mut names = log.names().clone();
                names.set_story(steps.get(index).map_or(&[], |step| &step.names));
                let events = (start..end).filter_map(|index| log.event(index));
                events
                    .filter(|event| is_outcome(&event.kind))
                    .map(|event| narration::sentence_with_code(event, &names))
                    .collect()
            });
            (id, outcomes)
        })
        .collect()
}

#[cfg(test)]
mod tests {
    use frontend_core::session::outline::{Outline, Part};
    use frontend_core::test_logs::{COURSE, lesson as play_lesson};

    /// Two red diagrams would otherwise suggest that Part 2 changed nothing.
    #[test]
    fn compare_has_a_conclusion_if_both_parts_end_in_damage() {
        for lesson in &COURSE.lessons {
            let (slug, script) = (&lesson.entry.slug, lesson.parse_script().unwrap());
            let outline = Outline::of(lesson, &script);
            let has_damage = |variant: &str| {
                !play_lesson(slug, variant).violations().is_empty()
                    || lesson
                        .focus
                        .iter()
                        .any(|step| step.variant == variant && !step.damage.is_empty())
            };
            let needs_one = outline.is_some_and(|outline| {
                outline.has_compare
                    && [Part::One, Part::Two].iter().all(|part| has_damage(outline.variant(*part)))
            });
            assert!(lesson.comparison.is_some() || !needs_one, "{slug}");
        }
    }
}
