//! Asks the model checker for hints and verdicts, off the main thread.
//!
//! Invariant: at most one request is in flight, so quick moves skip the searches for the states in
//! between. Responses are cached, which makes Undo instant.

use leptos::prelude::*;
use lessons::challenge::Challenge;
use model_checker::challenge::{Request, Response};

use crate::client::searcher::Searcher;

#[derive(Clone, Copy)]
pub(crate) struct Checker {
    pub(super) responses: RwSignal<Vec<(Request, Response)>>,
    /// Why the model checker stopped. No request is sent until [`Self::restart`].
    pub(crate) failure: RwSignal<Option<String>>,
    in_flight: RwSignal<Option<Request>>,
    searcher: StoredValue<Option<Searcher>, LocalStorage>,
}

impl Checker {
    /// Creates a checker that keeps fetching the response to `wanted`, which is about `challenge`.
    pub(crate) fn new(challenge: &Challenge, wanted: Memo<Option<Request>>) -> Self {
        let models = challenge.models.clone();
        let checker = Self {
            responses: RwSignal::new(Vec::new()),
            failure: RwSignal::new(None),
            in_flight: RwSignal::new(None),
            searcher: StoredValue::new_local(None),
        };
        Effect::new(move |_| {
            let is_idle = checker.in_flight.read().is_none() && checker.failure.read().is_none();
            if let Some(request) = wanted.get()
                && is_idle
                && checker.response(&request).is_none()
                && let Err(problem) = checker.send(request, models.as_deref())
            {
                checker.failure.set(Some(problem));
            }
        });
        checker
    }

    pub(crate) fn response(self, request: &Request) -> Option<Response> {
        let responses = self.responses.read();
        responses.iter().find(|(asked, _)| asked == request).map(|(_, response)| response.clone())
    }

    pub(super) fn restart(self) {
        self.searcher.set_value(None);
        self.in_flight.set(None);
        self.failure.set(None);
    }

    /// The Web Worker has no compiler, so the request goes with the challenge's compiled `models`.
    fn send(self, request: Request, models: Option<&str>) -> Result<(), String> {
        let text = serde_json::to_string(&(&request, models)).map_err(|error| error.to_string())?;
        if self.searcher.with_value(Option::is_none) {
            let searcher = Searcher::start(move |message| self.receive(message))?;
            self.searcher.set_value(Some(searcher));
        }
        self.in_flight.set(Some(request));
        self.searcher.with_value(|searcher| {
            if let Some(searcher) = searcher {
                searcher.send(text);
            }
        });
        Ok(())
    }

    fn receive(self, message: Result<String, String>) {
        let Some(Some(request)) = self.in_flight.try_update(Option::take) else { return };
        let response = message.and_then(|text| {
            protocol::json::from_str::<Response>(&text)
                .map_err(|error| format!("The model checker's response is unreadable: {error}."))
        });
        match response {
            Ok(Response::Error(error)) => self.failure.set(Some(error.to_string())),
            Ok(response) => self.responses.update(|responses| responses.push((request, response))),
            Err(problem) => self.failure.set(Some(problem)),
        }
    }
}
