//! Explains a response in its `detail` field: what happened, and what to do next.
//!
//! Invariant: an explanation states only what the request, the response and the active rules prove.
//! If several causes are possible, it names them. Programs should use `outcome` instead.

use crate::apiserver::ApiserverReply;
use crate::cache::CacheReply;
use crate::database::DatabaseReply;
use crate::fence::{FenceReply, Store, Write};
use crate::ids::{Count, FencingToken, Label, Name, TimestampMs};
use crate::lease::{Acquire, ForceRelease, LeaseReply, Release, Renew};
use crate::loss::losses_before;
use crate::object::{Reply, Request};
use crate::provider::ProviderReply;
use crate::rules::RuleValue;
use crate::server::ServerReply;
use crate::shard::ShardReply;
use crate::transaction::acceptor::AcceptorReply;
use crate::transaction::account::AccountReply;
use crate::transaction::coordinator::TxnReply;
use crate::transaction::message::NoVoteReason;

#[cfg(test)]
mod tests;

const NEW_LAB: &str =
    "Nothing was stored: this object has reached a limit. Create a new lab: POST /api/labs.";
const START_OVER: &str = "Acquire the lease with a new `request_id`, then claim, read and write.";
/// A restarted job sends the original ID, so it would repeat a write applied under a new one.
const KEEP_ID: &str = " Keep the `write_id`.";

/// The state of the responding object.
#[derive(Debug)]
pub struct ResponderState<'a> {
    /// The object's active rules.
    pub rules: &'a [(&'a str, RuleValue)],
    /// The time by the object's clock.
    pub clock_ms: u64,
    /// True if no lease has a record of the request's fencing token.
    pub has_unknown_grant: bool,
}

impl ResponderState<'_> {
    fn is_on(&self, rule: &str) -> bool {
        self.rules.contains(&(rule, RuleValue::Switch(true)))
    }

    fn has_bucket(&self) -> bool {
        let bucket = Store::Bucket.as_str().to_owned();
        self.rules.contains(&("store", RuleValue::Choice(bucket)))
    }
}

/// The explanation of a response, or `None` if it needs none.
pub fn detail(request: &Request, reply: &Reply, responder: &ResponderState<'_>) -> Option<String> {
    match reply {
        Reply::Lease(reply) => lease_detail(request, reply, responder),
        Reply::Resource(reply) => resource_detail(request, reply, responder),
        Reply::Shard(reply) => shard_detail(reply),
        Reply::Account(reply) => account_detail(reply),
        Reply::Transaction(reply) => transaction_detail(reply, responder),
        Reply::Server(reply) => server_detail(reply),
        Reply::Acceptor(AcceptorReply::StorageLost) => Some(
            "This acceptor lost its storage, including its promises, so it no longer votes. Use \
             another acceptor in the next transaction."
                .to_owned(),
        ),
        Reply::Acceptor(_) => None,
        Reply::Apiserver(reply) => apiserver_detail(reply),
        Reply::Provider(reply) => provider_detail(reply),
        Reply::Database(reply) => database_detail(reply).map(str::to_owned),
        Reply::Cache(reply) => cache_detail(reply).map(str::to_owned),
    }
}

fn seconds(ms: u64) -> String {
    format!("{} s", ms.div_ceil(100) as f64 / 10.0)
}

