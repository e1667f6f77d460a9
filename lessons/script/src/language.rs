//! A script's syntax tree. Its submodules parse and print it.
//!
//! Invariant: `Display` and [`parse()`] round-trip, except for comments. [`amend()`] keeps those when
//! the sandbox records an action.

mod amend;
mod ambiguity;
mod blocks;
mod client_command;
mod default_rules;
mod job;
mod mistakes;
mod object_command;
mod parse;
mod print;
mod invariants;
mod normalize;
mod reference;
mod rule;
mod value;
mod tokens;
#[cfg(test)]
mod tests;

use core::fmt;

use protocol::ids::{Label, Name, NodeId, ObjectKind};
use protocol::invariant::{Invariant, StatedRule};
use protocol::rules::{Preset, RulesUpdate};
use protocol::trace::DeliveryMode;

pub use amend::{amend, with_steps};
pub use blocks::{
    MODEL_FILE_HEADING, ends_in_model, is_model, needs_compiler, start_of_steps, with_model_files,
};
pub use client_command::{ClientCommand, GrantRef, ProviderOperation};
pub use job::{JobCommand, JobFault, PlanChange, ScriptModel};
pub use mistakes::{Mistake, mistakes};
pub use normalize::lines;
pub use object_command::ObjectCommand;
pub(crate) use parse::job_lines::convert as convert_job_lines;
pub use parse::job_lines::{Job, JobAction, JobCondition, JobLine, JobRequest, OnFailure};
pub use parse::{parse, parse_command};
pub use reference::REFERENCE;
pub use rule::rule_formula;
pub use value::{Term, Value, duration_text, parse_duration};

/// A parsed script.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Script {
    /// The scenario's title: `title "Two at once"`. A lesson's title is in its Markdown instead.
    pub title: String,
    /// Set if the text is a model's own file: the number of lines above it, which its editor hides.
    pub lines_above_file: Option<usize>,
    /// Whether the clocks of leases, lock servers and clients advance only when the script waits:
    /// `time held`.
    pub holds_time: bool,
    /// The variants, with the default first. If empty, the script has one unnamed variant.
    pub variants: Vec<Variant>,
    /// The declared clients and objects.
    pub declarations: Declarations,
    /// Groups of objects that share a host, and so crash together.
    pub colocations: Vec<Colocation>,
    /// What must be true of the stored values: `rule "No overdraft" ledger.balance >= 0`.
    pub rules: Vec<StatedRule>,
    /// The code that clients run. A variant has at most one model.
    pub models: Vec<ScriptModel>,
    /// The `job` lines that some of those models were printed from.
    pub jobs: Vec<Job>,
    /// The kinds of fault that the search injects. If empty, those of the model.
    pub faults: Vec<JobFault>,
    /// The commands that run before the first step.
    pub setup: Vec<Line>,
    /// The steps, in order.
    pub steps: Vec<Step>,
}

impl Script {
    /// The steps that run in `variant`.
    pub fn steps_of<'a>(&'a self, variant: &'a str) -> impl Iterator<Item = &'a Step> {
        self.steps.iter().filter(move |step| step.only.includes(variant))
    }

    /// Returns the variant and position of a linked step. If `variant` lacks the step,
    /// as in a link from an earlier release, falls back to the first variant that has it.
    pub fn find_step(&self, variant: &str, step: &str) -> Option<(&str, usize)> {
        let preferred = self.variants.iter().filter(|candidate| candidate.id == variant);
        preferred.chain(&self.variants).find_map(|candidate| {
            let position = self.steps_of(&candidate.id).position(|other| other.id == step)?;
            Some((candidate.id.as_str(), position))
        })
    }

    /// The lines of the setup and of the steps that run in `variant`.
    pub(crate) fn lines_of<'a>(&'a self, variant: &'a str) -> impl Iterator<Item = &'a Line> {
        let steps = self.steps_of(variant).flat_map(|step| &step.lines);
        self.setup.iter().chain(steps).filter(move |line| line.only.includes(variant))
    }

