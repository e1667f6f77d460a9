//! Generates models and runs, and confirms each read, write, fault and amount that an explanation names.
//!
//! The oracle has only the generator's notes, the script's steps and the log's wire format. It keeps the
//! rows itself, by applying each statement.

use std::collections::BTreeMap;

use script::search::{Search, Status};
use serde_json::{Value, json};
use test_support::sweep;

use super::phrases::Voice;
use super::*;
use crate::analysis::explain::{caption, why};
use crate::documents::Files;
use crate::engine::simulation::Preview;
use crate::playback::explanation::Explanation;
use crate::testing::test_logs::random;
use crate::workbench::printout::preview;

const HEADER: &str = "import { clients, faults, lease, provider, row, rule } from \"fencepost\";\n\
    const lock = lease(), order = row({ n: 0, done: 0 }), copy = row({ n: 0 }), api = provider();\n\
    async function work() {\n";
/// A read's variable is the first letter of its row.
const READS: [&str; 2] = ["const o = await order.read();", "const c = await copy.read();"];
const LINES: [&str; 11] = [
    "if (o.done > 0) return;",
    "if (c.n > 0) return;",
    "await api.charge(7);",
    "await api.charge(7, { key: crypto.randomUUID() });",
    "await order.write({ done: 1 });",
    "await order.write({ n: o.n + 1 });",
    "await order.add({ n: 1 });",
    "await copy.write({ n: o.n });",
    "await order.write({ done: 1 }, { where: { done: 0 } });",
    "try { await copy.add({ n: 1 }); } catch {}",
    "if (o.n === 0) await api.charge(7);",
];
const RULES: [&str; 5] = [
    "api.charged <= 7)",
    "order.n <= 1)",
    "order.n === 2, { atEnd: true })",
    "order.n === copy.n, { atEnd: true })",
    "api.charged === 7 * order.done, { atEnd: true })",
];
const FAULTS: [&str; 4] = ["", "\"crash\"", "\"lost-message\"", "\"pause\", \"duplicate\""];

fn generate(next: &impl Fn() -> u64) -> String {
    let pick = |n: usize| next() as usize % n;
    let mut lines = Vec::from_iter((0..2 + pick(3)).map(|_| LINES[pick(LINES.len())]));
    for (read, variable) in READS.into_iter().zip(["o.", "c."]) {
        let first = lines.iter().position(|line| {
            line.contains(&format!("({variable}")) || line.contains(&format!(" {variable}"))
        });
        first.into_iter().for_each(|first| lines.insert(pick(first + 1), read));
    }
    if pick(3) == 0 {
        lines.insert(0, "const token = await lock.acquire(1000);");
        lines.push("await lock.release(token);");
    }
    let retry = ["", ", { retry: false }"][pick(2)];
    format!(
        "{HEADER}{}\n}}\nclients({{ A: work, B: work }}{retry});\nrule(\"R\", () => {};\nfaults([{}]);\n",
        lines.join("\n"),
        RULES[pick(RULES.len())],
        FAULTS[pick(FAULTS.len())]
    )
}

/// A run in which most faults have nothing to do with the result.
fn random_steps(next: &impl Fn() -> u64) -> String {
    let mut steps = "step s S\n".to_owned();
    for _ in 0..next() % 12 {
        let client = ["A", "B"][next() as usize % 2];
        steps += &match next() % 12 {
            0 => format!("drop reply to {client}\n"),
            1 => format!("drop request from {client}\n"),
            2 => format!("crash {client}\n"),
            3 => format!("pause {client}\nwait 2s\nresume {client}\n"),
            _ => String::new(),
        };
        steps += &format!("{client} next\n");
    }
    steps + &"A continue\nB continue\nwait 2s\n".repeat(3)
}

/// An event, with its client and the value of each `row.column` after it.
struct Fact {
    event: Value,
    client: String,
    stored: BTreeMap<String, i64>,
}

struct Oracle<'a> {
    model: &'a str,
    steps: &'a str,
    facts: Vec<Fact>,
}

impl<'a> Oracle<'a> {
    fn of(log: &Playback, model: &'a str, steps: &'a str) -> Self {
        let mut stored = BTreeMap::new();
        let facts = log.events().map(|own| {
            let event = json!(own);
            let change = event["statement"]["change"]
                .as_object()
                .filter(|_| event["kind"] == "row_modified");
            for (verb, columns) in change.into_iter().flatten() {
                for (column, value) in columns.as_object().unwrap() {
                    let old = stored.entry(format!("{}.{column}", own.node.name())).or_insert(0);
                    *old = value.as_i64().unwrap() + if verb == "add" { *old } else { 0 };
                }
            }
            let client = event["request"]
                .as_str()
                .unwrap_or(own.node.name())
                .split('.')
                .next()
                .unwrap()
                .to_owned();
            Fact { event, client, stored: stored.clone() }
        });
        Self { model, steps, facts: facts.collect() }
    }

