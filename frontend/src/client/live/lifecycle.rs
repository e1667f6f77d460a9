//! Creates a live lab, and notices when it fails. [`frontend_core::recovery`] says what follows.

use std::future::pending;
use std::pin::pin;

use frontend_core::recovery::Failure;
use futures_util::future::{Either, select};
use protocol::rules::Preset;
use script::runner::RunError;

use super::LabDriver;
use crate::client::api::{self, ApiError};
use crate::client::retry::Retry;

impl LabDriver {
    /// Creates a lab on the server. Also returns its ID.
    pub(crate) async fn create(preset: Preset) -> Result<(Self, String), ApiError> {
        let created = Retry::brief().run(async || api::create_lab(preset).await).await?;
        Ok((Self::live(created.lab.clone(), created.now_ms), created.lab))
    }

    /// Runs `work`, and drops it as soon as the lab fails. A simulated lab never fails.
    pub(crate) async fn until_failure<T>(
        &self,
        work: impl Future<Output = Result<T, Failure>>,
    ) -> Result<T, Failure> {
        let Self::Live(server) = self else { return work.await };
        match select(pin!(server.failed()), pin!(work)).await {
            Either::Left((error, _)) => Err(error.into()),
            // The work may have returned because of the failure.
            Either::Right((result, _)) => {
                server.failure().map_or(result, |error| Err(error.into()))
            }
        }
    }

    /// Runs part of a script, and drops it if the simulator stops its fast-forward.
    pub(crate) async fn until_stopped<T>(
        &self,
        work: impl Future<Output = Result<T, RunError>>,
    ) -> Result<T, RunError> {
        let stopped = async {
            match self {
                Self::Simulated(lab) => lab.stopped().await,
                Self::Live(_) => pending().await,
            }
        };
        match select(pin!(stopped), pin!(work)).await {
            Either::Left((problem, _)) => {
                Err(RunError { line: 0, command: String::new(), problem })
            }
            Either::Right((result, _)) => result,
        }
    }
}

impl From<ApiError> for Failure {
    fn from(error: ApiError) -> Self {
        // Over the quota, the new lab is simulated.
        let needs_new_lab = matches!(error, ApiError::OutcomeUnknown | ApiError::GuestLabUsedUp);
        if needs_new_lab || error.is_gone() || error.is_over_quota() {
            Self::Unusable(error.to_string())
        } else {
            Self::Unavailable(error.to_string())
        }
    }
}
