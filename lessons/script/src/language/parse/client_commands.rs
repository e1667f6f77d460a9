//! Parses client commands.

use protocol::ids::{Label, Name, NodeId, ObjectKind, VoteWithinMs, WaitMs};
use protocol::object::{Operation, Request};
use protocol::provider::CHARGE;
use protocol::transaction::{Acceptors, Leg, Legs, Reason};
use serde::de::DeserializeSeed as _;
use serde_json::{Map, Value as Json};

use super::lookup::find_object;
use super::name_errors::{none_declared, unresolved, unspecified_lease, with_later_declarations};
use super::names::{declared, declared_lease, object_of_kind};
use super::value_names::{no_amount, value_of_key};
use super::{Parsed, assignment, label, optional_label, optional_number, value};
use crate::language::tokens::Tokens;
use crate::{ClientCommand, Command, Declarations, GrantRef, ProviderOperation, parse_duration};

const VERBS: &str = "acquire, await, renew, release, force-release, check, elect, lock, unlock, \
     redlock, claim, read, write, apply, seal, open, run, recover, resolve, forget, charge, call, create, \
     confirm, retrieve, count, select, modify, send, watchdog or through";

pub(super) fn parse_client_command(
    declarations: &Declarations,
    client: &Label,
    tokens: &mut Tokens<'_>,
) -> Parsed<ClientCommand> {
    let verb = tokens.next(&format!("a client action: {VERBS}"))?;
    Ok(match verb.as_str() {
        "elect" => {
            let lease = object_of_kind(declarations, ObjectKind::Apiserver, tokens)?;
            ClientCommand::Elect { lease, ttl_ms: ttl(tokens)?, waits: tokens.flag("wait") }
        }
        "check" => {
            let lease = tokens.next("a lease")?;
            let lease = declared_lease(declarations, &lease, tokens)?;
            ClientCommand::Check { lease, is_monotonic: tokens.flag("by=stopwatch") }
        }
        "acquire" | "await" | "renew" | "release" | "force-release" => {
            let lease = object_of_kind(declarations, ObjectKind::Lease, tokens)?;
            parse_lease_command(declarations, &verb, lease, tokens)?
        }
        "watchdog" => {
            return Err(tokens.error("a watchdog is not a request. Write: A watchdog orders"));
        }
        "through" => {
            let gateway = object_of_kind(declarations, ObjectKind::Resource, tokens)?;
            ClientCommand::Through {
                gateway,
                action: Box::new(parse_client_command(declarations, client, tokens)?),
            }
        }
        "redlock" if declarations.of_kind(ObjectKind::Server).next().is_none() => {
            return Err(none_declared(declarations, ObjectKind::Server, tokens));
        }
        "redlock" => ClientCommand::Redlock { ttl_ms: ttl(tokens)? },
        "claim" if is_kind(declarations, ObjectKind::Account, tokens) => {
            let account = object_of_kind(declarations, ObjectKind::Account, tokens)?;
            let object = NodeId::Object(ObjectKind::Account, account);
            let after_loss = optional_number(tokens, "after-loss")?;
            ClientCommand::Claim { object, under: parse_grant(declarations, tokens)?, after_loss }
        }
        "claim" | "read" | "write" => {
            let resource = object_of_kind(declarations, ObjectKind::Resource, tokens)?;
            parse_resource_command(declarations, &verb, resource, tokens)?
        }
        "run" => {
            let transaction = object_of_kind(declarations, ObjectKind::Transaction, tokens)?;
            parse_run(declarations, transaction, tokens)?
        }
        "send" => {
            let operation = tokens.next("an operation: A send read ledger key=balance")?;
            let json = |text: &str| serde_json::from_str(text).ok();
            let (object, request) = parse_body(declarations, &operation, Map::new(), json, tokens)?;
            ClientCommand::Send { object, request, is_verbatim: true }
        }
        "charge" | "call" | "create" | "confirm" | "retrieve" | "count" => {
            parse_provider_command(declarations, &verb, tokens)?
        }
        "modify" => {
            // The change and the filters are JSON.
            let json = |text: &str| serde_json::from_str(text).ok();
            let (object, request) = parse_body(declarations, &verb, Map::new(), json, tokens)?;
            ClientCommand::Send { object, request, is_verbatim: false }
        }
        "resolve" => parse_resolve(declarations, tokens)?,
        "open" if opens_account(declarations, tokens) => {
            object_of_kind(declarations, ObjectKind::Account, &mut tokens.clone())?;
            parse_generic_request(declarations, &verb, Map::new(), tokens)?
        }
        "lock" | "unlock" => {
            let value = crate::client::nonce_of(client).to_string();
            let mut fields = Map::from_iter([("value".to_owned(), value.into())]);
            if verb == "lock" && tokens.clone().named("ttl_ms").is_none() {
                // Report a wrong name before a missing TTL.
                object_of_kind(declarations, ObjectKind::Server, &mut tokens.clone())?;
                fields.insert("ttl_ms".to_owned(), ttl(tokens)?.get().into());
            }
            parse_generic_request(declarations, &verb, fields, tokens)?
        }
        "apply" if let Some(command) = parse_keyed_addition(declarations, tokens) => command,
        "apply" | "seal" | "open" => {
            let shard = object_of_kind(declarations, ObjectKind::Shard, tokens)?;
            parse_shard_command(declarations, &verb, shard, tokens)?
        }
        _ => parse_generic_request(declarations, &verb, Map::new(), tokens)?,
    })
}

