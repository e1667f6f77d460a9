//! Judges an attack, and says what the learner can do next.

use lessons::lesson::{Attempts, Lesson, Prediction, PredictionOption};
use script::parse;

use super::{Attack, Input, Run};
use crate::engine::goal::job::{ATOMIC, FENCED, OTHER_VICTIM, RECOGNIZED};
use crate::engine::goal::{Board, Standing};
use crate::engine::stage::{Control, Place, Report, Scene};
use crate::playback::Tone;

#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Press {
    Attack(Input),
    /// Opens the repair with this index.
    Open(usize),
}

/// The option that is under attack.
#[derive(Clone, Debug)]
pub struct Repair {
    pub id: String,
    option: PredictionOption,
    /// The index and the title of each other repair, once the question is finished.
    others: Vec<(usize, String)>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum AttackResult {
    Open,
    /// This order shows nothing about the repair.
    Missed,
    Broken,
    /// The right repair's safeguard has stopped the attack.
    Held,
    /// The right repair has done what the question asks, but another update is lost.
    Gap,
}

impl Repair {
    pub fn new(
        lesson: &Lesson,
        question: &Prediction,
        index: usize,
        is_finished: bool,
    ) -> Option<Self> {
        let script = parse(&lesson.attempts.as_ref()?.script).ok()?;
        let id = |index| Attempts::variant(&question.id, index);
        let others = question.shown_order().into_iter().filter(|it| is_finished && *it != index);
        let titled = |other| {
            Some((other, script.variants.iter().find(|it| it.id == id(other))?.title.clone()))
        };
        let option = question.options.get(index)?.clone();
        Some(Self { id: id(index), option, others: others.filter_map(titled).collect() })
    }

    pub(super) fn result(&self, board: &Board) -> AttackResult {
        match (board.standing, board.miss.filter(|_| self.option.right)) {
            (Standing::Open, _) => AttackResult::Open,
            (Standing::Won, _) => AttackResult::Broken,
            (_, Some(ATOMIC | FENCED | RECOGNIZED)) => AttackResult::Held,
            (_, Some(OTHER_VICTIM)) => AttackResult::Gap,
            _ => AttackResult::Missed,
        }
    }

    pub fn is_decided_by(&self, run: &Run) -> bool {
        !matches!(self.result(&run.board), AttackResult::Open | AttackResult::Missed)
    }

    pub fn scene(&self, attack: &Attack, run: &Run) -> Scene<Press> {
        let offer = |label, input| Control::new(label, Press::Attack(input));
        let is_own = attack.own_moves().is_some();
        let controls = match self.result(&run.board) {
            AttackResult::Open if !is_own => Vec::new(),
            AttackResult::Open => {
                let moves = run.board.controls.iter().cloned();
                moves.map(|it| it.map(|choice| Press::Attack(Input::Play(choice)))).collect()
            }
            AttackResult::Missed => {
                vec![offer("Try again", Input::Restart(run.board.hint.clone())).primary_if(true)]
            }
            _ => {
                let again = offer(
                    if is_own { "Attack it again" } else { "Attack it yourself" },
                    Input::Restart(None),
                );
                let others = self.others.iter().map(|(index, title)| {
                    Control::new(title, Press::Open(*index)).placed(Place::OtherFixes)
                });
                [again.placed(Place::Prompt)].into_iter().chain(others).collect()
            }
        };
        Scene {
            listings: run.listings.clone(),
            report: self.report(attack, run),
            ..Scene::of_controls(controls)
        }
    }

    fn report(&self, attack: &Attack, Run { goal, board, .. }: &Run) -> Report {
        let (result, is_own) = (self.result(board), attack.own_moves().is_some());
        let hint = board.hint.as_ref().or(attack.hint.as_ref()).filter(|_| is_own);
        let task = Report {
            eyebrow: if is_own { "Now attack it" } else { "Watch the attack" },
            note: hint.map(|hint| format!("Hint: {hint}")).unwrap_or_default(),
            ..Report::new(Tone::Plain, &goal.task, "")
        };
        let explained = |tone, headline, text| Report {
            html: self.option.explanation_html.clone(),
            ..Report::new(tone, headline, text)
        };
        match result {
            AttackResult::Open => task,
            AttackResult::Missed => Report {
                tone: Tone::Warning,
                eyebrow: "Not this time",
                text: board.caption.clone(),
                ..task
            },
            AttackResult::Broken if is_own => {
                explained(Tone::Harm, "You broke it, so this isn't the fix", "")
            }
            AttackResult::Broken => explained(Tone::Harm, "It breaks, so this isn't the fix", ""),
            // The tests run the search that the goal's caption describes.
            AttackResult::Held => Report {
                note: goal.search_result.clone(),
                ..explained(Tone::Protection, "✓ This fix holds", "")
            },
            AttackResult::Gap => explained(
                Tone::Warning,
                "✓ The right fix, and you found its gap",
                "B's write is safe, but A's got in first, and B overwrote it. The next lesson closes that gap.",
            ),
        }
    }
}
