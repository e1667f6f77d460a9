//! Writes a run as a script's steps. A step is one client's turn, with the fault that ends it.

use protocol::ids::Label;
use protocol::provider::Settlement;

use super::system::{self, State, System};
use super::{Mishap, Move};
use crate::client::renewal_period_ms;
use crate::{Command, JobCommand, PlanChange, duration_text};

/// Begins the ID of each step.
const STEP_PREFIX: &str = "found-";

#[derive(Default)]
struct Step {
    /// The client whose turn it is.
    client: Option<usize>,
    title: String,
    /// Whether a fault has ended the turn.
    is_over: bool,
    lines: Vec<String>,
}

struct Story<'s, 'a> {
    system: &'s System<'a>,
    steps: Vec<Step>,
    /// The time that has passed in the latest wait, which several moves can add to.
    waited_ms: u64,
    /// The title of that wait's step, unless it belongs to a pause.
    wait_title: String,
    /// The clients that have yet to send a request again after its loss.
    resending: Vec<usize>,
    /// The clients whose next line begins another attempt.
    retrying: Vec<usize>,
    late: Vec<LateRequest>,
}

/// A request that the network holds, to deliver it later or to keep a transaction open.
#[derive(Clone, Copy)]
struct LateRequest {
    client: usize,
    verb: &'static str,
    is_duplicate: bool,
    /// The positions of the moves that sent it, and that delivered or dropped it if any has.
    sent: usize,
    arrived: usize,
}

impl LateRequest {
    /// Whether one command does both, because nothing happens in between.
    fn is_prompt_duplicate(self) -> bool {
        self.is_duplicate && self.arrived == self.sent + 1
    }
}

pub(super) fn steps(system: &mut System<'_>, moves: &[Move]) -> Result<String, String> {
    let mut run = vec![system::Step::from(system.first)];
    for next in moves {
        let step = system.apply(&run[run.len() - 1].state, *next)?;
        run.push(step.ok_or("a move of the failing run is not possible")?);
    }
    let late = late_requests(system, moves, &run);
    let (steps, waited_ms, wait_title, resending, retrying) = Default::default();
    let mut story = Story { system, steps, waited_ms, wait_title, resending, retrying, late };
    for (position, (next, [before, after])) in moves.iter().zip(run.array_windows()).enumerate() {
        story.tell((position, *next), &before.state, &after.state);
        story.retrying.extend(after.retrying);
    }
    story.end_wait();
    if story.steps.is_empty() {
        story.begin(None, "The run starts".to_owned());
    }
    let step = |(step, number): (&Step, usize)| {
        let lines = String::from_iter(step.lines.iter().map(|line| format!("  {line}\n")));
        format!("step {STEP_PREFIX}{number} \"{}\"\n{lines}", step.title)
    };
    Ok(Vec::from_iter(story.steps.iter().zip(1..).map(step)).join("\n"))
}

/// Matches each delivery with the oldest such request, because a state doesn't know who sent one.
/// `run` has the first state, and then the result of each move.
fn late_requests(system: &System<'_>, moves: &[Move], run: &[system::Step]) -> Vec<LateRequest> {
    let sent_at = |sent: usize, arrived: usize| match moves[sent] {
        Move::Run(client, Some(mishap @ (Mishap::Timeout | Mishap::Duplicate))) => {
            let (client, is_duplicate) = (client.into(), mishap == Mishap::Duplicate);
            let (interpreter, job) = system.job(&run[sent].state, client);
            let verb = interpreter.place(job)?.call;
            Some(LateRequest { client, verb, is_duplicate, sent, arrived })
        }
        _ => None,
    };
    let is_unmatched = |late: &[LateRequest], sent: usize| late.iter().all(|it| it.sent != sent);
    let mut late: Vec<LateRequest> = Vec::new();
    for (arrived, next) in moves.iter().enumerate() {
        let (Move::Deliver(position) | Move::Drop(position)) = next else { continue };
        let request = system.network.held(run[arrived].state.held)[usize::from(*position)];
        let senders = (0..arrived)
            .filter(|it| is_unmatched(&late, *it) && run[it + 1].request == Some(request));
        let mut all = senders.filter_map(|sent| sent_at(sent, arrived));
        // A connection's number is used again, so an older request belonged to another transaction.
        let found = if system.keeps_locks(&run[arrived].state, request) {
            all.next_back()
        } else {
            all.next()
        };
        late.extend(found);
    }
    for (sent, step) in run[1..].iter().enumerate() {
        if is_unmatched(&late, sent)
            && step.request.is_some_and(|it| system.keeps_locks(&step.state, it))
        {
            late.extend(sent_at(sent, usize::MAX));
        }
    }
    late
}

