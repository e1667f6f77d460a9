//! What can be typed at the editor's cursor. The text need not parse, so only its words are looked at.

use std::collections::BTreeSet;

use function::calls::{Call, Helper, Kind, TEMPLATE, UNITS};
use protocol::ids::NodeId;
use script::{Declarations, REFERENCE, parse, parse_command};
use serde::Serialize;
use strum::VariantArray as _;

use super::edits::import_of;
use crate::wording::plain;

/// Offsets and lengths are in UTF-16 code units, as in JavaScript.
#[derive(Debug, Default, PartialEq, Eq, Serialize)]
pub struct Completions {
    /// The length of the text before the cursor that an option replaces.
    pub n_typed: usize,
    pub options: Vec<Completion>,
}

#[derive(Debug, Default, PartialEq, Eq, Serialize)]
pub struct Completion {
    pub label: String,
    /// A call's parameters.
    pub detail: String,
    /// One line of documentation.
    pub info: String,
    /// An offset, and the text to insert there so that the name is imported.
    pub import: Option<(usize, String)>,
}

impl Completion {
    fn new(label: &str, info: &str) -> Self {
        Self { label: label.to_owned(), info: plain(info), ..Self::default() }
    }

    fn of_call(name: &str, parameters: &[&str], info: &str) -> Self {
        let names = Vec::from_iter(parameters.iter().filter_map(|it| it.split(':').next()));
        Self { detail: format!("({})", names.join(", ")), ..Self::new(name, info) }
    }
}

/// `before` is the part of `text` before the cursor. A script's commands use the names in `declarations`.
pub fn at_cursor(text: &str, before: &str, declarations: &Declarations) -> Completions {
    let line = before.rsplit('\n').next().unwrap_or_default();
    let (typed, options) = if script::is_model(text) || script::ends_in_model(before) {
        let (rest, word) = split_word(line);
        let options = match rest.strip_suffix('.') {
            Some(rest) => calls(text, split_word(rest).1),
            None => imports(text),
        };
        (word, options)
    } else {
        let typed = line.trim_start();
        let mut options = lines(declarations);
        // The reference shows some commands twice.
        let mut labels = BTreeSet::from([typed.to_owned()]);
        options.retain(|it| it.label.starts_with(typed) && labels.insert(it.label.clone()));
        (typed, options)
    };
    Completions { n_typed: typed.encode_utf16().count(), options }
}

/// Splits off the identifier that `code` ends in.
fn split_word(code: &str) -> (&str, &str) {
    code.split_at(code.trim_end_matches(|it: char| it.is_alphanumeric() || it == '_').len())
}

/// The calls of the object that `text` declares under this name.
fn calls(text: &str, name: &str) -> Vec<Completion> {
    let kind_of = |line: &str| {
        let (left, right) = line.split_once('=')?;
        let constructor = right.trim_start().split(['(', '<']).next()?;
        constructor.parse::<Kind>().ok().filter(|_| split_word(left.trim_end()).1 == name)
    };
    let calls = text.lines().find_map(kind_of).map_or(&[][..], Kind::calls);
    let methods = calls.iter().filter(|it| it.name != TEMPLATE);
    methods.map(|it| Completion::of_call(it.name, it.parameters, it.description)).collect()
}

pub(super) fn exported_names() -> impl Iterator<Item = String> {
    exports().map(|it| it.label)
}

/// All that "fencepost" exports.
fn exports() -> impl Iterator<Item = Completion> {
    let kinds = Kind::VARIANTS.iter();
    let kinds = kinds.map(|it| Completion::of_call(it.into(), it.parameters(), it.description()));
    let helpers = Helper::VARIANTS.iter().map(|helper| {
        let Call { name, parameters, description, .. } = helper.signature();
        Completion::of_call(name, parameters, description)
    });
    let units = UNITS.map(|(name, ms)| Completion::new(name, &format!("{ms} milliseconds.")));
    kinds.chain(helpers).chain(units)
}

fn imports(text: &str) -> Vec<Completion> {
    let with_import = |own: Completion| {
        let import = import_of(text, &own.label);
        Completion { import: import.map(|(at, it)| (text[..at].encode_utf16().count(), it)), ..own }
    };
    exports().map(with_import).collect()
}

/// The reference's declarations, and those of its commands that `declarations` can run, with its names.
fn lines(declarations: &Declarations) -> Vec<Completion> {
    let [(_, header), sections @ ..] = &REFERENCE;
    let text = Vec::from_iter(header.iter().map(|(line, _)| *line)).join("\n");
    let reference = parse(&text).expect("a test parses the reference");
    let names = counterparts(&reference.declarations, declarations);
    let adapt = |(line, meaning): &(&str, &str)| {
        let command = renamed(line, &names)?;
        // The check of a response is valid only in a script.
        parse_command(declarations, &command).is_ok().then(|| Completion::new(&command, meaning))
    };
    let commands = sections.iter().flat_map(|(_, lines)| lines.iter().filter_map(adapt));
    header.iter().map(|(line, meaning)| Completion::new(line, meaning)).chain(commands).collect()
}

/// Pairs the nth node of each kind in `reference` with the nth of that kind in `declarations`, if it has one.
fn counterparts(
    reference: &Declarations,
    declarations: &Declarations,
) -> Vec<(NodeId, Option<NodeId>)> {
    let mut unused: Vec<_> = declarations.nodes().collect();
    let pair = |node: NodeId| {
        let position = unused.iter().position(|it| it.object_kind() == node.object_kind());
        (node, position.map(|position| unused.remove(position)))
    };
    reference.nodes().map(pair).collect()
}

/// Replaces each node's name in `line`. Returns `None` if one has no counterpart.
fn renamed(line: &str, names: &[(NodeId, Option<NodeId>)]) -> Option<String> {
    let is_separator = |it: char| !it.is_alphanumeric();
    let rename = |part: &str| {
        let (word, separator) = part.split_at(part.trim_end_matches(is_separator).len());
        match names.iter().find(|(node, _)| node.name() == word) {
            Some((_, counterpart)) => Some(format!("{}{separator}", counterpart.as_ref()?.name())),
            None => Some(part.to_owned()),
        }
    };
    line.split_inclusive(is_separator).map(rename).collect()
}
