//! Stores one state for all those that differ only in names.
//!
//! Clients that run the same function are interchangeable, so they are sorted by their states. Drafts and
//! random IDs are then numbered in the order in which the state mentions them, and a draft that nothing
//! mentions is dropped. That is sound because a function can only compare [such an ID](function::opaque)
//! for equality. Two equivalent states may still come out differently, which only costs time.

use std::rc::Rc;

use protocol::ids::ObjectKind;
use protocol::provider::ProviderRecord;
use rustc_hash::FxHashMap;
use serde::Serialize;
use serde::de::{DeserializeOwned, DeserializeSeed as _};
use serde_json::Value;

use super::CLIENTS_MAX;
use super::names::{IDENTITY, Identities, Name, Permutation, Renaming, replace};
use super::objects::Id;
use super::system::{State, System};
use crate::client::nonce_of;
use crate::job::Interpreter;

/// The new numbers of this many names fit a key of [`Renamer::renamed`].
const NAMES_MAX: usize = 16;

/// One of the things that a state is made of.
#[derive(Clone, Copy, PartialEq, Eq, Hash)]
pub(super) enum Part {
    Client,
    Object,
    Request,
    /// The set of requests in flight.
    Held,
}

/// The names in a part.
struct Names {
    all: Vec<Name>,
    /// The later ones are a provider's drafts, which matter only if another part mentions them.
    n_mentioned: usize,
}

/// What the renaming has found out so far.
#[derive(Default)]
pub(super) struct Renamer {
    /// For each client, the first one that it is interchangeable with.
    classes: Permutation,
    /// Each client's name and nonce. It is empty if no two clients are interchangeable.
    identities: Vec<[String; 2]>,
    /// By the kind of part, and its ID.
    names: [Vec<Option<Rc<Names>>>; 4],
    /// By the part, and the new numbers of its names.
    renamed: FxHashMap<(Part, Id, u128), Id>,
    /// For each state of a client, the one that stands for it in any position and with any IDs.
    shapes: Vec<Option<Id>>,
}

impl Renamer {
    /// If `has_symmetry` is false, no two clients count as interchangeable.
    pub(super) fn new(interpreters: &[Interpreter<'_>], has_symmetry: bool) -> Self {
        let identity =
            |it: &Interpreter<'_>| [it.client.to_string(), nonce_of(it.client).to_string()];
        let identities = Vec::from_iter(interpreters.iter().map(identity));
        let mut classes = IDENTITY;
        for (class, own) in classes.iter_mut().zip(interpreters).filter(|_| has_symmetry) {
            // A counter keeps a sequence number under its client's name, and a lock's value can be one.
            let is_quoted = |name: &String| {
                ['"', '\'', '`']
                    .iter()
                    .any(|it| own.code.source.contains(&format!("{it}{name}{it}")))
            };
            if !own.code.source.contains("seq") && !identities.as_flattened().iter().any(is_quoted)
            {
                *class = (interpreters.iter().zip(0..))
                    .find(|it| it.0.runs_as(*own))
                    .map_or(*class, |it| it.1);
            }
        }
        let identities = if classes == IDENTITY { Vec::new() } else { identities };
        Self { classes, identities, ..Self::default() }
    }

    pub(super) fn are_interchangeable(&self, one: usize, other: usize) -> bool {
        self.classes[one] == self.classes[other]
    }

    pub(super) fn len(&self) -> usize {
        self.renamed.len()
    }
}

impl System<'_> {
    /// Sorts the interchangeable clients. Of two that are alike, the one that has `used` more of its
    /// attempts comes first.
    pub(super) fn order_clients(
        &mut self,
        state: &State,
        used: &[u8],
    ) -> Result<Permutation, String> {
        let mut order = IDENTITY;
        if self.renamer.identities.is_empty() {
            return Ok(order);
        }
        let mut keys = [(0, false, 0, 0); CLIENTS_MAX];
        for client in 0..self.n_clients() {
            let shape = self.shape(state.clients[client])?;
            keys[client] = (shape, state.is_paused[client], 0, u8::MAX - used[client]);
        }
        let alike = |a: usize, b: usize| a != b && (keys[a].0, keys[a].1) == (keys[b].0, keys[b].1);
        let n_clients = self.n_clients();
        if (0..n_clients).any(|a| (0..a).any(|b| alike(a, b))) {
            for (client, key) in keys.iter_mut().enumerate().take(n_clients) {
                key.2 = self.first_mention(state, client)?;
            }
        }
        for (client, new) in order.iter_mut().enumerate().take(n_clients) {
            let class =
                || (0..n_clients).filter(|it| self.renamer.are_interchangeable(client, *it));
            let rank =
                class().filter(|other| (keys[*other], *other) < (keys[client], client)).count();
            *new = class().nth(rank).map_or(*new, |position| IDENTITY[position]);
        }
        Ok(order)
    }

