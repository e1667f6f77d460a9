//! The HTML document around each page's content.

use askama::Template;
use lessons::catalog::{Entry, PATH_START};

use crate::cli_download;
use crate::navigation::{Outline, SECTIONS};

/// Decides what a page loads, and how the app replaces the prerendered text.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Kind {
    /// Has its own smaller stylesheet. Only its running system is interactive.
    Home,
    Lesson,
    /// An interactive page with little text.
    Tool,
    /// A tool in another site's frame, without the header and footer.
    Embed,
    /// Loads no wasm, unless the reader runs an experiment.
    Static,
}

#[derive(Template)]
#[template(path = "layout.html")]
struct Layout<'a> {
    page: &'a Page,
    outline: &'a Outline,
}

pub(crate) struct Page {
    kind: Kind,
    /// Relative to the site's root, without `.html`.
    path: String,
    title: String,
    description: String,
    /// A JSON file that the bundle fetches on startup.
    preload: Option<String>,
    main_html: String,
}

impl Page {
    pub(crate) fn new(
        kind: Kind,
        path: &str,
        title: &str,
        description: &str,
        main_html: String,
    ) -> Self {
        Self {
            kind,
            path: path.to_owned(),
            title: title.to_owned(),
            description: description.replace('`', ""),
            preload: None,
            main_html: cli_download::mark_commands(main_html),
        }
    }

    pub(crate) fn with_preload(self, url: &str) -> Self {
        Self { preload: Some(url.to_owned()), ..self }
    }

    fn stylesheet(&self) -> &'static str {
        match (self.kind, self.path.as_str()) {
            (Kind::Home, _) => "home",
            (_, path) if path == "room" || path.starts_with("challenges") => "app-full",
            _ => "app",
        }
    }

    /// The wasm chunks that the page needs at startup. See `frontend/src/chunks.rs`.
    fn chunks(&self) -> &'static [&'static str] {
        match (self.kind, self.path.as_str()) {
            (Kind::Static, _) => &[],
            (Kind::Home, _) => &["running"],
            (Kind::Lesson, _) => &["lesson"],
            (_, path) if path.starts_with("challenges/") => &["challenge"],
            (_, "room") => &["room"],
            (_, "lab") => &["tools", "simulator"],
            (_, "embed") => &["tools", "simulator"],
            _ => &["tools"],
        }
    }

    /// Whether `cargo xtask images` draws a link preview for this page.
    fn has_own_preview(&self) -> bool {
        self.path.starts_with("lessons/") || self.path.starts_with("challenges/")
    }

    fn is_lesson(&self, entry: &Entry) -> bool {
        self.path.strip_prefix("lessons/") == Some(entry.slug.as_str())
    }

    pub(crate) fn into_file(self, outline: &Outline) -> askama::Result<(String, String)> {
        Ok((format!("{}.html", self.path), Layout { page: &self, outline }.render()?))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn render(kind: Kind) -> String {
        let page = Page::new(kind, "x", "A < B", "`If-Match` & \"more\"", "<main></main>".into());
        page.into_file(&Outline::default()).unwrap().1
    }

    #[test]
    fn metadata_is_escaped() {
        let html = render(Kind::Tool);
        assert!(html.contains("<title>A &#60; B · Fencepost</title>"));
        assert!(html.contains("content=\"If-Match &#38; &#34;more&#34;\""));
        assert!(html.contains("<main></main>"));
    }

    #[test]
    fn a_page_loads_only_what_it_needs() {
        let loads = |kind| {
            ["/app.wasm", "/home.css", "/lesson.chunk"].map(|name| render(kind).contains(name))
        };
        assert_eq!(loads(Kind::Home), [true, true, false]);
        assert_eq!(loads(Kind::Lesson), [true, false, true]);
        assert_eq!(loads(Kind::Static), [false, false, false]);
    }
}
