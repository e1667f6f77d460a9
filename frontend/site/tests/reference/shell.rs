//! Checks that every shell block works when it is pasted into zsh, the shell of macOS.
//!
//! An interactive zsh has no comments by default, so it passes their words to the command.

use std::fs;
use std::path::{Path, PathBuf};

use pulldown_cmark::{CodeBlockKind, Event, Parser, Tag, TagEnd};

const SHELLS: [&str; 6] = ["sh", "bash", "zsh", "shell", "console", "powershell"];
const GENERATED_FOLDERS: [&str; 4] = ["target", "node_modules", "dist", "build"];

/// After this command, a page may show the expected result of a request, such as `# 200 granted`.
const ENABLE_COMMENTS: &str = "setopt interactive_comments";

/// The Markdown files, and the scripts that may have Markdown in a template string.
fn sources(folder: &Path) -> Vec<PathBuf> {
    let visit = |path: PathBuf| {
        if !path.is_dir() {
            let is_source = path.extension().is_some_and(|it| it == "md" || it == "mjs");
            return Vec::from_iter(is_source.then_some(path));
        }
        let is_generated = GENERATED_FOLDERS.iter().any(|name| path.ends_with(name));
        if is_generated { Vec::new() } else { sources(&path) }
    };
    test_support::entries(folder).into_iter().flat_map(visit).collect()
}

fn shell_blocks(markdown: &str) -> Vec<String> {
    let (mut blocks, mut open) = (Vec::new(), None);
    for event in Parser::new(markdown) {
        match event {
            Event::Start(Tag::CodeBlock(CodeBlockKind::Fenced(language))) => {
                open = SHELLS.contains(&&*language).then(String::new);
            }
            Event::Text(text) => open.iter_mut().for_each(|block| block.push_str(&text)),
            Event::End(TagEnd::CodeBlock) => blocks.extend(open.take()),
            _ => {}
        }
    }
    blocks
}

fn is_expected_result(line: &str) -> bool {
    let status = line.strip_prefix("# ").and_then(|rest| rest.split([' ', ',']).next());
    status.is_some_and(|status| status.parse::<u16>().is_ok())
}

/// The lines with a comment that the page may not have.
fn comments(markdown: &str) -> Vec<String> {
    let (mut found, mut allows_results) = (Vec::new(), false);
    for block in shell_blocks(markdown) {
        for line in block.lines() {
            let has_comment = line.split_whitespace().any(|word| word.starts_with('#'));
            if has_comment && !(allows_results && is_expected_result(line)) {
                found.push(line.to_owned());
            }
        }
        // zsh parses a pasted block before it runs any of it, so the option applies from the next.
        allows_results |= block.contains(ENABLE_COMMENTS);
    }
    found
}

#[test]
fn no_shell_block_has_a_comment() {
    let root = Path::new(env!("CARGO_MANIFEST_DIR")).join("../..");
    let (mut found, mut n_blocks) = (Vec::new(), 0);
    for path in [sources(&root), sources(&root.join(".github"))].concat() {
        let text = fs::read_to_string(&path).unwrap().replace(r"\`", "`");
        n_blocks += shell_blocks(&text).len();
        let name = path.strip_prefix(&root).unwrap().display();
        found.extend(comments(&text).iter().map(|line| format!("{name}: {line}")));
    }
    assert!(found.is_empty(), "move these comments into the text: {found:#?}");
    assert!(n_blocks > 100, "found only {n_blocks} shell blocks");
}

#[test]
fn only_an_expected_result_after_the_setup_may_be_a_comment() {
    let block = |lines: &str| format!("```sh\n{lines}\n```\n");
    let request = block("curl a#b\n# 200 granted");
    assert_eq!(comments(&request), ["# 200 granted"]);
    assert_eq!(comments(&block(&format!("{ENABLE_COMMENTS}\n# 201"))), ["# 201"]);
    let page = [block(ENABLE_COMMENTS), request, block("ls  # all\n# First")].concat();
    assert_eq!(comments(&page), ["ls  # all", "# First"]);
}
