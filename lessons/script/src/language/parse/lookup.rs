//! Looks up a name in a script's declarations.

use protocol::ids::{Label, NodeId, ObjectKind};

use crate::Declarations;

/// What a name is declared as. `None` is a client.
pub(super) type Kind = Option<ObjectKind>;

pub(super) fn is_name(declarations: &Declarations, word: &str) -> bool {
    find_object(declarations, word).is_some() || find_client(declarations, word).is_some()
}

pub(super) fn find_client<'a>(declarations: &'a Declarations, name: &str) -> Option<&'a Label> {
    declarations.clients.iter().find(|client| client.as_str() == name)
}

pub(super) fn find_object<'a>(declarations: &'a Declarations, name: &str) -> Option<&'a NodeId> {
    declarations.objects.iter().find(|node| node.name() == name)
}

/// Finds the declared spelling and kind of `name`. An exact match takes precedence.
pub(super) fn find_ignoring_case<'a>(
    declarations: &'a Declarations,
    name: &str,
) -> Option<(&'a str, Kind)> {
    let mut found = None;
    for (candidate, kind) in entries(declarations) {
        if candidate == name || (found.is_none() && candidate.eq_ignore_ascii_case(name)) {
            found = Some((candidate, kind));
        }
    }
    found
}

pub(super) fn entries(declarations: &Declarations) -> impl Iterator<Item = (&str, Kind)> {
    let clients = declarations.clients.iter().map(|client| (client.as_str(), None));
    clients.chain(declarations.objects.iter().map(|object| (object.name(), object.object_kind())))
}
