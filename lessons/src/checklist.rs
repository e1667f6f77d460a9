//! The four questions to ask about any lock, in the last lesson's takeaways.

/// A question for a design review, in plain text.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Item {
    /// The question.
    pub question: &'static str,
    /// What to do about the answer.
    pub advice: &'static str,
}

/// The questions, in the order in which to ask them.
pub const ITEMS: &[Item] = &[
    Item {
        question: "What breaks if two nodes run at once?",
        advice: "If only work is wasted, the lock needs only a suitable TTL.",
    },
    Item {
        question: "Can the store do the job alone?",
        advice: "One statement, a unique key or a version check often replaces the lock.",
    },
    Item {
        question: "What rejects a holder that pauses past its TTL?",
        advice: "Only the system that receives the effect can. A plain Redis lock has \
                 no fencing token, and an email can't be fenced.",
    },
    Item {
        question: "What happens on a retry?",
        advice: "The next holder can repeat finished work, so use an idempotency key.",
    },
];
