//! A timer in a client's process, which renews its lease unless `now - last < TTL / 3`.

use protocol::ids::{Label, Name};
use protocol::trace::{Code, TraceKind};

use super::Runner;
use crate::driver::Driver;
use crate::{ClientCommand, Command, Job, Script};

/// Each renewal is a request, which a long wait on a short TTL would send by the thousand.
pub(crate) const RENEWALS_MAX: u64 = 100;

#[derive(Clone, Debug)]
pub(super) struct Watchdog {
    client: Label,
    lease: Name,
    is_monotonic: bool,
    /// When it may try again, by [`Runner::time_ms`]. A failed renewal also counts as the last one.
    retry_at_ms: u64,
    /// Whether a job has started it, in which case it runs only until that job's release.
    is_in_job: bool,
}

impl Watchdog {
    pub(super) fn of_jobs(script: &Script, variant: &str) -> Vec<Self> {
        let of_client = |client: &Label| {
            let leases = script.job_of(variant, client).into_iter().flat_map(Job::watched_leases);
            Vec::from_iter(leases.map(|(lease, _)| Self {
                client: client.clone(),
                lease: lease.clone(),
                is_monotonic: true,
                retry_at_ms: 0,
                is_in_job: true,
            }))
        };
        script.declarations.clients.iter().flat_map(of_client).collect()
    }
}

/// A watchdog's next request.
struct Renewal {
    watchdog: usize,
    at_ms: u64,
    ttl_ms: u64,
}

impl Renewal {
    fn period_ms(&self) -> u64 {
        self.ttl_ms.div_ceil(3)
    }
}

impl<D: Driver + 'static> Runner<D> {
    /// Returns whether `command` starts a watchdog. It replaces the client's earlier one for that lease.
    pub(super) fn start_watchdog(&mut self, command: &Command) -> bool {
        let Some((client, lease, is_monotonic)) = command.as_watchdog() else { return false };
        self.watchdogs.retain(|other| (&other.client, &other.lease) != (client, lease));
        let (client, lease) = (client.clone(), lease.clone());
        self.watchdogs.push(Watchdog {
            client,
            lease,
            is_monotonic,
            retry_at_ms: 0,
            is_in_job: false,
        });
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
            if (until_ms - renewal.at_ms) / renewal.period_ms() >= RENEWALS_MAX {
                return Err(format!(
                    "{client}'s watchdog would renew more than {RENEWALS_MAX} times: use a shorter wait or a longer TTL"
                ));
            }
            self.pass_time(renewal.at_ms).await?;
            let ttl_ms = renewal.ttl_ms.try_into().map_err(|error| format!("{error}"))?;
            let renew = ClientCommand::Renew { lease, ttl_ms, token: None };
            let outcome = self.run_client_command(&client, &renew, false).await?;
            if outcome.is_none_or(|outcome| outcome.code() != Code::Granted) {
                self.watchdogs[renewal.watchdog].retry_at_ms = renewal.at_ms + renewal.period_ms();
            }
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
        if !self.watchdogs.is_empty() {
            self.read_log().await?;
        }
        let all = (0..self.watchdogs.len()).filter_map(|watchdog| self.renewal_of(watchdog));
        Ok(all.min_by_key(|renewal| renewal.at_ms))
    }

    /// `None` unless the client is running, and believes that it holds the lease.
    fn renewal_of(&self, watchdog: usize) -> Option<Renewal> {
        let Watchdog { client, lease, is_monotonic, retry_at_ms, is_in_job } =
            &self.watchdogs[watchdog];
        let client = self.clients.get(client).filter(|it| {
            it.paused_since_ms().is_none() && (!is_in_job || it.job().locks.contains(lease))
        })?;
        let left_ms = client.left_ms(self.driver.now_ms(), lease, *is_monotonic)?;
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
        // A third of the TTL has passed when two thirds are left.
        let at_ms = self.time_ms() + left_ms.saturating_sub(2 * ttl_ms / 3);
        Some(Renewal { watchdog, at_ms: at_ms.max(*retry_at_ms), ttl_ms })
    }
}
