//! Judges suggestions, other right answers and cheats for each repair, as the page does.

use std::fmt::Write as _;

use lessons::html::plain_text;
use script::search::{Progress, Search};

use super::*;
use crate::playback::Tone;
use crate::testing::golden;
use crate::testing::test_logs::COURSE;
use crate::workbench::findings::Answer;

fn all() -> impl Iterator<Item = Repair> {
    let of_lesson = |lesson: &'static Lesson| {
        let repair = |it: &Editor| Repair::of_lesson(Arc::new(lesson.clone()), &it.question);
        lesson.editors.iter().map(repair).map(Option::unwrap)
    };
    let of_challenges = COURSE.challenges.iter().filter_map(Repair::of_challenge);
    COURSE.lessons.iter().flat_map(of_lesson).chain(of_challenges)
}

fn repair(id: &str) -> Repair {
    all().find(|it| it.question.id == id).unwrap()
}

fn judge(repair: &Repair, code: &str) -> Verdict {
    let subject = repair.subject(code).unwrap_or_else(|it| panic!("{it:?} in\n{code}"));
    let answer = search(repair, &subject, None).map_or_else(Answer::Failed, Answer::Progress);
    repair.verdict(code, &subject, &answer)
}

fn search(
    repair: &Repair,
    subject: &Subject,
    failure: Option<&Failure>,
) -> Result<Box<Progress>, String> {
    let (script, request) = (subject.script(), repair.request(subject, failure));
    let found = Search::after(&script, "", &request.opening)?.advance(usize::MAX)?;
    Ok(Box::new(found.with_survivor(&script, "", &request.cues)))
}

fn replaced(code: &str, edits: &[(&str, &str)]) -> String {
    edits.iter().fold(code.to_owned(), |code, (old, new)| {
        assert!(code.contains(old), "{old} in\n{code}");
        code.replace(old, new)
    })
}

/// The course's fix, with each first text replaced by its second.
fn edited(repair: &Repair, edits: &[(&str, &str)]) -> String {
    replaced(repair.right_code().unwrap(), edits)
}

