//! Errors about names: what a name is declared as, and how to fix the line.
//!
//! Invariant: an advised declaration is accepted. Its name is valid and unused in the whole script,
//! and the advice says where the declaration goes.

use protocol::ids::{Label, Name, ObjectKind};

use super::lookup::{Kind, entries, find_ignoring_case, is_name};
use super::{is_declaration, is_keyword, parse_declaration};
use crate::language::normalize;
use crate::language::tokens::{Place, Tokens};
use crate::{Declarations, ScriptError};

/// The object kinds that fit where a client is needed.
pub(super) const CLIENT: &[ObjectKind] = &[];

/// The error for a name that is not declared above as one of `kinds`.
pub(super) fn unresolved(
    declarations: &Declarations,
    kinds: &[ObjectKind],
    name: &str,
    tokens: &Tokens<'_>,
) -> ScriptError {
    let fits = |kind: Kind| kind.map_or(kinds.is_empty(), |kind| kinds.contains(&kind));
    // Prefer a resource: a second lease would make `lease=` required on other lines.
    let resource = Some(ObjectKind::Resource);
    let kind = if fits(resource) { resource } else { kinds.first().copied() };
    let needed = if kinds.len() == ObjectKind::ALL.len() { "object" } else { noun(kind) };
    let all = with_later_declarations(declarations, tokens);
    let place = where_to_declare(tokens);
    let cause = match find_ignoring_case(&all, name) {
        None => format!("{name} is not a declared {needed}"),
        Some((found, kind)) if found != name => {
            format!("{name} is not declared, but {found} is {}", describe(kind))
        }
        Some((_, kind)) if fits(kind) => {
            return tokens.error(format!(
                "{name} is {} that is declared too late: move its declaration {place}",
                describe(kind)
            ));
        }
        Some((_, kind)) => format!("{name} is {}, not {}", describe(kind), with_article(needed)),
    };

    let mut usable = Vec::new();
    for (candidate, kind) in entries(declarations) {
        if fits(kind) {
            usable.push(candidate);
        }
    }
    let similar = closest_match(name, &usable);
    let advice = if is_available(&all, kind, name) {
        let alternative = similar.map_or(String::new(), |similar| format!("use {similar}, or "));
        format!("{alternative}declare it {place} with `{} {name}`", keyword(kind))
    } else if usable.is_empty() {
        format!("{}, and use that name", advise_declaration(declarations, kind, tokens))
    } else {
        format!("use {}", similar.unwrap_or(&usable.join(" or ")))
    };
    tokens.error(format!("{cause}: {advice}"))
}

/// The error for a command without `lease=` in a script that has no lease, or several.
pub(super) fn unspecified_lease(declarations: &Declarations, tokens: &Tokens<'_>) -> ScriptError {
    match declarations.leases().next() {
        Some(lease) => tokens.error(format!("specify the lease: lease={lease}")),
        None => none_declared(declarations, ObjectKind::Lease, tokens),
    }
}

/// The error for a command that needs an object of `kind`, but does not name it.
pub(super) fn none_declared(
    declarations: &Declarations,
    kind: ObjectKind,
    tokens: &Tokens<'_>,
) -> ScriptError {
    if let Some(name) = with_later_declarations(declarations, tokens).of_kind(kind).next() {
        return unresolved(declarations, &[kind], name.as_str(), tokens);
    }
    let advice = advise_declaration(declarations, Some(kind), tokens);
    tokens.error(format!("this command needs {}: {advice}", describe(Some(kind))))
}

fn advise_declaration(declarations: &Declarations, kind: Kind, tokens: &Tokens<'_>) -> String {
    let example = example_declaration(declarations, kind, tokens);
    format!("declare one {} with `{example}`", where_to_declare(tokens))
}

/// A declaration of an unused name, such as `lease lease1`.
pub(super) fn example_declaration(
    declarations: &Declarations,
    kind: Kind,
    tokens: &Tokens<'_>,
) -> String {
    let all = with_later_declarations(declarations, tokens);
    let name = (1_u32..).map(|n| format!("{}{n}", noun(kind))).find(|name| !is_name(&all, name));
    format!("{} {}", keyword(kind), name.unwrap_or_default())
}

fn where_to_declare(tokens: &Tokens<'_>) -> &'static str {
    match tokens.place {
        Place::Setup => "above",
        Place::Step => "above the first step",
        Place::CommandLine => "at the top of the script",
    }
}

/// Whether `name` could be declared as `kind`, and then used in any command.
fn is_available(all: &Declarations, kind: Kind, name: &str) -> bool {
    let is_valid = match kind {
        Some(_) => Name::try_from(name).is_ok_and(|name| name.problem().is_none()),
        None => Label::try_from(name).is_ok() && !is_keyword(name),
    };
    is_valid && find_ignoring_case(all, name).is_none()
}

/// Adds the valid declarations below the current line.
pub(super) fn with_later_declarations(
    declarations: &Declarations,
    tokens: &Tokens<'_>,
) -> Declarations {
    let mut all = declarations.clone();
    for line in normalize::lines(tokens.script).skip(tokens.number) {
        if let Ok(mut tokens) = Tokens::new(0, line)
            && tokens.peek().is_some_and(|word| is_declaration(&word.to_ascii_lowercase()))
            && let Ok(updated) = parse_declaration(&all, &mut tokens)
        {
            all = updated;
        }
    }
    all
}

/// The known word with the smallest edit distance to `word`, if it is close enough to be a typo.
pub(super) fn closest_match<'a>(word: &str, known: &[&'a str]) -> Option<&'a str> {
    let word = word.to_ascii_lowercase();
    let candidates = known.iter().map(|candidate| {
        (strsim::osa_distance(&word, &candidate.to_ascii_lowercase()), *candidate)
    });
    // Allow at most one edit per three characters.
    let candidates = candidates.filter(|(distance, candidate)| distance * 3 <= candidate.len());
    candidates.min_by_key(|(distance, _)| *distance).map(|(_, candidate)| candidate)
}

/// The kind with its article, such as "an account".
pub(super) fn describe(kind: Kind) -> String {
    with_article(noun(kind))
}

fn with_article(noun: &str) -> String {
    let article = if noun.starts_with(['a', 'e', 'i', 'o', 'u']) { "an" } else { "a" };
    format!("{article} {noun}")
}

fn noun(kind: Kind) -> &'static str {
    kind.map_or("client", ObjectKind::as_str)
}

fn keyword(kind: Kind) -> &'static str {
    kind.map_or("clients", ObjectKind::as_str)
}
