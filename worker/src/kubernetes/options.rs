//! Parses a request's options, from the query string and from a `DeleteOptions` body.

use protocol::ids::Count;
use serde::Deserialize;

use super::lease_object::version;
use super::status::Status;

const MANAGER_LENGTH_MAX: usize = 128;

/// A decoded query string.
pub(super) struct Query(Vec<(String, String)>);

/// How to handle unknown fields in a Lease.
#[derive(Clone, Copy, PartialEq)]
pub(super) enum FieldValidation {
    Ignore,
    Warn,
    Strict,
}

impl Query {
    pub(super) fn parse(query: &str) -> Self {
        Self(form_urlencoded::parse(query.as_bytes()).into_owned().collect())
    }

    fn all(&self, name: &'static str) -> impl Iterator<Item = &str> {
        self.0.iter().filter(move |(key, _)| key == name).map(|(_, value)| value.as_str())
    }

    /// The first value, unless it is empty.
    pub(super) fn get(&self, name: &'static str) -> Option<&str> {
        self.all(name).next().filter(|value| !value.is_empty())
    }

    /// In Kubernetes, every value except `0` and `false` is true.
    pub(super) fn flag(&self, name: &'static str) -> Option<bool> {
        self.all(name).next().map(|value| value != "0" && !value.eq_ignore_ascii_case("false"))
    }

    /// A whole number, where 0 means unset.
    pub(super) fn number(&self, name: &'static str) -> Result<Option<u64>, Status> {
        let Some(value) = self.get(name) else { return Ok(None) };
        let number = value.parse().map_err(|_| {
            Status::bad_request(format!("invalid {name} {value:?}: use a whole number"))
        })?;
        Ok(Some(number).filter(|number| *number > 0))
    }

    pub(super) fn is_dry_run(&self) -> Result<bool, Status> {
        is_dry_run(self.all("dryRun"))
    }

    /// Rejects unsupported list options. Returns whether the client needs an exact version.
    pub(super) fn check_list_options(&self, is_watch: bool) -> Result<bool, Status> {
        if self.get("continue").is_some() {
            return Err(Status::bad_request("invalid continue token: a lab does not paginate"));
        }
        if let Some(value) = self.all("sendInitialEvents").next() {
            return Err(unsupported("sendInitialEvents", value, "list first, then watch"));
        }
        let can_match = !is_watch && self.get("resourceVersion").is_some();
        match self.get("resourceVersionMatch") {
            None => Ok(false),
            Some(value @ ("Exact" | "NotOlderThan")) if can_match => Ok(value == "Exact"),
            Some(value) => {
                let advice = "use Exact or NotOlderThan, in a list with a resourceVersion";
                Err(unsupported("resourceVersionMatch", value, advice))
            }
        }
    }

    pub(super) fn field_validation(&self) -> Result<FieldValidation, Status> {
        match self.get("fieldValidation") {
            Some("Ignore") => Ok(FieldValidation::Ignore),
            Some("Warn") | None => Ok(FieldValidation::Warn),
            Some("Strict") => Ok(FieldValidation::Strict),
            Some(value) => Err(unsupported("fieldValidation", value, "use Ignore, Warn or Strict")),
        }
    }

    /// The `fieldManager`, which defaults to the client's name except in an apply.
    pub(super) fn manager(&self, client: &str, is_apply: bool) -> Result<String, Status> {
        match self.get("fieldManager") {
            Some(name) if name.len() > MANAGER_LENGTH_MAX || name.contains(char::is_control) => {
                Err(unsupported("fieldManager", name, "use at most 128 printable characters"))
            }
            Some(name) => Ok(name.to_owned()),
            None if is_apply => Err(Status::unprocessable(
                "fieldManager: Required value: is required for apply patch",
            )),
            None => Ok(client.chars().take(MANAGER_LENGTH_MAX).collect()),
        }
    }
}

fn is_dry_run<'a>(mut values: impl Iterator<Item = &'a str>) -> Result<bool, Status> {
    values.try_fold(false, |_, value| match value {
        "All" => Ok(true),
        _ => Err(unsupported("dryRun", value, "use All")),
    })
}

pub(super) fn unsupported(option: &str, value: &str, advice: &str) -> Status {
    Status::unprocessable(format!("{option}: Unsupported value: {value:?}: {advice}"))
}

/// The options of a delete. `gracePeriodSeconds` is absent because it has no effect on a Lease.
#[derive(Default, Deserialize)]
#[serde(rename_all = "camelCase")]
pub(super) struct DeleteOptions {
    preconditions: Option<Preconditions>,
    dry_run: Option<Vec<String>>,
    propagation_policy: Option<String>,
    orphan_dependents: Option<bool>,
}

#[derive(Default, Deserialize)]
#[serde(rename_all = "camelCase")]
struct Preconditions {
    uid: Option<String>,
    resource_version: Option<String>,
}

impl DeleteOptions {
    /// Reads the body, and takes the options that it omits from the query.
    pub(super) fn parse(body: &str, query: &Query) -> Result<Self, Status> {
        let body = if body.is_empty() { "{}" } else { body };
        let mut options: Self = serde_json::from_str(body).map_err(Status::bad_json)?;
        let Preconditions { uid, resource_version } = options.preconditions.get_or_insert_default();
        for (name, option) in [("uid", uid), ("resourceVersion", resource_version)] {
            *option = option.take().or_else(|| query.get(name).map(ToOwned::to_owned));
        }
        // The other policies need finalizers and a garbage collector.
        let policy = options.propagation_policy.as_deref().or(query.get("propagationPolicy"));
        if let Some(policy) = policy.filter(|policy| *policy != "Background") {
            return Err(unsupported("propagationPolicy", policy, "use Background"));
        }
        if options.orphan_dependents.or(query.flag("orphanDependents")) == Some(true) {
            return Err(unsupported("orphanDependents", "true", "remove the option"));
        }
        Ok(options)
    }

    pub(super) fn is_dry_run(&self) -> Result<bool, Status> {
        is_dry_run(self.dry_run.iter().flatten().map(String::as_str))
    }

    /// The UID and the version that the Lease must have.
    pub(super) fn preconditions(self) -> Result<(Option<String>, Option<Count>), Status> {
        let Preconditions { uid, resource_version } = self.preconditions.unwrap_or_default();
        Ok((uid, resource_version.as_deref().map(version).transpose()?))
    }
}
