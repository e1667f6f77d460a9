//! Fencing at the participant: each account keeps a high-water mark per lease.
//!
//! Invariant: once a grant has claimed the account or sent it a PREPARE, older grants get a no
//! vote. Transactions that are already prepared stay prepared until their coordinator decides.

use super::{
    Account, AccountRecord, AccountReply, DecidedBy, Grant, Name, NoReason, Out, SCOPES_MAX,
    TraceKind, decided,
};
use crate::fence::Claim;
use crate::ids::{FencingToken, Label};

/// Why a grant was rejected.
enum Refusal {
    /// The token is below this high-water mark.
    Fenced(u64),
    /// The high-water mark was lost.
    StorageLost,
    Full,
}

impl Account {
    /// Checks a PREPARE's fencing token. Returns the reason to vote no, if any.
    pub(super) fn refuse_grant(&mut self, grant: Grant) -> Option<(NoReason, Option<DecidedBy>)> {
        if !self.rules.fence_leases {
            return None;
        }
        let Grant { lease, token } = grant;
        Some(match self.admit(&lease, token, None).err()? {
            Refusal::Fenced(_) => (NoReason::Fenced, decided!("fence_leases")),
            Refusal::StorageLost => (NoReason::StorageLost, decided!("notice_lost_storage")),
            Refusal::Full => (NoReason::Full, decided!("fence_leases")),
        })
    }

    /// Fences off older grants. A holder must claim before it reads the account, or a stale holder
    /// could still start a transfer after that read (FC-31).
    pub(super) fn claim(&mut self, claim: &Claim, out: &mut Out) -> AccountReply {
        let Claim { lease, token, after_loss } = claim;
        let (name, token) = (Label::from(lease), *token);
        let after_loss = after_loss.map(crate::ids::Count::get);
        match self.admit(lease, token, after_loss) {
            Ok(()) => {
                let kind = TraceKind::Claimed { lease: name, token, is_unknown: false };
                out.happened.push((kind, decided!("fence_leases")));
                AccountReply::Claimed { token }
            }
            Err(Refusal::Fenced(mark)) => {
                let high_water_mark = FencingToken::try_from(mark).unwrap_or(token);
                let kind =
                    TraceKind::ClaimRefused { lease: name, presented: token, high_water_mark };
                out.happened.push((kind, decided!("fence_leases")));
                AccountReply::Fenced { presented: token, high_water_mark }
            }
            Err(Refusal::StorageLost) => {
                let n_losses = self.record.n_losses;
                let (operation, lease) = ("claim".to_owned(), Some(name));
                let kind = TraceKind::LossNoticed { n_losses, operation, lease };
                out.happened.push((kind, decided!("notice_lost_storage")));
                AccountReply::StorageLost { n_losses }
            }
            Err(Refusal::Full) => AccountReply::Full { leases_max: SCOPES_MAX as u64 },
        }
    }

    fn admit(
        &mut self,
        lease: &Name,
        token: FencingToken,
        after_loss: Option<u64>,
    ) -> Result<(), Refusal> {
        let AccountRecord { marks, n_losses, .. } = &mut self.record;
        match marks.get(lease) {
            Some(mark) if token.get() < *mark => return Err(Refusal::Fenced(*mark)),
            Some(_) => {}
            None if *n_losses > 0 && after_loss != Some(*n_losses) => {
                return Err(Refusal::StorageLost);
            }
            None if marks.len() >= SCOPES_MAX => return Err(Refusal::Full),
            None => {}
        }
        marks.insert(lease.clone(), token.get());
        Ok(())
    }
}
