//! The inputs that a session handles, and the effects that it asks for.

use script::Script;

use super::Runtime;
use crate::engine::goal::{Choice, Standing};
use crate::engine::recovery::Failure;
use crate::engine::session::plan::Plan;
use crate::engine::session::record::{Position, Record};

#[derive(Clone, Debug)]
pub enum Input {
    /// Replaces everything, and opens the record's position.
    Open {
        plan: Plan,
        runtime: Runtime,
        record: Record,
        intent: Intent,
    },
    Next,
    Back,
    /// Opens a page, if the user has reached it.
    Show(Position),
    /// Opens any page, as a link does. The steps before it count as reached.
    Jump(Position),
    /// Shows the state that an action would apply to.
    ShowLatest,
    /// Shows the state that a fault would act on.
    PrepareFault,
    StartPartTwo,
    /// The user has made the delivery that this step starts with.
    RunStep(usize),
    /// The open question has been scrolled into view.
    ShowQuestion,
    /// Hides the open step's answer and events, so that the user can answer again.
    AskAgain,
    /// Answers the open question with the option at this index.
    Answer(usize),
    /// Shows the run of this wrong repair, or the lab again.
    ShowRepair(Option<usize>),
    /// Makes a move toward the open goal.
    Play(Choice),
    /// The running move has led to this standing. `None` if it was no longer possible.
    Played(Option<Standing>),
    UndoMove,
    /// Shows the open goal after the moves that this tab made before a reload.
    RestoreMoves(Vec<Choice>),
    /// Starts the open goal from its beginning.
    PlayAgain,
    Act(Action),
    /// Undoes the experiments.
    Return,
    /// Reruns the script from this step, in a new lab.
    Rewind(usize),
    /// Continues in a new lab.
    Retry,
    SetRuntime(Runtime),
    StartOver,
    UndoStartOver,
    ToggleAutoplay,
    /// Playback has reached its target.
    Arrived,
    /// The timer of [`Effect::StartTimer`] has fired.
    Tick,
    /// Another tab has saved this record.
    RecordChanged(Record),
    /// The running action has extended an author's script.
    Recorded(Script),
    /// The job has ended, and its lab still works. `lab` is the ID of a live one.
    Finished {
        lab: Option<String>,
        problem: Option<Problem>,
    },
    Failed(Failure),
}

/// Why the user opens a page.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Intent {
    /// Only to look, which creates no lab.
    Look,
    /// To move on. A new step runs in a lab, unless it waits for an answer or a delivery.
    Continue,
    /// To run the script up to this page now.
    Run,
}

/// A manual command or an experiment. The caller knows its content by the ID.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Action {
    pub id: usize,
    /// `false` for an edit of the script, which a preview can take.
    pub needs_lab: bool,
}

/// A command of the script that could not run.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Problem {
    /// Its step, or 0 for the setup.
    pub step: usize,
    pub message: String,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Effect {
    /// Store the record.
    Save,
    /// Store this answer for the course's results, which outlive Start over.
    SaveAnswer {
        question: String,
        option: usize,
    },
    /// Cancel the job, leave the lab, and empty the screen.
    Clear,
    /// Cancel the job, leave the lab, and keep only this variant's first `n_steps` on screen.
    Freeze {
        variant: String,
        n_steps: usize,
    },
    /// Keep the log on screen as this variant's.
    Stash(String),
    /// Show the open variant's kept log.
    ShowStashed,
    /// Start a job. Each ends with [`Input::Finished`] or [`Input::Failed`], unless it is canceled.
    Load(Load),
    RunStep,
    RunAction(usize),
    /// The first move also starts the goal's step.
    RunMove {
        choice: Choice,
        is_first: bool,
    },
    Cursor(Move),
    /// Send [`Input::Tick`] after a pause for reading. Replaces the previous timer.
    StartTimer,
}

/// How to get a log. A new lab also repeats the open goal's finished moves.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Load {
    /// Run the first `n_steps` in the simulator.
    Preview { n_steps: usize },
    /// Read the log of the live lab with this ID.
    Connect(String),
    /// Run the first `n_steps` in a new lab. If it is hidden, the screen changes only at the end.
    Build { n_steps: usize, is_hidden: bool },
}

/// A change of the playback cursor.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Move {
    JumpToStepEnd,
    PlayToStepEnd,
    /// Play new events as they arrive.
    Follow,
    /// Jump to the end of what is playing.
    Skip,
    /// Stop where it is.
    Hold,
}
