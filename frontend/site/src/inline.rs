//! Inline fragments that several templates use.

use askama::Template;
use askama::filters::HtmlSafe;

/// Turns a heading or label into an anchor.
pub(crate) fn anchor(text: &str) -> String {
    let mut anchor = text.to_lowercase().replace(' ', "-");
    anchor.retain(|c| c.is_alphanumeric() || matches!(c, '-' | '_'));
    anchor
}

/// Text in which backticks mark code.
#[derive(Template)]
#[template(
    ext = "html",
    source = "{% for part in text.split('`') %}\
              {% if loop.index0 % 2 == 1 %}<code>{{ part }}</code>{% else %}{{ part }}{% endif %}\
              {% endfor %}"
)]
pub(crate) struct WithCode<'a> {
    text: &'a str,
}

impl HtmlSafe for WithCode<'_> {}

pub(crate) fn with_code(text: &str) -> WithCode<'_> {
    WithCode { text }
}

/// A citation in which each known source is a link.
#[derive(Template)]
#[template(
    ext = "html",
    source = "{% for (part, url) in lessons::papers::citation::split(text) %}\
              {% if let Some(url) = url %}<a href=\"{{ url }}\" rel=\"external\">{{ part }}</a>\
              {% else %}{{ part }}{% endif %}{% endfor %}"
)]
pub(crate) struct Citation<'a> {
    text: &'a str,
}

impl HtmlSafe for Citation<'_> {}

pub(crate) fn citation(text: &str) -> Citation<'_> {
    Citation { text }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn backticks_become_code_and_markup_is_escaped() {
        assert_eq!(with_code("`a<b` & c").to_string(), "<code>a&#60;b</code> &#38; c");
    }
}
