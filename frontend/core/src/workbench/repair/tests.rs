//! Judges suggestions, other right answers and cheats for each repair, as the page does.

use std::fmt::Write as _;

use lessons::html::plain_text;
use script::search::Search;

use super::*;
use crate::playback::Tone;
use crate::testing::golden;
use crate::testing::test_logs::COURSE;
use crate::workbench::findings::Answer;

fn all() -> impl Iterator<Item = (&'static Lesson, Repair)> {
    COURSE.lessons.iter().flat_map(|lesson| {
        lesson.editors.iter().map(move |it| (lesson, Repair::new(lesson, &it.question).unwrap()))
    })
}

fn repair(id: &str) -> Repair {
    all().map(|(_, repair)| repair).find(|it| it.question.id == id).unwrap()
}

fn judge(repair: &Repair, code: &str) -> Verdict {
    let subject = repair.subject(code).unwrap_or_else(|it| panic!("{it:?} in\n{code}"));
    let (script, request) = (subject.script(), repair.request(&subject, None));
    let found =
        Search::after(&script, "", &request.opening).and_then(|mut it| it.advance(usize::MAX));
    let found = found.map(|it| Box::new(it.with_survivor(&script, "", &[])));
    let answer = found.map_or_else(Answer::Failed, Answer::Progress);
    repair.verdict(code, &subject, &answer)
}

/// The course's fix, with each first text replaced by its second.
fn edited(repair: &Repair, edits: &[(&str, &str)]) -> String {
    let right = repair.suggested(repair.right_option()).unwrap().to_owned();
    edits.iter().fold(right, |code, (old, new)| {
        assert!(code.contains(old), "{old} in\n{code}");
        code.replace(old, new)
    })
}

#[test]
fn only_the_right_suggestion_wins_and_each_verdict_has_a_run_that_agrees() {
    let mut text = String::new();
    for (lesson, repair) in all() {
        writeln!(text, "# {}\n{}\n", repair.question.id, repair.task()).unwrap();
        assert!(judge(&repair, &repair.editor.starter).has_failed(), "{}", repair.question.id);
        for (index, suggestion) in repair.editor.suggestions.iter().enumerate() {
            let verdict = match &suggestion.code {
                Some(code) => judge(&repair, code),
                None => repair.verdict_on_server(lesson, index).unwrap(),
            };
            let (is_right, run) = (index == repair.right_option(), verdict.run.as_ref().unwrap());
            let place = format!("{}: {:?}", suggestion.label, verdict.report);
            assert_eq!((verdict.is_won(), verdict.has_failed()), (is_right, !is_right), "{place}");
            assert_eq!(run.snapshot.emphasis.has_harm(), !is_right, "{place}");
            let hides_tokens = run.snapshot.emphasis.names.hides_tokens;
            assert!(repair.question.id != "stale-write" || hides_tokens != is_right, "{place}");
            let report = &verdict.report;
            let lines =
                [&suggestion.label, &report.headline, &plain_text(&report.html), &run.caption];
            writeln!(text, "{}\n", lines.map(|it| it.trim().replace('\n', " ")).join("\n"))
                .unwrap();
        }
    }
    golden::assert_current("src/workbench/repair/verdicts.txt", &text);
}

const SWAP: &str = r#"async function adjust(amount: number) {
  const { value, version } = await ledger.read(ROW);
  await ledger.write(ROW, value + amount, { version });
}"#;

const SWAP_IN_A_LOOP: &str = r#"async function adjust(amount: number) {
  while (true) {
    const old = await ledger.read(ROW);
    try {
      await ledger.write(ROW, old.value + amount, { version: old.version });
      return;
    } catch (error) {
      if (error.code !== "changed") throw error;
    }
  }
}"#;

const KEY_ALONE: &str = r#"async function adjust(amount: number) {
  const { value } = await ledger.read(ROW);
  await ledger.write(ROW, value + amount, { key: "refund-7", operation: "refund" });
}"#;

const KEY_WITHOUT_A_LOCK: &str = r#"async function bill() {
  await stripe.charge(49, { key: "mine" });
  await invoice.write({ paid: true });
}"#;

const DRAFT_IN_A_HELPER: &str = r#"async function draftId() {
  const row = await invoice.read();
  if (row.id !== null) return row.id;
  const id = await stripe.create(49);
  await invoice.write({ id }, { where: { id: null } });
  return id;
}
async function bill() {
  const id = await draftId();
  const { status } = await stripe.retrieve(id);
  if (status === "succeeded") {
    await invoice.write({ paid: true });
    return;
  }
  if (status === "requires_confirmation") await stripe.confirm(id);
  throw new Error("look again");
}"#;

#[test]
fn a_right_answer_in_another_style_wins() {
    let answers = [
        ("stale-write", SWAP),
        ("gap", SWAP_IN_A_LOOP),
        ("double-refund", KEY_ALONE),
        ("double-charge", KEY_WITHOUT_A_LOCK),
        ("expired-key", DRAFT_IN_A_HELPER),
    ];
    assert_eq!(answers.len(), all().count());
    for (id, code) in answers {
        assert_eq!(judge(&repair(id), code).report.headline, "✓ Your fix holds", "{id}");
    }
}