pub(super) fn parse_watchdog(
    declarations: &Declarations,
    client: Label,
    tokens: &mut Tokens<'_>,
) -> Parsed<Command> {
    let lease = object_of_kind(declarations, ObjectKind::Lease, tokens)?;
    let action = ClientCommand::Check { lease, is_monotonic: tokens.flag("by=stopwatch") };
    Ok(Command::Client { client, action, start: true })
}

/// Parses the only form of `apply` that a resource takes: `apply ledger balance+=20 id=r1`, in a
/// script with at most one lease. For any other, it consumes no tokens.
fn parse_keyed_addition(
    declarations: &Declarations,
    tokens: &mut Tokens<'_>,
) -> Option<ClientCommand> {
    if declarations.leases().count() > 1 {
        return None;
    }
    let mut rest = tokens.clone();
    let resource = object_of_kind(declarations, ObjectKind::Resource, &mut rest).ok()?;
    let command = parse_shard_command(declarations, "apply", resource, &mut rest).ok()?;
    matches!(command, ClientCommand::Apply { add: true, id: Some(_), map_epoch: None, .. }).then(
        || {
            *tokens = rest;
            command
        },
    )
}

fn parse_lease_command(
    declarations: &Declarations,
    verb: &str,
    lease: Name,
    tokens: &mut Tokens<'_>,
) -> Parsed<ClientCommand> {
    let token = |tokens: &mut Tokens<'_>| {
        tokens.named("token").map(|text| value(declarations, tokens, &text)).transpose()
    };
    Ok(match verb {
        "acquire" | "await" => {
            let ttl_ms = ttl(tokens)?;
            let request = optional_label(tokens, "request")?;
            let wait_ms = optional_wait(tokens, "wait")?;
            let lock_delay_ms = optional_wait(tokens, "delay")?;
            let within_ms = optional_wait(tokens, "within")?;
            let poll = verb == "await";
            if poll && (request.is_none() || wait_ms.is_none()) {
                return Err(tokens.error("to wait in the queue add request=r1 wait=2s"));
            }
            ClientCommand::Acquire {
                lease,
                ttl_ms,
                request,
                wait_ms,
                poll,
                lock_delay_ms,
                within_ms,
            }
        }
        "renew" => ClientCommand::Renew { lease, ttl_ms: ttl(tokens)?, token: token(tokens)? },
        "release" => ClientCommand::Release { lease, token: token(tokens)? },
        _ => {
            let token = token(tokens)?;
            let Some(token) = token else {
                return Err(tokens.error("specify the grant to release: token=1"));
            };
            let reason = tokens.named("reason");
            let Some(reason) = reason else {
                return Err(tokens.error("give a reason for the log: reason=\"A does not answer\""));
            };
            ClientCommand::ForceRelease { lease, token, reason }
        }
    })
}

