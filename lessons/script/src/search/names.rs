//! The names in a state that only stand for an identity: those of drafts, random IDs and clients.

use function::opaque::{DRAFT_BASE, RANDOM_DIGITS, RANDOM_PREFIX, is_draft};
use serde_json::Value;

use super::CLIENTS_MAX;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Name {
    /// By its position.
    Client(u8),
    Draft(u8),
    Random(u32),
}

/// For each client's position, its new one.
pub(super) type Permutation = [u8; CLIENTS_MAX];

pub(super) const IDENTITY: Permutation = [0, 1, 2];

/// The most IDs of each kind in a state that is renamed.
const IDS_MAX: usize = 16;

/// Numbers the IDs of each kind from 1, in the order in which they were added.
#[derive(Clone, Copy)]
pub(super) struct Renaming {
    pub(super) clients: Permutation,
    /// The drafts, and then the random IDs.
    ids: [[u32; IDS_MAX]; 2],
    n_ids: [usize; 2],
}

impl Renaming {
    pub(super) fn new(clients: Permutation) -> Self {
        Self { clients, ids: Default::default(), n_ids: [0; 2] }
    }

    /// Gives an ID the next number, unless it has one. `None` if there are too many.
    pub(super) fn add(&mut self, name: Name) -> Option<()> {
        if let Some((kind, id)) = name.id().filter(|_| self.number(name) == 0) {
            *self.ids[kind].get_mut(self.n_ids[kind])? = id;
            self.n_ids[kind] += 1;
        }
        Some(())
    }

    /// A client's new position, or an ID's new number. That is 0 if the ID was never added.
    pub(super) fn number(&self, name: Name) -> u8 {
        match (name, name.id()) {
            (Name::Client(position), _) => self.clients[usize::from(position)],
            (_, id) => id.map_or(0, |(kind, id)| {
                let mut numbered = self.ids[kind][..self.n_ids[kind]].iter().zip(1..);
                numbered.find(|(own, _)| **own == id).map_or(0, |(_, number)| number)
            }),
        }
    }

    pub(super) fn apply(&self, name: Name) -> Name {
        match (name, self.number(name)) {
            (Name::Client(_), number) => Name::Client(number),
            (Name::Draft(_), number) => Name::Draft(number),
            (Name::Random(_), number) => Name::Random(number.into()),
        }
    }

    /// The old number of each draft that has a new one, in the new order.
    pub(super) fn drafts(&self) -> &[u32] {
        &self.ids[0][..self.n_ids[0]]
    }
}

impl Name {
    /// The position of its kind in a [`Renaming`], and its value.
    fn id(self) -> Option<(usize, u32)> {
        match self {
            Self::Client(_) => None,
            Self::Draft(number) => Some((0, number.into())),
            Self::Random(value) => Some((1, value)),
        }
    }
}

/// How an object knows the clients.
#[derive(Clone, Copy, Default)]
pub(super) struct Identities<'a> {
    /// Each client's name and nonce. It is empty if the object knows no clients.
    pub(super) all: &'a [[String; 2]],
    /// The only field that has one, if the object's other strings are data.
    pub(super) field: Option<&'a str>,
}

/// Replaces each name in `json`, in a fixed order.
pub(super) fn replace(
    json: &mut Value,
    clients: Identities<'_>,
    new: &mut dyn FnMut(Name) -> Name,
) {
    match json {
        Value::Number(number) => {
            let draft = number.as_i64().filter(|it| is_draft(*it));
            if let Some(draft) = draft.and_then(|it| u8::try_from(it - DRAFT_BASE).ok())
                && let Name::Draft(draft) = new(Name::Draft(draft))
            {
                *number = (DRAFT_BASE + i64::from(draft)).into();
            }
        }
        Value::String(text) => {
            replace_in_text(text, if clients.field.is_none() { clients.all } else { &[] }, new)
        }
        Value::Array(items) => items.iter_mut().for_each(|item| replace(item, clients, new)),
        Value::Object(fields) => {
            for (mut key, mut value) in std::mem::take(fields) {
                replace_in_text(&mut key, &[], new);
                let field = clients.field.filter(|field| *field != key);
                replace(&mut value, Identities { field, ..clients }, new);
                fields.insert(key, value);
            }
        }
        Value::Null | Value::Bool(_) => {}
    }
}

fn replace_in_text(text: &mut String, clients: &[[String; 2]], new: &mut dyn FnMut(Name) -> Name) {
    for (own, position) in clients.iter().zip(0..) {
        if let Some(form) = own.iter().position(|it| it == text)
            && let Name::Client(position) = new(Name::Client(position))
        {
            return clients[usize::from(position)][form].clone_into(text);
        }
    }
    let starts = text.match_indices(RANDOM_PREFIX).map(|(start, prefix)| start + prefix.len());
    for digits in Vec::from_iter(starts.map(|start| start..start + RANDOM_DIGITS)) {
        if let Some(value) =
            text.get(digits.clone()).and_then(|it| u32::from_str_radix(it, 16).ok())
            && let Name::Random(value) = new(Name::Random(value))
        {
            text.replace_range(digits, &format!("{value:0RANDOM_DIGITS$x}"));
        }
    }
}