fn lease_detail(
    request: &Request,
    reply: &LeaseReply,
    responder: &ResponderState<'_>,
) -> Option<String> {
    let clock_ms = responder.clock_ms;
    let is_late = responder.is_on("check_not_after")
        && not_after_ms(request).is_some_and(|limit| limit < clock_ms);
    Some(match reply {
        LeaseReply::Granted { ttl_ms: 0, token, .. } => format!(
            "This request was granted token {token} earlier, and that grant has ended. Do not \
             write with it. Acquire again with a new `request_id`."
        ),
        LeaseReply::Refused { holder, remaining_ms, lock_delay } => {
            let state = if *lock_delay { "blocked by the lock delay of" } else { "held by" };
            let next = match request {
                Request::Acquire(Acquire { wait_ms: None, .. })
                    if responder.is_on("fifo_queue") =>
                {
                    "Retry then, or queue with `wait_ms` and a `request_id`."
                }
                _ => "Retry then.",
            };
            format!(
                "The lease is {state} `{holder}` for another {}. {next}",
                seconds(*remaining_ms)
            )
        }
        LeaseReply::Queued { .. } => {
            "You are in the queue. Poll with the same `request_id`, about once a second, until \
             the outcome is `granted` or `timeout`."
                .to_owned()
        }
        LeaseReply::Timeout if is_late => format!(
            "The request was not granted, and its `not_after_ms` has passed: the authority's \
             clock reads {clock_ms}. If you just sent it, check for clock skew. Retry with a \
             new `request_id` and a later deadline, or none."
        ),
        LeaseReply::Timeout => {
            "The request was not granted and is not in the queue. To try again, use a new \
             `request_id`."
                .to_owned()
        }
        LeaseReply::Lost { current_token } | LeaseReply::NotHolder { current_token } => {
            rejected_token(request, current_token.get())?
        }
        LeaseReply::Conflict { request_id } => id_conflict("request_id", request_id, "request"),
        LeaseReply::Exhausted | LeaseReply::TooManyIds { .. } => NEW_LAB.to_owned(),
        LeaseReply::Granted { .. } | LeaseReply::Released | LeaseReply::Left => return None,
    })
}

fn not_after_ms(request: &Request) -> Option<u64> {
    let Request::Acquire(acquire) = request else { return None };
    acquire.not_after_ms.map(TimestampMs::get)
}

/// Explains a rejected renewal or release. `latest` is the authority's token counter.
fn rejected_token(request: &Request, latest: u64) -> Option<String> {
    let (token, is_renewal) = match request {
        Request::Renew(Renew { token, .. }) => (token.get(), true),
        Request::Release(Release { token }) | Request::ForceRelease(ForceRelease { token, .. }) => {
            (token.get(), false)
        }
        _ => return None,
    };
    // The counter may have been reset, so a higher token does not prove that it was never granted.
    Some(if token == 0 || token > latest {
        format!(
            "No such grant: this lease has no record of token {token}. Check the lease name and \
             the token, and do not write with it."
        )
    } else if losses_before(token) < losses_before(latest) {
        format!(
            "The authority lost its storage and has no record of token {token}. Stop writing. \
             {START_OVER}"
        )
    } else if is_renewal && token == latest {
        format!(
            "Token {token} is the latest, so either your `holder` or `nonce` does not match the \
             grant, or the grant has ended. Renew with the same `holder` and `nonce` that you \
             sent to `acquire`. If you did, stop writing and acquire again with a new \
             `request_id`."
        )
    } else if is_renewal {
        format!("Token {token} is stale: the latest is {latest}. Stop writing. {START_OVER}")
    } else {
        format!(
            "Token {token} is not an active grant; the latest token is {latest}. If a write got \
             no response, retry it with the same `write_id` to learn whether it was stored."
        )
    })
}

/// Explains how to restore a fence after storage loss.
fn after_loss(n_losses: u64, object: &str) -> String {
    format!(
        "Nothing was changed: {object} lost its storage, including its high-water marks. \
         Acquire the lease again, then claim {object} with the new token and `after_loss`: \
         {n_losses}."
    )
}

/// Reports the failed comparison. A fence cannot know whether the lease is still held: any client
/// can raise the high-water mark, even with a token that was never granted.
pub(crate) fn fenced(presented: FencingToken, high_water_mark: FencingToken) -> String {
    if presented == high_water_mark {
        format!(
            "Token {presented} equals the high-water mark, and the `strict` guard requires a \
             higher one."
        )
    } else {
        format!("Token {presented} is below the high-water mark, {high_water_mark}.")
    }
}