    /// How soon the objects and the network mention the client, or an ID that it has.
    fn first_mention(&mut self, state: &State, client: usize) -> Result<usize, String> {
        let (own, mut n_before) = (self.names(Part::Client, state.clients[client])?, 0);
        let objects =
            state.objects[..self.objects.nodes.len()].iter().map(|it| (Part::Object, *it));
        for (part, id) in objects.chain([(Part::Held, state.held)]) {
            let names = self.names(part, id)?;
            match names.all[..names.n_mentioned].iter().position(|name| own.all.contains(name)) {
                Some(position) => return Ok(n_before + position),
                None => n_before += names.n_mentioned,
            }
        }
        Ok(usize::MAX)
    }

    fn shape(&mut self, client: Id) -> Result<Id, String> {
        if let Some(Some(known)) = self.renamer.shapes.get(client as usize) {
            return Ok(*known);
        }
        let mut renaming = Renaming::new(self.renamer.classes);
        let names = self.names(Part::Client, client)?;
        let fits =
            names.all.len() <= NAMES_MAX && names.all.iter().all(|it| renaming.add(*it).is_some());
        let shape = if fits { self.rename_part(Part::Client, client, &renaming)? } else { client };
        *slot(&mut self.renamer.shapes, client) = Some(shape);
        Ok(shape)
    }

    /// The state with its clients in this order, and its IDs numbered. `None` if it has to stay as it is.
    pub(super) fn rename(
        &mut self,
        state: &State,
        order: Permutation,
    ) -> Result<Option<(State, Renaming)>, String> {
        if !self.hides_ids && order == IDENTITY {
            return Ok(None);
        }
        let Some(renaming) = self.renaming(state, order)? else { return Ok(None) };
        let mut after =
            State { held: self.rename_part(Part::Held, state.held, &renaming)?, ..*state };
        for (client, new) in order.into_iter().map(usize::from).enumerate().take(self.n_clients()) {
            after.clients[new] =
                self.rename_part(Part::Client, state.clients[client], &renaming)?;
            after.is_paused[new] = state.is_paused[client];
        }
        for object in &mut after.objects[..self.objects.nodes.len()] {
            *object = self.rename_part(Part::Object, *object, &renaming)?;
        }
        Ok(Some((after, renaming)))
    }

    fn renaming(&mut self, state: &State, order: Permutation) -> Result<Option<Renaming>, String> {
        let (mut renaming, mut clients) = (Renaming::new(order), state.clients);
        order.into_iter().zip(state.clients).for_each(|(new, own)| clients[usize::from(new)] = own);
        let nodes = self.objects.nodes;
        // A provider's keys are sorted by their old names, so it numbers only what nothing else has.
        let objects = |is_provider: bool| {
            let all = state.objects.into_iter().zip(nodes);
            all.filter(move |it| (it.1.object_kind() == Some(ObjectKind::Provider)) == is_provider)
                .map(|it| (Part::Object, it.0))
        };
        let clients = clients.into_iter().take(self.n_clients()).map(|it| (Part::Client, it));
        for (part, id) in
            objects(false).chain(clients).chain([(Part::Held, state.held)]).chain(objects(true))
        {
            let names = self.names(part, id)?;
            if names.all.len() > NAMES_MAX
                || names.all[..names.n_mentioned].iter().any(|it| renaming.add(*it).is_none())
            {
                return Ok(None);
            }
        }
        // A client makes the IDs of its first request again whenever it sends that, so those keep their names.
        for client in 0..self.n_clients() {
            if self.makes_random_ids
                && !self.is_working(state, client)
                && let Some(request) = self.next_request(state, client)?
                && (self.names(Part::Request, request)?.all.iter())
                    .any(|name| matches!(name, Name::Random(_)) && renaming.number(*name) > 0)
            {
                return Ok(None);
            }
        }
        Ok(Some(renaming))
    }

