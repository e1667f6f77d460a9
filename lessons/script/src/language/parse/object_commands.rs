//! Parses control commands for objects.

use protocol::control::{Crash, Fault, FaultAction, FollowUp, OutboxAction};
use protocol::ids::{Label, Name, NodeId, ObjectKind, OffsetMs};
use protocol::object::check_rules;
use protocol::rules::{BadRule, Preset, RuleValue, RulesUpdate};
use protocol::trace::{CrashPoint, Storage};
use protocol::transaction::message::Message;

use super::lookup::find_object;
use super::name_errors::unresolved;
use super::names::declared_client;
use super::{Parsed, duration, label, optional_number};
use crate::language::tokens::Tokens;
use crate::{Declarations, ObjectCommand, parse_duration};

pub(super) fn parse_object_command(
    declarations: &Declarations,
    verb: &str,
    object: &NodeId,
    tokens: &mut Tokens<'_>,
) -> Parsed<ObjectCommand> {
    Ok(match verb {
        "rules" => ObjectCommand::Rules(parse_rules(object, tokens)?),
        "crash" => {
            let stay_down = tokens.take_all(&["and", "stay", "down"]);
            let mut at = CrashPoint::Now;
            if tokens.take("at") {
                at = tokens.next("the crash point")?.parse().map_err(|_| {
                    let points: Vec<_> = CrashPoint::ALL.iter().map(|at| at.as_str()).collect();
                    tokens.error(format!("use one of {}", points.join(", ")))
                })?;
            }
            let (n, from) = (optional_number(tokens, "n")?, parse_from(declarations, tokens)?);
            let mut message = None;
            if tokens.take("on") {
                let operation =
                    tokens.next("the operation: crash orders at after_persist on acquire")?;
                message = Some(label(tokens, operation)?);
            }
            let is_lost = tokens.take_all(&["and", "lose", "storage"]);
            let storage = is_lost.then_some(Storage::Lost);
            let stay_down = stay_down || tokens.take_all(&["and", "stay", "down"]);
            let crash = Crash { at, stay_down, n, storage, message, from };
            let kind = object.object_kind();
            if let Some(problem) = kind.and_then(|kind| crash.problem(kind)) {
                return Err(tokens.error(problem));
            }
            ObjectCommand::Crash(crash)
        }
        "restart" => ObjectCommand::Restart,
        "clock" => ObjectCommand::Clock(parse_offset(tokens)?),
        "unreachable" => parse_fault(declarations, FaultAction::Unreachable, object, tokens)?,
        "slow" => parse_fault(declarations, FaultAction::SlowStore, object, tokens)?,
        "hold" => parse_fault(declarations, FaultAction::Hold, object, tokens)?,
        "drop" => parse_fault(declarations, FaultAction::Drop, object, tokens)?,
        "delay" => parse_fault(declarations, FaultAction::Delay, object, tokens)?,
        "duplicate" => parse_fault(declarations, FaultAction::Duplicate, object, tokens)?,
        "deliver" | "drop waiting" | "duplicate waiting" => {
            parse_outbox_command(declarations, verb, tokens)?
        }
        "heal" => ObjectCommand::Heal,
        _ => {
            let word = tokens.next("an action: suppress, resume or fire")?;
            let problem = |_| tokens.error(format!("{word:?}: use suppress, resume or fire"));
            ObjectCommand::Alarm(word.parse().map_err(problem)?)
        }
    })
}

/// The kinds of object for which the rest of the line is valid, or all kinds if there are none.
pub(super) fn accepting_kinds(
    declarations: &Declarations,
    verb: &str,
    tokens: &Tokens<'_>,
) -> Vec<ObjectKind> {
    let mut kinds = Vec::new();
    for kind in ObjectKind::ALL {
        if let Ok(name) = Name::try_from(kind.as_str()) {
            let object = NodeId::Object(kind, name);
            if parse_object_command(declarations, verb, &object, &mut tokens.clone()).is_ok() {
                kinds.push(kind);
            }
        }
    }
    if kinds.is_empty() { ObjectKind::ALL.to_vec() } else { kinds }
}

fn parse_rules(object: &NodeId, tokens: &mut Tokens<'_>) -> Parsed<RulesUpdate> {
    let preset = if tokens.take("published") {
        Some(Preset::Published)
    } else if tokens.take("repaired") {
        Some(Preset::Repaired)
    } else {
        None
    };
    let pairs = tokens.pairs("guard=strict, or remember_write_ids=off")?;
    if preset.is_none() && pairs.is_empty() {
        return Err(tokens.error("add published, repaired, or a rule: guard=none"));
    }
    let value = |text: String| match text.as_str() {
        "on" => RuleValue::Switch(true),
        "off" => RuleValue::Switch(false),
        _ => RuleValue::Choice(text),
    };
    let set = pairs.into_iter().map(|(name, text)| (name, value(text))).collect();
    let update = RulesUpdate { preset, set };
    // Reject an unknown rule at parse time instead of at run time.
    if let Some(kind) = object.object_kind() {
        let on_or_off = |error: BadRule| error.to_string().replace("true or false", "on or off");
        check_rules(kind, &update).map_err(|error| tokens.error(on_or_off(error)))?;
    }
    Ok(update)
}

