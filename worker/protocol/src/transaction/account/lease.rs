//! Fencing at the participant: each account keeps a high-water mark per lease.
//!
//! Invariant: once a grant has claimed the account or sent it a PREPARE, older grants get a no
//! vote. Transactions that are already prepared stay prepared until their coordinator decides.

use super::{
    Account, AccountRecord, AccountReply, DecidedBy, Grant, Name, NoVoteReason, Output, SCOPES_MAX,
    TraceKind, decided,
};
use crate::fence::Claim;
use crate::ids::{FencingToken, Label};
use crate::trace::Verb;

/// Why a grant was rejected.
enum Rejection {
    /// The token is below this high-water mark.
    Fenced(u64),
    /// The high-water mark was lost.
    StorageLost,
    Full,
}

impl Account {
    /// Checks a PREPARE's fencing token. Returns the reason to vote no, if any.
    pub(super) fn check_grant(
        &mut self,
        grant: Grant,
    ) -> Option<(NoVoteReason, Option<DecidedBy>)> {
        if !self.rules.fence_leases {
            return None;
        }
        let Grant { lease, token } = grant;
        Some(match self.admit(&lease, token, None).err()? {
            Rejection::Fenced(_) => (NoVoteReason::Fenced, decided!("fence_leases")),
            Rejection::StorageLost => (NoVoteReason::StorageLost, decided!("notice_lost_storage")),
            Rejection::Full => (NoVoteReason::Full, decided!("fence_leases")),
        })
    }

    /// Fences off older grants. A holder must claim before it reads the account, or a stale holder
    /// could still start a transfer after that read (FC-31).
    pub(super) fn claim(&mut self, claim: &Claim, out: &mut Output) -> AccountReply {
        let Claim { lease, token, after_loss } = claim;
        let (name, token) = (Label::from(lease), *token);
        let after_loss = after_loss.map(crate::ids::Count::get);
        match self.admit(lease, token, after_loss) {
            Ok(()) => {
                let kind = TraceKind::Claimed { lease: name, token, is_unknown: false };
                out.events.push((kind, decided!("fence_leases")));
                AccountReply::Claimed { token }
            }
            Err(Rejection::Fenced(mark)) => {
                let high_water_mark = FencingToken::try_from(mark).unwrap_or(token);
                let kind =
                    TraceKind::ClaimRefused { lease: name, presented: token, high_water_mark };
                out.events.push((kind, decided!("fence_leases")));
                AccountReply::Fenced { presented: token, high_water_mark }
            }
            Err(Rejection::StorageLost) => {
                let n_losses = self.record.n_losses;
                let (operation, lease) = (Verb::Claim, Some(name));
                let kind = TraceKind::LossNoticed { n_losses, operation, lease };
                out.events.push((kind, decided!("notice_lost_storage")));
                AccountReply::StorageLost { n_losses }
            }
            Err(Rejection::Full) => AccountReply::Full { leases_max: SCOPES_MAX as u64 },
        }
    }

    /// Compares the token with the lease's high-water mark, and raises the mark if it passes.
    fn admit(
        &mut self,
        lease: &Name,
        token: FencingToken,
        after_loss: Option<u64>,
    ) -> Result<(), Rejection> {
        let AccountRecord { marks, n_losses, .. } = &mut self.record;
        match marks.get(lease) {
            Some(mark) if token.get() < *mark => return Err(Rejection::Fenced(*mark)),
            Some(_) => {}
            None if *n_losses > 0 && after_loss != Some(*n_losses) => {
                return Err(Rejection::StorageLost);
            }
            None if marks.len() >= SCOPES_MAX => return Err(Rejection::Full),
            None => {}
        }
        marks.insert(lease.clone(), token.get());
        Ok(())
    }
}
