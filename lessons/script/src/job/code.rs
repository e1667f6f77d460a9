//! A compiled model, with what ties it to a script: the names of its nodes, and the numbers of its lines.

use core::fmt::{self, Display};
use std::sync::Arc;

use function::calls::Kind;
use function::{Error, Model, Site, SiteKind, Span};
use protocol::control::can_hold;
use protocol::ids::{Label, Name, NodeId, ObjectKind};
use protocol::invariant::StatedRule;

use super::{Interpreter, JobRun, rules};

/// The code that a variant's clients run.
pub struct Code {
    /// The TypeScript.
    pub source: String,
    /// What it compiles to.
    pub model: Arc<Model>,
    /// The node of each of the model's objects.
    pub nodes: Vec<NodeId>,
    /// The model's rules, and then its assertions, as the log states them.
    pub(crate) rules: Vec<StatedRule>,
    clients: Vec<Label>,
    sites: Vec<Site>,
    /// The offset at which each line of the source starts.
    line_starts: Vec<u32>,
    lines: Lines,
}

/// The other fields follow from these.
impl PartialEq for Code {
    fn eq(&self, other: &Self) -> bool {
        (&self.source, &self.nodes, &self.lines) == (&other.source, &other.nodes, &other.lines)
    }
}

impl Eq for Code {}

impl fmt::Debug for Code {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.source)
    }
}

/// How the source's lines relate to the script's.
#[derive(Debug, PartialEq, Eq)]
enum Lines {
    /// The source stands in the script, after this many lines.
    Written(usize),
    /// The source was printed from `job` lines. Some of its lines only glue those together.
    Converted(Vec<Option<Origin>>),
}

/// The `job` line that a line of the source was printed from.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Origin {
    /// Its index in its job.
    pub(crate) index: usize,
    /// Its number in the script.
    pub(crate) number: usize,
    pub(crate) role: Role,
}

/// The part of a `job` line that a line of the source has.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Role {
    /// Its `if`, with any `stop` or `retry`.
    Condition,
    /// Its request or its sleep.
    Request,
}

/// A place before a request, in which a client can pause.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Gap {
    /// The index of the line that a step such as `A continue to 4` names.
    pub line: usize,
    /// The index of its line in the source.
    pub source_line: usize,
    /// The index of its line in the [listing](Code::listing).
    pub listed_at: usize,
    /// The number of its line in the script.
    pub number: usize,
    /// The request's name.
    pub call: Arc<str>,
}

impl Code {
    /// A model that stands in a script after `n_lines`. Its names become those of the nodes.
    pub(crate) fn written(source: &str, model: Arc<Model>, n_lines: usize) -> Result<Self, Error> {
        let node = |object: &function::Object| {
            let name = Name::try_from(kebab_case(&object.name)).map_err(|error| error.to_string());
            let name = name.and_then(|name| name.problem().map_or(Ok(name), Err));
            let name = name.map_err(|message| Error { span: object.span, message })?;
            Ok(NodeId::Object(object_kind(object.kind), name))
        };
        let nodes = model.objects.iter().map(node).collect::<Result<_, _>>()?;
        Self::new(source, model, nodes, Lines::Written(n_lines))
    }

    /// A model that was printed from `job` lines.
    pub(crate) fn converted(
        source: &str,
        model: Arc<Model>,
        nodes: Vec<NodeId>,
        origins: Vec<Option<Origin>>,
    ) -> Result<Self, Error> {
        Self::new(source, model, nodes, Lines::Converted(origins))
    }

    fn new(
        source: &str,
        model: Arc<Model>,
        nodes: Vec<NodeId>,
        lines: Lines,
    ) -> Result<Self, Error> {
        let label = |name: &str, span| {
            Label::try_from(name).map_err(|error| Error { span, message: error.to_string() })
        };
        for object in &model.objects {
            object.initial.keys().try_for_each(|name| label(name, object.span).map(drop))?;
        }
        let clients = model.clients.iter().map(|client| label(&client.name, client.span));
        let clients = clients.collect::<Result<_, _>>()?;
        let ends = source.bytes().zip(1..).filter(|(byte, _)| *byte == b'\n');
        let line_starts = [0].into_iter().chain(ends.map(|(_, next)| next)).collect();
        let (source, sites, rules) = (source.to_owned(), model.program.sites(), Vec::new());
        let code = Self { source, model, nodes, rules, clients, sites, line_starts, lines };
        Ok(Self { rules: rules::stated(&code)?, ..code })
    }

