use lessons::scenarios::{MODELS, STARTER};
use script::search::{Search, Status};
use script::{JobFault, parse};

use super::completion::at_cursor;
use super::edits::with_faults;
use super::findings::{Answer, Failure, Findings, Subject, split_found};
use super::printout::{self, Printout};
use super::{gutter, verdict};
use crate::analysis::explain::{caption, why};
use crate::diagram::layout::grid::tests::check;
use crate::documents::{Files, Part};
use crate::engine::simulation::Preview;
use crate::playback::Tone;
use crate::testing::golden;
use crate::testing::test_logs::play;

const BILL: &str = MODELS[0].broken;

fn subject(text: &str) -> Subject {
    Subject::of(text, "").unwrap_or_else(|| panic!("{:?}", script::mistakes(text)))
}

/// Does what the Web Worker does.
fn search(subject: &Subject, earlier: Option<&Failure>) -> Answer {
    let (script, request) = (subject.script(), subject.request(earlier));
    let progress = Search::new(&script, &request.variant).and_then(|mut it| it.advance(usize::MAX));
    let progress = progress.map(|it| it.with_survivor(&script, &request.variant, &request.cues));
    Answer::from_json(&serde_json::to_string(&progress).unwrap())
}

/// Searches each text in turn, as the editor does.
fn edit(findings: &mut Findings, text: &str) -> (Subject, Answer) {
    let subject = subject(text);
    let answer = search(&subject, findings.earlier_failure(&subject));
    findings.receive(subject.clone(), answer.clone());
    (subject, answer)
}

#[test]
fn each_example_fails_and_its_fix_survives_the_same_run() {
    let mut text = String::new();
    for example in MODELS {
        let (mut findings, title) =
            (Findings::default(), Files::of(example.broken).title().unwrap());
        let (broken, answer) = edit(&mut findings, example.broken);
        assert_eq!(broken.file, example.broken);
        assert!(answer.status().unwrap().is_failure(), "{title}");
        let Printout { headline, text: run, .. } = Printout::new("model.ts", &broken, &answer);
        let (fixed, answer) = edit(&mut findings, example.fixed);
        let progress = answer.progress().unwrap();
        assert_eq!(
            (progress.status, progress.caveats.len()),
            (Status::Holds, 0),
            "{title}: {progress:?}"
        );
        assert_eq!(progress.cues, findings.failure.as_ref().unwrap().progress.cues, "{title}");
        let log = play(parse(&fixed.with_run(answer.steps())).unwrap(), "");
        assert_eq!(verdict::beside_other_run(&fixed, &answer, &log).tone, Tone::Protection);
        let markdown =
            printout::markdown(&title, &fixed, &answer, findings.earlier_failure(&fixed));
        text += &format!("{headline}\n\n{run}\n\n{markdown}\n{}\n", answer.steps());
    }
    golden::assert_current("src/workbench/examples.txt", &text);
    assert_eq!(search(&subject(STARTER), None).status(), Some(Status::Broken));
}

#[test]
fn a_survivor_claims_only_the_faults_that_it_had() {
    let mut findings = Findings::default();
    edit(&mut findings, BILL);
    let (calm, answer) = edit(&mut findings, &with_faults(BILL, "", &[]).unwrap());
    assert_eq!(verdict::beside_its_run(&calm, &answer).note, "Below is a run without faults.");
    assert!(!answer.steps().contains("pause"), "{}", answer.steps());
}

#[test]
fn a_run_outside_the_bounds_overrules_holds() {
    let calm = subject(&with_faults(BILL, "", &[]).unwrap());
    let steps = search(&subject(BILL), None).steps().to_owned();
    let log = play(parse(&calm.with_run(&steps)).unwrap(), "");
    let report = verdict::beside_other_run(&calm, &search(&calm, None), &log);
    assert_eq!(
        (report.tone, &*report.headline),
        (Tone::Harm, "This run breaks “One charge per invoice”.")
    );
}

#[test]
fn a_result_belongs_only_to_its_own_text() {
    let mut findings = Findings::default();
    let (old, _) = edit(&mut findings, MODELS[1].fixed);
    let new = subject(MODELS[1].broken);
    assert!(findings.awaits(&new) && !findings.awaits(&old));
    assert_eq!((findings.answer(&new), findings.steps(&new)), (None, None));
    edit(&mut findings, BILL);
    assert_eq!(findings.earlier_failure(&old), None, "another model's failure");
}

#[test]
fn a_links_run_stays_unless_the_search_finds_a_failure() {
    for (text, stays) in [(MODELS[1].fixed, true), (MODELS[1].broken, false)] {
        let link = subject(text).with_run("step a \"A\"\n  A next\n");
        let (own, steps) = split_found(&link);
        assert_eq!(own, text);
        let mut findings = Findings::new(Some((subject(&own), steps.unwrap().to_owned())), None);
        let (subject, _) = edit(&mut findings, text);
        assert_eq!(findings.steps(&subject) == steps, stays);
    }
}

