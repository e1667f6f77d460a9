//! The HTML pages, and what they load: each file is named in the one before it. What there is to
//! read in them is text.rs.
//!
//! Every address is a file. The first page has a program, styles and fonts of its own with no
//! more than it needs: on a slow phone it runs after half the time (frontend/e2e/phone.mjs). All
//! others have the whole program. What has no file is answered with
//! 404.html, whose program says that there is nothing.
//!
//! Invariant: the sources name each other plainly (`/app.js`, `/home.css`, `/fonts/x.woff2`);
//! the hashed names are put in here and nowhere else.

use std::fs;
use std::path::Path;

use anyhow::{Context as _, Result};
use lessons::article::Article;
use lessons::catalogue::Entry;
use lessons::lesson::Lesson;
use serde::de::DeserializeOwned;

use crate::build::fonts;
use crate::fingerprint;
use crate::moved;
use crate::progress;
use crate::project::{Profile, Project};
use crate::text::{self, Text, escaped};

/// The sheets that the first page needs; the one with its fonts is nobody else's.
const FIRST_SHEETS: &[&str] = &["10-", FIRST_FONTS, "20-", "22-", "30-", "32-", "40-"];
const FIRST_FONTS: &str = "12-";
/// Where they go in the first page itself.
const FIRST_STYLES: &str = "<link rel=\"stylesheet\" href=\"/home.css\" />";

const FIRST_DESCRIPTION: &str = "A lab for leases, fencing tokens and two-phase commit on real \
     Durable Objects: pause a holder, send a stale token, kill a coordinator, and watch what is \
     refused and what stays in doubt.";
const WORKBENCH_DESCRIPTION: &str = "Build a scene of your own: clients, leases, fenced stores and \
     transfers, with every fault. It becomes a script, a link and a picture that opens again.";
const PROGRESS_DESCRIPTION: &str = "Take what you have finished to another browser.";
const LABS_DESCRIPTION: &str = "Let your own program hold a lease over plain HTTP, lose its \
     messages, and see where it went wrong.";
const ROOM_DESCRIPTION: &str = "Take a lesson together: one drives, all see the same step, vote on \
     what will happen, and can try it themselves.";
const BREAK_DESCRIPTION: &str = "Switch rules of two-phase commit off, and get the shortest \
     schedule that breaks it, replayed on real objects.";

const CLAIMS_DESCRIPTION: &str = "Every claim of the two papers, with what became of it on real \
     objects, and the step of a lesson that shows it.";

/// What differs from page to page.
struct Page {
    /// Below `dist/`.
    file: String,
    /// `home` or `app`.
    program: &'static str,
    title: String,
    description: String,
    /// A file that the program asks for at once.
    data: Option<String>,
    text: Text,
}

/// Plain names and what they have become.
#[derive(Default)]
struct Names(Vec<(String, String)>);

impl Names {
    fn put_into(&self, text: &str) -> String {
        self.0.iter().fold(text.to_owned(), |text, (plain, hashed)| text.replace(plain, hashed))
    }

    /// Writes a file under a name with a hash.
    fn write(&mut self, dist: &Path, plain: &str, bytes: &[u8]) -> Result<()> {
        let (stem, extension) = plain.split_once('.').context("a file has an extension")?;
        let name = format!("{stem}-{}.{extension}", fingerprint::of_bytes(bytes));
        fs::write(dist.join(&name), bytes)?;
        self.0.push((format!("/{plain}"), format!("/{name}")));
        Ok(())
    }
}