fn parse_resource_command(
    declarations: &Declarations,
    verb: &str,
    resource: Name,
    tokens: &mut Tokens<'_>,
) -> Parsed<ClientCommand> {
    let omits_token =
        tokens.flag("token=none") || verb != "claim" && has_no_grant(declarations, tokens);
    if omits_token && verb == "claim" {
        return Err(tokens.error("claim needs a token: only read and write accept token=none"));
    }
    let under = if omits_token { GrantRef::none() } else { parse_grant(declarations, tokens)? };
    Ok(match verb {
        "claim" => {
            let object = NodeId::Object(ObjectKind::Resource, resource);
            ClientCommand::Claim {
                object,
                under,
                after_loss: optional_number(tokens, "after-loss")?,
            }
        }
        "read" => {
            let key = tokens.next("the key: A read ledger balance")?;
            let key = label(tokens, key)?;
            ClientCommand::Read { resource, key, under: (!omits_token).then_some(under) }
        }
        _ => {
            let id = optional_label(tokens, "id")?;
            let seq = optional_number(tokens, "seq")?;
            let is_conditional = tokens.flag("if=read");
            let (key, value) = assignment(declarations, tokens, "A write ledger balance=100")?;
            ClientCommand::Write { resource, key, value, under, id, seq, is_conditional }
        }
    })
}

/// Whether the line names no grant, and the script has no lease that could supply one.
fn has_no_grant(declarations: &Declarations, tokens: &Tokens<'_>) -> bool {
    declarations.leases().next().is_none()
        && ["lease", "token"].iter().all(|option| tokens.clone().named(option).is_none())
        && with_later_declarations(declarations, tokens).leases().next().is_none()
}

/// Parses the `lease=` and `token=` options.
fn parse_grant(declarations: &Declarations, tokens: &mut Tokens<'_>) -> Parsed<GrantRef> {
    let lease = tokens.named("lease").map(|name| declared_lease(declarations, &name, tokens));
    let lease = lease.transpose()?;
    let token = tokens.named("token").map(|text| value(declarations, tokens, &text)).transpose()?;
    if lease.is_none() && declarations.only_lease().is_none() {
        return Err(unspecified_lease(declarations, tokens));
    }
    Ok(GrantRef { lease, token })
}

fn parse_shard_command(
    declarations: &Declarations,
    verb: &str,
    shard: Name,
    tokens: &mut Tokens<'_>,
) -> Parsed<ClientCommand> {
    let map_epoch = optional_number(tokens, "epoch")?;
    let require_epoch = |tokens: &Tokens<'_>| {
        map_epoch.ok_or_else(|| tokens.error("specify the shard map's epoch: epoch=2"))
    };
    Ok(match verb {
        "apply" => {
            let id = optional_label(tokens, "id")?;
            let seq = optional_number(tokens, "seq")?;
            let word = tokens.next("the operation: apples=3, or apples+=3 to add")?;
            let Some((key, amount)) = word.split_once('=') else {
                return Err(tokens.error("write the operation as apples=3, or apples+=3 to add"));
            };
            let (add, subtracts) = (key.ends_with(['+', '-']), key.ends_with('-'));
            let key = label(tokens, key.strip_suffix(['+', '-']).unwrap_or(key).to_owned())?;
            if add && declarations.names_of(key.as_str()).is_some() {
                return Err(no_amount(declarations, tokens, key.as_str()));
            }
            let mut value = value_of_key(declarations, tokens, key.as_str(), amount)?;
            value.terms.iter_mut().for_each(|(is_negative, _)| *is_negative ^= subtracts);
            ClientCommand::Apply { object: shard, key, add, value, id, map_epoch, seq }
        }
        "seal" => ClientCommand::Seal { shard, map_epoch: require_epoch(tokens)? },
        _ => ClientCommand::Open {
            shard,
            map_epoch: require_epoch(tokens)?,
            copy: tokens.flag("copy"),
        },
    })
}

