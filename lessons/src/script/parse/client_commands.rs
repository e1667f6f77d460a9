//! What a client does, read from its words.

use protocol::ids::{Name, NodeId, ObjectKind, VoteWithinMs, WaitMs};
use protocol::object::Operation;
use protocol::transaction::{Acceptors, Leg, Legs, Reason};
use serde::de::DeserializeSeed as _;
use serde_json::Value as Json;

use super::{
    Parsed, assignment, declared, declared_lease, find_object, label, object, object_of,
    optional_label, optional_number, value,
};
use crate::script::tokens::Words;
use crate::script::{Act, Cast, Under, parse_duration};

const ACTS: &str = "acquire, await, renew, release, force-release, check, elect, redlock, claim, read, \
     write, apply, seal, open, run, recover, resolve, forget or through";

pub(super) fn parse_act(cast: &Cast, words: &mut Words<'_>) -> Parsed<Act> {
    let verb = words.next(&format!("a client action: {ACTS}"))?;
    Ok(match verb.as_str() {
        "elect" => {
            let lease = object_of(cast, ObjectKind::Apiserver, words)?;
            Act::Elect { lease, ttl_ms: ttl(words)?, waits: words.flag("wait") }
        }
        "check" => {
            let lease = words.next("a lease")?;
            let lease = declared_lease(cast, &lease, words)?;
            Act::Check { lease, by_stopwatch: words.flag("by=stopwatch") }
        }
        "acquire" | "await" | "renew" | "release" | "force-release" => {
            let lease = object_of(cast, ObjectKind::Lease, words)?;
            parse_lease_act(cast, &verb, lease, words)?
        }
        "through" => {
            let gateway = object_of(cast, ObjectKind::Resource, words)?;
            Act::Through { gateway, act: Box::new(parse_act(cast, words)?) }
        }
        "redlock" if cast.of_kind(ObjectKind::Server).next().is_none() => {
            return Err(words.error("declare the lock servers above: server one two three"));
        }
        "redlock" => Act::Redlock { ttl_ms: ttl(words)? },
        "claim" if is_kind(cast, ObjectKind::Account, words) => {
            let object = object(cast, words)?;
            let after_loss = optional_number(words, "after-loss")?;
            Act::Claim { object, under: parse_under(cast, words)?, after_loss }
        }
        "claim" | "read" | "write" => {
            let resource = object_of(cast, ObjectKind::Resource, words)?;
            parse_resource_act(cast, &verb, resource, words)?
        }
        "run" => {
            let transaction = object_of(cast, ObjectKind::Transaction, words)?;
            parse_run(cast, transaction, words)?
        }
        "resolve" => parse_resolve(cast, words)?,
        "apply" | "seal" | "open" if !is_kind(cast, ObjectKind::Account, words) => {
            let shard = object_of(cast, ObjectKind::Shard, words)?;
            parse_shard_act(cast, &verb, shard, words)?
        }
        _ => parse_ask(cast, &verb, words)?,
    })
}

fn parse_lease_act(cast: &Cast, verb: &str, lease: Name, words: &mut Words<'_>) -> Parsed<Act> {
    let token = |words: &mut Words<'_>| {
        words.named("token").map(|text| value(cast, words, &text)).transpose()
    };
    Ok(match verb {
        "acquire" | "await" => {
            let ttl_ms = ttl(words)?;
            let request = optional_label(words, "request")?;
            let wait_ms = optional_wait(words, "wait")?;
            let lock_delay_ms = optional_wait(words, "delay")?;
            let within_ms = optional_wait(words, "within")?;
            let poll = verb == "await";
            if poll && (request.is_none() || wait_ms.is_none()) {
                return Err(words.error("to wait in the queue add request=r1 wait=2s"));
            }
            Act::Acquire { lease, ttl_ms, request, wait_ms, poll, lock_delay_ms, within_ms }
        }
        "renew" => Act::Renew { lease, ttl_ms: ttl(words)?, token: token(words)? },
        "release" => Act::Release { lease, token: token(words)? },
        _ => {
            let token = token(words)?;
            let Some(token) = token else {
                return Err(words.error("specify the grant to release: token=1"));
            };
            let reason = words.named("reason");
            let Some(reason) = reason else {
                return Err(words.error("give a reason for the log: reason=\"A does not answer\""));
            };
            Act::ForceRelease { lease, token, reason }
        }
    })
}

