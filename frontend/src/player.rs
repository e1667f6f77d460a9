//! A lesson's script on a deployment, without a page: for whoever has deployed a copy with Node.
//!
//! Invariant: it goes the page's own way to the server, so that what it finds out holds for pages.

use std::rc::Rc;

use lessons::runner::Runner;
use lessons::script;

use crate::client::api;
use crate::client::live::LabDriver;

/// Plays a script in a lab of its own. What was not as it should be, a line for each; an error if it
/// could not be played to its end.
pub async fn play(text: &str, variant: &str) -> Result<Vec<String>, String> {
    let script = script::parse(text).map_err(|error| error.to_string())?;
    let made = api::create_lab(script.preset(variant)).await.map_err(|error| error.to_string())?;
    let driver = Rc::new(LabDriver::live(made.lab.clone(), made.now_ms));
    let mut runner = Runner::with_variant(script, variant, driver);
    let mut complaints = Vec::new();
    let ended = loop {
        match runner.run_step().await {
            Ok(Some(report)) => {
                complaints
                    .extend(report.checks().filter(|check| !check.met).map(ToString::to_string));
            }
            Ok(None) => break Ok(complaints),
            Err(error) => break Err(error.to_string()),
        }
    };
    let deleted = api::delete_lab(&made.lab).await;
    let complaints = ended?;
    deleted.map(|()| complaints).map_err(|error| error.to_string())
}