#[test]
fn steps_with_an_error_do_not_block_the_search() {
    let run = Some("step mine \"Mine\"\n  Renamed next\n");
    let text = Files { file: BILL, run }.text();
    let [(part, mistake)] = &Files::of(&text).mistakes()[..] else { panic!() };
    assert_eq!((*part, mistake.line, mistake.n_before), (Part::Run, 2, 2));
    assert_eq!(subject(&text), subject(BILL));
    assert!(Subject::of(&format!("title T\n{}", Files::as_plain_script(&text)), "").is_some());
}

#[test]
fn a_stored_model_opens_with_its_run_beside_it() {
    let stored = include_str!("stored/model-and-run-1.txt");
    let files = Files::of(stored);
    assert!(
        files.file.starts_with("// Deposits\n")
            && files.file.ends_with("=== 140, { atEnd: true });\n")
    );
    assert_eq!(files.run, Some("step mine \"A reads\"\n  A next\n  note \"Ours\"\n"));
    assert_eq!((files.text().as_str(), files.mistakes()), (stored, Vec::new()));
}

#[test]
fn each_error_underlines_its_own_code() {
    let file = BILL
        .replace("await invoice.read", "/* é😀 */ await invocie.read")
        .replace("await stripe", "stripe");
    let underlined = |(_, it): (Part, script::Mistake)| {
        String::from_iter(
            file.lines().nth(it.line - 1).unwrap().chars().skip(it.n_before).take(it.length),
        )
    };
    let found = Vec::from_iter(Files::of(&file).mistakes().into_iter().map(underlined));
    assert_eq!(found, ["invocie", "stripe.charge(49)"]);
    assert!(
        script::is_model(&BILL.replace("// A job", "/ A job")),
        "while its first line is edited"
    );
}

#[test]
fn the_file_records_the_checked_faults() {
    use JobFault::*;
    let once = with_faults(BILL, "", &[Pause, Outage]).unwrap();
    assert!(
        once.contains("row, rule, faults } from")
            && once.ends_with("\nfaults([\"pause\", \"outage\"]);\n")
    );
    assert_eq!(with_faults(&once, "", &[Crash]), with_faults(BILL, "", &[Crash]));
    let script = format!("title T\nmodel\n{BILL}end model\n\nstep a \"A\"\n  A next\n");
    let once = with_faults(&script, "", &[Pause]).unwrap();
    assert_eq!(once, script.replace("end model\n", "end model\nfaults pause\n"));
    assert_eq!(with_faults(&once, "", &[Crash]), with_faults(&script, "", &[Crash]));
    let renamed = format!("{}\nonly([]);", BILL.replace("rule }", "rule, faults as only }"));
    assert_eq!(with_faults(&renamed, "", &[Crash]), None);
}

#[test]
fn completion_offers_an_objects_calls_and_imports_a_new_name() {
    let at_end = |typed: &str| {
        at_cursor(&format!("{BILL}{typed}"), &format!("{BILL}{typed}"), &Default::default())
    };
    let calls = at_end("await redis.un");
    let labels =
        Vec::from_iter(calls.options.iter().map(|it| format!("{}{}", it.label, it.detail)));
    assert_eq!(
        (calls.n_typed, labels.join(" ")),
        (2, "lock(ttlMs, options?) unlock(options?)".to_owned())
    );
    assert_eq!(at_end("Math.").options, []);
    let import = |name| {
        at_end("const x = l").options.into_iter().find(|it| it.label == name).unwrap().import
    };
    assert_eq!(import("lease"), Some((BILL.find(" } from").unwrap(), ", lease".to_owned())));
    assert_eq!(import("lockServer"), None);
}

#[test]
fn a_scripts_completions_use_its_own_names() {
    let text = "clients Web\nlease lock\nresource db\nstep s S\n  Web ";
    let declarations = parse(text.trim_end_matches("Web ")).unwrap().declarations;
    let labels =
        Vec::from_iter(at_cursor(text, text, &declarations).options.into_iter().map(|it| it.label));
    for expected in ["Web acquire lock ttl=2s", "Web write db balance=Web.balance+20"] {
        assert!(labels.iter().any(|it| it == expected), "{labels:?}");
    }
    assert!(labels.iter().all(|it| it.starts_with("Web ") && !it.contains("charge")), "{labels:?}");
}