fn parse_provider_command(
    declarations: &Declarations,
    verb: &str,
    tokens: &mut Tokens<'_>,
) -> Parsed<ClientCommand> {
    let provider = object_of_kind(declarations, ObjectKind::Provider, tokens)?;
    if tokens.named("token").or_else(|| tokens.named("lease")).is_some() {
        return Err(tokens.error("a provider takes no fencing token: remove token= and lease="));
    }
    let (operation, option) = match verb {
        "create" => (ProviderOperation::Create, Some("amount")),
        "confirm" => {
            let settlement = tokens.named("settlement").map(|text| text.parse()).transpose();
            let problem = |_| tokens.error("write settlement=succeeds or settlement=fails");
            (ProviderOperation::Confirm(settlement.map_err(problem)?), Some("draft"))
        }
        "retrieve" => (ProviderOperation::Retrieve, Some("draft")),
        "count" => (ProviderOperation::Count, None),
        _ => (ProviderOperation::Call, Some("amount")),
    };
    let text = option.and_then(|option| tokens.named(option));
    let value = text.map(|text| value(declarations, tokens, &text.replace('$', ""))).transpose()?;
    if option == Some("draft") && value.is_none() {
        return Err(tokens.error("specify the ID that create returned: draft=1"));
    }
    let is_call = operation == ProviderOperation::Call;
    let id = if is_call { optional_label(tokens, "id")? } else { None };
    let word = tokens.peek().filter(|word| !word.contains('='));
    if word.is_some_and(|word| word.trim_start_matches('$').parse::<i64>().is_ok()) {
        return Err(tokens.error("name the number, as in amount=49"));
    }
    let action = match (verb, word) {
        ("call" | "create" | "count", Some(_)) => tokens.next("the action")?,
        ("call", None) => {
            return Err(tokens.error(format!("add the action: call {provider} send-email")));
        }
        _ => CHARGE.to_owned(),
    };
    Ok(ClientCommand::Provider { provider, operation, action: label(tokens, action)?, value, id })
}

/// Parses any other operation by its name in the HTTP API. `fields` has the defaults for its body.
fn parse_generic_request(
    declarations: &Declarations,
    verb: &str,
    fields: Map<String, Json>,
    tokens: &mut Tokens<'_>,
) -> Parsed<ClientCommand> {
    let integer = |text: &str| text.parse::<i64>().ok().map(Json::from);
    let (object, request) = parse_body(declarations, verb, fields, integer, tokens)?;
    Ok(ClientCommand::Send { object, request, is_verbatim: false })
}

/// Parses an object's name and the fields of a request to it. A value is text unless `read` takes it.
fn parse_body(
    declarations: &Declarations,
    verb: &str,
    mut fields: Map<String, Json>,
    read: fn(&str) -> Option<Json>,
    tokens: &mut Tokens<'_>,
) -> Parsed<(NodeId, Request)> {
    let mut kinds = Vec::new();
    for kind in ObjectKind::ALL {
        if Operation::find(kind, verb).is_some() {
            kinds.push(kind);
        }
    }
    if kinds.is_empty() {
        return Err(tokens.error(format!("{verb:?} is not a client action: use {VERBS}")));
    }
    let name = tokens.next("an object")?;
    let found = find_object(declarations, &name)
        .and_then(|object| Some((object.clone(), Operation::find(object.object_kind()?, verb)?)));
    let (object, operation) =
        found.ok_or_else(|| unresolved(declarations, &kinds, &name, tokens))?;
    for (name, value) in tokens.pairs("balance=100")? {
        fields.insert(name, read(&value).unwrap_or(Json::String(value)));
    }
    let body = operation.deserialize(protocol::json::Reader(&Json::Object(fields)));
    Ok((
        object,
        body.map_err(|error| tokens.error(format!("{error} (write fields as name=value)")))?,
    ))
}

/// Shards and accounts both have an `open` operation, but only an account has a balance.
fn opens_account(declarations: &Declarations, tokens: &Tokens<'_>) -> bool {
    is_kind(declarations, ObjectKind::Account, tokens) || tokens.clone().named("balance").is_some()
}

fn is_kind(declarations: &Declarations, kind: ObjectKind, tokens: &Tokens<'_>) -> bool {
    let found = tokens.peek().and_then(|name| find_object(declarations, name));
    found.and_then(NodeId::object_kind) == Some(kind)
}

