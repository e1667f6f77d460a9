//! Checks the course: its scripts, its text and the files that it publishes.

mod answers;
mod cases;
mod former_steps;
mod held_time;
mod path_terms;
mod fencing_sql;
mod published;
mod released;
mod reviews;
mod script_properties;
mod shortcuts;
mod track_style;
mod tracks;

/// The published course. Loading it plays every lesson, so the tests share one.
#[cfg(feature = "publish")]
static COURSE: std::sync::LazyLock<lessons::publish::Course> =
    std::sync::LazyLock::new(|| lessons::publish::Course::load().unwrap());
