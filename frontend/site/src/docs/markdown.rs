//! Renders one page of the manual. Its links and anchors work both on GitHub and on the site.

use pulldown_cmark::{Event, HeadingLevel, Options, Parser, Tag, TagEnd, html};

pub(super) const INDEX: &str = "docs/README.md";

/// Opens a code block with a Copy button, like `templates/take_home/listing.html`.
const CODE_BLOCK_START: &str = "<div class=\"sql listing\">\
    <p class=\"copying\" data-pagefind-ignore>\
    <button class=\"button small\" type=\"button\">Copy</button><span role=\"status\"></span></p>\
    <pre tabindex=\"0\">";
/// The examples' server, which `scripts/site/origin.js` replaces with the site that serves the page.
const HOST: &str = "HOST=http://127.0.0.1:8787";
const MARKED_HOST: &str = "HOST=<span class=\"site-origin\">http://127.0.0.1:8787</span>";

pub(super) struct Document {
    pub(super) url: String,
    pub(super) title: String,
    /// The first paragraph, as plain text.
    pub(super) summary: String,
    pub(super) html: String,
    pub(super) headings: Vec<Heading>,
    pub(super) links: Vec<Link>,
}

pub(super) struct Heading {
    level: HeadingLevel,
    pub(super) id: String,
    pub(super) text: String,
    /// The index in `Document::links` of the first link after this heading.
    pub(super) first_link: usize,
}

/// A link to a file in the repository.
pub(super) struct Link {
    /// Relative to the repository's root.
    pub(super) path: String,
    pub(super) anchor: Option<String>,
}

impl Document {
    pub(super) fn parse(path: &str, markdown: &str) -> Self {
        let source: Vec<_> = Parser::new_ext(markdown, Options::ENABLE_TABLES).collect();
        let mut events = source.clone();
        let (mut headings, mut links, mut summary) = (Vec::new(), Vec::new(), None);
        for (index, event) in events.iter_mut().enumerate() {
            match event {
                Event::Start(Tag::Heading { level, id, .. }) => {
                    let text = block_text(&source[index..]);
                    let anchor = unique_anchor(&text, &headings);
                    *id = Some(anchor.clone().into());
                    let first_link = links.len();
                    headings.push(Heading { level: *level, id: anchor, text, first_link });
                }
                Event::Start(Tag::Paragraph) if summary.is_none() => {
                    summary = Some(block_text(&source[index..]))
                }
                Event::Start(Tag::Link { dest_url, .. } | Tag::Image { dest_url, .. })
                    if !dest_url.contains("://") =>
                {
                    let link = Link::resolve(path, dest_url);
                    let fragment = link.anchor.as_ref().map(|id| format!("#{id}"));
                    *dest_url = (url(&link.path) + &fragment.unwrap_or_default()).into();
                    links.push(link);
                }
                // Comments delimit generated sections. Any other raw HTML is shown as text.
                Event::Html(raw) | Event::InlineHtml(raw) => {
                    *event =
                        Event::Text(if raw.starts_with("<!--") { "".into() } else { raw.clone() });
                }
                _ => {}
            }
        }
        let mut rendered = String::new();
        html::push_html(&mut rendered, events.into_iter());
        Self {
            url: url(path),
            title: headings.first().map_or(path, |heading| &heading.text).to_owned(),
            summary: summary.unwrap_or_default(),
            // Wide blocks scroll horizontally, so they must be focusable.
            html: rendered
                .replace("<pre>", CODE_BLOCK_START)
                .replace("</pre>", "</pre></div>")
                .replace(HOST, MARKED_HOST)
                .replace("<table>", "<table tabindex=\"0\">"),
            headings,
            links,
        }
    }

    pub(super) fn sections(&self) -> impl Iterator<Item = &Heading> {
        self.headings.iter().filter(|heading| heading.level == HeadingLevel::H2)
    }
}

impl Link {
    fn resolve(from: &str, target: &str) -> Self {
        let (relative, anchor) =
            target.split_once('#').map_or((target, None), |(path, id)| (path, Some(id.to_owned())));
        let mut segments: Vec<_> = from.split('/').collect();
        if !relative.is_empty() {
            segments.pop();
        }
        for segment in relative.split('/') {
            match segment {
                "" | "." => {}
                ".." if !segments.is_empty() => _ = segments.pop(),
                _ => segments.push(segment),
            }
        }
        Self { path: segments.join("/"), anchor }
    }
}

/// The URL at which the site serves a repository file.
fn url(path: &str) -> String {
    match path.strip_suffix(".md") {
        _ if path == INDEX => "/docs".to_owned(),
        Some(page) if page.starts_with("docs/") => format!("/{page}"),
        _ => super::repository::url(path),
    }
}

/// The plain text of the heading or paragraph that `events` starts with.
fn block_text(events: &[Event<'_>]) -> String {
    events
        .iter()
        .take_while(|event| !matches!(event, Event::End(TagEnd::Heading(_) | TagEnd::Paragraph)))
        .map(|event| match event {
            Event::Text(text) | Event::Code(text) => text.as_ref(),
            Event::SoftBreak => " ",
            _ => "",
        })
        .collect()
}

/// Lowercases the text, drops punctuation, and adds a number if the anchor is taken.
fn unique_anchor(text: &str, earlier: &[Heading]) -> String {
    let base = crate::inline::anchor(text);
    let mut anchor = base.clone();
    let mut count = 0;
    while earlier.iter().any(|heading| heading.id == anchor) {
        count += 1;
        anchor = format!("{base}-{count}");
    }
    anchor
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn links_point_at_the_site() {
        let text = "[a](cli.md#flags) [b](README.md) [c](../worker/src/lib.rs) [d](https://example.com/x.md)";
        let html = Document::parse("docs/x.md", text).html;
        for url in [
            "/docs/cli#flags",
            "/docs",
            "/source/repository/worker-src-lib.rs.txt",
            "https://example.com/x.md",
        ] {
            assert!(html.contains(&format!("href=\"{url}\"")), "{url}: {html}");
        }
    }

    #[test]
    fn repeated_headings_get_distinct_anchors() {
        let document = Document::parse("docs/x.md", "# X\n## Run `a_b`, once\n## Run `a_b`, once");
        let ids: Vec<_> = document.sections().map(|heading| &heading.id).collect();
        assert_eq!(ids, ["run-a_b-once", "run-a_b-once-1"]);
    }

    #[test]
    fn raw_html_is_text_and_comments_are_dropped() {
        let html = Document::parse("docs/x.md", "<!-- x -->\n\na <b>").html;
        assert_eq!(html.trim(), "<p>a &lt;b&gt;</p>");
    }
}
