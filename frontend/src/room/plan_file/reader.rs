//! Reads a plan file line by line.
//!
//! Invariant: a line is read only if it can mean one thing. Any other line is an error.

use lessons::catalogue::Entry;
use protocol::room::plan::{Choices, Content, Plan, STOPS_MAX, Stop};

use super::draft::Draft;
use super::line::{Line, STOP_KEYWORDS};
use super::{lookup, quote};

pub(super) struct Reader<'a> {
    course: &'a [Entry],
    /// The plan's title, with its line.
    title: Option<(String, usize)>,
    drafts: Vec<Draft>,
    /// The keyword and indentation of the value that the next line can continue.
    wrappable: Option<(&'static str, usize)>,
}

impl<'a> Reader<'a> {
    pub(super) fn new(course: &'a [Entry]) -> Self {
        Self { course, title: None, drafts: Vec::new(), wrappable: None }
    }

    pub(super) fn line(&mut self, number: usize, raw: &str) -> Result<(), String> {
        let (line, previous) = (Line::new(raw), self.wrappable.take());
        if line.whole.is_empty() || line.whole.starts_with('#') {
            return Ok(());
        }
        if let Some(text) = raw.trim_start().strip_prefix('|') {
            return self.current(&line)?.add_text(number, text.strip_prefix(' ').unwrap_or(text));
        }
        if let Some((keyword, value)) = line.field().or_else(|| self.bulleted_answer(&line)) {
            self.wrappable = Some((keyword, line.indent));
            return self.field(number, &line, keyword, value);
        }
        if self.is_title(&line) {
            return self.set_title(number, line.whole);
        }
        if let (Some((keyword, indent)), Some(draft)) = (previous, self.drafts.last_mut())
            && line.label().is_none()
            && !line.has_bullet()
            && draft.wrap(keyword, &line, line.indent > indent)
        {
            self.wrappable = previous;
            return Ok(());
        }
        Err(line.problem())
    }

    pub(super) fn finish(self) -> Result<Plan, String> {
        if self.drafts.is_empty() {
            return Err("The file has no stops. Add one, such as `lesson: the-fence`.".to_owned());
        }
        let stops = self.drafts.into_iter().map(Draft::finish).collect::<Result<_, _>>()?;
        Ok(Plan { title: self.title.unwrap_or_default().0, stops })
    }

    fn field(
        &mut self,
        number: usize,
        line: &Line<'_>,
        keyword: &'static str,
        value: &str,
    ) -> Result<(), String> {
        let stop = match keyword {
            "title" if !self.drafts.is_empty() => {
                let problem = "`title` names the plan, so put it above the first stop. A stop's \
                               title follows its keyword, as in `slide: Welcome`.";
                return Err(problem.to_owned());
            }
            "plan" | "title" => return self.set_title(number, value),
            "lesson" | "challenge" | "article" => lookup::find(self.course, keyword, value)?,
            "scenario" => Stop::new(value, Content::Scenario(String::new())),
            "slide" => Stop::new(value, Content::Slide(String::new())),
            "question" => Stop::new(value, Content::Question(Choices::default())),
            "notes" => return self.current(line)?.set(number, keyword, line.indented_value()),
            _ => return self.current(line)?.set(number, keyword, value),
        };
        if self.drafts.len() == STOPS_MAX {
            return Err(format!(
                "A plan can have {STOPS_MAX} stops. Move the rest to another file."
            ));
        }
        self.drafts.push(Draft::new(stop, number));
        Ok(())
    }

    /// Below a question, a bullet without a keyword is an answer, and `[x]` marks it as correct.
    fn bulleted_answer<'t>(&self, line: &Line<'t>) -> Option<(&'static str, &'t str)> {
        let is_answer = line.has_bullet()
            && self.drafts.last().is_some_and(Draft::is_question)
            && line.misspelled_keyword().or(line.leading_keyword()).is_none();
        let checked = ["[x]", "[X]"].iter().find_map(|mark| line.text.strip_prefix(mark));
        is_answer.then(|| match checked {
            Some(text) => ("correct", text.trim_start()),
            None => ("answer", line.text.trim_start_matches("[ ]").trim_start()),
        })
    }

    /// The first line is the plan's title, unless it looks like a mistyped keyword line.
    fn is_title(&self, line: &Line<'_>) -> bool {
        self.title.is_none()
            && self.drafts.is_empty()
            && line.misspelled_keyword().is_none()
            && !line.leading_keyword().is_some_and(|keyword| STOP_KEYWORDS.contains(&keyword))
    }

    fn set_title(&mut self, number: usize, title: &str) -> Result<(), String> {
        if let Some((_, first)) = self.title {
            return Err(format!("The plan already has a title, on line {first}. Remove one."));
        }
        self.title = Some((title.to_owned(), number));
        Plan { title: title.to_owned(), stops: Vec::new() }.validate()
    }

    fn current(&mut self, line: &Line<'_>) -> Result<&mut Draft, String> {
        self.drafts.last_mut().ok_or_else(|| {
            let keywords = STOP_KEYWORDS.join(", ");
            format!(
                "{} is outside a stop. Start one with a keyword: {keywords}.",
                quote(line.whole)
            )
        })
    }
}
