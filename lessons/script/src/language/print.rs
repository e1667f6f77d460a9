//! Formats a script as text, so that the sandbox can save it.

use core::fmt::{self, Display, Formatter};

use protocol::control::{Crash, Fault, FaultAction, OutboxAction};
use protocol::ids::{Label, Name, NodeId};
use protocol::object::Request;
use protocol::provider::{CHARGE, Settlement};
use protocol::rules::Preset;
use protocol::server::Lock;
use serde_json::Value as Json;

use super::blocks::{BEGIN, END};
use super::{
    ClientCommand, Colocation, Command, Expectation, FieldExpected, GrantRef, JobCommand, Line,
    MessageFault, ObjectCommand, PlanChange, Predict, ProviderOperation, ReplyExpected, Script,
    ScriptModel, Step, VariantFilter, duration_text,
};

impl Display for Script {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        if self.holds_time && !self.implies_held_time() {
            writeln!(f, "time held")?;
        }
        if !self.title.is_empty() {
            writeln!(f, "title {}", quoted(&self.title))?;
        }
        for variant in &self.variants {
            writeln!(f, "variant {} {}", token(&variant.id), quoted(&variant.title))?;
        }
        let models = || self.models.iter().filter(|model| !model.code.is_converted());
        for ScriptModel { only, code } in models() {
            let gap = if self.title.is_empty() && self.variants.is_empty() { "" } else { "\n" };
            write!(f, "{gap}{only}{BEGIN}\n{}{END}\n", code.source)?;
        }
        let mut clients = self.declarations.clients.clone();
        clients.retain(|it| {
            models().flat_map(|it| it.code.interpreters()).all(|own| own.client != it)
        });
        if !clients.is_empty() {
            writeln!(f, "clients{}", spaced(&clients))?;
        }
        let objects = self.declarations.objects.iter();
        for object in objects.filter(|it| models().all(|model| !model.code.nodes.contains(it))) {
            let kind = object.object_kind().map_or("", |kind| kind.as_str());
            writeln!(f, "{kind} {}", object.name())?;
        }
        for (key, names) in &self.declarations.values {
            let names: Vec<_> = names.iter().map(Label::as_str).collect();
            writeln!(f, "values {key}={}", names.join(","))?;
        }
        for Colocation { only, objects } in &self.colocations {
            let names: Vec<_> = objects.iter().map(NodeId::name).collect();
            writeln!(f, "{only}machine {}", names.join(" "))?;
        }
        self.rules.iter().try_for_each(|rule| super::rule::print(f, rule))?;
        if !self.faults.is_empty() {
            writeln!(f, "faults{}", spaced(&self.faults))?;
        }
        self.setup.iter().try_for_each(|line| line.fmt(f))?;
        self.jobs.iter().try_for_each(|job| write!(f, "\n{job}"))?;
        self.steps.iter().try_for_each(|step| write!(f, "\n{step}"))
    }
}

impl Display for Step {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        writeln!(f, "{}step {} {}", self.only, token(&self.id), quoted(&self.title))?;
        for Predict { only, id, by } in &self.predicts {
            write!(f, "  {only}predict {}", token(id))?;
            if let Some((object, field)) = by {
                write!(f, " by {}.{field}", object.name())?;
            }
            writeln!(f)?;
        }
        self.lines.iter().try_for_each(|line| fmt_line(f, "  ", line))
    }
}

impl Display for Line {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        fmt_line(f, "", self)
    }
}

fn fmt_line(f: &mut Formatter<'_>, indent: &str, line: &Line) -> fmt::Result {
    writeln!(f, "{indent}{}{}", line.only, line.command)?;
    line.replies.iter().try_for_each(|reply| writeln!(f, "{indent}  {reply}"))
}

pub(super) fn quoted(text: &str) -> String {
    format!("\"{}\"", text.replace('"', "\"\""))
}

