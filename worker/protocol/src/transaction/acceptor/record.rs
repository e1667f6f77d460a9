//! An acceptor's durable state: promised ballots and accepted votes.

use serde::{Deserialize, Serialize};

use crate::ids::Name;
use crate::sorted::SortedMap;
use crate::table::{
    Cell,
    ColumnType::{Integer, Text},
    Rows, TableSchema, Tabled,
};
use crate::transaction::message::{Accepted, NoVoteReason, Vote};

/// An acceptor's state for one transaction.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct AcceptorState {
    /// The highest ballot promised; 0 if only the participants' own votes have arrived.
    pub ballot: u64,
    /// The vote of each account.
    pub votes: SortedMap<Name, Accepted>,
}

/// The durable state, which survives a crash.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct AcceptorRecord {
    /// The state of each transaction, by name.
    pub transactions: SortedMap<Name, AcceptorState>,
    /// Whether the acceptor lost its storage, including its promises.
    #[serde(default, skip_serializing_if = "core::ops::Not::not")]
    pub is_lost: bool,
}

impl Tabled for AcceptorRecord {
    const SCHEMA: &'static [TableSchema] = &[
        TableSchema { name: "ballots", columns: &[("txn", Text), ("promised", Integer)] },
        TableSchema {
            name: "votes",
            columns: &[("leg", Text), ("vote", Text), ("ballot", Integer)],
        },
        TableSchema { name: "losses", columns: &[("n_losses", Integer)] },
    ];

    fn to_rows(&self) -> Vec<Rows> {
        let ballots = self.transactions.iter();
        let ballots = ballots.map(|(txn, state)| vec![txn.as_str().into(), state.ballot.into()]);
        let votes = self.transactions.iter().flat_map(|(txn, state)| {
            state.votes.iter().map(move |(account, accepted)| {
                let vote_text = match accepted.vote {
                    Vote::Yes => "yes",
                    Vote::No(reason) => reason.as_str(),
                };
                // Names cannot contain a slash, so this key is unambiguous.
                let leg = format!("{txn}/{account}");
                vec![leg.as_str().into(), vote_text.into(), accepted.ballot.into()]
            })
        });
        let losses = self.is_lost.then(|| vec![1_u64.into()]);
        vec![ballots.collect(), votes.collect(), losses.into_iter().collect()]
    }

    fn from_rows(tables: &[Rows]) -> Option<Self> {
        let [ballots, votes, losses] = tables else { return None };
        let parse_state = |row: &Vec<Cell>| {
            let txn = Name::try_from(row.first()?.as_text()?).ok()?;
            Some((txn, AcceptorState { ballot: row[1].as_u64(), votes: SortedMap::new() }))
        };
        let mut transactions: SortedMap<Name, AcceptorState> =
            ballots.iter().filter_map(parse_state).collect();
        for row in votes {
            let Some((txn, account, accepted)) = parse_vote(row) else { continue };
            if let Some(state) = transactions.get_mut(&txn) {
                state.votes.insert(account, accepted);
            }
        }
        Some(Self { transactions, is_lost: !losses.is_empty() })
    }
}

fn parse_vote(row: &[Cell]) -> Option<(Name, Name, Accepted)> {
    let [leg, vote_text, ballot] = row else { return None };
    let (txn, account) = leg.as_text()?.split_once('/')?;
    let vote = match vote_text.as_text()? {
        "yes" => Vote::Yes,
        reason => Vote::No(reason.parse::<NoVoteReason>().ok()?),
    };
    let accepted = Accepted { ballot: ballot.as_u64(), vote };
    Some((Name::try_from(txn).ok()?, Name::try_from(account).ok()?, accepted))
}
