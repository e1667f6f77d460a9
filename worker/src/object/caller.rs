//! Who calls, for a program that keeps no log of its own, and what a fault does to its calls.
//!
//! Whoever shows a grant is its holder. The lease knows that, and is asked once for each grant and
//! only for the log's sake: the answer does not depend on it.

use std::time::Duration;

use protocol::apiserver::{self, ApiserverRecord, Lease, PutLease};
use protocol::control::Then;
use protocol::fence::{Claim, Read, Write};
use protocol::host::Envelope;
use protocol::ids::{FencingToken, Label, Name, ObjectKind};
use protocol::lease::{ForceRelease, LeaseRecord, Release};
use protocol::object::{Addressed, Request};
use protocol::shard::Apply;
use protocol::trace::ObjectRecord;
use protocol::transaction::coordinator::Run;
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};
use worker::Delay;

use super::Shell;
use crate::answer::Answer;
use crate::bindings::{binding, object_name};
use crate::calls::{Heard, ask, call};
use crate::clock::now_ms;
use crate::incoming::Incoming;
use crate::problem::Problem;

/// A program whose name nobody can know.
const ANYBODY: &str = "program";
/// The name of a request starts with its sender's, and is a label like any other.
const SENDER_LENGTH_MAX: usize = 32;

/// What a lease knows of one of its grants.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
pub(super) struct GrantKnown {
    /// Who had it, if that is still known.
    holder: Option<Label>,
    /// Whether there ever was one.
    is_known: bool,
}

/// The grant that a request shows.
fn grant(request: &Request) -> Option<(&Name, FencingToken)> {
    match request {
        Request::Claim(Claim { lease, token, .. })
        | Request::ClaimAccount(Claim { lease, token, .. })
        | Request::Write(Write { lease, token, .. })
        | Request::Read(Read { lease: Some(lease), token: Some(token), .. })
        | Request::Run(Run { lease: Some(lease), token: Some(token), .. }) => Some((lease, *token)),
        _ => None,
    }
}

