//! Lessons: prose, scripts, and the runner that plays a script anywhere.
//!
//! A lesson is one Markdown file (`content/`) and one script (`scripts/`). The script is
//! what the learner clicks through, the golden test in the simulator, and the smoke test
//! of a deployment: [`runner`] plays it through a [`driver`], and only the driver differs.
//!
//! Invariant: no outcome is written down anywhere but in an expectation. What a reader
//! sees comes from the objects; what a script expects is compared with it.
//!
//! Reading order: [`script`] for the language, [`client`] for the one honest part that
//! lives outside the objects, then [`runner`] and [`driver`], and [`answer`](mod@answer) for what a
//! question before a step is compared with. [`lesson`], [`article`], [`experiment`], [`claim`],
//! [`case`] and [`catalogue`] are what the page loads; `publish` (a feature) makes them from the
//! Markdown, and claims and cases from `claims.toml` and `cases.toml`.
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
pub mod scene;
pub mod plan;
pub mod article;
pub mod experiment;
pub mod case;
pub mod citation;
pub mod claim;
pub mod catalogue;
pub mod former_names;
#[cfg(feature = "publish")]
pub mod publish;
