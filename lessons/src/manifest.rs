//! The order of the course: the lessons' numbers, the one-hour path and the tracks.
//!
//! Each slug names a folder in `lessons/course`. Invariant: every lesson is in exactly one of the
//! path, a track and the appendix.

use crate::catalog::path::Stop;
use crate::catalog::track::Track;

/// A lesson's position here is its number in plans and the CLI, so add new lessons at the end.
pub const NUMBERED: &[&str] = &[
    "what-is-a-durable-object",
    "the-lease",
    "the-paused-holder",
    "the-fence",
    "the-fencepost",
    "before-the-first-write",
    "renewal-is-not-acquisition",
    "somebody-elses-store",
    "lost-replies",
    "one-name-one-writer",
    "half-a-step",
    "a-file-in-a-bucket",
    "redlock",
    "two-leaders",
    "the-clock-jumps",
    "partition",
    "one-hot-key",
    "the-bootstrap-cycle",
    "two-accounts-one-decision",
    "the-coordinator-dies",
    "the-decision-you-make-twice",
    "nobody-set-the-alarm",
    "overdraft-by-two-honest-votes",
    "blast-radius",
    "where-consensus-is-the-answer",
    "a-transfer-under-a-lease",
    "do-you-need-a-lock",
    "charge-a-card-once",
];

/// The lessons that have no number.
pub const UNNUMBERED: &[&str] = &["the-fence-of-a-coordinator"];

/// The one-hour path.
pub const PATH: &[Stop] = &[
    Stop::Lesson("the-paused-holder"),
    Stop::Lesson("before-the-first-write"),
    Stop::Challenge("renew-your-way-in"),
    Stop::Lesson("lost-replies"),
    Stop::Lesson("charge-a-card-once"),
    Stop::Lesson("two-accounts-one-decision"),
    Stop::Lesson("the-coordinator-dies"),
    Stop::Lesson("do-you-need-a-lock"),
];

/// The tracks, in the order in which they are offered.
pub const TRACKS: &[Track] = &[
    Track {
        id: "durable-objects",
        name: "Durable Objects",
        question: "Can a Durable Object replace my lock?",
        answer: "Yes, for data in its own storage, with no external call between the read and the write. The price is one thread for each name.",
        lessons: &["what-is-a-durable-object", "half-a-step", "one-name-one-writer", "one-hot-key"],
    },
    Track {
        id: "outages",
        name: "Outages",
        question: "When one part fails, what goes down with it?",
        answer: "Everything that shares its node or waits for it, which can include your repair tool. You can cut that dependency, split it up or replicate it.",
        lessons: &[
            "the-bootstrap-cycle",
            "partition",
            "blast-radius",
            "where-consensus-is-the-answer",
        ],
    },
    Track {
        id: "your-lock",
        name: "Your lock",
        question: "Is the lock that I run in production safe?",
        answer: "Not by itself. Each of these locks let an old holder keep working, so the store has to reject that holder's write. A holder that has missed a turn must also read again.",
        lessons: &["redlock", "two-leaders", "the-clock-jumps", "renewal-is-not-acquisition"],
    },
    Track {
        id: "your-store",
        name: "Your store",
        question: "Can my database or bucket stop a stale write?",
        answer: "Yes, if each holder claims before reading, the check is atomic with the write and covers all of the lease's data, and your code stops when it fails.",
        lessons: &["the-fence", "somebody-elses-store", "a-file-in-a-bucket"],
    },
    Track {
        id: "debugging-2pc",
        name: "Debugging 2PC",
        question: "I use two-phase commit, so why is the balance wrong?",
        answer: "Two-phase commit only makes one transfer atomic. You still have to reserve the money, decide once, arrange recovery and keep a payment's ID until it aborts.",
        lessons: &[
            "overdraft-by-two-honest-votes",
            "the-decision-you-make-twice",
            "nobody-set-the-alarm",
            "a-transfer-under-a-lease",
        ],
    },
];

/// The tracks that continue the two papers' theses, to which the path's ending leads: a name can
/// replace a lock, and a coordinator per transaction contains a crash.
pub const THESES: [&Track; 2] = [&TRACKS[0], &TRACKS[1]];

/// Details of the two papers. It is listed like a track, but [`suggest`](crate::catalog::track::suggest) leaves it out.
pub const APPENDIX: Track = Track {
    id: "appendix",
    name: "Appendix",
    question: "Do the papers' details hold up?",
    answer: "Often only under conditions that their code leaves out.",
    lessons: &["the-lease", "the-fencepost", "the-fence-of-a-coordinator"],
};

/// Every lesson's slug, in course order.
pub fn slugs() -> impl Iterator<Item = &'static str> {
    NUMBERED.iter().chain(UNNUMBERED).copied()
}

/// A lesson's number, or 0 if it has none.
pub fn number(slug: &str) -> u32 {
    (0..).zip(NUMBERED).find(|(_, other)| **other == slug).map_or(0, |(number, _)| number)
}
