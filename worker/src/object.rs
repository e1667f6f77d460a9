//! The one shell around every machine: request in, turn written, lab told, answer out.
//!
//! The order of things is the contract. A request is checked whole before anything is
//! touched. The machine takes its step, and in one synchronous turn the record's changed
//! rows, the host's record, the events and the alarm are written. Then the lab is told,
//! then the caller is answered. The platform's output gate makes "write, then reply" safe;
//! the order says it all the same.
//!
//! Invariant: no borrow of the object's memory lives across an `await`. Other requests do
//! come in at each one, so what is read after it is read anew.
//!
//! What it does not do: it decides nothing about a protocol ([`protocol::host`] and the
//! machines do), and it knows no SQL ([`crate::shell::stored_object`] does).

use core::cell::{Cell, RefCell};
use std::collections::BTreeMap;
use std::rc::Rc;
use std::time::Duration;

use protocol::advice::{self, Answering};
use protocol::control::{Control, OutboxAction};
use protocol::host::{Envelope, Turn, Unavailable};
use protocol::ids::{FencingToken, Name, NodeId};
use protocol::machine::Machine;
use protocol::object::{Addressed, Reply, Request};
use protocol::rules::Rules;
use protocol::trace::{CrashPoint, DeliveryMode, MessageId};
use serde::Serialize;
use serde_json::json;
use wasm_bindgen_futures::spawn_local;
use worker::{Delay, Env, Response, State};

use crate::answer::Answer;
use crate::awake::Awake;
use crate::bindings::LABS;
use crate::body;
use crate::call_error::{CallError, INJECTED};
use crate::calls::{Heard, call};
use crate::clock::now_ms;
use crate::crash::{abort_after_reply, abort_soon};
use crate::external_stores;
use crate::incoming::Incoming;
use crate::lab::terms::{LAB_GONE, Registration, touch_every_ms};
use crate::problem::Problem;
use crate::routes::{ObjectAction, Route, path_and_query, route};
use crate::shell::stored_object::StoredObject;
use crate::store::ring_again;
use crate::yield_now;

#[path = "object/control.rs"]
mod by_hand;
#[path = "object/caller.rs"]
mod caller;
#[path = "object/messaging.rs"]
mod carrier;
#[path = "object/inspect.rs"]
mod inspect;
#[path = "object/reporting.rs"]
mod lab_call;
#[path = "storage/record_json.rs"]
mod record_json;
#[path = "object/stored_object.rs"]
pub(crate) mod stored_object;
#[path = "object/unsent_events.rs"]
mod unsent_events;

use caller::GrantKnown;
use carrier::Carrier;
use lab_call::LabCall;

/// The entry that says that there is something in a store outside.
const HAS_STORED_OUTSIDE: &str = "has_stored_outside";

/// The answer of an object that is not over.
const UNDER_WAY: u16 = 409;

/// How long a store that is not slow any more may take to notice, in ms.
const HEALED_MS: u64 = 20;

/// One object: a machine, its disk and its lab.
pub(crate) struct Shell<M: Machine> {
    pub(crate) state: State,
    pub(crate) env: Env,
    pub(crate) stored: RefCell<Option<StoredObject<M>>>,
    /// The call to the lab that is under way.
    pub(crate) lab_call: RefCell<Option<LabCall>>,
    /// Messages and callers that are under way.
    pub(crate) carrier: Carrier<M>,
    /// Whose grants have been shown here.
    grants: RefCell<BTreeMap<(Name, FencingToken), GrantKnown>>,
    /// Counts deletions: what was awaited across one must not bring the object back.
    generation: Cell<u64>,
    /// A crash is on its way; nothing may start any more.
    is_crashing: Cell<bool>,
    /// Counts how often all faults were taken away.
    n_heals: Cell<u64>,
    /// The lab is told at least this often that it is in use.
    pub(crate) touch_every_ms: u64,
    pub(crate) awake: Awake,
}