    /// The objects whose rules the setup sets, in order. The diagram shows them from the start.
    pub fn initial_objects<'a>(&'a self, variant: &'a str) -> impl Iterator<Item = &'a NodeId> {
        self.initial_rules(variant).map(|(object, _)| object)
    }

    /// The default rules for a variant's lab: the first preset in its setup, or else `Repaired`.
    pub fn preset(&self, variant: &str) -> Preset {
        let named = self.initial_rules(variant).find_map(|(_, update)| update.preset);
        named.unwrap_or(Preset::Repaired)
    }

    /// The `rules` commands in a variant's setup, in order.
    pub fn initial_rules<'a>(
        &'a self,
        variant: &'a str,
    ) -> impl Iterator<Item = (&'a NodeId, &'a RulesUpdate)> {
        let lines = self.setup.iter().filter(move |line| line.only.includes(variant));
        lines.filter_map(|line| match &line.command {
            Command::Object(object, ObjectCommand::Rules(update)) => Some((object, update)),
            _ => None,
        })
    }

    /// The groups of colocated objects in `variant`.
    pub fn colocations_of<'a>(&'a self, variant: &'a str) -> impl Iterator<Item = &'a [NodeId]> {
        let machines =
            self.colocations.iter().filter(move |machine| machine.only.includes(variant));
        machines.map(|machine| machine.objects.as_slice())
    }

    /// A script without variants, which runs as this one does in `variant`.
    pub fn of_variant(mut self, variant: &str) -> Self {
        let selects = |only: &mut VariantFilter| std::mem::take(only).includes(variant);
        let selects_line = |line: &mut Line| {
            line.replies.retain_mut(|reply| selects(&mut reply.only));
            selects(&mut line.only)
        };
        self.variants.clear();
        self.colocations.retain_mut(|colocation| selects(&mut colocation.only));
        let others = Vec::from_iter(self.models.extract_if(.., |model| !selects(&mut model.only)));
        // An object that only another variant's model declares leaves with that model. A variant without
        // a model may name any object in its commands.
        let has = |models: &[ScriptModel], node: &NodeId| {
            models.iter().any(|model| !model.code.is_converted() && model.code.nodes.contains(node))
        };
        let stays = |node: &NodeId| {
            self.models.is_empty() || has(&self.models, node) || !has(&others, node)
        };
        self.declarations.objects.retain(stays);
        self.jobs.retain_mut(|job| selects(&mut job.only));
        self.setup.retain_mut(selects_line);
        self.steps.retain_mut(|step| {
            step.predicts.retain_mut(|predict| selects(&mut predict.only));
            step.lines.retain_mut(selects_line);
            selects(&mut step.only)
        });
        self
    }

    /// The default variant's ID, or an empty string if the script has no variants.
    pub fn default_variant(&self) -> &str {
        self.variants.first().map_or("", |variant| variant.id.as_str())
    }

    /// `id` if the script has that variant, or else the default variant's.
    pub fn variant_or_default<'a>(&'a self, id: &'a str) -> &'a str {
        if self.variants.iter().any(|variant| variant.id == id) {
            id
        } else {
            self.default_variant()
        }
    }
}

/// A named configuration of a script: `variant strict "The paper's fence"`.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Variant {
    /// The ID used in `[…]` prefixes.
    pub id: String,
    /// The display name.
    pub title: String,
}

/// Objects that share a host: `[shared] machine rent car`. The platform does not expose placement,
/// so this affects only the diagram. The script itself crashes the objects together.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Colocation {
    /// The variants that this applies to.
    pub only: VariantFilter,
    /// The objects on the host.
    pub objects: Vec<NodeId>,
}

/// A script's clients and objects, in declaration order.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Declarations {
    /// The clients.
    pub clients: Vec<Label>,
    /// The objects.
    pub objects: Vec<NodeId>,
    /// The keys whose values have names, numbered from 0: `values status=unpaid,paid`.
    pub values: Vec<(Label, Vec<Label>)>,
}

