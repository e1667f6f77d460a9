//! `cargo xtask images`: photographs the running site, for link previews and the README.
//!
//! The images are checked in, so that a build needs no browser.

use anyhow::Result;

use crate::build;
use crate::progress;
use crate::project::{Profile, Project};
use crate::runtime::TestServer;
use crate::setup::browsers;

/// Regenerates the named images, or all of them.
pub(crate) fn generate(project: &Project, names: &[String]) -> Result<()> {
    build::build(project, Profile::Dev)?;
    let chromium = browsers::ensure(project)?;
    let server = TestServer::start(project, Profile::Dev)?;
    let mut command = project.command("node");
    command.arg(project.path("xtask/src/images/generate.mjs")).args(names);
    command.env("CHROMIUM", chromium).env("FENCEPOST_URL", server.url());
    progress::run(project, "images", &mut command)?;
    Ok(())
}
