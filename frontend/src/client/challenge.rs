//! Downloads a published challenge.

use lessons::challenge::Challenge;

use super::api::{self, ApiError};
use crate::compiler;

/// Downloads a challenge's text, and makes its models known.
pub(crate) async fn load(slug: &str) -> Result<Challenge, ApiError> {
    let challenge: Challenge = api::json_file(&format!("/challenges/{slug}.json")).await?;
    if let Some(models) = &challenge.models {
        compiler::preload(models).map_err(api::malformed)?;
    }
    Ok(challenge)
}
