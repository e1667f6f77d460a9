//! The lab: one learner's world. It keeps the log that every view is made from, knows
//! which objects there are, and deletes all of it when nobody has used it for a day.
//!
//! Invariant: an event that the lab has acknowledged is on disk with its number, and every
//! open socket has been sent it, or is sent it as soon as the socket's own number says
//! that it is behind. After the lab is forgotten, nothing of it is on any disk.
//!
//! What it does not do: it does not look at what events say, and it is not asked when a
//! lease is granted or a write fenced. With tracing off an object needs it once.

use core::cell::{Cell, RefCell, RefMut};
use std::collections::BTreeSet;

use futures_util::stream::{self, StreamExt as _};
use protocol::control::Delivery;
use protocol::ids::{MAX_SAFE_INTEGER, ObjectKind};
use protocol::rules::Preset;
use protocol::trace::{DeliveryMode, TraceEvent, TraceKind};
use serde::Deserialize;
use serde_json::json;
use serde_json::value::to_raw_value;
use worker::{Env, Request, Response, State};
use worker::{WebSocketRequestResponsePair, console_error, console_log, console_warn};

use crate::answer::Answer;
use crate::awake::{Awake, Reason};
use crate::bindings;
use crate::calls::{Heard, call};
use crate::clock::now_ms;
use crate::crash::abort_soon;
use crate::incoming::{INTERNAL, Incoming, respond};
use crate::lab::log::{Sequenced, object_node};
use crate::lab::stored_lab::{About, SCHEMA, StoredLab};
use crate::lab::terms::{
    LAB_GONE, LOG_FULL, Registration, idle_ms, next_hour_ms, requests_per_hour, rest_ms,
    touch_every_ms,
};
use crate::object_report::{LabAnswer, ObjectReport, WrittenEvent};
use crate::problem::Problem;
use crate::routes::{LabAction, Route, is_view, local_part, path_and_query, query_number, route};
use crate::store::ring_again;
use crate::usage::{self, Used};
use crate::yield_now;

mod earlier;
pub(crate) mod log;
mod records;
#[path = "lab/activity.rs"]
mod rest;
mod sockets;
pub(crate) mod stored_lab;
#[path = "runtime/settings.rs"]
pub(crate) mod terms;

use records::Reader;
use sockets::{CLOSE_FORGOTTEN, close, frame, send, sent_seq, wants_changes};

/// After this many events, objects and clients are refused.
const EVENTS_MAX: u64 = 20_000;
/// What was already on its way when the log became full is still taken, up to here.
const EVENTS_HARD_MAX: u64 = EVENTS_MAX + 2_000;
/// How many objects a lab may have that are under way, and how many in all. Each transfer is one, and
/// is over when all have been told. Of all of them every one is called when the lab is deleted, and a
/// free account allows for a thousand calls at a time.
const OBJECTS_MAX: usize = 64;
const OBJECTS_HARD_MAX: usize = 800;
/// So many of them are called at once.
const CALLED_AT_ONCE: usize = 64;
/// After so many requests a lab adds them to what the copy has used today.
const COUNTED_EVERY: u64 = 500;
/// How many events one page of the log has, by default and at most.
const PAGE_EVENTS: u64 = 500;
const PAGE_EVENTS_MAX: u64 = 5_000;
/// About how much text one page or one socket frame has.
const PAGE_BYTES: usize = 512 * 1024;
/// The first pause before objects that could not be reached are deleted again, in ms; it doubles
/// up to the longest. Each time is paid for.
const FORGET_AGAIN_FIRST_MS: u64 = 5_000;
const FORGET_AGAIN_LONGEST_MS: u64 = 3_600_000;

/// The body of `POST /api/labs`.
#[derive(Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub(crate) struct CreateLab {
    #[serde(default = "yes")]
    tracing: bool,
    #[serde(default = "repaired")]
    preset: Preset,
}

fn yes() -> bool {
    true
}

fn repaired() -> Preset {
    Preset::Repaired
}

