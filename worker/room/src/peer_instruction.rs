//! Suggests the presenter's next step after a poll.

/// The next step after a poll, following the peer instruction method.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Advice {
    /// Too few attendees are right to teach the others.
    ExplainAgain,
    /// Attendees discuss with their neighbors, then vote again.
    TalkAndVoteAgain,
    /// Most attendees are right.
    GoOn,
}

/// Chooses the next step from the share of correct votes; `None` if there are no votes.
pub fn advice(n_right: u32, n_voted: u32) -> Option<Advice> {
    let share = f64::from(n_right) / f64::from(n_voted);
    match share {
        _ if n_voted == 0 => None,
        share if share < 1.0 / 3.0 => Some(Advice::ExplainAgain),
        share if share <= 0.7 => Some(Advice::TalkAndVoteAgain),
        _ => Some(Advice::GoOn),
    }
}
