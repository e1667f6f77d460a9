//! A job's syntax tree: the requests that a client makes, with their control flow.

use core::fmt::{self, Display, Formatter};

use protocol::ids::{Label, Name, NodeId};
use protocol::invariant::Comparison;
use protocol::object::Request;
use strum::{Display, EnumString, VariantArray};

use crate::{ClientCommand, Script, Value, VariantFilter};

/// The most lines in one job.
pub(super) const JOB_LINES_MAX: usize = 20;

/// A job. Its first line is a request without a condition, and its `finally` lines come last.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Job {
    /// The line number of its heading, starting at 1.
    pub number: usize,
    /// The variants that have it.
    pub only: VariantFilter,
    /// The job's name.
    pub name: Label,
    /// The clients after `for`. If there are none, every client without another job runs it.
    pub clients: Vec<Label>,
    /// `on failure stop`: a failure or a crash ends the job, instead of starting it over.
    pub gives_up: bool,
    /// The lines, in order.
    pub lines: Vec<JobLine>,
}

/// One line of a [`Job`].
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct JobLine {
    /// The line number in the script, starting at 1.
    pub number: usize,
    /// The line as its author wrote it, without its comment.
    pub text: String,
    /// Whether it starts with `finally`, and so also runs after a failure or a stop.
    pub is_final: bool,
    /// The line is skipped unless this holds.
    pub condition: Option<JobCondition>,
    /// What the line does.
    pub action: JobAction,
}

/// What a [`JobLine`] does.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum JobAction {
    /// Sends a request.
    Request(Box<JobRequest>),
    /// `sleep 10s`: works for this many ms.
    Sleep(u64),
    /// `stop if status=paid`: ends the job.
    Stop,
    /// `retry if status=busy`: starts the job over.
    Retry,
}

/// A request in a job.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct JobRequest {
    /// Its first word, such as `charge`.
    pub verb: &'static str,
    /// The command, as a client with the job's name would run it.
    pub command: ClientCommand,
    /// The variable that takes the response's value.
    pub variable: Option<Label>,
    /// `or stop`: what follows a failure, if not the default.
    pub on_failure: Option<OnFailure>,
    /// `acquire orders ttl=30s watchdog`: whether a timer renews the lease.
    pub has_watchdog: bool,
    /// Whether it is an `apply` to a resource, which writes the last read plus its amount.
    pub(super) is_to_resource: bool,
}

/// What a client does if a request is rejected, or gets no response.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Display, EnumString, VariantArray)]
#[strum(serialize_all = "lowercase")]
pub enum OnFailure {
    /// Runs the `finally` lines, and starts over.
    Retry,
    /// Runs the `finally` lines, and ends the job.
    Stop,
    /// Goes on to the next line.
    Continue,
    /// Sends the same request again, if it got no response.
    Resend,
}

/// The comparison after `if`.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct JobCondition {
    /// The comparison as its author wrote it.
    pub text: String,
    /// The sum on the left.
    pub left: Value,
    /// How the sums must compare.
    pub comparison: Comparison,
    /// The sum on the right.
    pub right: Value,
}

impl JobLine {
    /// Its first word, apart from `finally` and a variable's name.
    pub fn verb(&self) -> &'static str {
        match &self.action {
            JobAction::Request(request) => request.verb,
            JobAction::Sleep(_) => "sleep",
            JobAction::Stop => "stop",
            JobAction::Retry => "retry",
        }
    }

    /// The request, if the line sends one.
    pub fn request(&self) -> Option<&JobRequest> {
        if let JobAction::Request(request) = &self.action { Some(request) } else { None }
    }
}

impl JobRequest {
    /// The lock that it acquires, with its TTL in ms.
    pub fn acquires(&self) -> Option<(&Name, u64)> {
        match &self.command {
            ClientCommand::Acquire { lease, ttl_ms, .. } => Some((lease, ttl_ms.get())),
            ClientCommand::Send {
                object: NodeId::Object(_, server),
                request: Request::Lock(lock),
                ..
            } => Some((server, lock.ttl_ms.get())),
            _ => None,
        }
    }

    /// The resource and the key that it reads.
    pub(super) fn reads(&self) -> Option<(&Name, &Label)> {
        let ClientCommand::Read { resource, key, .. } = &self.command else { return None };
        Some((resource, key))
    }

    /// The resource and the key of the read whose version or value it sends.
    pub(super) fn prior_read(&self) -> Option<(&Name, &Label)> {
        match &self.command {
            ClientCommand::Write { resource, key, is_conditional: true, .. } => {
                Some((resource, key))
            }
            ClientCommand::Apply { object, key, .. } if self.is_to_resource => Some((object, key)),
            _ => None,
        }
    }

    /// The lock that it releases.
    pub fn releases(&self) -> Option<&Name> {
        match &self.command {
            ClientCommand::Release { lease: lock, .. }
            | ClientCommand::Send {
                object: NodeId::Object(_, lock),
                request: Request::Unlock(_),
                ..
            } => Some(lock),
            _ => None,
        }
    }
}

impl Job {
    /// The requests, in order.
    pub fn requests(&self) -> impl Iterator<Item = &JobRequest> {
        self.lines.iter().filter_map(JobLine::request)
    }

    /// The problem if a line relies on a read that the job doesn't have.
    pub(crate) fn missing_read(&self, line: &JobLine) -> Option<String> {
        let (resource, key) = line.request()?.prior_read()?;
        let mut reads = self.requests().filter_map(JobRequest::reads);
        (!reads.any(|read| read == (resource, key)))
            .then(|| format!("the client must read {key} from {resource} first"))
    }

    /// The leases that a watchdog renews, each with its TTL in ms.
    pub fn watched_leases(&self) -> impl Iterator<Item = (&Name, u64)> {
        self.requests().filter(|it| it.has_watchdog).filter_map(JobRequest::acquires)
    }
}

impl Script {
    /// The jobs of `variant`.
    pub fn jobs_of(&self, variant: &str) -> impl Iterator<Item = &Job> {
        self.jobs.iter().filter(move |job| job.only.includes(variant))
    }

    /// Every request in the jobs of `variant`.
    pub fn job_requests(&self, variant: &str) -> impl Iterator<Item = &JobRequest> {
        self.jobs_of(variant).flat_map(Job::requests)
    }

    /// The job that `client` runs in `variant`.
    pub fn job_of(&self, variant: &str, client: &Label) -> Option<&Job> {
        let own = self.jobs_of(variant).find(|job| job.clients.contains(client));
        own.or_else(|| self.jobs_of(variant).find(|job| job.clients.is_empty()))
    }
}

impl Display for Job {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        let keyword = if self.clients.is_empty() { "" } else { " for" };
        write!(f, "{}job {}{keyword}", self.only, self.name)?;
        self.clients.iter().try_for_each(|client| write!(f, " {client}"))?;
        f.write_str(if self.gives_up { "\n  on failure stop\n" } else { "\n" })?;
        self.lines.iter().try_for_each(|line| writeln!(f, "  {}", line.text))
    }
}
