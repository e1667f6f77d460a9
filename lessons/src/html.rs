//! Converts between text and the markup that is built as a string.

pub mod highlight;

/// Escapes an element's text.
pub fn escape_text(text: &str) -> String {
    text.replace('&', "&amp;").replace('<', "&lt;").replace('>', "&gt;")
}

/// Escapes an attribute value that stands in double quotes. The result is also safe as text.
pub fn escape_attribute(text: &str) -> String {
    escape_text(text).replace('"', "&quot;")
}

/// The text of the course's own HTML, on one line.
pub fn plain_text(html: &str) -> String {
    let between_tags =
        html.split('<').map(|part| part.split_once('>').map_or(part, |(_, text)| text));
    let entities = [("&lt;", "<"), ("&gt;", ">"), ("&quot;", "\""), ("&#39;", "'"), ("&amp;", "&")];
    let text = between_tags.collect::<String>().trim().replace('\n', " ");
    entities.iter().fold(text, |text, (entity, character)| text.replace(entity, character))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn markup_is_escaped_exactly_once() {
        assert_eq!(escape_text(r#"<a>&lt;""#), r#"&lt;a&gt;&amp;lt;""#);
        assert_eq!(escape_attribute(r#"<a>&lt;""#), "&lt;a&gt;&amp;lt;&quot;");
    }
}
