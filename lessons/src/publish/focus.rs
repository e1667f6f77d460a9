//! Adds what the diagram shows to a lesson, from its directives and simulated runs of its script.

use protocol::ids::NodeId;
use protocol::invariant::Checkers;

use super::directive::{CAPTION_CHARS_MAX, Directive, add_label, set_once};
use super::page::Page;
use super::simulate::run_at_reading_pace;
use super::{goals, listing, maps, review};
use crate::catalog::FIRST_LESSON;
use crate::lesson::{INVARIANTS_MAX, Lesson, Map, Picture, Replacement, StepFocus};
use script::{Command, Script};

/// A longer label does not fit the playback bar on a phone.
const ACTION_CHARS_MAX: usize = 22;
/// A longer result does not fit half of a projector in large type.
const RESULT_CHARS_MAX: usize = 28;

pub(super) fn add(lesson: &mut Lesson, page: &Page) -> Result<(), String> {
    let front_matter = &page.front_matter;
    let script = lesson.parse_script().map_err(|error| error.to_string())?;
    lesson.focus = build(&script, &front_matter.invariants)?;
    lesson.invariants.clone_from(&front_matter.invariants);
    for (id, (title, text)) in &page.listings {
        let listing = match text.trim().strip_prefix("model ") {
            Some(names) => listing::of_model(id, title, names, &page.models),
            None => listing::read(id, title, text),
        };
        lesson.listings.push(listing.map_err(|problem| format!("code {id}: {problem}"))?);
    }
    let maps = maps::read(page, &script).map_err(|problem| format!("map: {problem}"))?;
    let shared = page.directives.iter().map(|directive| (None, directive));
    let own = page.steps.iter().flat_map(|(id, text)| {
        text.directives.iter().map(|directive| (Some(id.as_str()), directive))
    });
    for (id, directive) in shared.chain(own) {
        apply(&mut lesson.focus, id, directive, &maps).map_err(|problem| {
            format!("{}: @{}: {problem}", id.unwrap_or("introduction"), directive.name)
        })?;
    }
    check_listings(&lesson.focus, page)?;
    lesson.focus.iter_mut().for_each(|step| step.hides_epochs = !front_matter.shows_epochs);
    for step in lesson.focus.iter_mut().filter(|step| step.is_review) {
        let is_job = |line: &script::Line| matches!(line.command, Command::Job(..));
        let mut own = script.steps.iter().filter(|it| it.id == step.step);
        let running =
            script.code(&step.variant).filter(|_| own.any(|it| it.lines.iter().any(is_job)));
        let read =
            |text| review::read(text, running.map(|code| code.source.as_str()), &page.models);
        let read = page.steps.get(&step.step).map(read).transpose();
        step.pull_request = read.map_err(|problem| format!("{}: @review: {problem}", step.step))?;
    }
    if lesson.focus.iter().any(|step| step.replacement == Some(Replacement::Designs)) {
        lesson.designs =
            Some(maps::designs(page).map_err(|problem| format!("designs: {problem}"))?);
    }
    lesson.skipped.clone_from(&front_matter.skipped);
    lesson.shows_anatomy = lesson.entry.slug == FIRST_LESSON;
    lesson.endings.clone_from(&front_matter.endings);
    lesson.goals = goals::read(page, &script)?;
    lesson.comparison.clone_from(&front_matter.comparison);
    Ok(())
}

pub(super) fn check_listings(steps: &[StepFocus], page: &Page) -> Result<(), String> {
    let mut shown = steps.iter().flat_map(|step| &step.listings);
    let missing = shown.find(|id| !page.listings.contains_key(*id));
    missing.map_or(Ok(()), |id| Err(format!("add `## code {id}: Title`")))
}

pub(super) fn apply_to_all(
    steps: &mut [StepFocus],
    directives: &[Directive],
    maps: &[(String, Map)],
) -> Result<(), String> {
    directives.iter().try_for_each(|directive| {
        apply(steps, None, directive, maps)
            .map_err(|problem| format!("@{}: {problem}", directive.name))
    })
}

/// Applies a directive to the step `id`, or to all steps, of each variant that it selects.
fn apply(
    steps: &mut [StepFocus],
    id: Option<&str>,
    directive: &Directive,
    maps: &[(String, Map)],
) -> Result<(), String> {
    let is_meant = |step: &StepFocus| id.is_none_or(|id| step.step == id);
    let has_step =
        |variant: &&String| steps.iter().any(|it| is_meant(it) && it.variant == **variant);
    if let Some(variant) = directive.only.0.iter().find(|variant| !has_step(variant)) {
        return Err(format!("variant {variant} does not have this step"));
    }
    for index in 0..steps.len() {
        let variant = &steps[index].variant;
        if is_meant(&steps[index]) && directive.only.includes(variant) {
            let in_variant = steps.iter().filter(|step| step.variant == *variant);
            let nodes: Vec<_> = in_variant.flat_map(|step| step.nodes.clone()).collect();
            let map = maps.iter().find(|(own, _)| own == variant).map(|(_, map)| map);
            apply_to(&mut steps[index], directive, &nodes, map)?;
        }
    }
    Ok(())
}