    fn names(&mut self, part: Part, id: Id) -> Result<Rc<Names>, String> {
        if let Some(Some(known)) = self.renamer.names[part as usize].get(id as usize) {
            return Ok(Rc::clone(known));
        }
        let mut all = Vec::new();
        let mut add = |name| {
            all.extend((!all.contains(&name)).then_some(name));
            name
        };
        if part == Part::Held {
            for request in self.network.held(id).to_vec() {
                self.names(Part::Request, request)?.all.iter().for_each(|name| _ = add(*name));
            }
        } else {
            let (mut json, node) = self.json(part, id)?;
            replace(&mut json, self.identities_at(node), &mut add);
        }
        let mut drafts = Vec::new();
        match part {
            Part::Client => all.push(Name::Client(IDENTITY[self.clients.position(id)])),
            Part::Object if self.objects.hides_drafts => {
                for (draft, number) in self.objects.get(id).drafts().iter().zip(1..) {
                    if draft.processing.is_some() { &mut all } else { &mut drafts }
                        .push(Name::Draft(number));
                }
            }
            _ => {}
        }
        let names = Rc::new(Names { n_mentioned: all.len(), all: [all, drafts].concat() });
        *slot(&mut self.renamer.names[part as usize], id) = Some(Rc::clone(&names));
        Ok(names)
    }

    pub(super) fn rename_part(
        &mut self,
        part: Part,
        id: Id,
        renaming: &Renaming,
    ) -> Result<Id, String> {
        let names = self.names(part, id)?;
        if names.all.is_empty() {
            return Ok(id);
        }
        let numbers =
            names.all.iter().fold(0, |key, name| key << 8 | u128::from(renaming.number(*name)));
        if let Some(known) = self.renamer.renamed.get(&(part, id, numbers)) {
            return Ok(*known);
        }
        let renamed = self.build(part, id, renaming)?;
        self.renamer.renamed.insert((part, id, numbers), renamed);
        Ok(renamed)
    }

    fn build(&mut self, part: Part, id: Id, renaming: &Renaming) -> Result<Id, String> {
        if part == Part::Held {
            let mut held = self.network.held(id).to_vec();
            for request in &mut held {
                *request = self.rename_part(Part::Request, *request, renaming)?;
            }
            return Ok(self.network.add(held));
        }
        let (mut json, node) = self.json(part, id)?;
        replace(&mut json, self.identities_at(node), &mut |name| renaming.apply(name));
        match (part, node) {
            (Part::Request, Some(node)) => {
                let operation = self.objects.request(id).1.operation();
                let request = operation.deserialize(json).map_err(|it| it.to_string())?;
                self.objects.add_request(&self.objects.nodes[node], request)
            }
            (_, Some(node)) => {
                if self.objects.nodes[node].object_kind() == Some(ObjectKind::Provider) {
                    let mut record: ProviderRecord = from_json(json[0].take())?;
                    record.keys.sort_by(|a, b| a.idempotency_key.cmp(&b.idempotency_key));
                    if self.objects.hides_drafts {
                        let kept =
                            renaming.drafts().iter().filter_map(|it| record.draft((*it).into()));
                        record.drafts = kept.cloned().collect();
                    }
                    json[0] = to_json(&record)?;
                } else if self.database_node == Some(node) {
                    let mut record: sql::Database = from_json(json[0].take())?;
                    record.transactions.sort_by(|a, b| a.connection.cmp(&b.connection));
                    json[0] = to_json(&record)?;
                }
                self.objects.with_storage(id, json)
            }
            (_, None) => {
                let position = renaming.clients[self.clients.position(id)];
                Ok(self.clients.moved(id, position.into(), from_json(json)?))
            }
        }
    }

    /// What can have names in a part, and the position of its object.
    fn json(&self, part: Part, id: Id) -> Result<(Value, Option<usize>), String> {
        Ok(match part {
            Part::Request => {
                let (node, request) = self.objects.request(id);
                (to_json(request)?, Some(*node))
            }
            Part::Object => (self.objects.storage(id), Some(self.objects.get(id).node)),
            _ => (to_json(&self.clients.get(id).job().process())?, None),
        })
    }

    fn identities_at(&self, node: Option<usize>) -> Identities<'_> {
        let all = &self.renamer.identities;
        match node.and_then(|node| self.objects.nodes[node].object_kind()) {
            Some(ObjectKind::Lease | ObjectKind::Server) => Identities { all, field: None },
            Some(ObjectKind::Database) => Identities { all, field: Some("client") },
            _ => Identities::default(),
        }
    }
}

fn slot<T>(all: &mut Vec<Option<T>>, id: Id) -> &mut Option<T> {
    all.resize_with(all.len().max(id as usize + 1), || None);
    &mut all[id as usize]
}

fn to_json(value: &impl Serialize) -> Result<Value, String> {
    serde_json::to_value(value).map_err(|error| error.to_string())
}

fn from_json<T: DeserializeOwned>(json: Value) -> Result<T, String> {
    serde_json::from_value(json).map_err(|error| error.to_string())
}
