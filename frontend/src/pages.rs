//! One module per route.

pub(crate) mod model_checker;
pub(crate) mod challenge;
pub(crate) mod embed;
pub(crate) mod labs;
pub(crate) mod lesson;
pub(crate) mod not_found;
pub(crate) mod progress;
pub(crate) mod room;
pub(crate) mod schedule;
pub(crate) mod sandbox;
