//! Benchmarks the model checker by exploring every state of the page's default transfer model.
//!
//! Prints one line of JSON, for `cargo xtask bench`.
#![allow(clippy::print_stdout, reason = "a program: standard output is its interface")]

use std::time::Instant;

use model_checker::{Explorer, ExtraRequest, TransferBounds, TransferModel};
use protocol::rules::Rules as _;
use protocol::transaction::TwoPhaseRules;

fn main() {
    let bounds =
        TransferBounds { runs: 2, crashes: 1, alarms: 1, failures: 1, ..TransferBounds::default() };
    let rules = TwoPhaseRules::repaired();
    let model = TransferModel {
        rules,
        n_accounts: 2,
        votes_no: false,
        extra_request: ExtraRequest::Nothing,
        bounds,
    };
    let started_at = Instant::now();
    let (_, n_states) = Explorer::new(model).exhaust();
    let seconds = started_at.elapsed().as_secs_f64();
    println!(r#"{{"n_states":{n_states},"seconds":{seconds:.3}}}"#);
}
