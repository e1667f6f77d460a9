//! Tracks Kubernetes leader elections, to detect a former leader that is still writing.

use std::collections::BTreeMap;

use super::is_sender;
use crate::ids::{FencingToken, Label};

/// For each Lease's qualified name: its leaders, by the version at which their term began.
#[derive(Clone, Debug, Default)]
pub(super) struct Elections(BTreeMap<String, BTreeMap<u64, String>>);

/// A former leader and the latest one.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct Takeover {
    pub(super) former: String,
    pub(super) leader: String,
    pub(super) since: u64,
}

impl Elections {
    pub(super) fn record(&mut self, lease: &str, holder: &str, since: u64) {
        self.0.entry(lease.to_owned()).or_default().insert(since, holder.to_owned());
    }

    /// The takeover that deposed the sender of a write, if there was one.
    pub(super) fn takeover(
        &self,
        lease: &Label,
        sender: &Label,
        token: FencingToken,
    ) -> Option<Takeover> {
        // A write names no namespace, and a shortened sender can match several identities. Choose
        // the matching term that began most recently before the token was issued.
        let (_, former, terms) = self
            .0
            .iter()
            .filter(|(name, _)| name.rsplit('/').next() == Some(lease.as_str()))
            .flat_map(|(_, terms)| terms.iter().map(move |(since, holder)| (*since, holder, terms)))
            .filter(|(_, holder, _)| is_sender(sender, holder))
            .max_by_key(|(since, ..)| (*since <= token.get(), *since))?;
        let (since, leader) = terms.last_key_value()?;
        (leader != former).then(|| Takeover {
            former: former.clone(),
            leader: leader.clone(),
            since: *since,
        })
    }
}
