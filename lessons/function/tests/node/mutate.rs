//! Damages a source as a typo or a careless paste would.

use crate::Random;

const INSERTS: [&str; 40] = [
    "(",
    ")",
    "{",
    "}",
    "[",
    "]",
    "`",
    "${",
    "\"",
    "'",
    "/",
    "//",
    "/*",
    "\\",
    ";",
    ",",
    "=",
    "=>",
    "?.",
    "...",
    "!",
    "-",
    "<",
    "?",
    "\n",
    "é",
    "await ",
    "async ",
    "const ",
    "let ",
    "return ",
    "break ",
    "else ",
    "new ",
    "undefined",
    "null",
    "0",
    "1.5",
    "\"\\u{D800}\"",
    "__proto__",
];

/// The compiler skips types, so it accepts some broken ones that Node and `tsc` reject.
const TYPES: [&str; 8] = [
    ", type Draft",
    "type Pair = { n: number; s: string };",
    "interface Unused<T> { value?: T }",
    ": number[]",
    ": number",
    " as number",
    ": Pair",
    ": any",
];

pub(crate) fn mutate(source: &str, random: &mut Random) -> String {
    let source = TYPES.iter().fold(source.to_owned(), |source, it| source.replace(it, ""));
    let is_word = |c: char| c.is_alphanumeric();
    let pieces = source.split_inclusive(|c| !is_word(c)).flat_map(|piece| {
        <[&str; 2]>::from(piece.split_at(piece.trim_end_matches(|c| !is_word(c)).len()))
    });
    let mut tokens = Vec::from_iter(pieces.filter(|token| !token.is_empty()));
    for _ in 0..=random.below(2) {
        let (at, other) = (random.below(tokens.len()), random.below(tokens.len()));
        match random.below(4) {
            0 => _ = tokens.remove(at),
            1 => tokens.insert(at, random.pick(&INSERTS)),
            2 => tokens[at] = random.pick(&INSERTS),
            _ => tokens[at] = tokens[other],
        }
    }
    tokens.concat()
}
