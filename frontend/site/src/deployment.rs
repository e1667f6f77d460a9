//! The status page, and the scripts for it, the access code dialog and the CLI download.

use crate::layout::{Kind, Page};

const SCRIPTS: [(&str, &str); 6] = [
    ("access.js", include_str!("../scripts/deployment/access.js")),
    ("api.js", include_str!("../scripts/deployment/api.js")),
    ("cli.js", include_str!("../scripts/deployment/cli.js")),
    ("self-test.js", include_str!("../scripts/deployment/self-test.js")),
    ("simulation.js", include_str!("../scripts/deployment/simulation.js")),
    ("status.js", include_str!("../scripts/deployment/status.js")),
];

pub(crate) fn status_page() -> Page {
    let description = "This deployment's version and usage, and a self-test to run before a talk.";
    let html = include_str!("../templates/status.html").to_owned();
    Page::new(Kind::Static, "status", "Deployment status", description, html)
}

pub(crate) fn scripts() -> [(String, String); 6] {
    SCRIPTS.map(|(name, source)| (format!("deployment/{name}"), source.to_owned()))
}
