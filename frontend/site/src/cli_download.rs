//! Marks the CLI commands in a page, and says where to get the CLI.
//!
//! The archive contains these pages, so it doesn't exist yet. `serve` and `deploy` pack it, and
//! replace the marked commands and the note (`cli/site/page.mjs`).

pub(crate) const ARCHIVE: &str = concat!("fencepost-", env!("CARGO_PKG_VERSION"), ".tgz");
/// The package is not published, so `npx` needs the path to its archive.
pub(crate) const CLI: &str = concat!("npx ./fencepost-", env!("CARGO_PKG_VERSION"), ".tgz");

/// Closes a code block with a Copy button.
const BLOCK_END: &str = "</div>";

/// Marks each command, and puts the note below the first code block that has one.
pub(crate) fn mark_commands(html: String) -> String {
    let Some(first) = html.find(CLI) else { return html };
    let block_end = html[first..].find(BLOCK_END).map(|offset| first + offset + BLOCK_END.len());
    let (before, after) = html.split_at(block_end.unwrap_or(html.len()));
    let note = format!(
        "<p id=\"cli-download\" class=\"soft\" data-pagefind-ignore>This site doesn't offer the \
         CLI as a download. First <a href=\"/docs/cli#get-the-archive-elsewhere\">get \
         <code>{ARCHIVE}</code></a> and put it in the current folder.</p>"
    );
    let page = format!("{before}{note}{after}");
    let mut parts = page.split(CLI);
    let start = parts.next().unwrap_or_default().to_owned();
    parts.fold(start, |html, rest| {
        let (arguments, rest) = rest.split_at(rest.find(['\n', '<']).unwrap_or(rest.len()));
        html + &format!("<span class=\"cli-command\">{CLI}</span>{}{rest}", mark_flags(arguments))
    })
}

/// A command wraps, and a browser would break a flag after either hyphen.
fn mark_flags(arguments: &str) -> String {
    let mark = |word: &str| match word.starts_with('-') {
        true => format!("<span class=\"cli-flag\">{word}</span>"),
        false => word.to_owned(),
    };
    arguments.split(' ').map(mark).collect::<Vec<_>>().join(" ")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_command_is_marked_and_the_first_block_gets_the_note() {
        let block = format!("<div><pre>{CLI} check</pre></div>");
        let html = mark_commands(format!("<div></div>{block}{block}"));
        let (first, second) = html.split_once("</pre></div><p id=\"cli-download\"").unwrap();
        assert!(first.contains("cli-command") && second.contains("cli-command"));
        assert!(!second.contains("cli-download"));
        assert_eq!(mark_commands("<div>npx tsc</div>".to_owned()), "<div>npx tsc</div>");
    }

    #[test]
    fn only_a_commands_own_flags_are_kept_on_one_line() {
        let html = mark_commands(format!("<pre>{CLI} trial count -- sh a-b.sh\nls -l</pre>"));
        let expected =
            "</span> trial count <span class=\"cli-flag\">--</span> sh a-b.sh\nls -l</pre>";
        assert!(html.contains(expected), "{html}");
    }
}