fn resource_detail(
    request: &Request,
    reply: &FenceReply,
    responder: &ResponderState<'_>,
) -> Option<String> {
    let has_id = matches!(request, Request::Write(Write { write_id: Some(_), .. }));
    let keep_id = if has_id { KEEP_ID } else { "" };
    Some(match reply {
        FenceReply::Claimed { token } if responder.has_unknown_grant => format!(
            "The claim succeeded, but no lease with this name has a record of token {token}. \
             Check the name and the token: this claim can lock out a holder with a lower token."
        ),
        FenceReply::Fenced { presented, high_water_mark } => {
            // With `atomic_write` off, an earlier attempt may be admitted but not yet stored.
            let deduplicates =
                responder.is_on("remember_write_ids") && responder.is_on("atomic_write");
            let unknown = "This request stored nothing, but an earlier attempt may have. Read the key \
                 before you redo the work.";
            let next = match request {
                Request::Write(_) if !deduplicates => unknown.to_owned(),
                Request::Write(Write { write_id: None, .. }) => {
                    format!("{unknown} Send a `write_id` with each write to detect duplicates.")
                }
                Request::Write(_) => {
                    format!("No write with this `write_id` is recorded. {START_OVER}{KEEP_ID}")
                }
                _ => format!("Nothing was changed. {START_OVER}"),
            };
            format!("{} {next}", fenced(*presented, *high_water_mark))
        }
        FenceReply::NotClaimed { presented, .. } if presented.get() == 0 => {
            format!("Nothing was stored: token 0 is never granted. {START_OVER}")
        }
        FenceReply::NotClaimed { presented, .. } => format!(
            "Nothing was stored. Claim with token {presented} first, then read, then write. A \
             value that you read before the claim may be stale.{keep_id}"
        ),
        FenceReply::Gap { expected } => format!(
            "Nothing was stored: the next `seq` for this grant is {expected}. Send that write next."
        ),
        FenceReply::Changed { .. } if responder.has_bucket() => format!(
            "Nothing was stored: the file's content does not match the expected version. Read \
             it again and recompute the value.{keep_id}"
        ),
        FenceReply::Changed { version } => version_mismatch(request, *version) + keep_id,
        FenceReply::StorageLost { n_losses } => after_loss(*n_losses, "the resource"),
        FenceReply::Conflict { write_id } => format!(
            "{} A job that recomputes its value must send the same `operation` with every attempt.",
            id_conflict("write_id", write_id, "write")
        ),
        FenceReply::Full { .. } | FenceReply::TooManyIds { .. } => NEW_LAB.to_owned(),
        FenceReply::NoStore { reason } if matches!(request, Request::Write(_)) => {
            format!("{reason} The write may have been stored, so read the key before you retry.")
        }
        FenceReply::NoStore { reason } => reason.clone(),
        FenceReply::Duplicate { .. } => {
            "This write was already stored. Use a new `write_id` for a new write.".to_owned()
        }
        FenceReply::Unmatched => {
            "Nothing was changed: a filter is false. If an earlier attempt got no response, it may \
             have changed the row. Select the row to see its values."
                .to_owned()
        }
        FenceReply::NotFound => "Nothing was changed: the row does not exist.".to_owned(),
        FenceReply::Exists => {
            "Nothing was changed: the row already exists. Select it to see its values.".to_owned()
        }
        FenceReply::Invalid { reason } => format!("Nothing was changed: {reason}."),
        FenceReply::Claimed { .. }
        | FenceReply::Applied { .. }
        | FenceReply::Value { .. }
        | FenceReply::Selected { .. }
        | FenceReply::Modified { .. } => {
            return None;
        }
    })
}

fn version_mismatch(request: &Request, version: u64) -> String {
    let expected = match request {
        Request::Write(write) => write.if_version.map(Count::get),
        _ => None,
    };
    let mismatch = expected.map(|expected| format!(", but `if_version` is {expected}"));
    let next = if expected > Some(version) {
        "Send the `version` that a read of this key returns."
    } else {
        "Read the key again and recompute the value."
    };
    format!(
        "Nothing was stored: the key is at version {version}{}. {next}",
        mismatch.unwrap_or_default()
    )
}

fn id_conflict(field: &str, id: &Label, noun: &str) -> String {
    format!(
        "Nothing was changed: `{field}` {id} was already used for a different {noun}. To retry \
         that {noun}, send it unchanged. For a new one, use a unique ID, such as a UUID."
    )
}

