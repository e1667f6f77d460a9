//! How many operations a second so many keys do: each rung is run on real objects, and its bar
//! drawn when the last of them is done.
//!
//! Invariant: a rung's figure is read from its log, from the first operation begun to the last one
//! done.

use leptos::prelude::*;
use lessons::script::{Script, Step};
use protocol::trace::TraceKind;

use crate::components::measured_run::{Counted, by_step};
use crate::playback::Playback;

/// What so many keys did.
#[derive(Clone, Debug, PartialEq)]
struct Rung {
    /// How many keys.
    n_keys: String,
    /// How many of them are done.
    n_done: usize,
    /// How many operations in all.
    n_operations: i64,
    /// When the first began, by the log.
    begun_ms: Option<u64>,
    /// When the last ended.
    done_ms: u64,
}

impl Rung {
    /// Operations a second, once all keys are done.
    fn rate(&self) -> Option<f64> {
        let took_ms = self.done_ms.checked_sub(self.begun_ms?).filter(|ms| *ms > 0)?;
        let is_whole = self.n_keys.parse() == Ok(self.n_done);
        is_whole.then(|| self.n_operations as f64 * 1_000.0 / took_ms as f64)
    }
}

/// The button, and the bars as they come in.
#[component]
pub(in crate::pages::lesson) fn Ladder(
    /// Its steps are the rungs.
    script: Script,
) -> impl IntoView {
    let counted = Counted::new(script);
    let rungs = counted.count(rungs);
    let rows = move || {
        let rungs = rungs.get();
        let highest = rungs.iter().filter_map(Rung::rate).fold(1.0, f64::max);
        let row = |rung: Rung| {
            let rate = rung.rate();
            let said = rate.map_or("…".to_owned(), |rate| format!("{rate:.0}"));
            let width = rate.map_or(0.0, |rate| rate / highest * 100.0);
            view! {
                <tr>
                    <th scope="row">{rung.n_keys}</th>
                    <td class="ladder-room">
                        <span class="ladder-bar" style=format!("width:{width:.1}%")></span>
                    </td>
                    <td class="mono">{said}</td>
                </tr>
            }
        };
        rungs.into_iter().map(row).collect_view()
    };
    view! {
        <section class="card share" aria-label="Throughput by number of keys" data-testid="ladder">
            <h2>"How does throughput scale with more keys?"</h2>
            <Show
                when=move || counted.has_begun.get()
                fallback=move || view! {
                    <p>
                        "This test uses 1, 2, 4, 8 and 16 keys, with one Durable Object per key. \
                         Each key gets ten operations that take 100 ms each."
                    </p>
                    <button class="button" type="button" on:click=move |_| counted.begin()>"Measure throughput"</button>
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

/// What the log says of each rung so far.
fn rungs(steps: &[Step], log: &Playback) -> Vec<Rung> {
    let empty = |step: &Step| Rung {
        n_keys: step.title.clone(),
        n_done: 0,
        n_operations: 0,
        begun_ms: None,
        done_ms: 0,
    };
    let mut rungs: Vec<Rung> = steps.iter().map(empty).collect();
    for (index, event) in by_step(steps, log) {
        let Some(rung) = rungs.get_mut(index) else { continue };
        match &event.kind {
            TraceKind::WorkBegun { .. } => drop(rung.begun_ms.get_or_insert(event.at_ms)),
            TraceKind::WorkDone { n, .. } => {
                rung.n_done += 1;
                rung.n_operations += n;
                rung.done_ms = event.at_ms;
            }
            _ => {}
        }
    }
    rungs
}

#[cfg(test)]
mod tests {
    use lessons::script::parse;

    use crate::test_logs::play;

    use super::*;

    #[test]
    fn twice_the_keys_do_twice_as_much() {
        let text = include_str!("../../../../../lessons/measures/one-hot-key.txt");
        let script = parse(text).expect("a script");
        let rungs = rungs(&script.steps, &play(script.clone(), ""));
        let rates: Vec<_> = rungs.iter().map(|rung| rung.rate().expect("a whole rung")).collect();
        assert_eq!(rates.len(), 5);
        assert!(
            rates.windows(2).all(|pair| (1.9..2.1).contains(&(pair[1] / pair[0]))),
            "{rates:?}"
        );
        assert!((9.0..=10.0).contains(&rates[0]), "{rates:?}");
    }
}
