//! Downloads a published lesson, and links to its steps.

use lessons::focus::Focus;
use lessons::lesson::Lesson;
use serde_json::Value;

use super::api::{self, ApiError};
use super::retry::Retry;

/// The URL that opens a lesson at a step.
pub(crate) fn step_url(slug: &str, variant: &str, step: &str) -> String {
    format!("/lessons/{slug}?rules={variant}&step={step}")
}

pub(crate) async fn load(slug: String) -> Result<Lesson, String> {
    Ok(load_with_focus(slug).await?.0)
}

/// Also returns what the lesson's diagram emphasizes, for the page to provide as a context.
pub(crate) async fn load_with_focus(slug: String) -> Result<(Lesson, Focus), String> {
    let is_name = |c: char| c.is_ascii_lowercase() || c.is_ascii_digit() || c == '-';
    if !slug.chars().all(is_name) {
        return Err("There is no lesson at this URL.".to_owned());
    }
    let download = async || api::file(&format!("/lessons/{slug}.json")).await;
    let text = Retry::brief().run(download).await.map_err(|error| match error {
        other if other.is_gone() => "There is no lesson at this URL.".to_owned(),
        other => other.to_string(),
    })?;
    parse(&text).map_err(|error| error.to_string())
}

pub(crate) fn parse(text: &str) -> Result<(Lesson, Focus), ApiError> {
    parse_json(text).map_err(api::malformed)
}

fn parse_json(text: &str) -> Result<(Lesson, Focus), serde_json::Error> {
    let file: Value = serde_json::from_str(text)?;
    // A file that an earlier release cached has no focus.
    let focus = file.get("focus").map(protocol::json::from_value).transpose()?;
    Ok((protocol::json::from_value(&file)?, focus.unwrap_or_default()))
}