impl Declarations {
    /// The clients, and then the objects.
    pub fn nodes(&self) -> impl Iterator<Item = NodeId> {
        self.clients.iter().cloned().map(NodeId::Client).chain(self.objects.iter().cloned())
    }

    /// The names of the objects of one kind.
    pub fn of_kind(&self, kind: ObjectKind) -> impl Iterator<Item = &Name> {
        self.objects.iter().filter_map(move |node| match node {
            NodeId::Object(found, name) if *found == kind => Some(name),
            _ => None,
        })
    }

    /// The names of all leases: those of lease authorities, then those of API servers.
    pub fn leases(&self) -> impl Iterator<Item = &Name> {
        self.of_kind(ObjectKind::Lease).chain(self.of_kind(ObjectKind::Apiserver))
    }

    /// The lease, if there is exactly one. Commands can then omit its name.
    pub fn only_lease(&self) -> Option<&Name> {
        let mut leases = self.leases();
        leases.next().filter(|_| leases.next().is_none())
    }
}

/// The variants that a line applies to. An empty list means all of them.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct VariantFilter(pub Vec<String>);

impl VariantFilter {
    /// Whether the line applies to `variant`.
    pub fn includes(&self, variant: &str) -> bool {
        self.0.is_empty() || self.0.iter().any(|id| id == variant)
    }
}

/// A group of commands that runs on one press of Next.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Step {
    /// The line number, starting at 1.
    pub number: usize,
    /// Identifies the step in the lesson text, in the log (`step: <id>`) and in links.
    pub id: String,
    /// The title in the playback bar.
    pub title: String,
    /// The variants that include the step.
    pub only: VariantFilter,
    /// The questions to ask before the step runs. At most one applies to each variant.
    pub predicts: Vec<Predict>,
    /// The step's commands.
    pub lines: Vec<Line>,
}

impl Step {
    /// The question to ask before the step runs in `variant`.
    pub fn prediction(&self, variant: &str) -> Option<&Predict> {
        self.predicts.iter().find(|predict| predict.only.includes(variant))
    }
}

/// A question to ask before a step runs: `predict stale`, or `predict paid by bob.balance`.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Predict {
    /// The variants that ask the question.
    pub only: VariantFilter,
    /// Identifies the question in the lesson text.
    pub id: String,
    /// The field of a durable record that holds the answer after the step, as in
    /// [`Expectation::Field`]. If `None`, the answer is the step's last reply.
    pub by: Option<(NodeId, String)>,
}

/// A command and the assertions on its reply.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Line {
    /// The line number, starting at 1.
    pub number: usize,
    /// The variants that run the command.
    pub only: VariantFilter,
    /// The command.
    pub command: Command,
    /// The assertions on the reply: `-> fenced presented=1`.
    pub replies: Vec<ReplyExpected>,
}

impl Line {
    /// A line that no script's text has.
    pub(crate) fn of(command: Command) -> Self {
        Self { number: 0, only: VariantFilter::default(), command, replies: Vec::new() }
    }
}

/// An assertion on a reply.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ReplyExpected {
    /// The line number, starting at 1.
    pub number: usize,
    /// The variants that this applies to.
    pub only: VariantFilter,
    /// The reply's tag, or `silence`, `crashed`, `down`, `unreachable`.
    pub outcome: String,
    /// Fields of the reply that must have these values.
    pub fields: Vec<(String, FieldExpected)>,
}

/// The expected value of a field in a reply or a record.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum FieldExpected {
    /// A numeric expression.
    Number(Value),
    /// A string, or `nothing` for a field without a value.
    Word(String),
}

/// How long the log may stay idle before [`Command::WaitField`] times out. An alarm fires after 2 s
/// and its retry after 4 s, and both take longer on an overloaded host.
pub const WAIT_FIELD_MAX_MS: u64 = 30_000;

