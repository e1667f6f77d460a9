//! Workshop plans: the course material that they refer to, and their file format.

pub mod catalog;
pub mod plan_file;