    /// The interpreter of each of the model's clients.
    pub(crate) fn interpreters(&self) -> impl Iterator<Item = Interpreter<'_>> {
        let clients = self.clients.iter().zip(&self.model.clients);
        clients.map(|(client, declared)| Interpreter { code: self, client, declared })
    }

    /// Why a client can't take its first step, if one can't. The message starts with its line.
    pub(crate) fn problem_at_start(&self) -> Option<String> {
        let first_step = |it: Interpreter<'_>| it.next(&JobRun::default(), Default::default());
        self.interpreters().find_map(|it| first_step(it).err())
    }

    /// Whether the user wrote it as `job` lines.
    pub fn is_converted(&self) -> bool {
        matches!(self.lines, Lines::Converted(_))
    }

    /// Whether one of its objects is a row.
    pub fn has_rows(&self) -> bool {
        self.model.objects.iter().any(|object| object.kind == Kind::Row)
    }

    /// Whether time can change what a function does, or what one of its objects stores.
    pub(crate) fn needs_clock(&self) -> bool {
        self.model.program.reads_clock()
            || self.makes_request("sleep")
            || self.nodes.iter().filter_map(NodeId::object_kind).any(can_hold)
    }

    /// Whether a function has a request with this name.
    pub fn makes_request(&self, call: &str) -> bool {
        self.sites.iter().any(|site| matches!(&site.kind, SiteKind::Wait(own) if **own == *call))
    }

    /// Whether a resource checks the tokens that it gets, and also takes writes without one, as a row does.
    /// A `job` line sends its token unasked, so its resource checks none without a claim.
    pub(crate) fn has_optional_fence(&self, object: &function::Object) -> bool {
        let sends_tokens = self.model.program.sets_field("token") || self.makes_request("claim");
        object.kind == Kind::Resource && !object.is_fenced && !self.is_converted() && sends_tokens
    }

    /// Whether the source's line with this index has the `if` of a `return`, or of another exit.
    pub fn has_condition(&self, line: usize) -> bool {
        self.sites.iter().any(|site| {
            matches!(site.kind, SiteKind::Exit(exit)
                if exit.condition.is_some_and(|span| self.source_line(span) == line))
        })
    }

    /// The requests, sleeps, conditional exits and assertions that the user has written.
    pub(crate) fn sites(&self) -> impl Iterator<Item = &Site> {
        self.sites.iter().filter(|site| match &site.kind {
            SiteKind::Wait(call) => &**call != "clock",
            SiteKind::Exit(exit) => exit.condition.is_some() && self.is_own_exit(site.span),
            SiteKind::Assertion(_) => true,
        })
    }

    pub(super) fn is_own_exit(&self, span: Span) -> bool {
        !self.is_converted() || self.role(span) == Some(Role::Condition)
    }

    /// The index of the source's line on which a span starts.
    fn source_line(&self, span: Span) -> usize {
        self.line_starts.partition_point(|start| *start <= span.start) - 1
    }

    fn origin(&self, span: Span) -> Option<Origin> {
        let Lines::Converted(origins) = &self.lines else { return None };
        *origins.get(self.source_line(span))?
    }

    pub(super) fn role(&self, span: Span) -> Option<Role> {
        Some(self.origin(span)?.role)
    }

    /// The index by which a step names a span's line: in the source, or else in its `job`.
    pub(super) fn step_line(&self, span: Span) -> Option<usize> {
        match self.lines {
            Lines::Written(_) => Some(self.source_line(span)),
            Lines::Converted(_) => Some(self.origin(span)?.index),
        }
    }

    /// Whether a span is on the line that a step names by this index, or further down in its function.
    pub(super) fn is_at_or_below(&self, span: Span, line: usize) -> bool {
        let function = self.model.program.function_at(span.start).unwrap_or(span);
        self.step_line(span) >= Some(line)
            && (self.is_converted() || self.source_line(function) <= line)
    }

    /// The number of a span's line in the script.
    pub(crate) fn number_of(&self, span: Span) -> usize {
        match self.lines {
            Lines::Written(n_lines) => n_lines + self.source_line(span) + 1,
            Lines::Converted(_) => self.origin(span).map_or(0, |origin| origin.number),
        }
    }

    /// The code of the first site on the script's line with this number.
    pub fn text_of_line(&self, number: usize) -> Option<&str> {
        let site = self.sites().find(|site| self.number_of(site.span) == number)?;
        Some(self.source.lines().nth(self.source_line(site.span))?.trim())
    }

    /// The longest TTL that a function can ask for, or 0 if none takes a lock.
    pub fn longest_ttl_ms(&self) -> u64 {
        super::deadlines::longest_ttl_ms(self)
    }

    /// A problem, after the number of its line in the script.
    pub(crate) fn at(&self, span: Span, problem: impl Display) -> String {
        format!("line {}: {problem}", self.number_of(span))
    }

    /// The lines that have the clients' functions, each with its index in the source. The blank line
    /// between two functions is among them.
    pub fn listing(&self) -> Vec<(usize, &str)> {
        self.lines_of(&Vec::from_iter(self.interpreters().flat_map(Interpreter::functions)))
    }

    fn lines_of(&self, spans: &[Span]) -> Vec<(usize, &str)> {
        let is_in_function = |index: usize| {
            let last = |span: &Span| self.source_line(Span { start: span.end - 1, ..*span });
            spans.iter().any(|span| (self.source_line(*span)..=last(span)).contains(&index))
        };
        let is_shown = |(index, text): &(usize, &str)| {
            is_in_function(*index) || text.is_empty() && is_in_function(index.saturating_sub(1))
        };
        let mut lines = Vec::from_iter(self.source.lines().enumerate().filter(is_shown));
        lines.pop_if(|(_, text)| text.is_empty());
        lines
    }
}

