//! The course: what the front end loads about a lesson, and the compiler that produces it.
//!
//! A lesson is a folder in `course/`, with its text and its script. The same script serves as the
//! interactive lesson, a golden test in the simulator, and a smoke test for deployments.
//!
//! Read it in this order:
//!
//! 1. [`manifest`] lists the lessons, and [`catalog`] answers where each one belongs.
//! 2. [`lesson`] defines a compiled lesson.
//! 3. `publish` compiles a lesson's folder, and checks its answers against the simulator. It needs
//!    the feature of that name, and never ships to a browser.
//!
//! The other modules each define one more kind of content, apart from [`html`], which renders text,
//! and [`former_names`], which reads the lesson and step names in stored data.
#![deny(missing_docs)]
#![forbid(unsafe_code)]

pub mod manifest;
pub mod catalog;
pub mod lesson;
#[cfg(feature = "publish")]
pub mod publish;

pub mod article;
pub mod challenge;
pub mod checklist;
pub mod papers;
pub mod plan;
pub mod scenarios;

pub mod former_names;
pub mod html;
