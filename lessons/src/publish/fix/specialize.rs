//! Partial evaluation: rewrites a function as if a rule were a constant.
//!
//! This works on lines, so the result keeps the source's formatting. It relies on rustfmt's
//! indentation to find blocks. A use of the rule that it cannot resolve is an error.

const INDENT: &str = "    ";

/// Statements that only build or record a trace event begin with one of these.
const LOGGING: [&str; 4] = ["let kind =", "events", "out.events", "out.record("];

type Lines = Vec<String>;

/// The function declared on `line` (counted from 1), unindented and without comment lines.
pub(super) fn function_at(text: &str, line: u32) -> Lines {
    let lines: Vec<&str> = text.lines().skip(line as usize - 1).collect();
    let margin = lines.first().map_or(0, |head| head.len() - head.trim_start().len());
    let mut function = Lines::new();
    for line in lines.iter().filter_map(|line| line.get(margin..)) {
        if !line.is_empty() && !line.trim_start().starts_with("//") {
            function.push(line.to_owned());
        }
        if line == "}" {
            break;
        }
    }
    // Abbreviate a parameter list that spans several lines.
    if let Some(end) = function.iter().position(|line| line.starts_with(')')) {
        function[0] = format!("{}…{}", function[0], function[end]);
        function.drain(1..=end);
    }
    function
}

/// A rule with a known value.
pub(super) struct Setting<'a> {
    /// The code that reads the rule: `self.rules.guard`.
    pub(super) expression: &'a str,
    /// The value as a script writes it: `on`, `off`, `at_least`.
    pub(super) value: &'a str,
}

impl Setting<'_> {
    /// Resolves the branches on the rule, then removes unreachable code and logging.
    pub(super) fn apply(&self, block: &[String]) -> Result<Lines, String> {
        let mut result = Lines::new();
        for statement in statements(block) {
            let head = &statement[0];
            if LOGGING.iter().any(|start| head.starts_with(start)) {
                continue;
            }
            let unsupported = || format!("cannot resolve {} in `{head}`", self.expression);
            let mut lines = Lines::new();
            for run in statement.chunk_by(|a, b| is_nested(a) == is_nested(b)) {
                if is_nested(&run[0]) {
                    lines.extend(indent(&self.apply(&unindent(run))?));
                } else {
                    lines.extend_from_slice(run);
                }
            }
            if statement[1..].iter().any(|line| !is_nested(line) && line.contains(self.expression))
            {
                return Err(unsupported());
            }
            // A signature only declares the parameter that carries the rule.
            if head.contains(self.expression) && !head.split(' ').any(|word| word == "fn") {
                let resolved = self.resolve_if(&lines).or_else(|| self.resolve_match(&lines));
                lines = resolved.ok_or_else(unsupported)?;
            }
            result.extend(lines);
            if returns(&result) {
                break;
            }
        }
        Ok(result)
    }

    fn is_on(&self) -> Option<bool> {
        ["on", "off"].contains(&self.value).then_some(self.value == "on")
    }

    fn resolve_if(&self, statement: &[String]) -> Option<Lines> {
        let (condition, inline) = statement[0].strip_prefix("if ")?.split_once(" {")?;
        let (then, otherwise) = if inline.is_empty() {
            let mut branches = body(statement)?.split(|line| line == "} else {");
            let (then, otherwise) = (branches.next()?, branches.next().unwrap_or_default());
            // A line that is not nested here would be an `else if`.
            then.iter()
                .all(|line| is_nested(line))
                .then(|| (unindent(then), unindent(otherwise)))?
        } else {
            let (then, otherwise) = inline.trim().strip_suffix(" }")?.split_once(" } else { ")?;
            (vec![then.to_owned()], vec![otherwise.to_owned()])
        };
        let (required, rest) = self.split_condition(condition)?;
        if self.is_on()? != required {
            return Some(otherwise);
        }
        let Some(rest) = rest else { return Some(then) };
        Some([&[format!("if {rest} {{{inline}")], &statement[1..]].concat())
    }

    /// Splits a conjunction into the value that it requires of the rule, and any other terms.
    fn split_condition(&self, condition: &str) -> Option<(bool, Option<String>)> {
        if let Some(tuple) = condition.strip_prefix("let (true, ") {
            let (pattern, value) = tuple.split_once(&format!(") = ({}, ", self.expression))?;
            let rest = format!("let {pattern} = {}", value.strip_suffix(')')?);
            return (!pattern.contains(',')).then_some((true, Some(rest)));
        }
        let required = !condition.starts_with('!');
        match condition.trim_start_matches('!').strip_prefix(self.expression)? {
            "" => Some((required, None)),
            rest if rest.contains("||") => None,
            rest => Some((required, Some(rest.strip_prefix(" && ")?.to_owned()))),
        }
    }

    fn resolve_match(&self, statement: &[String]) -> Option<Lines> {
        let subject = statement[0].strip_prefix("match ")?.strip_suffix(" {")?;
        let arms = unindent(body(statement)?);
        if subject == self.expression {
            return self.select_arms(&arms);
        }
        // An `Option` at the start of a tuple, which is `None` while the rule is off.
        subject.strip_prefix(&format!("({}, ", self.expression))?;
        if arms.iter().any(|arm| arm.starts_with("(true") || arm.starts_with("(false")) {
            return None;
        }
        let is_on = self.is_on()?;
        let reachable = statements(&arms).filter(|arm| is_on || !arm[0].starts_with("(Some("));
        Some(braced(statement[0].clone(), &reachable.flatten().cloned().collect::<Lines>()))
    }

    /// Inlines the arms for this value. An arm with a guard becomes an `if`, so it must return.
    fn select_arms(&self, arms: &[String]) -> Option<Lines> {
        let wanted = self.is_on().map_or_else(|| self.value.replace('_', ""), |on| on.to_string());
        let mut lines = Lines::new();
        for arm in statements(arms) {
            let (left, right) = arm[0].split_once(" => ")?;
            let (pattern, guard) = left.split_once(" if ").unwrap_or((left, ""));
            if pattern.contains(['|', '_']) {
                return None;
            }
            if !pattern.rsplit("::").next()?.eq_ignore_ascii_case(&wanted) {
                continue;
            }
            let code = match right {
                "{}" => Lines::new(),
                "{" => unindent(body(arm)?),
                _ => vec![right.strip_suffix(',')?.to_owned()],
            };
            if guard.is_empty() {
                return Some([lines, code].concat());
            }
            lines.extend(returns(&code).then(|| braced(format!("if {guard} {{"), &code))?);
        }
        None
    }
}

/// Splits a block into statements, or the body of a `match` into arms.
fn statements(block: &[String]) -> impl Iterator<Item = &[String]> {
    block.chunk_by(|_, next| next.starts_with([' ', '{', '}', ')', ']']) || next == "else {")
}

/// The lines between a statement's braces.
fn body(statement: &[String]) -> Option<&[String]> {
    match statement {
        [_, body @ .., last] if last == "}" => Some(body),
        _ => None,
    }
}

fn braced(head: String, body: &[String]) -> Lines {
    [vec![head], indent(body), vec!["}".to_owned()]].concat()
}

fn returns(block: &[String]) -> bool {
    block.iter().any(|line| line == "return;" || line.starts_with("return "))
}

fn is_nested(line: &str) -> bool {
    line.starts_with(INDENT)
}

fn indent(lines: &[String]) -> Lines {
    lines.iter().map(|line| format!("{INDENT}{line}")).collect()
}

fn unindent(lines: &[String]) -> Lines {
    lines.iter().map(|line| line.strip_prefix(INDENT).unwrap_or(line).to_owned()).collect()
}
