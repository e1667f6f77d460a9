//! Runs two fallible steps at the same time.

use std::panic::resume_unwind;
use std::thread;

use anyhow::Result;

pub(crate) fn in_parallel<A: Send, B>(
    first: impl FnOnce() -> Result<A> + Send,
    second: impl FnOnce() -> Result<B>,
) -> Result<(A, B)> {
    thread::scope(|scope| {
        let (first, second) = (scope.spawn(first), second());
        Ok((first.join().unwrap_or_else(|panic| resume_unwind(panic))?, second?))
    })
}
