//! Chooses the identifiers of a printed model. A script's names can have hyphens, and can be keywords.

/// JavaScript's reserved words and globals, what the model imports, and what the printer declares.
const TAKEN: &str = "arguments await break case catch class const continue debugger default delete do \
    else enum eval export extends false finally for function if implements import in instanceof \
    interface let new null package private protected public return static super switch this throw true \
    try typeof undefined var void while with yield async crypto Date Error Math NaN Infinity clients \
    counter faults lease lockServer provider resource sleep HOURS MINUTES SECONDS START error me now \
    ownKey";

const CLOCK: &str = "const START = Date.now();\n\n\
    function now() {\n  return Math.floor((Date.now() - START) / SECONDS) + 1;\n}";

#[derive(Default)]
pub(super) struct Names {
    /// Each identifier, after the kind and the name of what it stands for.
    chosen: Vec<(&'static str, String, String)>,
    /// The declarations at the top level that the functions need.
    pub(super) constants: Vec<String>,
}

impl Names {
    /// The identifier for something of a `kind`. No two things have the same.
    pub(super) fn of(&mut self, kind: &'static str, name: &str) -> String {
        if let Some((.., known)) = self.chosen.iter().find(|it| it.0 == kind && it.1 == name) {
            return known.clone();
        }
        let mut stem = String::new();
        for word in name.split(|it: char| !it.is_ascii_alphanumeric() && it != '_') {
            let (first, rest) = word.split_at(word.len().min(1));
            stem += &if stem.is_empty() { first.to_owned() } else { first.to_ascii_uppercase() };
            stem += rest;
        }
        if !stem.starts_with(|it: char| it.is_ascii_alphabetic()) {
            stem.insert(0, '_');
        }
        let (mut identifier, mut number) = (stem.clone(), 1);
        while TAKEN.split(' ').chain(self.chosen.iter().map(|it| &*it.2)).any(|it| it == identifier)
        {
            number += 1;
            identifier = format!("{stem}{number}");
        }
        self.chosen.push((kind, name.to_owned(), identifier.clone()));
        identifier
    }

    /// The constant for a value that a `values` line has named.
    pub(super) fn constant(&mut self, name: &str, number: i64) -> String {
        // Two keys can give one name different numbers.
        let identifier =
            self.of("value", &(name.to_ascii_uppercase() + &" ".repeat(number as usize)));
        self.declare(format!("const {identifier} = {number};"));
        identifier
    }

    /// The call that gives a job's `now`: the seconds since the run began, from 1.
    pub(super) fn clock(&mut self) -> String {
        self.declare(CLOCK.to_owned());
        "now()".to_owned()
    }

    fn declare(&mut self, declaration: String) {
        if !self.constants.contains(&declaration) {
            self.constants.push(declaration);
        }
    }
}