/// The object of one lab.
pub(crate) struct LabObject {
    state: State,
    env: Env,
    stored: RefCell<Option<StoredLab>>,
    idle_ms: u64,
    rest_ms: u64,
    touch_every_ms: u64,
    is_deleting: Cell<bool>,
    requests_per_hour: u64,
    /// When the hour under way ends, and what the lab has asked for in it.
    hour: Cell<(u64, u64)>,
    awake: Awake,
    reader: RefCell<Reader>,
}

impl LabObject {
    pub(crate) fn new(state: State, env: Env) -> Self {
        let (idle_ms, rest_ms, touch_every_ms) =
            (idle_ms(&env), rest_ms(&env), touch_every_ms(&env));
        // Answered by the runtime, so that nobody is woken.
        match WebSocketRequestResponsePair::new("ping", "pong") {
            Ok(ping) => state.set_websocket_auto_response(&ping),
            Err(error) => console_error!("{error:?}"),
        }
        let (stored, is_deleting) = (RefCell::new(None), Cell::new(false));
        let (requests_per_hour, hour) = (requests_per_hour(&env), Cell::new((0, 0)));
        Self {
            state,
            env,
            stored,
            idle_ms,
            rest_ms,
            touch_every_ms,
            is_deleting,
            requests_per_hour,
            hour,
            awake: Awake::default(),
            reader: RefCell::default(),
        }
    }

    /// Answers a request, whatever it is.
    pub(crate) async fn answer(&self, request: Incoming) -> Result<Answer, Problem> {
        let _awake = self.begin().await;
        self.handle(&request).await
    }

    /// Opens a socket.
    pub(crate) async fn fetch(&self, request: Request) -> worker::Result<Response> {
        let url = request.inner().url();
        let (path, query) = path_and_query(local_part(&url));
        let Ok(Route::Lab { lab, action: LabAction::Socket }) = route("GET", path) else {
            return respond(match Incoming::read_earlier(request).await {
                Ok(request) => self.answer(request).await,
                Err(problem) => Err(problem),
            });
        };
        let _awake = self.begin().await;
        match self.open_socket(query, is_view(lab)).await {
            Ok(client) => Response::from_websocket(client),
            Err(problem) => respond(Err(problem)),
        }
    }