/// Quotes `word` if the parser would not read it back as one token.
fn token(word: &str) -> String {
    // Outside quotes, the parser splits at whitespace and replaces typographic punctuation.
    let is_changed_by_parser = |c: char| c.is_whitespace() || !c.is_ascii() || c == '"';
    let needs_quotes =
        word.is_empty() || word.starts_with('#') || word.contains(is_changed_by_parser);
    if needs_quotes { quoted(word) } else { word.to_owned() }
}

impl Display for VariantFilter {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        if self.0.is_empty() { Ok(()) } else { write!(f, "[{}] ", self.0.join("|")) }
    }
}

impl Display for ReplyExpected {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        write!(f, "{}-> {}", self.only, token(&self.outcome))?;
        self.fields.iter().try_for_each(|(name, value)| write!(f, " {name}={value}"))
    }
}

impl Display for FieldExpected {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        match self {
            Self::Number(value) => value.fmt(f),
            Self::Word(word) => f.write_str(&token(word)),
        }
    }
}

impl Display for Command {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        match self {
            _ if let Some((client, lease, is_monotonic)) = self.as_watchdog() => {
                write!(
                    f,
                    "{client} watchdog {lease}{}",
                    if is_monotonic { " by=stopwatch" } else { "" }
                )
            }
            Self::Client { client, action, start } => {
                write!(f, "{}{client} {action}", if *start { "start " } else { "" })
            }
            Self::Job(client, command) => match command {
                JobCommand::Begin(invocation) => write!(f, "{client} begin {invocation}"),
                JobCommand::Next => write!(f, "{client} next"),
                JobCommand::Continue(None) => write!(f, "{client} continue"),
                JobCommand::Continue(Some(index)) => {
                    write!(f, "{client} continue to {}", index + 1)
                }
                JobCommand::SlowPayment(Settlement::Succeeds) => {
                    write!(f, "delay payment from {client}")
                }
                JobCommand::SlowPayment(Settlement::Fails) => {
                    write!(f, "decline payment from {client}")
                }
                JobCommand::Plan(PlanChange::Reorder(n_rows)) => {
                    write!(f, "reorder statement from {client} by={n_rows}")
                }
                JobCommand::Plan(PlanChange::Stall(n_rows)) => {
                    write!(f, "stall statement from {client} after={n_rows}")
                }
                JobCommand::Crash => write!(f, "crash {client}"),
                JobCommand::CrashAfterNext => write!(f, "crash {client} after next"),
            },
            Self::Finish(client) => write!(f, "finish {client}"),
            Self::Pause(client) => write!(f, "pause {client}"),
            Self::Resume(client) => write!(f, "resume {client}"),
            Self::SetClock(client, offset_ms) => {
                write!(f, "clock {client} {}", offset_text(*offset_ms))
            }
            Self::Message(client, fault) => match fault {
                MessageFault::DropRequest => write!(f, "drop request from {client}"),
                MessageFault::DropReply => write!(f, "drop reply to {client}"),
                MessageFault::DelayRequest(ms) => {
                    write!(f, "delay request from {client} {}", duration_text(*ms))
                }
                MessageFault::DelayReply(ms) => {
                    write!(f, "delay reply to {client} {}", duration_text(*ms))
                }
                MessageFault::DuplicateRequest => write!(f, "duplicate request from {client}"),
                MessageFault::HoldRequest => write!(f, "hold request from {client}"),
                MessageFault::HoldDuplicate => write!(f, "hold duplicate from {client}"),
            },
            Self::DeliverRequest(client, nth) => {
                write!(f, "deliver request from {client}")?;
                fmt_optional(f, "nth", (*nth > 1).then_some(nth))
            }
            Self::DropHeldRequest(client, nth) => {
                write!(f, "drop held request from {client}")?;
                fmt_optional(f, "nth", (*nth > 1).then_some(nth))
            }
            Self::Evict(cache, key) => write!(f, "evict {cache} {key}"),
            Self::Object(object, action) => fmt_object_command(f, object.name(), action),
            Self::Wait(ms) => write!(f, "wait {}", duration_text(*ms)),
            Self::WaitExpiry(lease) => write!(f, "wait until {lease} expires"),
            Self::WaitField { object, field, value } => {
                write!(f, "wait until {}.{field}={value}", object.name())
            }
            Self::Delivery(mode) => write!(f, "delivery {mode}"),
            Self::Expect(expectation) => write!(f, "expect {expectation}"),
            Self::Note(text) => write!(f, "note {}", quoted(text)),
        }
    }
}

