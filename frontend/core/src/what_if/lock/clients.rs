//! The two clients' code in each design, and the order in which they run.

use lessons::script::Script;

use super::{Design, LockScenario};
use crate::what_if::simulation::ScriptWriter;

const OPENING_BALANCE: i64 = 100;
/// What B adds. Only this update is ever retried after it has landed.
pub(super) const DEPOSIT: i64 = 20;
const A: Client = Client { name: "A", amount: -5 };
const B: Client = Client { name: "B", amount: DEPOSIT };
/// The balance once both updates have landed.
pub(super) const CORRECT_BALANCE: i64 = OPENING_BALANCE + A.amount + B.amount;

#[derive(Clone, Copy, PartialEq, Eq)]
struct Client {
    name: &'static str,
    amount: i64,
}

struct Run {
    scenario: LockScenario,
    script: ScriptWriter,
    /// The client that was last granted the lock.
    holder: Option<Client>,
    /// Whether B's next write loses its response.
    will_lose_response: bool,
}

impl LockScenario {
    pub(in crate::what_if) fn script(self) -> Result<Script, String> {
        let script = ScriptWriter::new(self.head())?;
        let will_lose_response = self.loses_response;
        let mut run = Run { scenario: self, script, holder: None, will_lose_response };
        run.both_clients()?;
        run.script.finish()
    }

    /// The script up to its first command.
    fn head(self) -> String {
        let keys = format!("{}={}", self.keys_rule(), if self.has_keys { "on" } else { "off" });
        let database = |lock: &str, versions: &str| {
            format!(
                "resource database\nrules {lock} repaired\n\
                 rules database repaired guard=none fence_reads=off check_version={versions} {keys}\n\
                 A write database balance={OPENING_BALANCE} token=none"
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
                 A apply wallet balance={OPENING_BALANCE}"
            ),
        };
        format!("title \"{}\"\nclients A B\n{setup}\nstep race \"A pauses\"", self.title())
    }
}

impl Run {
    /// B starts at the end of A's pause. A client that is rejected starts over after the other.
    fn both_clients(&mut self) -> Result<(), String> {
        let scenario = self.scenario;
        self.begin(A)?;
        self.script.run("pause A")?;
        if scenario.crashes_lock && scenario.has_lock() {
            let lock = if scenario.design == Design::Fencing { "lock" } else { "redis" };
            self.script.run(&format!("crash {lock} and lose storage"))?;
            self.script.run(&format!("restart {lock}"))?;
        }
        self.script.run(&format!("wait {}s", scenario.pause_s))?;

        let has_b_begun = self.begin(B)?;
        let mut is_b_done = false;
        if scenario.pauses_b {
            self.script.run("pause B")?;
        } else if has_b_begun {
            is_b_done = self.write(B)?;
        }
        self.script.run("resume A")?;
        let is_a_done = self.write(A)?;
        if scenario.pauses_b {
            self.script.run("resume B")?;
            is_b_done = has_b_begun && self.write(B)?;
        }

        for (client, is_done) in [(B, is_b_done), (A, is_a_done)] {
            if !is_done {
                self.retry(client)?;
            }
        }
        Ok(())
    }

    /// Everything before the write. Returns `false` if the lock is taken.
    fn begin(&mut self, client: Client) -> Result<bool, String> {
        let (name, LockScenario { design, ttl_s, .. }) = (client.name, self.scenario);
        let lock = match design {
            Design::OneObject => return Ok(true),
            Design::Fencing => format!("{name} acquire lock ttl={ttl_s}s"),
            Design::RedisLock | Design::CompareAndSwap => format!("{name} lock redis ttl={ttl_s}s"),
        };
        if self.holder != Some(client) {
            if !matches!(self.script.request(&lock)?, "granted" | "locked") {
                return Ok(false);
            }
            self.holder = Some(client);
            if design == Design::Fencing {
                self.script.request(&format!("{name} claim database"))?;
            }
        }
        self.script.request(&format!("{name} read database balance"))?;
        Ok(true)
    }

    /// Returns whether the update has landed.
    fn write(&mut self, client: Client) -> Result<bool, String> {
        let Client { name, amount } = client;
        let has_key = self.scenario.loses_response && client == B;
        let key = if has_key { " id=b1" } else { "" };
        let computed = format!("{name} write database balance={name}.balance{amount:+}");
        let write = match self.scenario.design {
            Design::OneObject => format!("{name} apply wallet balance+={amount}{key}"),
            Design::CompareAndSwap => format!("{computed}{key} if=read"),
            // A job that runs again computes another value, so its key names the operation.
            _ if has_key => format!("{name} apply database balance+={amount}{key}"),
            _ => computed,
        };
        if has_key && std::mem::take(&mut self.will_lose_response) {
            self.script.run(&format!("drop reply to {name}"))?;
            self.script.request(&write)?;
            // A conditional write is sent again as it is. Otherwise the whole job runs again.
            if self.scenario.design != Design::CompareAndSwap {
                self.begin(client)?;
            }
        }
        Ok(matches!(self.script.request(&write)?, "applied" | "duplicate"))
    }

    fn retry(&mut self, client: Client) -> Result<(), String> {
        // The lock may have expired by now, so the response is not asserted.
        if let Some(Client { name, .. }) = self.holder.take_if(|holder| *holder != client) {
            let is_lease = self.scenario.design == Design::Fencing;
            let release = if is_lease { "release lock" } else { "unlock redis" };
            self.script.run(&format!("{name} {release}"))?;
        }
        if self.begin(client)? {
            self.write(client)?;
        }
        Ok(())
    }
}
