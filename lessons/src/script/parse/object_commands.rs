//! What a person does to an object, read from its words.

use std::collections::BTreeMap;

use protocol::control::{Crash, Fault, FaultAction, OutboxAction, Then};
use protocol::ids::{Label, Name, NodeId, ObjectKind, OffsetMs};
use protocol::object::check_rules;
use protocol::rules::{BadRule, Preset, RuleValue, RulesUpdate};
use protocol::trace::{CrashPoint, Storage};
use protocol::transaction::message::Message;

use super::{Parsed, declared_client, duration, find_object, label, optional_number};
use crate::script::tokens::Words;
use crate::script::{Cast, ObjectAct, parse_duration};

pub(super) fn parse_object_act(
    cast: &Cast,
    verb: &str,
    object: &NodeId,
    words: &mut Words<'_>,
) -> Parsed<ObjectAct> {
    Ok(match verb {
        "rules" => ObjectAct::Rules(parse_rules(object, words)?),
        "crash" => {
            let stay_down = words.take_all(&["and", "stay", "down"]);
            let mut at = CrashPoint::Now;
            if words.take("at") {
                at = words.next("the crash point")?.parse().map_err(|_| {
                    let points: Vec<_> = CrashPoint::ALL.iter().map(|at| at.as_str()).collect();
                    words.error(format!("use one of {}", points.join(", ")))
                })?;
            }
            let (n, from) = (optional_number(words, "n")?, parse_from(cast, words)?);
            let mut message = None;
            if words.take("on") {
                let operation =
                    words.next("the operation: crash orders at after_persist on acquire")?;
                message = Some(label(words, operation)?);
            }
            let is_lost = words.take_all(&["and", "lose", "storage"]);
            let storage = is_lost.then_some(Storage::Lost);
            let stay_down = stay_down || words.take_all(&["and", "stay", "down"]);
            let crash = Crash { at, stay_down, n, storage, message, from };
            let kind = object.object_kind();
            if let Some(problem) = kind.and_then(|kind| crash.problem(kind)) {
                return Err(words.error(problem));
            }
            ObjectAct::Crash(crash)
        }
        "restart" => ObjectAct::Restart,
        "clock" => ObjectAct::Clock(parse_offset(words)?),
        "unreachable" => parse_fault(cast, FaultAction::Unreachable, object, words)?,
        "slow" => parse_fault(cast, FaultAction::SlowStore, object, words)?,
        "hold" => parse_fault(cast, FaultAction::Hold, object, words)?,
        "drop" => parse_fault(cast, FaultAction::Drop, object, words)?,
        "delay" => parse_fault(cast, FaultAction::Delay, object, words)?,
        "duplicate" => parse_fault(cast, FaultAction::Duplicate, object, words)?,
        "deliver" | "drop waiting" | "duplicate waiting" => parse_waiting(cast, verb, words)?,
        "heal" => ObjectAct::Heal,
        _ => {
            let word = words.next("an action: suppress, resume or fire")?;
            let problem = |_| words.error(format!("{word:?}: use suppress, resume or fire"));
            ObjectAct::Alarm(word.parse().map_err(problem)?)
        }
    })
}

fn parse_rules(object: &NodeId, words: &mut Words<'_>) -> Parsed<RulesUpdate> {
    let preset = if words.take("published") {
        Some(Preset::Published)
    } else if words.take("repaired") {
        Some(Preset::Repaired)
    } else {
        None
    };
    let pairs = words.pairs("guard=strict, or remember_write_ids=off")?;
    if preset.is_none() && pairs.is_empty() {
        return Err(words.error("add published, repaired, or a rule: guard=none"));
    }
    let value = |text: String| match text.as_str() {
        "on" => RuleValue::Switch(true),
        "off" => RuleValue::Switch(false),
        _ => RuleValue::Choice(text),
    };
    let set: BTreeMap<_, _> = pairs.into_iter().map(|(name, text)| (name, value(text))).collect();
    let update = RulesUpdate { preset, set };
    // A rule that the object does not have is found when the script is read, not when it runs.
    if let Some(kind) = object.object_kind() {
        let on_or_off = |bad: BadRule| bad.to_string().replace("true or false", "on or off");
        check_rules(kind, &update).map_err(|bad| words.error(on_or_off(bad)))?;
    }
    Ok(update)
}

