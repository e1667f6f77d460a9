//! Chooses between Durable Objects and the simulator.
//!
//! Invariant: opening a scenario creates no lab. The simulator previews it until the first action.

use frontend_core::session::machine::{Intent, Runtime};
use frontend_core::session::record::Record;
use frontend_core::wording::round_span;
use leptos::prelude::*;
use protocol::ids::Name;
use protocol::object::Request;
use script::{ClientCommand, Command, Script};

use crate::components::playback_bar::menu_item;
use crate::components::ttl_notice::scaling_notice;
use crate::session::{Mode, Session};

/// A script on real time opens live only if it waits at most this long.
const LIVE_WAIT_MAX_MS: u64 = 15_000;

#[derive(Clone, Copy)]
pub(super) struct RuntimeChoice {
    session: Session,
    /// The script that the session was given, or has last recorded.
    running: StoredValue<Script>,
    /// The runtime that the user last switched to.
    preferred: RwSignal<Option<Runtime>>,
    /// Why the scenario is simulated although the user did not ask for that.
    reason: RwSignal<Option<String>>,
    /// The durations that the runner has lengthened.
    lengthened: Memo<Option<String>>,
}

impl RuntimeChoice {
    pub(super) fn new(session: Session) -> Self {
        let (reason, preferred) = (RwSignal::new(None), RwSignal::new(None));
        Effect::new(move |_| {
            session.mode.track();
            // A switch to a live lab needs an answer even if its cause has been reported before.
            if let Some(error) =
                session.fallback_reason().filter(|_| preferred.get_untracked().is_some())
            {
                reason.set(Some(error.to_string()));
            }
        });
        Self {
            session,
            running: StoredValue::default(),
            preferred,
            reason,
            lengthened: scaling_notice(session, move || 0..session.playback.read().len()),
        }
    }

    /// Opens `script` after its first `n_steps`, in the runtime that suits it.
    pub(super) fn open(self, script: Script, variant: &str, n_steps: usize, intent: Intent) {
        let (wait_ms, preferred) = (
            total_wait_ms(&script, variant),
            self.preferred.get_untracked().unwrap_or(Runtime::Live),
        );
        let reason = (preferred == Runtime::Live && wait_ms > LIVE_WAIT_MAX_MS).then(|| {
            format!(
                "This script waits for {}, which only the simulator can skip.",
                round_span(wait_ms)
            )
        });
        let runtime = if reason.is_some() { Runtime::Simulator } else { preferred };
        self.running.set_value(script.clone());
        self.session.open_script(script, Record::after(variant, n_steps), runtime, intent);
        self.reason.set(reason);
    }

    /// The session's script, if an action has extended it since the last call.
    pub(super) fn take_recorded(self) -> Option<Script> {
        let script = self.session.script();
        (*script != *self.running.read_value()).then(|| {
            self.running.set_value((*script).clone());
            (*script).clone()
        })
    }

    fn is_simulated(self) -> bool {
        match self.session.mode.get() {
            // A preview of the setup alone is labeled READY.
            Mode::Preview => self.session.n_run.get() > 0,
            mode => mode == Mode::Simulated,
        }
    }

    /// The label of the button that plays the whole run.
    pub(super) fn run_label(self) -> &'static str {
        let is_live =
            self.preferred.get() != Some(Runtime::Simulator) && self.reason.read().is_none();
        match self.session.mode.get() {
            Mode::Live(_) => "Run again",
            _ if is_live => "Run live",
            _ => "Run all",
        }
    }

    /// The More menu's item that switches the runtime.
    pub(super) fn menu_item(self) -> AnyView {
        let label = if self.is_simulated() { "Switch to a live lab" } else { "Simulate" };
        menu_item("again", label, "", Callback::new(move |()| untrack(|| self.switch())))
    }

    /// Replays the scenario in the other runtime.
    fn switch(self) {
        let runtime = if self.is_simulated() { Runtime::Live } else { Runtime::Simulator };
        self.preferred.set(Some(runtime));
        self.reason.set(None);
        self.session.set_runtime(runtime);
    }

    /// Says why the scenario is simulated, unless an error notice does, and how it is scaled.
    pub(super) fn notice(self) -> AnyView {
        let notice = |id: &'static str, heading: &'static str, text: String| {
            view! {
                <div class="notice" data-kind="amber" role="status" data-testid=id>
                    <p><b>{heading}</b>" "{text}</p>
                </div>
            }
        };
        let reason = self.reason.get().filter(|_| self.session.lab_error.read().is_none());
        let scaling =
            self.lengthened.get().map(|text| notice("scaled", "Scaled for a live run.", text));
        let reason = reason.map(|text| notice("why-simulated", "Simulated in your browser.", text));
        (reason, scaling).into_any()
    }
}

/// An estimate of the time that a variant spends in `wait` commands for durations and expiries.
fn total_wait_ms(script: &Script, variant: &str) -> u64 {
    if script.holds_time {
        return 0;
    }
    let variant = if variant.is_empty() { script.default_variant() } else { variant };
    let lines = script.setup.iter().chain(script.steps_of(variant).flat_map(|step| &step.lines));
    let (mut ttls_ms, mut total_ms) = (Vec::new(), 0_u64);
    for line in lines.filter(|line| line.only.includes(variant)) {
        match &line.command {
            Command::Client { action, .. } => ttls_ms.extend(requested_ttl_ms(action)),
            Command::Wait(ms) => total_ms = total_ms.saturating_add(*ms),
            Command::WaitExpiry(name) => {
                let latest = |of| ttls_ms.iter().rfind(|(lease, _)| *lease == of);
                total_ms = total_ms
                    .saturating_add(latest(Some(name)).or(latest(None)).map_or(0, |(_, ms)| *ms));
            }
            _ => {}
        }
    }
    total_ms
}

/// The lease that a command requests, and for how long. A lock server's lock names no lease.
fn requested_ttl_ms(command: &ClientCommand) -> Option<(Option<&Name>, u64)> {
    match command {
        ClientCommand::Acquire { lease, ttl_ms, .. }
        | ClientCommand::Renew { lease, ttl_ms, .. } => Some((Some(lease), ttl_ms.get())),
        ClientCommand::Redlock { ttl_ms } => Some((None, ttl_ms.get())),
        ClientCommand::Send { request: Request::Lock(lock), is_verbatim: false, .. } => {
            Some((None, lock.ttl_ms.get()))
        }
        ClientCommand::Through { action, .. } => requested_ttl_ms(action),
        _ => None,
    }
}

#[cfg(test)]
mod tests {
    use frontend_core::test_logs::COURSE;
    use script::parse;

    use super::*;

    #[test]
    fn a_wait_for_an_expiry_lasts_for_the_latest_ttl_of_that_lease() {
        let text = "clients A\nlease a b\nstep one \"One\"\nA acquire a ttl=1h\nA renew a ttl=1min\n\
                    A acquire b ttl=1s\nwait until a expires\nwait 2s";
        assert_eq!(total_wait_ms(&parse(text).unwrap(), ""), 62_000);
    }

    #[test]
    fn every_lesson_and_example_can_open_live() {
        let lessons = COURSE.lessons.iter().map(|lesson| lesson.parse_script().unwrap());
        for script in lessons.chain(lessons::scenarios::all_scenarios()) {
            assert!(total_wait_ms(&script, "") <= LIVE_WAIT_MAX_MS, "{script}");
        }
    }
}
