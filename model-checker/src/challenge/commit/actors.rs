//! The code of the app, the coordinators and the participants, with their results.

use protocol::trace::TraceKind;
use protocol::transaction::Decision;
use protocol::transaction::coordinator::Phase;
use protocol::transaction::message::{Answer, Message, Vote};

use super::caption::message_name;
use super::moves::{APP, Kind, Move};
use super::system::Event;
use super::{ACCOUNTS, CommitGame, Handler, NAMES, State, TRANSACTIONS};
use crate::challenge::game::{Game as _, dollars};
use crate::challenge::{Actor, CodeLine};

pub(super) fn describe(game: &CommitGame, moves: &[Move]) -> Vec<Actor> {
    let opening = game.opening();
    let (mut state, mut events) = (opening.after, opening.events);
    for next in moves {
        let transition = game.transition(&state, *next);
        state = transition.after;
        events.extend(transition.events);
    }
    let mut actors = Vec::new();
    if game.budget.retries > 0 || !game.has_one_transaction() {
        actors.push(app(game, &state));
    }
    // With several transfers, the app's lines show each coordinator's decision.
    if game.has_one_transaction() {
        actors.push(coordinator(game, &state, &events));
    }
    let accounts = game.controlled_accounts().iter();
    actors.extend(accounts.map(|account| participant(game, &state, &events, *account)));
    actors
}

fn handler_of(kind: Kind) -> Option<Handler> {
    match kind {
        Kind::Prepare => Some(Handler::Prepare),
        Kind::Vote => Some(Handler::Votes),
        Kind::Commit => Some(Handler::Commit),
        Kind::Abort => Some(Handler::Abort),
        Kind::Ack | Kind::Inquire | Kind::Status => None,
    }
}

fn retry_line(game: &CommitGame) -> String {
    let condition = if game.retries_only_aborts { "if aborted" } else { "at any time" };
    format!("{condition}: send t1 again")
}

fn app(game: &CommitGame, state: &State) -> Actor {
    let transfer = |(txn, amount): (usize, &i64)| {
        let (payer, payee) = if *amount < 0 { (NAMES[1], NAMES[0]) } else { (NAMES[0], NAMES[1]) };
        let comment = match state.coordinator(txn).phase.decision() {
            Some(Decision::Commit) => "committed",
            Some(Decision::Abort) => "aborted",
            None => "voting",
        };
        CodeLine {
            text: format!("{}: {payer} pays {payee} {}", TRANSACTIONS[txn], dollars(amount.abs())),
            comment: Some(comment.to_owned()),
            is_current: false,
        }
    };
    let mut code: Vec<CodeLine> = game.amounts.iter().enumerate().map(transfer).collect();
    if game.budget.retries > 0 {
        let is_current = state.remaining.retries > 0;
        let comment = (!is_current).then(|| "sent".to_owned());
        code.push(CodeLine { text: retry_line(game), comment, is_current });
    }
    Actor { id: APP.to_owned(), name: APP.to_owned(), code, is_typescript: false }
}

fn coordinator(game: &CommitGame, state: &State, events: &[Event]) -> Actor {
    let record = state.coordinator(0);
    let current = match record.phase {
        _ if state.is_down => None,
        Phase::Commit | Phase::Abort => Some(Handler::Acks),
        Phase::DoneCommit | Phase::DoneAbort => None,
        _ => Some(Handler::Votes),
    };
    let n_votes = events.iter().rev().find_map(|event| match event {
        Event::Logged(_, TraceKind::VoteReceived { n_votes, .. }) => Some(*n_votes),
        Event::Logged(_, TraceKind::PreparingRecorded { .. }) => Some(0),
        _ => None,
    });
    let decision = record.phase.decision();
    let comment = |handler| match handler {
        Handler::Prepare if game.has_epochs() => Some(format!("epoch {}", record.fence)),
        Handler::Votes => n_votes.map(|n_votes| format!("{n_votes} of 2")),
        Handler::Timeout if state.remaining.vote_timeouts == 0 => Some("timed out".to_owned()),
        Handler::Decision => decision.map(message_name),
        Handler::Acks if state.old_ack(0).is_some() => {
            Some(format!("{} of 2, 1 old", record.acked.len()))
        }
        Handler::Acks => decision.map(|_| format!("{} of 2", record.acked.len())),
        _ => None,
    };
    Actor {
        id: TRANSACTIONS[0].to_owned(),
        name: "Coordinator".to_owned(),
        code: code(&game.coordinator_code, current, comment),
        is_typescript: false,
    }
}

fn participant(game: &CommitGame, state: &State, events: &[Event], account: usize) -> Actor {
    // Any pending message can arrive next. The marker goes to the handler of the first one.
    let mut routes = state.in_flight().map(|message| message.route);
    let next = routes.find(|route| route.account == account && route.kind.is_from_coordinator());
    let current = next.filter(|_| !state.is_down).and_then(|route| handler_of(route.kind));
    let comment = |handler| {
        if handler == Handler::Epoch {
            return Some(format!("stored {}", state.stored_epoch(account)?));
        }
        let mut results = events.iter().rev().filter_map(|event| result(event, account));
        results.find(|(other, _)| *other == handler).map(|(_, result)| result.to_owned())
    };
    Actor {
        id: ACCOUNTS[account].to_owned(),
        name: NAMES[account].to_owned(),
        code: code(&game.participant_code, current, comment),
        is_typescript: false,
    }
}

/// The handler that this participant ran in `event`, and its result.
fn result(event: &Event, participant: usize) -> Option<(Handler, &'static str)> {
    match event {
        Event::Sent(route, message) if route.account == participant => match message {
            Message::Vote { vote: Vote::Yes, .. } => Some((Handler::Prepare, "yes")),
            Message::Vote { .. } => Some((Handler::Prepare, "no")),
            Message::Ack { decision, answer, .. } => {
                let is_commit = *decision == Decision::Commit;
                let result = match answer {
                    Answer::Applied | Answer::Already => "done",
                    Answer::Unknown => "unknown",
                    Answer::Aborted | Answer::Committed => "too late",
                    Answer::Stale => "stale",
                };
                Some((if is_commit { Handler::Commit } else { Handler::Abort }, result))
            }
            _ => None,
        },
        Event::Inquired(account) if *account == participant => Some((Handler::Timeout, "asked")),
        Event::DecidedAlone { account, decision, .. } if *account == participant => {
            let is_commit = *decision == Decision::Commit;
            Some((Handler::Timeout, if is_commit { "committed" } else { "aborted" }))
        }
        _ => None,
    }
}

fn code(
    lines: &[(Handler, &str)],
    current: Option<Handler>,
    comment: impl Fn(Handler) -> Option<String>,
) -> Vec<CodeLine> {
    let line = |(handler, text): &(Handler, &str)| CodeLine {
        text: (*text).to_owned(),
        comment: comment(*handler),
        is_current: current == Some(*handler),
    };
    lines.iter().map(line).collect()
}