pub(super) fn parse_offset(tokens: &mut Tokens<'_>) -> Parsed<i64> {
    let text = tokens.next("an offset: +1h, -1h or 0")?;
    if text == "0" {
        return Ok(0);
    }
    let (sign, rest) = match text.strip_prefix('+') {
        Some(rest) => (1, rest),
        None => (-1, text.strip_prefix('-').unwrap_or("")),
    };
    let offset = parse_duration(rest).ok().and_then(|ms| i64::try_from(ms).ok());
    let offset = offset.map(|ms| sign * ms).filter(|ms| OffsetMs::try_from(*ms).is_ok());
    offset.ok_or_else(|| tokens.error("give the offset with a sign: +1h, -1h or 0"))
}

/// Parses the `from=` option, which names the sending client or object.
fn parse_from(declarations: &Declarations, tokens: &mut Tokens<'_>) -> Parsed<Option<Label>> {
    let Some(name) = tokens.named("from") else { return Ok(None) };
    if find_object(declarations, &name).is_some() {
        return label(tokens, name).map(Some);
    }
    declared_client(declarations, &name, tokens).map(Some)
}

fn parse_times(tokens: &mut Tokens<'_>) -> Parsed<Option<u32>> {
    let number = optional_number(tokens, "times")?;
    let times = number.map(|n| u32::try_from(n).ok().filter(|n| *n > 0));
    match times {
        Some(None) => Err(tokens.error("use a number, 1 or greater: times=2")),
        times => Ok(times.flatten()),
    }
}

/// The types of the messages between objects, as the log names them.
fn message_types() -> Vec<&'static str> {
    let senders = [ObjectKind::Transaction, ObjectKind::Account, ObjectKind::Acceptor];
    let sent = senders.into_iter().flat_map(Message::sent_by).copied();
    sent.fold(Vec::new(), |mut types, word| {
        if !types.contains(&word) {
            types.push(word);
        }
        types
    })
}

fn parse_message_type(tokens: &mut Tokens<'_>) -> Parsed<String> {
    let message_types = message_types();
    let known = message_types.join(", ");
    let word = tokens.next(&format!("the message type: {known}, or *"))?;
    if word != "*" && !message_types.contains(&word.as_str()) {
        return Err(tokens.error(format!("{word:?} is not a message type: use {known}, or *")));
    }
    Ok(word)
}

fn parse_to(declarations: &Declarations, tokens: &mut Tokens<'_>) -> Parsed<Option<Name>> {
    let Some(text) = tokens.named("to") else { return Ok(None) };
    if let Some(NodeId::Object(_, name)) = find_object(declarations, &text) {
        return Ok(Some(name.clone()));
    }
    let recipients = [ObjectKind::Account, ObjectKind::Transaction, ObjectKind::Acceptor];
    Err(unresolved(declarations, &recipients, &text, tokens))
}

fn parse_fault(
    declarations: &Declarations,
    action: FaultAction,
    object: &NodeId,
    tokens: &mut Tokens<'_>,
) -> Parsed<ObjectCommand> {
    let (from, times) = (parse_from(declarations, tokens)?, parse_times(tokens)?);
    let to =
        parse_to(declarations, tokens)?.map(|name| label(tokens, name.to_string())).transpose()?;
    let then = tokens.named("then").map(|word| word.parse::<FollowUp>()).transpose();
    let then = then.map_err(|_| tokens.error("unknown value of `then`: use then=takeover"))?;
    let reply = tokens.flag("reply");
    let message = match action {
        FaultAction::Unreachable if tokens.is_empty() => "*".to_owned(),
        FaultAction::SlowStore => tokens.next("the operation: slow ledger write 600ms")?,
        _ => tokens.next("the message type: drop t1 commit, drop ledger write, or * for all")?,
    };
    let delay_ms = match action {
        FaultAction::SlowStore => Some(duration(tokens, "a duration: slow ledger write 600ms")?),
        FaultAction::Delay => Some(duration(tokens, "a duration: delay t1 commit 300ms")?),
        _ => None,
    };
    let fault = Fault { message, from, to, reply, action, delay_ms, times, then };
    // Reject a fault that can never trigger at parse time instead of at run time.
    match object.object_kind().and_then(|kind| fault.problem(kind)) {
        Some(problem) => Err(tokens.error(problem)),
        None => Ok(ObjectCommand::Fault(fault)),
    }
}

fn parse_outbox_command(
    declarations: &Declarations,
    verb: &str,
    tokens: &mut Tokens<'_>,
) -> Parsed<ObjectCommand> {
    let to = parse_to(declarations, tokens)?;
    let nth = parse_nth(tokens)?;
    let message = parse_message_type(tokens)?;
    let action = match verb {
        "deliver" => OutboxAction::Deliver,
        "drop waiting" => OutboxAction::Drop,
        _ => OutboxAction::Duplicate,
    };
    Ok(ObjectCommand::Waiting { action, message, to, nth })
}

/// The position of a held message, which defaults to the oldest.
pub(super) fn parse_nth(tokens: &mut Tokens<'_>) -> Parsed<u64> {
    match optional_number(tokens, "nth")?.unwrap_or(1) {
        0 => Err(tokens.error("count from 1: nth=2 is the second oldest")),
        nth => Ok(nth),
    }
}
