//! The two clients' program in each design, and the order in which they run it.

use lessons::script::{Declarations, TimedScript};

use super::{Design, LockScenario};
use crate::program::{Call, Line, Program, Response, Target};
use crate::what_if::simulation::ScriptWriter;

/// Once the pauses are over, only a lost response can cost a client another attempt.
const ATTEMPTS_MAX: usize = 2;

struct Client {
    name: &'static str,
    call: Call,
    /// Whether its next update loses its response.
    will_lose_response: bool,
    /// Whether its update has been acknowledged.
    is_done: bool,
}

impl LockScenario {
    pub(in crate::what_if) fn script(self) -> Result<TimedScript, String> {
        let mut script = ScriptWriter::new(self.head())?;
        let target = self.target(script.cast()).ok_or("the scenario declares no store")?;
        let client = |name, amount, key, will_lose_response| {
            // The log identifies a retry by its key, even if the store ignores keys.
            let program = Program { sends_key: will_lose_response, ..self.program() };
            let call = Call::new(program, target.clone(), name, amount, key);
            Client { name, call, will_lose_response, is_done: false }
        };
        let mut a = client("A", -self.amounts.debit, "a1", false);
        let mut b = client("B", self.amounts.deposit, "b1", self.loses_response);
        self.race(&mut a, &mut b, &mut script)?;
        b.finish_after(&mut a, &mut script)?;
        a.finish_after(&mut b, &mut script)?;
        script.finish()
    }

    pub(super) fn program(self) -> Program {
        match self.design {
            Design::RedisLock => Program::locking(),
            Design::Fencing => Program::locking().fenced(),
            Design::CompareAndSwap => {
                Program { sends_version: true, resends: true, ..Program::locking() }
            }
            Design::OneObject => Program::adding(),
        }
    }

    /// [`Self::head`] declares the lock, if there is one, before the store.
    fn target(self, cast: &Declarations) -> Option<Target> {
        let (store, locks) = cast.objects.split_last()?;
        let target = Target::new(store.clone(), "balance");
        Some(match locks.first() {
            Some(lock) => target.with_lock(lock.clone(), self.ttl_s * 1_000),
            None => target,
        })
    }

    /// The script up to its first command.
    fn head(self) -> String {
        let opening = self.amounts.opening;
        let keys = format!("{}={}", self.keys_rule(), if self.has_keys { "on" } else { "off" });
        let database = |lock: &str, versions: &str| {
            format!(
                "resource database\nrules {lock} repaired\n\
                 rules database repaired guard=none fence_reads=off check_version={versions} {keys}\n\
                 A write database balance={opening} token=none"
            )
        };
        let setup = match self.design {
            Design::RedisLock => format!("server redis\n{}", database("redis", "off")),
            Design::CompareAndSwap => format!("server redis\n{}", database("redis", "on")),
            Design::Fencing => {
                format!("lease lock\n{}\nrules database guard=claimed", database("lock", "off"))
            }
            Design::OneObject => format!(
                "shard wallet\nrules wallet repaired check_map_epoch=off {keys}\n\
                 A apply wallet balance={opening}"
            ),
        };
        format!("title \"{}\"\nclients A B\n{setup}\nstep race \"A pauses\"", self.title())
    }

    /// Each client's first attempt. A pauses before its update, and B starts at the end of that pause.
    fn race(self, a: &mut Client, b: &mut Client, script: &mut ScriptWriter) -> Result<(), String> {
        a.run_to_update(script)?;
        script.run("pause A")?;
        if self.crashes_lock && self.has_lock() {
            let lock = if self.design == Design::Fencing { "lock" } else { "redis" };
            script.run(&format!("crash {lock} and lose storage"))?;
            script.run(&format!("restart {lock}"))?;
        }
        script.run(&format!("wait {}s", self.pause_s))?;
        b.run_to_update(script)?;
        if self.pauses_b {
            script.run("pause B")?;
        } else {
            b.update(script)?;
            b.release(script)?;
        }
        script.run("resume A")?;
        a.update(script)?;
        if self.pauses_b {
            script.run("resume B")?;
            b.update(script)?;
        }
        Ok(())
    }
}

impl Client {
    /// Runs the call's next line.
    fn step(&mut self, script: &mut ScriptWriter) -> Result<Response, String> {
        let request = self.call.request().ok_or("the call has already returned")?;
        let outcome = match self.call.line() {
            // In a live run, the lock may have expired by now, so the response is not asserted.
            Some(Line::Release) => script.run(&request)?,
            _ => Some(script.request(&request)?),
        };
        let response = outcome.as_ref().map_or(Response::Missing, Response::from);
        self.call.receive(response);
        Ok(response)
    }

    /// Runs the lines before the update. Stops early at a failure, as when the lock is taken.
    fn run_to_update(&mut self, script: &mut ScriptWriter) -> Result<(), String> {
        self.release(script)?;
        while !self.is_at_update() && self.step(script)? == Response::Accepted {}
        Ok(())
    }

    fn is_at_update(&self) -> bool {
        self.call.line().is_some_and(Line::updates)
    }

    /// If the update is next, runs until it gets a response.
    fn update(&mut self, script: &mut ScriptWriter) -> Result<(), String> {
        if self.is_at_update() && std::mem::take(&mut self.will_lose_response) {
            script.run(&format!("drop reply to {}", self.name))?;
            self.step(script)?;
            self.run_to_update(script)?;
        }
        self.is_done = self.is_at_update() && self.step(script)? == Response::Accepted;
        Ok(())
    }

    /// Runs the release, if it is next.
    fn release(&mut self, script: &mut ScriptWriter) -> Result<(), String> {
        if self.call.line() == Some(Line::Release) {
            self.step(script)?;
        }
        Ok(())
    }

    /// Runs until the update is acknowledged. The run stops before the last release, so that the
    /// diagram ends with the write that decides the outcome.
    fn finish_after(&mut self, other: &mut Self, script: &mut ScriptWriter) -> Result<(), String> {
        for _ in 0..ATTEMPTS_MAX {
            if !self.is_done {
                other.release(script)?;
                self.run_to_update(script)?;
                self.update(script)?;
            }
        }
        Ok(())
    }
}
