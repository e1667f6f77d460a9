//! A scenario's text as the editor shows it: a file and, beside a model, the steps of one run.
//!
//! Both are stored, linked and exported as one script, so every reader of scripts takes them.

use script::{MODEL_FILE_HEADING as HEADING, Mistake};

const END: &str = "end model\n";

/// One of the editor's tabs.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Part {
    #[default]
    File,
    Run,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Files<'a> {
    /// A model or a script.
    pub file: &'a str,
    /// `None` if the file is a script, which has its own steps.
    pub run: Option<&'a str>,
}

impl<'a> Files<'a> {
    pub fn of(text: &'a str) -> Self {
        let ends_file = |rest: &'a str| {
            let mut ends = rest.match_indices(END).map(|(at, _)| at);
            let at = ends.find(|at| *at == 0 || rest[..*at].ends_with('\n'))?;
            Some((&rest[..at], &rest[at + END.len()..]))
        };
        match text.strip_prefix(HEADING).and_then(ends_file) {
            Some((file, run)) => Self { file, run: Some(run.strip_prefix('\n').unwrap_or(run)) },
            None => Self { file: text, run: script::is_model(text).then_some("") },
        }
    }

    /// The text to store. A model without a run is only its file.
    pub fn text(self) -> String {
        match self.run {
            None | Some("") => self.file.to_owned(),
            Some(_) => self.script(),
        }
    }

    /// A script that steps can be appended to.
    pub fn script(self) -> String {
        let Self { file, run: Some(run) } = self else { return self.file.to_owned() };
        let line_break = if file.is_empty() || file.ends_with('\n') { "" } else { "\n" };
        format!("{HEADING}{file}{line_break}{END}\n{run}")
    }

    /// The same script, in which a model and its run count as one file.
    pub fn as_plain_script(text: &str) -> String {
        text.strip_prefix(HEADING).map_or_else(|| text.to_owned(), |rest| format!("model\n{rest}"))
    }

    pub fn part(self, part: Part) -> &'a str {
        match part {
            Part::File => self.file,
            Part::Run => self.run.unwrap_or_default(),
        }
    }

    /// The tab and the line in it that have this line of [`Self::script`]. Lines count from 1.
    pub fn locate(self, line: usize) -> (Part, usize) {
        let n_before_run = self.file.lines().count() + 3;
        match self.run {
            None => (Part::File, line),
            Some(_) if line > n_before_run => (Part::Run, line - n_before_run),
            Some(_) => (Part::File, line.saturating_sub(1).max(1)),
        }
    }

    /// The errors, each with its tab and its line in that tab.
    pub fn mistakes(self) -> Vec<(Part, Mistake)> {
        let located = |mistake: Mistake| {
            let (part, line) = self.locate(mistake.line);
            (part, Mistake { line, ..mistake })
        };
        script::mistakes(&self.script()).into_iter().map(located).collect()
    }

    /// Whether the user has written or recorded any step.
    pub fn has_steps(self) -> bool {
        self.run.map_or_else(
            || script::start_of_steps(self.file).is_some(),
            |run| !run.trim().is_empty(),
        )
    }

    /// A script's `title`, or the comment that a model starts with. The text need not parse.
    pub fn title(self) -> Option<String> {
        let title = match self.run {
            Some(_) => self.file.trim_start().lines().next()?.strip_prefix("//")?.trim().to_owned(),
            None => last_line_with(self.file, "title")?.title,
        };
        Some(title).filter(|it| !it.is_empty())
    }

    /// The title of the file's own last step.
    pub fn last_step(self) -> Option<String> {
        Some(last_line_with(self.file, "step")?.steps.pop()?.title)
    }
}

/// Parses the last line that starts with `keyword`, and is valid by itself.
fn last_line_with(text: &str, keyword: &str) -> Option<script::Script> {
    let starts =
        |line: &&str| line.get(..keyword.len()).is_some_and(|it| it.eq_ignore_ascii_case(keyword));
    text.lines().rev().map(str::trim_start).filter(starts).find_map(|line| script::parse(line).ok())
}