impl<'a> Interpreter<'a> {
    /// The part of the [listing](Code::listing) that this client can run.
    pub fn listing(self) -> Vec<(usize, &'a str)> {
        self.code.lines_of(&self.functions())
    }

    /// The code of the client's functions, and of those that only a step can begin. A function that only
    /// passes arguments to another is left out.
    fn functions(self) -> Vec<Span> {
        let program = &self.code.model.program;
        let is_shown = |function: &usize| {
            let has = |site: &Site| program.span_of(*function).has(site.span.start);
            !program.name_of(*function).is_empty() || self.code.sites.iter().any(has)
        };
        let clients = self.code.model.clients.iter();
        let declared = Vec::from_iter(clients.flat_map(|it| program.reachable_from(it.function)));
        let firsts = program.async_functions().filter(|function| !declared.contains(function));
        let functions =
            firsts.chain([self.declared.function]).flat_map(|it| program.reachable_from(it));
        functions.filter(is_shown).map(|function| program.span_of(function)).collect()
    }

    /// For each line of the client's functions, the index by which a step names it, and its number in the
    /// script.
    pub fn line_numbers(self) -> Vec<(usize, usize)> {
        let numbers = |(index, _): (usize, &str)| {
            let start = self.code.line_starts[index];
            let span = Span { start, end: start };
            Some((self.code.step_line(span)?, self.code.number_of(span)))
        };
        self.listing().into_iter().filter_map(numbers).collect()
    }

    /// Whether the line with the index `own` is further down in its function than `other`.
    pub fn is_past(self, own: usize, other: usize) -> bool {
        let start = |line: usize| {
            let gap =
                self.code.sites.iter().find(|it| self.code.step_line(it.span) == Some(line))?;
            self.code.model.program.function_at(gap.span.start)
        };
        own > other && (self.code.is_converted() || start(own) == start(other))
    }

    /// The first request, sleep or look at the clock on each line of the client's functions, in order.
    pub fn gaps(self) -> Vec<Gap> {
        let (functions, listing) = (self.functions(), self.code.listing());
        let mut gaps = Vec::from_iter(self.code.sites.iter().filter_map(|Site { span, kind }| {
            let SiteKind::Wait(call) = kind else { return None };
            let line = self.code.step_line(*span)?;
            let (source_line, number) = (self.code.source_line(*span), self.code.number_of(*span));
            let listed_at = listing.partition_point(|(index, _)| *index < source_line);
            let gap = Gap { line, source_line, listed_at, number, call: call.clone() };
            functions.iter().any(|function| function.has(span.start)).then_some(gap)
        }));
        gaps.dedup_by_key(|gap| gap.line);
        gaps
    }
}

fn object_kind(kind: Kind) -> ObjectKind {
    match kind {
        Kind::Lease => ObjectKind::Lease,
        Kind::LockServer => ObjectKind::Server,
        Kind::Row | Kind::Resource => ObjectKind::Resource,
        Kind::Counter => ObjectKind::Shard,
        Kind::Provider => ObjectKind::Provider,
        Kind::Account => ObjectKind::Account,
        Kind::Database => ObjectKind::Database,
        Kind::Cache => ObjectKind::Cache,
    }
}

/// An object's name is lowercase, so `jobLock` becomes `job-lock`.
fn kebab_case(identifier: &str) -> String {
    let (mut name, mut is_in_word) = (String::new(), false);
    for letter in identifier.chars() {
        name.extend((is_in_word && letter.is_ascii_uppercase()).then_some('-'));
        name.push(letter.to_ascii_lowercase());
        is_in_word = letter.is_ascii_lowercase() || letter.is_ascii_digit();
    }
    name
}
