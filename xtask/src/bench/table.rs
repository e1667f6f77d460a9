//! The results table: medians over all rounds, and ratios to the baseline.

use crate::bench::load::{Measurement, Target};

/// One target's medians.
pub(crate) struct Row {
    name: &'static str,
    per_second: f64,
    p50_ms: f64,
    p99_ms: f64,
    /// The median of the per-round throughput ratios to the target's baseline.
    ratio: f64,
    /// The lowest and highest of those ratios.
    spread: [f64; 2],
}

/// Summarizes one group.
pub(crate) fn rows(targets: &[Target], measured: &[Vec<Measurement>]) -> Vec<Row> {
    let row = |(index, target): (usize, &Target)| {
        let baseline = targets[..=index].iter().rposition(|target| target.is_baseline);
        let rounds = &measured[index];
        let pairs = rounds.iter().zip(&measured[baseline.unwrap_or(0)]);
        let ratios = pairs.map(|(ours, baseline)| ours.per_second / baseline.per_second);
        Row {
            name: target.name,
            per_second: median(rounds.iter().map(|round| round.per_second)),
            p50_ms: median(rounds.iter().map(|round| round.p50_ms)),
            p99_ms: median(rounds.iter().map(|round| round.p99_ms)),
            spread: [f64::min, f64::max].map(|pick| ratios.clone().fold(f64::NAN, pick)),
            ratio: median(ratios),
        }
    };
    targets.iter().enumerate().map(row).collect()
}

pub(crate) fn print(rows: &[Row]) {
    println!("\n{:<54} {:>8} {:>9} {:>9} {:>7}  spread", "", "per s", "p50 ms", "p99 ms", "ratio");
    for Row { name, per_second, p50_ms, p99_ms, ratio, spread: [low, high] } in rows {
        println!(
            "{name:<54} {per_second:>8.0} {p50_ms:>9.2} {p99_ms:>9.2} {ratio:>7.2}  \
             {low:.2} to {high:.2}"
        );
    }
    println!("\nratio: requests per second relative to the nearest TypeScript row above.\n");
}

fn median(values: impl Iterator<Item = f64>) -> f64 {
    let mut values: Vec<f64> = values.collect();
    values.sort_by(f64::total_cmp);
    values.get(values.len() / 2).copied().unwrap_or(f64::NAN)
}
