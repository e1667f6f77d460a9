//! A highlighted block of code with a Copy button.

use askama::Template;
use askama::filters::HtmlSafe;

use super::highlight::lines_html;
use super::safeguard::Safeguard;

#[derive(Template)]
#[template(path = "take_home/listing.html")]
pub(super) struct Listing<'a> {
    caption: &'a str,
    lines_html: Vec<String>,
    /// Line anchors are this prefix and the line number. Without it, lines are not numbered.
    anchor_prefix: Option<&'a str>,
    safeguards: &'a [Safeguard],
}

impl HtmlSafe for Listing<'_> {}

impl<'a> Listing<'a> {
    pub(super) fn snippet(source: &str, language: &str) -> Self {
        let lines_html = lines_html(source, language);
        Self { caption: "", lines_html, anchor_prefix: None, safeguards: &[] }
    }

    pub(super) fn file(path: &'a str, source: &str, anchor_prefix: &'a str) -> Self {
        let extension = path.rsplit('.').next().unwrap_or_default();
        Self {
            caption: path,
            anchor_prefix: Some(anchor_prefix),
            ..Self::snippet(source, extension)
        }
    }

    pub(super) fn with_safeguards(self, safeguards: &'a [Safeguard]) -> Self {
        Self { safeguards, ..self }
    }

    /// CSS draws the line numbers, so the element's text is exactly the source.
    fn code_html(&self) -> String {
        let Some(prefix) = self.anchor_prefix else { return self.lines_html.join("\n") };
        let mut html = String::new();
        for (line, number) in self.lines_html.iter().zip(1..) {
            if let Some(safeguard) =
                self.safeguards.iter().find(|safeguard| safeguard.first_line == number)
            {
                html += &format!("<span class=\"safeguard\" id=\"{}\">", safeguard.id);
            }
            // Line links are left out of the tab order, which would otherwise have a stop per line.
            html += &format!(
                "<span class=\"code-line\" id=\"{prefix}{number}\"><a class=\"code-number\" \
                 href=\"#{prefix}{number}\" tabindex=\"-1\" aria-hidden=\"true\"></a>{line}\n</span>"
            );
            if self.safeguards.iter().any(|safeguard| safeguard.last_line == number) {
                html += "</span>";
            }
        }
        html
    }
}
