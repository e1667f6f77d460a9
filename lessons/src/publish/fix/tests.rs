use std::collections::{BTreeMap, BTreeSet};
use std::path::Path;

use protocol::object;
use protocol::rules::{RuleValue, RulesUpdate};

use super::snippet::{FILES, TYPESCRIPT};
use super::*;
use crate::publish::{Source, run_at_reading_pace};
use script::{Command, ObjectCommand, Script, parse};

#[test]
fn every_lesson_that_turns_a_rule_on_shows_a_snippet() {
    for source in Source::all().unwrap() {
        let (slug, rules) = (source.slug, changed_rules(&parse(&source.script).unwrap()));
        let has_snippet = source.markdown.contains("\nsnippet ");
        let advice = match has_snippet {
            true => "remove its `snippet` line, because it changes no rule".to_owned(),
            false => format!("add a `snippet` line to its ## fix, for one of {rules:?}"),
        };
        assert!(has_snippet != rules.is_empty(), "{slug}: {advice}");
    }
}

#[test]
fn every_snippet_renders() {
    for (file, text) in FILES {
        let classes = text.lines().filter_map(|line| line.strip_prefix("export class "));
        for class in classes.filter_map(|declaration| declaration.split(' ').next()) {
            figure_html(&format!("{file}#{class}")).unwrap();
        }
    }
}

#[test]
fn a_snippet_is_a_class_body_with_its_fix_marked_and_its_faulty_line_labeled() {
    let html = figure_html("leases.ts#NonStrictFence resource.ts").unwrap();
    let (code, footer) = html.split_once("</code>").unwrap();
    let text = outline(code);
    assert!(text.starts_with("write(") && text.contains("\n}\n// Omits: "), "{text}");
    let change = "\n[-Faulty code, not copied:\n  if (token &lt;= mark) return \"fenced\";\n\
                  End of faulty code.-][+  if (token &lt; mark) return \"fenced\";\n+]  kv.put(";
    assert!(text.contains(change), "{text}");
    assert!(footer.contains("\"/examples/typescript/resource\"") && footer.contains(">Copy<"));
}

#[test]
fn validation_is_folded_but_stays_in_the_copied_text() {
    let html = figure_html("leases.ts#Claim").unwrap();
    let (_, folded) = html.split_once("<span class=\"checks\">").unwrap();
    assert!(
        outline(folded).starts_with("  if (!Number.isSafeInteger(token))\n    throw"),
        "{html}"
    );
    assert!(html.contains("Show validation"), "{html}");
    assert!(!figure_html("leases.ts#Outbox").unwrap().contains("Show validation"));
}

#[test]
fn adjacent_faulty_lines_share_one_label_and_sql_comments_are_not_highlighted() {
    let html = figure_html("upsert.sql").unwrap();
    let faulty = "[-Faulty code, not copied:\nSELECT cents FROM balances\nWHERE account";
    assert!(outline(&html).contains(faulty), "{html}");
    assert!(html.contains("<span class=\"c\">-- Write. No row means fenced.</span>"), "{html}");
}

#[test]
fn every_reference_module_exists() {
    let folder = Path::new(env!("CARGO_MANIFEST_DIR")).join("examples/typescript/src");
    for module in REFERENCES {
        assert!(folder.join(format!("{module}.ts")).is_file(), "{module}");
    }
}

#[test]
fn a_missing_anchor_fails_the_build() {
    for (line, expected) in [
        ("snippet a b c", "write `snippet FILE#CLASS`"),
        ("snippet gone.ts#Fence", "no snippet file gone.ts"),
        ("snippet leases.ts#Fen", "no class `Fen`"),
        ("snippet leases.ts#Fence gone.ts", "no file gone.ts"),
    ] {
        let mut renderer = Renderer::new(Vec::new());
        section_html(line, false, &mut renderer);
        assert!(renderer.problems.concat().contains(expected), "{line}: {:?}", renderer.problems);
    }
}

#[test]
fn a_snippet_must_mark_its_fix_and_fit_a_phone() {
    for (lines, expected) in [
        (vec!["a();"], "end each line of the fix with `// fix`"),
        (vec!["a(); // fix, was: b();"], "as `CODE // fix` or `// was: CODE`"),
        (vec!["a(); // fix"; 31], "from 31 lines to 30"),
        (vec!["if (token < highWaterMark) return \"rejected\"; // fix"], "to 44 columns"),
    ] {
        let problem = Snippet::new(lines.into_iter(), TYPESCRIPT).err().unwrap();
        assert!(problem.contains(expected), "{problem}");
    }
}

/// The text of `html`, with `[+insertions+]` and `[-deletions-]`.
fn outline(html: &str) -> String {
    let marks = [("<ins>", "[+"), ("</ins>", "+]"), ("<del>", "[-"), ("</del>", "-]")];
    let marked = marks.iter().fold(html.to_owned(), |html, (tag, mark)| html.replace(tag, mark));
    marked.split(['<', '>']).step_by(2).collect()
}

/// The rules that differ between variants or that a step turns on, with their values on one object.
fn changed_rules(script: &Script) -> Vec<(String, BTreeSet<String>)> {
    let mut changed = Vec::new();
    for node in &script.declarations.objects {
        let Some(kind) = node.object_kind() else { continue };
        let settings = |update: &RulesUpdate| {
            let preset = update.preset.into_iter().flat_map(|preset| object::rules(kind, preset));
            let preset = preset.map(|(rule, value)| (rule.to_owned(), value));
            preset.chain(update.set.clone()).collect::<BTreeMap<_, _>>()
        };
        let mut values = BTreeMap::<String, BTreeSet<String>>::new();
        for variant in script.variants.iter().map(|variant| variant.id.as_str()) {
            let log = run_at_reading_pace(script, variant).unwrap();
            if log.iter().all(|event| event.node != *node) {
                continue;
            }
            let mut initial = settings(&script.preset(variant).into());
            let setup = script.initial_rules(variant).filter(|(object, _)| *object == node);
            initial.extend(setup.flat_map(|(_, update)| settings(update)));
            let lines = script.steps_of(variant).flat_map(|step| &step.lines);
            let turned_on = lines
                .filter(|line| line.only.includes(variant))
                .filter_map(|line| match &line.command {
                    Command::Object(object, ObjectCommand::Rules(update)) if object == node => {
                        Some(settings(update))
                    }
                    _ => None,
                })
                .flatten()
                .filter(|(_, value)| {
                    *value != RuleValue::Switch(false) && value.to_string() != "none"
                });
            for (rule, value) in initial.into_iter().chain(turned_on) {
                values.entry(rule).or_default().insert(value.to_string());
            }
        }
        changed.extend(values.into_iter().filter(|(_, values)| values.len() > 1));
    }
    changed
}
