//! The service worker that makes the site work offline.

/// Path prefixes of the files that are not precached.
const ONLINE_ONLY: &[&str] = &[
    "source/",
    "repository/",
    "examples/",
    "pictures/",
    "pagefind/",
    "search.json",
    "docs/http-api",
    "_",
    "404.",
    "openapi.",
    "reload.",
    "build-id.",
];

/// Renders `offline.js`, given the path and content hash of every file in the finished site.
pub fn service_worker(files: &[(String, String)]) -> serde_json::Result<String> {
    let precached: Vec<_> = files
        .iter()
        .filter(|(path, _)| !ONLINE_ONLY.iter().any(|prefix| path.starts_with(prefix)))
        .map(|(path, hash)| (url(path), hash))
        .collect();
    Ok(include_str!("../scripts/offline.js")
        .replace("/* files */", &serde_json::to_string(&precached)?))
}

fn url(path: &str) -> String {
    match path {
        "index.html" => "/".to_owned(),
        _ => format!("/{}", path.strip_suffix(".html").unwrap_or(path)),
    }
}
