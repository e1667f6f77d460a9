//! Parses and renders the challenges' text. `docs/writing-a-challenge.md` describes the format.

use std::collections::BTreeMap;
use std::fs;
use std::path::Path;

use super::directive::Directive;
use super::markdown::Renderer;
use super::{Problems, editors, front_matter};
use crate::catalog::Entry;
use crate::challenge::{Challenge, ChallengeSummary, ChangeKind, ChangeLine, Fix, Topic};

macro_rules! challenges {
    ($($slug:literal,)+) => {
        /// Each challenge's slug and Markdown, in order.
        const CHALLENGES: &[(&str, &str)] =
            &[$(($slug, include_str!(concat!("../../challenges/", $slug, ".md"))),)+];
    };
}

challenges! {
    "lose-an-update",
    "get-past-the-fence",
    "renew-your-way-in",
    "reuse-a-token",
    "charge-twice",
    "freeze-the-money",
    "overdraw-alice",
    "strand-a-reservation",
    "decide-twice",
    "print-money",
}

/// Renders every challenge with its presenter's notes, or returns the problems of all of them.
pub(super) fn load(lessons: &[Entry]) -> Result<Vec<(Challenge, String)>, Problems> {
    let (mut challenges, mut problems) = (Vec::new(), Vec::new());
    for (number, (slug, markdown)) in (1..).zip(CHALLENGES) {
        let mut renderer = Renderer::for_course();
        match read(slug, number, markdown, lessons, &mut renderer) {
            Ok(challenge) => challenges.push(challenge),
            Err(problem) => renderer.problems.push(problem),
        }
        let with_context = |problem| format!("challenge {slug}: {problem}");
        problems.extend(renderer.problems.into_iter().map(with_context));
    }
    if problems.is_empty() { Ok(challenges) } else { Err(Problems(problems)) }
}

fn read(
    slug: &str,
    number: usize,
    markdown: &str,
    lessons: &[Entry],
    renderer: &mut Renderer,
) -> Result<(Challenge, String), String> {
    let (mut fields, body) = front_matter::split(markdown)?;
    let mut field = |name| fields.required(name);
    let (title, topic, difficulty) = (field("title")?, field("topic")?, field("difficulty")?);
    let (lesson, goal, cause) = (field("lesson")?, field("goal")?, field("cause")?);
    let (fix_prompt, right_fix, notes) =
        (field("fix_prompt")?, field("right_fix")?, field("notes")?);
    fields.finish()?;
    let topic = match topic.as_str() {
        "leases" => Topic::Leases,
        "two_phase_commit" => Topic::TwoPhaseCommit,
        _ => return Err(format!("unknown topic `{topic}`: use leases or two_phase_commit")),
    };
    if !["easy", "medium", "hard"].contains(&difficulty.as_str()) {
        return Err(format!("unknown difficulty `{difficulty}`: use easy, medium or hard"));
    }
    // Saved progress and workshop plans use one namespace for both kinds of slug.
    if lessons.iter().any(|entry| entry.slug == slug) {
        return Err("a lesson has the same slug: choose another".to_owned());
    }
    let entry = lessons.iter().find(|entry| entry.slug == lesson);
    let lesson_title = entry.ok_or_else(|| format!("there is no lesson {lesson}"))?.title.clone();

    let (body, editor) =
        body.split_once("\n## Editor\n").map_or((body, None), |it| (it.0, Some(it.1)));
    let mut sections = body.split("\n## ");
    let setup_html = renderer.text_html(sections.next().unwrap_or_default());
    let mut section = |heading: &str| {
        let text = sections.next().and_then(|text| text.strip_prefix(heading)?.strip_prefix('\n'));
        let text = text.ok_or_else(|| format!("the next section must be `## {heading}`"))?;
        Ok::<_, String>(renderer.text_html(text))
    };
    let (hint_html, explanation_html) = (section("Hint")?, section("Explanation")?);
    let fixes = sections.map(|text| fix(text, renderer)).collect::<Result<Vec<_>, _>>()?;
    if !(3..=4).contains(&fixes.len()) {
        return Err(format!("write 3 or 4 fixes, not {}", fixes.len()));
    }
    if fixes.iter().all(|fix| fix.id != right_fix) {
        return Err(format!("right_fix is `{right_fix}`, but no fix has that ID"));
    }
    let sources = (topic == Topic::Leases).then(|| sources(slug, &fixes)).transpose()?;
    let models = sources.as_ref().map(compiled).transpose()?;
    let editor = editor.map(|text| {
        let directives = Vec::from_iter(text.lines().filter_map(Directive::parse));
        editors::build(slug, fixes.len(), &directives, &sources.unwrap_or_default())
    });
    let editor = editor.transpose().map_err(|problem| format!("editor: {problem}"))?;
    let summary =
        ChallengeSummary { slug: slug.to_owned(), title, topic, goal, lesson, lesson_title };
    let challenge = Challenge {
        summary,
        number,
        difficulty,
        setup_html,
        hint_html,
        explanation_html,
        cause,
        fix_prompt,
        fixes,
        right_fix,
        models,
        editor,
    };
    Ok((challenge, notes))
}

