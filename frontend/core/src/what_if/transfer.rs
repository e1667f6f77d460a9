//! The ready scenario in which a transfer's coordinator crashes.

mod caption;

use lessons::focus::StepFocus;
use lessons::script::{ClientCommand, Command, ObjectCommand, TimedScript};
use protocol::ids::ObjectKind;
use protocol::trace::{CrashPoint, TraceEvent, TraceKind};
use protocol::transaction::Decision;

use super::simulation::ScriptWriter;
use super::{
    Advice, LIVE_WAIT_MAX_MS, Outcome, Ready, Slider, Toggle, commands, damage, first_wait_s,
};
use crate::playback::Playback;
use crate::wording::dollars;

const OPENING_BALANCE: i64 = 100;
const AMOUNT_STEP: i64 = 10;
/// What Alice tries to pay while the coordinator is down.
const SECOND_AMOUNT: i64 = 80;
const DOWNTIME_MAX_S: u64 = 60;
/// The downtime of a run that is scaled down.
const LIVE_DOWNTIME_S: u64 = 3;

/// The crash points, in the order of the protocol.
const CRASH_POINTS: [(CrashPoint, &str); 4] = [
    (CrashPoint::AfterPreparing, "before it asks"),
    (CrashPoint::BeforeDecision, "before it decides"),
    (CrashPoint::AfterDecision, "after it decides"),
    (CrashPoint::AfterNthAck, "before Bob is told"),
];

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct TransferScenario {
    amount: i64,
    crash_point: CrashPoint,
    downtime_s: u64,
    /// Alice starts a second transfer while the coordinator is down.
    spends_again: bool,
    /// Whether a yes vote reserves the money.
    reserves: bool,
}

impl TransferScenario {
    pub(super) const DEFAULT: Self = Self {
        amount: 30,
        crash_point: CrashPoint::AfterDecision,
        downtime_s: 10,
        spends_again: false,
        reserves: true,
    };

    /// Reads the settings from a script. The caller checks that they generate it.
    pub(super) fn guess(script: &TimedScript) -> Option<Self> {
        let spends_again = script.cast.of_kind(ObjectKind::Transaction).count() > 1;
        let mut scenario =
            Self { downtime_s: first_wait_s(script)?, spends_again, ..Self::DEFAULT };
        for command in commands(script).rev() {
            match command {
                Command::Act { act: ClientCommand::Run { legs, .. }, .. } => {
                    scenario.amount = legs.as_slice().last()?.delta.get();
                }
                Command::Object(_, ObjectCommand::Crash(crash)) => scenario.crash_point = crash.at,
                Command::Object(_, ObjectCommand::Rules(update)) => {
                    scenario.reserves &= update.set.is_empty();
                }
                _ => {}
            }
        }
        Some(scenario)
    }

    pub(super) fn script(self) -> Result<TimedScript, String> {
        let Self { amount, crash_point, downtime_s, spends_again, reserves } = self;
        let mut script = ScriptWriter::new(format!(
            "title \"A transfer whose coordinator crashes\"\nclients App\naccount alice bob\n\
             transaction tx-1{}\nrules alice repaired{}\nrules bob repaired\nrules tx-1 repaired\n\
             App open alice balance={OPENING_BALANCE}\nApp open bob balance={OPENING_BALANCE}\n\
             step crash \"The coordinator crashes and recovers\"",
            if spends_again { " tx-2" } else { "" },
            if reserves { "" } else { " reserve_holds=off" },
        ))?;
        let mut point = crash_point.as_str().to_owned();
        if crash_point == CrashPoint::AfterNthAck {
            // The fault lasts, because a slow run resends the COMMIT before the crash.
            script.run("drop tx-1 commit to=bob")?;
            point += " n=1";
        }
        script.run(&format!("crash tx-1 at {point} and stay down"))?;
        script.request(&format!("App run tx-1 alice-{amount} bob+{amount}"))?;
        script.run(&format!("wait {downtime_s}s"))?;
        if spends_again {
            let second = format!("App run tx-2 alice-{SECOND_AMOUNT} bob+{SECOND_AMOUNT}");
            let phase =
                if script.request(&second)?.word() == "committed" { "commit" } else { "abort" };
            script.run(&format!("wait until tx-2.phase=done_{phase}"))?;
        }
        if crash_point == CrashPoint::AfterNthAck {
            script.run("heal tx-1")?;
        }
        script.run("restart tx-1")?;
        let phase = if script.has_logged(is_commit) { "commit" } else { "abort" };
        script.run(&format!("wait until tx-1.phase=done_{phase}"))?;
        script.finish()
    }

