//! Generates a script from a seed, as a series of episodes: a fault, the requests that trigger it,
//! and a few other commands.
//!
//! Invariant: a step is kept only if every simulated schedule gives it the same results.

use protocol::control::Fault;
use protocol::ids::ObjectKind;
use protocol::object::{self, Operation};
use protocol::rules::{Preset, RuleValue};
use protocol::trace::CrashPoint;
use script::{Command, ObjectCommand, Script, parse, parse_command};

use super::grammar::{self, COMMON_EXTRAS, DECLARATIONS, Delivery, Disturbance, THEMES, Theme};
use super::observe::{CommandResult, State};
use super::random::Random;
use super::simulation::{Schedule, Simulation};

/// A theme's disturbances are dealt out to this many scripts.
const SCRIPTS_PER_THEME: usize = 4;
/// This many consecutive seeds inject every disturbance into every kind of object.
pub(super) const SCRIPTS_FOR_COVERAGE: u32 = (THEMES.len() * SCRIPTS_PER_THEME) as u32;
/// The most held messages that an episode delivers.
const DELIVERIES_MAX: u64 = 10;

/// A script, with its results in the simulator.
pub(super) struct Generated {
    pub(super) preset: Preset,
    /// The script without its steps.
    pub(super) declarations: Script,
    pub(super) steps: Vec<Step>,
}

/// Commands that run without a pause between them.
pub(super) struct Step {
    pub(super) commands: Vec<Command>,
    pub(super) results: Vec<CommandResult>,
    /// The state once the commands' effects have finished.
    pub(super) state: State,
}

impl Generated {
    /// The first `n_steps` steps, as text.
    pub(super) fn text(&self, n_steps: usize) -> String {
        let commands = self.steps[..n_steps].iter().flat_map(|step| &step.commands);
        let lines: String = commands.map(|command| format!("{command}\n")).collect();
        format!("# Default rules: {:?}\n{}{lines}", self.preset, self.declarations)
    }
}

pub(super) fn generate(seed: u64) -> Generated {
    let theme = &THEMES[seed as usize % THEMES.len()];
    let share = seed as usize / THEMES.len() % SCRIPTS_PER_THEME;
    let episodes: Vec<_> = disturbances(theme).skip(share).step_by(SCRIPTS_PER_THEME).collect();
    let mut generator = Generator::new(seed, theme, episodes.len());
    generator.add(theme.setup);
    if theme.delivery == Delivery::Manual {
        generator.add("delivery manual");
    }
    for (index, (kind, disturbance)) in episodes.into_iter().enumerate() {
        generator.transaction = format!("t{index}");
        generator.add_episode(kind, disturbance);
    }
    generator.add(theme.ending);
    generator.script
}

/// The disturbances that a theme's scripts must inject between them.
fn disturbances(theme: &Theme) -> impl Iterator<Item = (ObjectKind, Disturbance)> {
    let of_kind = |kind: &ObjectKind| {
        let kind = *kind;
        Disturbance::all(kind).into_iter().map(move |disturbance| (kind, disturbance))
    };
    theme.kinds.iter().flat_map(of_kind).filter(|(_, disturbance)| match theme.delivery {
        Delivery::Unused => true,
        Delivery::Manual => matches!(disturbance, Disturbance::Crash(_)),
        Delivery::Auto => !matches!(disturbance, Disturbance::Crash(_)),
    })
}

struct Generator {
    random: Random,
    theme: &'static Theme,
    script: Generated,
    /// One for each schedule, at the end of the script. The first is [`Schedule::FAST`].
    simulations: Vec<Simulation>,
    /// The current episode's object and transaction.
    object: String,
    transaction: String,
}

impl Generator {
    fn new(seed: u64, theme: &'static Theme, n_episodes: usize) -> Self {
        let random = Random::new(seed);
        let preset = if random.one_in(3) { Preset::Published } else { Preset::Repaired };
        let transactions: String = (0..n_episodes).map(|index| format!(" t{index}")).collect();
        let declarations = parse(&format!("{DECLARATIONS}\ntransaction{transactions}"));
        let declarations = declarations.expect("the declarations are valid");
        // Concurrent messages can arrive in many orders.
        let n_slow = if theme.delivery == Delivery::Auto { 6 } else { 1 };
        let schedules = [Schedule::FAST].into_iter().chain((0..n_slow).map(Schedule::slow));
        let simulations =
            schedules.map(|one| Simulation::new(&declarations, preset, one)).collect();
        let script = Generated { preset, declarations, steps: Vec::new() };
        let (object, transaction) = Default::default();
        Self { random, theme, script, simulations, object, transaction }
    }

    fn add_episode(&mut self, kind: ObjectKind, disturbance: Disturbance) {
        self.object = self.random.expand(grammar::object(kind)).replace("TXN", &self.transaction);
        let has_transfers = self.theme.delivery != Delivery::Unused;
        if has_transfers {
            self.add("alarm TXN suppress");
        }
        if self.random.one_in(3) {
            self.change_rule(kind);
        }
        let mut operation = self.disturb(kind, disturbance);
        // A second fault tests how faults combine.
        if self.random.one_in(3) {
            let mut others = Disturbance::all(kind);
            if self.theme.delivery == Delivery::Auto {
                others.retain(|other| !matches!(other, Disturbance::Crash(_)));
            }
            let other = self.random.pick(others).expect("every kind can be disturbed");
            operation = operation.or(self.disturb(kind, other));
        }
        let is_call = matches!(disturbance, Disturbance::Call { .. });
        if has_transfers && (!is_call || operation == Some(Operation::Run)) {
            self.add_transfer(kind);
        } else {
            let request = self.request(kind, operation);
            self.add(&format!("A {request}; {{A|B}} {request}"));
        }
        for extras in [self.theme.extras, COMMON_EXTRAS] {
            let extra = self.random.pick(extras).expect("there are extras");
            self.add(&extra.replace("REQUEST", &self.request(kind, None)));
        }
        self.add("heal @");
        if matches!(disturbance, Disturbance::Crash(_)) {
            self.add("restart @");
        }
    }

