//! Splits a script's text into its lines and its models, which are TypeScript.
//!
//! A model stands between the lines `model` and `end model`. A text that starts as TypeScript does is one
//! model, so that a model's file opens as it is.

use super::normalize::lines;

pub(super) const BEGIN: &str = "model";
pub(super) const END: &str = "end model";

/// No script starts with one of these.
const FIRST_WORDS: [&str; 8] =
    ["import ", "import{", "//", "/*", "const ", "async ", "function ", "export "];

pub(super) enum Block<'a> {
    Line(&'a str),
    /// The heading has any prefix of variants. It is `None` if the whole text is the model.
    Model {
        heading: Option<&'a str>,
        source: String,
        is_closed: bool,
    },
}

/// Each block, with the number of its first line.
pub(super) fn blocks(text: &str) -> impl Iterator<Item = (usize, Block<'_>)> {
    let is_file = is_model(text);
    let mut rest = lines(text).zip(1..).peekable();
    std::iter::from_fn(move || {
        let (line, number) = *rest.peek()?;
        let heading = (!is_file).then(|| rest.next().map_or(line, |(line, _)| line));
        if heading.is_some_and(|line| !is_heading(line)) {
            return Some((number, Block::Line(line)));
        }
        let (mut source, mut is_closed) = (String::new(), is_file);
        for (line, _) in rest.by_ref() {
            if !is_file && line.trim().eq_ignore_ascii_case(END) {
                is_closed = true;
                break;
            }
            source.extend([line, "\n"]);
        }
        let source = source.trim_end().to_owned() + "\n";
        Some((number, Block::Model { heading, source, is_closed }))
    })
}

/// Whether the whole text is one model. It stays one while its first line is being edited.
pub fn is_model(text: &str) -> bool {
    let first = lines(text).map(str::trim).find(|line| !line.is_empty()).unwrap_or_default();
    let is_import = |line: &str| {
        let source = line.rsplit_once(" from ").filter(|_| !line.contains('#'));
        source.is_some_and(|it| it.1.trim_matches([' ', '"', '\'', ';']) == "fencepost")
    };
    FIRST_WORDS.iter().any(|word| first.starts_with(word))
        || text.contains("fencepost") && lines(text).take_while(|it| !is_heading(it)).any(is_import)
}

/// Starts a script that consists of a model's own file and one run.
pub const MODEL_FILE_HEADING: &str = "model # followed by its run\n";

/// Whether a script's last model lacks its `end model`.
pub fn ends_in_model(text: &str) -> bool {
    matches!(blocks(text).last(), Some((_, Block::Model { is_closed: false, .. })))
}

/// The offset of the line that starts a script's first step. The text need not parse.
pub fn start_of_steps(text: &str) -> Option<usize> {
    let is_step = |(_, block): &(usize, Block<'_>)| matches!(block, Block::Line(line) if first_word(line).eq_ignore_ascii_case("step"));
    let (number, _) = blocks(text).find(is_step)?;
    Some(text.split_inclusive('\n').take(number - 1).map(str::len).sum())
}

fn first_word(line: &str) -> &str {
    without_variants(line).split_whitespace().next().unwrap_or_default()
}

fn without_variants(line: &str) -> &str {
    line.trim().strip_prefix('[').and_then(|rest| rest.split_once(']')).map_or(line, |it| it.1)
}

fn is_heading(line: &str) -> bool {
    without_variants(line.split('#').next().unwrap_or_default()).trim().eq_ignore_ascii_case(BEGIN)
}

impl Block<'_> {
    /// Its text in a script that goes on after it, without the last line break.
    pub(super) fn text(&self) -> String {
        match self {
            Self::Line(line) => (*line).to_owned(),
            Self::Model { heading, source, .. } => {
                format!("{}\n{source}{END}", heading.unwrap_or(BEGIN))
            }
        }
    }
}

/// Whether parsing `text` takes [the compiler](crate::compiler), unless its models are preloaded.
pub fn needs_compiler(text: &str) -> bool {
    let is_job = |word: &str| word.eq_ignore_ascii_case("job");
    blocks(text).any(|(_, block)| match block {
        Block::Line(line) => line.split_whitespace().take(2).any(is_job),
        Block::Model { .. } => true,
    })
}

/// Replaces each line such as `[locked] model locked.ts` by the model that `read` finds under that name.
pub fn with_model_files(text: &str, read: impl Fn(&str) -> Option<String>) -> String {
    let inlined = |line: &str| {
        let (heading, name) = line.trim_end().rsplit_once(' ').filter(|it| is_heading(it.0))?;
        Some(format!("{heading}\n{}{END}\n", read(name)?))
    };
    text.split_inclusive('\n')
        .map(|line| inlined(line).unwrap_or_else(|| line.to_owned()))
        .collect()
}