impl<M: Addressed + 'static> Shell<M> {
    /// Gives a call without a trace a name of its own, which begins with its caller's.
    pub(super) async fn name_caller(
        &self,
        lab: &str,
        request: &Request,
        envelope: &mut Envelope,
    ) -> Result<(), Problem> {
        let is_traced = self.with_stored(|stored| Ok(stored.host.record().tracing))?;
        if !is_traced {
            return Ok(());
        }
        self.check_grant(lab, request, envelope).await?;
        let own = self.with_stored(|stored| Ok(M::traced(stored.host.machine().record())))?;
        let named = match request {
            Request::Release(Release { token })
            | Request::ForceRelease(ForceRelease { token, .. }) => {
                lease_record(&own).and_then(|record| known_of(record, *token).holder)
            }
            Request::Apply(Apply { client, .. }) => client.clone(),
            // Whoever gives its lease back leaves the place of its name empty.
            Request::PutLease(PutLease { namespace, name, version, .. }) => {
                let record = apiserver_record(&own);
                let lease = record.and_then(|record| record.lease(namespace, name));
                let lease =
                    lease.filter(|lease| version.is_some_and(|one| one.get() == lease.version));
                lease.and_then(Lease::holder).and_then(Label::short_for)
            }
            _ => None,
        };
        let from = envelope.from.take().or(named);
        let from = from.unwrap_or_else(|| Label::try_from(ANYBODY).expect("a label"));
        let sender: String = from.as_str().chars().take(SENDER_LENGTH_MAX).collect();
        let n_events = self.with_stored(|stored| Ok(stored.host.record().local_seq))?;
        let id = format!("{sender}.{}.{n_events}", now_ms());
        envelope.request = id.as_str().try_into().ok();
        envelope.from = Some(from);
        envelope.is_silent = true;
        Ok(())
    }

    /// Finds out whether there ever was the grant that a request shows, and whose it is.
    pub(super) async fn check_grant(
        &self,
        lab: &str,
        request: &Request,
        envelope: &mut Envelope,
    ) -> Result<(), Problem> {
        if let Some((lease, token)) = grant(request) {
            let known = self.ask_lease(lab, lease, token).await?;
            envelope.has_unknown_grant = !known.is_known;
            envelope.from = envelope.from.take().or(known.holder);
        }
        Ok(())
    }

    async fn ask_lease(
        &self,
        lab: &str,
        lease: &Name,
        token: FencingToken,
    ) -> Result<GrantKnown, Problem> {
        let key = (lease.clone(), token);
        if let Some(known) = self.grants.borrow().get(&key) {
            return Ok(known.clone());
        }
        let path = format!("grant/{token}");
        let mut known = self.ask_about(lab, (ObjectKind::Lease, lease.as_str()), &path).await?;
        if !known.is_known {
            // The token may be a version of a lease that candidates take by themselves.
            let path = format!("{path}/{lease}");
            known = self.ask_about(lab, (ObjectKind::Apiserver, apiserver::NAME), &path).await?;
        }
        if known.holder.is_some() {
            self.grants.borrow_mut().insert(key, known.clone());
        }
        Ok(known)
    }

    /// What an object says of a grant. One that is down cannot say, and that says nothing about it.
    async fn ask_about(
        &self,
        lab: &str,
        (kind, name): (ObjectKind, &str),
        path: &str,
    ) -> Result<GrantKnown, Problem> {
        let object = object_name(lab, kind, name);
        Ok(match call(&self.env, binding(kind), &object, path, "").await {
            Heard::Answer { status: 200, text } => serde_json::from_str(&text)?,
            _ => GrantKnown { holder: None, is_known: true },
        })
    }

    /// What this object knows of a grant of its own, or of one of its leases. Asking does not make it.
    pub(super) fn tell_grant(&self, token: &str) -> Result<Answer, Problem> {
        let (token, lease) = token.split_once('/').unwrap_or((token, ""));
        let token = token.parse::<u64>().ok();
        let token = token.and_then(|token| FencingToken::try_from(token).ok());
        let mut known = GrantKnown::default();
        if let (Some(token), true) = (token, self.restore()?) {
            let own = self.with_stored(|stored| Ok(M::traced(stored.host.machine().record())))?;
            let leader =
                apiserver_record(&own).and_then(|record| record.leader_at(lease, token.get()));
            known = match leader {
                Some(leader) => {
                    GrantKnown { holder: Label::short_for(&leader.holder), is_known: true }
                }
                None => {
                    lease_record(&own).map(|record| known_of(record, token)).unwrap_or_default()
                }
            };
        }
        Ok(Answer::ok(json!(known).to_string()))
    }

    /// A fault holds the call up before it arrives.
    pub(super) async fn hold_up(
        &self,
        envelope: &Envelope,
        operation: &str,
    ) -> Result<(), Problem> {
        let delay_ms = self.with_running(|stored| {
            let now_ms = now_ms();
            let Some((delay_ms, turn)) = stored.host.take_call_delay(now_ms, envelope, operation)
            else {
                return Ok(None);
            };
            self.written(stored, &turn)?;
            Ok(Some(delay_ms))
        })?;
        if let Some(delay_ms) = delay_ms {
            Delay::from(Duration::from_millis(delay_ms)).await;
        }
        Ok(())
    }

    /// A directed case: the lease that a lost call named is taken from its holder, and somebody else
    /// comes before the caller hears anything, if that is asked for.
    pub(super) async fn take_over(&self, request: &Request, then: Then) -> Result<(), Problem> {
        let Some((lease, token)) = grant(request) else { return Ok(()) };
        let (lab, own) = self
            .with_stored(|stored| Ok((stored.lab.clone(), stored.host.node().name().to_owned())))?;
        let act = async |kind: ObjectKind, name: &str, operation: &str, body: Value| {
            let path = format!("/api/labs/{lab}/{}/{name}/{operation}", kind.plural());
            let object = object_name(&lab, kind, name);
            let request = Incoming::post(path, &body.to_string());
            let answer = ask(&self.env, binding(kind), &object, &request).await?;
            Ok::<Value, Problem>(serde_json::from_str(&answer.body)?)
        };
        let reason = "a directed case: somebody else takes over";
        let taken = json!({ "token": token, "reason": reason });
        act(ObjectKind::Lease, lease.as_str(), "force-release", taken).await?;
        if then == Then::AnotherHolder {
            let asked = json!({ "holder": "another", "ttl_ms": 10_000 });
            let granted = act(ObjectKind::Lease, lease.as_str(), "acquire", asked).await?;
            let token = &granted["token"];
            let claim = json!({ "lease": lease, "token": token });
            act(M::KIND, &own, "claim", claim).await?;
            act(ObjectKind::Lease, lease.as_str(), "release", json!({ "token": token })).await?;
        }
        Ok(())
    }
}

fn apiserver_record(record: &ObjectRecord) -> Option<&ApiserverRecord> {
    if let ObjectRecord::Apiserver(record) = record { Some(record) } else { None }
}

fn lease_record(record: &ObjectRecord) -> Option<&LeaseRecord> {
    if let ObjectRecord::Lease(record) = record { Some(record) } else { None }
}

fn known_of(record: &LeaseRecord, token: FencingToken) -> GrantKnown {
    let is_last = token.get() == record.token;
    let current = record.holder.as_ref().filter(|_| is_last);
    let mut replies = record.replies.iter();
    let before = replies.find(|reply| reply.token == Some(token)).map(|reply| &reply.holder);
    GrantKnown {
        holder: current.or(before).map(|holder| holder.name.clone()),
        is_known: (1..=record.token).contains(&token.get()),
    }
}

#[cfg(test)]
mod tests {
    use protocol::lease::Holder;

    use super::*;

    #[test]
    fn a_lease_knows_which_grants_there_were() {
        let holder = Holder { name: "A".try_into().expect("a name"), nonce: None };
        let record = LeaseRecord { holder: Some(holder), token: 3, ..LeaseRecord::default() };
        let ask = |token: u64| known_of(&record, token.try_into().expect("a token"));
        assert_eq!(ask(3).holder.expect("it holds it").as_str(), "A");
        assert!(ask(2).is_known && ask(2).holder.is_none());
        assert!(!ask(4).is_known && !ask(0).is_known);
    }
}
