//! The functions that the command-line package calls from Node.
//!
//! Invariant: scripts run through the browser's own client, so their results hold for the site.

use std::rc::Rc;

use frontend_core::workbench::findings::{Answer, Subject};
use frontend_core::workbench::printout::{self, Printout};
use futures_util::future::LocalBoxFuture;
use protocol::trace::TraceEvent;
use protocol::trial;
use script::runner::Runner;
use script::search::Request;
use wasm_bindgen::prelude::*;

use crate::chunks::load;
use crate::client::api;
use crate::client::live::LabDriver;

/// One line per failed expectation, or the error that stopped the script.
type RunResult = Result<Vec<String>, String>;

/// Plays one variant of a script in a new lab, and returns one line per failed expectation.
#[wasm_bindgen]
pub async fn play(script: String, variant: String) -> Result<Vec<String>, JsError> {
    type Run = for<'a> fn(&'a str, &'a str) -> LocalBoxFuture<'a, RunResult>;
    let run = load!(tools, |script, variant| Box::pin(run(script, variant)) => Run).await?;
    run(&script, &variant).await.map_err(|error| JsError::new(&error))
}

/// Returns the verdict on a trial's log. Both are JSON.
#[wasm_bindgen]
pub async fn judge(log: String) -> Result<String, JsError> {
    load!(tools, verdict => fn(&str) -> Result<String, JsError>).await?(&log)
}

/// Returns what to search in a file: a JSON list with the searcher's request for each variant that has
/// jobs. Fails with the file's errors, one on each line.
#[wasm_bindgen(js_name = searchRequests)]
pub async fn search_requests(path: String, text: String) -> Result<String, JsError> {
    crate::compiler::load().await;
    crate::compiler::load_for(&text).await;
    load!(tools, requests => fn(&str, &str) -> Result<String, JsError>).await?(&path, &text)
}

/// Returns the [`Printout`] of the searcher's last message for a request. All three are JSON.
#[wasm_bindgen(js_name = printSearch)]
pub async fn print_search(
    path: String,
    request: String,
    message: String,
) -> Result<String, JsError> {
    load!(tools, print => fn(&str, &str, &str) -> Result<String, JsError>).await?(
        &path, &request, &message,
    )
}

fn requests(path: &str, text: &str) -> Result<String, JsError> {
    let subjects = printout::subjects(path, text).map_err(|problem| JsError::new(&problem))?;
    let requests = subjects.iter().map(|subject| serde_json::to_string(&subject.request(None)));
    Ok(serde_json::to_string(&requests.collect::<Result<Vec<_>, _>>()?)?)
}

fn print(path: &str, request: &str, message: &str) -> Result<String, JsError> {
    let Request { script: file, variant, .. } = protocol::json::from_str(request)?;
    let printout = Printout::new(path, &Subject { file, variant }, &Answer::from_json(message));
    Ok(serde_json::to_string(&printout)?)
}

fn verdict(log: &str) -> Result<String, JsError> {
    let events: Vec<TraceEvent> = serde_json::from_str(log)?;
    let verdict =
        trial::judge(&events).ok_or_else(|| JsError::new("the log has no finished trial"))?;
    Ok(serde_json::to_string(&verdict)?)
}

async fn run(text: &str, variant: &str) -> RunResult {
    crate::compiler::load_for(text).await;
    let script = script::parse(text).map_err(|error| error.to_string())?;
    let created =
        api::create_lab(script.preset(variant)).await.map_err(|error| error.to_string())?;
    let driver = Rc::new(LabDriver::live(created.lab.clone(), created.now_ms));
    let mut runner = Runner::new(script, variant, driver);
    let mut failures = Vec::new();
    let result = loop {
        match runner.run_step().await {
            Ok(Some(report)) => {
                failures
                    .extend(report.checks().filter(|check| !check.met).map(ToString::to_string));
            }
            Ok(None) => break Ok(failures),
            Err(error) => break Err(error.to_string()),
        }
    };
    let deleted = api::delete_lab(&created.lab).await;
    let failures = result?;
    deleted.map(|()| failures).map_err(|error| error.to_string())
}
