//! The HTML document around each page's content.

use askama::Template;

/// Decides which bundle a page loads and how the bundle replaces the prerendered text.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Kind {
    /// Has its own smaller bundle, styles and fonts.
    Home,
    Lesson,
    /// An article, which is complete without the bundle.
    Reading,
    /// An interactive page with little text.
    Tool,
    /// Loads no wasm.
    Static,
}

impl Kind {
    /// The `data-page` attribute, which `scripts/shell.js` and the styles read.
    fn attribute(self) -> &'static str {
        match self {
            Self::Home => "home",
            Self::Lesson => "lesson",
            Self::Reading => "reading",
            Self::Tool => "tool",
            Self::Static => "static",
        }
    }

    fn bundle(self) -> &'static str {
        if self == Self::Home { "home" } else { "app" }
    }

    fn font_suffix(self) -> &'static str {
        if self == Self::Home { "-first" } else { "" }
    }
}

#[derive(Template)]
#[template(path = "layout.html")]
pub(crate) struct Page {
    kind: Kind,
    /// Relative to the site's root, without `.html`.
    path: String,
    title: String,
    description: String,
    /// A JSON file that the bundle fetches on startup.
    preload: Option<String>,
    /// The URL and label of the breadcrumb's first link.
    parent: Option<(&'static str, &'static str)>,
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
            parent: None,
            main_html,
        }
    }

    pub(crate) fn with_preload(self, url: &str) -> Self {
        Self { preload: Some(url.to_owned()), ..self }
    }

    pub(crate) fn with_parent(self, url: &'static str, label: &'static str) -> Self {
        Self { parent: Some((url, label)), ..self }
    }

    pub(crate) fn into_file(self) -> askama::Result<(String, String)> {
        Ok((format!("{}.html", self.path), self.render()?))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn render(kind: Kind) -> String {
        Page::new(kind, "x", "A < B", "`If-Match` & \"more\"", "<main></main>".into()).to_string()
    }

    #[test]
    fn metadata_is_escaped() {
        let html = render(Kind::Tool);
        assert!(html.contains("<title>A &#60; B · Fencepost</title>"));
        assert!(html.contains("content=\"If-Match &#38; &#34;more&#34;\""));
        assert!(html.contains("<main></main>"));
    }

    #[test]
    fn a_page_loads_only_its_own_bundle() {
        let loads = |kind| {
            ["/home.wasm", "-first.woff2", "/app.wasm"].map(|name| render(kind).contains(name))
        };
        assert_eq!(loads(Kind::Home), [true, true, false]);
        assert_eq!(loads(Kind::Lesson), [false, false, true]);
        assert_eq!(loads(Kind::Static), [false, false, false]);
    }
}
