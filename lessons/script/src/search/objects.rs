//! Each state that an object has reached, and what a request or the clock did to it.

use function::opaque::{DRAFT_BASE, RANDOM_PREFIX, REVEALED, comparison_reveals, is_draft};
use indexmap::{IndexMap, IndexSet};
use protocol::control::{Control, Crash, HoldTime, can_hold};
use protocol::fence::{Change, Column, Filter, WRITES_MAX};
use protocol::host::Envelope;
use protocol::ids::{Label, Name, NodeId};
use protocol::invariant::Comparison;
use protocol::object::{Reply, Request};
use protocol::provider::{ConfirmDraft, Draft, ProviderReply, RetrieveDraft};
use protocol::sim::{Answer, World};
use protocol::trace::field::stored_column;
use protocol::trace::{Code, CrashPoint, ObjectRecord, Storage};
use protocol::transaction::account::AccountReply;
use protocol::transaction::message::NoVoteReason;
use rustc_hash::{FxBuildHasher, FxHashMap};
use sql::Datum;

use crate::client::Client;
use crate::job::{next_change_ms, stored_values};

/// The position of a state, a request or a response among those stored.
pub(super) type Id = u32;

/// One state of one object.
pub(super) struct Object {
    pub(super) node: usize,
    world: World,
    pub(super) record: Option<ObjectRecord>,
}

/// What can change an object.
#[derive(Clone, Copy, PartialEq, Eq, Hash)]
enum Input {
    Request(Id),
    /// Its clock advances to this Unix time.
    Time(u64),
    /// It crashes and restarts, and may lose its storage.
    Crash {
        is_lost: bool,
    },
}

pub(super) struct Objects<'a> {
    pub(super) nodes: &'a [NodeId],
    /// Whether requests and responses have [opaque](function::opaque) IDs for drafts.
    pub(super) hides_drafts: bool,
    states: IndexMap<String, Object, FxBuildHasher>,
    /// Each with the position of its object.
    requests: IndexSet<(usize, Request), FxBuildHasher>,
    replies: IndexSet<Reply, FxBuildHasher>,
    transitions: FxHashMap<(Id, Input), (Id, Option<Id>)>,
    /// The code of each response.
    codes: Vec<Code>,
    /// The length of all states' texts, which their memory grows with.
    pub(super) text_bytes: usize,
}

pub(super) fn id(position: usize) -> Id {
    Id::try_from(position).unwrap_or(Id::MAX)
}

impl Object {
    pub(super) fn value(&self, field: &str) -> Option<Column> {
        stored_column(self.record.as_ref()?, field)
    }

    pub(super) fn drafts(&self) -> &[Draft] {
        if let Some(ObjectRecord::Provider(record)) = &self.record { &record.drafts } else { &[] }
    }

    pub(super) fn cached_keys(&self) -> impl Iterator<Item = &Label> {
        let cache =
            if let Some(ObjectRecord::Cache(cache)) = &self.record { Some(cache) } else { None };
        cache.into_iter().flat_map(|cache| cache.entries.keys())
    }

    /// Whether the result of a request would depend on the value of an opaque ID.
    fn is_revealed_by(&self, request: &Request) -> bool {
        let stored = |column: &Label| self.value(column.as_str()).unwrap_or(Column::Null);
        let reveals = |Filter { column, comparison, value }: &Filter| {
            let is_equality = matches!(comparison, Comparison::Equal | Comparison::Unequal);
            match (stored(column), value) {
                (Column::Number(own), Column::Number(other)) => {
                    comparison_reveals(own, *other, is_equality)
                }
                (Column::Text(own), Column::Text(other)) => {
                    !is_equality && (own.contains(RANDOM_PREFIX) || other.contains(RANDOM_PREFIX))
                }
                _ => false,
            }
        };
        match request {
            Request::Modify(modify) => {
                modify.filters.iter().any(reveals)
                    || matches!(&modify.change, Change::Add(amounts)
                        if amounts.keys().any(|column| is_draft(stored(column).number())))
            }
            Request::Query(it) | Request::Execute(it)
                if let Some(ObjectRecord::Database(database)) = &self.record =>
            {
                let is_random =
                    |it: &&Datum| matches!(it, Datum::Text(text) if text.contains(RANDOM_PREFIX));
                database.ordering_values(&it.statement).iter().any(is_random)
            }
            // A retry is compared with the first write under its key, which a full record may have archived.
            Request::Write(write) if let Some(ObjectRecord::Resource(record)) = &self.record => {
                let mut firsts =
                    record.writes.iter().filter(|it| Some(&it.write_id) == write.write_id.as_ref());
                firsts.any(|first| comparison_reveals(first.value, write.value.get(), true))
                    || record.writes.len() >= WRITES_MAX && is_draft(write.value.get())
            }
            _ => false,
        }
    }

