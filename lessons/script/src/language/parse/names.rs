//! Resolves the names of clients and objects.

use protocol::ids::{Label, Name, NodeId, ObjectKind};

use super::Parsed;
use super::lookup::{find_client, find_object};
use super::name_errors::{CLIENT, unresolved};
use crate::Declarations;
use crate::language::tokens::Tokens;

pub(super) fn client(declarations: &Declarations, tokens: &mut Tokens<'_>) -> Parsed<Label> {
    let name = tokens.next("a client")?;
    declared_client(declarations, &name, tokens)
}

pub(super) fn is_client(declarations: &Declarations, tokens: &Tokens<'_>) -> bool {
    tokens.peek().is_some_and(|name| find_client(declarations, name).is_some())
}

pub(super) fn declared_client(
    declarations: &Declarations,
    name: &str,
    tokens: &Tokens<'_>,
) -> Parsed<Label> {
    let found = find_client(declarations, name).cloned();
    found.ok_or_else(|| unresolved(declarations, CLIENT, name, tokens))
}

pub(super) fn object(declarations: &Declarations, tokens: &mut Tokens<'_>) -> Parsed<NodeId> {
    let name = tokens.next("an object")?;
    declared_object(declarations, &name, tokens)
}

pub(in crate::language) fn declared_object(
    declarations: &Declarations,
    name: &str,
    tokens: &Tokens<'_>,
) -> Parsed<NodeId> {
    let found = find_object(declarations, name).cloned();
    found.ok_or_else(|| unresolved(declarations, &ObjectKind::ALL, name, tokens))
}

pub(super) fn object_of_kind(
    declarations: &Declarations,
    kind: ObjectKind,
    tokens: &mut Tokens<'_>,
) -> Parsed<Name> {
    let name = tokens.next(&format!("the {}'s name", kind.as_str()))?;
    declared(declarations, &[kind], &name, tokens)
}

pub(super) fn declared_lease(
    declarations: &Declarations,
    name: &str,
    tokens: &Tokens<'_>,
) -> Parsed<Name> {
    declared(declarations, &[ObjectKind::Lease, ObjectKind::Apiserver], name, tokens)
}

/// Resolves the name of an object that must be of one of `kinds`.
pub(super) fn declared(
    declarations: &Declarations,
    kinds: &[ObjectKind],
    name: &str,
    tokens: &Tokens<'_>,
) -> Parsed<Name> {
    for object in &declarations.objects {
        if let NodeId::Object(kind, found) = object
            && kinds.contains(kind)
            && found.as_str() == name
        {
            return Ok(found.clone());
        }
    }
    Err(unresolved(declarations, kinds, name, tokens))
}
