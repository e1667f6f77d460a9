//! `cargo xtask test`: the project's checks, in three tiers. CI runs the first two.
//!
//! Provided that the course has no errors, all stages run even if one fails. The last line is
//! `N passed, N failed`. No test is rerun, because a second attempt could hide a race.

mod context;
mod node;
mod rust;
mod schedule;
mod stages;
mod summary;
mod web_lint;
mod workerd;

use std::env;
use std::sync::OnceLock;

use anyhow::{Result, bail};

use crate::launch::Launch;
use crate::progress;
use crate::project::{PROFILE_VARIABLE, Priority, Profile, Project};
use crate::report::{Report, Timing};
use crate::setup;
use crate::setup::browsers;
use crate::test::context::{Context, Tier};
use crate::test::schedule::Finished;
use crate::test::stages::{STAGES, Stage};

#[derive(clap::Args, Default)]
pub(crate) struct Options {
    /// Run the extended tier instead, on the release build
    #[arg(long, group = "tier")]
    extended: bool,
    /// Run the quick and the extended tier together, on the release build
    #[arg(long, group = "tier")]
    ci: bool,
    /// Like --ci, and add the weekly tier: every case of every test
    #[arg(long, group = "tier")]
    weekly: bool,
    /// Run only these stages, with their quick and extended tests, on the release build
    #[arg(long, value_name = "STAGE[,STAGE]")]
    only: Option<String>,
    /// Run only the tests whose names contain this text, on the release build
    #[arg(long, value_name = "TEXT", allow_hyphen_values = true)]
    test: Option<String>,
    /// Use the development build where the release build is the default
    #[arg(long)]
    dev: bool,
}

impl Options {
    fn is_selective(&self) -> bool {
        self.only.is_some() || self.test.is_some()
    }

    fn tiers(&self) -> &'static [Tier] {
        if self.weekly {
            &[Tier::Quick, Tier::Extended, Tier::Weekly]
        } else if self.extended {
            &[Tier::Extended]
        } else if self.ci || self.is_selective() {
            &[Tier::Quick, Tier::Extended]
        } else {
            &[Tier::Quick]
        }
    }

    /// `configured` is the value of [`PROFILE_VARIABLE`].
    fn profile(&self, configured: Option<&str>) -> Result<Profile> {
        let is_release = match configured {
            None => self.tiers().contains(&Tier::Extended),
            Some("release") => true,
            Some("dev") => false,
            Some(other) => bail!("{PROFILE_VARIABLE} is `{other}`: set it to `dev` or `release`"),
        };
        Ok(Profile::from_release_flag(is_release && !self.dev))
    }

    fn stages(&self) -> Result<Vec<&'static Stage>> {
        let is_in_tier = |stage: &Stage| stage.tiers.iter().any(|tier| self.tiers().contains(tier));
        let named: Vec<&str> =
            self.only.iter().flat_map(|only| only.split(',')).map(str::trim).collect();
        for name in &named {
            let Some(stage) = STAGES.iter().find(|stage| stage.name == *name) else {
                let known: Vec<&str> = STAGES.iter().map(|stage| stage.name).collect();
                bail!("unknown stage `{name}`; choose from {}", known.join(", "));
            };
            if self.extended && !is_in_tier(stage) {
                bail!("stage `{name}` has no tests in the extended tier; omit --extended");
            }
        }
        let is_chosen = |stage: &&Stage| match self.only {
            Some(_) => named.contains(&stage.name),
            None => is_in_tier(stage),
        };
        let can_filter = |stage: &&Stage| stage.has_names || self.test.is_none();
        Ok(STAGES.iter().filter(is_chosen).filter(can_filter).collect())
    }
}

/// Lists the stages for `test --help`.
pub(crate) fn stages_help() -> String {
    let lines = STAGES.iter().map(|Stage { name, tiers, description, .. }| {
        let tier = match tiers {
            [Tier::Quick] => "quick",
            [Tier::Extended] => "extended",
            [Tier::Weekly] => "weekly",
            _ => "both",
        };
        format!("\n  {name:<10}{tier:<10}{description}")
    });
    format!("Stages and their tiers:{}", lines.collect::<String>())
}