/// `nodes` are those of all the variant's steps.
fn apply_to(
    step: &mut StepFocus,
    directive: &Directive,
    nodes: &[NodeId],
    map: Option<&Map>,
) -> Result<(), String> {
    match (directive.name.as_str(), directive.value.as_str()) {
        ("scenario", "") => step.starts_scenario = true,
        ("scenario", "continues") => step.starts_scenario = false,
        ("review", _) => {
            (step.starts_scenario, step.is_review, step.has_stand_ins) = (true, true, true)
        }
        // The review itself reads it.
        ("fix", _) if step.is_review => {}
        ("stand-ins", "") => step.has_stand_ins = true,
        ("designs", "") => replace_diagram(step, Replacement::Designs)?,
        ("caption", text) => set_once(&mut step.caption, text, CAPTION_CHARS_MAX)?,
        ("result", text) => set_once(&mut step.result, text, RESULT_CHARS_MAX)?,
        ("seen-by", _) => step.seen_by = Some(object_and_text(directive, nodes)?),
        ("keep-view", "") if step.seen_by.is_none() => {
            return Err("add @seen-by above it".to_owned());
        }
        ("keep-view", "") => step.keeps_view = true,
        ("paced", "") => (step.is_paced, step.hides_timers) = (true, true),
        ("action", text) => set_once(&mut step.action, text, ACTION_CHARS_MAX)?,
        ("code", _) => step.listings = directive.words(),
        ("no-tokens", "") => step.hides_tokens = true,
        ("no-timers", "") => step.hides_timers = true,
        ("no-verdict", "") => step.hides_verdict = true,
        ("scripted-clients", "") => step.has_scripted_clients = true,
        ("slide", "") => replace_diagram(step, Replacement::Slide)?,
        ("no-frames", "") => step.hides_frames = true,
        ("frames", "") => step.hides_frames = false,
        ("clocks", "") => step.shows_clocks = true,
        ("two-runs", "") => replace_diagram(step, Replacement::TwoRuns)?,
        ("pause-slider", "") => replace_diagram(step, Replacement::PauseSlider)?,
        ("crash-maps", "") => replace_diagram(step, Replacement::CrashMaps)?,
        ("map", "") => {
            step.picture = Some(Picture::Map(map.ok_or("add `## map SUBJECT`")?.clone()))
        }
        ("queue", "") => step.picture = Some(Picture::Queue),
        ("pending", _) => step.pending = Some(object_and_text(directive, nodes)?),
        ("name", _) => step.names.push(object_and_text(directive, nodes)?),
        ("label", _) => add_label(&mut step.row_labels, directive.pair()?)?,
        ("damage", _) => add_damage(step, object_and_text(directive, nodes)?)?,
        _ => return Err("see docs/writing-a-lesson.md for a step's directives".to_owned()),
    }
    Ok(())
}

/// Parses `KIND/NAME: TEXT`, for one of `nodes`.
fn object_and_text(directive: &Directive, nodes: &[NodeId]) -> Result<(NodeId, String), String> {
    let (object, text) = directive.pair()?;
    let found = nodes.iter().find(|node| !node.is_client() && node.to_string() == object);
    let node = found.ok_or_else(|| format!("{object} is not an object that the variant uses"))?;
    Ok((node.clone(), text.to_owned()))
}

fn replace_diagram(step: &mut StepFocus, with: Replacement) -> Result<(), String> {
    match step.replacement.replace(with) {
        Some(other) if other != with => Err("another directive replaces the diagram".to_owned()),
        _ => Ok(()),
    }
}

fn add_damage(step: &mut StepFocus, entry: (NodeId, String)) -> Result<(), String> {
    if step.damage.iter().any(|(other, _)| *other == entry.0) {
        return Err(format!("{} has two damage labels", entry.0));
    }
    step.damage.push(entry);
    Ok(())
}

/// The focus of each step of a script, before any directive.
pub(super) fn build(script: &Script, invariants: &[String]) -> Result<Vec<StepFocus>, String> {
    if invariants.len() > INVARIANTS_MAX {
        return Err(format!("list at most {INVARIANTS_MAX} invariants, not {}", invariants.len()));
    }
    let (mut steps, mut checked) = (Vec::new(), Vec::new());
    for variant in &script.variants {
        let log = run_at_reading_pace(script, &variant.id)?;
        for (mut step, scripted) in
            StepFocus::from_log(&variant.id, &log).into_iter().zip(script.steps_of(&variant.id))
        {
            let commands = scripted.lines.iter().filter(|line| line.only.includes(&variant.id));
            let last = commands
                .map(|line| &line.command)
                .rfind(|command| !matches!(command, Command::Expect(_)));
            step.waits = matches!(
                last,
                Some(Command::Wait(_) | Command::WaitExpiry(_) | Command::WaitField { .. })
            );
            steps.push(step);
        }
        let mut checkers = Checkers::new();
        log.iter().for_each(|event| checkers.observe(event));
        checked.extend(checkers.relevant());
    }
    let is_checked = |keyword: &&String| checked.iter().any(|it| it.keyword() == *keyword);
    if let Some(unchecked) = invariants.iter().find(|keyword| !is_checked(keyword)) {
        return Err(format!("{unchecked} is not an invariant that applies to the lesson's events"));
    }
    Ok(steps)
}

