//! Runs a search in a Web Worker.

use model_checker::report::{Report, SearchRequest};

use crate::client::searcher::Searcher;

/// A handle to a running search. Dropping it cancels the search.
pub(crate) struct SearchWorker {
    _searcher: Searcher,
}

impl SearchWorker {
    /// Starts a Web Worker for `request`.
    ///
    /// # Errors
    /// Returns a user-facing message if the Web Worker cannot start. Later errors are passed to
    /// `on_report`.
    pub(crate) fn start(
        request: &SearchRequest,
        on_report: impl Fn(Result<Report, String>) + 'static,
    ) -> Result<Self, String> {
        let request = serde_json::to_string(request).map_err(|error| error.to_string())?;
        let searcher = Searcher::start(move |message| {
            on_report(match message {
                Ok(text) => protocol::json::from_str(&text).map_err(|error| error.to_string()),
                Err(problem) => Err(format!("{problem} Search again, or reload the page.")),
            });
        })?;
        searcher.send(request);
        Ok(Self { _searcher: searcher })
    }
}
