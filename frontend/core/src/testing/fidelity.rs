//! Checks that the course's runs establish what they show: a fault causes the outcome that is blamed
//! on it, a comparison is fair, a client runs the code on screen, and a label shows only values from
//! the log.

mod causes;
mod comparisons;
mod continuity;
mod exemptions;
mod experiments;
mod labels;
mod listings;
pub(crate) mod plays;
mod recorder;
mod repairs;
pub(crate) mod run;
mod talks;
