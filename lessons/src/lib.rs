//! The course: what the front end loads about a lesson, and the compiler that produces it.
//!
//! A lesson is a Markdown file and a script. The same script serves as the interactive lesson, a
//! golden test in the simulator, and a smoke test for deployments.
#![deny(missing_docs)]
#![forbid(unsafe_code)]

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
pub mod manifest;
pub mod path;
pub mod talk;
pub mod track;
pub mod former_names;
pub mod highlight;
pub mod html;
#[cfg(feature = "publish")]
pub mod publish;