fn parse_resource_act(
    cast: &Cast,
    verb: &str,
    resource: Name,
    words: &mut Words<'_>,
) -> Parsed<Act> {
    let shows_nothing = words.flag("token=none");
    let under = if shows_nothing { Under::default() } else { parse_under(cast, words)? };
    Ok(match verb {
        "claim" => {
            let object = NodeId::Object(ObjectKind::Resource, resource);
            Act::Claim { object, under, after_loss: optional_number(words, "after-loss")? }
        }
        "read" => {
            let key = words.next("the key: A read ledger balance")?;
            let key = label(words, key)?;
            Act::Read { resource, key, under: (!shows_nothing).then_some(under) }
        }
        _ => {
            let id = optional_label(words, "id")?;
            let seq = optional_number(words, "seq")?;
            let is_conditional = words.flag("if=read");
            let (key, value) = assignment(cast, words, "A write ledger balance=100")?;
            Act::Write { resource, key, value, under, id, seq, is_conditional }
        }
    })
}

/// The lease under which a client acts, and which of its grants.
fn parse_under(cast: &Cast, words: &mut Words<'_>) -> Parsed<Under> {
    let lease = words.named("lease").map(|name| declared_lease(cast, &name, words));
    let lease = lease.transpose()?;
    let token = words.named("token").map(|text| value(cast, words, &text)).transpose()?;
    if lease.is_none() && cast.only_lease().is_none() {
        return Err(words.error("specify the lease: lease=orders"));
    }
    Ok(Under { lease, token })
}

fn parse_shard_act(cast: &Cast, verb: &str, shard: Name, words: &mut Words<'_>) -> Parsed<Act> {
    let map_epoch = optional_number(words, "epoch")?;
    let needed = |words: &Words<'_>| {
        map_epoch.ok_or_else(|| words.error("specify the shard map's epoch: epoch=2"))
    };
    Ok(match verb {
        "apply" => {
            let id = optional_label(words, "id")?;
            let seq = optional_number(words, "seq")?;
            let word = words.next("the operation: apples=3, or apples+=3 to add")?;
            let Some((key, amount)) = word.split_once('=') else {
                return Err(words.error("write the operation as apples=3, or apples+=3 to add"));
            };
            let add = key.ends_with('+');
            let key = label(words, key.trim_end_matches('+').to_owned())?;
            let value = value(cast, words, amount)?;
            Act::Apply { shard, key, add, value, id, map_epoch, seq }
        }
        "seal" => Act::Seal { shard, map_epoch: needed(words)? },
        _ => Act::Open { shard, map_epoch: needed(words)?, copy: words.flag("copy") },
    })
}

/// Any other operation, by its word in the API.
fn parse_ask(cast: &Cast, verb: &str, words: &mut Words<'_>) -> Parsed<Act> {
    let mut known = Operation::ALL.iter().filter(|one| one.as_str() == verb);
    let Some(first) = known.next() else {
        return Err(words.error(format!("{verb:?} is not a client action: use {ACTS}")));
    };
    let object = object(cast, words)?;
    let operation = object.object_kind().and_then(|kind| Operation::find(kind, verb));
    let Some(operation) = operation else {
        let (name, kind) = (object.name(), first.kind().as_str());
        return Err(words.error(format!("{name} cannot {verb}: use an object of kind {kind}")));
    };
    let members = words.pairs("balance=100")?.into_iter();
    let members = members.map(|(name, value)| {
        let value = value.parse::<i64>().map_or(Json::String(value), Json::from);
        (name, value)
    });
    let request = operation.deserialize(protocol::json::Reader(&Json::Object(members.collect())));
    let request =
        request.map_err(|bad| words.error(format!("{bad} (write fields as name=value)")))?;
    Ok(Act::Ask { object, request })
}

fn is_kind(cast: &Cast, kind: ObjectKind, words: &Words<'_>) -> bool {
    let found = words.peek().and_then(|name| find_object(cast, name));
    found.and_then(NodeId::object_kind) == Some(kind)
}

