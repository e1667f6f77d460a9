//! Describes a session for the stage. In a goal, only the game offers controls.

use frontend_core::goal::{Board, Choice, Standing};
use frontend_core::job;
use frontend_core::playback::{Snapshot, Tone};
use frontend_core::session::controls;
use frontend_core::stage::{Control, Report, Scene};
use leptos::prelude::*;
use lessons::lesson::Lesson;
use protocol::ids::NodeId;
use std::sync::Arc;

use super::listings::listings;
use crate::components::stage::Stage;
use crate::room::context::InRoom;
use crate::session::Session;
use crate::session::staging::{Staged, staged};

#[derive(Clone, PartialEq)]
enum Press {
    Move(Choice),
    /// A script command for a held message.
    Delivery(String),
    /// A script command for the node on a card.
    Card(NodeId, String),
    Job(job::Press),
    TryAgain,
    PlayAgain,
}

#[derive(Clone, Copy)]
pub(crate) struct SessionStage {
    pub(crate) stage: Stage,
    pub(super) staged: Staged,
    /// The lab's latest state, to which the controls apply wherever the cursor is.
    pub(super) newest: Memo<Snapshot>,
    /// The nodes whose menu is open.
    pub(super) selected: RwSignal<Vec<NodeId>>,
}

impl SessionStage {
    /// The cards have controls while the user `is_injecting` faults, or has a card's menu open. If the
    /// user `has_clicker`, Next delivers the held messages, which then have controls only for faults.
    /// The same holds while the lesson [`has_other_action`].
    pub(crate) fn new(
        session: Session,
        newest: Memo<Snapshot>,
        is_injecting: Signal<bool>,
        has_clicker: Signal<bool>,
    ) -> Self {
        let (selected, last_press) = (RwSignal::new(Vec::new()), RwSignal::new(None));
        let lesson = use_context::<Arc<Lesson>>().unwrap_or_default();
        let staged = staged(session, session.step.into(), session.cursor.into());
        let has_failed = Memo::new(move |_| {
            staged.result.read().is_some() && staged.snapshot.read().emphasis.has_harm()
        });
        let (listings, board) = (listings(session, lesson.clone(), has_failed), session.board());
        let goal = goal(session, board);
        let followed = use_context::<InRoom>().filter(|_| untrack(|| session.is_viewer()));
        let has_other_action = has_other_action(session, lesson.clone());
        let has_manual_delivery = move || {
            let is_offered = || !has_clicker.get() && !has_other_action.get();
            !session.is_viewer() && (is_injecting.get() || is_offered())
        };
        let commands = Memo::new(move |_| match followed {
            Some(room) => Vec::from_iter(attendee_command(room, &newest.read())),
            None => {
                let on_cards = is_injecting.get() || !selected.read().is_empty();
                commands(session, &newest.read(), on_cards, board.read().is_none())
            }
        });
        let scene = move || {
            let (report, offer) = goal.get().unwrap_or_default();
            let mut controls = Vec::from_iter(offer);
            if let Some(board) = board.get().filter(|_| session.awaits_goal(session.step.get())) {
                let moves = board.all_controls(&newest.read().emphasis.names).into_iter();
                controls.extend(moves.map(|it| {
                    Control { is_pending: session.is_pending(&it.press), ..it }.map(Press::Move)
                }));
            }
            controls.extend(commands.get().into_iter().map(|it| {
                let is_pending =
                    session.is_acting() && last_press.read().as_ref() == Some(&it.press);
                Control { is_pending, ..it }
            }));
            Scene {
                listings: listings.get(),
                controls,
                has_manual_delivery: has_manual_delivery(),
                report,
            }
        };
        let on_press = move |press: Press| {
            last_press.set(Some(press.clone()));
            match press {
                Press::Move(choice) => session.play(choice),
                Press::Delivery(command) => session.run_command(&command),
                Press::Card(_, command) if let Some(room) = followed => {
                    (room.hooks.act)(room, command)
                }
                Press::Card(node, command) => session.run_card(node, command, lesson.clone()),
                Press::Job(job::Press::Command(command)) => session.run_command(&command),
                Press::Job(job::Press::PauseBefore(client, line)) => {
                    session.pause_before(client, line, lesson.clone());
                }
                Press::TryAgain => session.play_again(),
                Press::PlayAgain => session.rerun_from(session.step.get_untracked()),
            }
        };
        Self { stage: Stage::new(scene, on_press), staged, newest, selected }
    }