pub(super) fn parse_offset(words: &mut Words<'_>) -> Parsed<i64> {
    let text = words.next("an offset: +1h, -1h or 0")?;
    if text == "0" {
        return Ok(0);
    }
    let (sign, rest) = match text.strip_prefix('+') {
        Some(rest) => (1, rest),
        None => (-1, text.strip_prefix('-').unwrap_or("")),
    };
    let offset = parse_duration(rest).ok().and_then(|ms| i64::try_from(ms).ok());
    let offset = offset.map(|ms| sign * ms).filter(|ms| OffsetMs::try_from(*ms).is_ok());
    offset.ok_or_else(|| words.error("give the offset with a sign: +1h, -1h or 0"))
}

/// Who asks: a client, or an object that sends messages.
fn parse_from(cast: &Cast, words: &mut Words<'_>) -> Parsed<Option<Label>> {
    let Some(name) = words.named("from") else { return Ok(None) };
    if find_object(cast, &name).is_some() {
        return label(words, name).map(Some);
    }
    declared_client(cast, &name, words).map(Some)
}

fn parse_times(words: &mut Words<'_>) -> Parsed<Option<u32>> {
    let number = optional_number(words, "times")?;
    let times = number.map(|n| u32::try_from(n).ok().filter(|n| *n > 0));
    match times {
        Some(None) => Err(words.error("use a number, 1 or greater: times=2")),
        times => Ok(times.flatten()),
    }
}

/// The messages that objects send each other, by the words of the log.
fn messages() -> Vec<&'static str> {
    let senders = [ObjectKind::Transaction, ObjectKind::Account, ObjectKind::Acceptor];
    let sent = senders.into_iter().flat_map(Message::sent_by).copied();
    sent.fold(Vec::new(), |mut words, word| {
        if !words.contains(&word) {
            words.push(word);
        }
        words
    })
}

fn parse_kind_of_message(words: &mut Words<'_>) -> Parsed<String> {
    let messages = messages();
    let known = messages.join(", ");
    let word = words.next(&format!("the message type: {known}, or *"))?;
    if word != "*" && !messages.contains(&word.as_str()) {
        return Err(words.error(format!("{word:?} is not a message type: use {known}, or *")));
    }
    Ok(word)
}

fn parse_to(cast: &Cast, words: &mut Words<'_>) -> Parsed<Option<Name>> {
    let Some(text) = words.named("to") else { return Ok(None) };
    let found = find_object(cast, &text);
    let problem = || words.error(format!("to={text}: no such object is declared above"));
    match found.ok_or_else(problem)? {
        NodeId::Object(_, name) => Ok(Some(name.clone())),
        NodeId::Client(_) | NodeId::Lab => Err(problem()),
    }
}

fn parse_fault(
    cast: &Cast,
    action: FaultAction,
    object: &NodeId,
    words: &mut Words<'_>,
) -> Parsed<ObjectAct> {
    let (from, times) = (parse_from(cast, words)?, parse_times(words)?);
    let to = parse_to(cast, words)?.map(|name| label(words, name.to_string())).transpose()?;
    let then = words.named("then").map(|word| word.parse::<Then>()).transpose();
    let then = then.map_err(|_| words.error("unknown value of `then`: use then=takeover"))?;
    let reply = words.flag("reply");
    let message = match action {
        FaultAction::Unreachable if words.is_empty() => "*".to_owned(),
        FaultAction::SlowStore => words.next("the operation: slow ledger write 600ms")?,
        _ => words.next("the message type: drop t1 commit, drop ledger write, or * for all")?,
    };
    let delay_ms = match action {
        FaultAction::SlowStore => Some(duration(words, "a duration: slow ledger write 600ms")?),
        FaultAction::Delay => Some(duration(words, "a duration: delay t1 commit 300ms")?),
        _ => None,
    };
    let fault = Fault { message, from, to, reply, action, delay_ms, times, then };
    // What could never happen is found when the script is read, not when it runs.
    match object.object_kind().and_then(|kind| fault.problem(kind)) {
        Some(problem) => Err(words.error(problem)),
        None => Ok(ObjectAct::Fault(fault)),
    }
}

fn parse_waiting(cast: &Cast, verb: &str, words: &mut Words<'_>) -> Parsed<ObjectAct> {
    let to = parse_to(cast, words)?;
    let nth = optional_number(words, "nth")?.unwrap_or(1);
    if nth == 0 {
        return Err(words.error("count from 1: nth=2 is the second oldest"));
    }
    let message = parse_kind_of_message(words)?;
    let action = match verb {
        "deliver" => OutboxAction::Deliver,
        "drop waiting" => OutboxAction::Drop,
        _ => OutboxAction::Duplicate,
    };
    Ok(ObjectAct::Waiting { action, message, to, nth })
}
