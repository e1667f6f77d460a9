//! Reads what happened in a run of the lock scenario from its log.

use protocol::ids::Label;
use protocol::invariant::Invariant;
use protocol::trace::{ObjectRecord, TraceKind, sender_of};

use crate::playback::Playback;
use crate::playback::verdict::{Finding, WriteEffect};

/// The numbers, except for the balance, are indexes of events.
pub(super) struct Facts<'a> {
    pub(super) balance: i64,
    /// Whether B got the lock while A was paused.
    pub(super) was_taken_over: bool,
    pub(super) has_crashed: bool,
    /// The write that erased an update.
    pub(super) lost: Option<&'a WriteEffect>,
    pub(super) rejections: Vec<Rejection>,
    /// The retry that was applied again.
    pub(super) duplicate: Option<usize>,
    pub(super) recognized_retry: Option<usize>,
}

/// A rejected write.
pub(super) struct Rejection {
    pub(super) index: usize,
    pub(super) client: Label,
    /// Whether the client read the balance again afterward.
    pub(super) starts_over: bool,
}

impl<'a> Facts<'a> {
    pub(super) fn of(log: &'a Playback) -> Self {
        use TraceKind::*;
        let kinds = || log.events().map(|event| &event.kind);
        let mut pause = kinds()
            .skip_while(|kind| **kind != ClientPaused)
            .take_while(|kind| !matches!(kind, ClientResumed { .. }));
        let stored = log.snapshot_at(log.len());
        let balance = stored.objects.iter().find_map(|object| match object.record()? {
            ObjectRecord::Resource(record) => Some(record.values.get("balance")?.value),
            ObjectRecord::Shard(record) => record.state.get("balance").copied(),
            _ => None,
        });
        let verdict = log.verdict_on(0..log.len());
        let duplicate = verdict.findings().find(|finding| {
            matches!(
                finding.invariant,
                Invariant::OneEffectPerWriteId | Invariant::OneEffectPerOpId
            )
        });
        Self {
            balance: balance.unwrap_or(0),
            was_taken_over: pause.any(|kind| matches!(kind, Locked { .. } | LeaseGranted { .. })),
            has_crashed: kinds().any(|kind| matches!(kind, Crashed { .. })),
            lost: verdict
                .findings()
                .filter_map(Finding::write)
                .find(|write| !write.lost.is_empty()),
            rejections: (0..log.len()).filter_map(|index| rejection(log, index)).collect(),
            duplicate: duplicate.map(|finding| finding.index),
            recognized_retry: kinds()
                .position(|kind| matches!(kind, WriteRepeated { .. } | OperationRepeated { .. })),
        }
    }
}

fn rejection(log: &Playback, index: usize) -> Option<Rejection> {
    let TraceKind::WriteRefused { .. } = log.at(index).kind else { return None };
    let client = sender_of(log.at(index).request.as_ref()?)?;
    let reads = log
        .slice(index..log.len())
        .filter(|event| matches!(event.kind, TraceKind::ValueRead { .. }));
    let starts_over =
        reads.filter_map(|read| sender_of(read.request.as_ref()?)).any(|reader| reader == client);
    Some(Rejection { index, client, starts_over })
}