pub(crate) fn run(project: &Project, options: &Options) -> Result<()> {
    let launch = Launch::read();
    let stages = options.stages()?;
    let profile = options.profile(env::var(PROFILE_VARIABLE).ok().as_deref())?;
    // Hundreds of tests load the course, and their failures would bury its errors.
    site::load_course()?;
    let needs_browser = stages.iter().any(|stage| matches!(stage.name, "browser" | "deploy"));
    if needs_browser {
        browsers::check(project)?;
    }
    setup::ensure(project)?;
    let context = Context {
        project,
        profile,
        tiers: options.tiers(),
        filter: options.test.as_deref(),
        priority: Priority::Normal,
        xtask: &env::current_exe()?,
        built: &OnceLock::new(),
    };
    if stages.iter().any(|stage| stage.name == "browser") {
        let engines = match context.tiers {
            [.., Tier::Weekly] => browsers::FIREFOX_AND_WEBKIT,
            [.., Tier::Extended] => &[browsers::FIREFOX],
            _ => &[],
        };
        browsers::install_in_background(project, engines);
    }
    let finished = if options.is_selective() {
        schedule::in_order(&context, &stages)
    } else {
        schedule::overlapped(&context, &stages)
    };
    let table = summary::table(launch.compilation, &finished, launch.elapsed());
    let (mut total, mut recap) = (Report::default(), String::new());
    for Finished { name, report, .. } in finished {
        recap += &report.recap(name);
        total += report;
    }
    print_slowest(&total);
    if !recap.is_empty() {
        progress::line(&format!("\n{}", recap.trim_end()));
    }
    if !total.failures.is_empty() {
        let dev = if context.profile == Profile::Dev { " --dev" } else { "" };
        let weekly = if options.weekly { " --weekly" } else { "" };
        progress::line(&format!(
            "\nto run one test: cargo xtask test{dev}{weekly} --only STAGE --test 'PART OF ITS NAME'"
        ));
    }
    if total.passed == 0 && total.failures.is_empty() && total.skipped.is_empty() {
        let hint = if options.weekly { "" } else { "; add --weekly to include the weekly tier" };
        bail!("no test has `{}` in its name{hint}", context.filter.unwrap_or_default());
    }
    progress::line(&format!("\n{table}\n\n{total}"));
    if !total.failures.is_empty() {
        // Exit without an error message, so that the summary stays the last line.
        std::process::exit(1);
    }
    Ok(())
}

fn print_slowest(report: &Report) {
    let slowest = report.slowest();
    if !slowest.is_empty() {
        progress::line("\nslowest tests:");
    }
    for Timing { name, duration } in slowest {
        progress::line(&format!("{:>13}  {name}", progress::seconds(*duration)));
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn names(options: &Options) -> Vec<&'static str> {
        options.stages().unwrap().iter().map(|stage| stage.name).collect()
    }

    #[test]
    fn ci_runs_both_tiers_and_the_weekly_tier_runs_every_stage() {
        let (quick, extended) =
            (Options::default(), Options { extended: true, ..Options::default() });
        let (ci, weekly) = (
            Options { ci: true, ..Options::default() },
            Options { weekly: true, ..Options::default() },
        );
        assert_eq!(quick.profile(None).unwrap(), Profile::Dev);
        for options in [&extended, &ci, &weekly] {
            assert_eq!(options.profile(None).unwrap(), Profile::Release);
        }
        let mut all: Vec<_> = STAGES.iter().map(|stage| stage.name).collect();
        assert_eq!(names(&weekly), all);
        assert_eq!(all.pop(), Some("checker"));
        assert_eq!(names(&ci), all);
        let covered = [names(&quick), names(&extended)].concat();
        assert!(all.iter().all(|name| covered.contains(name)));
    }

    #[test]
    fn the_workflows_run_every_stage() {
        let workflow = include_str!("../../.github/workflows/test.yml");
        let lists = workflow.lines().filter_map(|line| line.trim().strip_prefix("stages: "));
        let lists = lists.filter(|list| !list.starts_with("${{"));
        let words = lists.flat_map(|list| list.split(|c: char| !c.is_alphabetic()));
        let mut listed: Vec<_> = words.filter(|word| !word.is_empty()).collect();
        let mut all = names(&Options { ci: true, ..Options::default() });
        listed.sort_unstable();
        all.sort_unstable();
        assert_eq!(listed, all);
        let weekly = include_str!("../../.github/workflows/weekly.yml");
        assert!(weekly.contains("run: cargo xtask test --weekly\n"));
    }

    #[test]
    fn only_runs_whole_stages_on_the_release_build() {
        let options = Options { only: Some("checker, worker".into()), ..Options::default() };
        assert_eq!(names(&options), ["worker", "checker"]);
        assert_eq!(options.tiers(), [Tier::Quick, Tier::Extended]);
        assert_eq!(options.profile(None).unwrap(), Profile::Release);
        assert_eq!(Options { dev: true, ..options }.profile(None).unwrap(), Profile::Dev);
    }

    #[test]
    fn the_environment_selects_the_build_unless_a_flag_does() {
        let (quick, dev) = (Options::default(), Options { dev: true, ..Options::default() });
        assert_eq!(quick.profile(Some("release")).unwrap(), Profile::Release);
        assert_eq!(dev.profile(Some("release")).unwrap(), Profile::Dev);
        assert!(quick.profile(Some("fast")).is_err_and(|error| error.to_string().contains("fast")));
    }

    #[test]
    fn a_stage_that_cannot_run_is_rejected() {
        for (only, extended) in [("unti", false), ("format", true)] {
            let options = Options { only: Some(only.into()), extended, ..Options::default() };
            assert!(options.stages().is_err_and(|error| error.to_string().contains(only)));
        }
    }
}