fn parse_run(cast: &Cast, transaction: Name, words: &mut Words<'_>) -> Parsed<Act> {
    let within = words.named("within").map(|text| parse_duration(&text)).transpose();
    let within_ms = within.map_err(|problem| words.error(problem))?;
    let within_ms = within_ms.map(VoteWithinMs::try_from).transpose();
    let within_ms = within_ms.map_err(|problem| words.error(format!("within: {problem}")))?;
    let lease = words.named("lease").map(|name| declared_lease(cast, &name, words));
    let lease = lease.transpose()?;
    let token = words.named("token").map(|text| value(cast, words, &text)).transpose()?;
    let under = lease.is_some().then_some(Under { lease, token });
    let three_phase = words.flag("three-phase");
    let acceptors = words.named("acceptors").map(|names| parse_acceptors(cast, &names, words));
    let acceptors = acceptors.transpose()?;
    if three_phase && acceptors.is_some() {
        return Err(words.error("three-phase commit has no acceptors: leave one of them out"));
    }
    let mut legs = Vec::new();
    while words.peek().is_some() {
        let word = words.next("a leg")?;
        let leg = word.find(['+', '-']).and_then(|_| {
            // A name may have a hyphen in it: the delta is what follows the last sign.
            let (name, delta) = word.split_at(word.rfind(['+', '-'])?);
            Some((name.to_owned(), delta.parse::<i64>().ok()?))
        });
        let Some((name, delta)) = leg else {
            return Err(words.error("write the legs as in: run t1 alice-30 bob+30"));
        };
        let account = declared(cast, ObjectKind::Account, &name, words)?;
        let delta = delta.try_into().map_err(|bad| words.error(format!("{name}: {bad}")))?;
        legs.push(Leg { account, delta });
    }
    let legs = Legs::try_from(legs).map_err(|bad| words.error(bad.to_string()))?;
    Ok(Act::Run { transaction, legs, within_ms, under, three_phase, acceptors })
}

fn parse_acceptors(cast: &Cast, names: &str, words: &Words<'_>) -> Parsed<Acceptors> {
    let names = names.split(',').map(|name| declared(cast, ObjectKind::Acceptor, name, words));
    let names: Vec<Name> = names.collect::<Parsed<_>>()?;
    Acceptors::try_from(names).map_err(|problem| words.error(problem))
}

fn parse_resolve(cast: &Cast, words: &mut Words<'_>) -> Parsed<Act> {
    let example = "resolve bob t1=abort reason=\"the bank called\"";
    let reason = words.named("reason").unwrap_or_default();
    let reason = Reason::try_from(reason);
    let reason = reason.map_err(|bad| words.error(format!("reason: {bad}: {example}")))?;
    let object = object(cast, words)?;
    let other = match object.object_kind() {
        Some(ObjectKind::Account) => ObjectKind::Transaction,
        Some(ObjectKind::Transaction) => ObjectKind::Account,
        _ => {
            return Err(words.error(format!(
                "only a participant's prepared transaction can be resolved: {example}"
            )));
        }
    };
    let word = words.next(&format!("the decision: {example}"))?;
    let Some((about, decision)) = word.split_once('=') else {
        return Err(words.error(format!("write: {example}")));
    };
    let about = declared(cast, other, about, words)?;
    let decision =
        decision.parse().map_err(|_| words.error(format!("{decision:?}: use commit or abort")))?;
    Ok(Act::Resolve { object, about, decision, reason })
}

fn optional_wait(words: &mut Words<'_>, name: &str) -> Parsed<Option<WaitMs>> {
    let wait_ms = words.named(name).map(|text| parse_duration(&text)).transpose();
    let wait_ms = wait_ms.map_err(|problem| words.error(problem))?;
    let wait_ms = wait_ms.map(TryInto::try_into).transpose();
    wait_ms.map_err(|problem| words.error(format!("{name}: {problem}")))
}

fn ttl(words: &mut Words<'_>) -> Parsed<protocol::ids::TtlMs> {
    let text = words.named("ttl");
    let text = text.ok_or_else(|| words.error("specify the lease's TTL: ttl=2s"))?;
    let ms = parse_duration(&text).map_err(|problem| words.error(problem))?;
    ms.try_into().map_err(|problem| words.error(format!("ttl in ms: {problem}")))
}
