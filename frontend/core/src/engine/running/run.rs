//! Performs a system's moves in a lab.

use std::rc::Rc;

use protocol::ids::NodeId;
use protocol::rules::{Preset, RulesUpdate};
use protocol::sorted::SortedSet;
use protocol::trace::{MessageId, TraceEvent, TraceKind};
use script::client::Outcome;
use script::driver::Driver;
use script::runner::Runner;
use script::sim_driver::{SimDriver, block_on};
use script::{Command, Script, parse};

use super::deposits::CLIENTS;
use super::model::Effect;
use super::model::Loss;
use super::record::OPENING_BALANCE;
use super::{Actor, Design, Move, Player, Record, System, transfers};
use crate::engine::command;
use crate::playback::Names;
use crate::playback::Playback;
use crate::playback::cause::Cause;
use crate::playback::explanation::write;
use crate::playback::verdict::Verdict;

/// A system in a live or simulated lab. After an error, the lab's state is unknown.
pub struct Run<D> {
    system: System,
    runner: Runner<D>,
    driver: Rc<D>,
    /// The commands so far, and their assertions.
    lines: Vec<String>,
    /// The events that the system has seen.
    log: Playback,
    /// The requests and messages that belong to this run.
    sent: SortedSet<MessageId>,
}

impl<D: Driver + 'static> Run<D> {
    /// Sets up an empty lab, and performs the moves of `record`.
    pub async fn start(record: &Record, driver: Rc<D>) -> Result<Self, String> {
        let mut runner = Runner::new(record.design.script(record.balance), "", Rc::clone(&driver));
        runner.run_step().await.map_err(|error| error.problem)?;
        let system = System::at_start_of(record);
        let mut run = Self {
            system,
            runner,
            driver,
            lines: Vec::new(),
            log: record.design.playback(),
            sent: SortedSet::new(),
        };
        for command in run.system.model().first_commands() {
            run.execute(command).await?;
        }
        run.read_log().await?;
        for next in &record.moves {
            run.perform(*next).await?;
        }
        Ok(run)
    }

    pub fn system(&self) -> &System {
        &self.system
    }

    /// Whether the lab's `log` has events that the system has not seen.
    pub fn is_behind(&self, log: &Playback) -> bool {
        log.len() > self.log.len()
    }

    /// Reads what has happened without a move.
    pub async fn catch_up(&mut self) -> Result<(), String> {
        let events = self.read_log().await?;
        self.system.has_diverged |= events.iter().any(|event| event.kind.is_time_marker());
        Ok(())
    }

    /// Logs the response to an open request as soon as it arrives. It is cancel safe.
    pub async fn listen(&mut self) -> Result<(), String> {
        Ok(self.runner.listen().await?)
    }

    pub async fn perform(&mut self, next: Move) -> Result<(), String> {
        if !self.system.allows(next) {
            let (number, id) = (self.system.record.moves.len() + 1, next.id());
            return Err(format!("Move {number} of this run, “{id}”, is not possible there."));
        }
        let declarations = &self.runner.script().declarations;
        let is_new = |node: &NodeId| match node {
            NodeId::Client(name) => !declarations.clients.contains(name),
            _ => !declarations.objects.contains(node),
        };
        if let Some(node) = self.system.model().new_node(next).filter(is_new) {
            self.runner.declare(node, RulesUpdate::default()).await?;
        }
        let mut outcome = None;
        for command in self.system.model().commands(next) {
            outcome = self.execute(command).await?;
        }
        let events = self.read_log().await?;
        let verdict = self.log.verdict_on(self.log.len() - events.len()..self.log.len());
        let cause = self.cause(&verdict);
        let (outcome, cause, loss) = (outcome.as_ref(), cause.as_deref(), self.loss(&verdict));
        let effect =
            Effect { outcome, events: &events, verdict: &verdict, cause, loss: loss.as_ref() };
        if let Some(command) = self.system.apply(next, effect) {
            self.execute(command).await?;
            self.read_log().await?;
        }
        Ok(())
    }

    /// See [`Effect::cause`].
    fn cause(&self, verdict: &Verdict<'_>) -> Option<String> {
        let (log, mut events) = (&self.log, verdict.events.clone());
        let cause = match events.rfind(|index| log.at(*index).kind.is_stopped()) {
            Some(index) => Cause::of_event(log, index, 0),
            // A guess splits a transfer before its decision shows that.
            None if self.system.record.design == Design::Transfers => {
                Cause::of_finding(log, log.verdict_on(0..log.len()).headline()?, 0)
            }
            None => Cause::of_finding(log, verdict.headline()?, 0),
        };
        cause.faults.first().and_then(|_| cause.sentence(log, &self.names()))
    }

    /// See [`Effect::loss`].
    fn loss(&self, verdict: &Verdict<'_>) -> Option<Loss> {
        let (log, finding) = (&self.log, verdict.headline()?);
        let headline = write::headline(log, finding)?;
        let (cause, names) = (Cause::of_finding(log, finding, 0), self.names());
        let repeat = || cause.repeat.map(|updates| write::repeat(log, &names, updates));
        Some(Loss { headline, flaw: cause.outdated_read(log, &names).or_else(repeat) })
    }

    fn names(&self) -> Names {
        self.system.record.design.snapshot(&self.log, self.log.len()).emphasis.names
    }

    /// An ordinary script that repeats the run, and asserts each response. It has the clients' function,
    /// and a rule for the search.
    pub fn script(&self) -> Script {
        let Record { design, balance, .. } = self.system.record;
        let mut head = parse(&design.text(balance, &design.rule(balance))).expect("a valid setup");
        head.declarations.clone_from(&self.runner.script().declarations);
        parse(&format!("{head}{}", self.lines.join("\n"))).expect("each line has been parsed")
    }

    pub(super) async fn execute(&mut self, text: String) -> Result<Option<Outcome>, String> {
        let (command, report) = command::perform(&mut self.runner, &text).await?;
        // A transfer's request may time out while the run is stopped, so `finish` asserts nothing.
        let outcome =
            report.outcome.filter(|_| matches!(command, Command::Client { .. } | Command::Job(..)));
        self.lines.push(text);
        self.lines.extend(outcome.as_ref().map(|outcome| format!("-> {}", outcome.word())));
        Ok(outcome)
    }

    async fn read_log(&mut self) -> Result<Vec<TraceEvent>, String> {
        let seq = self.log.events().next_back().map_or(0, |last| last.seq);
        let events = self.driver.log_after(seq).await?;
        for event in &events {
            self.log.push(event.clone());
            let Some(id) = &event.request else { continue };
            if let TraceKind::RequestSent { .. } | TraceKind::MessageSent { .. } = event.kind {
                self.sent.insert(id.clone());
            }
            self.system.has_diverged |= event.record.is_some() && !self.sent.contains(id);
        }
        Ok(events)
    }
}