impl Display for ClientCommand {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        match self {
            Self::Send {
                object,
                request: Request::Lock(Lock { value, ttl_ms }),
                is_verbatim: false,
            } => {
                write!(
                    f,
                    "lock {} value={value} ttl={}",
                    object.name(),
                    duration_text(ttl_ms.get())
                )
            }
            Self::Send { object, request, is_verbatim: false } => {
                fmt_request(f, object.name(), request, |_| true)
            }
            Self::Send { object, request, is_verbatim: true } => {
                f.write_str("send ")?;
                fmt_request(f, object.name(), request, is_plain)
            }
            Self::Run { transaction, legs, within_ms, under, three_phase, acceptors } => {
                write!(f, "run {transaction}")?;
                for leg in legs.as_slice() {
                    write!(f, " {}{:+}", leg.account, leg.delta.get())?;
                }
                f.write_str(if *three_phase { " three-phase" } else { "" })?;
                let names = acceptors.as_ref().map(|acceptors| {
                    let names: Vec<_> = acceptors.as_slice().iter().map(Name::as_str).collect();
                    names.join(",")
                });
                fmt_optional(f, "acceptors", names)?;
                fmt_optional(f, "within", within_ms.map(|ms| duration_text(ms.get())))?;
                under.as_ref().map_or(Ok(()), |under| write!(f, "{under}"))
            }
            Self::Resolve { object, about, decision, reason } => {
                let (object, reason) = (object.name(), quoted(reason.as_str()));
                write!(f, "resolve {object} {about}={decision} reason={reason}")
            }
            Self::Acquire { lease, ttl_ms, request, wait_ms, poll, lock_delay_ms, within_ms } => {
                let verb = if *poll { "await" } else { "acquire" };
                write!(f, "{verb} {lease} ttl={}", duration_text(ttl_ms.get()))?;
                fmt_optional(f, "request", request.as_ref())?;
                fmt_optional(f, "wait", wait_ms.map(|ms| duration_text(ms.get())))?;
                fmt_optional(f, "delay", lock_delay_ms.map(|ms| duration_text(ms.get())))?;
                fmt_optional(f, "within", within_ms.map(|ms| duration_text(ms.get())))
            }
            Self::Renew { lease, ttl_ms, token } => {
                write!(f, "renew {lease} ttl={}", duration_text(ttl_ms.get()))?;
                fmt_optional(f, "token", token.as_ref())
            }
            Self::Release { lease, token } => {
                write!(f, "release {lease}")?;
                fmt_optional(f, "token", token.as_ref())
            }
            Self::ForceRelease { lease, token, reason } => {
                write!(f, "force-release {lease} token={token} reason={}", quoted(reason))
            }
            Self::Through { gateway, action } => write!(f, "through {gateway} {action}"),
            Self::Redlock { ttl_ms } => write!(f, "redlock ttl={}", duration_text(ttl_ms.get())),
            Self::Elect { lease, ttl_ms, waits } => {
                let wait = if *waits { " wait" } else { "" };
                write!(f, "elect {lease} ttl={}{wait}", duration_text(ttl_ms.get()))
            }
            Self::Check { lease, is_monotonic } => {
                write!(f, "check {lease}{}", if *is_monotonic { " by=stopwatch" } else { "" })
            }
            Self::Claim { object, under, after_loss } => {
                write!(f, "claim {}{under}", object.name())?;
                after_loss.map_or(Ok(()), |n| write!(f, " after-loss={n}"))
            }
            Self::Read { resource, key, under: Some(under) } => {
                write!(f, "read {resource} {key}{under}")
            }
            Self::Read { resource, key, under: None } => {
                write!(f, "read {resource} {key} token=none")
            }
            Self::Write { resource, key, value, under, id, seq, is_conditional } => {
                write!(f, "write {resource} {key}={value}")?;
                match *under == GrantRef::none() {
                    true => f.write_str(" token=none")?,
                    false => write!(f, "{under}")?,
                }
                fmt_optional(f, "id", id.as_ref())?;
                fmt_optional(f, "seq", *seq)?;
                f.write_str(if *is_conditional { " if=read" } else { "" })
            }
            Self::Apply { object: shard, key, add, value, id, map_epoch, seq } => {
                write!(f, "apply {shard} {key}{}={value}", if *add { "+" } else { "" })?;
                fmt_optional(f, "id", id.as_ref())?;
                fmt_optional(f, "epoch", *map_epoch)?;
                fmt_optional(f, "seq", *seq)
            }
            Self::Provider { provider, operation, action, value, id } => {
                let is_charge = action.as_str() == CHARGE;
                let (verb, option) = match operation {
                    ProviderOperation::Call => (if is_charge { CHARGE } else { "call" }, "amount"),
                    ProviderOperation::Create => ("create", "amount"),
                    ProviderOperation::Confirm(_) => ("confirm", "draft"),
                    ProviderOperation::Retrieve => ("retrieve", "draft"),
                    ProviderOperation::Count => ("count", "amount"),
                };
                write!(f, "{verb} {provider}")?;
                if !is_charge && option != "draft" {
                    write!(f, " {action}")?;
                }
                fmt_optional(f, option, value.as_ref())?;
                if let ProviderOperation::Confirm(Some(settlement)) = operation {
                    write!(f, " settlement={}", settlement.as_str())?;
                }
                fmt_optional(f, "id", id.as_ref())
            }
            Self::Seal { shard, map_epoch } => write!(f, "seal {shard} epoch={map_epoch}"),
            Self::Open { shard, map_epoch, copy } => {
                write!(f, "open {shard} epoch={map_epoch}{}", if *copy { " copy" } else { "" })
            }
        }
    }
}