impl Story<'_, '_> {
    fn tell(&mut self, (position, next): (usize, Move), before: &State, after: &State) {
        if let Move::Wait | Move::ExpireKey | Move::Delay(_) | Move::Skip(_) = next {
            self.waited_ms += after.now_ms - before.now_ms;
            let is_busy = |client: &usize| {
                !before.is_paused[*client]
                    && self.system.job(before, *client).1.wakes_at_ms.is_some()
            };
            self.wait_title = match (0..self.system.n_clients()).find(is_busy) {
                Some(client) => format!("{} is still working", self.system.name(client)),
                None => "Time passes".to_owned(),
            };
            return;
        }
        if let Move::LoseRenewal { watchdog, is_last } = next {
            return self.lose_renewal(watchdog.into(), is_last, before, after);
        }
        self.end_wait();
        let object = |node: u8| self.system.objects.nodes[usize::from(node)].name();
        match next {
            Move::Run(client, mishap) => {
                let client = usize::from(client);
                let text = self.begin_line(client, before);
                mishap.into_iter().for_each(|it| self.disturb(client, (position, it), before));
                self.push(format!("{} next # {text}", self.system.name(client)));
                if let Some(blocker) =
                    self.system.blocker(after, client).filter(|_| mishap.is_none())
                {
                    let whose = if blocker == self.system.name(client) {
                        "its own"
                    } else {
                        &format!("{blocker}'s")
                    };
                    return self.end_turn(&format!("waits for {whose} lock"));
                }
                let process = |state| self.system.job(state, client).1.process();
                self.resending.retain(|other| *other != client);
                let has_stalled = self.system.job(before, client).1.plan.stall.is_some();
                let is_resent = process(before) == process(after) && !has_stalled;
                self.resending.extend(is_resent.then_some(client));
            }
            Move::SlowPayment(client, settlement) => {
                self.begin_line(client.into(), before);
                let ending = if settlement == Settlement::Fails { "fail" } else { "succeed" };
                self.end_turn(&format!("its payment takes a while to {ending}"));
                let name = self.system.clients.interpreters[usize::from(client)].client.clone();
                self.push(Command::Job(name, JobCommand::SlowPayment(settlement)).to_string());
            }
            Move::Plan(client, change) => self.change_plan(client.into(), change, before),
            Move::Deliver(_) | Move::Drop(_) => {
                self.release(position, matches!(next, Move::Drop(_)))
            }
            Move::Evict(node, key) => {
                let cache = self.system.objects.get(before.objects[usize::from(node)]);
                let (name, key) =
                    (object(node), cache.cached_keys().nth(key.into()).map_or("", Label::as_str));
                self.begin(None, format!("{name} evicts {key}"));
                self.push(format!("evict {name} {key}"));
            }
            Move::Crash(client) => {
                let name = self.system.name(client.into());
                self.fault(client.into(), "crashes", format!("crash {name}"));
            }
            Move::CrashAtEnd(client) => {
                let (name, text) =
                    (self.system.name(client.into()), self.begin_line(client.into(), before));
                let command = format!("crash {name} after next # {text}");
                self.fault(client.into(), "crashes after its last request", command);
            }
            Move::LoseLock(node) => {
                let name = object(node);
                self.begin(None, format!("{name} loses its storage"));
                self.push(format!("crash {name} and lose storage and stay down"));
                self.push(format!("restart {name}"));
            }
            Move::Down(node) => {
                let name = object(node);
                self.begin(None, format!("{name} goes down"));
                self.push(format!("crash {name} and stay down"));
            }
            Move::Restart(node) => {
                let name = object(node);
                self.begin(None, format!("{name} is back up"));
                self.push(format!("restart {name}"));
            }
            _ => {
                let mut paused = Vec::from_iter(0..self.system.n_clients());
                paused.retain(|it| after.is_paused[*it] && !before.is_paused[*it]);
                paused.sort_by_key(|it| {
                    self.steps.last().is_none_or(|last| last.client != Some(*it))
                });
                for client in paused {
                    self.fault(client, "pauses", format!("pause {}", self.system.name(client)));
                }
            }
        }
    }

    /// Opens the client's turn if need be, and returns the code of its next call.
    fn begin_line(&mut self, client: usize, before: &State) -> String {
        let (name, (interpreter, job)) =
            (self.system.name(client), self.system.job(before, client));
        let is_retry = self.retrying.extract_if(.., |other| *other == client).count() > 0;
        // After a lost message, the `finally` lines or a resend still belong to the same turn.
        let is_own = self.steps.last().is_some_and(|last| last.client == Some(client));
        let is_resuming = before.is_paused[client] && !job.is_about_to_send();
        if is_retry || !is_own || is_resuming {
            let action = match job.is_working() || self.system.has_begun(before, client) {
                _ if is_resuming => "resumes".to_owned(),
                _ if is_retry => "tries again".to_owned(),
                _ if self.resending.contains(&client) => "sends its request again".to_owned(),
                false => format!("starts job {}", interpreter.name()),
                true => "continues".to_owned(),
            };
            self.begin(Some(client), format!("{name} {action}"));
        }
        if is_resuming {
            self.push(format!("resume {name}"));
        }
        interpreter.place(job).map(|it| it.text(&interpreter.code.source)).unwrap_or_default()
    }