    async fn handle(&self, incoming: &Incoming) -> Result<Answer, Problem> {
        let (path, query) = path_and_query(&incoming.path);
        if let Some(word) = path.strip_prefix(INTERNAL) {
            return match self.internal(word, query, &incoming.body).await {
                Err(Problem::UnknownLab) => Ok(Answer::with_status(LAB_GONE, "")),
                answer => answer,
            };
        }
        let Route::Lab { lab, action } = route(&incoming.method, path)? else {
            return Err(Problem::UnknownRoute);
        };
        match action {
            LabAction::Report => {
                let events = incoming.json().and_then(crate::envelope::report)?;
                if self.spend(1) {
                    return Err(Problem::Busy { until_ms: next_hour_ms(now_ms()) });
                }
                self.arrive().await?;
                self.report(&events)
            }
            LabAction::Events => {
                let after = query_number(query, "after", 0, 0..=MAX_SAFE_INTEGER)?;
                let limit = query_number(query, "limit", PAGE_EVENTS, 1..=PAGE_EVENTS_MAX)?;
                let wants_changes = query_number(query, "changes", 0, 0..=1)? == 1;
                self.arrive().await?;
                self.page(after, limit, wants_changes)
            }
            LabAction::Socket => {
                query_number(query, "after", 0, 0..=MAX_SAFE_INTEGER)?;
                query_number(query, "changes", 0, 0..=1)?;
                self.arrive().await?;
                Err(Problem::UpgradeRequired)
            }
            LabAction::Inspect => {
                self.arrive().await?;
                self.inspect(lab)
            }
            LabAction::Delivery => {
                let Delivery { mode } = crate::body::parse(incoming.json()?)?;
                self.arrive().await?;
                self.set_delivery(mode).await
            }
            LabAction::Forget => {
                self.with_lab(|_| Ok(()))?;
                self.forget().await?;
                Ok(Answer::ok(r#"{"outcome":"forgotten"}"#))
            }
        }
    }

    /// What the entry and the lab's own objects ask.
    async fn internal(&self, word: &str, query: &str, body: &str) -> Result<Answer, Problem> {
        match word.split_once('/') {
            Some(("create", lab)) => return self.create(lab, body),
            Some(_) => return Err(Problem::UnknownRoute),
            None => {}
        }
        match word {
            "register" => {
                self.arrive().await?;
                self.register(query.strip_prefix("node=").unwrap_or("")).await
            }
            "report" => {
                let answer = self.hear(&serde_json::from_str(body)?).await?;
                Ok(Answer::ok(serde_json::to_string(&answer)?))
            }
            "append" => self.hear_earlier(query, body).await,
            "exists" => self.with_lab(|_| Ok(Answer::ok("{}"))),
            _ => Err(Problem::UnknownRoute),
        }
    }

    // ---- the lab itself ----------------------------------------------------------------

    fn create(&self, lab: &str, body: &str) -> Result<Answer, Problem> {
        let asked: CreateLab = crate::body::parse(if body.is_empty() { "{}" } else { body })?;
        let now_ms = now_ms();
        let mut memory = self.memory()?;
        if memory.is_some() {
            return Err(Problem::Internal("a lab's name came up twice".to_owned()));
        }
        let about = About {
            lab: lab.to_owned(),
            created_at_ms: now_ms,
            tracing: asked.tracing,
            preset: asked.preset,
            forgotten: false,
            active_at_ms: now_ms,
            used: Used { requests: 1, ..Used::default() },
            counted: Used::default(),
            schema: SCHEMA,
            nodes_seq: 0,
            delivery: DeliveryMode::Auto,
            over: BTreeSet::new(),
            n_deletions_failed: 0,
        };
        let mut stored = StoredLab::create(&self.state, about, now_ms + self.idle_ms)?;
        if stored.about.tracing {
            let taken = stored.log.note(now_ms, TraceKind::LabCreated)?;
            self.write(&mut stored, &taken)?;
        }
        *memory = Some(stored);
        let body = json!({ "lab": lab, "expires_at_ms": now_ms + self.idle_ms, "now_ms": now_ms });
        Ok(Answer::with_status(201, body.to_string()))
    }

    /// `asked_as` is the name by which the caller knows the lab, and learns no other that permits more.
    fn inspect(&self, asked_as: &str) -> Result<Answer, Problem> {
        let body = self.with_lab(|stored| {
            let about = &stored.about;
            let nodes = stored.objects.iter().filter_map(|node| object_node(node));
            let objects: Vec<_> = nodes
                .map(|node| json!({ "kind": node.object_kind(), "name": node.name() }))
                .collect();
            Ok(json!({
                "lab": asked_as,
                "view": self.state.id().to_string(),
                "now_ms": now_ms(),
                "created_at_ms": about.created_at_ms,
                "expires_at_ms": about.active_at_ms + self.idle_ms,
                "tracing": about.tracing,
                "preset": about.preset,
                "delivery": about.delivery,
                "objects": objects,
                "usage": {
                    "events": stored.log.last_seq,
                    "requests": about.used.requests,
                    "rows_written": about.used.rows_written,
                    "awake_ms": about.used.awake_ms,
                    "share_of_free_day": about.used.share_of_free_day(),
                },
                "last_seq": stored.log.last_seq,
            }))
        })?;
        Ok(Answer::ok(body.to_string()))
    }

    /// The alarm rang: the lab has been idle, or part of it is still to be deleted.
    pub(crate) async fn alarm(&self) -> worker::Result<Response> {
        let _awake = self.awake.stay();
        self.meter();
        match self.ring().await {
            Ok(()) | Err(Problem::UnknownLab) => {}
            Err(problem) => ring_again(&self.state, &problem).await?,
        }
        Response::empty()
    }

    async fn ring(&self) -> Result<(), Problem> {
        let expires_at_ms = {
            let mut memory = self.restored()?;
            let stored = memory.as_mut().ok_or(Problem::UnknownLab)?;
            let expires_at_ms = stored.about.active_at_ms + self.idle_ms;
            if !stored.about.forgotten && now_ms() < expires_at_ms {
                stored.write_alarm(&self.state, expires_at_ms)?;
                return Ok(());
            }
            expires_at_ms
        };
        console_log!("a lab is deleted; it expired at {expires_at_ms}");
        self.forget().await
    }

    /// Deletes the objects, then the lab. From the first moment on the lab is unknown; what
    /// could not be reached is tried again by the alarm.
    async fn forget(&self) -> Result<(), Problem> {
        if self.is_deleting.replace(true) {
            return Ok(());
        }
        let outcome = self.forget_objects().await;
        self.is_deleting.set(false);
        if !outcome? {
            return Ok(());
        }
        for socket in self.state.get_websockets() {
            close(&socket, CLOSE_FORGOTTEN, "the lab was deleted or has expired");
        }
        *self.memory()? = None;
        self.state.storage().delete_alarm().await?;
        self.state.storage().delete_all().await?;
        Ok(())
    }

    /// Whether all of them are gone.
    async fn forget_objects(&self) -> Result<bool, Problem> {
        let (lab, nodes) = {
            let mut memory = self.restored()?;
            let stored = memory.as_mut().ok_or(Problem::UnknownLab)?;
            stored.about.forgotten = true;
            let pause_ms = FORGET_AGAIN_FIRST_MS << stored.about.n_deletions_failed.min(16);
            stored.about.n_deletions_failed += 1;
            self.state.wait_until(usage::add(self.env.clone(), stored.about.count()));
            let again_at_ms = now_ms() + pause_ms.min(FORGET_AGAIN_LONGEST_MS);
            stored.write_about(&self.state, Some(again_at_ms))?;
            (stored.about.lab.clone(), stored.objects.clone())
        };
        let heard = self.call_objects(&lab, &nodes, "forget").await;
        if heard.iter().all(|(_, heard)| heard.is_ok()) {
            return Ok(true);
        }
        for (node, heard) in heard {
            if heard.is_ok() {
                let mut memory = self.memory()?;
                memory.as_mut().ok_or(Problem::UnknownLab)?.remove_object(&self.state, &node)?;
            } else {
                console_warn!("{node} is not deleted yet: {heard:?}");
            }
        }
        Ok(false)
    }

    /// Sets it for objects to come, then for those that are there. One that could not be
    /// reached keeps what it had; asking again reaches it.
    async fn set_delivery(&self, mode: DeliveryMode) -> Result<Answer, Problem> {
        let word = if mode == DeliveryMode::Auto { "auto" } else { "manual" };
        let (lab, nodes) = self.with_lab(|stored| {
            stored.about.delivery = mode;
            stored.write_about(&self.state, None)?;
            Ok((stored.about.lab.clone(), stored.objects.clone()))
        })?;
        let heard = self.call_objects(&lab, &nodes, &format!("delivery/{word}")).await;
        let n_unreached = heard.iter().filter(|(_, heard)| !heard.is_ok()).count();
        self.with_lab(|stored| self.take_told(stored, &heard))?;
        let body = json!({ "outcome": "delivery_set", "mode": word, "n_unreached": n_unreached });
        Ok(Answer::ok(body.to_string()))
    }

    /// Tells these objects of the lab, and what each of them answered.
    async fn call_objects(
        &self,
        lab: &str,
        nodes: &BTreeSet<String>,
        path: &str,
    ) -> Vec<(String, Heard)> {
        let calls = nodes.iter().filter_map(|text| {
            let binding = bindings::binding(object_node(text)?.object_kind()?);
            let name = format!("{lab}/{text}");
            Some(async move { (text.clone(), call(&self.env, binding, &name, path, "").await) })
        });
        stream::iter(calls).buffer_unordered(CALLED_AT_ONCE).collect().await
    }

    // ---- objects -----------------------------------------------------------------------

    async fn register(&self, node: &str) -> Result<Answer, Problem> {
        if object_node(node).is_none() {
            return Err(Problem::Internal(format!("{node} is no object")));
        }
        let is_full = |stored: &StoredLab| {
            !stored.objects.contains(node)
                && stored.objects.len() >= OBJECTS_MAX + stored.about.over.len()
        };
        if self.with_lab(|stored| Ok(is_full(stored)))? {
            self.find_over().await?;
        }
        self.with_lab(|stored| {
            // The object passes this text on to its caller.
            let refused = |why: String| Ok(Answer::with_status(429, why));
            if is_full(stored) {
                return refused(format!(
                    "It has {OBJECTS_MAX} objects under way, as many as it may; a transfer that is over \
                     does not count."
                ));
            }
            if !stored.objects.contains(node) {
                if stored.objects.len() >= OBJECTS_HARD_MAX {
                    return refused(format!(
                        "It has had {OBJECTS_HARD_MAX} objects, as many as it may."
                    ));
                }
                stored.add_object(node);
            }
            let About { tracing, preset, delivery, .. } = stored.about;
            let body = serde_json::to_string(&Registration { tracing, preset, delivery })?;
            Ok(Answer::ok(body))
        })
    }

    /// Asks the transactions which of them are over. That is done only when there is no place left, so
    /// that nobody else pays for it.
    async fn find_over(&self) -> Result<(), Problem> {
        let (lab, nodes) = self.with_lab(|stored| {
            let is_transaction = |node: &String| {
                object_node(node).and_then(|node| node.object_kind())
                    == Some(ObjectKind::Transaction)
            };
            let nodes = stored.under_way().into_iter().filter(is_transaction).collect();
            Ok((stored.about.lab.clone(), nodes))
        })?;
        let heard = self.call_objects(&lab, &nodes, "over").await;
        let over = heard.into_iter().filter(|(_, heard)| heard.is_ok()).map(|(node, _)| node);
        self.with_lab(|stored| {
            stored.about.over.extend(over);
            stored.write_about(&self.state, None)
        })
    }

    /// What an object has to tell.
    async fn hear(&self, report: &ObjectReport) -> Result<LabAnswer, Problem> {
        // Somebody outside has asked the object, which does not ring by itself.
        if report.is_in_use {
            self.arrive().await?;
        }
        self.with_lab(|stored| {
            stored.about.used += report.usage;
            let events = report.events.as_deref().unwrap_or_default();
            if !events.is_empty() && stored.log.last_seq < EVENTS_HARD_MAX {
                self.take(stored, events)?;
            }
            if object_node(&report.node).is_some() {
                stored.hear(&self.state, &report.node).inspect_err(|problem| {
                    abort_soon(self.state.as_raw(), problem.as_end());
                })?;
            }
            if stored.about.used.requests > stored.about.counted.requests + COUNTED_EVERY {
                self.count(stored)?;
            }
            let is_at_rest = self.is_at_rest(stored);
            let is_busy = !is_at_rest && self.spend(report.usage.requests);
            Ok(LabAnswer {
                last_seq: stored.log.last_seq,
                is_full: stored.log.last_seq >= EVENTS_MAX,
                busy_until_ms: is_busy.then(|| next_hour_ms(now_ms())),
                is_at_rest,
            })
        })
    }

    // ---- the log -----------------------------------------------------------------------

    fn report(&self, events: &[TraceEvent]) -> Result<Answer, Problem> {
        let batch = events.iter().map(to_raw_value).collect::<Result<Vec<_>, _>>()?;
        self.with_lab(|stored| {
            if stored.log.last_seq >= EVENTS_MAX {
                return Err(Problem::Quota(LOG_FULL.to_owned()));
            }
            let outcome = if stored.about.tracing { "recorded" } else { "not_recorded" };
            let before_seq = stored.log.last_seq;
            if stored.about.tracing && !events.is_empty() {
                self.take(stored, &batch)?;
            }
            let last_seq = stored.log.last_seq;
            let n_new = last_seq - before_seq;
            let body = json!({ "outcome": outcome, "n_new": n_new, "last_seq": last_seq });
            Ok(Answer::ok(body.to_string()))
        })
    }

    fn take(&self, stored: &mut StoredLab, batch: &[WrittenEvent]) -> Result<(), Problem> {
        let taken = stored.log.sequence(batch, now_ms())?;
        self.write(stored, &taken)
    }

    /// Takes what objects have left in their answers.
    fn take_told(&self, stored: &mut StoredLab, heard: &[(String, Heard)]) -> Result<(), Problem> {
        let mut events = Vec::new();
        for (_, heard) in heard {
            let Heard::Answer { status: 200, text } = heard else { continue };
            let told: ObjectReport = serde_json::from_str(text)?;
            stored.about.used += told.usage;
            events.extend(told.events.unwrap_or_default());
        }
        if events.is_empty() || stored.log.last_seq >= EVENTS_HARD_MAX {
            return Ok(());
        }
        self.take(stored, &events)
    }

    /// Writes events and sends them to the sockets. What is sent waits at the output gate
    /// until it is durable. A write that fails ends the lab's object, whose memory would
    /// otherwise be ahead of the disk.
    fn write(&self, stored: &mut StoredLab, taken: &Sequenced) -> Result<(), Problem> {
        stored
            .write_events(&self.state, taken)
            .inspect_err(|problem| abort_soon(self.state.as_raw(), problem.as_end()))?;
        if taken.is_empty() {
            return Ok(());
        }
        let frame = frame(&taken.events);
        let mut frame_with_records = None;
        for socket in self.state.get_websockets() {
            if sent_seq(&socket) + 1 != taken.first_seq {
                self.catch_up(stored, &socket)?;
            } else if wants_changes(&self.state, &socket) {
                send(&socket, &frame, taken.last_seq);
            } else {
                let frame = match &frame_with_records {
                    Some(frame) => frame,
                    None => {
                        let events = taken.events.clone();
                        let events = self.with_records(stored, taken.first_seq - 1, events)?;
                        frame_with_records.insert(sockets::frame(&events))
                    }
                };
                send(&socket, frame, taken.last_seq);
            }
        }
        Ok(())
    }

    fn page(&self, after: u64, limit: u64, wants_changes: bool) -> Result<Answer, Problem> {
        self.with_lab(|stored| {
            let (events, next_after) = stored.events(&self.state, after, limit, PAGE_BYTES)?;
            let events =
                if wants_changes { events } else { self.with_records(stored, after, events)? };
            let more = next_after < stored.log.last_seq;
            let detail =
                stored.beyond_log(after).map(|detail| format!(",\"detail\":{}", json!(detail)));
            let detail = detail.unwrap_or_default();
            let body =
                format!(r#"{{"events":{events},"next_after":{next_after},"more":{more}{detail}}}"#);
            Ok(Answer::ok(body))
        })
    }

    // ---- memory ------------------------------------------------------------------------

    /// Whatever comes here waits for its turn, and keeps the lab awake.
    async fn begin(&self) -> Reason<'_> {
        let awake = self.awake.stay();
        yield_now::take(|idle| self.state.wait_until(idle)).await;
        self.meter();
        awake
    }

    /// Whatever comes here counts as a request.
    fn meter(&self) {
        if let Ok(mut memory) = self.restored()
            && let Some(stored) = memory.as_mut()
        {
            let awake_ms = self.awake.take_ms();
            stored.about.used += Used { requests: 1, awake_ms, ..Used::default() };
        }
    }

    fn memory(&self) -> Result<RefMut<'_, Option<StoredLab>>, Problem> {
        let memory = self.stored.try_borrow_mut();
        memory.map_err(|_| Problem::Internal("the lab's memory is in use".to_owned()))
    }

    fn restored(&self) -> Result<RefMut<'_, Option<StoredLab>>, Problem> {
        let mut memory = self.memory()?;
        if memory.is_none() {
            *memory = StoredLab::restore(&self.state)?;
        }
        Ok(memory)
    }

    /// Works on the lab. A lab that is being deleted is unknown already.
    fn with_lab<T>(
        &self,
        work: impl FnOnce(&mut StoredLab) -> Result<T, Problem>,
    ) -> Result<T, Problem> {
        let mut memory = self.restored()?;
        let stored = memory.as_mut().filter(|stored| !stored.about.forgotten);
        work(stored.ok_or(Problem::UnknownLab)?)
    }
}
