//! Checks the challenges against the model checker, the simulator and their own text.

mod attempts;
mod links;
mod misses;
mod random;
mod support;
mod tells;
mod text;
mod verdicts;
