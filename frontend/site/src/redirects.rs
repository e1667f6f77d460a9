//! Redirects from aliases, former lesson URLs and source files, and rewrites for lab, room and CLI URLs.

use lessons::former_names;

use crate::cli_download::ARCHIVE;
use crate::releases;

/// Each suffix that a former lesson URL may have, with its current equivalent.
const SUFFIXES: [(&str, &str); 4] = [("", ""), ("/", ""), (".html", ""), (".json", ".json")];

/// URLs that a visitor may guess from the site's labels, and their pages.
const ALIASES: [(&str, &str); 5] = [
    ("/course", "/#course"),
    ("/sandbox", "/lab"),
    ("/workshop", "/room"),
    ("/recipes", "/in-our-system"),
    ("/deploy", "/docs/deployment"),
];

/// Pairs of former and current lesson URLs.
pub(crate) fn lessons() -> Vec<(String, String)> {
    let forms = former_names::all().flat_map(|(former, current)| {
        SUFFIXES.map(|(suffix, current_suffix)| {
            (format!("/lessons/{former}{suffix}"), format!("/lessons/{current}{current_suffix}"))
        })
    });
    forms.collect()
}

/// The file `_redirects`, as Cloudflare's static assets read it.
///
/// Query strings are preserved. The status is 302 because browsers cache a 301, which would break
/// after a rollback to a release that only has the old URL.
pub(crate) fn file(sources: Vec<(String, String)>) -> String {
    let aliases = ALIASES.map(|(from, to)| (from.to_owned(), to.to_owned()));
    // Wildcards go last: rules after one count as dynamic, which is slower and limited to 100.
    let exact = lessons()
        .into_iter()
        .chain(aliases)
        .chain(sources)
        .map(|(from, to)| format!("{from} {to} 302\n"));
    // Each release and each build has its own URL for the CLI, and a saved command must survive an
    // upgrade.
    let released = releases::all().into_iter().map(|it| format!("/fencepost-{}.tgz", it.version));
    let cli = released.chain(["/cli/*".to_owned()]).map(|from| format!("{from} /{ARCHIVE} 200\n"));
    // All labs share one page, and so do all rooms.
    exact.chain(cli).chain(["/labs/* /labs 200\n/room/* /room 200\n".to_owned()]).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn former_lesson_urls_redirect() {
        let redirects = file(Vec::new());
        for line in [
            "/lessons/03-the-paused-holder /lessons/the-paused-holder 302",
            "/lessons/03-the-paused-holder/ /lessons/the-paused-holder 302",
            "/lessons/03-the-paused-holder.html /lessons/the-paused-holder 302",
            "/lessons/03-the-paused-holder.json /lessons/the-paused-holder.json 302",
        ] {
            assert!(redirects.lines().any(|rule| rule == line), "{line}");
        }
        assert!(redirects.ends_with("\n/labs/* /labs 200\n/room/* /room 200\n"));
    }
}
