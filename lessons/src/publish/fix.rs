//! Renders a lesson's `## fix` section, "The fix as code". It is Markdown with lines such as:
//!
//! ```text
//! snippet leases.ts#Fence resource.ts
//! ```
//!
//! The line names a snippet and, optionally, the reference Worker's file with the full version.

mod snippet;
#[cfg(test)]
mod tests;

use super::copy_button::COPY_BUTTON;
use super::markdown::Renderer;
use crate::html::escape_text;
use crate::html::highlight::line_html;
use snippet::{Kind, Language, Line, Snippet};

const TITLE: &str = "The fix as code";

/// Unfolds a snippet's validation, through CSS alone.
const SHOW_CHECKS: &str =
    "<label class=\"show-checks\"><input type=\"checkbox\" /> Show validation</label>";

/// The modules of the TypeScript reference Worker that a snippet can link to.
const REFERENCES: [&str; 5] = ["account", "coordinator", "lease", "resource", "shard"];

/// Renders the section, or an empty string if it is blank. Adds errors to `renderer.problems`.
pub(super) fn section_html(markdown: &str, is_folded: bool, renderer: &mut Renderer) -> String {
    if markdown.trim().is_empty() {
        return String::new();
    }
    let html = text_html(markdown, renderer);
    match is_folded {
        true => {
            format!("<details class=\"reference\"><summary>{TITLE}</summary>\n{html}</details>\n")
        }
        false => format!("<h2 class=\"serif fix-heading\">{TITLE}</h2>\n{html}"),
    }
}

/// Renders Markdown that can have `snippet` lines.
pub(super) fn text_html(markdown: &str, renderer: &mut Renderer) -> String {
    let (mut html, mut prose) = (String::new(), String::new());
    for line in markdown.lines() {
        let Some(arguments) = line.strip_prefix("snippet ") else {
            prose.extend([line, "\n"]);
            continue;
        };
        html += &renderer.text_html(&std::mem::take(&mut prose));
        match figure_html(arguments) {
            Ok(figure) => html += &figure,
            Err(problem) => renderer.problems.push(format!("{line}: {problem}")),
        }
    }
    html + &renderer.text_html(&prose)
}

fn figure_html(arguments: &str) -> Result<String, String> {
    let (target, link) = match arguments.split_whitespace().collect::<Vec<_>>()[..] {
        [target] => (target, String::new()),
        [target, reference] => (target, link_html(reference)?),
        _ => return Err("write `snippet FILE#CLASS`, then optionally a reference file".to_owned()),
    };
    let Snippet { lines, language } = Snippet::find(target)?;
    let blocks = lines.chunk_by(|a, b| a.kind == b.kind);
    let code: String = blocks.map(|block| block_html(block, &language)).collect();
    let toggle = if lines.iter().any(|line| line.kind == Kind::Check) { SHOW_CHECKS } else { "" };
    Ok(format!(
        "<div class=\"sql snippet\"><pre tabindex=\"0\"><code class=\"code\">{code}</code></pre>\
         {link}{toggle}{COPY_BUTTON}</div>\n"
    ))
}

/// Renders adjacent lines of one kind. The Copy button skips `<del>`, including its labels.
fn block_html(block: &[Line], language: &Language) -> String {
    let lines = block.iter().map(|line| highlighted(line, language) + "\n");
    let html: String = lines.collect();
    match block[0].kind {
        Kind::Unchanged => html,
        Kind::Fix => format!("<ins>{html}</ins>"),
        Kind::Check => format!("<span class=\"checks\"><span>{html}</span></span>"),
        // Text marks both ends, because most screen readers don't announce `<del>`.
        Kind::Faulty => format!(
            "<del><b>Faulty code, not copied:</b>\n{html}\
             <span class=\"sr-only\">End of faulty code.</span></del>"
        ),
    }
}

fn highlighted(Line { code, kind }: &Line, language: &Language) -> String {
    if *kind == Kind::Faulty { escape_text(code) } else { line_html(code, language.keywords) }
}

fn link_html(file: &str) -> Result<String, String> {
    let module = file.strip_suffix(".ts").filter(|module| REFERENCES.contains(module));
    let module = module.ok_or_else(|| format!("the reference Worker has no file {file}"))?;
    // `rel="external"` bypasses the client-side router.
    Ok(format!(
        "<a rel=\"external\" href=\"/examples/typescript/{module}\">Full version: {file}</a>"
    ))
}
