//! Takes a real run's steps in the simulator, and compares each request, result, wait and stored value.
//!
//! PostgreSQL wakes its waiters by itself, in an order of its own. So a run matches if some order of
//! resending them here gives the same results.

use std::collections::BTreeMap;
use std::rc::Rc;

use protocol::cache::CacheReply;
use protocol::database::DatabaseReply;
use protocol::ids::{NodeId, ObjectKind};
use protocol::object::{Reply, Request};
use protocol::trace::ObjectRecord;
use script::client::Outcome;
use script::job::Next;
use script::runner::Runner;
use script::sim_driver::{SimDriver, block_on};
use script::{ClientCommand, Script, parse_command};
use serde::Deserialize;
use serde_json::{Value as Json, json};

/// What `record.mjs` prints for one step.
#[derive(Debug, Deserialize)]
pub(crate) struct Step {
    /// `next`, `crash`, or `expire` for every key that has a TTL.
    action: String,
    client: String,
    request: Json,
    /// By client. A request that has none yet is waiting.
    pub(crate) results: BTreeMap<String, Json>,
    stored: Json,
}

impl Step {
    pub(crate) fn is_blocked(&self) -> bool {
        self.action == "next" && !self.results.contains_key(&self.client)
    }
}

struct Replay<'a> {
    script: &'a Script,
    driver: Rc<SimDriver>,
    runner: Runner<SimDriver>,
    waiting: Vec<String>,
    n_expiries: u32,
    /// Each choice among several waiters so far, with their number.
    choices: &'a mut Vec<(usize, usize)>,
    n_choices: usize,
}

/// Returns the first difference of the order that got furthest, if no order matches.
pub(crate) fn compare(script: &Script, steps: &[Step]) -> Result<(), String> {
    let (mut choices, mut furthest) = (Vec::new(), (0, String::new()));
    loop {
        let driver = Rc::new(SimDriver::new(1_000_000, script.preset("")));
        let mut runner = Runner::new(script.clone(), "", Rc::clone(&driver));
        block_on(runner.ensure_set_up()).unwrap();
        let mut replay = Replay {
            script,
            driver,
            runner,
            waiting: Vec::new(),
            n_expiries: 0,
            choices: &mut choices,
            n_choices: 0,
        };
        let mut results = steps.iter().map(|step| replay.take(step)).zip(1..);
        let Some((problem, number)) = results.find_map(|(it, number)| Some((it.err()?, number)))
        else {
            return Ok(());
        };
        furthest = furthest.max((number, problem));
        while choices.pop_if(|(choice, n)| *choice + 1 == *n).is_some() {}
        match choices.last_mut() {
            Some((choice, _)) => *choice += 1,
            None => return Err(format!("step {}: {}", furthest.0, furthest.1)),
        }
    }
}

