//! A timer in a client's process, which renews its lease unless `now - last < TTL / 3`.

use protocol::ids::{Label, Name, ObjectKind};
use protocol::trace::TraceKind;

use super::Runner;
use crate::client::renewal_period_ms;
use crate::driver::Driver;
use crate::job::Interpreter;
use crate::{ClientCommand, Command, Script};

/// Each renewal is a request, which a long wait on a short TTL would send by the thousand.
pub(crate) const RENEWALS_MAX: u64 = 100;

#[derive(Clone, Debug)]
pub(super) struct Watchdog {
    client: Label,
    lease: Name,
    is_monotonic: bool,
    /// Whether it runs only while the client's job says so.
    is_of_job: bool,
}

impl Watchdog {
    /// One for each lease that each job could watch.
    pub(super) fn of_jobs(script: &Script, variant: &str) -> Vec<Self> {
        let mut all = Vec::new();
        for Interpreter { client, .. } in script.interpreters(variant) {
            for lease in script.declarations.of_kind(ObjectKind::Lease).cloned() {
                all.push(Self {
                    client: client.clone(),
                    lease,
                    is_monotonic: true,
                    is_of_job: true,
                });
            }
        }
        all
    }
}

/// A watchdog's next request.
struct Renewal {
    watchdog: usize,
    at_ms: u64,
    ttl_ms: u64,
}

impl<D: Driver + 'static> Runner<D> {
    /// Returns whether `command` starts a watchdog. It replaces the client's earlier one for that lease.
    pub(super) fn start_watchdog(&mut self, command: &Command) -> bool {
        let Some((client, lease, is_monotonic)) = command.as_watchdog() else { return false };
        self.watchdogs.retain(|other| (&other.client, &other.lease) != (client, lease));
        let (client, lease) = (client.clone(), lease.clone());
        self.watchdogs.push(Watchdog { client, lease, is_monotonic, is_of_job: false });
        true
    }

    /// The log has only a watchdog's requests, so this reads the part of the script that has run.
    pub(super) fn restore_watchdogs(&mut self) {
        let steps = self.script.steps[..self.next_step].iter();
        let steps = steps.filter(|step| step.only.includes(&self.variant));
        let lines = self.script.setup.iter().chain(steps.flat_map(|step| &step.lines));
        let lines: Vec<_> = lines.filter(|it| it.only.includes(&self.variant)).cloned().collect();
        for line in lines {
            self.start_watchdog(&line.command);
        }
    }

    /// Waits for `ms`, and stops for each renewal on the way.
    pub(super) async fn wait(&mut self, ms: u64) -> Result<(), String> {
        let ms = if self.held.is_some() { ms } else { self.scaler.stretch(ms) };
        let until_ms = self.time_ms() + ms;
        self.renew_until(until_ms).await?;
        self.pass_time(until_ms).await
    }

    /// Sends every renewal that is due by `until_ms`, each at its time.
    pub(super) async fn renew_until(&mut self, until_ms: u64) -> Result<(), String> {
        while let Some(renewal) = self.next_renewal().await?.filter(|it| it.at_ms <= until_ms) {
            let Watchdog { client, lease, .. } = self.watchdogs[renewal.watchdog].clone();
            if (until_ms - renewal.at_ms) / renewal_period_ms(renewal.ttl_ms) >= RENEWALS_MAX {
                return Err(format!(
                    "{client}'s watchdog would renew more than {RENEWALS_MAX} times: use a shorter wait or a longer TTL"
                ));
            }
            self.pass_time(renewal.at_ms).await?;
            let ttl_ms = renewal.ttl_ms.try_into().map_err(|error| format!("{error}"))?;
            let renew = ClientCommand::Renew { lease, ttl_ms, token: None };
            self.run_client_command(&client, &renew, false).await?;
        }
        Ok(())
    }

    async fn pass_time(&mut self, until_ms: u64) -> Result<(), String> {
        let ms = until_ms.saturating_sub(self.time_ms());
        match self.held {
            Some(_) => self.wait_held(ms).await?,
            None => self.sleep(ms).await,
        }
        Ok(())
    }

    async fn next_renewal(&mut self) -> Result<Option<Renewal>, String> {
        if self.watchdogs.iter().any(|it| !it.is_of_job) {
            self.read_log().await?;
        }
        let all = (0..self.watchdogs.len()).filter_map(|watchdog| self.renewal_of(watchdog));
        Ok(all.min_by_key(|renewal| renewal.at_ms))
    }

    /// `None` unless the client is running, and believes that it holds the lease.
    fn renewal_of(&self, watchdog: usize) -> Option<Renewal> {
        let Watchdog { client, lease, is_monotonic, is_of_job } = &self.watchdogs[watchdog];
        let client = self.clients.get(client).filter(|it| it.paused_since_ms().is_none())?;
        if *is_of_job {
            let (at_ms, ttl_ms) = client.job_renewal(lease)?;
            return Some(Renewal { watchdog, at_ms, ttl_ms });
        }
        let mut events = self.log.iter().rev().filter(|it| it.node.name() == lease.as_str());
        let ttl_ms = events.find_map(|event| match &event.kind {
            TraceKind::LeaseGranted { holder, expires_at_ms, clock_ms, .. }
            | TraceKind::LeaseRenewed { holder, expires_at_ms, clock_ms, .. }
                if holder == client.name() =>
            {
                Some(expires_at_ms.saturating_sub(*clock_ms).max(1))
            }
            _ => None,
        })?;
        let due_in_ms =
            client.renews_in_ms(self.driver.now_ms(), (lease, ttl_ms), *is_monotonic)?;
        Some(Renewal { watchdog, at_ms: self.time_ms() + due_in_ms, ttl_ms })
    }
}
