//! What the event log says about a request and about a response.

use super::{Reply, Request};
use crate::apiserver::ApiserverReply;
use crate::cache::{CacheKey, DeleteKey, ExpireKey};
use crate::database::DatabaseReply;
use crate::fence::{Claim, FenceReply, Modify, Read, RowStatement, Write, row_text};
use crate::ids::{Amount, Name, NodeId};
use crate::lease::{ForceRelease, LeaseReply, Release, Renew};
use crate::provider::{
    ConfirmDraft, CreateDraft, ProviderCall, ProviderReply, RetrieveDraft, effect_text,
};
use crate::shard::{ShardReply, Work};
use crate::trace::{Code, RequestParams, TraceKind};
use crate::transaction::account::{AccountReply, PrepareHold};
use crate::transaction::coordinator::TxnReply;

impl Request {
    /// The event that a client logs when it sends this request.
    pub fn sent_to(&self, to: NodeId) -> TraceKind {
        TraceKind::RequestSent {
            to,
            operation: self.operation().into(),
            summary: self.summary(),
            params: Box::new(self.params()),
            basis: None,
        }
    }

    /// The parameters that diagrams and explanations use.
    fn params(&self) -> RequestParams {
        let empty = RequestParams::default();
        match self {
            Self::Renew(Renew { token, .. })
            | Self::Release(Release { token })
            | Self::ForceRelease(ForceRelease { token, .. })
            | Self::Claim(Claim { token, .. })
            | Self::ClaimAccount(Claim { token, .. }) => {
                RequestParams { token: Some(*token), ..empty }
            }
            Self::Acquire(acquire) => RequestParams {
                id: acquire.request_id.clone(),
                wait_ms: acquire.wait_ms.map(u64::from),
                not_after_ms: acquire.not_after_ms.map(u64::from),
                ..empty
            },
            Self::Write(Write { token, key, value, write_id, seq, .. }) => RequestParams {
                token: Some(*token),
                key: Some(key.clone()),
                id: write_id.clone(),
                value: Some(value.get()),
                seq: seq.map(u64::from),
                ..empty
            },
            Self::Read(Read { token, key, .. }) => {
                RequestParams { token: *token, key: Some(key.clone()), ..empty }
            }
            Self::Select(select) => RequestParams { token: select.token, ..empty },
            Self::Modify(Modify { change, token, .. }) => {
                RequestParams { token: *token, change: Some(change.clone()), ..empty }
            }
            Self::Lock(lock) => RequestParams { lock_value: Some(lock.value.clone()), ..empty },
            Self::Apply(apply) => {
                RequestParams { op: Some(apply.op.clone()), id: apply.op_id.clone(), ..empty }
            }
            Self::PrepareHold(hold) => RequestParams { value: Some(hold.delta.get()), ..empty },
            Self::Run(run) => RequestParams { legs: Some(run.legs.clone()), ..empty },
            Self::Call(ProviderCall { action, amount, idempotency_key }) => RequestParams {
                action: Some(action.clone()),
                value: amount.map(Amount::get),
                id: idempotency_key.clone(),
                ..empty
            },
            Self::CreateDraft(CreateDraft { action, amount }) => RequestParams {
                action: Some(action.clone()),
                value: amount.map(Amount::get),
                ..empty
            },
            Self::ConfirmDraft(ConfirmDraft { draft, .. })
            | Self::RetrieveDraft(RetrieveDraft { draft }) => {
                RequestParams { draft: Some(draft.get()), ..empty }
            }
            Self::CountEffects(count) => {
                RequestParams { action: Some(count.action.clone()), ..empty }
            }
            _ => empty,
        }
    }