    pub(super) fn description(self) -> String {
        "Alice and Bob each have $100. Alice pays Bob with two-phase commit, and the coordinator \
         crashes on the way."
            .to_owned()
    }

    pub(super) fn sliders(self) -> Vec<Slider> {
        let slider = |label, value, stops: Vec<Self>| Slider {
            label,
            stops: stops.into_iter().map(Ready::Transfer).collect(),
            value,
            width_percent: 100,
        };
        let amounts =
            (1..=OPENING_BALANCE / AMOUNT_STEP).map(|n| Self { amount: n * AMOUNT_STEP, ..self });
        let points = CRASH_POINTS.map(|(crash_point, _)| Self { crash_point, ..self });
        let point = CRASH_POINTS.iter().find(|(point, _)| *point == self.crash_point);
        let downtimes = (1..=DOWNTIME_MAX_S).map(|downtime_s| Self { downtime_s, ..self });
        vec![
            slider("Amount", dollars(self.amount), amounts.collect()),
            slider("Crash point", point.map_or("", |(_, text)| text).to_owned(), points.into()),
            slider("Downtime", format!("{} s", self.downtime_s), downtimes.collect()),
        ]
    }

    pub(super) fn faults(self) -> Vec<Toggle> {
        let toggled = Ready::Transfer(Self { spends_again: !self.spends_again, ..self });
        vec![Toggle { label: "Alice spends $80 meanwhile", is_on: self.spends_again, toggled }]
    }

    pub(super) fn scaled_for_live(self) -> Option<(Ready, String)> {
        let scaled = Ready::Transfer(Self { downtime_s: LIVE_DOWNTIME_S, ..self });
        (self.downtime_s * 1_000 > LIVE_WAIT_MAX_MS)
            .then(|| (scaled, format!("the coordinator is down for {LIVE_DOWNTIME_S} s")))
    }

    pub(super) fn adjust_focus(self, step: &mut StepFocus) {
        (step.waits, step.hides_epochs) = (true, true);
    }

    pub(super) fn outcome(self, log: &Playback) -> Outcome {
        let text = match damage(log) {
            Some(damage) => format!("Alice is {damage}"),
            None if has_committed(log) => format!("Alice paid Bob {}", dollars(self.amount)),
            None => format!("The transfer of {} was aborted", dollars(self.amount)),
        };
        Outcome { is_damaged: !log.violations().is_empty(), text }
    }

    pub(super) fn caption(self, log: &Playback) -> String {
        caption::of(log)
    }

    pub(super) fn advice(self, log: &Playback) -> Advice<Ready> {
        let with = |reserves| Ready::Transfer(Self { reserves, ..self });
        let offers = vec![("Reserve the money on a yes vote".to_owned(), with(true))];
        if !log.violations().is_empty() {
            return Advice::fixes(offers);
        }
        if !self.reserves {
            let text = "A yes vote reserves nothing, so two transfers can spend the same money.";
            return Advice {
                warning: Some("This design is still unsafe."),
                offers,
                ..Advice::new(text)
            };
        }
        let is_blocked = caption::blocking_reservation(log).is_some();
        let reverse = is_blocked.then(|| ("Replay without reservations".to_owned(), with(false)));
        let text = "One run is no proof, but no crash can split a transfer, provided that every log \
                    survives. The price is waiting: a yes vote holds its money until the decision \
                    arrives.";
        Advice { offers: reverse.into_iter().collect(), ..Advice::new(text) }
    }
}

/// Whether `event` is the first transfer's decision to commit.
fn is_commit(event: &TraceEvent) -> bool {
    event.node.name() == "tx-1"
        && matches!(event.kind, TraceKind::DecisionRecorded { decision: Decision::Commit, .. })
}

fn has_committed(log: &Playback) -> bool {
    log.events().any(is_commit)
}
