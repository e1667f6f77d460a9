//! Redirects from aliases and source files, and rewrites for lab, room and CLI URLs.

use crate::cli_download::ARCHIVE;
use crate::releases;

/// URLs that a visitor may guess from the site's labels, and their pages.
const ALIASES: [(&str, &str); 5] = [
    ("/course", "/#course"),
    ("/sandbox", "/lab"),
    ("/workshop", "/room"),
    ("/recipes", "/in-our-system"),
    ("/deploy", "/docs/deployment"),
];

/// The file `_redirects`, as Cloudflare's static assets read it.
///
/// Query strings are preserved. The status is 302 because browsers cache a 301, and a file's
/// page can change.
pub(crate) fn file(sources: Vec<(String, String)>) -> String {
    let aliases = ALIASES.map(|(from, to)| (from.to_owned(), to.to_owned()));
    // Wildcards go last: rules after one count as dynamic, which is slower and limited to 100.
    let exact = aliases.into_iter().chain(sources).map(|(from, to)| format!("{from} {to} 302\n"));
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
    fn aliases_redirect_and_wildcards_come_last() {
        let redirects = file(Vec::new());
        assert!(redirects.lines().any(|rule| rule == "/sandbox /lab 302"));
        assert!(redirects.ends_with("\n/labs/* /labs 200\n/room/* /room 200\n"));
    }
}