    /// The label in the diagram: `write balance = 95 · token 33`.
    pub fn summary(&self) -> String {
        match self {
            Self::Acquire(acquire) => format!("acquire for {}", acquire.ttl_ms.to_display_string()),
            Self::Renew(renew) => format!("renew token {}", renew.token),
            Self::Leave(_) => "leave the queue".to_owned(),
            Self::Release(release) => format!("release token {}", release.token),
            Self::ForceRelease(force) => format!("force release of token {}", force.token),
            Self::Claim(claim) | Self::ClaimAccount(claim) => {
                format!("claim · token {}", claim.token)
            }
            Self::Write(write) => {
                format!("write {} = {} · token {}", write.key, write.value, write.token)
            }
            Self::Read(read) => match read.token {
                Some(token) => format!("read {} · token {token}", read.key),
                None => format!("read {}", read.key),
            },
            Self::Select(select) => RowStatement::from(select.clone()).to_string(),
            Self::Modify(modify) => RowStatement::from(modify.clone()).to_string(),
            Self::Apply(apply) => apply.op.summary(),
            Self::Work(Work { n, each_ms, .. }) => {
                format!("{n} operations of {each_ms} ms")
            }
            Self::Seal(seal) => format!("seal for epoch {}", seal.map_epoch),
            Self::Open(open) => format!("open for epoch {}", open.map_epoch),
            Self::OpenAccount(open) => format!("open with ${}", open.balance),
            Self::ResolveHold(resolve) => {
                format!("{} {} manually", resolve.decision, resolve.transaction)
            }
            Self::PrepareHold(PrepareHold { transaction, delta }) => {
                format!("prepare {transaction} {:+}", delta.get())
            }
            Self::CommitHold(end) => format!("commit {}", end.transaction),
            Self::AbortHold(end) => format!("abort {}", end.transaction),
            Self::Run(run) => {
                let legs = run.legs.as_slice().iter();
                let legs: Vec<_> =
                    legs.map(|leg| format!("{} {:+}", leg.account, leg.delta.get())).collect();
                format!("run {}", legs.join(", "))
            }
            Self::WriteOff(write_off) => format!("write off {}", write_off.account),
            Self::Recover(_) => "recover".to_owned(),
            Self::ResolveLeg(resolve) => {
                format!("{} {} manually", resolve.decision, resolve.account)
            }
            Self::Forget(_) => "forget".to_owned(),
            Self::Lock(lock) => {
                format!("lock as {} for {}", lock.value, lock.ttl_ms.to_display_string())
            }
            Self::Unlock(unlock) => format!("unlock as {}", unlock.value),
            Self::ReadVotes(read) => format!("votes of {}", read.transaction),
            Self::GetLease(get) => format!("get {}", get.name),
            Self::ListLeases(_) => "list".to_owned(),
            Self::PutLease(put) => {
                let holder = put.spec.holder_identity.as_deref().unwrap_or_default();
                format!("put {}: {holder}", put.name)
            }
            Self::DeleteLease(delete) => format!("delete {}", delete.name),
            Self::Call(ProviderCall { action, amount, idempotency_key }) => {
                let key = idempotency_key.as_ref().map(|key| format!(" · key {key}"));
                effect_text(action, amount.map(Amount::get)) + &key.unwrap_or_default()
            }
            Self::CreateDraft(CreateDraft { action, amount }) => {
                format!("create draft: {}", effect_text(action, amount.map(Amount::get)))
            }
            Self::ConfirmDraft(confirm) => format!("confirm draft {}", confirm.draft),
            Self::RetrieveDraft(retrieve) => format!("retrieve draft {}", retrieve.draft),
            Self::CountEffects(count) => format!("count {}", count.action),
            Self::CreateTables(_) => "CREATE TABLE".to_owned(),
            Self::Begin(_) => "BEGIN".to_owned(),
            Self::Query(execute) | Self::Execute(execute) => execute.statement.summary(),
            Self::Commit(_) => "COMMIT".to_owned(),
            Self::Rollback(_) => "ROLLBACK".to_owned(),
            Self::Disconnect(_) => "disconnect".to_owned(),
            Self::GetKey(CacheKey { key })
            | Self::IncrementKey(CacheKey { key })
            | Self::EvictKey(CacheKey { key })
            | Self::DeleteKey(DeleteKey { key, .. })
            | Self::ExpireKey(ExpireKey { key, .. }) => {
                format!("{} {key}", self.operation().as_str().to_ascii_uppercase())
            }
            Self::SetKey(set) => {
                format!("SET {}{}", set.key, if set.if_absent { " NX" } else { "" })
            }
        }
    }
}