fn shard_detail(reply: &ShardReply) -> Option<String> {
    Some(match reply {
        ShardReply::Conflict { op_id } => id_conflict("op_id", op_id, "operation"),
        ShardReply::Gap { expected } => format!(
            "Nothing was changed: the next `seq` for this client is {expected}. Send that \
             operation next."
        ),
        ShardReply::WrongEpoch { current } => format!(
            "Nothing was changed: this shard is at map epoch {current}. If your shard map is \
             older, fetch the latest one and route by it. If yours is newer, the shard has not \
             been opened at your epoch."
        ),
        ShardReply::OutOfRange { value, .. } => format!(
            "Nothing was changed: the sum is outside the safe integer range. The value is still \
             {value}."
        ),
        ShardReply::StorageLost { n_losses } => format!(
            "Nothing was changed: the shard lost its storage and no longer knows which keys it \
             serves. Fetch the latest shard map. If it lists this shard, open the shard with \
             `after_loss`: {n_losses}, the map's epoch and the state to restore."
        ),
        ShardReply::Full { .. } | ShardReply::TooManyIds { .. } => NEW_LAB.to_owned(),
        ShardReply::Duplicate { .. } => {
            "This operation was already applied. Use a new `op_id` for a new operation.".to_owned()
        }
        ShardReply::Busy { jobs_max } => format!(
            "The job was rejected: the shard already has {jobs_max} jobs. Retry after \
             `work_done` appears in the event log, or use another shard."
        ),
        ShardReply::Applied { .. }
        | ShardReply::Begun
        | ShardReply::Queued { .. }
        | ShardReply::Sealed { .. }
        | ShardReply::Opened { .. } => return None,
    })
}

fn account_detail(reply: &AccountReply) -> Option<String> {
    Some(match reply {
        AccountReply::Conflict { decision } => {
            format!("Nothing was changed: the outcome at this account is already `{decision}`.")
        }
        AccountReply::Unknown => {
            "Nothing was changed: this account has no hold for that transaction. GET the \
             account and check `in_doubt`."
                .to_owned()
        }
        AccountReply::No { reason: NoVoteReason::StaleCoordinator } | AccountReply::Stale => {
            "Nothing was changed: a coordinator object has begun a transaction with this name. Use \
             another name."
                .to_owned()
        }
        AccountReply::No { reason } => format!(
            "The account votes no: `{}`. Unless you have already logged COMMIT, log ABORT, and send \
             it to every participant.",
            reason.as_str()
        ),
        AccountReply::Committed | AccountReply::Aborted => {
            "Nothing was changed: the transaction already has the opposite outcome at this account. \
             Check that your coordinator never changes its decision."
                .to_owned()
        }
        AccountReply::Duplicate { .. } => {
            "Nothing was changed: the transaction already had this outcome.".to_owned()
        }
        AccountReply::Fenced { presented, high_water_mark } => format!(
            "{} Nothing was changed. Acquire the lease again, then check what work remains.",
            fenced(*presented, *high_water_mark)
        ),
        AccountReply::StorageLost { n_losses } => after_loss(*n_losses, "the account"),
        AccountReply::Full { .. } => NEW_LAB.to_owned(),
        AccountReply::Opened { .. }
        | AccountReply::Already { .. }
        | AccountReply::Claimed { .. }
        | AccountReply::Prepared { .. }
        | AccountReply::Applied { .. }
        | AccountReply::Resolved { .. } => return None,
    })
}

fn transaction_detail(reply: &TxnReply, responder: &ResponderState<'_>) -> Option<String> {
    let decides_once = responder.is_on("write_once_decision");
    let warning = "With `write_once_decision` off, a retry can reach a different decision.";
    Some(match reply {
        TxnReply::Aborted { reason, mixed } if mixed.is_empty() => {
            let next = if decides_once {
                "The decision is final. To try again, use a new transaction name."
            } else {
                warning
            };
            format!("The transaction aborted: {}. {next}", abort_cause(reason))
        }
        TxnReply::Committed { mixed, .. } | TxnReply::Aborted { mixed, .. }
            if !mixed.is_empty() =>
        {
            let names: Vec<_> = mixed.iter().map(Name::as_str).collect();
            format!(
                "The outcome at `{}` contradicts the coordinator's decision. Reconcile the \
                 balances manually.",
                names.join("`, `")
            )
        }
        TxnReply::InDoubt { .. } => format!(
            "The outcome is not known yet. Retry with the same name and legs. {}",
            if decides_once { "The transaction will not run twice." } else { warning }
        ),
        TxnReply::Conflict { .. } => {
            "Nothing was changed: this name was already used for a different transaction. Use a \
             new name."
                .to_owned()
        }
        _ => return None,
    })
}

