//! Explores every state of the page's default transfer model, for `cargo xtask bench`.
//!
//! The argument chooses the checker: `ours`, `stateright`, or `stateright-tables`, which lends
//! stateright this crate's tables. Each uses one thread. Prints one line of JSON.
#![allow(clippy::print_stdout, reason = "a program: standard output is its interface")]

#[path = "../tests/model/peer.rs"]
#[allow(unreachable_pub, reason = "the tests share it")]
mod peer;

use std::time::Instant;

use model_checker::{Explorer, Property as _, TransferModel, TransferProperty};
use serde_json::json;
use stateright::{Checker as _, Model as _};

fn main() -> Result<(), String> {
    let (model, started_at) = (TransferModel::default(), Instant::now());
    let with_stateright = |tables| {
        let properties = TransferProperty::ALL.to_vec();
        let adapter = peer::StaterightAdapter { model, tables, properties };
        adapter.checker().threads(1).spawn_bfs().join().unique_state_count()
    };
    let n_states = match std::env::args().nth(1).as_deref() {
        Some("ours") => Explorer::new(model).exhaust().1,
        Some("stateright") => with_stateright(None),
        Some("stateright-tables") => with_stateright(Some(Default::default())),
        _ => return Err("name a checker: ours, stateright or stateright-tables".to_owned()),
    };
    let seconds = started_at.elapsed().as_secs_f64();
    println!("{}", json!({"n_states": n_states, "seconds": seconds, "peak_mb": peak_mb()}));
    Ok(())
}

/// The peak resident memory, which only Linux reports here.
fn peak_mb() -> Option<f64> {
    let status = std::fs::read_to_string("/proc/self/status").ok()?;
    let line = status.lines().find_map(|line| line.strip_prefix("VmHWM:"))?;
    Some(line.trim_end_matches("kB").trim().parse::<f64>().ok()? * 1.024e-3)
}