/// Reads `models/SLUG.ts`, and `models/SLUG.FIX.ts` for each fix that changes the clients.
fn sources(slug: &str, fixes: &[Fix]) -> Result<BTreeMap<String, String>, String> {
    let folder = Path::new(env!("CARGO_MANIFEST_DIR")).join("challenges/models");
    let fixed = fixes.iter().map(|fix| format!("{slug}.{}.ts", fix.id));
    let names = fixed.filter(|name| folder.join(name).exists()).chain([format!("{slug}.ts")]);
    let read = |name: String| match fs::read_to_string(folder.join(&name)) {
        Ok(source) => Ok((name, source)),
        Err(error) => Err(format!("models/{name}: {error}")),
    };
    names.map(read).collect()
}

/// The JSON of those models.
fn compiled(sources: &BTreeMap<String, String>) -> Result<String, String> {
    let mut models = Vec::new();
    for (name, source) in sources {
        let script = script::parse(source).map_err(|error| format!("models/{name}: {error}"))?;
        models.extend(script.compiled_models());
    }
    serde_json::to_string(&models).map_err(|error| error.to_string())
}

/// Parses a section that has the heading `Fix ID: Title`, a `diff` block and an explanation.
fn fix(section: &str, renderer: &mut Renderer) -> Result<Fix, String> {
    let (heading, body) = section.split_once('\n').unwrap_or((section, ""));
    let (id, title) = heading
        .strip_prefix("Fix ")
        .and_then(|rest| rest.split_once(": "))
        .ok_or_else(|| format!("`## {heading}` should look like `## Fix ID: Title`"))?;
    let (diff, explanation) = body
        .trim_start()
        .strip_prefix("```diff\n")
        .and_then(|rest| rest.split_once("\n```\n"))
        .filter(|(_, explanation)| !explanation.trim().is_empty())
        .ok_or_else(|| format!("fix {id}: write a ```diff block, then an explanation"))?;
    let change = diff.lines().map(|line| {
        let (kind, text) = match line.split_at_checked(1) {
            Some(("+", text)) => (ChangeKind::Added, text),
            Some(("-", text)) => (ChangeKind::Removed, text),
            Some((" ", text)) => (ChangeKind::Context, text),
            _ => return Err(format!("fix {id}: begin `{line}` with +, - or a space")),
        };
        Ok(ChangeLine { kind, text: text.to_owned() })
    });
    Ok(Fix {
        id: id.to_owned(),
        title: title.to_owned(),
        change: change.collect::<Result<_, _>>()?,
        explanation_html: renderer.text_html(explanation),
    })
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::publish::Source;
    use crate::publish::{catalog, lesson};

    #[test]
    fn a_malformed_challenge_is_rejected_with_the_cause() {
        let source = Source::read("the-paused-holder").unwrap();
        let lessons = catalog(&[lesson(&source).unwrap()]);
        let (slug, valid) = CHALLENGES[0];
        let read = |slug, text: &str| read(slug, 1, text, &lessons, &mut Renderer::new(Vec::new()));
        assert!(read(slug, valid).is_ok());
        assert!(read("the-paused-holder", valid).unwrap_err().contains("the same slug"));
        for (from, to, expected) in [
            ("goal: ", "gaol: x\ngoal: ", "unknown field `gaol`"),
            ("topic: leases\n", "", "add topic:"),
            ("topic: leases", "topic: locks", "unknown topic `locks`"),
            ("difficulty: easy", "difficulty: 1", "unknown difficulty `1`"),
            ("lesson: the-", "lesson: a-", "no lesson a-paused-holder"),
            ("## Hint", "## Hints", "must be `## Hint`"),
            ("## Fix fence: ", "## Fence: ", "should look like"),
            ("## Fix fence: ", "Fence: ", "3 or 4 fixes, not 2"),
            ("```diff", "```", "write a ```diff block"),
            ("@suggest A longer TTL", "@call A longer TTL", "one @suggest for each"),
            ("\n+if", "\nif", "with +, - or a space"),
        ] {
            let problem = read(slug, &valid.replace(from, to)).expect_err(from);
            assert!(problem.contains(expected), "{from}: {problem}");
        }
    }
}