/// Describes an abort reason, which is either `code` or `code: account`.
fn abort_cause(reason: &str) -> String {
    match reason.split_once(": ").unwrap_or((reason, "")) {
        ("vote_deadline", _) => "a vote did not arrive in time".to_owned(),
        ("recovery", _) => "the coordinator recorded no cause".to_owned(),
        (code, "") => format!("the reason is `{code}`"),
        ("unreachable", account) => format!("account `{account}` could not be reached"),
        ("insufficient_funds", account) => {
            format!("account `{account}` has insufficient available funds")
        }
        ("not_opened", account) => {
            format!("account `{account}` is not open. Open it with POST …/accounts/{account}/open")
        }
        ("fenced", account) => format!(
            "account `{account}` has seen a higher fencing token. Acquire the lease again, then \
             check what work remains"
        ),
        ("storage_lost", account) => format!(
            "account `{account}` lost its storage, including its high-water marks. Acquire the \
             lease again, then POST …/accounts/{account}/claim"
        ),
        (code, account) => format!("account `{account}` voted no (`{code}`)"),
    }
}

fn apiserver_detail(reply: &ApiserverReply) -> Option<String> {
    Some(match reply {
        ApiserverReply::Conflict { current } => format!(
            "Nothing was changed: the request does not match the stored Lease (version \
             {current}). Read the Lease again and check its holder."
        ),
        ApiserverReply::Exists => {
            "Nothing was stored: the Lease already exists. Read it and check its holder.".to_owned()
        }
        ApiserverReply::VersionNeeded => {
            "Nothing was stored: an update requires the `version` that you last read.".to_owned()
        }
        ApiserverReply::Full { .. } => NEW_LAB.to_owned(),
        ApiserverReply::Found { .. }
        | ApiserverReply::Listed { .. }
        | ApiserverReply::Missing
        | ApiserverReply::Stored { .. }
        | ApiserverReply::Deleted => return None,
    })
}

fn database_detail(reply: &DatabaseReply) -> Option<&'static str> {
    Some(match reply {
        DatabaseReply::Waiting { .. } => {
            "The statement has yet to finish. Send the same request again to go on."
        }
        DatabaseReply::Failed { .. } => {
            "Nothing happened, and any transaction is aborted. Roll it back, and begin another."
        }
        _ => return None,
    })
}

fn cache_detail(reply: &CacheReply) -> Option<&'static str> {
    Some(match reply {
        CacheReply::Invalid => {
            "Nothing happened: the value is not an integer. Set it to one first."
        }
        CacheReply::Full => "Nothing happened: the cache is full. Delete a key first.",
        _ => return None,
    })
}

fn provider_detail(reply: &ProviderReply) -> Option<String> {
    Some(match reply {
        ProviderReply::Conflict => {
            "Nothing happened: this `idempotency_key` belongs to a call with another `action` or \
             `amount`. Retry that call unchanged, or use a new key for a new effect."
                .to_owned()
        }
        ProviderReply::Unknown => {
            "Nothing happened: no draft has this ID. Use the `draft` that `create` returned."
                .to_owned()
        }
        ProviderReply::Full { limit, max } => {
            format!(
                "Nothing happened: a provider stores at most {max} {limit}. Use another provider."
            )
        }
        ProviderReply::Processing => {
            "The effect has not happened yet, and can still fail. Retrieve the draft until its \
             `status` is no longer `processing`."
                .to_owned()
        }
        ProviderReply::InProgress => {
            "Nothing happened: the draft is processing an earlier confirmation. Retrieve the draft \
             until its `status` is no longer `processing`."
                .to_owned()
        }
        ProviderReply::Applied { .. }
        | ProviderReply::Retrieved { .. }
        | ProviderReply::Duplicate { .. }
        | ProviderReply::Created { .. }
        | ProviderReply::Counted { .. } => return None,
    })
}

fn server_detail(reply: &ServerReply) -> Option<String> {
    Some(match reply {
        ServerReply::Taken { remaining_ms } => format!(
            "The lock is held for another {}. If an earlier request with this `value` got no \
             response, you may be the holder: unlock with that value, then retry.",
            seconds(*remaining_ms)
        ),
        ServerReply::NotYours => {
            "Nothing was changed: the lock is not held with this `value`. It may have expired, \
             or an earlier `unlock` may have succeeded."
                .to_owned()
        }
        ServerReply::Locked { .. } | ServerReply::Unlocked => return None,
    })
}
