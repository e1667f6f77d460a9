//! The specification of `FencedResource`.

use std::collections::BTreeMap;

use serde_json::Value;

use crate::call::{Request, Response};
use crate::contract::{integer, succeeded};
use crate::linearizability::{Model, Window};
use crate::monitor::{Check, violated};

#[derive(Clone, Default, PartialEq)]
pub(super) struct Resource {
    high_water_mark: i64,
    /// Each key's value and version.
    entries: BTreeMap<String, (Value, i64)>,
    /// The version that each write ID created.
    applied: BTreeMap<String, i64>,
}

impl Model for Resource {
    const ID_FIELD: &str = "writeId";
    const STARTS_RETRY_WINDOW: &[&str] = &["write"];

    fn observe(&mut self, request: &Request, response: &Response, window: Window) -> Check {
        match request.method.as_str() {
            "claim" => self
                .check_fence(request, succeeded(response, "outcome", &["claimed"], &["fenced"])?)?,
            "write" => self.check_write(request, response)?,
            _ => self.check_read(request, response)?,
        }
        self.assume(request, window);
        Ok(())
    }

    fn assume(&mut self, request: &Request, _: Window) {
        let (token, id) = (request.integer("token"), request.text("writeId"));
        match request.method.as_str() {
            "claim" => self.high_water_mark = self.high_water_mark.max(token),
            "write" if token >= self.high_water_mark && !self.applied.contains_key(id) => {
                let entry = self.entries.entry(request.text("key").to_owned()).or_default();
                *entry = (request.text("value").into(), entry.1 + 1);
                self.applied.insert(id.to_owned(), entry.1);
            }
            _ => {}
        }
    }
}

impl Resource {
    fn entry(&self, request: &Request) -> (Value, i64) {
        self.entries.get(request.text("key")).cloned().unwrap_or_default()
    }

    fn check_fence(&self, request: &Request, is_accepted: bool) -> Check {
        let mark = self.high_water_mark;
        match (is_accepted, request.integer("token") < mark) {
            (true, true) => violated("Fencing", format!("Token {mark} has already been claimed.")),
            (false, false) => violated("Availability", "No higher token has been claimed."),
            _ => Ok(()),
        }
    }

    fn check_write(&self, request: &Request, response: &Response) -> Check {
        let is_accepted = succeeded(response, "outcome", &["applied", "duplicate"], &["fenced"])?;
        if let Some(&version) = self.applied.get(request.text("writeId")) {
            if !is_accepted || integer(response, "version")? != version {
                return violated(
                    "Idempotency",
                    format!("This write was already applied as version {version}."),
                );
            }
            return Ok(());
        }
        self.check_fence(request, is_accepted)?;
        if response.field("outcome") == "duplicate" {
            return violated("Availability", "This write has never been applied.");
        }
        let version = self.entry(request).1 + 1;
        if is_accepted && integer(response, "version")? != version {
            return violated("Consistency", format!("This write should create version {version}."));
        }
        Ok(())
    }

    fn check_read(&self, request: &Request, response: &Response) -> Check {
        let (value, version) = self.entry(request);
        if integer(response, "version")? != version || *response.field("value") != value {
            return violated(
                "Consistency",
                format!("The key should be `{value}` at version {version}."),
            );
        }
        Ok(())
    }
}
