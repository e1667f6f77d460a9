//! Code that only tests compile: their logs, and the checks that span the whole course.

#[cfg(test)]
pub(crate) mod fidelity;
#[cfg(test)]
pub(crate) mod golden;
#[cfg(test)]
pub(crate) mod stalls;
pub mod test_logs;
