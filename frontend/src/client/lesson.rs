//! Downloads a published lesson, and links to its steps.

use lessons::lesson::Lesson;

use super::api::{self, ApiError};
use super::retry::Retry;
use crate::compiler;

/// The URL that opens a lesson at a step.
pub(crate) fn step_url(slug: &str, variant: &str, step: &str) -> String {
    format!("/lessons/{slug}?rules={variant}&step={step}")
}

pub(crate) async fn load(slug: String) -> Result<Lesson, String> {
    let is_name = |c: char| c.is_ascii_lowercase() || c.is_ascii_digit() || c == '-';
    if !slug.chars().all(is_name) {
        return Err("There is no lesson at this URL.".to_owned());
    }
    let download = async || api::file(&format!("/lessons/{slug}.json")).await;
    let text = Retry::brief().run(download).await.map_err(|error| match error {
        other if other.is_gone() => "There is no lesson at this URL.".to_owned(),
        other => other.to_string(),
    })?;
    parse(&text).await.map_err(|error| error.to_string())
}

/// Parses a lesson's file, and makes its models known.
pub(crate) async fn parse(text: &str) -> Result<Lesson, ApiError> {
    let lesson: Lesson = protocol::json::from_str(text).map_err(api::malformed)?;
    if let Some(models) = &lesson.models {
        compiler::preload(models).map_err(api::malformed)?;
    }
    Ok(lesson)
}
