//! Challenges: the learner chooses a schedule that breaks a protocol, then chooses a fix.
//!
//! A challenge is a small model with a goal. It steps the Worker's own state machines, and the
//! [`Explorer`](crate::Explorer) finds its hints and the verdicts on its fixes. The text and the lease
//! challenges' TypeScript are in `lessons/challenges`.
//!
//! ```
//! use model_checker::challenge::Attempt;
//!
//! let win = Attempt::new("lose-an-update", None, &[])?.advice().win.expect("a win exists");
//! let view = Attempt::new("lose-an-update", None, &win)?.view();
//! assert!(view.is_won);
//! assert!(view.replay.script.contains("expect ledger.balance=95"));
//! # Ok::<(), model_checker::challenge::Error>(())
//! ```
//!
//! Links store slugs, fix IDs and move IDs, so these never change.

mod attempt;
mod commit;
mod error;
mod game;
mod lease;
mod play;
mod request;
mod solver;
mod view;

pub use attempt::{Attempt, fixes, verdict};
pub use error::Error;
pub use request::{Request, Response, respond};
pub use view::{Actor, Advice, Choice, CodeLine, FixVerdict, Miss, MoveKind, View};

/// The challenges, in order: five on leases and fencing, then five on two-phase commit.
pub const SLUGS: [&str; 10] = [
    "lose-an-update",
    "get-past-the-fence",
    "renew-your-way-in",
    "reuse-a-token",
    "charge-twice",
    "freeze-the-money",
    "overdraw-alice",
    "strand-a-reservation",
    "decide-twice",
    "print-money",
];

/// The maximum number of moves in an attempt.
pub const MOVES_MAX: usize = 60;
