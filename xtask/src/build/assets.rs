//! Writes styles, fonts and bundles under content-hashed names, and links the pages to them.

use std::fs;
use std::path::Path;

use anyhow::{Context as _, Result};

use crate::build::bundles::{SCRIPTS, read_compressed};
use crate::build::sheets::{APP, BREAKPOINTS, FONTS, HOME, ROOMS_AND_CHALLENGES};
use crate::build::{breakpoints, chunks, fonts};
use crate::fingerprint;
use crate::progress;
use crate::project::{Profile, Project};

/// Replaced by inline styles, which saves a round trip before the first paint.
const HOME_STYLES_LINK: &str = "<link rel=\"stylesheet\" href=\"/home.css\" />";
/// The oldest supported browsers. `layout.html` detects older ones, and the manual names them.
pub(super) const BROWSER_TARGET: &str = "--target=chrome111,firefox121,safari16.4,ios16.4";
const POPOVER_POLYFILL: &str = "node_modules/@oddbird/popover-polyfill";
/// All of CodeMirror's packages have this one's license and author.
const EDITOR: &str = "node_modules/@codemirror/view";
const LIVE_RELOAD: &str = "<script type=\"module\" src=\"/reload.js\"></script>\n";

/// Replacements from plain to hashed URLs, applied in order.
struct Manifest(Vec<(String, String)>);

impl Manifest {
    fn rewrite(&self, text: &str) -> String {
        self.0.iter().fold(text.to_owned(), |text, (plain, hashed)| text.replace(plain, hashed))
    }

    /// Writes a file under a hashed name and records the name.
    fn add(&mut self, dist: &Path, plain: &str, bytes: &[u8]) -> Result<()> {
        let (stem, extension) = plain.split_once('.').context("an asset needs an extension")?;
        let name = format!("{stem}-{}.{extension}", fingerprint::of_bytes(bytes));
        fs::write(dist.join(&name), bytes)?;
        self.0.push((format!("/{plain}"), format!("/{name}")));
        Ok(())
    }

    /// Adds the chunks' files. `/NAME.chunk` expands to one preload link per file in a page, and to
    /// a space-separated list in a script.
    fn add_chunks(&mut self, dist: &Path, bundles: &Path, profile: Profile) -> Result<()> {
        let link = |url: &String| {
            format!(
                r#"<link rel="preload" href="{url}" as="fetch" fetchpriority="low" crossorigin />"#
            )
        };
        let files = chunks::files(bundles)?;
        for chunk in chunks::NAMES {
            let needed = files.iter().filter(|file| chunks::needs(chunk, file));
            let urls: Vec<_> = needed.map(|file| format!("/{file}")).collect();
            let placeholder = format!("/{chunk}.chunk");
            self.0.push((link(&placeholder), urls.iter().map(link).collect()));
            self.0.push((placeholder, urls.join(" ")));
        }
        files
            .iter()
            .try_for_each(|file| self.add(dist, file, &read_compressed(bundles, file, profile)?))
    }
}

