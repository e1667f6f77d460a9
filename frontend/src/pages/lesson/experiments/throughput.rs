//! Measures throughput by number of keys. Each measurement runs on Durable Objects, and its bar
//! appears when its last key finishes.
//!
//! Invariant: each rate is computed from the event log, from the start of the first operation to
//! the end of the last.

use frontend_core::playback::Playback;
use leptos::prelude::*;
use lessons::script::{Script, Step};
use protocol::trace::TraceKind;

use crate::components::measured_run::{MeasuredRun, by_step};

/// The measurement for one number of keys.
#[derive(Clone, Debug, PartialEq)]
struct Measurement {
    /// The number of keys, taken from the step's title.
    n_keys: String,
    /// How many keys have finished.
    n_done: usize,
    /// The operations completed across all keys.
    n_operations: i64,
    /// The log timestamp at which the first key started.
    started_ms: Option<u64>,
    /// The log timestamp at which the latest key finished.
    done_ms: u64,
}

impl Measurement {
    /// Operations per second, once all keys have finished.
    fn rate(&self) -> Option<f64> {
        let took_ms = self.done_ms.checked_sub(self.started_ms?).filter(|ms| *ms > 0)?;
        let is_complete = self.n_keys.parse() == Ok(self.n_done);
        is_complete.then(|| self.n_operations as f64 * 1_000.0 / took_ms as f64)
    }
}

/// A start button, and a bar chart that fills in as measurements finish.
#[component]
pub(in crate::pages::lesson) fn ThroughputExperiment(
    /// A script with one step per measurement.
    script: Script,
) -> impl IntoView {
    let run = MeasuredRun::new(script);
    let measurements = run.measure(measurements);
    let rows = move || {
        let measurements = measurements.get();
        let highest = measurements.iter().filter_map(Measurement::rate).fold(1.0, f64::max);
        let row = |measurement: Measurement| {
            let rate = measurement.rate();
            let label = rate.map_or("…".to_owned(), |rate| format!("{rate:.0}"));
            let width = rate.map_or(0.0, |rate| rate / highest * 100.0);
            view! {
                <tr>
                    <th scope="row">{measurement.n_keys}</th>
                    <td class="ladder-room">
                        <span class="ladder-bar" style=format!("width:{width:.1}%")></span>
                    </td>
                    <td class="mono">{label}</td>
                </tr>
            }
        };
        measurements.into_iter().map(row).collect_view()
    };
    view! {
        <section class="card share" aria-label="Throughput by number of keys" data-testid="ladder">
            <h2>"How does throughput scale with more keys?"</h2>
            <Show
                when=move || run.has_started.get()
                fallback=move || view! {
                    <p>
                        "This test uses 1, 2, 4, 8 and 16 keys, with one Durable Object per key. \
                         Each key gets ten operations that take 100 ms each."
                    </p>
                    <button class="button" type="button" on:click=move |_| run.start()>"Measure throughput"</button>
                }
            >
                <table aria-live="polite">
                    <thead>
                        <tr><th>"Keys"</th><th colspan="2">"Operations per second"</th></tr>
                    </thead>
                    <tbody>{rows}</tbody>
                </table>
                <p class="soft">
                    "Doubling the keys should double the throughput. On a single host, all \
                     objects share its CPUs, so the last bars fall short once those are \
                     saturated."
                </p>
            </Show>
        </section>
    }
}

/// Reads each measurement so far from the log.
fn measurements(steps: &[Step], log: &Playback) -> Vec<Measurement> {
    let empty = |step: &Step| Measurement {
        n_keys: step.title.clone(),
        n_done: 0,
        n_operations: 0,
        started_ms: None,
        done_ms: 0,
    };
    let mut measurements: Vec<Measurement> = steps.iter().map(empty).collect();
    for (index, event) in by_step(steps, log) {
        let Some(measurement) = measurements.get_mut(index) else { continue };
        match &event.kind {
            TraceKind::WorkBegun { .. } => drop(measurement.started_ms.get_or_insert(event.at_ms)),
            TraceKind::WorkDone { n, .. } => {
                measurement.n_done += 1;
                measurement.n_operations += n;
                measurement.done_ms = event.at_ms;
            }
            _ => {}
        }
    }
    measurements
}

#[cfg(test)]
mod tests {
    use frontend_core::test_logs::play;
    use lessons::script::parse;

    use super::*;

    #[test]
    fn doubling_the_keys_doubles_throughput() {
        let text = include_str!("../../../../../lessons/measures/one-hot-key.txt");
        let script = parse(text).expect("a script");
        let measurements = measurements(&script.steps, &play(script.clone(), ""));
        let rates: Vec<_> =
            measurements.iter().map(|item| item.rate().expect("every key finished")).collect();
        assert_eq!(rates.len(), 5);
        assert!(
            rates.windows(2).all(|pair| (1.9..2.1).contains(&(pair[1] / pair[0]))),
            "{rates:?}"
        );
        assert!((9.0..=10.0).contains(&rates[0]), "{rates:?}");
    }
}
