//! Generates random transfer schedules with client retries, request and response faults, crashes at
//! every crash point, suppressed alarms and manual delivery.

use protocol::control::{
    Alarm, AlarmAction, Clock, Control, Crash, Fault, FaultAction, OutboxAction,
};
use protocol::rules::Preset;
use protocol::trace::{CrashPoint, DeliveryMode};

use super::bank::{Bank, node};
use super::draw::Rng;

const NODES: [&str; 6] =
    ["account/a", "account/b", "account/c", "transaction/t0", "transaction/t1", "transaction/t2"];

/// Runs the schedule for `seed`, then clears all faults and lets the objects recover.
pub fn run(seed: u64, preset: Preset) -> Bank {
    let mut bank = Bank::with_auto_delivery(preset);
    let mut rng = Rng::new(seed);
    for _ in 0..80 {
        step(&mut bank, &mut rng);
        let ms = 1 + rng.below(400);
        bank.world.advance(ms);
    }
    for to in NODES {
        let offset_ms = 0.try_into().expect("no offset");
        bank.control(to, Control::Clock(Clock { offset_ms }));
    }
    // Heal twice, because a crash that is still armed may trigger during the first recovery.
    bank.heal(&NODES);
    bank.heal(&NODES);
    bank
}

fn step(bank: &mut Bank, rng: &mut Rng) {
    let to = NODES[rng.below(6) as usize];
    match rng.below(12) {
        0..=4 => {
            let txn = rng.below(3);
            let legs = ["a-60 b+60", "a-60 c+60", "b-70 a+30 c+40"][txn as usize];
            bank.run(&format!("t{txn}"), legs);
        }
        5 | 6 => {
            let at = CrashPoint::ALL[rng.below(10) as usize];
            if at.is_coordinator_only() && !to.starts_with("transaction") {
                return;
            }
            let n = at.is_counted().then(|| 1 + rng.below(2));
            bank.control(to, Control::Crash(Crash { n, ..Crash::new(at, rng.chance(20)) }));
        }
        7 => {
            bank.control(to, Control::Restart);
        }
        8 => {
            let action = if rng.chance(50) { AlarmAction::Suppress } else { AlarmAction::Resume };
            bank.control(to, Control::Alarm(Alarm { action }));
        }
        9 | 10 => {
            bank.control(to, Control::Faults(vec![fault(rng)]));
        }
        _ => deliver_manually(bank, rng, to),
    }
}

fn fault(rng: &mut Rng) -> Fault {
    let actions = [
        FaultAction::Hold,
        FaultAction::Drop,
        FaultAction::Delay,
        FaultAction::Duplicate,
        FaultAction::Unreachable,
    ];
    let action = actions[rng.below(5) as usize];
    Fault {
        message: "*".to_owned(),
        from: None,
        to: None,
        reply: action.is_network_fault() && rng.chance(50),
        action,
        delay_ms: (action == FaultAction::Delay).then(|| rng.below(2_000)),
        times: Some(1 + rng.below(3) as u32),
        then: None,
    }
}

/// Switches the delivery mode, or delivers, drops or duplicates each message held at `to`.
fn deliver_manually(bank: &mut Bank, rng: &mut Rng, to: &str) {
    if rng.chance(30) {
        let is_manual = rng.chance(40);
        let mode = if is_manual { DeliveryMode::Manual } else { DeliveryMode::Auto };
        bank.world.set_delivery(mode);
        return;
    }
    for message in bank.world.outbox(&node(to)).into_iter().filter(|message| message.held) {
        let actions = [OutboxAction::Deliver, OutboxAction::Drop, OutboxAction::Duplicate];
        let action = actions[rng.below(3) as usize];
        bank.control(to, Control::Outbox { id: message.id, action });
    }
}
