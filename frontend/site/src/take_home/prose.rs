//! Renders the Markdown that comes with the reference Workers and the exercises.

use anyhow::{Context as _, Result};
use askama::Template as _;
use pulldown_cmark::{CodeBlockKind, Event, Options, Parser, Tag, TagEnd, html};

use super::listing::Listing;
use crate::inline::anchor;

/// Renders `markdown` with highlighted code. `url_of` gives the page of a linked file.
pub(super) fn render(markdown: &str, url_of: &dyn Fn(&str) -> Option<String>) -> Result<String> {
    let mut source =
        Parser::new_ext(markdown, Options::ENABLE_TABLES).collect::<Vec<_>>().into_iter();
    let mut events = Vec::new();
    while let Some(mut event) = source.next() {
        match &mut event {
            Event::Start(Tag::CodeBlock(CodeBlockKind::Fenced(language))) => {
                let listing = Listing::snippet(&block_text(&mut source), language);
                event = Event::Html(listing.render()?.into());
            }
            Event::Start(Tag::Heading { id, .. }) => {
                *id = Some(anchor(&block_text(source.clone())).into());
            }
            Event::Start(Tag::Link { dest_url, .. })
                if !dest_url.contains("://") && !dest_url.starts_with('#') =>
            {
                let (path, fragment) =
                    dest_url.split_at(dest_url.find('#').unwrap_or(dest_url.len()));
                let url =
                    url_of(path).with_context(|| format!("the site has no page for {path}"))?;
                *dest_url = (url + fragment).into();
            }
            Event::Html(raw) | Event::InlineHtml(raw) => event = Event::Text(raw.clone()),
            _ => {}
        }
        events.push(event);
    }
    let mut rendered = String::new();
    html::push_html(&mut rendered, events.into_iter());
    // Wide tables scroll horizontally, so they must be focusable.
    Ok(rendered.replace("<table>", "<table tabindex=\"0\">"))
}

/// Consumes the rest of a heading or code block, and returns its text.
fn block_text<'a>(events: impl Iterator<Item = Event<'a>>) -> String {
    events
        .take_while(|event| !matches!(event, Event::End(TagEnd::Heading(_) | TagEnd::CodeBlock)))
        .filter_map(|event| match event {
            Event::Text(text) | Event::Code(text) => Some(text.into_string()),
            _ => None,
        })
        .collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn links_resolve_or_fail_and_raw_html_is_text() {
        let url_of = |path: &str| (path == "API.md").then(|| "/examples/api".to_owned());
        assert_eq!(
            render("## A `b`\n[c](API.md#d) <e>", &url_of).unwrap(),
            "<h2 id=\"a-b\">A <code>b</code></h2>\n<p><a href=\"/examples/api#d\">c</a> &lt;e&gt;</p>\n"
        );
        let error = render("[a](gone.md)", &url_of).unwrap_err();
        assert_eq!(error.to_string(), "the site has no page for gone.md");
    }
}