    /// Sets the fault for the request of the move at `position`.
    fn disturb(&mut self, client: usize, (position, mishap): (usize, Mishap), before: &State) {
        let (interpreter, job) = self.system.job(before, client);
        let verb = interpreter.place(job).map_or("", |it| it.call);
        let late = self.late.iter().find(|it| it.sent == position);
        let name = self.system.name(client).to_string();
        let clause = match (mishap, late) {
            (Mishap::LostResponse, _) => "gets no response to",
            (Mishap::Timeout, None) => "loses",
            (Mishap::Timeout, Some(_)) => "times out on",
            (Mishap::Duplicate, _) => {
                let is_held = late.is_none_or(|it| !it.is_prompt_duplicate());
                self.end_turn(&format!("the network duplicates its {verb} request"));
                return self.push(mishap.command(&name, is_held));
            }
        };
        let command = mishap.command(&name, late.is_some());
        self.fault(client, &format!("{clause} its {verb} request"), command);
    }

    fn change_plan(&mut self, client: usize, change: PlanChange, before: &State) {
        self.begin_line(client, before);
        let (interpreter, job) = self.system.job(before, client);
        let verb = interpreter.place(job).map_or("", |it| it.call);
        self.end_turn(&match change {
            PlanChange::Reorder(_) => format!("its {verb} finds its rows in another order"),
            PlanChange::Stall(_) => format!("its {verb} stalls"),
        });
        self.push(Command::Job(interpreter.client.clone(), JobCommand::Plan(change)).to_string());
    }

    fn release(&mut self, position: usize, is_dropped: bool) {
        let own = self.late.iter().find(|it| it.arrived == position && !it.is_prompt_duplicate());
        let Some(&LateRequest { client, verb, is_duplicate, sent, .. }) = own else { return };
        let is_older =
            |it: &&LateRequest| it.client == client && it.sent < sent && it.arrived > position;
        let (name, nth) = (self.system.name(client), self.late.iter().filter(is_older).count() + 1);
        let subject = if is_duplicate { "The duplicate of " } else { "" };
        let (label, nth) = (self.system.clients.interpreters[client].client.clone(), nth as u64);
        let (fate, command) = match is_dropped {
            true => ("is lost, and its connection closes", Command::DropHeldRequest(label, nth)),
            false => ("arrives late", Command::DeliverRequest(label, nth)),
        };
        self.begin(None, format!("{subject}{name}'s {verb} request {fate}"));
        self.push(command.to_string());
    }

    fn lose_renewal(&mut self, position: usize, is_last: bool, before: &State, after: &State) {
        let watchdog = self.system.watchdogs(before)[position];
        let (name, lease) = (self.system.name(watchdog.client), watchdog.lease);
        let mut left_ms = after.now_ms - before.now_ms;
        if is_last {
            let period_ms = renewal_period_ms(watchdog.ttl_ms);
            self.waited_ms += left_ms - period_ms;
            (left_ms, self.wait_title) = (period_ms, format!("{name} is still working"));
        }
        self.end_wait();
        self.begin(None, format!("{name}'s watchdog loses a renewal"));
        self.push(format!("drop {lease} renew from={name} times=1"));
        self.push(format!("wait {}", duration_text(left_ms)));
    }

    /// Ends the client's turn with a fault, or gives the fault a step of its own.
    fn fault(&mut self, client: usize, clause: &str, command: String) {
        if self.is_turn_of(client) {
            self.end_turn(clause);
        } else {
            let title = format!("{} {clause}", self.system.name(client));
            self.steps.push(Step { client: Some(client), title, is_over: true, lines: Vec::new() });
        }
        self.push(command);
    }

    fn end_turn(&mut self, clause: &str) {
        if let Some(last) = self.steps.last_mut() {
            last.title += &format!(", and {clause}");
            last.is_over = true;
        }
    }

    fn end_wait(&mut self) {
        let ms = std::mem::take(&mut self.waited_ms);
        if ms == 0 {
            return;
        }
        let is_pause =
            |last: &&mut Step| last.lines.last().is_some_and(|it| it.starts_with("pause "));
        match self.steps.last_mut().filter(is_pause) {
            Some(last) => last.title += &format!(" for {}", span(ms)),
            None => self.begin(None, self.wait_title.clone()),
        }
        self.push(format!("wait {}", duration_text(ms)));
    }

    fn is_turn_of(&self, client: usize) -> bool {
        self.steps.last().is_some_and(|last| last.client == Some(client) && !last.is_over)
    }

    fn begin(&mut self, client: Option<usize>, title: String) {
        self.steps.push(Step { client, title, ..Step::default() });
    }

    fn push(&mut self, line: String) {
        if let Some(last) = self.steps.last_mut() {
            last.lines.push(line);
        }
    }
}

/// A duration in its largest unit, rounded down: `12 h`.
fn span(ms: u64) -> String {
    let units = [("h", 3_600_000), ("min", 60_000), ("s", 1_000)];
    let (unit, unit_ms) = units
        .into_iter()
        .find(|(_, unit_ms)| ms == *unit_ms || ms >= 2 * unit_ms)
        .unwrap_or(("ms", 1));
    format!("{} {unit}", ms / unit_ms)
}
