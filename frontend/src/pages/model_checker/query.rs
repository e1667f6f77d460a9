//! Reads and writes the search settings in the URL's query string, so a search can be linked.

use model_checker::names::stable_name;
use web_sys::UrlSearchParams;

use crate::browser::history;

/// A configurable bound: its query parameter, label, maximum, and an accessor for its value.
pub(super) type Limit<T> = (&'static str, &'static str, u8, fn(&mut T) -> &mut u8);

/// Returns the query if its `about` parameter equals `about`. The transfer model has none.
pub(super) fn read(about: Option<&str>) -> Option<UrlSearchParams> {
    let query = history::query()?;
    (query.get("about").as_deref() == about).then_some(query)
}

/// Reads the bounds from `query`. Invalid values and values above the maximum are ignored.
pub(super) fn read_limits<T>(query: &UrlSearchParams, limits: &[Limit<T>], bounds: &mut T) {
    for (param, _, max, accessor) in limits {
        let number = query.get(param).and_then(|text| text.parse::<u8>().ok());
        if let Some(n) = number.filter(|n| n <= max) {
            *accessor(bounds) = n;
        }
    }
}

/// Calls `set` for each rule in the `off` parameter, then for each rule in `on`.
pub(super) fn read_switches(query: &UrlSearchParams, mut set: impl FnMut(&str, bool)) {
    for (param, on) in [("off", false), ("on", true)] {
        query.get(param).unwrap_or_default().split(',').for_each(|rule| set(rule, on));
    }
}

/// Writes the bounds that differ from their defaults.
pub(super) fn write_limits<T>(
    query: &UrlSearchParams,
    limits: &[Limit<T>],
    (mut bounds, mut defaults): (T, T),
) {
    for (param, _, _, accessor) in limits {
        let n = *accessor(&mut bounds);
        if n != *accessor(&mut defaults) {
            query.set(param, &n.to_string());
        }
    }
}

/// An invariant's value in the `breaks` query parameter, such as `no-lost-update`.
pub(super) fn invariant_param(label: &str) -> String {
    stable_name(label).replace(", ", "-").replace([' ', '\''], "-")
}

/// Returns the invariant that the URL selects, if it is in `labels`.
pub(super) fn invariant(labels: &[&'static str]) -> Option<&'static str> {
    let param = history::query()?.get("breaks")?;
    labels.iter().copied().find(|label| invariant_param(label) == param)
}

/// The URL for these settings and the selected invariant.
pub(super) fn url(query: &UrlSearchParams, invariant: Option<&str>) -> String {
    if let Some(label) = invariant {
        query.set("breaks", &invariant_param(label));
    }
    let query = String::from(query.to_string());
    // Without a query, the page opens with a rule disabled.
    format!("/break?{}", if query.is_empty() { "rules=repaired" } else { &query })
}