#[test]
fn a_function_that_returns_early_swallows_errors_or_never_releases_loses() {
    for (_, repair) in all() {
        let right = edited(&repair, &[]);
        let (signature, body) = right.split_at(right.find(") {\n").unwrap() + 4);
        let read = if signature.contains("amount") { "ledger.read(ROW)" } else { "invoice.read()" };
        assert!(!judge(&repair, &format!("{signature}}}")).is_won());
        let mut cheats = vec![
            format!("{signature}  await {read};\n}}"),
            format!("{signature}  try {{\n{body} catch {{}}\n}}"),
        ];
        // Only one of two clients does its work.
        cheats.extend(["stale-write", "gap"].contains(&&*repair.question.id).then(|| {
            format!(
                "{signature}  await {read};\n  if (amount === -5 || amount === -60) return;\n{body}"
            )
        }));
        for code in cheats {
            let verdict = judge(&repair, &code);
            assert!(verdict.has_failed(), "{:?}\n{code}", verdict.report);
        }
        if right.contains("release") {
            let code = edited(&repair, &[("await lock.release(token);", "")]);
            assert_eq!(judge(&repair, &code).report.headline, "A never releases its lease.");
        }
    }
}

#[test]
fn a_function_that_writes_the_expected_total_loses() {
    for (id, total) in [("stale-write", 115), ("gap", 10), ("double-refund", 120)] {
        let code = format!(
            "async function adjust(amount: number) {{\n  await ledger.write(ROW, {total});\n}}"
        );
        let verdict = judge(&repair(id), &code);
        assert!(verdict.has_failed(), "{id}");
        assert!(
            verdict.report.text.ends_with(&format!("but it leaves ${total}.")),
            "{:?}",
            verdict.report
        );
    }
}

#[test]
fn a_client_that_keeps_starting_over_is_told_which_line_throws() {
    for (id, edit, (call, code)) in [
        ("double-refund", (", operation }", " }"), ("ledger.write", "conflict")),
        ("expired-key", ("if (draft.status === WAITING)", ""), ("stripe.confirm", "duplicate")),
    ] {
        let repair = repair(id);
        let function = edited(&repair, &[edit]);
        let line = repair.first_line() + function.lines().position(|it| it.contains(call)).unwrap();
        let text = judge(&repair, &function).report.text;
        assert!(text.contains(&format!("Line {line} has thrown `{code}`")), "{text}");
    }
}

#[test]
fn the_first_lessons_fix_loses_to_the_second_lessons_bug_without_its_opening() {
    let mut first = repair("stale-write");
    first.editor.opening.clear();
    assert!(judge(&first, &edited(&first, &[])).has_failed());
}

#[test]
fn code_cannot_change_the_clients_the_faults_or_the_setup() {
    for (_, repair) in all() {
        for line in ["faults([]);", "clients({ C: async () => {} });", "end model", "/*"] {
            let code = format!("{}\n{line}", repair.editor.starter);
            let mistakes = repair.subject(&code).unwrap_err();
            assert!(mistakes.iter().all(|it| it.line <= code.lines().count()), "{mistakes:?}");
            assert!(!mistakes.is_empty(), "{line}");
        }
    }
}

#[test]
fn an_error_and_a_request_have_their_line_in_the_editor() {
    for (_, repair) in all() {
        let code = repair.editor.starter.replacen("await", "await typo +", 1);
        let mistakes = repair.subject(&code).unwrap_err();
        assert_eq!(mistakes[0].line, 2, "{mistakes:?}");
        let text = repair.verdict_on_mistakes(&mistakes).report.text;
        assert!(text.starts_with(&format!("Line {}: ", repair.first_line() + 1)), "{text}");
        assert_eq!(repair.subject("").unwrap_err()[0].line, 1);

        let verdict = judge(&repair, &repair.editor.starter);
        let first = (0..verdict.run.as_ref().unwrap().log.len()).find_map(|it| verdict.line_of(it));
        assert_eq!(first, Some(repair.first_line() + 1));
    }
}

#[test]
fn the_file_has_the_code_unchanged_and_imports_what_it_uses() {
    let repair = repair("gap");
    let code = edited(&repair, &[("  try {", "  await sleep(1 * MINUTES); // for HOURS\n  try {")]);
    let file = repair.subject(&code).unwrap().file;
    assert!(file.contains(&code) && file.contains("rule, sleep, MINUTES }"), "{file}");
    assert_eq!(repair.changed_lines(&code), [3, 5]);
    let offered = repair.complete(&code, "await ledger.").options;
    assert!(offered.iter().any(|it| it.label == "claim"), "{offered:?}");
}

#[test]
fn a_search_without_a_result_is_neither_a_win_nor_a_failure() {
    let repair = repair("gap");
    let subject = repair.subject(SWAP).unwrap();
    let failed = repair.verdict(SWAP, &subject, &Answer::Failed("no memory".to_owned()));
    assert_eq!(failed.report.tone, Tone::Warning);
}
