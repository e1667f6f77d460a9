//! The command line.

use std::path::PathBuf;

use clap::{Args, Parser, Subcommand};

use crate::release::{branch, deploy};
use crate::{bench, dev, differential, smoke, test};

/// Build, test and deploy Fencepost.
#[derive(Parser)]
#[command(bin_name = "cargo xtask", args_override_self = true)]
pub(crate) struct Cli {
    /// Print the version and commit
    #[arg(long)]
    pub(crate) version: bool,
    #[command(subcommand)]
    pub(crate) command: Option<Command>,
}

impl Cli {
    /// Parses the arguments, starting with the program's name.
    pub(crate) fn from_args(mut args: Vec<String>) -> Result<Self, clap::Error> {
        // `bench -- --only room` means the same as `bench --only room`.
        if args.get(1..3).is_some_and(|start| start == ["bench", "--"]) {
            args.remove(2);
        }
        // Decided here, because clap drops a leading `--`.
        if let [_, command, separator, _, ..] = args.as_mut_slice()
            && (command.as_str(), separator.as_str()) == ("deploy", "--")
        {
            *command = "wrangler-deploy".to_owned();
        }
        Self::try_parse_from(args)
    }
}

#[derive(Subcommand)]
pub(crate) enum Command {
    /// Install missing tools, build, and serve the site on 127.0.0.1
    Dev {
        /// Rebuild and reload when a file changes
        #[arg(long)]
        watch: bool,
        /// Listen on this port
        #[arg(long, default_value_t = dev::server::PORT)]
        port: u16,
        /// Serve the optimized build
        #[arg(long)]
        release: bool,
    },
    /// Build the site and the Worker
    Build {
        /// Optimize, and check the size budgets
        #[arg(long)]
        release: bool,
    },
    /// Run the quick tier of checks and tests, on the development build
    #[command(after_help = test::stages_help())]
    Test(test::Options),
    /// Create an npm archive that needs only Node to run
    Package {
        /// Commit the package to this Git branch instead
        #[arg(long, value_name = "NAME")]
        branch: Option<String>,
        /// Add a Deploy to Cloudflare button for this repository to the branch's README
        #[arg(long, value_name = "URL", requires = "branch", value_parser = branch::parse_repository)]
        repository: Option<String>,
    },
    /// Deploy to your Cloudflare account, or upgrade and keep labs and settings
    #[command(after_help = deploy::help())]
    Deploy(Forwarded),
    /// `deploy -- ARGS`
    #[command(hide = true)]
    WranglerDeploy(Forwarded),
    /// Delete a deployment, its labs and its database
    Remove {
        /// Name of the deployment
        #[arg(long, default_value = "fencepost")]
        name: String,
        /// Show what would be deleted
        #[arg(long)]
        dry_run: bool,
        /// Delete without asking
        #[arg(long)]
        yes: bool,
    },
    /// Run the project's version of Wrangler, for example `login` or `tail`
    #[command(disable_help_flag = true)]
    Wrangler(Forwarded),
    /// Test your lock client under injected faults: `trial TASK -- COMMAND`
    #[command(disable_help_flag = true)]
    Trial(Forwarded),
    /// Write a reference Worker as a standalone project: `init rust|typescript FOLDER`
    #[command(disable_help_flag = true)]
    Init(Forwarded),
    /// Write a Durable Object with one bug to fix: `exercise NAME FOLDER`
    #[command(disable_help_flag = true)]
    Exercise(Forwarded),
    /// Test your solution to an exercise under crashes and message faults: `check FOLDER`
    #[command(disable_help_flag = true)]
    Check(Forwarded),
    /// Run the lesson scripts, or your own script, against a running deployment
    Smoke(smoke::Options),
    /// Run generated scripts in the simulator and on the Worker, and compare the results
    Differential(differential::Options),
    /// Benchmark the release build against a no-op object and the paper's TypeScript
    Bench(bench::Options),
    /// Regenerate the link previews and the README's animation
    Images {
        /// Only these images: the slug of a lesson or challenge, or `readme`
        names: Vec<String>,
    },
    /// Run the site generator; the build calls this in a subprocess
    #[command(hide = true)]
    Publish { folder: PathBuf },
}

#[derive(Args)]
pub(crate) struct Forwarded {
    /// Passed on unchanged
    #[arg(trailing_var_arg = true, allow_hyphen_values = true)]
    pub(crate) args: Vec<String>,
}

#[cfg(test)]
mod tests {
    use clap::error::ErrorKind;

    use super::*;

    fn parse(line: &str) -> Result<Option<Command>, ErrorKind> {
        let words = ["xtask"].into_iter().chain(line.split_whitespace());
        Cli::from_args(words.map(String::from).collect())
            .map(|cli| cli.command)
            .map_err(|error| error.kind())
    }

    #[test]
    fn valid_invocations_are_accepted() {
        assert!(matches!(
            parse("dev --port 9000 --watch --watch"),
            Ok(Some(Command::Dev { watch: true, port: 9000, release: false }))
        ));
        for line in [
            "",
            "build --release",
            "test --only=lint,unit --test --host --dev",
            "test --dev",
            "package --branch release",
            "smoke http://x --lesson 2 --think 60",
            "smoke http://x --script=a.txt",
            "bench --rounds 1 --seconds 2 --only transfer-2",
            "bench -- --only room",
            "publish out",
        ] {
            assert_eq!(parse(line).err(), None, "{line}");
        }
    }

    #[test]
    fn arguments_are_forwarded_without_a_leading_separator() {
        for (line, expected) in [
            ("deploy --dry-run --name x", "--dry-run --name x"),
            ("wrangler --help", "--help"),
            ("trial", ""),
            ("trial count --seed 7 -- python3 -h -- x", "count --seed 7 -- python3 -h -- x"),
            ("trial count -- sh x", "count -- sh x"),
        ] {
            let Ok(Some(Command::Deploy(rest) | Command::Wrangler(rest) | Command::Trial(rest))) =
                parse(line)
            else {
                panic!("{line}")
            };
            assert_eq!(rest.args.join(" "), expected);
        }
    }

    #[test]
    fn deploy_is_guarded_unless_its_arguments_follow_a_separator() {
        for args in ["", "--name x", "--name my_lab", "--dry-run", "--budgte 5", "--minify"] {
            let Ok(Some(Command::Deploy(rest))) = parse(&format!("deploy {args}")) else {
                panic!("{args}")
            };
            assert_eq!(rest.args.join(" "), args);
        }
        for args in ["-- --dry-run", "-- --name x"] {
            let Ok(Some(Command::WranglerDeploy(rest))) = parse(&format!("deploy {args}")) else {
                panic!("{args}")
            };
            assert_eq!(rest.args.join(" "), args.trim_start_matches("-- "));
        }
    }

    #[test]
    fn mistakes_are_rejected_and_help_is_available() {
        for line in [
            "dev --prot 1",
            "dev --port",
            "dev --port x",
            "smoke",
            "smoke u --lesson a --script b",
            "bench --rounds 0",
            "bench --only x",
        ] {
            assert!(parse(line).is_err(), "{line}");
        }
        for line in ["help", "-h", "dev --help", "test --help", "deploy --help"] {
            assert_eq!(parse(line).err(), Some(ErrorKind::DisplayHelp), "{line}");
        }
    }
}