/// Writes all pages; `programs` has their scripts and wasm, `published` the lessons.
pub(crate) fn write(
    project: &Project,
    profile: Profile,
    (programs, published): (&Path, &Path),
    dist: &Path,
) -> Result<()> {
    let path = project.path("frontend/site/templates/layout.html");
    let template =
        fs::read_to_string(&path).with_context(|| format!("cannot read {}", path.display()))?;
    let whole = styles(project, profile, "app", |sheet| !sheet.starts_with(FIRST_FONTS))?;
    let first = styles(project, profile, "home", |sheet| {
        FIRST_SHEETS.iter().any(|start| sheet.starts_with(start))
    })?;
    let mut names = Names(fonts::copy(project, dist, &[&whole, &first, &template])?);
    names.write(dist, "app.css", names.put_into(&whole).as_bytes())?;
    let first = format!("<style>{}</style>", names.put_into(&first));
    names.write(dist, "early.js", include_bytes!("../../../frontend/site/scripts/early.js"))?;
    // The first page's script names the whole program, which it fetches later.
    for program in ["searcher", "app", "home"] {
        let wasm = format!("{program}.wasm");
        names.write(dist, &wasm, &fs::read(programs.join(&wasm))?)?;
        let script = format!("{program}.js");
        let text = names.put_into(&fs::read_to_string(programs.join(&script))?);
        names.write(dist, &script, text.as_bytes())?;
    }
    for page in pages(project, published)? {
        let mut html = names.put_into(&page.fill(&template));
        // A slow phone paints the first page after 1.0 s instead of 1.2 (frontend/e2e/phone.mjs).
        html = html.replace(FIRST_STYLES, &first);
        if profile == Profile::Dev {
            let reload = "<script type=\"module\" src=\"/reload.js\"></script>\n</head>";
            html = html.replace("</head>", reload);
        }
        fs::write(dist.join(&page.file), html)?;
    }
    let offline = include_str!("../../../frontend/site/scripts/offline.js")
        .replace("/* files */", &serde_json::to_string(&kept_offline(dist)?)?)
        .replace("/* moved */", &serde_json::to_string(&moved::lessons())?);
    fs::write(dist.join("offline.js"), offline)?;
    fs::write(dist.join("again.js"), include_str!("../../../frontend/site/scripts/again.js"))?;
    Ok(())
}

/// The addresses of all that the pages need without a network, each with a digest of what is there.
fn kept_offline(dist: &Path) -> Result<Vec<(String, String)>> {
    const LEFT_OUT: &[&str] =
        &["source/", "pictures/", "_", "404.", "openapi.", "reload.", "build-id."];
    let mut addresses = Vec::new();
    for file in fingerprint::files_below(dist)? {
        let name = file.strip_prefix(dist)?.to_string_lossy().replace('\\', "/");
        if LEFT_OUT.iter().any(|start| name.starts_with(start)) {
            continue;
        }
        let page = name.strip_suffix(".html").map(|page| if page == "index" { "" } else { page });
        let digest = fingerprint::of_bytes(&fs::read(&file)?);
        addresses.push((format!("/{}", page.unwrap_or(&name)), digest));
    }
    Ok(addresses)
}

fn pages(project: &Project, published: &Path) -> Result<Vec<Page>> {
    let course: Vec<Entry> = read(&published.join("lessons/index.json"))?;
    // A lesson that is new has none until its test has been run (frontend/src/stills.rs).
    let still = |name: &str| {
        fs::read_to_string(project.path(format!("frontend/stills/{name}.html"))).unwrap_or_default()
    };
    let page = |file: &str, title: &str, description: &str, text: Text| Page {
        file: file.to_owned(),
        program: "app",
        title: title.to_owned(),
        description: description.to_owned(),
        data: None,
        text,
    };
    let first = fs::read_to_string(project.path("frontend/site/templates/home.html"))?;
    let first = text::home(&first, &still("index"), &course);
    let mut pages = vec![
        Page {
            program: "home",
            data: Some("/lessons/index.json".to_owned()),
            ..page("index.html", "Leases, fences and transactions, live", FIRST_DESCRIPTION, first)
        },
        page("break.html", "Break it for me", BREAK_DESCRIPTION, text::break_it()),
        page("lab.html", "The workbench", WORKBENCH_DESCRIPTION, text::workbench()),
        page("embed.html", "A scene", WORKBENCH_DESCRIPTION, text::embedded()),
        page("progress.html", "Your progress", PROGRESS_DESCRIPTION, text::progress()),
        page("labs.html", "Your own program", LABS_DESCRIPTION, text::labs()),
        page("room.html", "A room", ROOM_DESCRIPTION, text::room()),
        page("404.html", "Not found", FIRST_DESCRIPTION, text::not_found()),
    ];
    let findings = text::claims(&read(&published.join("findings.json"))?);
    pages.push(Page {
        data: Some("/findings.json".to_owned()),
        ..page("claims.html", "What the papers claim", CLAIMS_DESCRIPTION, findings)
    });
    for file in fingerprint::files_below(&published.join("articles"))? {
        let article: Article = read(&file)?;
        let data = Some(format!("/articles/{}.json", article.slug));
        let file = format!("{}.html", article.slug);
        let text = text::article(&article);
        pages.push(Page { data, ..page(&file, &article.title, &article.summary, text) });
    }
    for entry in course.iter().filter(|entry| entry.available) {
        let Entry { slug, summary, .. } = entry;
        let lesson: Lesson = read(&published.join(format!("lessons/{slug}.json")))?;
        let stills = [still(&format!("{slug}-begins")), still(slug)];
        let text = text::lesson(&lesson, &course, stills.each_ref().map(String::as_str))?;
        let data = Some(format!("/lessons/{slug}.json"));
        let file = format!("lessons/{slug}.html");
        pages.push(Page { data, ..page(&file, &entry.heading(), summary, text) });
    }
    Ok(pages)
}