    /// The code on the line that a phrase names.
    fn code(&self, phrase: &str) -> Option<&str> {
        let number =
            phrase.split(" line ").nth(1)?.split(|it: char| !it.is_ascii_digit()).next()?;
        self.model.lines().nth(number.parse::<usize>().unwrap() - 1)
    }

    /// Whether the client has sent the request with which a phrase starts.
    fn has_sent(&self, client: &str, phrase: &str) -> bool {
        let own = self
            .facts
            .iter()
            .filter(|it| it.client == client && it.event["kind"] == "request_sent");
        let mut lines = own
            .filter_map(|it| self.model.lines().nth(it.event["basis"]["line"].as_u64()? as usize));
        let verb = match phrase.split(' ').nth(1) {
            Some("check") => return true,
            Some("read") => ".read(",
            Some("call") => "api.",
            _ => "await",
        };
        lines.any(|line| Some(line) == self.code(phrase) && line.contains(verb))
    }

    fn is_answered(&self, index: usize) -> bool {
        let own = |it: &&Fact| it.event["request"] == self.facts[index].event["request"];
        self.facts.iter().filter(own).any(|it| it.event["kind"] == "reply_received")
    }

    fn confirms_link(
        &self,
        Link { index, kind }: &Link,
        (subject, predicate): (String, String),
    ) -> bool {
        let (Fact { event, client, stored }, text) =
            (&self.facts[*index], format!("{subject} {predicate}"));
        let (is, node) = (
            |tag: &str| event["kind"] == tag,
            event["node"].as_str().unwrap().split('/').next_back().unwrap(),
        );
        let has_step = |step: &str| self.steps.contains(&format!("{step} {client}"));
        let values = text
            .split('`')
            .skip(1)
            .step_by(2)
            .filter_map(|it| it.split_once(" = "))
            .filter(|it| it.0.contains('.'));
        let is_true = match kind {
            LinkKind::Read(_) | LinkKind::Update => {
                values.into_iter().all(|(field, value)| stored[field].to_string() == value)
                    && self.code(&text).is_some_and(|code| code.contains(&format!("await {node}.")))
                        != (subject == "the duplicate")
                    && predicate.starts_with("read ") == is("row_selected")
                    && predicate.starts_with("was rejected") == is("row_rejected")
                    && predicate.starts_with("charged $7") == is("effect_performed")
            }
            LinkKind::Skip(_) => self.code(&text).is_some_and(|code| code.starts_with("if (")),
            LinkKind::StartOver => {
                event["turn"] == "retries"
                    || is("request_sent")
                        && has_step("crash")
                        && !self.model.contains("retry: false")
            }
            LinkKind::GiveUp => event["turn"] == "stops" && self.model.contains("retry: false"),
            LinkKind::Crash => event["turn"] == "crashes" && has_step("crash"),
            LinkKind::Wait(ms) => self.steps.contains(&format!("wait {}s", ms / 1_000)),
            LinkKind::Pause => is("client_paused") && has_step("pause"),
            LinkKind::Network(Mishap::ResponseLost) => {
                is("reply_dropped") && has_step("drop reply to")
            }
            LinkKind::Network(Mishap::Lost) => {
                is("request_dropped") && has_step("drop request from")
            }
            LinkKind::Network(Mishap::TimedOut) => {
                is("request_held") && has_step("hold request from")
            }
            LinkKind::Network(Mishap::Duplicated) => {
                has_step("duplicate from") || has_step("duplicate request from")
            }
            LinkKind::Network(Mishap::Late) => is("request_released"),
            LinkKind::Resend { .. } => is("request_sent") && has_step("drop reply to"),
            LinkKind::LockLost(holder, LockEnd::Expired) => {
                is("lease_expired") && event["holder"] == *holder
            }
            LinkKind::LockLost(holder, _) => is("lease_released") && holder == client,
            LinkKind::Takeover(holder) => is("lease_granted") && event["holder"] == *holder,
            _ => false,
        };
        let others = ["A", "B"].into_iter().filter(|it| it != client && !is("lease_expired"));
        is_true && others.into_iter().all(|other| !subject.starts_with(other))
    }

