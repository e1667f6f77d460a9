//! Carries a recorded change into a script's text, which keeps its comments, its layout and any edits
//! that have not run.
//!
//! The text need not parse, so its lines are recognized one at a time.

use super::blocks::blocks;
use super::normalize::normalize_punctuation;
use super::tokens::Tokens;
use super::{Line, Script, Step, parse_command};

/// Returns `text`, which is `before` or an edit of it, with what the recorder added to make `after`.
pub fn amend(text: &str, before: &Script, after: &Script) -> String {
    let mut source = Source::new(text);
    source.declare(before, after);
    source.assign_jobs(before, after);
    source.header.update(before, &before.setup, &after.setup, "");
    let is_kept = |(old, new): &(&Step, &Step)| old.id == new.id;
    let n_kept = before.steps.iter().zip(&after.steps).take_while(is_kept).count();
    let dropped = &before.steps[n_kept..];
    source.steps.retain(|(id, _)| dropped.iter().all(|step| step.id != *id));
    for (index, new) in after.steps.iter().enumerate() {
        let block = source.steps.iter_mut().find(|(id, _)| *id == new.id);
        match (before.steps[..n_kept].get(index), block) {
            (Some(old), Some((_, block))) => {
                if old.title != new.title {
                    block.replace(0, new.to_string().lines().next().unwrap_or_default());
                }
                block.update(before, &old.lines, &new.lines, "  ");
            }
            // The user has removed the step, and the recorder has not touched it.
            (Some(old), None) if old.lines.len() == new.lines.len() => {}
            _ => source.push_step(new),
        }
    }
    source.into_text()
}

/// Returns `text` with other `steps`. A rule that stood among the old ones is kept.
pub fn with_steps(text: &str, steps: &str) -> String {
    let Source { mut header, steps: old } = Source::new(text);
    let is_rule =
        |line: &String| words(line).first().is_some_and(|it| it.eq_ignore_ascii_case("rule"));
    header.0.extend(old.into_iter().flat_map(|(_, block)| block.0).filter(is_rule));
    format!("{}\n\n{steps}", header.0.join("\n").trim_end()).trim_end().to_owned() + "\n"
}

/// A script's lines, split at each `step` line. A model counts as one line.
struct Source {
    header: Block,
    /// With their IDs.
    steps: Vec<(String, Block)>,
}

#[derive(Default)]
struct Block(Vec<String>);

impl Source {
    fn new(text: &str) -> Self {
        let mut source = Self { header: Block::default(), steps: Vec::new() };
        for line in blocks(text).map(|(_, block)| block.text()) {
            if let [keyword, id, ..] = &words(&line)[..]
                && keyword.eq_ignore_ascii_case("step")
            {
                source.steps.push((id.clone(), Block::default()));
            }
            source.last_block().0.push(line);
        }
        // The text's last line break starts no line.
        source.last_block().0.pop_if(|line| line.is_empty());
        source
    }

    fn last_block(&mut self) -> &mut Block {
        self.steps.last_mut().map_or(&mut self.header, |(_, block)| block)
    }

    fn declare(&mut self, before: &Script, after: &Script) {
        let is_clients = |line: &String| {
            words(line).first().is_some_and(|it| it.eq_ignore_ascii_case("clients"))
        };
        for client in
            after.declarations.clients.iter().filter(|it| !before.declarations.clients.contains(it))
        {
            match self.header.0.iter().rposition(is_clients) {
                Some(index) => {
                    let code = format!("{} {client}", code_of(&self.header.0[index]).trim());
                    self.header.replace(index, &code);
                }
                None => self.header.append(&format!("clients {client}"), ""),
            }
        }
        for object in
            after.declarations.objects.iter().filter(|it| !before.declarations.objects.contains(it))
        {
            let kind = object.object_kind().map_or("", |kind| kind.as_str());
            self.header.append(&format!("{kind} {}", object.name()), "");
        }
    }

    /// Adds `for` to the heading of each job that has gained its list of clients.
    fn assign_jobs(&mut self, before: &Script, after: &Script) {
        for (position, (old, new)) in before.jobs.iter().zip(&after.jobs).enumerate() {
            let is_heading = |index: &usize| match &words(&self.header.0[*index])[..] {
                [keyword, name] => keyword.eq_ignore_ascii_case("job") && name == old.name.as_str(),
                _ => false,
            };
            // Each variant can have a job with this name.
            let nth = before.jobs[..position].iter().filter(|it| it.name == old.name).count();
            let heading = (0..self.header.0.len()).filter(is_heading).nth(nth);
            if let Some(index) = heading.filter(|_| old.clients != new.clients) {
                self.header.replace(index, new.to_string().lines().next().unwrap_or_default());
            }
        }
    }

    fn push_step(&mut self, step: &Step) {
        let last = self.last_block();
        if last.0.last().is_some_and(|line| !line.trim().is_empty()) {
            last.0.push(String::new());
        }
        let lines = step.to_string().lines().map(str::to_owned).collect();
        self.steps.push((step.id.clone(), Block(lines)));
    }

