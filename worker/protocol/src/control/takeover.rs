//! The requests that a fault's [`FollowUp`] sends. The Worker and the simulator both send exactly
//! these, one at a time, before the client gets its response.

use super::FollowUp;
use crate::fence::Claim;
use crate::ids::{FencingToken, Label, Name, NodeId, ObjectKind};
use crate::lease::{Acquire, ForceRelease, Release};
use crate::object::Request;

/// The TTL of the other holder's grant, in ms. It matters only if the release fails.
const TTL_MS: u64 = 10_000;

/// A follow-up in progress.
#[derive(Clone, Debug)]
pub struct Takeover {
    then: FollowUp,
    resource: NodeId,
    lease: Name,
    next: Step,
}

#[derive(Clone, Copy, Debug)]
enum Step {
    Revoke(FencingToken),
    Acquire,
    Claim,
    Release(FencingToken),
    Done,
}

impl Takeover {
    /// The client that sends the requests.
    pub const CLIENT: &str = "another";

    /// Starts the follow-up to `request`, which was sent to `resource`. Returns `None` if the
    /// request presents no grant to revoke.
    pub fn new(then: FollowUp, resource: &NodeId, request: &Request) -> Option<Self> {
        let (lease, token) = request.presented_grant()?;
        let (resource, lease) = (resource.clone(), lease.clone());
        Some(Self { then, resource, lease, next: Step::Revoke(token) })
    }

    /// Returns the next request and its destination, or `None` at the end. `granted` is the
    /// fencing token that the previous request was granted, if any.
    pub fn next_request(&mut self, granted: Option<FencingToken>) -> Option<(NodeId, Request)> {
        let authority = NodeId::Object(ObjectKind::Lease, self.lease.clone());
        match std::mem::replace(&mut self.next, Step::Done) {
            Step::Revoke(token) => {
                if self.then == FollowUp::AnotherHolder {
                    self.next = Step::Acquire;
                }
                let reason = "injected fault: another client takes over".to_owned();
                Some((authority, Request::ForceRelease(ForceRelease { token, reason })))
            }
            Step::Acquire => {
                self.next = Step::Claim;
                let acquire = Acquire {
                    holder: Label::try_from(Self::CLIENT).expect("the constant is a valid label"),
                    nonce: None,
                    ttl_ms: TTL_MS.try_into().expect("the constant is a valid TTL"),
                    request_id: None,
                    wait_ms: None,
                    not_after_ms: None,
                    lock_delay_ms: None,
                };
                Some((authority, Request::Acquire(acquire)))
            }
            Step::Claim => {
                let token = granted?;
                self.next = Step::Release(token);
                let claim = Claim { lease: self.lease.clone(), token, after_loss: None };
                Some((self.resource.clone(), Request::Claim(claim)))
            }
            Step::Release(token) => Some((authority, Request::Release(Release { token }))),
            Step::Done => None,
        }
    }
}