    fn confirms_flaw(&self, flaw: &Flaw, voice: Voice<'_>) -> bool {
        let (facts, client) = (&self.facts, |index: usize| &self.facts[index].client);
        let field = |read: usize| {
            let links = flaw.links.iter().filter(|it| it.index == read);
            let mut columns = links.filter_map(|it| {
                if let LinkKind::Read(column) = &it.kind { column.as_ref() } else { None }
            });
            format!("{}.{}", voice.log.at(read).node.name(), columns.next().unwrap())
        };
        let changes = |read: usize, end: usize| {
            (read + 1..end)
                .any(|at| facts[at].stored[&field(read)] != facts[at - 1].stored[&field(read)])
        };
        // By the generator's lines, a value is relied on in an argument, a condition or a filter.
        let relies = |read: usize, used: usize| {
            let (field, line) = (field(read), self.code(&voice.place(used)));
            let (row, column) = field.split_once('.').unwrap();
            let names = |code: &str| {
                code.contains(&format!("{}.{column}", &row[..1]))
                    || code.contains(&format!("where: {{ {column}"))
            };
            let mut guards =
                self.model.lines().filter(|it| it.ends_with("return;") || it.contains("where"));
            client(read) == client(used)
                && read < used
                && (line.is_none_or(names) || guards.any(names))
        };
        match flaw.kind {
            FlawKind::Unanswered { sent, is_pending, .. } => !is_pending && !self.is_answered(sent),
            FlawKind::Interrupted { crash, done } => {
                facts[crash].event["turn"] == "crashes"
                    && done.is_none_or(|done| done < crash && client(done) == client(crash))
            }
            FlawKind::Outdated { read, change, used, .. } => {
                change < used && changes(read, change + 1) && relies(read, used)
            }
            FlawKind::Shared { other, read, used, .. } => {
                client(other) != client(read)
                    && relies(read, used)
                    && !changes(other.min(read), other.max(read))
            }
            FlawKind::Rejected { request, .. } => facts[request].event["kind"] == "row_rejected",
            FlawKind::Halfway { first, read, .. } => {
                let is_end = |it: &Fact| {
                    it.client == *client(first)
                        && it.event["kind"] == "job_moved"
                        && it.event["state"]["call"].is_null()
                };
                facts[first].stored[&field(read)] == facts[read].stored[&field(read)]
                    && !facts[first..read].iter().any(is_end)
            }
            FlawKind::Blind { write, .. } => self
                .code(&voice.place(write))
                .is_some_and(|it| it.contains(".write(") && !it.contains("where")),
            FlawKind::Early { read } => changes(read, facts.len()),
            FlawKind::Unlocked { write } => {
                let grant = facts[..write].iter().rfind(|it| {
                    it.event["kind"].as_str().is_some_and(|it| {
                        ["lease_granted", "lease_expired", "lease_released"].contains(&it)
                    })
                });
                grant.is_some_and(|it| {
                    it.event["kind"] != "lease_granted" || it.event["holder"] != *client(write)
                })
            }
            FlawKind::Order => true,
            FlawKind::Deadlock => false,
            FlawKind::Overtaken { update, change, read } => {
                update < change
                    && change < read
                    && client(update) == client(read)
                    && client(change) != client(read)
            }
            FlawKind::Allowed { read, check, used } => {
                !changes(read, used) && self.model.lines().nth(check).unwrap().starts_with("if (")
            }
        }
    }
}

/// Checks the explanation of a run, if that breaks its rule. Returns its cause.
fn check(model: &str, steps: &str) -> Option<Cause> {
    let Preview { log, snapshot, .. } =
        preview(&Files { file: model, run: Some(steps) }.text(), "").unwrap();
    let explanation = Explanation::of_run(&log).filter(|it| it.length() == Length::Caption)?;
    let (oracle, voice) =
        (Oracle::of(&log, model, steps), Voice { log: &log, names: &snapshot.emphasis.names });
    let place = format!(
        "{}\n{model}\n{steps}",
        explanation.cause.text(Length::Whole, &log, voice.names).unwrap_or_default()
    );
    for link in explanation.cause.links(Length::Whole) {
        assert!(oracle.confirms_link(link, link.words(voice)), "{link:?}: {place}");
    }
    for flaw in &explanation.cause.flaws {
        assert!(oracle.confirms_flaw(flaw, voice), "{flaw:?}: {place}");
    }
    // A diagnosis names each request by its client and its line.
    for diagnosis in explanation.cause.diagnoses(&log, voice.names) {
        for (at, _) in
            diagnosis.match_indices("'s ").filter(|(at, _)| diagnosis[..*at].ends_with(['A', 'B']))
        {
            assert!(
                oracle.has_sent(&diagnosis[at - 1..at], &diagnosis[at..]),
                "{diagnosis} {place}"
            );
        }
    }
    Some(explanation.cause)
}

