//! Filters a list or watch by `fieldSelector` and `labelSelector`.

use protocol::apiserver::Lease;

use super::status::Status;

/// The conditions that a Lease must all meet.
#[derive(Debug, PartialEq)]
pub(super) struct Selector(Vec<Condition>);

#[derive(Debug, PartialEq)]
struct Condition {
    subject: Subject,
    /// `None` tests only that the label exists.
    value: Option<String>,
    is_negated: bool,
}

#[derive(Debug, PartialEq)]
enum Subject {
    Name,
    Namespace,
    Label(String),
}

impl Selector {
    pub(super) fn from_query(query: &str) -> Result<Self, Status> {
        let mut conditions = Vec::new();
        for (key, text) in form_urlencoded::parse(query.as_bytes()) {
            let read = match &*key {
                "fieldSelector" => field,
                "labelSelector" => label,
                _ => continue,
            };
            let parts = text.split(',').map(str::trim).filter(|part| !part.is_empty());
            for part in parts {
                conditions.push(read(part)?);
            }
        }
        Ok(Self(conditions))
    }

    pub(super) fn selects(&self, lease: &Lease) -> bool {
        self.0.iter().all(|one| {
            let found = match &one.subject {
                Subject::Name => Some(&lease.name),
                Subject::Namespace => Some(&lease.namespace),
                Subject::Label(key) => lease.labels.get(key),
            };
            let matches =
                found.is_some_and(|found| one.value.as_ref().is_none_or(|it| it == found));
            matches != one.is_negated
        })
    }
}

/// Parses `key=value`, `key==value` or `key!=value`.
fn comparison(text: &str) -> Option<(&str, &str, bool)> {
    if let Some((key, value)) = text.split_once("!=") {
        return Some((key.trim(), value.trim(), true));
    }
    let (key, value) = text.split_once("==").or_else(|| text.split_once('='))?;
    Some((key.trim(), value.trim(), false))
}

fn field(text: &str) -> Result<Condition, Status> {
    let (key, value, is_negated) = comparison(text).ok_or_else(|| {
        Status::bad_request(format!("invalid selector: '{text}'; can't understand '{text}'"))
    })?;
    let subject = match key {
        "metadata.name" => Subject::Name,
        "metadata.namespace" => Subject::Namespace,
        _ => {
            return Err(Status::bad_request(format!(
                "{key:?} is not a known field selector: only \"metadata.name\", \"metadata.namespace\""
            )));
        }
    };
    Ok(Condition { subject, value: Some(value.to_owned()), is_negated })
}

fn label(text: &str) -> Result<Condition, Status> {
    let (key, value, is_negated) = match comparison(text) {
        Some((key, value, is_negated)) => (key, Some(value.to_owned()), is_negated),
        None => (text.trim_start_matches('!'), None, text.starts_with('!')),
    };
    // Set-based selectors, such as `key in (a, b)`, are not supported.
    if key.contains([' ', '(', ')']) {
        return Err(Status::bad_request(format!(
            "unable to parse requirement '{text}': set-based selectors are not supported; use = or !="
        )));
    }
    Ok(Condition { subject: Subject::Label(key.to_owned()), value, is_negated })
}

#[cfg(test)]
mod tests {
    use super::*;

    fn selected(query: &str) -> Result<bool, u16> {
        let labels = [("app".to_owned(), "mail".to_owned())].into();
        let (name, namespace) = ("jobs".to_owned(), "default".to_owned());
        let lease = Lease { name, namespace, labels, ..Lease::default() };
        let selector = Selector::from_query(&format!("limit=5&{query}"));
        selector.map(|selector| selector.selects(&lease)).map_err(|status| status.code)
    }

    #[test]
    fn leases_are_selected_by_name_and_label() {
        for query in [
            "",
            "fieldSelector=metadata.name%3Djobs",
            "fieldSelector=metadata.name%3D%3Djobs,metadata.namespace!%3Dother",
            "labelSelector=app%3Dmail",
            "labelSelector=app,!other",
        ] {
            assert_eq!(selected(query), Ok(true), "{query}");
        }
        for query in [
            "fieldSelector=metadata.name%3Djob",
            "fieldSelector=metadata.name!%3Djobs",
            "labelSelector=app%3Dweb",
            "labelSelector=other",
            "labelSelector=!app",
        ] {
            assert_eq!(selected(query), Ok(false), "{query}");
        }
        for query in ["fieldSelector=spec.holderIdentity%3DA", "labelSelector=app+in+(a,b)"] {
            assert_eq!(selected(query), Err(400), "{query}");
        }
    }
}