/// Formats a request as its operation, the object, and `name=value` for each field. Text is
/// written as JSON unless it `is_plain`.
fn fmt_request(
    f: &mut Formatter<'_>,
    object: &str,
    request: &Request,
    is_plain: fn(&str) -> bool,
) -> fmt::Result {
    write!(f, "{} {object}", request.operation().as_str())?;
    let Ok(Json::Object(fields)) = serde_json::to_value(request) else { return Ok(()) };
    for (name, value) in fields {
        let text = match value {
            Json::String(text) if is_plain(&text) => text,
            other => other.to_string(),
        };
        write!(f, " {name}={}", token(&text))?;
    }
    Ok(())
}

/// Whether `send` reads this back as text, on one line.
fn is_plain(text: &str) -> bool {
    serde_json::from_str::<Json>(text).is_err() && !text.contains(char::is_control)
}

impl Display for GrantRef {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        fmt_optional(f, "lease", self.lease.as_ref())?;
        fmt_optional(f, "token", self.token.as_ref())
    }
}

impl Display for Expectation {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        match self {
            Self::Broken(invariant) => write!(f, "broken {}", invariant.keyword()),
            Self::Holds(invariant) => write!(f, "holds {}", invariant.keyword()),
            Self::AllHold => f.write_str("all invariants hold"),
            Self::Field { object, field, value } => {
                write!(f, "{}.{field}={value}", object.name())
            }
        }
    }
}