fn read<T: DeserializeOwned>(file: &Path) -> Result<T> {
    let text =
        fs::read_to_string(file).with_context(|| format!("cannot read {}", file.display()))?;
    serde_json::from_str(&text).with_context(|| format!("{} is of another kind", file.display()))
}

impl Page {
    /// The template is written as the first page's.
    fn fill(&self, template: &str) -> String {
        let mut html = template
            .replace("TITLE", &escaped(&self.title))
            .replace("DESCRIPTION", &escaped(&self.description.replace('`', "")));
        if self.program != "home" {
            html = html.replace("/home.", &format!("/{}.", self.program));
            html = html.replace("-first.woff2", ".woff2");
        }
        html = match &self.data {
            Some(data) => html.replace("DATA", data),
            None => {
                html.lines().filter(|line| !line.contains("DATA")).collect::<Vec<_>>().join("\n")
            }
        };
        let Text { kind, crumb, main } = &self.text;
        html = html.replace("KIND", kind.word()).replace("CRUMB", crumb);
        // Last, because it may have such words of its own.
        html = html.replace("TEXT", main);
        // They are for who reads the source.
        while let Some((before, comment)) = html.split_once("<!--") {
            let after = comment.split_once("-->").map_or("", |(_, after)| after.trim_start());
            html = format!("{before}{after}");
        }
        html
    }
}

/// The sheets that are wanted, in the order of their names, in one text.
fn styles(
    project: &Project,
    profile: Profile,
    name: &str,
    is_wanted: impl Fn(&str) -> bool,
) -> Result<String> {
    let mut css = String::new();
    for file in fingerprint::files_below(&project.path("assets/styles"))? {
        let sheet = file.file_name().and_then(|name| name.to_str()).unwrap_or_default();
        if sheet.ends_with(".css") && is_wanted(sheet) {
            css.push_str(&fs::read_to_string(&file)?);
            css.push('\n');
        }
    }
    if profile == Profile::Dev {
        return Ok(css);
    }
    let folder = project.scratch("release");
    let whole = folder.join(format!("{name}.css"));
    let minified = folder.join(format!("{name}-min.css"));
    fs::write(&whole, css)?;
    let mut command = project.command(project.node_bin("esbuild"));
    command
        .arg(&whole)
        .args(["--minify", "--log-level=warning"])
        .arg(format!("--outfile={}", minified.display()));
    progress::run(project, &format!("page: styles of {name}"), &mut command)?;
    fs::read_to_string(&minified).with_context(|| format!("cannot read {}", minified.display()))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_page_says_what_it_is_and_loads_its_own_program() {
        let template = "<!-- why -->\n<title>TITLE</title>\n<meta content=\"DESCRIPTION\">\n<link href=\"DATA\">\n\
                        <link href=\"/home.css\"><link href=\"/fonts/a-first.woff2\">\nKIND CRUMB TEXT";
        let page = Page {
            file: "lessons/x.html".to_owned(),
            program: "app",
            title: "A < B".to_owned(),
            description: "`If-Match` & \"more\"".to_owned(),
            data: None,
            text: text::not_found(),
        };
        let main = &page.text.main;
        assert_eq!(
            page.fill(template),
            "<title>A &lt; B</title>\n<meta content=\"If-Match &amp; &quot;more&quot;\">\n\
             <link href=\"/app.css\"><link href=\"/fonts/a.woff2\">\ntool  MAIN"
                .replace("MAIN", main)
        );
    }
}