    fn into_text(self) -> String {
        let blocks =
            [self.header].into_iter().chain(self.steps.into_iter().map(|(_, block)| block));
        blocks.flat_map(|block| block.0).map(|line| line + "\n").collect()
    }
}

impl Block {
    /// Replaces the commands that have changed, and appends the new ones.
    fn update(&mut self, before: &Script, old: &[Line], new: &[Line], indent: &str) {
        for (old, new) in old.iter().zip(new).filter(|(old, new)| old.command != new.command) {
            let is_old = |line: &String| {
                let code = code_of(line).trim_start();
                let command = code.strip_prefix('[').and_then(|rest| Some(rest.split_once(']')?.1));
                parse_command(&before.declarations, command.unwrap_or(code)).as_ref()
                    == Ok(&old.command)
            };
            if let Some(index) = self.0.iter().position(is_old) {
                self.replace(index, &format!("{}{}", new.only, new.command));
            }
        }
        new.iter().skip(old.len()).for_each(|line| self.append(&line.to_string(), indent));
    }

    /// Keeps the line's indentation and its comment.
    fn replace(&mut self, index: usize, code: &str) {
        let line = &mut self.0[index];
        let (start, end) = (line.len() - line.trim_start().len(), code_of(line).trim_end().len());
        line.replace_range(start..end, code);
    }

    /// Inserts after the last command, because a comment below that introduces the next step.
    fn append(&mut self, lines: &str, indent: &str) {
        let last = self.0.iter().rposition(|line| !code_of(line).trim().is_empty());
        let end = last.map_or(self.0.len(), |index| index + 1);
        self.0.splice(end..end, lines.lines().map(|line| format!("{indent}{line}")));
    }
}

/// A line's first words, after any variant filter.
fn words(line: &str) -> Vec<String> {
    let line = normalize_punctuation(line);
    // An unclosed quotation mark leaves the words before it.
    let before_quote = line.split('"').next().unwrap_or_default();
    let Ok(mut tokens) = Tokens::new(0, &line).or_else(|_| Tokens::new(0, before_quote)) else {
        return Vec::new();
    };
    let words = std::iter::from_fn(|| tokens.next("").ok());
    words.skip_while(|word| word.starts_with('[')).take(2).collect()
}

/// A line without its comment.
fn code_of(line: &str) -> &str {
    let starts_comment = |index: &usize| {
        let code = &line[..*index];
        code.chars().next_back().is_none_or(char::is_whitespace)
            && normalize_punctuation(code).matches('"').count().is_multiple_of(2)
    };
    &line[..line
        .match_indices('#')
        .map(|(index, _)| index)
        .find(starts_comment)
        .unwrap_or(line.len())]
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::parse;

    const TEXT: &str = r#"# Incident 7
Clients A   # the cron job
lease lock
resource db

# The first run.
step manual-1 "A #1" # by hand
	A write db x=1 # no token
step two “Later”
  pause A
"#;

    fn amended(text: &str, edits: &[(&str, &str)]) -> String {
        let before = parse(TEXT).unwrap();
        let edit = |script: String, (old, new): &(&str, &str)| script.replace(old, new);
        let after = parse(&edits.iter().fold(before.to_string(), edit)).unwrap();
        let amended = amend(text, &before, &after);
        if text == TEXT {
            assert_eq!(parse(&amended).unwrap().to_string(), after.to_string());
        }
        amended
    }

    #[test]
    fn a_new_node_keeps_every_comment() {
        let edits = [
            ("clients A", "clients A B"),
            ("resource db", "resource db\nlease other\nrules other repaired"),
            ("x=1", "x=1 lease=lock"),
        ];
        let expected = TEXT.replace("Clients A", "Clients A B").replace(edits[1].0, edits[1].1);
        assert_eq!(amended(TEXT, &edits), expected.replace(edits[2].0, edits[2].1));
    }

    #[test]
    fn a_command_can_extend_a_step_and_drop_the_later_ones() {
        let edits = [("A #1", "A waits"), ("step two \"Later\"\n  pause A", "wait 1s")];
        let kept = TEXT[..TEXT.find("step two").unwrap()].replace("A #1", "A waits");
        assert_eq!(amended(TEXT, &edits), kept + "  wait 1s\n");
    }

    #[test]
    fn edits_that_do_not_parse_yet_are_kept() {
        let text = format!("{TEXT}  A aquire \"lo");
        let edits = [("pause A", "pause A\nstep three \"Next\"\nresume A")];
        assert_eq!(amended(&text, &edits), text + "\n\nstep three \"Next\"\n  resume A\n");
    }

    #[test]
    fn an_empty_script_gets_only_the_new_lines() {
        let after = parse("clients A").unwrap();
        assert_eq!(amend("", &Script::default(), &after), "clients A\n");
    }
}