fn fmt_object_command(f: &mut Formatter<'_>, object: &str, action: &ObjectCommand) -> fmt::Result {
    match action {
        ObjectCommand::Rules(update) => {
            let preset = match update.preset {
                None => "",
                Some(Preset::Published) => " published",
                Some(Preset::Repaired) => " repaired",
            };
            write!(f, "rules {object}{preset}")?;
            update.set.iter().try_for_each(|(name, value)| write!(f, " {name}={value}"))
        }
        ObjectCommand::Crash(Crash { at, n, stay_down, storage, message, from }) => {
            write!(f, "crash {object} at {}", at.as_str())?;
            fmt_optional(f, "n", *n)?;
            message.as_ref().map_or(Ok(()), |message| write!(f, " on {message}"))?;
            fmt_optional(f, "from", from.as_ref())?;
            f.write_str(if storage.is_some() { " and lose storage" } else { "" })?;
            f.write_str(if *stay_down { " and stay down" } else { "" })
        }
        ObjectCommand::Fault(fault) => fmt_fault(f, object, fault),
        ObjectCommand::Waiting { action, message, to, nth } => {
            fmt_outbox_command(f, object, *action, (message, to.as_ref(), *nth))
        }
        ObjectCommand::Restart => write!(f, "restart {object}"),
        ObjectCommand::Clock(offset_ms) => write!(f, "clock {object} {}", offset_text(*offset_ms)),
        ObjectCommand::Heal => write!(f, "heal {object}"),
        ObjectCommand::Alarm(action) => write!(f, "alarm {object} {action}"),
    }
}

fn fmt_fault(f: &mut Formatter<'_>, object: &str, fault: &Fault) -> fmt::Result {
    let Fault { message, from, to, reply, action, delay_ms, times, then } = fault;
    let verb = match action {
        FaultAction::Unreachable => "unreachable",
        FaultAction::SlowStore => "slow",
        FaultAction::Hold => "hold",
        FaultAction::Drop => "drop",
        FaultAction::Delay => "delay",
        FaultAction::Duplicate => "duplicate",
    };
    write!(f, "{verb} {object}")?;
    // `unreachable` applies to all messages by default, so omit the `*`.
    if *action != FaultAction::Unreachable || message != "*" {
        write!(f, " {message}")?;
    }
    delay_ms.map_or(Ok(()), |ms| write!(f, " {}", duration_text(ms)))?;
    f.write_str(if *reply { " reply" } else { "" })?;
    fmt_optional(f, "from", from.as_ref())?;
    fmt_optional(f, "to", to.as_ref())?;
    fmt_optional(f, "times", *times)?;
    fmt_optional(f, "then", *then)
}

fn offset_text(offset_ms: i64) -> String {
    match offset_ms {
        0 => "0".to_owned(),
        1.. => format!("+{}", duration_text(offset_ms.unsigned_abs())),
        _ => format!("-{}", duration_text(offset_ms.unsigned_abs())),
    }
}

fn fmt_outbox_command(
    f: &mut Formatter<'_>,
    object: &str,
    action: OutboxAction,
    (message, to, nth): (&str, Option<&Name>, u64),
) -> fmt::Result {
    let verb = match action {
        OutboxAction::Deliver => "deliver",
        OutboxAction::Drop => "drop waiting",
        OutboxAction::Duplicate => "duplicate waiting",
    };
    write!(f, "{verb} {object} {message}")?;
    fmt_optional(f, "to", to)?;
    fmt_optional(f, "nth", (nth > 1).then_some(nth))
}

fn fmt_optional(f: &mut Formatter<'_>, name: &str, value: Option<impl Display>) -> fmt::Result {
    value.map_or(Ok(()), |value| write!(f, " {name}={value}"))
}

fn spaced(names: &[impl Display]) -> String {
    names.iter().map(|name| format!(" {name}")).collect()
}