    /// Whenever the diagram has a caption, `own` can replace it.
    pub(crate) fn with_caption(
        mut self,
        own: impl Fn(&Snapshot) -> Option<String> + Send + Sync + 'static,
    ) -> Self {
        let Staged { snapshot, caption, .. } = self.staged;
        self.staged.caption =
            Memo::new(move |_| caption.get().map(|usual| own(&snapshot.read()).unwrap_or(usual)))
                .into();
        self
    }
}

/// Whether Deliver would compete with an open question, or with the step that follows one node's view.
fn has_other_action(session: Session, lesson: Arc<Lesson>) -> Memo<bool> {
    Memo::new(move |_| {
        let step = session.step.get();
        let keeps_view =
            lesson.focus_at(&session.variant.read(), step).is_some_and(|it| it.keeps_view);
        let is_asked = session.open_question().is_some();
        (is_asked || keeps_view && session.has_run(step)) && !session.is_off_script()
    })
}

/// An attendee can pause only the client that the presenter has assigned to them.
fn attendee_command(room: InRoom, newest: &Snapshot) -> Option<Control<Press>> {
    let client = room.connection.assigned_client().filter(|_| !room.connection.is_voting_open())?;
    Some(on_card(NodeId::Client(client), newest))
}

fn on_card(node: NodeId, newest: &Snapshot) -> Control<Press> {
    controls::on_card(&node, newest).map(|command| Press::Card(node, command))
}

fn commands(
    session: Session,
    newest: &Snapshot,
    on_cards: bool,
    on_messages: bool,
) -> Vec<Control<Press>> {
    let mut all = Vec::new();
    if session.is_at_goal() {
        return all;
    }
    if on_cards {
        session.track_script();
        let (script, variant) = (session.script(), session.variant.get());
        let of_jobs = job::controls(&script, &variant, &session.playback.read(), newest);
        all.extend(of_jobs.into_iter().map(|it| it.map(Press::Job)));
        all.extend(session.declarations().nodes().map(|node| on_card(node, newest)));
    }
    if on_messages {
        let deliveries = controls::on_messages(&session.playback.read(), &newest.emphasis.names);
        all.extend(deliveries.into_iter().map(|it| it.map(Press::Delivery)));
    }
    all
}

/// The open goal's task, why a try has missed, or what a win teaches, and the offer of another try.
fn goal(
    session: Session,
    board: Memo<Option<Board>>,
) -> Memo<Option<(Report, Option<Control<Press>>)>> {
    // Both stay set during a replay or another try. A hint has its goal's ID, because goals in
    // different variants can have one step number.
    let latest_hint = Memo::new(move |was: Option<&Option<(String, String)>>| {
        let hint = board.read().as_ref().and_then(|it| it.hint.clone());
        session.goal(session.step.get()).map(|goal| goal.id).zip(hint).or_else(|| was?.clone())
    });
    let reached = Memo::new(move |was: Option<&Option<usize>>| {
        let step = session.step.get();
        let is_shown = session.has_run(step) && !session.is_playing();
        (!session.awaits_goal(step) && (is_shown || was == Some(&Some(step)))).then_some(step)
    });
    Memo::new(move |_| {
        let step = session.step.get();
        let goal = session.goal(step)?;
        if reached.get().is_some() {
            let headline =
                if session.has_won(&goal.id) { "✓ You did it" } else { "What happened" };
            // Playing again would lock the steps that the learner has reached since.
            let again =
                (session.n_reached() == step).then(|| Control::new("Play again", Press::PlayAgain));
            return Some((
                Report { html: goal.won_html, ..Report::new(Tone::Protection, headline, "") },
                again,
            ));
        }
        let hint = latest_hint.get().filter(|(missed, _)| *missed == goal.id);
        let note = hint.map(|(_, hint)| format!("Hint: {hint}")).unwrap_or_default();
        let task = Report { eyebrow: "Your goal", headline: goal.task, note, ..Report::default() };
        Some(match board.get().filter(|it| it.standing == Standing::Missed) {
            Some(miss) => (
                Report { tone: Tone::Warning, eyebrow: "Goal missed", text: miss.caption, ..task },
                Some(Control::new("Try again", Press::TryAgain).primary_if(true)),
            ),
            None => (task, None),
        })
    })
}
