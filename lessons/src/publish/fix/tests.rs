use super::*;
use crate::publish::SOURCES;
use crate::publish::page::Page;
use crate::script::parse;

fn specialized(code: &str, value: &str) -> Result<String, String> {
    let lines: Vec<String> = code.lines().map(str::to_owned).collect();
    Setting { expression: "RULE", value }.apply(&lines).map(|lines| lines.join("\n"))
}

/// Renders `markdown`, or the lesson's own section, as plain text. Also returns the problems.
fn render(slug: &str, markdown: Option<&str>) -> (String, String) {
    let source = SOURCES.iter().find(|source| source.slug == slug).unwrap();
    let (page, script) = (Page::parse(source.markdown).unwrap(), parse(source.script).unwrap());
    let mut renderer = Renderer::new(SOURCES.iter().map(|source| source.slug).collect());
    let html = section_html(markdown.unwrap_or(&page.fix), &script, &mut renderer);
    let text: String = html.replace("<pre", "\n<pre").split(['<', '>']).step_by(2).collect();
    (text.replace("&lt;", "<"), renderer.problems.join("\n"))
}

fn changed_lines(slug: &str) -> Vec<String> {
    let (text, problems) = render(slug, None);
    assert_eq!(problems, "", "{slug}");
    text.lines().filter(|line| line.starts_with(['+', '-'])).map(str::to_owned).collect()
}

#[test]
fn every_lesson_that_turns_a_rule_on_shows_a_short_diff() {
    for source in SOURCES {
        let rules = changed_rules(&parse(source.script).unwrap());
        let (slug, lines) = (source.slug, changed_lines(source.slug));
        assert_eq!(lines.is_empty(), rules.is_empty(), "{slug}: add ## fix for one of {rules:?}");
        assert!(lines.len() <= 30, "{slug}: show fewer rules than {lines:#?}");
    }
}

#[test]
fn diffs_contain_only_what_the_rule_changes() {
    assert_eq!(
        changed_lines("the-fencepost"),
        [
            "-     if presented <= mark.high_water_mark {",
            "+     if presented < mark.high_water_mark {"
        ]
    );
    assert_eq!(changed_lines("the-lease"), ["-     self.record.token = 0;"]);
    assert_eq!(changed_lines("somebody-elses-store"), ["+ WHERE ledger.token <= excluded.token"]);
}

#[test]
fn branches_are_resolved() {
    for (code, off, on) in [
        ("if RULE { a } else { b }", "b", "a"),
        ("if RULE {\n    a;\n} else {\n    b;\n}\nc", "b;\nc", "a;\nc"),
        ("if !RULE {\n    return;\n}\na;\nevents.push(b);", "return;", "a;"),
        ("if RULE && a {\n    b;\n}", "", "if a {\n    b;\n}"),
        ("if let (true, Ok(a)) = (RULE, b) {\n    c;\n}", "", "if let Ok(a) = b {\n    c;\n}"),
        ("match RULE {\n    true => a,\n    false => b,\n}", "b", "a"),
        (
            "match (RULE, a) {\n    (Some(_), _) => b,\n    _ => c,\n}",
            "match (RULE, a) {\n    _ => c,\n}",
            "match (RULE, a) {\n    (Some(_), _) => b,\n    _ => c,\n}",
        ),
    ] {
        assert_eq!(["off", "on"].map(|value| specialized(code, value).unwrap()), [off, on]);
    }
}

#[test]
fn an_unsupported_branch_is_an_error() {
    for code in [
        "let a = RULE;",
        "if RULE && a || b {\n    c;\n}",
        "if RULE {\n    a;\n} else if b {\n    c;\n}",
        "if a {\n    b;\n} else if RULE {\n    c;\n}",
        "match RULE {\n    true if a => b,\n    true => c,\n    false => d,\n}",
        "match (RULE, a) {\n    (true, _) => b,\n    _ => c,\n}",
    ] {
        assert!(specialized(code, "on").is_err(), "{code}");
    }
}

#[test]
fn a_diff_must_match_the_script_and_the_source() {
    for (line, expected) in [
        ("diff guard", "write `diff RULE"),
        ("diff guard none claimed worker/protocol/src/fence.rs#admit", "doesn't run guard as both"),
        ("diff guard strict at_least worker/protocol/src/fence.rs#gone", "no such file"),
        ("diff guard strict at_least worker/protocol/src/fence.rs#scope", "makes no difference"),
    ] {
        let (_, problems) = render("the-fencepost", Some(line));
        assert!(problems.contains(expected), "{line}: {problems}");
    }
}