    fn add_transfer(&mut self, kind: ObjectKind) {
        self.add(grammar::transfer(kind));
        for _ in 0..DELIVERIES_MAX {
            self.add("deliver HELD");
        }
        self.add("finish A");
        if self.theme.delivery == Delivery::Auto && self.random.one_in(4) {
            self.add("delivery manual; B recover TXN; delivery auto");
        }
    }

    /// Injects the disturbance. Returns the operation that triggers it, if only one does.
    fn disturb(&mut self, kind: ObjectKind, disturbance: Disturbance) -> Option<Operation> {
        if let Disturbance::Crash(at) = disturbance {
            let count = if at.is_counted() { "n={1|2}" } else { "" };
            let sender =
                if at == CrashPoint::Now || at.is_coordinator_only() { "" } else { "{|||from=A}" };
            let (at, effect) = (at.as_str(), "{|||and lose storage} {||and stay down}");
            self.add(&format!("crash @ at {at} {count} {sender} {effect}"));
            return None;
        }
        let mut fault = self.random.pick(disturbance.faults(kind))?;
        fault.times = self.random.pick([None, Some(1), Some(2)]).flatten();
        let filtered = match disturbance {
            Disturbance::Call { .. } => Fault { from: "A".try_into().ok(), ..fault.clone() },
            _ => Fault { to: "bob".try_into().ok(), ..fault.clone() },
        };
        if self.random.one_in(3) && filtered.problem(kind).is_none() {
            fault = filtered;
        }
        let operation = Operation::find(kind, &fault.message);
        let objects = &self.script.declarations.declarations.objects;
        let node = objects.iter().find(|node| node.name() == self.object)?.clone();
        self.add_step(vec![Command::Object(node, ObjectCommand::Fault(fault))]);
        operation
    }

    fn change_rule(&mut self, kind: ObjectKind) {
        let update = match self.random.pick(object::rules(kind, Preset::Repaired)) {
            Some((rule, RuleValue::Switch(_))) => {
                format!("{{published|repaired|{rule}={{on|off}}}}")
            }
            Some(_) => "{guard={none|at_least|strict}|store={own|table|bucket}}".to_owned(),
            None => return,
        };
        self.add(&format!("rules @ {update}"));
    }

    /// A request for this operation, or for any operation of the kind.
    fn request(&self, kind: ObjectKind, operation: Option<Operation>) -> String {
        let operation = operation.or_else(|| self.random.pick(grammar::operations(kind)));
        self.random.expand(grammar::request(operation.expect("every kind has an operation")))
    }

    /// Adds the steps of a template; see [`grammar`].
    fn add(&mut self, template: &str) {
        let text = self.random.expand(template).replace('(', "{").replace(')', "}");
        for step in text.replace('@', &self.object).replace("TXN", &self.transaction).split(';') {
            let Some(step) = self.select_held(step) else { continue };
            let parse = |line| parse_command(&self.script.declarations.declarations, line);
            let commands = step.split('&').map(parse).collect::<Result<_, _>>();
            self.add_step(commands.unwrap_or_else(|error| panic!("{template}: {error}")));
        }
    }

    /// Replaces `HELD` with a held message. Returns `None` if there is none.
    fn select_held(&self, step: &str) -> Option<String> {
        if !step.contains("HELD") {
            return Some(step.to_owned());
        }
        let held = self.random.pick(self.simulations[0].held_messages())?;
        let selector = format!("{} {} to={}", held.from.name(), held.operation, held.to.name());
        Some(step.replace("HELD", &selector))
    }

    /// Adds the step, unless it fails, blocks or depends on timing.
    fn add_step(&mut self, commands: Vec<Command>) {
        let n_arrivals = self.simulations[0].state.n_arrivals();
        let results = self.simulations[0].run(&commands);
        let state = self.simulations[0].state.clone();
        // The live run can wait for a started request only if its arrival is in the log.
        let is_started =
            commands.iter().any(|one| matches!(one, Command::Client { start: true, .. }));
        let Some(results) = results.filter(|_| !is_started || state.n_arrivals() > n_arrivals)
        else {
            return self.rewind(1);
        };
        let disagrees = |other: &mut Simulation| {
            let is_same = |others: Vec<CommandResult>| {
                others.iter().zip(&results).all(|(other, own)| other.outcome == own.outcome)
            };
            !other.run(&commands).is_some_and(is_same)
                || !state.differences(&other.state).is_empty()
        };
        match self.simulations[1..].iter_mut().position(disagrees) {
            Some(index) => self.rewind(index + 2),
            None => self.script.steps.push(Step { commands, results, state }),
        }
    }

    /// Undoes a rejected step in the first `n` simulations, by replaying the script.
    fn rewind(&mut self, n: usize) {
        let Generated { preset, declarations, steps } = &self.script;
        for simulation in &mut self.simulations[..n] {
            *simulation = Simulation::new(declarations, *preset, simulation.schedule());
            for step in steps {
                simulation.run(&step.commands).expect("the simulator is deterministic");
            }
        }
    }
}
