//! Workshop plans: the course material that they refer to, and their file format.

pub mod stops;
pub mod plan_file;
