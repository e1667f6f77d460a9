//! Suggests the presenter's next step after a poll.

/// What to do with a vote, by the rule of peer instruction.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Advice {
    /// Too few are right to teach the others.
    ExplainAgain,
    /// Neighbours talk, and the room votes again.
    TalkAndVoteAgain,
    /// Most know it.
    GoOn,
}

/// What to do when so many of those who voted are right.
pub fn advice(n_right: u32, n_voted: u32) -> Option<Advice> {
    let share = f64::from(n_right) / f64::from(n_voted);
    match share {
        _ if n_voted == 0 => None,
        share if share < 1.0 / 3.0 => Some(Advice::ExplainAgain),
        share if share <= 0.7 => Some(Advice::TalkAndVoteAgain),
        _ => Some(Advice::GoOn),
    }
}
