//! The specification of `LeaseAuthority`. Its times are true times, not the authority's clock.

use std::collections::{BTreeMap, BTreeSet};

use crate::call::{Request, Response};
use crate::contract::{integer, succeeded};
use crate::linearizability::{Model, Window};
use crate::monitor::{Check, violated};
use crate::scenario::lease::CLOCK_STEP;
use crate::time::{Millis, SECOND, duration};

const MAX_GRACE: Millis = 10 * SECOND;

#[derive(Clone, Default, PartialEq)]
pub(super) struct Lease {
    /// The newest grant, until it is released.
    current: Option<Grant>,
    highest_token: Option<i64>,
    /// The token granted for each request ID. `None` if no response has revealed it.
    tokens: BTreeMap<String, Option<i64>>,
    seen: BTreeSet<String>,
}

#[derive(Clone, PartialEq)]
struct Grant {
    request_id: String,
    token: Option<i64>,
    // A call can read the clock at any time in its window, so the expiry is a range.
    earliest_expiry: Millis,
    latest_expiry: Millis,
}

impl Grant {
    fn extend(&mut self, request: &Request, window: Window) {
        let ttl = request.integer("ttlMs");
        self.earliest_expiry = self.earliest_expiry.max(window.start + ttl);
        self.latest_expiry = self.latest_expiry.max(window.end + ttl);
    }
}

impl Model for Lease {
    const ID_FIELD: &str = "requestId";
    const STARTS_RETRY_WINDOW: &[&str] = &["acquire"];

    fn observe(&mut self, request: &Request, response: &Response, window: Window) -> Check {
        let success = match request.method.as_str() {
            "acquire" => return self.acquire(request, response, window),
            "renew" => "renewed",
            _ => "released",
        };
        let token = request.integer("token");
        let grant = self.current.as_ref().filter(|grant| grant.token == Some(token));
        if !succeeded(response, "outcome", &[success], &["lost"])? {
            let left = grant.map_or(0, |grant| grant.earliest_expiry - window.end);
            if left > 0 {
                return violated(
                    "Availability",
                    format!("That grant has {} left.", duration(left)),
                );
            }
            return Ok(());
        }
        if request.method == "renew" {
            if grant.is_none() {
                let fate = if self.highest_token > Some(token) || self.current.is_some() {
                    "replaced by a newer grant"
                } else {
                    "released"
                };
                return violated("No revival", format!("The grant with token {token} was {fate}."));
            }
            if integer(response, "token")? != token {
                return violated("Stable token", format!("A renewal must keep token {token}."));
            }
        }
        self.assume(request, window);
        Ok(())
    }

    fn assume(&mut self, request: &Request, window: Window) {
        let token = Some(request.integer("token"));
        let grant = self.current.as_mut().filter(|grant| grant.token == token);
        match (request.method.as_str(), grant) {
            ("acquire", _) => {
                self.seen.insert(request.text("requestId").to_owned());
                // If the lease is held, the call was rejected and changed nothing.
                _ = self.grant(request, None, window);
            }
            ("renew", Some(grant)) => grant.extend(request, window),
            ("release", Some(_)) => self.current = None,
            _ => {}
        }
    }

    fn alternative(
        &self,
        request: &Request,
        response: Option<&Response>,
        window: Window,
    ) -> Option<Self> {
        if request.method != "acquire" {
            return None;
        }
        let id = request.text("requestId");
        let mut next = self.clone();
        match response {
            // The call made no grant. It was rejected, or it was a retry that extended the lease.
            None => {
                next.seen.insert(id.to_owned());
                next.allow_extension(request, window);
            }
            // The original token was never revealed, so this one may belong to a new grant.
            Some(response) => {
                let is_granted = response.field("outcome") == "granted";
                let token = response.field("token").as_i64();
                let token = token.filter(|_| is_granted && self.tokens.get(id) == Some(&None))?;
                next.grant(request, Some(token), window).ok()?;
            }
        }
        Some(next)
    }
}

impl Lease {
    fn acquire(&mut self, request: &Request, response: &Response, window: Window) -> Check {
        let id = request.text("requestId");
        let is_retry = !self.seen.insert(id.to_owned());
        if !succeeded(response, "outcome", &["granted"], &["held", "lost"])? {
            return if is_retry { Ok(()) } else { self.check_held(window) };
        }
        let token = integer(response, "token")?;
        let original = self.tokens.get(id).copied();
        if original != Some(Some(token)) && original != Some(None) {
            return self.grant(request, Some(token), window);
        }
        // The retry got its original token.
        self.tokens.insert(id.to_owned(), Some(token));
        if let Some(grant) = self.allow_extension(request, window)
            && grant.token.replace(token).is_none()
        {
            self.issue(token)?;
        }
        Ok(())
    }

    /// A retried `acquire` may or may not extend its own grant. Returns that grant if it is current.
    fn allow_extension(&mut self, request: &Request, window: Window) -> Option<&mut Grant> {
        let id = request.text("requestId");
        let grant = self.current.as_mut().filter(|grant| grant.request_id == id)?;
        grant.latest_expiry = grant.latest_expiry.max(window.end + request.integer("ttlMs"));
        Some(grant)
    }

    fn check_held(&self, window: Window) -> Check {
        match self.current.as_ref().map(|grant| window.start - grant.latest_expiry) {
            None => violated("Availability", "No client holds the lease."),
            Some(age) if age > MAX_GRACE + CLOCK_STEP => {
                violated("Availability", format!("The lease expired {} ago.", duration(age)))
            }
            Some(_) => Ok(()),
        }
    }

    fn grant(&mut self, request: &Request, token: Option<i64>, window: Window) -> Check {
        let request_id = request.text("requestId").to_owned();
        if let Some(held) = &self.current
            && window.end < held.earliest_expiry
        {
            let left = duration(held.earliest_expiry - window.end);
            let detail = format!("The grant for request `{}` has {left} left.", held.request_id);
            return violated("Mutual exclusion", detail);
        }
        if let Some(token) = token {
            self.issue(token)?;
        }
        self.tokens.insert(request_id.clone(), token);
        let grant = Grant { request_id, token, earliest_expiry: 0, latest_expiry: 0 };
        self.current.insert(grant).extend(request, window);
        Ok(())
    }

    fn issue(&mut self, token: i64) -> Check {
        match self.highest_token.replace(token) {
            Some(highest) if token <= highest => {
                violated("Increasing tokens", format!("An earlier grant had token {highest}."))
            }
            _ => Ok(()),
        }
    }
}
