//! The script language, and the runner that plays a script. It knows nothing about the course.
//!
//! ```text
//! variant strict "The paper's fence"
//! clients A B
//! lease orders
//! resource ledger
//! rules ledger repaired guard=strict
//!
//! step stale "A wakes and writes"
//!   predict stale-write
//!   resume A
//!   A write ledger balance=A.balance+20
//!     -> fenced presented=1 high_water_mark=2
//!   expect all invariants hold
//! ```
//!
//! Each line holds one command, and `#` starts a comment. A line that begins with `[variant]`
//! applies only to that variant. The same script runs in the simulator, in the browser and against
//! a deployment.
//!
//! Read it in this order:
//!
//! 1. [`Script`] and [`Command`], which [`parse()`] returns.
//! 2. [`runner`], which performs the commands and checks the assertions.
//! 3. [`client`], which builds one client's requests and tracks what it believes.
//! 4. [`driver`], the runner's only route to a clock and a lab. [`sim_driver`] implements it in memory.
//! 5. [`job`], which runs a client's function, and [`search`], which tries every order of its steps.
//!
//! Invariant: outcomes are hard-coded only in assertions. Everything else comes from the objects.
#![deny(missing_docs)]
#![forbid(unsafe_code)]

pub mod client;
pub mod compiler;
pub mod driver;
pub mod job;
pub mod runner;
pub mod search;
pub mod sim_driver;

mod answer;
mod language;

pub use answer::answer;
pub use language::*;
