//! Lesson content, the script language, and the script runner.
//!
//! A lesson is a Markdown file in `content/` and a script in `scripts/`. The same script serves as
//! the interactive lesson, a golden test in the simulator, and a smoke test for deployments. The
//! [`runner`] executes it, and only the [`driver`] differs.
//!
//! Invariant: outcomes are hard-coded only in assertions. Everything that the learner sees comes
//! from the objects.
//!
//! Start with [`script`] for the language and [`client`] for client-side behavior, then read
//! [`runner`] and [`driver`]. [`answer`](mod@answer) derives the outcomes that quiz answers are
//! checked against. [`lesson`], [`article`], [`experiment`], [`claim`], [`case`] and [`catalogue`]
//! define the data that the front end loads. The `publish` feature generates that data from the
//! Markdown and TOML files.
#![deny(missing_docs)]
#![forbid(unsafe_code)]

pub mod script;
pub mod driver;
pub mod client;
pub mod runner;
pub mod answer;
mod fact;
pub mod sim_driver;
pub mod lesson;
pub mod focus;
pub mod goal;
pub mod listing;
pub mod picture;
pub mod scenarios;
pub mod challenge;
pub mod checklist;
pub mod plan;
pub mod short;
pub mod estimate;
pub mod article;
pub mod experiment;
pub mod case;
pub mod citation;
pub mod claim;
pub mod catalogue;
pub mod path;
pub mod talk;
pub mod track;
pub mod former_names;
pub mod highlight;
pub mod html;
#[cfg(feature = "publish")]
pub mod publish;