/// Adds the assets and the service worker to `dist`, which already holds the generated pages.
pub(crate) fn write(
    project: &Project,
    profile: Profile,
    bundles: &Path,
    dist: &Path,
) -> Result<()> {
    let home_css = styles(project, profile, "home", &[FONTS, HOME])?;
    let app_css = styles(project, profile, "app", &[FONTS, HOME, APP])?;
    let full_css = styles(project, profile, "app-full", &[FONTS, HOME, APP, ROOMS_AND_CHALLENGES])?;
    let later_css = styles(project, profile, "app-later", &[HOME, APP])?;
    let mut manifest = Manifest(fonts::copy(project, dist, &full_css)?);
    manifest.add(dist, "app.css", manifest.rewrite(&app_css).as_bytes())?;
    manifest.add(dist, "app-full.css", manifest.rewrite(&full_css).as_bytes())?;
    manifest.add(dist, "app-later.css", later_css.as_bytes())?;
    manifest.add(dist, "popover.js", popover_polyfill(project)?.as_bytes())?;
    let early = fs::read_to_string(project.path(SCRIPTS).join("early.js"))?;
    manifest.add(dist, "early.js", manifest.rewrite(&early).as_bytes())?;
    manifest.add_chunks(dist, bundles, profile)?;
    manifest.add(dist, "app.wasm", &read_compressed(bundles, "app.wasm", profile)?)?;
    manifest.add(dist, "searcher.wasm", &fs::read(bundles.join("searcher.wasm"))?)?;
    let editor = with_license(project, EDITOR, &script(project, profile, "editor.js")?)?;
    manifest.add(dist, "editor.js", editor.as_bytes())?;
    for script in ["searcher.js", "app.js"] {
        let text = manifest.rewrite(&fs::read_to_string(bundles.join(script))?);
        manifest.add(dist, script, text.as_bytes())?;
    }
    manifest.add(
        dist,
        "site.js",
        manifest.rewrite(&script(project, profile, "site.js")?).as_bytes(),
    )?;
    let home_styles = format!("<style>{home_css}</style>");
    let reload = if profile == Profile::Dev { LIVE_RELOAD } else { "" };
    let mut hashes = Vec::new();
    for file in fingerprint::files_below(dist)? {
        let path = file.strip_prefix(dist)?.to_string_lossy().replace('\\', "/");
        if path.ends_with(".html") {
            // Only the head is rewritten, because a page's text may mention an asset's name.
            let html = fs::read_to_string(&file)?;
            let (head, body) =
                html.split_once("</head>").with_context(|| format!("{path} has no <head>"))?;
            let head = manifest.rewrite(&head.replace(HOME_STYLES_LINK, &home_styles));
            fs::write(&file, format!("{head}{reload}</head>{body}"))?;
        }
        hashes.push((path, fingerprint::of_bytes(&fs::read(&file)?)));
    }
    fs::write(dist.join("offline.js"), site::service_worker(&hashes)?)?;
    Ok(())
}

/// The menus' fallback for older browsers.
fn popover_polyfill(project: &Project) -> Result<String> {
    let code = fs::read_to_string(project.path(POPOVER_POLYFILL).join("dist/popover.min.js"))?;
    with_license(project, POPOVER_POLYFILL, &code)
}

fn with_license(project: &Project, package: &str, code: &str) -> Result<String> {
    Ok(format!("/*\n{}*/\n{code}", fs::read_to_string(project.path(package).join("LICENSE"))?))
}

/// Bundles a script that needs no wasm.
fn script(project: &Project, profile: Profile, name: &str) -> Result<String> {
    let output = project.scratch(profile.name()).join(name);
    let mut command = project.command(project.node_bin("esbuild"));
    command
        .arg(project.path(SCRIPTS).join(name))
        .args(["--bundle", "--format=esm", BROWSER_TARGET, "--log-level=warning"])
        .arg("--external:/app.js")
        .args((profile == Profile::Release).then_some("--minify"))
        .arg(format!("--outfile={}", output.display()));
    progress::run(project, &format!("page: {name}"), &mut command)?;
    fs::read_to_string(&output).with_context(|| format!("cannot read {}", output.display()))
}

/// Concatenates the selected stylesheets in name order, and rewrites them for the oldest supported
/// browsers. A release build also minifies them.
fn styles(project: &Project, profile: Profile, name: &str, lists: &[&[&str]]) -> Result<String> {
    let (mut css, mut sheets) = (String::new(), lists.concat());
    sheets.sort_unstable();
    for sheet in sheets {
        let file = project.path("assets/styles").join(sheet);
        css += &fs::read_to_string(file).with_context(|| format!("cannot read {sheet}"))?;
        css.push('\n');
    }
    let folder = project.scratch(profile.name());
    let whole = folder.join(format!("{name}.css"));
    let output = folder.join(format!("{name}-built.css"));
    let breakpoints = fs::read_to_string(project.path("assets/styles").join(BREAKPOINTS))?;
    fs::write(&whole, breakpoints::expand(&css, &breakpoints)?)?;
    let mut command = project.command(project.node_bin("esbuild"));
    command
        .arg(&whole)
        .args([BROWSER_TARGET, "--log-level=warning"])
        .args((profile == Profile::Release).then_some("--minify"))
        .arg(format!("--outfile={}", output.display()));
    progress::run(project, &format!("page: styles of {name}"), &mut command)?;
    fs::read_to_string(&output).with_context(|| format!("cannot read {}", output.display()))
}