#[test]
fn sweep_every_read_write_fault_and_amount_is_true() {
    let mut kinds = std::collections::HashSet::new();
    for seed in sweep::cases(0..600) {
        let next = random(seed);
        let model = generate(&next);
        for _ in 0..4 {
            let flaws = check(&model, &random_steps(&next)).unwrap_or_default().flaws;
            kinds.extend(flaws.iter().map(|it| std::mem::discriminant(&it.kind)));
        }
    }
    assert!(kinds.len() >= if sweep::is_full() { 11 } else { 4 }, "{}", kinds.len());
}

#[test]
fn sweep_a_run_that_needs_its_fault_is_explained_by_that_fault() {
    for seed in sweep::cases(0..300) {
        let model = generate(&random(seed));
        let Ok(mut search) =
            Search::new(&script::parse(&model).unwrap(), "").map(|mut it| it.advance(20_000))
        else {
            continue;
        };
        let Some(found) = search.as_mut().ok().filter(|it| it.status == Status::Broken) else {
            continue;
        };
        let cause = check(&model, &found.steps).unwrap();
        // A lease that its holder never releases expires without a fault.
        let is_fault =
            |it: &Link| !matches!(it.kind, LinkKind::LockLost(..) | LinkKind::Takeover(_));
        assert_eq!(
            found.n_faults > 0,
            cause.faults.iter().any(is_fault),
            "{cause:?}\n{model}\n{}",
            found.steps
        );
    }
}

/// The caption's cause and the answer to "Why?" at the end of a script.
fn texts(text: &str) -> (String, String) {
    let Preview { log, snapshot, .. } = preview(text, "").unwrap();
    (
        caption::cause_of_run(&log, &snapshot.emphasis.names).unwrap(),
        why::answer(&log, &snapshot).text(),
    )
}

#[test]
fn a_writer_that_loses_and_regains_its_lock_is_said_to() {
    let (_, why) = texts(
        "time held\nclients A B\nlease lock\nresource ledger\nrules ledger guard=none\nA write ledger balance=100 token=none\n\
         step s S\nA acquire lock ttl=1s\nA read ledger balance\npause A\nwait 2s\nB acquire lock ttl=1s\nB read ledger balance\n\
         B write ledger balance=120\nB release lock\nresume A\nA acquire lock ttl=1s\nA write ledger balance=95\n",
    );
    assert!(
        why.contains("its lease expired") && why.contains("A acquired the lease and wrote $95"),
        "{why}"
    );
}

#[test]
fn a_lock_that_follows_a_stale_read_is_named() {
    let model = format!(
        "{HEADER}const o = await order.read();\nconst token = await lock.acquire(1000);\n\
         await order.write({{ n: o.n + 1 }});\nawait lock.release(token);\n}}\n\
         clients({{ A: work, B: work }});\nrule(\"R\", () => order.n === 2, {{ atEnd: true }});\n"
    );
    let steps = "step s S\nA next\nB continue\nA continue\n";
    let (cause, _) = texts(&Files { file: &model, run: Some(steps) }.text());
    assert!(
        cause.starts_with("A read") && cause.contains("A acquired the lease and wrote"),
        "{cause}"
    );
}

#[test]
fn failed_calls_that_changed_nothing_are_not_blamed_for_a_crash() {
    let model = format!(
        "{HEADER}const o = await order.read();\nif (o.done > 0) return;\nawait api.charge(7);\nawait order.write({{ done: 1 }});\n}}\n\
         clients({{ A: work, B: work }});\nrule(\"R\", () => api.charged <= 7);\n"
    );
    let steps = "step s S\nB next\nB next\ncrash B\ncrash api and stay down\nA next\nA next\nrestart api\nA continue\n";
    let (cause, _) = texts(&Files { file: &model, run: Some(steps) }.text());
    assert!(
        cause.starts_with("B charged $7 on line 6 and crashed before line 7")
            && !cause.contains("failed"),
        "{cause}"
    );
}