/// One command.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Command {
    /// A client command: `A acquire orders ttl=2s`. With a `start` prefix, the script does not wait
    /// for the reply. A [`ClientCommand::Check`] has no reply, and starting one leaves it running as
    /// a timer that renews the lease: `A watchdog orders`.
    Client {
        /// The client that runs the command.
        client: Label,
        /// The command.
        action: ClientCommand,
        /// Whether the script continues without waiting for the reply.
        start: bool,
    },
    /// Runs or crashes a client's job.
    Job(Label, JobCommand),
    /// `finish A`: waits for the oldest request that A started.
    Finish(Label),
    /// `pause A`: pauses A's process. Replies to it are buffered.
    Pause(Label),
    /// `resume A`: A continues, unaware of the pause.
    Resume(Label),
    /// `clock A -1h`: skews A's clock. An offset of 0 removes the skew.
    SetClock(Label, i64),
    /// `drop request from A`: injects a fault into A's next request.
    Message(Label, MessageFault),
    /// `deliver request from A nth=2`: one of A's held requests arrives. The oldest is 1.
    DeliverRequest(Label, u64),
    /// `drop held request from A nth=2`: one of them is lost.
    DropHeldRequest(Label, u64),
    /// `evict redis user:1`: a cache drops a key.
    Evict(Name, Label),
    /// A control command for an object.
    Object(NodeId, ObjectCommand),
    /// `wait 500ms`.
    Wait(u64),
    /// `wait until orders expires`: waits for a lease, or a lock server's lock, to expire.
    WaitExpiry(Name),
    /// `wait until t1.phase=done_commit`: times out after [`WAIT_FIELD_MAX_MS`] without new events.
    WaitField {
        /// The object whose record to read.
        object: NodeId,
        /// As in [`Expectation::Field`].
        field: String,
        /// The value to wait for.
        value: FieldExpected,
    },
    /// `delivery manual`: sets the lab's delivery mode for messages between objects.
    Delivery(DeliveryMode),
    /// `expect …`.
    Expect(Expectation),
    /// `note "text"`: adds a note to the log.
    Note(String),
}

impl Command {
    /// The client and the lease of a `watchdog` command, and whether it reads the monotonic clock.
    pub(crate) fn as_watchdog(&self) -> Option<(&Label, &Name, bool)> {
        match self {
            Self::Client {
                client,
                action: ClientCommand::Check { lease, is_monotonic },
                start: true,
            } => Some((client, lease, *is_monotonic)),
            _ => None,
        }
    }
}

/// A network fault injected into a client's next request.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum MessageFault {
    /// `drop request from A`: the request never arrives.
    DropRequest,
    /// `drop reply to A`: the request runs, but its response is lost.
    DropReply,
    /// `delay request from A 800ms`
    DelayRequest(u64),
    /// `delay reply to A 800ms`
    DelayReply(u64),
    /// `duplicate request from A`: the request arrives twice.
    DuplicateRequest,
    /// `hold request from A`: the client times out, and the request stays in flight.
    HoldRequest,
    /// `hold duplicate from A`: the request runs, and a duplicate stays in flight.
    HoldDuplicate,
}

/// An assertion about the invariants or an object's state.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Expectation {
    /// `expect broken no_older_effect`
    Broken(Invariant),
    /// `expect holds no_older_effect`
    Holds(Invariant),
    /// `expect all invariants hold`
    AllHold,
    /// `expect ledger.balance=110`: checks a field of the object's durable record.
    Field {
        /// The object whose record to read.
        object: NodeId,
        /// `token`, `holder`, `mark`, `number`, `phase`, `balance`, `available`, or a key. For an
        /// account, a transaction's name selects the state of its hold.
        field: String,
        /// The expected value.
        value: FieldExpected,
    },
}

/// A parse error.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ScriptError {
    /// The line number, starting at 1.
    pub line: usize,
    /// The text of the line.
    pub text: String,
    /// The cause and how to fix it.
    pub problem: String,
}

impl fmt::Display for ScriptError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "line {}: `{}`: {}", self.line, self.text, self.problem)
    }
}

impl std::error::Error for ScriptError {}