#[test]
fn only_the_right_suggestion_wins_and_each_verdict_has_a_run_that_agrees() {
    let mut text = String::new();
    for repair in all() {
        let starter = judge(&repair, &repair.editor.starter);
        assert!(starter.has_failed(), "{}", repair.question.id);
        let (id, caption) = (&repair.question.id, &starter.run.unwrap().caption);
        writeln!(text, "# {id}\n{}\n{}\n{caption}\n", repair.task(), starter.report.text).unwrap();
        for (index, suggestion) in repair.editor.suggestions.iter().enumerate() {
            let verdict = match &suggestion.code {
                Some(code) => judge(&repair, code),
                // The challenge's own checker judges a fix that is no edit.
                None if repair.step().is_none() => continue,
                None => repair.verdict_on_server(index),
            };
            let (is_right, run) =
                (Some(index) == repair.question.right(), verdict.run.as_ref().unwrap());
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

/// It keeps no log, because an account that has voted remembers the transaction's outcome.
const WITHOUT_A_LOG: &str = r#"async function transfer() {
  for (const { account, amount } of [{ account: alice, amount: -30 }, { account: bob, amount: 30 }]) {
    try {
      await account.prepare(ID, amount);
    } catch (error) {
      if (error.code === "timeout") throw error;
      if (error.code === "already_committed") continue;
      await alice.abort(ID);
      await bob.abort(ID);
      return;
    }
  }
  await alice.commit(ID);
  await bob.commit(ID);
}"#;

/// A right answer that differs from the course's.
fn another_answer(repair: &Repair) -> String {
    let edit = |edits| replaced(&repair.editor.starter, edits);
    match repair.question.id.as_str() {
        "stale-write" => SWAP.to_owned(),
        "gap" => SWAP_IN_A_LOOP.to_owned(),
        "double-refund" => KEY_ALONE.to_owned(),
        "double-charge" => KEY_WITHOUT_A_LOCK.to_owned(),
        "expired-key" => DRAFT_IN_A_HELPER.to_owned(),
        "one-decision" => WITHOUT_A_LOG.to_owned(),
        "compensation" => edit(&[(
            "catch {",
            r#"catch (error) {
    if (error.code !== "unmatched") throw error;
    if ((await bob.read()).credit > 0) return;"#,
        )]),
        "missed-turn" | "renew-your-way-in" => edit(&[(
            "token = await lock.renew(token, TTL);",
            "token = await lock.renew(token, TTL);
    if ((await ledger.read(ROW, { token })).version !== old.version) throw new Error();",
        )]),
        "lose-an-update" => edit(&[("amount);", "amount, { version: old.version });")]),
        "get-past-the-fence" => edit(&[("read(ROW)", "read(ROW, { token })")]),
        "reuse-a-token" => edit(&[("amount, { token }", "amount, { version: old.version }")]),
        "charge-twice" => {
            edit(&[("30, { token }", r#"30, { token, key: "7", operation: "-30" }"#)])
        }
        other => panic!("add an answer for {other}"),
    }
}

#[test]
fn a_right_answer_in_another_style_wins() {
    for repair in all() {
        let report = judge(&repair, &another_answer(&repair)).report;
        let place = format!("{}: {report:?}", repair.question.id);
        assert!(report.headline.starts_with("✓ Your fix holds"), "{place}");
        let has_opening = !repair.editor.opening.is_empty();
        assert_eq!(report.text.contains("A takes the first step"), has_opening, "{place}");
    }
}

#[test]
fn a_verdict_on_typed_code_names_its_mistake_or_the_client_that_gives_up() {
    let coordinator = repair("one-decision");
    let typed = format!("{} ", coordinator.suggested(2).unwrap());
    let Verdict { report, run, .. } = judge(&coordinator, &typed);
    assert!(report.text.starts_with("A timeout doesn't cancel Coordinator's write"), "{report:?}");
    let caption = run.unwrap().caption;
    assert!(caption.contains(r#"wrote `decision = "abort"`"#), "{caption}");

    // Its read has a token, so the ledger logs a claim before the value.
    let challenge = repair("renew-your-way-in");
    let text = judge(&challenge, &challenge.editor.starter).report.text;
    assert!(text.contains("was based on its read"), "{text}");
    let edit = ("- 5, { token }", "- 5, { token, version: old.version }");
    let code = replaced(&challenge.editor.starter, &[edit]);
    let starter = challenge.subject(&challenge.editor.starter).unwrap();
    let failure =
        Failure { progress: *search(&challenge, &starter, None).unwrap(), subject: starter };
    let subject = challenge.subject(&code).unwrap();
    let answer = Answer::Progress(search(&challenge, &subject, Some(&failure)).unwrap());
    let report = challenge.verdict(&code, &subject, &answer).report;
    assert!(report.next.starts_with("These rules allow A to give up"), "{report:?}");
}

/// `code`, with this text in place of `BODY` in the function that makes its first write.
fn with_body(code: &str, template: &str) -> String {
    let write = [".write(", ".add(", ".prepare("].iter().filter_map(|it| code.find(it)).min();
    let function = code[..write.unwrap()].rfind("async function").unwrap();
    let start = function + code[function..].find(" {\n").unwrap() + 3;
    let end = start + code[start..].find("\n}").unwrap();
    let body = template.replace("BODY", &code[start..end]);
    format!("{}{body}{}", &code[..start], &code[end..])
}

#[test]
fn a_function_that_returns_early_swallows_errors_or_never_releases_loses() {
    for repair in all() {
        let id = repair.question.id.as_str();
        let right = repair.right_code().map_or_else(|| another_answer(&repair), str::to_owned);
        assert!(!judge(&repair, &with_body(&right, "")).is_won(), "{id}");
        let mut cheats = vec![with_body(&right, "  await sleep(1);")];
        // In a challenge, a client that throws gives up anyway.
        if repair.original.interpreters("")[0].retries() {
            cheats.push(with_body(&right, "  try {\nBODY\n  } catch {}"));
        }
        if right.contains("amount: number") {
            let template = "  await ledger.read(ROW);\n  if (amount < 0) return;\nBODY";
            cheats.extend((id != "double-refund").then(|| with_body(&right, template)));
        }
        if right.contains("release") {
            cheats.push(right.replace("await lock.release(token);", ""));
        }
        for code in cheats {
            let verdict = judge(&repair, &code);
            assert!(verdict.has_failed(), "{:?}\n{code}", verdict.report);
        }
    }
    let gap = repair("gap");
    let code = edited(&gap, &[("await lock.release(token);", "")]);
    assert_eq!(judge(&gap, &code).report.headline, "A never releases its lease.");
    let challenge = repair("renew-your-way-in");
    let renewal = "token = await lock.renew(token, TTL);";
    let code =
        replaced(&challenge.editor.starter, &[(renewal, "if (token > 0) throw new Error();")]);
    let headline = judge(&challenge, &code).report.headline;
    assert!(headline.ends_with("doesn't do its job."), "{headline}");
}

#[test]
fn a_function_that_writes_the_expected_total_loses() {
    for (id, total) in [("stale-write", 115), ("gap", 10), ("double-refund", 120)] {
        let code = format!(
            "async function adjust(amount: number) {{\n  await ledger.write(ROW, {total});\n}}"
        );
        let verdict = judge(&repair(id), &code);
        assert!(verdict.has_failed(), "{id}");
        let text = verdict.report.text;
        assert!(text.ends_with(&format!("but it leaves ${total}.")), "{text}");
    }
}

#[test]
fn a_coordinator_must_commit_when_it_can_and_abort_when_it_must() {
    let repair = repair("one-decision");
    let aborting = edited(&repair, &[(r#"decision = "commit";"#, r#"decision = "abort";"#)]);
    let ignoring_no =
        replaced(WITHOUT_A_LOG, &[(r#"=== "timeout""#, r#"!== "already_committed""#)]);
    let one_by_one = replaced(
        WITHOUT_A_LOG,
        &[("prepare(ID, amount);", "prepare(ID, amount);\n      await account.commit(ID);")],
    );
    for code in [&aborting, &one_by_one] {
        assert!(!judge(&repair, code).is_won(), "{code}");
    }
    let report = judge(&repair, &ignoring_no).report;
    assert_eq!(report.headline, "Coordinator never finishes.", "{report:?}");
}

#[test]
fn only_a_failing_run_is_played_and_its_frames_advance() {
    let repair = repair("one-decision");
    let verdict = judge(&repair, &repair.editor.starter);
    let cursors = Vec::from_iter(verdict.frames().iter().map(|it| it.snapshot.cursor));
    assert!(cursors.len() > 5 && cursors.is_sorted_by(|a, b| a < b), "{cursors:?}");
    assert!(!verdict.frames()[0].snapshot.emphasis.has_harm());
    assert!(judge(&repair, &edited(&repair, &[])).frames().is_empty());
}

#[test]
fn a_presented_scenario_keeps_its_file_around_the_typed_fix() {
    let lesson = repair("gap");
    let text = format!(
        "model\n{}end model\nstep one \"One\"\n  A next\n",
        lesson.file(&lesson.editor.starter)
    );
    let own = Repair::of_scenario(&text).unwrap();
    assert_eq!(own.editor.starter, lesson.editor.starter);
    assert!(judge(&own, &own.editor.starter).has_failed());
    assert!(judge(&own, SWAP).is_won());
    assert!(Repair::of_scenario("clients A\nlease jobs\n").is_none());
}

#[test]
fn each_rejected_review_fails_until_it_has_the_fix_that_its_answer_names() {
    let lesson = COURSE.lessons.iter().find(|it| it.entry.slug == "do-you-need-a-lock").unwrap();
    let lock_room = "await tx`SELECT id FROM rooms WHERE id = ${room} FOR UPDATE`; const clashes";
    for (step, fix) in [
        ("report", ("30 seconds", "15 minutes")),
        ("email", ("SET token =", "SET sent = true, token =")),
        ("redis", ("${units + n}", "units + ${n}")),
        ("booking", ("const clashes", lock_room)),
    ] {
        let review = lesson.focus.iter().find(|it| it.step == step).unwrap().pull_request.as_ref();
        let repair = Repair::of_scenario(review.unwrap().model.as_ref().unwrap()).unwrap();
        assert!(judge(&repair, &repair.editor.starter).has_failed(), "{step}");
        assert!(judge(&repair, &replaced(&repair.editor.starter, &[fix])).is_won(), "{step}");
        let idle =
            repair.editor.starter.replacen(") {\n  ", ") {\n  await sleep(1); return;\n  ", 1);
        assert!(judge(&repair, &idle).has_failed(), "{step}");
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
    for repair in all() {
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
    for repair in all() {
        let code = repair.editor.starter.replacen("await", "await typo +", 1);
        let mistakes = repair.subject(&code).unwrap_err();
        let line = code.lines().position(|it| it.contains("typo")).unwrap();
        assert_eq!(mistakes[0].line, line + 1, "{mistakes:?}");
        let text = repair.verdict_on_mistakes(&mistakes).report.text;
        assert!(text.starts_with(&format!("Line {}: ", repair.first_line() + line)), "{text}");
        assert_eq!(repair.subject("").unwrap_err()[0].line, 1);

        let verdict = judge(&repair, &repair.editor.starter);
        let first = (0..verdict.run.as_ref().unwrap().log.len()).find_map(|it| verdict.line_of(it));
        assert_eq!(first, Some(repair.first_line() + line), "{}", repair.question.id);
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
    assert_eq!((failed.standing, failed.report.tone), (Standing::Undecided, Tone::Warning));
}
