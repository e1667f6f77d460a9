//! Filters a list or watch by `fieldSelector` and `labelSelector`.

use protocol::apiserver::Lease;

use super::status::Status;
use super::validation::{is_label_key, is_label_value};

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
            // Only a field selector may have empty terms.
            let skips_empty = key == "fieldSelector" || text.trim().is_empty();
            let parts =
                text.split(',').map(str::trim).filter(|part| !(skips_empty && part.is_empty()));
            for part in parts {
                conditions.push(read(part)?);
            }
        }
        Ok(Self(conditions))
    }

    /// Restricts the selector to the namespace in the URL, if there is one.
    pub(super) fn in_namespace(mut self, namespace: Option<&str>) -> Self {
        if let value @ Some(_) = namespace.map(ToOwned::to_owned) {
            self.0.push(Condition { subject: Subject::Namespace, value, is_negated: false });
        }
        self
    }

    pub(super) fn selects(&self, lease: &Lease) -> bool {
        self.0.iter().all(|condition| condition.holds_for(lease))
    }

    /// Whether different labels could change the result for this Lease.
    pub(super) fn depends_on_labels(&self, lease: &Lease) -> bool {
        let is_label = |condition: &Condition| matches!(condition.subject, Subject::Label(_));
        self.0.iter().any(is_label)
            && self.0.iter().all(|one| is_label(one) || one.holds_for(lease))
    }
}

impl Condition {
    fn holds_for(&self, lease: &Lease) -> bool {
        let found = match &self.subject {
            Subject::Name => Some(&lease.name),
            Subject::Namespace => Some(&lease.namespace),
            Subject::Label(key) => lease.labels.get(key),
        };
        let matches = found.is_some_and(|found| self.value.as_ref().is_none_or(|it| it == found));
        matches != self.is_negated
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
    let parsed = comparison(text).filter(|(_, value, _)| !value.contains(['=', '\\']));
    let (key, value, is_negated) = parsed.ok_or_else(|| {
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
        None => (text.strip_prefix('!').unwrap_or(text).trim(), None, text.starts_with('!')),
    };
    // Set-based selectors, such as `key in (a, b)`, are not supported.
    if !is_label_key(key) || !value.as_deref().is_none_or(is_label_value) {
        return Err(Status::bad_request(format!(
            "unable to parse requirement '{text}': use key, !key, key=value or key!=value"
        )));
    }
    Ok(Condition { subject: Subject::Label(key.to_owned()), value, is_negated })
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;
    use proptest::test_runner::RngSeed;

    use super::*;

    const WORD: &str = "[a-zA-Z0-9]([-_.a-z]{0,4}[a-z])?";

    fn parse(parameter: &str, text: &str) -> Result<Selector, Status> {
        let text: String = form_urlencoded::byte_serialize(text.as_bytes()).collect();
        Selector::from_query(&format!("{parameter}={text}"))
    }

    proptest! {
        #![proptest_config(ProptestConfig {
            rng_seed: RngSeed::Fixed(1), failure_persistence: None, ..ProptestConfig::default()
        })]

        #[test]
        fn any_selector_is_parsed_or_rejected(
            parameter in "(label|field)Selector",
            text in "(metadata\\.name|[a=!, ()%/]|.){0,8}",
        ) {
            prop_assert!(parse(&parameter, &text).err().is_none_or(|status| status.code == 400));
        }

        #[test]
        fn a_label_selector_is_the_conjunction_of_its_terms(
            labels in prop::collection::btree_map("[ab]", "[xy]?", 0..3),
            terms in prop::collection::vec(("[ab]", 0..5, "[xy]?"), 0..4),
        ) {
            let term = |(key, operator, value): &(String, i32, String)| match operator {
                0 => (key.clone(), labels.contains_key(key)),
                1 => (format!("!{key}"), !labels.contains_key(key)),
                2 => (format!("{key}={value}"), labels.get(key) == Some(value)),
                3 => (format!("{key} == {value}"), labels.get(key) == Some(value)),
                _ => (format!("{key}!={value}"), labels.get(key) != Some(value)),
            };
            let (texts, results): (Vec<_>, Vec<_>) = terms.iter().map(term).unzip();
            let selector = parse("labelSelector", &texts.join(",")).unwrap();
            let lease = Lease { labels, ..Lease::default() };
            prop_assert_eq!(selector.selects(&lease), !results.contains(&false));
        }

        #[test]
        fn an_unsupported_operator_is_rejected(
            key in WORD,
            operator in "[<>~]=?|===|=!| in | notin ",
            value in WORD,
        ) {
            prop_assert!(parse("labelSelector", &[key, operator, value].concat()).is_err());
        }
    }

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
