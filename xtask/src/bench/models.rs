//! The search of models in the site's wasm: the course's functions, the sandbox's examples, and one
//! design beside SPIN.

use std::fs;
use std::path::Path;
use std::process::{Command, Stdio};

use anyhow::{Context as _, Result, anyhow, ensure};
use script::search::{Request, Status};
use serde::Deserialize;

use crate::progress;
use crate::project::{Profile, Project};
use crate::setup::find_in;

const DESIGN: &str = "xtask/bench/models/draft";
const TWO_CLIENTS: &str = "A: bill, B: bill";

/// One search, without the time to load or compile its program.
#[derive(Clone, Copy, Debug, Deserialize)]
struct Measured {
    status: Status,
    n_states: u64,
    seconds: f64,
    peak_mb: f64,
}

/// Prints each search's median run.
pub(super) fn run(project: &Project, n_rounds: usize) -> Result<()> {
    let median = |search: &dyn Fn() -> Result<Measured>| -> Result<Measured> {
        let mut runs = (0..n_rounds).map(|_| search()).collect::<Result<Vec<_>>>()?;
        runs.sort_by(|a, b| a.seconds.total_cmp(&b.seconds));
        Ok(runs[runs.len() / 2])
    };
    println!("\n{:<44} {:<12} {:>9} {:>8} {:>8}", "", "verdict", "states", "seconds", "peak MB");
    for [lesson, variant, text] in course_models()? {
        print_row(&format!("{lesson} {variant}"), median(&|| ours(project, &text, &variant))?);
    }
    for text in lessons::scenarios::MODELS.iter().map(|example| example.fixed) {
        let title = text.lines().next().unwrap_or_default().trim_start_matches("// ");
        print_row(title, median(&|| ours(project, text, ""))?);
    }
    let design = fs::read_to_string(project.path(format!("{DESIGN}.ts")))?;
    let two = median(&|| ours(project, &design, ""))?;
    print_row("stored draft, 2 clients", two);
    let three = design.replace(TWO_CLIENTS, &format!("{TWO_CLIENTS}, C: bill"));
    print_row("stored draft, 3 clients", median(&|| ours(project, &three, ""))?);
    if ["spin", "cc"].iter().any(|program| find_in(&project.tool_path(), program).is_none()) {
        progress::line("Install SPIN and a C compiler to compare the search with SPIN.");
        return Ok(());
    }
    let folder = compile_spin(project)?;
    let spin = median(&|| run_spin(&folder))?;
    print_row("stored draft, 2 clients, in SPIN", spin);
    println!("\nOurs takes {:.2} of SPIN's time.", two.seconds / spin.seconds);
    Ok(())
}

fn print_row(name: &str, Measured { status, n_states, seconds, peak_mb }: Measured) {
    println!(
        "{name:<44} {:<12} {n_states:>9} {seconds:>8.3} {peak_mb:>8.0}",
        format!("{status:?}")
    );
}

/// Each variant of a lesson or of its attempts that has a model, as its lesson, ID and script. One without
/// a rule gets a rule that never breaks, so that the search visits every state. The models of the
/// editors follow, if they have rules.
fn course_models() -> Result<Vec<[String; 3]>> {
    let mut all = Vec::new();
    for lesson in lessons::publish::Source::all()? {
        for text in [&lesson.script].into_iter().chain(&lesson.attempts) {
            let script = script::parse(text).map_err(|error| anyhow!("{error}"))?;
            for variant in script.variants.iter().map(|it| &it.id) {
                let Some(code) = script.code(variant) else { continue };
                let mut own = script.clone();
                own.steps.clear();
                let mut text = own.to_string();
                let mut stores = code.model.objects.iter().zip(&code.nodes);
                if let Some((_, store)) = stores.find(|it| it.0.initial.contains_key("balance"))
                    && script.stated_rules(variant).next().is_none()
                {
                    text += &format!("\nrule Bounded {}.balance < 1000000\n", store.name());
                }
                // A review's model leaves its rules to the one in which it is fixed.
                if code.database().is_none() || script.stated_rules(variant).next().is_some() {
                    all.push([lesson.slug.to_owned(), variant.clone(), text]);
                }
            }
        }
        let is_unused = |source: &str| !lesson.script.contains(source);
        for (name, source) in lesson.models.iter().filter(|it| is_unused(it.1)) {
            let script = script::parse(source).map_err(|error| anyhow!("{error}"))?;
            if script.stated_rules("").next().is_some() {
                all.push([format!("{}/{name}", lesson.slug), String::new(), source.clone()]);
            }
        }
    }
    Ok(all)
}

/// Each run has its own process, so that it starts cold as a Web Worker does.
fn ours(project: &Project, text: &str, variant: &str) -> Result<Measured> {
    let models = script::parse(text).map_err(|error| anyhow!("{error}"))?.compiled_models();
    let (script, variant, (opening, cues)) =
        (text.to_owned(), variant.to_owned(), Default::default());
    let request = Request { script, variant, models, opening, cues };
    let file = project.scratch("search-request.json");
    fs::write(&file, serde_json::to_string(&request)?)?;
    let mut command = project.command("node");
    command.arg(project.path("xtask/bench/searcher.mjs")).arg(project.dist(Profile::Release));
    let text = output(command.stdin(fs::File::open(file)?))?;
    serde_json::from_str(&text).with_context(|| format!("the search printed {text}"))
}

fn compile_spin(project: &Project) -> Result<std::path::PathBuf> {
    let folder = project.scratch("spin");
    fs::create_dir_all(&folder)?;
    let model = project.path(format!("{DESIGN}.pml"));
    output(project.command("spin").args(["-DN=2", "-a"]).arg(model).current_dir(&folder))?;
    output(
        project.command("cc").args(["-O2", "-DSAFETY", "-o", "pan", "pan.c"]).current_dir(&folder),
    )?;
    Ok(folder)
}

/// The figures are those that SPIN's verifier reports.
fn run_spin(folder: &Path) -> Result<Measured> {
    let report = output(Command::new(folder.join("pan")).current_dir(folder))?;
    ensure!(report.contains("errors: 0"), "SPIN has found an error:\n{report}");
    let figure = |label: &str| {
        let line = report.lines().find(|line| line.contains(label));
        let figure =
            line.and_then(|line| line.split_whitespace().find_map(|word| word.parse::<f64>().ok()));
        figure.with_context(|| format!("SPIN's report has no {label}:\n{report}"))
    };
    Ok(Measured {
        status: Status::Holds,
        n_states: figure("states, stored")? as u64,
        seconds: figure("elapsed time")?,
        peak_mb: figure("total actual memory usage")?,
    })
}

fn output(command: &mut Command) -> Result<String> {
    let program = command.get_program().display().to_string();
    let output = command
        .stderr(Stdio::inherit())
        .output()
        .with_context(|| format!("{program} did not start"))?;
    ensure!(output.status.success(), "{program} ended with {}", output.status);
    Ok(String::from_utf8_lossy(&output.stdout).into_owned())
}