/// The search's story quotes the code of each request, which is an oracle for its line.
#[test]
fn each_request_of_a_failing_run_has_the_line_that_sent_it() {
    let folder = concat!(env!("CARGO_MANIFEST_DIR"), "/../../lessons/script/tests/verdicts");
    let mut n_checked = 0;
    for path in test_support::files(folder, "txt") {
        let text = std::fs::read_to_string(&path).unwrap();
        let script = parse(&text).unwrap();
        if script.steps.is_empty() || script.code("").unwrap().is_converted() {
            continue;
        }
        let log = play(script.clone(), "");
        let is_sent = |index: &usize| log.at(*index).kind.tag() == "request_sent";
        let sent = (log.steps()[0].start..log.len()).filter(is_sent);
        let mut lines = sent.filter_map(|index| gutter::line_of(&script, "", &log, index));
        let quoted = text.lines().filter_map(|line| Some(line.split_once(" next # ")?.1));
        for code in quoted.filter(|code| !code.starts_with("sleep(") && *code != "Date.now()") {
            let line = text
                .lines()
                .nth(lines.next().unwrap_or_else(|| panic!("{path:?}: {code}")) - 1)
                .unwrap();
            // A transaction begins on the line of `sql.begin`, and ends with its body or at an early exit.
            let spellings = match code {
                "BEGIN" => &[".begin("][..],
                "COMMIT" | "ROLLBACK" => &[".begin(", "})", "return", "throw"],
                // A statement's text may start on the next line.
                _ if code.starts_with("sql` ") => &["sql`"],
                _ => &[code],
            };
            assert!(
                spellings.iter().any(|it| line.contains(it)) || code.contains(line.trim()),
                "{path:?}: {code} is not on {line}"
            );
            n_checked += 1;
        }
    }
    assert!(n_checked > 20, "{n_checked}");
}

#[test]
fn a_file_as_an_editor_saves_it_prints_the_same() {
    let print = |text: &str| {
        let [subject] = &printout::subjects("m.ts", text).unwrap()[..] else { panic!() };
        Printout::new("m.ts", subject, &search(subject, None)).text
    };
    let saved = format!("\u{feff}{}", BILL.replace('\n', "\r\n").replace("  ", "\t"));
    assert_eq!(print(&saved), print(BILL));
    let exported = print(&subject(BILL).with_run("step a A\n  A next\n"));
    assert!(print(BILL).contains("m.ts:14 ") && exported.contains("m.ts:15 "), "{exported}");
}

#[test]
fn markdown_keeps_a_users_text_as_text() {
    let file = BILL.replace("One charge per invoice", "<b>*@all* `x`");
    let subject = subject(&file);
    let text = printout::markdown("# [a](b)", &subject, &search(&subject, None), None);
    assert!(text.starts_with("### \\# \\[a\\](b)\n\n**Verdict:** A run with 1 fault breaks “\\<b\\>\\*\\@all\\* \\`x\\`”."), "{text}");
}

/// The explanation of each failing run in the search's own tests, and the report of each other search.
#[test]
fn the_modeled_reports_are_explained() {
    let folder = concat!(env!("CARGO_MANIFEST_DIR"), "/../../lessons/script/tests/verdicts");
    let mut text = String::new();
    for path in test_support::files(folder, "txt") {
        let source = std::fs::read_to_string(&path).unwrap();
        let script = parse(&source).unwrap();
        let explanation = if source.starts_with("# Broken") {
            let Preview { log, snapshot, caption } = printout::preview(&source, "").unwrap();
            (0..=log.len()).for_each(|cursor| check(&log, &log.snapshot_at(cursor), &source));
            format!("{caption}\n  Why? {}", why::answer(&log, &snapshot).text())
        } else {
            let progress = Search::new(&script, "").unwrap().advance(usize::MAX).unwrap();
            let report = verdict::of_search(&script, "", &progress);
            // The bounds have their own test.
            let caveats = match progress.status {
                Status::Holds => report.text.split_once(". ").unwrap().1,
                _ => &report.text,
            };
            let run =
                printout::preview(&Subject::of(&source, "").unwrap().with_run(&progress.steps), "");
            let wait = run.filter(|_| progress.status == Status::Stuck).map(|it| {
                let cause = caption::cause_of_run(&it.log, &it.snapshot.emphasis.names)
                    .unwrap_or(progress.steps.clone());
                format!("\n  {cause}\n  Why? {}", why::answer(&it.log, &it.snapshot).text())
            });
            format!("{} {caveats}", report.headline).trim_end().to_owned()
                + &wait.unwrap_or_default()
        };
        text += &format!("{}\n  {explanation}\n", path.file_stem().unwrap().display());
    }
    golden::assert_current("src/workbench/explanations.txt", &text);
}

#[test]
fn a_report_says_holds_only_with_its_bounds() {
    let keyed = BILL.replace("charge(49)", "charge(49, { key: 'k' })");
    let script =
        parse(&with_faults(&keyed, "", &[JobFault::Pause, JobFault::Crash]).unwrap()).unwrap();
    let mut progress = Search::new(&script, "").unwrap().advance(usize::MAX).unwrap();
    let report = verdict::of_search(&script, "", &progress);
    assert_eq!(
        (report.tone, report.headline.as_str()),
        (Tone::Protection, "The rule holds, within these bounds.")
    );
    assert!(
        report.text.contains("up to 3 faults in a run.")
            && report.details.contains("It tried pauses and crashes.")
            && report.details.contains("a client runs its function again.")
            && report.details.contains("left out lost or late messages"),
        "{}",
        report.text
    );
    use Status::*;
    for status in [Searching, Broken, Stuck, Inconclusive, Incomplete] {
        progress.status = status;
        let report = verdict::of_search(&script, "", &progress);
        assert!(report.tone != Tone::Protection && !report.headline.contains("hold"));
    }
}
