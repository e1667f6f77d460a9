//! Downloads a published lesson.

use lessons::lesson::Lesson;

use super::api;

pub(crate) async fn load(slug: String) -> Result<Lesson, String> {
    let is_name = |c: char| c.is_ascii_lowercase() || c.is_ascii_digit() || c == '-';
    if !slug.chars().all(is_name) {
        return Err("There is no lesson at this URL.".to_owned());
    }
    let text = api::file(&format!("/lessons/{slug}.json")).await.map_err(|error| match error {
        other if other.is_gone() => "There is no lesson at this URL.".to_owned(),
        other => other.to_string(),
    })?;
    protocol::json::from_str(&text).map_err(|error| api::malformed(error).to_string())
}