    /// When one of its values next changes by itself.
    pub(super) fn change_ms(&self) -> Option<u64> {
        next_change_ms(self.record.as_ref()?)
    }

    /// When its lock, or the delay after its lock, ends.
    pub(super) fn lock_expiry_ms(&self) -> Option<u64> {
        match self.record.as_ref()? {
            ObjectRecord::Lease(lease) => {
                let grant = lease.holder.as_ref().map(|_| lease.expires_at_ms);
                grant.or(lease.lock_delay.as_ref().map(|delay| delay.until_ms))
            }
            ObjectRecord::Server(server) => Some(server.held.as_ref()?.expires_at_ms),
            _ => None,
        }
    }

    /// When it forgets its oldest idempotency key.
    pub(super) fn key_expiry_ms(&self) -> Option<u64> {
        if let ObjectRecord::Provider(record) = self.record.as_ref()? {
            record.next_expiry_ms()
        } else {
            None
        }
    }

    /// Whether this lease's current grant is the one that `client` knows as `name`.
    pub(super) fn is_held_by(&self, client: &Client, name: &Name) -> bool {
        let Some(ObjectRecord::Lease(lease)) = &self.record else { return false };
        lease.holder.as_ref().is_some_and(|holder| holder.name == *client.name())
            && client.token(name).is_some_and(|token| token.get() == lease.token)
    }
}

impl<'a> Objects<'a> {
    pub(super) fn new(nodes: &'a [NodeId], hides_drafts: bool) -> Self {
        let (states, requests, replies, transitions, codes, text_bytes) = Default::default();
        Self { nodes, hides_drafts, states, requests, replies, transitions, codes, text_bytes }
    }

    pub(super) fn len(&self) -> usize {
        self.states.len()
    }

    pub(super) fn get(&self, state: Id) -> &Object {
        &self.states[state as usize]
    }

    /// Stores the state that the object at position `node` has in `world`.
    pub(super) fn add(&mut self, node: usize, world: &World) -> Id {
        let name = &self.nodes[node];
        let entry = self.states.entry(world.stored_state(name));
        let position = entry.index();
        entry.or_insert_with_key(|text| {
            self.text_bytes += text.len();
            Object { node, world: world.copy_of(name), record: world.record(name) }
        });
        id(position)
    }

    pub(super) fn n_transitions(&self) -> usize {
        self.transitions.len()
    }

    pub(super) fn storage(&self, state: Id) -> serde_json::Value {
        self.get(state).world.storage(&self.nodes[self.get(state).node])
    }

    /// The state in which the object has this storage instead.
    pub(super) fn with_storage(
        &mut self,
        state: Id,
        storage: serde_json::Value,
    ) -> Result<Id, String> {
        let Object { node, world, .. } = self.get(state);
        let (position, mut world) = (*node, world.copy_of(&self.nodes[*node]));
        world.set_storage(&self.nodes[position], storage).map_err(|error| error.to_string())?;
        Ok(self.add(position, &world))
    }

    pub(super) fn add_request(&mut self, to: &NodeId, request: Request) -> Result<Id, String> {
        let node = self.nodes.iter().position(|node| node == to);
        let node = node.ok_or_else(|| format!("{} is not declared", to.name()))?;
        request.problem().map_or(Ok(()), Err)?;
        Ok(id(self.requests.insert_full((node, request)).0))
    }

    /// The position of a request's object, and the request.
    pub(super) fn request(&self, request: Id) -> &(usize, Request) {
        &self.requests[request as usize]
    }

    pub(super) fn reply(&self, reply: Id) -> &Reply {
        &self.replies[reply as usize]
    }

    /// The object's next state, and its response.
    pub(super) fn handle(&mut self, state: Id, request: Id) -> Result<(Id, Option<Id>), String> {
        self.transition(state, Input::Request(request))
    }