#[cfg(test)]
mod tests {
    use super::*;
    use script::parse;

    const SCRIPT: &str = r#"variant only "Only"
variant other "Other"
clients A B
lease orders
resource ledger
step first "A acquires"
  rules ledger repaired
  A acquire orders ttl=1h
[only] step second "B tries"
  B acquire orders ttl=1h
"#;

    #[test]
    fn a_step_involves_the_nodes_that_act_in_it() {
        let steps = build(&parse(SCRIPT).unwrap(), &[]).unwrap();
        let names = |step: &StepFocus| step.nodes.iter().map(ToString::to_string).collect();
        let names: Vec<Vec<String>> = steps[..2].iter().map(names).collect();
        assert_eq!(names, [["client/A", "lease/orders"], ["client/B", "lease/orders"]]);
    }

    fn commands_per_step(crash: &str, wake: &str) -> Vec<usize> {
        let script = format!(
            "variant only \"Only\"\nclients A\nlease orders\nstep one \"One\"\n  {crash}\nstep two \"Two\"\n  {wake}\n"
        );
        build(&parse(&script).unwrap(), &[]).unwrap().iter().map(|step| step.n_commands).collect()
    }

    #[test]
    fn a_restart_is_a_command_only_if_the_object_stayed_down() {
        assert_eq!(commands_per_step("crash orders", "A acquire orders ttl=1h"), [1, 1]);
        assert_eq!(commands_per_step("crash orders and stay down", "restart orders"), [1, 1]);
    }

    fn directed(step: &str, lines: &str) -> Result<Vec<StepFocus>, String> {
        let mut steps = build(&parse(SCRIPT).unwrap(), &[]).unwrap();
        for line in lines.lines() {
            apply(&mut steps, Some(step), &Directive::parse(line).unwrap(), &[])?;
        }
        Ok(steps)
    }

    #[test]
    fn a_directive_covers_all_variants_or_the_listed_ones() {
        for (line, expected) in [
            ("@caption Text.", [true, false, true]),
            ("@caption [other] Text.", [false, false, true]),
            ("@caption [only|other] Text.", [true, false, true]),
        ] {
            let captions = directed("first", line).unwrap().into_iter().map(|step| step.caption);
            assert!(captions.eq(expected.map(|has| has.then(|| "Text.".to_owned()))), "{line}");
        }
    }

    #[test]
    fn repeated_labels_name_successive_rows() {
        let steps = directed("second", "@label B.acquire:\n@label B.acquire: a: b").unwrap();
        assert_eq!(steps[1].row_labels[0].labels, ["", "a: b"]);
    }

    #[test]
    fn invalid_directives_are_rejected() {
        for (lines, problem) in [
            ("@captoin Text.", "a step's directives"),
            ("@map", "add `## map"),
            ("@keep-view", "add @seen-by"),
            ("@scenario now", "a step's directives"),
            ("@caption [other] Text.", "variant other does not have this step"),
            ("@caption Text.\n@caption [only] Text.", "a variant has two"),
            (&format!("@caption {}", "long ".repeat(30)), "1 to 110 characters"),
            ("@action Pause the client that holds the lease", "1 to 22 characters"),
            ("@name lease/order: Lock", "not an object"),
            ("@slide\n@two-runs", "another directive replaces"),
            ("@label acquire: text", "SENDER.OPERATION"),
            ("@damage lease/orders", "add a colon"),
            ("@damage resource/ledger: stuck", "not an object"),
            ("@damage lease/orders: stuck\n@damage lease/orders: gone", "two damage labels"),
        ] {
            assert!(directed("second", lines).unwrap_err().contains(problem), "{lines}");
        }
    }

    #[test]
    fn invariants_must_be_few_and_apply_to_the_lesson() {
        let build = |keyword: &str, n| build(&parse(SCRIPT).unwrap(), &vec![keyword.to_owned(); n]);
        assert!(build("one_holder", 1).is_ok());
        assert!(build("one_holder", 4).unwrap_err().contains("at most 3"));
        assert!(build("agreement", 1).unwrap_err().contains("agreement is not"));
        assert!(build("agrement", 1).unwrap_err().contains("agrement is not"));
    }
}
