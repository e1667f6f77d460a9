//! A search in the address of the page, so that it can be linked.

use search::names::stable_name;
use web_sys::UrlSearchParams;

/// How often something may happen: its word in the address, its label, the most that can be
/// searched, and where the number is.
pub(super) type Limit<T> = (&'static str, &'static str, u8, fn(&mut T) -> &mut u8);

/// What the address says, if it is about this; one about nothing is about a transfer.
pub(super) fn read(about: Option<&str>) -> Option<UrlSearchParams> {
    let query = web_sys::window()?.location().search().ok()?;
    let query = UrlSearchParams::new_with_str(&query).ok()?;
    (query.get("about").as_deref() == about).then_some(query)
}

/// Takes over the numbers that the address names. One that is too large is as usual.
pub(super) fn read_limits<T>(query: &UrlSearchParams, limits: &[Limit<T>], times: &mut T) {
    for (word, _, max, place) in limits {
        let number = query.get(word).and_then(|text| text.parse::<u8>().ok());
        if let Some(n) = number.filter(|n| n <= max) {
            *place(times) = n;
        }
    }
}

/// Sets the rules that the address names: those that are `off`, then those that are `on`.
pub(super) fn read_switches(query: &UrlSearchParams, mut set: impl FnMut(&str, bool)) {
    for (word, on) in [("off", false), ("on", true)] {
        query.get(word).unwrap_or_default().split(',').for_each(|rule| set(rule, on));
    }
}

/// Names the numbers that are not as usual.
pub(super) fn write_limits<T>(
    query: &UrlSearchParams,
    limits: &[Limit<T>],
    (mut times, mut usual): (T, T),
) {
    for (word, _, _, place) in limits {
        let n = *place(&mut times);
        if n != *place(&mut usual) {
            query.set(word, &n.to_string());
        }
    }
}

/// An invariant's value in the `breaks` query parameter, such as `no-lost-update`.
pub(super) fn word_of_promise(words: &str) -> String {
    stable_name(words).replace(", ", "-").replace([' ', '\''], "-")
}

/// The promise of the address, if it is one of these.
pub(super) fn promise(known: &[&'static str]) -> Option<&'static str> {
    let query = web_sys::window()?.location().search().ok()?;
    let word = UrlSearchParams::new_with_str(&query).ok()?.get("breaks")?;
    known.iter().copied().find(|words| word_of_promise(words) == word)
}

/// The URL for these settings and the selected invariant.
pub(super) fn url(query: &UrlSearchParams, promise: Option<&str>) -> String {
    if let Some(words) = promise {
        query.set("breaks", &word_of_promise(words));
    }
    let query = String::from(query.to_string());
    if query.is_empty() { "/break".to_owned() } else { format!("/break?{query}") }
}
