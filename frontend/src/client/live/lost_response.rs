//! Finds out from a lab's log what became of a request whose response was lost.
//!
//! An event proves that the request took effect. An empty log proves nothing: the request may still be
//! in flight, or its object may have yet to report. So nothing here ever allows a resend.

use frontend_core::playback::Code;
use protocol::cache::CacheReply;
use protocol::control::{AlarmAction, Control, ControlReply, OutboxAction};
use protocol::database::DatabaseReply;
use protocol::fence::FenceReply;
use protocol::lease::LeaseReply;
use protocol::object::{Reply, Request};
use protocol::provider::ProviderReply;
use protocol::server::ServerReply;
use protocol::shard::ShardReply;
use protocol::trace::{CrashPoint, GrantedBy, TraceEvent, TraceKind};
use protocol::transaction::account::AccountReply;
use script::driver::Answer;

/// `events` are those that the request caused at its object.
pub(super) fn of_request(request: &Request, events: &[TraceEvent]) -> Option<Answer> {
    // An object may start, or notice an expiry, on the way to its response.
    let is_incidental = |kind: &TraceKind| {
        matches!(
            kind,
            TraceKind::Restarted { .. }
                | TraceKind::LeaseExpired { .. }
                | TraceKind::KeyForgotten { .. }
        )
    };
    let decisive: Vec<_> = events.iter().filter(|event| !is_incidental(&event.kind)).collect();
    let [event] = decisive[..] else { return None };
    Some(Answer::Reply { reply: reply(request, &event.kind)?, lamport: event.lamport })
}

/// The reply, if this event records all of its fields.
fn reply(request: &Request, kind: &TraceKind) -> Option<Reply> {
    use TraceKind::*;
    Some(match (request, kind.clone()) {
        (_, LeaseGranted { by: GrantedBy::Queue, .. }) => return None,
        (_, LeaseGranted { token, ttl_ms, expires_at_ms, .. }) => {
            Reply::Lease(LeaseReply::Granted { token, ttl_ms, expires_at_ms })
        }
        (_, LeaseReleased { .. } | ReleaseRepeated { .. }) => Reply::Lease(LeaseReply::Released),
        (_, RenewalRefused { current, .. }) => {
            Reply::Lease(LeaseReply::Lost { current_token: current })
        }
        (_, ReleaseRefused { current, .. }) => {
            Reply::Lease(LeaseReply::NotHolder { current_token: current })
        }
        (Request::Claim(_), Claimed { token, .. }) => {
            Reply::Resource(FenceReply::Claimed { token })
        }
        (_, WriteApplied { version, .. }) => Reply::Resource(FenceReply::Applied { version }),
        (_, WriteRefused { presented, high_water_mark, .. }) if Code::of(kind) == Code::Fenced => {
            Reply::Resource(FenceReply::Fenced { presented, high_water_mark })
        }
        (_, RowSelected { columns, .. }) => Reply::Resource(FenceReply::Selected { columns }),
        (_, RowModified { after, .. }) => Reply::Resource(FenceReply::Modified { columns: after }),
        (_, RowRejected { statement, outcome, fence, reason, .. }) => {
            Reply::Resource(match outcome {
                Code::Unmatched => FenceReply::Unmatched,
                Code::NotFound => FenceReply::NotFound,
                Code::Exists => FenceReply::Exists,
                Code::Fenced => {
                    FenceReply::Fenced { presented: statement.token?, high_water_mark: fence? }
                }
                Code::NotClaimed => {
                    FenceReply::NotClaimed { presented: statement.token?, claimed: fence? }
                }
                _ => FenceReply::Invalid { reason: reason? },
            })
        }
        (_, ShardOpened { map_epoch }) => Reply::Shard(ShardReply::Opened { map_epoch }),
        (_, AccountOpened { balance }) => Reply::Account(AccountReply::Opened { balance }),
        (_, Locked { ttl_ms, .. }) => Reply::Server(ServerReply::Locked { ttl_ms }),
        (_, LockRefused { remaining_ms, .. }) => Reply::Server(ServerReply::Taken { remaining_ms }),
        (_, Unlocked { .. }) => Reply::Server(ServerReply::Unlocked),
        (_, UnlockRefused { .. }) => Reply::Server(ServerReply::NotYours),
        (_, EffectPerformed { count, .. }) => Reply::Provider(ProviderReply::Applied { count }),
        (_, EffectReplayed { count, .. }) => Reply::Provider(ProviderReply::Duplicate { count }),
        (_, DraftCreated { draft, .. }) => Reply::Provider(ProviderReply::Created { draft }),
        (_, DraftProcessing { .. }) => Reply::Provider(ProviderReply::Processing),
        (_, DraftRetrieved { status, .. }) => Reply::Provider(ProviderReply::Retrieved { status }),
        (_, EffectRefused { outcome: Code::InProgress, .. }) => {
            Reply::Provider(ProviderReply::InProgress)
        }
        (_, EffectsCounted { count, .. }) => Reply::Provider(ProviderReply::Counted { count }),
        (_, TablesCreated { .. }) => Reply::Database(DatabaseReply::Created),
        (_, TransactionBegun { connection }) => {
            Reply::Database(DatabaseReply::Started { transaction: connection.number })
        }
        (_, StatementExecuted { statement, result, .. }) => {
            Reply::Database(DatabaseReply::of(&statement, result))
        }
        (_, StatementBlocked { blocker, .. }) => {
            Reply::Database(DatabaseReply::Waiting { blocker: Some(blocker.client) })
        }
        (_, StatementStalled { .. }) => Reply::Database(DatabaseReply::Waiting { blocker: None }),
        (_, StatementFailed { error, .. }) => Reply::Database(DatabaseReply::Failed { error }),
        (_, TransactionCommitted { .. }) => Reply::Database(DatabaseReply::Applied),
        (_, KeyRead { value, .. }) => Reply::Cache(CacheReply::Value { value }),
        (_, KeyChanged { value, .. }) => Reply::Cache(CacheReply::Applied { value }),
        (_, KeyUnchanged { outcome, .. }) => Reply::Cache(CacheReply::without_change(&outcome)),
        _ => return None,
    })
}

