//! Compiles a model, which is one TypeScript file, and interprets its functions.
//!
//! ```
//! use function::{NoHost, Process, Stop, Value};
//!
//! let model = function::compile(include_str!("../models/bill.ts")).expect("a valid model");
//! let mut client = Process::start(&model.program, model.clients[0].function);
//! let Stop::Request(request) = client.run(&model.program, &mut NoHost)? else { unreachable!() };
//! assert_eq!((request.call.name, &request.arguments[..]), ("acquire", &[Value::Number(30_000)][..]));
//! client.resume(Ok(Value::Number(1)));
//! # Ok::<(), function::Error>(())
//! ```
//!
//! A search has to copy and compare the state of a client in the middle of its function, which no
//! JavaScript engine allows. So a subset of TypeScript is compiled to a few instructions, and a
//! [`Process`] is plain data. Nothing is passed to `eval`, and the crate does no I/O.
//!
//! Read it in this order:
//!
//! 1. [`Model`], which is what a file declares, and [`Value`].
//! 2. [`calls`], the one table of the requests that a function can make.
//! 3. [`Process::run`], which runs a function up to its next request.
//! 4. [`compile()`], whose submodules go from the file's top level down to its expressions.
//! 5. [`Lookahead`], which finds the moments at which the clock changes what a function does.
//! 6. [`Provenance`], which finds the responses that a request or a branch depends on.
//!
//! Invariant: whatever compiles and runs means what it means in Node. Anything else is an [`Error`]
//! that `catch` cannot see, and is never approximated. Types are skipped, and left to `tsc`.
#![deny(missing_docs)]
#![forbid(unsafe_code)]

pub mod calls;
#[cfg(feature = "compiler")]
mod compile;
mod connection;
mod error;
mod formula;
mod lookahead;
mod model;
pub mod opaque;
mod operators;
mod process;
mod program;
mod provenance;
#[cfg(test)]
mod tests;
mod typings;
mod value;

#[cfg(feature = "compiler")]
pub use compile::{SOURCE_BYTES_MAX, SqlParser, compile, compile_with};
pub use connection::Connection;
pub use error::{Error, Span};
pub use lookahead::Lookahead;
pub use model::{Client, Fault, Model, Object, Rule, START_MS, Sql};
pub use process::{Host, NoHost, Passage, Process, Request, Stop};
pub use program::{Exit, ExitKind, FunctionId, Program, Site, SiteKind};
pub use provenance::{Input, Provenance, Reliance, Skip};
pub use typings::typings;
pub use value::{Thrown, Value};
