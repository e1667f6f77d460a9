//! Which steps of a client's function are the learner's moves.

use script::Script;
use script::job::{Gap, Interpreter};

/// The steps of one client that are moves, in the order of their lines.
///
/// Each request is a move, and so is a look at the clock in an `if`. Any other look only notes the
/// time of a response, so it belongs to that request's move.
pub(super) struct Steps {
    pub(super) all: Vec<Gap>,
    /// The lines of those that the fix added.
    added: Vec<usize>,
}

impl Steps {
    /// The steps of each client of `model`. `flawed` is the model without the fix.
    pub(super) fn of_each(model: &Script, flawed: &Script) -> Vec<Self> {
        let [own, original] = [model, flawed].map(|it| it.interpreters(it.default_variant()));
        let steps = |(own, original)| {
            let (all, mut original) = (moves(own), moves(original).into_iter().peekable());
            let added =
                all.iter().filter(|gap| original.next_if(|it| it.call == gap.call).is_none());
            Self { added: added.map(|gap| gap.line).collect(), all }
        };
        own.into_iter().zip(original).map(steps).collect()
    }

    /// The position of the move on this line, if it has one.
    pub(super) fn position(&self, line: usize) -> Option<usize> {
        self.all.iter().position(|gap| gap.line == line)
    }

    pub(super) fn is_added(&self, line: usize) -> bool {
        self.added.contains(&line)
    }
}

fn moves(client: Interpreter<'_>) -> Vec<Gap> {
    let mut gaps = client.gaps();
    gaps.retain(|gap| &*gap.call != "clock" || client.code.has_condition(gap.source_line));
    gaps
}

/// Names a call on a button.
pub(super) fn word(call: &str) -> &str {
    if call == "clock" { "check" } else { call }
}

/// Names a call in a sentence.
pub(super) fn noun(call: &str) -> &str {
    match call {
        "acquire" => "grant",
        "renew" => "renewal",
        other => word(other),
    }
}