/// `events` are those that the control's object has logged since it was sent.
pub(super) fn of_control(control: &Control, events: &[TraceEvent]) -> Option<ControlReply> {
    let reply = |event: &TraceEvent| match (control, &event.kind) {
        (Control::Crash(crash), TraceKind::Crashed { .. }) if crash.at == CrashPoint::Now => {
            Some(ControlReply::Crashed)
        }
        (Control::Crash(_), TraceKind::CrashArmed { at, .. }) => {
            Some(ControlReply::CrashArmed { at: *at })
        }
        (Control::AddFault(_), TraceKind::FaultsSet { faults, .. }) => {
            Some(ControlReply::FaultsSet { n_faults: faults.len() as u64 })
        }
        (Control::Alarm(alarm), TraceKind::AlarmFired { forced: true }) => {
            (alarm.action == AlarmAction::Fire).then_some(ControlReply::AlarmFired)
        }
        (&Control::Outbox { id, action }, kind) => match (action, kind) {
            (OutboxAction::Deliver, TraceKind::MessageReleased { number, .. }) if *number == id => {
                Some(ControlReply::MessageReleased { id })
            }
            (OutboxAction::Drop, TraceKind::MessageDropped { number, .. }) if *number == id => {
                Some(ControlReply::MessageDropped { id })
            }
            (OutboxAction::Duplicate, TraceKind::MessageDuplicated { number, .. }) => {
                Some(ControlReply::MessageDuplicated { id: *number })
            }
            _ => None,
        },
        _ => None,
    };
    events.iter().find_map(reply)
}

#[cfg(test)]
mod tests;