impl<M: Addressed + 'static> Shell<M> {
    pub(crate) fn new(state: State, env: Env) -> Self {
        let touch_every_ms = touch_every_ms(&env);
        Self {
            state,
            env,
            stored: RefCell::new(None),
            lab_call: RefCell::new(None),
            carrier: Carrier::new(),
            grants: RefCell::default(),
            generation: Cell::new(0),
            is_crashing: Cell::new(false),
            n_heals: Cell::new(0),
            touch_every_ms,
            awake: Awake::default(),
        }
    }

    /// Answers a request, whatever it is.
    pub(crate) async fn answer(self: Rc<Self>, request: Incoming) -> Result<Answer, Problem> {
        let _awake = self.awake.stay();
        yield_now::take(|idle| self.state.wait_until(idle)).await;
        self.wake_up().await;
        self.handle(request).await
    }

    /// Looks up the alarm of an object that comes back from its sleep. Without it, it would be set
    /// anew with the next write.
    async fn wake_up(&self) {
        if self.stored.borrow().is_some() {
            return;
        }
        let found = self.state.storage().get_alarm().await;
        if let (Ok(at_ms), Ok(true)) = (found, self.restore()) {
            let at_ms = at_ms.map(i64::cast_unsigned);
            _ = self.with_stored(|stored| {
                stored.find_alarm(at_ms);
                Ok(())
            });
        }
    }

    /// The alarm rang. An error asks the runtime to ring again, a few times.
    pub(crate) async fn alarm(self: Rc<Self>) -> worker::Result<Response> {
        let _awake = self.awake.stay();
        if self.is_crashing.get() {
            return Err("the object is crashing".into());
        }
        match self.ring().await {
            // Nothing that is here, or that is still here, needs the alarm.
            Ok(()) | Err(Problem::UnknownLab) => {}
            // What the object did not write it has not done: it rings again at once.
            Err(problem) if self.is_crashing() => return Err(format!("{problem:?}").into()),
            Err(problem) => ring_again(&self.state, &problem).await?,
        }
        Response::empty()
    }

    async fn ring(self: &Rc<Self>) -> Result<(), Problem> {
        if !self.restore()? {
            return Ok(());
        }
        let now_ms = now_ms();
        let (turn, ordinal) = self.with_running(|stored| {
            stored.used.requests += 1;
            let mut turn = stored.host.alarm(now_ms, false);
            self.note_crash(&turn);
            let ordinal = self.or_end(stored.write_after_ring(&self.state, &mut turn, now_ms))?;
            Ok((turn, ordinal))
        })?;
        self.conclude(turn, ordinal, None).await?;
        Ok(())
    }

    async fn handle(self: &Rc<Self>, incoming: Incoming) -> Result<Answer, Problem> {
        let (path, _) = path_and_query(&incoming.path);
        if path == "/internal/forget" {
            return self.forget().await;
        }
        if path == "/internal/wake" {
            return self.wake();
        }
        if path == "/internal/over" {
            return self.tell_over();
        }
        if path == "/internal/deliver" {
            return self.receive(&incoming.body).await;
        }
        if let Some(word) = path.strip_prefix("/internal/delivery/") {
            let mode = if word == "manual" { DeliveryMode::Manual } else { DeliveryMode::Auto };
            if !self.restore()? {
                return Err(Problem::UnknownLab);
            }
            return self.set_delivery(mode).await;
        }
        if let Some(token) = path.strip_prefix("/internal/grant/") {
            return self.tell_grant(token);
        }
        let Route::Object { lab, kind, name, action } = route(&incoming.method, path)? else {
            return Err(Problem::UnknownRoute);
        };
        let node = NodeId::Object(kind, name);
        match action {
            ObjectAction::Inspect => {
                self.look(lab, &node).await?;
                self.inspect()
            }
            ObjectAction::Tables => {
                self.look(lab, &node).await?;
                let tables = self.with_stored(|stored| {
                    self.or_end(stored.catch_up(&self.state))?;
                    stored.tables_json(&self.state)
                })?;
                Ok(Answer::ok(tables.to_string()))
            }
            ObjectAction::Outbox => {
                self.look(lab, &node).await?;
                let outbox = self.with_stored(|stored| Ok(json!(stored.host.record().outbox)))?;
                Ok(Answer::ok(json!({ "messages": outbox }).to_string()))
            }
            ObjectAction::Message { id, action } => {
                self.must_exist(lab, &node).await?;
                self.note_use()?;
                match action {
                    OutboxAction::Deliver => self.deliver_by_hand(id).await,
                    _ => self.control(Control::Outbox { id, action }).await,
                }
            }
            ObjectAction::Operation(operation) => {
                let request = body::parse_request(operation, incoming.json()?)?;
                let (asked, patience_ms) = (request.clone(), request.patience_ms());
                let (trace, from) = (incoming.trace.as_deref(), incoming.from.as_deref());
                let mut envelope = crate::envelope::envelope(trace, from, &request)?;
                let input = M::input(request).ok_or(Problem::UnknownRoute)?;
                self.ensure(lab, &node).await?;
                self.note_use()?;
                if trace.is_none() {
                    self.name_caller(lab, &asked, &mut envelope).await?;
                } else if envelope.is_handed_on {
                    self.check_grant(lab, &asked, &mut envelope).await?;
                }
                self.hold_up(&envelope, operation.as_str()).await?;
                let reply = self.operate(&asked, &envelope, input, patience_ms).await?;
                self.reply_to(&asked, &reply, envelope.has_unknown_grant)
            }
            ObjectAction::Control(word) => {
                let control = body::parse_control(kind, word, incoming.json()?)?;
                self.ensure(lab, &node).await?;
                self.note_use()?;
                self.control(control).await
            }
        }
    }

    // ---- use and rest ------------------------------------------------------------------

    /// Somebody outside asks for something. The next call to the lab says so.
    fn note_use(&self) -> Result<(), Problem> {
        self.with_stored(|stored| {
            stored.is_in_use = true;
            Ok(())
        })
    }

    /// Somebody outside looks. That writes nothing but an alarm that was lost, so the lab is told now
    /// and then.
    async fn look(&self, lab: &str, node: &NodeId) -> Result<(), Problem> {
        self.must_exist(lab, node).await?;
        self.note_use()?;
        let ordinal = self.with_stored(|stored| {
            self.or_end(stored.write_alarm(&self.state))?;
            Ok(stored.unsent.last_ordinal())
        })?;
        self.tell_lab(ordinal).await
    }

    /// The lab is in use again: what was due while nobody was there is done now.
    fn wake(&self) -> Result<Answer, Problem> {
        if self.restore()? {
            self.with_stored(|stored| {
                stored.used.requests += 1;
                stored.n_wakes += 1;
                self.or_end(stored.write_alarm(&self.state))
            })?;
        }
        Ok(Answer::ok("{}"))
    }

    /// Whether the object has done all it is there for, and has nothing left to tell.
    fn tell_over(&self) -> Result<Answer, Problem> {
        let is_over = self.restore()?
            && self.with_stored(|stored| {
                stored.used.requests += 1;
                let is_told = stored.unsent.has_sent(stored.unsent.last_ordinal());
                let is_empty = stored.host.record().outbox.is_empty();
                Ok(stored.host.machine().is_over() && is_empty && is_told)
            })?;
        Ok(Answer::with_status(if is_over { 200 } else { UNDER_WAY }, "{}"))
    }

    // ---- coming to be, and ceasing to --------------------------------------------------

    /// Makes sure that the object is in memory; a new one asks its lab first. Nothing is
    /// stored for a lab that does not exist.
    pub(crate) async fn ensure(&self, lab: &str, node: &NodeId) -> Result<(), Problem> {
        if self.restore()? {
            return Ok(());
        }
        if let NodeId::Object(_, name) = node
            && let Some(problem) = name.problem()
        {
            return Err(Problem::Malformed(format!("The name in the path: {problem}")));
        }
        let generation = self.generation.get();
        let path = format!("register?node={node}");
        let registration: Registration = match call(&self.env, LABS, lab, &path, "").await {
            Heard::Answer { status: 200, text } => serde_json::from_str(&text)?,
            Heard::Answer { status: LAB_GONE, .. } => return Err(Problem::UnknownLab),
            Heard::Answer { status: 429, text } => return Err(Problem::Quota(text)),
            Heard::Nothing(CallError::UsedUp) => return Err(Problem::used_up()),
            heard => return Err(Problem::Internal(format!("register {node}: {heard:?}"))),
        };
        if generation != self.generation.get() {
            return Err(Problem::UnknownLab);
        }
        // Another request may have been here meanwhile.
        if !self.restore()? {
            *self.memory()? = Some(StoredObject::create(lab, node, &registration));
        }
        Ok(())
    }

    /// Reads the object from disk, unless it is in memory.
    fn restore(&self) -> Result<bool, Problem> {
        if self.is_crashing.get() {
            return Err(Problem::Unavailable(Unavailable::Crashed));
        }
        let mut memory = self.memory()?;
        if memory.is_none() {
            *memory = StoredObject::restore(&self.state)?;
        }
        Ok(memory.is_some())
    }

    async fn must_exist(&self, lab: &str, node: &NodeId) -> Result<(), Problem> {
        if self.restore()? {
            return Ok(());
        }
        Err(match call(&self.env, LABS, lab, "exists", "").await {
            Heard::Answer { status: 200, .. } => Problem::UnknownObject(node.to_string()),
            Heard::Answer { status: LAB_GONE, .. } => Problem::UnknownLab,
            Heard::Nothing(CallError::UsedUp) => Problem::used_up(),
            heard => Problem::Internal(format!("the lab of {node}: {heard:?}")),
        })
    }

    /// Deletes everything, because the lab is deleted: first what is in a store outside, since nobody
    /// else knows of it. Whoever fails there is asked again by the lab.
    pub(crate) async fn forget(&self) -> Result<Answer, Problem> {
        let has_stored = self.state.storage().get::<bool>(HAS_STORED_OUTSIDE).await?.is_some();
        if has_stored && self.restore()? {
            let owner = self.with_stored(|stored| Ok(stored.owner()))?;
            external_stores::forget(&self.env, &owner).await.map_err(Problem::Internal)?;
        }
        self.generation.set(self.generation.get() + 1);
        *self.memory()? = None;
        self.state.storage().delete_alarm().await?;
        self.state.storage().delete_all().await?;
        Ok(Answer::ok("{}"))
    }

    // ---- what is asked -----------------------------------------------------------------

    async fn operate(
        self: &Rc<Self>,
        asked: &Request,
        envelope: &Envelope,
        input: M::Input,
        patience_ms: u64,
    ) -> Result<Reply, Problem> {
        let (now_ms, operation) = (now_ms(), asked.operation().as_str());
        let (turn, ordinal) = self.with_running(|stored| {
            stored.check_lab()?;
            if stored.unsent.is_full() {
                return Err(Problem::Interrupted);
            }
            stored.used.requests += 1;
            stored.fetch_known(&self.state, stored.host.asks_for(&input))?;
            let turn = stored.host.request(now_ms, envelope, operation, input);
            self.note_crash(&turn);
            let ordinal = self.or_end(stored.write(&self.state, &turn, &envelope.events))?;
            Ok((turn, ordinal))
        })?;
        let (loses_reply, then, delay_ms) = (turn.loses_reply, turn.then, turn.reply_delay_ms);
        if let Some(reason) = turn.unavailable {
            self.tell_lab(ordinal).await?;
            if let Some(then) = then {
                self.take_over(asked, then).await?;
            }
            return Err(Problem::Unavailable(reason));
        }
        let waits = turn.waits.map(|ticket| (ticket, self.carrier.wait(ticket)));
        let reply = match turn.reply.clone() {
            // The object goes on by itself: nobody waits for what follows.
            Some(reply) if turn.deferred.is_some() && turn.crash.is_none() => {
                self.tell_lab(ordinal).await?;
                let (shell, request) = (Rc::clone(self), envelope.request.clone());
                spawn_local(async move {
                    if let Err(problem) = shell.conclude(turn, ordinal, request.as_ref()).await {
                        worker::console_warn!("what followed an answer failed: {problem:?}");
                    }
                });
                Some(reply)
            }
            _ => self.conclude(turn, ordinal, envelope.request.as_ref()).await?,
        };
        let reply = match (reply, waits) {
            (Some(reply), _) => reply,
            (None, Some((ticket, reply))) => self.await_reply(ticket, reply, patience_ms).await?,
            // Its answer would have come later, and the object ends now.
            (None, None) if self.is_crashing() => {
                return Err(Problem::Unavailable(Unavailable::Crashed));
            }
            (None, None) => return Err(Problem::Internal("a step without a reply".to_owned())),
        };
        if let Some(then) = then {
            self.take_over(asked, then).await?;
        }
        if delay_ms > 0 {
            Delay::from(Duration::from_millis(delay_ms)).await;
        }
        if loses_reply {
            return Err(Problem::Unavailable(Unavailable::Lost));
        }
        Ok(M::reply(reply))
    }

    /// What follows once a turn is written: its second half, its crash, the lab, whoever
    /// waits, the messages. The answer is the turn's own.
    pub(crate) async fn conclude(
        self: &Rc<Self>,
        mut turn: Turn<M>,
        mut ordinal: u64,
        request: Option<&MessageId>,
    ) -> Result<Option<M::Reply>, Problem> {
        let _awake = self.awake.stay();
        let crash_of_first = turn.crash;
        let mut reply = None;
        while let Some((delay_ms, input)) = turn.deferred.take() {
            // The first half is durable and others act on it: the log shows it now, and whoever
            // it answers is told.
            self.tell_lab(ordinal).await?;
            self.carrier.tell(std::mem::take(&mut turn.answers));
            reply = reply.or(turn.reply.take());
            self.await_store(delay_ms).await;
            let input = self.ask_store(input).await?;
            (turn, ordinal) = self.with_running(|stored| {
                let turn = stored.host.deferred(now_ms(), request, input);
                let ordinal = self.written(stored, &turn)?;
                Ok((turn, ordinal))
            })?;
        }
        match turn.crash.or(crash_of_first) {
            Some(point) => self.crash(point, &turn).await?,
            // The messages take the events along.
            None if self.takes_events_along(&turn)? => {}
            None => self.tell_lab(ordinal).await?,
        }
        self.carrier.tell(turn.answers);
        self.carry();
        self.rest()?;
        Ok(turn.reply.or(reply))
    }

    /// What a store outside says to this input, if it is about one.
    async fn ask_store(&self, input: M::Input) -> Result<M::Input, Problem> {
        let Some(statement) = M::asks_store(&input) else { return Ok(input) };
        let owner = self.with_stored(|stored| Ok(stored.owner()))?;
        // Before anything is stored there: whoever deletes this object has to know.
        self.state.storage().put(HAS_STORED_OUTSIDE, true).await?;
        let said = external_stores::perform(&self.env, &owner, statement).await;
        Ok(M::hears_store(input, said))
    }

    /// A slow store answers after this time, or as soon as the object has no faults any more.
    async fn await_store(&self, delay_ms: u64) {
        let (end_ms, n_heals) = (now_ms() + delay_ms, self.n_heals.get());
        while self.n_heals.get() == n_heals {
            let left_ms = end_ms.saturating_sub(now_ms());
            if left_ms == 0 {
                return;
            }
            Delay::from(Duration::from_millis(left_ms.min(HEALED_MS))).await;
        }
    }

    /// With nothing under way here, the runtime puts the object to sleep after a while: what it
    /// knows of calls that wait elsewhere has to be on disk by then.
    pub(crate) fn rest(&self) -> Result<(), Problem> {
        if self.is_crashing() || self.carrier.is_busy() {
            return Ok(());
        }
        self.with_stored(|stored| {
            if stored.host.remember() { self.or_end(stored.catch_up(&self.state)) } else { Ok(()) }
        })
    }

    /// Writes a turn down; nothing may start any more if it crashes.
    pub(crate) fn written(
        &self,
        stored: &mut StoredObject<M>,
        turn: &Turn<M>,
    ) -> Result<u64, Problem> {
        self.note_crash(turn);
        self.or_end(stored.write(&self.state, turn, &[]))
    }

    /// From here on nothing starts any more, until the object is there anew.
    fn note_crash(&self, turn: &Turn<M>) {
        if turn.crash.is_some() {
            self.is_crashing.set(true);
        }
    }

    /// Whether messages leave now that take along all there is to tell.
    fn takes_events_along(&self, turn: &Turn<M>) -> Result<bool, Problem> {
        self.with_stored(|stored| Ok(turn.only_sends() && stored.host.lets_leave(now_ms(), turn)))
    }

    pub(crate) fn is_crashing(&self) -> bool {
        self.is_crashing.get()
    }

    /// Ends the object. That it crashed is durable, and the lab knows, before anything is
    /// lost. Comes back only when the reply is to be sent first.
    async fn crash(&self, point: CrashPoint, turn: &Turn<M>) -> Result<(), Problem> {
        self.state.storage().sync().await?;
        // What has left arrives, whatever becomes of its sender: the runtime would call it back.
        self.carrier.arrive().await;
        let ordinal = self.with_stored(|stored| Ok(stored.unsent.last_ordinal()))?;
        self.tell_lab(ordinal).await?;
        if point == CrashPoint::AfterSend {
            self.carry_parting(&turn.parting).await?;
            abort_after_reply(self.state.as_raw(), INJECTED);
            return Ok(());
        }
        if point == CrashPoint::BeforePersist {
            // Written now, and ended in the same turn: these writes are really lost.
            self.with_stored(|stored| stored.write_and_lose(&self.state, turn))?;
        }
        abort_soon(self.state.as_raw(), INJECTED);
        // The runtime rejects this and every other call that is still open.
        core::future::pending().await
    }

    /// The answer to an operation. A refusal says what to do.
    fn reply_to(
        &self,
        request: &Request,
        reply: &Reply,
        has_unknown_grant: bool,
    ) -> Result<Answer, Problem> {
        #[derive(Serialize)]
        struct Answered<'a> {
            #[serde(flatten)]
            reply: &'a Reply,
            #[serde(skip_serializing_if = "Option::is_none")]
            detail: Option<String>,
        }
        let (rules, clock_ms) = self.with_stored(|stored| {
            let clock_ms = stored.host.clock_ms(now_ms());
            Ok((stored.host.record().rules.entries(), clock_ms))
        })?;
        let answering = Answering { rules: &rules, clock_ms, has_unknown_grant };
        let detail = advice::detail(request, reply, &answering);
        self.reply(&Answered { reply, detail })
    }

    fn reply<T: Serialize>(&self, reply: &T) -> Result<Answer, Problem> {
        let (lamport, log_seq) = self.with_stored(|stored| {
            let (record, lab) = (stored.host.record(), stored.lab_answer);
            Ok((record.tracing.then_some(record.lamport), record.tracing.then_some(lab.last_seq)))
        })?;
        Ok(Answer { lamport, log_seq, ..Answer::ok(serde_json::to_string(reply)?) })
    }

    // ---- memory ------------------------------------------------------------------------

    fn memory(&self) -> Result<core::cell::RefMut<'_, Option<StoredObject<M>>>, Problem> {
        let memory = self.stored.try_borrow_mut();
        memory.map_err(|_| Problem::Internal("the object's memory is in use".to_owned()))
    }

    /// Works on the object in memory. It is gone when the lab was deleted meanwhile.
    pub(crate) fn with_stored<T>(
        &self,
        work: impl FnOnce(&mut StoredObject<M>) -> Result<T, Problem>,
    ) -> Result<T, Problem> {
        work(self.memory()?.as_mut().ok_or(Problem::UnknownLab)?)
    }

    /// Works on an object that runs. Whoever has waited for something asks here again: what an object
    /// does behind the beginning of its crash would be in the log, and lost.
    pub(crate) fn with_running<T>(
        &self,
        work: impl FnOnce(&mut StoredObject<M>) -> Result<T, Problem>,
    ) -> Result<T, Problem> {
        if self.is_crashing() {
            return Err(Problem::Unavailable(Unavailable::Crashed));
        }
        self.with_stored(work)
    }

    /// A write that failed leaves memory ahead of the disk: end the object.
    pub(crate) fn or_end<T>(&self, written: Result<T, Problem>) -> Result<T, Problem> {
        written.inspect_err(|problem| {
            self.is_crashing.set(true);
            abort_soon(self.state.as_raw(), problem.as_end());
        })
    }
}