fn parse_run(
    declarations: &Declarations,
    transaction: Name,
    tokens: &mut Tokens<'_>,
) -> Parsed<ClientCommand> {
    let within = tokens.named("within").map(|text| parse_duration(&text)).transpose();
    let within_ms = within.map_err(|problem| tokens.error(problem))?;
    let within_ms = within_ms.map(VoteWithinMs::try_from).transpose();
    let within_ms = within_ms.map_err(|problem| tokens.error(format!("within: {problem}")))?;
    let lease = tokens.named("lease").map(|name| declared_lease(declarations, &name, tokens));
    let lease = lease.transpose()?;
    let token = tokens.named("token").map(|text| value(declarations, tokens, &text)).transpose()?;
    let lease = lease.or_else(|| token.as_ref().and(declarations.only_lease().cloned()));
    if token.is_some() && lease.is_none() {
        return Err(unspecified_lease(declarations, tokens));
    }
    let under = lease.is_some().then_some(GrantRef { lease, token });
    let three_phase = tokens.flag("three-phase");
    let acceptors =
        tokens.named("acceptors").map(|names| parse_acceptors(declarations, &names, tokens));
    let acceptors = acceptors.transpose()?;
    if three_phase && acceptors.is_some() {
        return Err(tokens.error("three-phase commit has no acceptors: leave one of them out"));
    }
    let mut legs = Vec::new();
    while tokens.peek().is_some() {
        let word = tokens.next("a leg")?;
        let leg = word.find(['+', '-']).and_then(|_| {
            // A name may contain hyphens, so the delta starts at the last sign.
            let (name, delta) = word.split_at(word.rfind(['+', '-'])?);
            Some((name.to_owned(), delta.parse::<i64>().ok()?))
        });
        let Some((name, delta)) = leg else {
            return Err(tokens.error("write the legs as in: run t1 alice-30 bob+30"));
        };
        let account = declared(declarations, &[ObjectKind::Account], &name, tokens)?;
        let delta = delta.try_into().map_err(|error| tokens.error(format!("{name}: {error}")))?;
        legs.push(Leg { account, delta });
    }
    let legs = Legs::try_from(legs).map_err(|error| tokens.error(error.to_string()))?;
    Ok(ClientCommand::Run { transaction, legs, within_ms, under, three_phase, acceptors })
}

fn parse_acceptors(
    declarations: &Declarations,
    names: &str,
    tokens: &Tokens<'_>,
) -> Parsed<Acceptors> {
    let names =
        names.split(',').map(|name| declared(declarations, &[ObjectKind::Acceptor], name, tokens));
    let names: Vec<Name> = names.collect::<Parsed<_>>()?;
    Acceptors::try_from(names).map_err(|problem| tokens.error(problem))
}

fn parse_resolve(declarations: &Declarations, tokens: &mut Tokens<'_>) -> Parsed<ClientCommand> {
    let example = "resolve bob t1=abort reason=\"the bank called\"";
    let reason = tokens.named("reason").unwrap_or_default();
    let reason = Reason::try_from(reason);
    let reason = reason.map_err(|error| tokens.error(format!("reason: {error}: {example}")))?;
    let name = tokens.next("an object")?;
    let word = tokens.next(&format!("the decision: {example}"))?;
    let Some((about, decision)) = word.split_once('=') else {
        return Err(tokens.error(format!("write: {example}")));
    };
    // The command names a participant and a coordinator, in either order.
    let kind_of = |name| find_object(declarations, name).and_then(NodeId::object_kind);
    let (kind, other) = match (kind_of(&name), kind_of(about)) {
        (Some(ObjectKind::Account), _) => (ObjectKind::Account, ObjectKind::Transaction),
        (Some(ObjectKind::Transaction), _) | (_, Some(ObjectKind::Account)) => {
            (ObjectKind::Transaction, ObjectKind::Account)
        }
        _ => (ObjectKind::Account, ObjectKind::Transaction),
    };
    let object = NodeId::Object(kind, declared(declarations, &[kind], &name, tokens)?);
    let about = declared(declarations, &[other], about, tokens)?;
    let decision =
        decision.parse().map_err(|_| tokens.error(format!("{decision:?}: use commit or abort")))?;
    Ok(ClientCommand::Resolve { object, about, decision, reason })
}

fn optional_wait(tokens: &mut Tokens<'_>, name: &str) -> Parsed<Option<WaitMs>> {
    let wait_ms = tokens.named(name).map(|text| parse_duration(&text)).transpose();
    let wait_ms = wait_ms.map_err(|problem| tokens.error(problem))?;
    let wait_ms = wait_ms.map(TryInto::try_into).transpose();
    wait_ms.map_err(|problem| tokens.error(format!("{name}: {problem}")))
}

fn ttl(tokens: &mut Tokens<'_>) -> Parsed<protocol::ids::TtlMs> {
    let text = tokens.named("ttl");
    let text = text.ok_or_else(|| tokens.error("specify the TTL: ttl=2s"))?;
    let ms = parse_duration(&text).map_err(|problem| tokens.error(problem))?;
    ms.try_into().map_err(|problem| tokens.error(format!("ttl in ms: {problem}")))
}
