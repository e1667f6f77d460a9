//! Prints a variant's `job` lines as the model that makes the same requests.

use std::collections::BTreeMap;

use protocol::ids::{Label, Name, NodeId, ObjectKind};
use protocol::invariant::Comparison;
use protocol::object::Request;
use protocol::provider::CHARGE;

use super::names::Names;
use super::values::{ME, NOW};
use super::{Job, JobAction, JobCondition, JobLine, JobRequest, OnFailure};
use crate::client::nonce_of;
use crate::job::{Origin, Role};
use crate::{ClientCommand, GrantRef, ProviderOperation, Script, ScriptError, Term, Value};

/// The idempotency key that differs in each attempt.
const RANDOM: &str = "random";

pub(super) struct Printed {
    pub(super) source: String,
    /// The node of each object that the source declares.
    pub(super) nodes: Vec<NodeId>,
    /// For each line of the source, the `job` line that it stands for.
    pub(super) origins: Vec<Option<Origin>>,
}

type Lines = Vec<(String, Option<Origin>)>;

pub(super) fn print(script: &Script, variant: &str) -> Result<Printed, ScriptError> {
    let mut names = Names::default();
    let mut lines = glue(
        "import { HOURS, MINUTES, SECONDS, clients, counter, faults, lease, lockServer, provider, \
         resource, sleep } from \"fencepost\";\n",
    );
    let mut nodes = Vec::new();
    for node in &script.declarations.objects {
        let Some(value) = declaration(script, variant, node) else { continue };
        lines.extend(glue(&format!("const {} = {value};", names.of("object", node.name()))));
        nodes.push(node.clone());
    }
    let (mut functions, mut clients) = (Lines::new(), Lines::new());
    for job in script.jobs_of(variant) {
        let mut printer = Printer::new(script, job, &mut names);
        functions.extend(glue("").into_iter().chain(printer.function()?));
        let numbered = script.declarations.clients.iter().zip(1..);
        let own = numbered.filter(|(client, _)| script.job_of(variant, client) == Some(job));
        let entries = Vec::from_iter(own.map(|(client, number)| printer.entry(client, number)));
        let options = if job.gives_up { ", { retry: false }" } else { "" };
        clients.extend(glue(&format!("clients({{ {} }}{options});", entries.join(", "))));
    }
    lines.extend(names.constants.iter().flat_map(|it| glue(it)));
    lines.extend(functions.into_iter().chain(glue("")).chain(clients));
    lines.extend(glue(r#"faults(["pause", "lost-message", "crash", "key-expiry"]);"#));
    let (texts, origins): (Vec<_>, _) = lines.into_iter().unzip();
    Ok(Printed { source: texts.join("\n") + "\n", nodes, origins })
}

/// Lines that stand for no `job` line.
fn glue(text: &str) -> Lines {
    text.split('\n').map(|line| (line.to_owned(), None)).collect()
}

fn indented(lines: Lines) -> impl Iterator<Item = (String, Option<Origin>)> {
    lines.into_iter().map(|(text, origin)| (format!("  {text}"), origin))
}

/// `heading {`, the indented body, and `}`.
fn block(heading: &str, body: Lines) -> Lines {
    glue(&format!("{heading} {{")).into_iter().chain(indented(body)).chain(glue("}")).collect()
}

/// Appends a clause such as `catch` to a block.
fn clause(mut lines: Lines, heading: &str, body: Lines) -> Lines {
    lines.pop();
    lines.extend(block(&format!("}} {heading}"), body));
    lines
}

/// The call that declares an object, if a model can have one of its kind.
fn declaration(script: &Script, variant: &str, node: &NodeId) -> Option<String> {
    let (mut keys, mut options) = (BTreeMap::new(), "");
    for request in script.job_requests(variant) {
        let updated = request.command.update().map(|(object, key, _)| (object, key));
        let own = request.reads().or(updated).filter(|(object, _)| object.as_str() == node.name());
        keys.extend(own.map(|(_, key)| (key.as_str(), format!("\"{key}\": 0"))));
        if matches!(&request.command, ClientCommand::Claim { object, .. } if object == node) {
            options = ", { fenced: true }";
        }
    }
    let keys = Vec::from_iter(keys.into_values()).join(", ");
    Some(match node.object_kind()? {
        ObjectKind::Lease => "lease()".to_owned(),
        ObjectKind::Server => "lockServer()".to_owned(),
        ObjectKind::Provider => "provider()".to_owned(),
        ObjectKind::Resource => format!("resource({{ {keys} }}{options})"),
        ObjectKind::Shard => format!("counter({{ {keys} }})"),
        _ => return None,
    })
}

/// Prints one job.
struct Printer<'a> {
    script: &'a Script,
    job: &'a Job,
    names: &'a mut Names,
    /// The declarations of the variables that its lines have used so far.
    variables: Vec<String>,
    /// Whether a line has used `me` as a number, and as a key.
    uses_me: [bool; 2],
    /// Whether a line has started the job over with `continue`.
    has_loop: bool,
    /// The lock that the first line waits for, if only `finally` lines release it.
    held_throughout: Option<&'a Name>,
}

impl<'a> Printer<'a> {
    fn new(script: &'a Script, job: &'a Job, names: &'a mut Names) -> Self {
        let first = job.lines[0].request().filter(|it| it.on_failure.is_none());
        let held_throughout =
            first.and_then(JobRequest::acquires).map(|(lock, _)| lock).filter(|lock| {
                let mut releases = job
                    .lines
                    .iter()
                    .filter(|it| it.request().and_then(JobRequest::releases) == Some(lock));
                releases.next().is_none_or(|it| it.is_final && releases.next().is_none())
            });
        let (variables, uses_me, has_loop) = Default::default();
        Self { script, job, names, variables, uses_me, has_loop, held_throughout }
    }

    fn function(&mut self) -> Result<Lines, ScriptError> {
        let (mut opening, mut body, mut finals) = (Lines::new(), Lines::new(), Vec::new());
        for (index, line) in self.job.lines.iter().enumerate() {
            let lines = self.line(index, line).map_err(|problem| ScriptError {
                line: line.number,
                text: line.text.clone(),
                problem: problem.to_owned(),
            })?;
            match index {
                0 if self.held_throughout.is_some() => opening = lines,
                _ if line.is_final => {
                    finals.push((lines, line.request().and_then(|it| it.on_failure)))
                }
                _ => body.extend(lines),
            }
        }
        // Every `finally` line runs, even after one that ends the attempt.
        let last =
            finals.into_iter().rev().fold(
                Lines::new(),
                |rest, (lines, on_failure)| match on_failure.is_some() && !rest.is_empty() {
                    true => clause(block("try", lines), "finally", rest),
                    false => [lines, rest].concat(),
                },
            );
        if !last.is_empty() {
            body = clause(block("try", body), "finally", last);
        }
        let variables = self.variables.iter().flat_map(|it| glue(it));
        let mut body = Lines::from_iter(variables.chain(opening).chain(body));
        if self.has_loop {
            body = block("while (true)", [body, glue("return;")].concat());
        }
        let parameters = self.arguments("me: number", "ownKey: string");
        Ok(block(&format!("async function {}({parameters})", self.name()), body))
    }

    fn name(&mut self) -> String {
        self.names.of("job", self.job.name.as_str())
    }

    fn arguments(&self, number: &str, key: &str) -> String {
        let used = [number, key].into_iter().zip(self.uses_me).filter(|(_, is_used)| *is_used);
        Vec::from_iter(used.map(|(text, _)| text)).join(", ")
    }

    /// A client's entry in `clients({…})`.
    fn entry(&mut self, client: &Label, number: usize) -> String {
        let arguments = self.arguments(&number.to_string(), &format!("\"{client}\""));
        format!("\"{client}\": () => {}({arguments})", self.name())
    }

    fn line(&mut self, index: usize, line: &'a JobLine) -> Result<Lines, &'static str> {
        let origin = |role| Some(Origin { index, number: line.number, role });
        let mut tests = Vec::from_iter(line.condition.iter().map(|it| self.condition(it)));
        let body = match &line.action {
            JobAction::Stop | JobAction::Retry => {
                let exit =
                    if line.action == JobAction::Stop { "return;" } else { self.start_over() };
                return Ok(vec![(
                    format!("if ({}) {exit}", tests.concat()),
                    origin(Role::Condition),
                )]);
            }
            JobAction::Sleep(ms) => {
                vec![(format!("await sleep({});", duration(*ms)), origin(Role::Request))]
            }
            JobAction::Request(request) => {
                // A client doesn't release a lock that it hasn't acquired in this attempt.
                let held = request.releases().and_then(|lock| self.holds(lock));
                let before = held.iter().flat_map(|it| glue(&format!("{it} = false;")));
                let lines =
                    before.chain(self.request(line, request, origin(Role::Request))?).collect();
                tests.extend(held);
                lines
            }
        };
        if tests.is_empty() {
            return Ok(body);
        }
        let mut lines = block(&format!("if ({})", tests.join(" && ")), body);
        lines[0].1 = origin(Role::Condition);
        Ok(lines)
    }

    fn start_over(&mut self) -> &'static str {
        self.has_loop = true;
        "continue;"
    }

    /// A request, with what follows its failure.
    fn request(
        &mut self,
        line: &JobLine,
        request: &'a JobRequest,
        origin: Option<Origin>,
    ) -> Result<Lines, &'static str> {
        use OnFailure::{Continue, Resend, Retry, Stop};
        let uncaught = if self.job.gives_up { Stop } else { Retry };
        let default = match request.acquires() {
            _ if line.is_final => Continue,
            Some(_) => Resend,
            None => uncaught,
        };
        let on_timeout = request.on_failure.unwrap_or(default);
        let on_rejection = if line.is_final || on_timeout == Resend { default } else { on_timeout };
        let waits = on_rejection == Resend;
        let call = format!("await {}", self.call(request, waits)?);
        let mut lines = vec![(self.statement(request, call, on_rejection == Continue), origin)];
        let held = request.acquires().and_then(|(lock, _)| self.holds(lock));
        lines.extend(held.iter().flat_map(|it| glue(&format!("{it} = true;"))));
        if waits {
            return Ok(lines);
        }
        let is_resent = on_timeout == Resend;
        let mut handle = |on_failure| match on_failure {
            Resend => "continue;",
            Continue => "",
            _ if on_failure == uncaught => "throw error;",
            Stop => "return;",
            Retry => self.start_over(),
        };
        let (on_timeout, on_rejection) = (handle(on_timeout), handle(on_rejection));
        // A job took a second confirmation as a success.
        let test =
            if request.verb == "confirm" { r#"if (error.code !== "duplicate") "# } else { "" };
        let mut handler = Lines::new();
        if on_timeout != on_rejection {
            handler.extend(glue(&format!(r#"if (error.code === "timeout") {on_timeout}"#)));
        }
        if !on_rejection.is_empty() {
            handler.extend(glue(&format!("{test}{on_rejection}")));
        }
        let heading =
            if handler.iter().any(|it| it.0.contains("error")) { "catch (error)" } else { "catch" };
        if handler != glue("throw error;") {
            lines = clause(block("try", lines), heading, handler);
        }
        Ok(if is_resent { block("while (true)", [lines, glue("break;")].concat()) } else { lines })
    }

    /// The statement that makes a call, and keeps what later lines need of its result.
    fn statement(
        &mut self,
        request: &'a JobRequest,
        call: String,
        ignores_rejection: bool,
    ) -> String {
        let variable = request.variable.as_ref().filter(|it| self.is_used(it));
        let variable = variable.map(|it| self.variable(it));
        let assigned = variable.as_ref().map(|it| format!("{it} = ")).unwrap_or_default();
        let is_needed =
            |read: &_| self.job.requests().any(|it| it.prior_read().as_ref() == Some(read));
        match (&request.command, request.reads().filter(is_needed)) {
            (_, Some(read)) => {
                let read = self.read(read);
                let value = variable.map(|it| format!(" {it} = {read}.value;")).unwrap_or_default();
                format!("{read} = {call};{value}")
            }
            (ClientCommand::Read { .. }, _) if variable.is_some() => {
                format!("{assigned}({call}).value;")
            }
            (ClientCommand::Acquire { lease, .. }, _) => {
                format!("{assigned}{} = {call};", self.token(lease))
            }
            _ if request.releases().is_some() && !ignores_rejection => {
                format!(r#"if (!({call})) throw new Error("the lock was lost");"#)
            }
            _ => format!("{assigned}{call};"),
        }
    }

    fn call(&mut self, request: &'a JobRequest, waits: bool) -> Result<String, &'static str> {
        use ClientCommand::{Acquire, Apply, Claim, Provider, Read, Release, Renew, Send, Write};
        let mut options = Vec::new();
        let mut option = |name: &str, value: Option<String>| {
            options.extend(value.map(|it| if it == name { it } else { format!("{name}: {it}") }));
        };
        let (quoted, number) =
            (|it: &Label| format!("\"{it}\""), |it: &Option<u64>| it.map(|n| n.to_string()));
        option("wait", (request.acquires().is_some() && !waits).then(|| "false".to_owned()));
        option("key", request.command.clone().idempotency_key_mut().map(|it| self.key(it)));
        let (object, name, mut arguments) = match &request.command {
            Acquire { lease, ttl_ms, lock_delay_ms, .. } => {
                option("watchdog", request.has_watchdog.then(|| "true".to_owned()));
                option("lockDelayMs", lock_delay_ms.map(|ms| duration(ms.get())));
                (lease.as_str(), "acquire", vec![duration(ttl_ms.get())])
            }
            Renew { lease, ttl_ms, token } => {
                let token = self.stated_token(lease, token.as_ref());
                (lease.as_str(), "renew", vec![token, duration(ttl_ms.get())])
            }
            Release { lease, token } => {
                (lease.as_str(), "release", vec![self.stated_token(lease, token.as_ref())])
            }
            Claim { object: NodeId::Object(ObjectKind::Resource, object), under, after_loss } => {
                let (lease, token) = self.grant(under);
                option("lease", lease);
                option("afterLoss", number(after_loss));
                (object.as_str(), "claim", vec![token.unwrap_or("undefined".to_owned())])
            }
            Read { resource, key, under } => {
                let (lease, token) = under.as_ref().map(|it| self.grant(it)).unwrap_or_default();
                option("lease", lease.filter(|_| token.is_some()));
                option("token", token);
                (resource.as_str(), "read", vec![quoted(key)])
            }
            Write { resource, key, value, under, seq, is_conditional, .. } => {
                let (lease, token) = self.grant(under);
                option("lease", lease);
                option("token", token);
                option("seq", number(seq));
                option("version", is_conditional.then(|| self.read((resource, key)) + ".version"));
                (resource.as_str(), "write", vec![quoted(key), self.sum(value)])
            }
            Apply { object, key, value, seq, .. } if request.is_to_resource => {
                let (read, amount) = (self.read((object, key)), self.sum(value));
                option("token", self.grant(&GrantRef::default()).1);
                option("operation", Some(format!("`add ${{{amount}}}`")));
                option("seq", number(seq));
                (object.as_str(), "write", vec![quoted(key), format!("{read}.value + {amount}")])
            }
            Apply { object, key, add, value, map_epoch, seq, .. } => {
                option("epoch", number(map_epoch));
                option("seq", number(seq));
                (
                    object.as_str(),
                    if *add { "add" } else { "set" },
                    vec![quoted(key), self.sum(value)],
                )
            }
            Provider { provider, operation, action, value, .. } => {
                let value = value.as_ref().map(|it| self.sum(it));
                let other = (action.as_str() != CHARGE).then(|| quoted(action));
                let (name, argument) = match operation {
                    ProviderOperation::Call if other.is_none() && value.is_some() => {
                        ("charge", value)
                    }
                    ProviderOperation::Call => {
                        option("amount", value);
                        ("call", Some(quoted(action)))
                    }
                    ProviderOperation::Create => {
                        option("action", other);
                        ("create", value.or(Some("undefined".to_owned())))
                    }
                    ProviderOperation::Count => ("count", other),
                    ProviderOperation::Confirm(None) => ("confirm", value),
                    _ => return Err(UNSUPPORTED),
                };
                (provider.as_str(), name, Vec::from_iter(argument))
            }
            Send { object, request, .. } => {
                let (name, value, ttl) = match request {
                    Request::Lock(lock) => ("lock", &lock.value, Some(duration(lock.ttl_ms.get()))),
                    Request::Unlock(unlock) => ("unlock", &unlock.value, None),
                    _ => return Err(UNSUPPORTED),
                };
                option("value", (*value != nonce_of(&self.job.name)).then(|| quoted(value)));
                (object.name(), name, Vec::from_iter(ttl))
            }
            _ => return Err(UNSUPPORTED),
        };
        arguments.extend((!options.is_empty()).then(|| format!("{{ {} }}", options.join(", "))));
        Ok(format!("{}.{name}({})", self.names.of("object", object), arguments.join(", ")))
    }

    /// The lease, unless it is the only one, and the token, if the request has one.
    fn grant(&mut self, under: &GrantRef) -> (Option<String>, Option<String>) {
        let only_lease = self.script.declarations.only_lease();
        let lease = under.lease.as_ref().or(only_lease);
        let is_acquired = |lease: &&Name| {
            self.job.requests().filter_map(JobRequest::acquires).any(|(own, _)| own == *lease)
        };
        let token = match &under.token {
            _ if *under == GrantRef::none() => None,
            Some(stated) => Some(self.sum(stated)),
            None => lease.filter(is_acquired).map(|lease| self.token(lease)),
        };
        let named = lease.filter(|_| only_lease.is_none());
        (named.map(|lease| self.names.of("object", lease.as_str())), token)
    }

    fn stated_token(&mut self, lease: &Name, stated: Option<&Value>) -> String {
        match stated {
            Some(stated) => self.sum(stated),
            None => self.token(lease),
        }
    }

    fn key(&mut self, key: &Label) -> String {
        match key.as_str() {
            ME => {
                self.uses_me[1] = true;
                "ownKey".to_owned()
            }
            RANDOM => self.declare("key", RANDOM, "const {} = crypto.randomUUID();"),
            _ => format!("\"{key}\""),
        }
    }

    fn condition(&mut self, JobCondition { left, comparison, right, .. }: &JobCondition) -> String {
        let operator = match comparison {
            Comparison::Equal => "===".to_owned(),
            Comparison::Unequal => "!==".to_owned(),
            other => other.to_string(),
        };
        format!("{} {operator} {}", self.sum(left), self.sum(right))
    }

    fn sum(&mut self, sum: &Value) -> String {
        let mut text = String::new();
        for (is_negative, term) in &sum.terms {
            text += match (is_negative, text.is_empty()) {
                (true, true) => "-",
                (true, false) => " - ",
                (false, true) => "",
                (false, false) => " + ",
            };
            text += &match term {
                Term::Number(number) | Term::Seconds(number) => number.to_string(),
                Term::Name(name, number) => self.names.constant(name.as_str(), *number),
                Term::Variable(name) if name.as_str() == NOW => self.names.clock(),
                Term::Variable(name) if name.as_str() == ME && !self.is_set(name) => {
                    self.uses_me[0] = true;
                    ME.to_owned()
                }
                Term::Variable(name) => self.variable(name),
                Term::Token(_) | Term::Read(..) => "0".to_owned(),
            };
        }
        text
    }

    fn is_set(&self, variable: &Label) -> bool {
        self.job.requests().any(|it| it.variable.as_ref() == Some(variable))
    }

    /// Whether a sum has this variable.
    fn is_used(&self, variable: &Label) -> bool {
        self.job.lines.iter().any(|line| {
            let mut command = line.request().map(|request| request.command.clone());
            let sent = command.iter_mut().flat_map(ClientCommand::values_mut).map(|it| &*it);
            let compared = line.condition.iter().flat_map(|it| [&it.left, &it.right]);
            let mut terms = sent.chain(compared).flat_map(|sum| &sum.terms);
            terms.any(|(_, term)| matches!(term, Term::Variable(name) if name == variable))
        })
    }

    /// The identifier for something of a `kind`, which `template` declares in this function.
    fn declare(&mut self, kind: &'static str, name: &str, template: &str) -> String {
        let identifier = self.names.of(kind, name);
        let declaration = template.replace("{}", &identifier);
        if !self.variables.contains(&declaration) {
            self.variables.push(declaration);
        }
        identifier
    }

    /// A variable that a skipped line would have set is 0.
    fn variable(&mut self, name: &Label) -> String {
        self.declare("variable", name.as_str(), "let {} = 0;")
    }

    fn token(&mut self, lease: &Name) -> String {
        let prefix =
            if self.script.declarations.only_lease().is_some() { "" } else { lease.as_str() };
        self.declare("token", &format!("{prefix} token"), "let {};")
    }

    fn read(&mut self, (resource, key): (&Name, &Label)) -> String {
        self.declare("read", &format!("{resource} {key}"), "let {} = { value: 0, version: 0 };")
    }

    /// The variable that says whether this attempt holds a lock, if a line has to know.
    fn holds(&mut self, lock: &Name) -> Option<String> {
        let is_acquired =
            self.job.requests().filter_map(JobRequest::acquires).any(|it| it.0 == lock);
        let is_released = self.job.requests().any(|it| it.releases() == Some(lock));
        (is_acquired && is_released && self.held_throughout != Some(lock))
            .then(|| self.declare("holds", &format!("holds {lock}"), "let {} = false;"))
    }
}

const UNSUPPORTED: &str = "a job can't send this request: move it into a step";

fn duration(ms: u64) -> String {
    let units = [("HOURS", 3_600_000), ("MINUTES", 60_000), ("SECONDS", 1_000)];
    let unit = units.into_iter().find(|(_, unit_ms)| ms > 0 && ms.is_multiple_of(*unit_ms));
    unit.map_or(ms.to_string(), |(unit, unit_ms)| format!("{} * {unit}", ms / unit_ms))
}