impl Run<SimDriver> {
    /// Replays a record at once. Fails if one of its moves is not possible.
    pub fn simulate(record: &Record) -> Result<Self, String> {
        block_on(Self::start(record, Rc::new(SimDriver::new(1_000_000, Preset::Repaired))))
    }

    /// What the page draws for this run: the run itself, or a healthy round before its first move.
    pub fn into_drawn(self) -> Self {
        if self.system.record.is_new() { Self::healthy_round(&self.system.record) } else { self }
    }

    /// A round without faults or contention, which ends with the balances that a new run opens with.
    pub(super) fn healthy_round(record: &Record) -> Self {
        let (gain, actors): (_, &[Actor]) = match record.design {
            Design::Deposits { .. } => (record.settings.amounts.iter().sum(), &CLIENTS),
            Design::Transfers => (transfers::AMOUNT, &[Actor::Coordinator]),
        };
        let start = Record { balance: OPENING_BALANCE - gain, ..record.restarted() };
        let mut run = Self::simulate(&start).expect("a record without moves");
        for actor in actors {
            run.advance(Move::Run(*actor));
            while run.system.is_mid_round() {
                run.advance(Move::Run(*actor));
            }
        }
        run
    }

    /// Makes the player's moves until it stops.
    pub(super) fn play(&mut self, player: &mut Player) {
        while let Some(next) = player.next(&self.system) {
            self.advance(next);
            player.finish(next, &self.system);
        }
    }

    /// Performs a move that the system allows.
    pub(super) fn advance(&mut self, next: Move) {
        block_on(self.perform(next)).expect("the simulator can perform an allowed move");
    }

    pub fn playback(&self) -> Playback {
        self.log.clone()
    }
}
