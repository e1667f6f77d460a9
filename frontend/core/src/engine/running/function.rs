//! The function that a design's clients run.
//!
//! Each design has a file in `models`. The home page must not load the compiler, so a test compiles them
//! to `compiled.jsonl`, with a line for each design.

use std::sync::{Arc, OnceLock};

use script::compiler::{Compiled, preload};
use script::job::{Code, Gap};
use strum::EnumCount as _;

use super::Guard;
use crate::engine::job::Operation;

const COMPILED: &str = include_str!("models/compiled.jsonl");

#[derive(Debug)]
pub(super) struct Function {
    pub code: Arc<Code>,
    /// Its requests, in order. A client's position is an index into them.
    pub operations: Vec<Operation>,
    /// The gap before each of them.
    gaps: Vec<Gap>,
}

impl Function {
    /// Views ask for it all the time, so each is read once.
    pub(super) fn of(guard: Guard, has_keys: bool) -> &'static Self {
        const N: usize = 2 * Guard::COUNT;
        static ALL: [OnceLock<Function>; N] = [const { OnceLock::new() }; N];
        let index = 2 * guard as usize + usize::from(has_keys);
        ALL[index].get_or_init(|| Self::read(index).expect("a test compiles the models"))
    }

    fn read(index: usize) -> Option<Self> {
        let compiled: Compiled = protocol::json::from_str(COMPILED.lines().nth(index)?).ok()?;
        preload(vec![compiled.clone()]);
        let script = script::parse(compiled.source()).ok()?;
        let gaps = script.interpreter("", "A")?.gaps();
        Some(Self {
            code: script.code("")?.clone(),
            operations: gaps.iter().map(|gap| gap.call.parse().ok()).collect::<Option<_>>()?,
            gaps,
        })
    }

    /// The position of the request on the source's line with this index.
    pub(super) fn position(&self, line: usize) -> Option<usize> {
        self.gaps.iter().position(|gap| gap.line == line)
    }

    /// The index in the listing of the request at `position`.
    pub(super) fn listed_at(&self, position: usize) -> usize {
        self.gaps[position].listed_at
    }
}

#[cfg(test)]
mod tests {
    use crate::engine::running::Design;
    use crate::testing::golden;

    #[test]
    fn the_compiled_models_are_those_of_the_files() {
        let line = |design: Design| {
            let file = format!("src/engine/running/models/{}.ts", design.id());
            let script = script::parse(&std::fs::read_to_string(file).unwrap()).unwrap();
            serde_json::to_string(&script.compiled_models()[0]).unwrap() + "\n"
        };
        let lines = Design::all().filter(|it| *it != Design::Transfers).map(line);
        golden::assert_current(
            "src/engine/running/models/compiled.jsonl",
            &lines.collect::<String>(),
        );
    }
}