impl Replay<'_> {
    fn take(&mut self, step: &Step) -> Result<(), String> {
        let mut results = BTreeMap::new();
        match step.action.as_str() {
            "next" => {
                same("request", &self.next_request(&step.client), &step.request)?;
                self.send(&step.client, &mut results);
            }
            "crash" => {
                self.perform(&format!("crash {}", step.client));
                self.waiting.retain(|it| *it != step.client);
            }
            _ => self.expire(),
        }
        let mut victims = Vec::from_iter(
            step.results.iter().filter(|it| it.1["error"] == "40P01").map(|it| it.0),
        );
        while let Some(client) = self.next_waiter(&victims) {
            if self.is_blocked(&client) {
                victims.retain(|it| **it != client);
            }
            self.send(&client, &mut results);
        }
        // None of the others may be able to go on, or find a deadlock.
        self.waiting.clone().iter().for_each(|client| self.send(client, &mut results));
        same("results", &json!(results), &json!(step.results))?;
        same("stored", &self.stored(), &step.stored)
    }

    /// One that has been woken, or that PostgreSQL has aborted for a deadlock.
    fn next_waiter(&mut self, victims: &[&String]) -> Option<String> {
        let ready = self.waiting.iter().filter(|it| !self.is_blocked(it) || victims.contains(it));
        let mut ready = Vec::from_iter(ready.cloned());
        if ready.len() < 2 {
            return ready.pop();
        }
        self.choices.extend((self.n_choices == self.choices.len()).then_some((0, ready.len())));
        self.n_choices += 1;
        Some(ready.remove(self.choices[self.n_choices - 1].0))
    }

    fn is_blocked(&self, client: &str) -> bool {
        matches!(self.record(ObjectKind::Database), Some(ObjectRecord::Database(it))
            if it.transactions.iter().any(|it| it.connection.client == client && it.blocker().is_some()))
    }

    fn object(&self, kind: ObjectKind) -> Option<&NodeId> {
        self.script.declarations.objects.iter().find(|it| it.object_kind() == Some(kind))
    }

    fn record(&self, kind: ObjectKind) -> Option<ObjectRecord> {
        self.driver.world().record(self.object(kind)?)
    }

    fn perform(&mut self, command: &str) -> Option<Outcome> {
        let command = parse_command(&self.script.declarations, command).unwrap();
        block_on(self.runner.perform(command)).unwrap().outcome
    }

    fn expire(&mut self) {
        let Some(cache) = self.object(ObjectKind::Cache).map(|it| it.name().to_owned()) else {
            return;
        };
        self.n_expiries += 1;
        self.perform(&format!("clock {cache} +{}h", self.n_expiries));
        self.perform(&format!("evict {cache} missing"));
    }

    fn next_request(&self, client: &str) -> Json {
        let interpreter = self.script.interpreter("", client).unwrap();
        let job = self.runner.clients().find(|it| it.name().as_str() == client).unwrap().job();
        let Ok(Next::Request(command)) = interpreter.next(job, Default::default()) else {
            return Json::Null;
        };
        let values = match *command {
            ClientCommand::Send { request: Request::Query(it) | Request::Execute(it), .. } => {
                it.parameters
            }
            _ => Vec::new(),
        };
        json!({ "call": interpreter.place(job).unwrap().call, "values": values })
    }

    fn send(&mut self, client: &str, results: &mut BTreeMap<String, Json>) {
        let call = self.next_request(client)["call"].take();
        let Some(Outcome::Reply(reply)) = self.perform(&format!("{client} next")) else {
            panic!("no response")
        };
        self.waiting.retain(|it| it != client);
        match result(call.as_str().unwrap(), reply) {
            Some(result) => _ = results.insert(client.to_owned(), result),
            None => self.waiting.push(client.to_owned()),
        }
    }

    fn stored(&self) -> Json {
        let mut stored = json!({ "tables": [], "views": [], "keys": {} });
        if let Some(ObjectRecord::Database(it)) = self.record(ObjectKind::Database) {
            let rows = |table| {
                Json::from_iter(
                    it.rows.iter().filter(|row| row.id.table == table).map(|row| json!(row.values)),
                )
            };
            stored["tables"] = (0..it.schema.tables.len()).map(rows).collect();
            stored["views"] =
                it.schema.views.iter().map(|view| json!(it.view(&view.name).unwrap())).collect();
        }
        if let Some(ObjectRecord::Cache(it)) = self.record(ObjectKind::Cache) {
            stored["keys"] = it
                .entries
                .iter()
                .map(|(key, it)| (key.as_str(), json!([it.value, it.expires_at_ms.is_some()])))
                .collect();
        }
        stored
    }
}

/// What the real driver gives for such a response. `None` if it goes on waiting.
fn result(call: &str, reply: Reply) -> Option<Json> {
    use DatabaseReply::{Failed, Modified, Selected, Unchanged, Waiting};
    Some(match (call, reply) {
        (_, Reply::Database(Waiting { .. })) => return None,
        (_, Reply::Database(Failed { error })) => json!({ "error": error.code }),
        (_, Reply::Database(Selected { result } | Modified { result } | Unchanged { result })) => {
            let row = |row: &Vec<_>| {
                Json::from_iter(result.columns.iter().zip(row.iter().map(|it| json!(it))))
            };
            json!({ "rows": Json::from_iter(result.rows.iter().map(row)), "count": result.count })
        }
        (_, Reply::Cache(CacheReply::Value { value })) => json!(value),
        (_, Reply::Cache(CacheReply::Invalid)) => json!({ "error": "invalid" }),
        ("incr", Reply::Cache(CacheReply::Applied { value })) => {
            json!(value?.parse::<i64>().unwrap())
        }
        ("set", Reply::Cache(reply)) => json!((reply != CacheReply::Unchanged).then_some("OK")),
        (_, Reply::Cache(reply)) => json!(u8::from(reply != CacheReply::Unchanged)),
        _ => Json::Null,
    })
}

fn same(subject: &str, ours: &Json, real: &Json) -> Result<(), String> {
    let (ours, real) = (comparable(subject, ours), comparable(subject, real));
    if ours == real { Ok(()) } else { Err(format!("{subject}: ours {ours}, real {real}")) }
}

/// Hides what two runs can't share: times, random IDs, and the order in which a table is stored.
fn comparable(field: &str, value: &Json) -> Json {
    let is_id = |text: &str| {
        text.len() == 7
            && text.strip_prefix('r').is_some_and(|it| u32::from_str_radix(it, 16).is_ok())
    };
    match value {
        Json::String(text) if is_id(text) => json!("an ID"),
        Json::String(text) if text.len() == 24 && text.ends_with('Z') => json!("a time"),
        Json::Object(fields) if fields.contains_key("at_ms") => json!("a time"),
        Json::Object(fields) => {
            fields.iter().map(|(name, it)| (name, comparable(name, it))).collect()
        }
        Json::Array(items) => {
            let inner = if field == "tables" { "table" } else { "" };
            let mut items = Vec::from_iter(items.iter().map(|it| comparable(inner, it)));
            if field == "table" {
                items.sort_by_key(Json::to_string);
            }
            items.into()
        }
        other => other.clone(),
    }
}