impl Reply {
    /// The label in the diagram: `granted · token 34`.
    pub fn summary(&self) -> String {
        match self {
            Self::Lease(LeaseReply::Granted { token, .. }) => format!("granted · token {token}"),
            Self::Lease(LeaseReply::Refused { holder, lock_delay: true, .. }) => {
                format!("refused · lock delay after {holder}")
            }
            Self::Lease(LeaseReply::Refused { holder, .. }) => {
                format!("refused · held by {holder}")
            }
            Self::Lease(LeaseReply::Queued { position }) => format!("queued · position {position}"),
            Self::Lease(
                LeaseReply::Lost { current_token } | LeaseReply::NotHolder { current_token },
            ) => format!("{} · token is {current_token}", self.outcome().replace('_', " ")),
            Self::Resource(FenceReply::Claimed { token })
            | Self::Account(AccountReply::Claimed { token }) => format!("claimed · token {token}"),
            Self::Resource(FenceReply::Fenced { presented, high_water_mark })
            | Self::Account(AccountReply::Fenced { presented, high_water_mark }) => {
                format!("fenced · token {presented}, mark {high_water_mark}")
            }
            Self::Resource(FenceReply::Value { value, .. }) => {
                value.map_or("no value yet".to_owned(), |value| format!("value {value}"))
            }
            Self::Resource(FenceReply::Selected { columns }) => row_text(columns.as_ref()),
            Self::Resource(FenceReply::Modified { columns }) => {
                format!("modified · {}", row_text(columns.as_ref()))
            }
            Self::Shard(ShardReply::Applied { seq, .. } | ShardReply::Duplicate { seq, .. }) => {
                format!("{} · seq {seq}", self.outcome())
            }
            Self::Apiserver(
                ApiserverReply::Found { lease } | ApiserverReply::Stored { lease, .. },
            ) => {
                let holder = lease.holder().unwrap_or("no leader");
                format!("{} · {holder}, version {}", self.outcome(), lease.version)
            }
            Self::Apiserver(ApiserverReply::Conflict { current }) => {
                format!("conflict · version is {current}")
            }
            Self::Shard(ShardReply::Queued { n_before }) => format!("queued · {n_before} ahead"),
            Self::Shard(ShardReply::OutOfRange { value, .. }) => {
                format!("out of range · value stays {value}")
            }
            Self::Account(
                AccountReply::Opened { balance }
                | AccountReply::Already { balance }
                | AccountReply::Applied { balance }
                | AccountReply::Duplicate { balance }
                | AccountReply::Resolved { balance },
            ) => {
                let sign = if *balance < 0 { "-" } else { "" };
                format!("{} · balance {sign}${}", self.outcome(), balance.unsigned_abs())
            }
            Self::Account(AccountReply::No { reason }) => {
                format!("no · {}", Code::from(*reason).label())
            }
            Self::Transaction(
                TxnReply::Committed { mixed, .. } | TxnReply::Aborted { mixed, .. },
            ) if !mixed.is_empty() => {
                let names: Vec<_> = mixed.iter().map(Name::as_str).collect();
                format!("{} · except at {}", self.outcome(), names.join(", "))
            }
            Self::Transaction(TxnReply::Aborted { reason, .. }) => {
                format!("aborted · {}", reason.replace('_', " "))
            }
            Self::Transaction(TxnReply::Committed { n_pending, .. }) if *n_pending > 0 => {
                let plural = if *n_pending == 1 { "" } else { "s" };
                format!("committed · {n_pending} ACK{plural} pending")
            }
            Self::Provider(ProviderReply::Created { draft }) => format!("created · draft {draft}"),
            Self::Provider(ProviderReply::Counted { count }) => format!("counted · {count}"),
            Self::Provider(ProviderReply::Retrieved { status }) => {
                format!("retrieved · {}", status.as_str())
            }
            Self::Provider(ProviderReply::Unknown) => "unknown draft".to_owned(),
            Self::Database(DatabaseReply::Applied) => "committed".to_owned(),
            Self::Database(DatabaseReply::Waiting { blocker: Some(blocker) }) => {
                format!("waiting · for {blocker}")
            }
            Self::Database(DatabaseReply::Failed { error }) => format!("failed · {}", error.code),
            _ => self.outcome().replace('_', " "),
        }
    }
}