    /// Whether a request can have no effect, now or in any later state of its object. That relies on
    /// what never goes back outside a lock service: versions, high-water marks, a store's idempotency
    /// keys, confirmed drafts, and an account's votes and outcomes.
    pub(super) fn is_spent(&mut self, state: Id, request: Id) -> Result<bool, String> {
        // Nothing could ever mention such a draft.
        if self.hides_drafts && matches!(self.request(request).1, Request::CreateDraft(_)) {
            return Ok(true);
        }
        if self.request(request).1.connection().is_some() {
            return Ok(false);
        }
        let (after, Some(reply)) = self.handle(state, request)? else { return Ok(false) };
        let code = &self.codes[reply as usize];
        let is_final = match self.request(request).1 {
            Request::Select(_) | Request::RetrieveDraft(_) | Request::GetKey(_) => true,
            Request::Read(_) | Request::CountEffects(_) => code.is_success(),
            Request::Modify(_) => *code == Code::Fenced,
            Request::Write(_) | Request::Claim(_) | Request::Apply(_) => {
                matches!(code, Code::Changed | Code::Fenced | Code::Duplicate)
            }
            Request::ConfirmDraft(_) => *code == Code::Duplicate,
            // A full account stores no vote, and can vote yes later.
            Request::PrepareHold(_) => !matches!(
                self.reply(reply),
                Reply::Account(AccountReply::No { reason: NoVoteReason::Full })
            ),
            Request::CommitHold(_) | Request::AbortHold(_) => {
                matches!(code, Code::Duplicate | Code::Committed | Code::Aborted)
            }
            _ => false,
        };
        Ok(is_final && after == state)
    }

    pub(super) fn have_same_values(&self, before: &[Id], after: &[Id]) -> bool {
        let values = |state| self.get(state).record.as_ref().map(stored_values).unwrap_or_default();
        before.iter().zip(after).all(|(old, new)| old == new || values(*old) == values(*new))
    }

    pub(super) fn advance(&mut self, state: Id, to_ms: u64) -> Result<Id, String> {
        match self.nodes[self.get(state).node].object_kind().is_some_and(can_hold) {
            true => Ok(self.transition(state, Input::Time(to_ms))?.0),
            false => Ok(state),
        }
    }

    pub(super) fn crash(&mut self, state: Id, storage: Option<Storage>) -> Result<Id, String> {
        Ok(self.transition(state, Input::Crash { is_lost: storage == Some(Storage::Lost) })?.0)
    }

    fn with_real_draft(&self, mut request: Request) -> Result<Request, String> {
        if let Request::ConfirmDraft(ConfirmDraft { draft, .. })
        | Request::RetrieveDraft(RetrieveDraft { draft }) = &mut request
            && self.hides_drafts
            && draft.get() > 0
        {
            let number = draft.get().checked_sub(DRAFT_BASE.unsigned_abs());
            *draft = number.and_then(|it| it.try_into().ok()).ok_or(REVEALED)?;
        }
        Ok(request)
    }

    fn transition(&mut self, state: Id, input: Input) -> Result<(Id, Option<Id>), String> {
        if let Some(known) = self.transitions.get(&(state, input)) {
            return Ok(*known);
        }
        let position = self.get(state).node;
        let node = &self.nodes[position];
        let mut world = self.get(state).world.copy_of(node);
        let mut reply = None;
        match input {
            Input::Request(request) => {
                let request = &self.request(request).1;
                if self.get(state).is_revealed_by(request) {
                    return Err(REVEALED.to_owned());
                }
                reply = respond(&mut world, node, self.with_real_draft(request.clone())?);
                if let Some(Reply::Provider(ProviderReply::Created { draft })) = &mut reply
                    && self.hides_drafts
                {
                    *draft += DRAFT_BASE.unsigned_abs();
                }
            }
            Input::Time(at_ms) => {
                world.hold_time(node, HoldTime::new(at_ms)).map_err(|error| error.0)?;
            }
            Input::Crash { is_lost } => {
                let crash = Crash {
                    at: CrashPoint::Now,
                    stay_down: true,
                    n: None,
                    storage: is_lost.then_some(Storage::Lost),
                    message: None,
                    from: None,
                };
                for control in [Control::Crash(crash), Control::Restart] {
                    world.control(node, control).map_err(|error| error.0)?;
                }
            }
        }
        let reply = reply.map(|reply| id(self.replies.insert_full(reply).0));
        self.codes.extend(self.replies.iter().skip(self.codes.len()).map(Reply::code));
        let result = (self.add(position, &world), reply);
        self.transitions.insert((state, input), result);
        Ok(result)
    }
}

/// Runs a request to its end, even if the object handles it in two halves.
fn respond(world: &mut World, node: &NodeId, request: Request) -> Option<Reply> {
    let ticket = world.submit(node, &Envelope::default(), request);
    loop {
        match world.answer(ticket) {
            Some(Answer::Reply { reply, .. }) => return Some(reply),
            Some(Answer::Unavailable(_)) => return None,
            None => world.advance_to(world.next_event_ms()?),
        }
    }
}
