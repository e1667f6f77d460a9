//! Closed-loop load: each client waits for a response before it sends the next request.

use std::thread;
use std::time::{Duration, Instant};

use anyhow::{Context as _, Result, anyhow, bail};

/// One benchmark case.
pub(crate) struct Target {
    pub(crate) name: &'static str,
    pub(crate) group: &'static str,
    /// Whether the targets that follow, up to the next baseline, are compared with this one.
    pub(crate) is_baseline: bool,
    /// Called before each turn, because a turn can exhaust a lab's limits.
    pub(crate) clients: ClientFactory,
    /// Text that every response must contain, so that fast errors do not count.
    pub(crate) expected: &'static str,
    /// Whether to restart the servers after each turn. A turn of transfers leaves hundreds of
    /// objects, whose alarms and eviction would slow down the next target.
    pub(crate) needs_restart: bool,
}

/// Creates the clients for a turn. This setup is not timed.
pub(crate) type ClientFactory = Box<dyn Fn() -> Result<Vec<Client>>>;

/// One client's workload.
#[derive(Clone)]
pub(crate) struct Client {
    /// Requested in order.
    pub(crate) urls: Vec<String>,
    /// Whether to cycle through `urls` instead of stopping after the last.
    pub(crate) repeats: bool,
    /// `{n}` is replaced with a global request counter.
    pub(crate) body: String,
}

impl Client {
    /// A client that repeats one request.
    pub(crate) fn new(url: String, body: &str) -> Self {
        Self { urls: vec![url], repeats: true, body: body.to_owned() }
    }
}

/// The same clients in every turn.
pub(crate) fn fixed(clients: Vec<Client>) -> ClientFactory {
    Box::new(move || Ok(clients.clone()))
}

/// The results of one turn.
pub(crate) struct Measurement {
    pub(crate) per_second: f64,
    pub(crate) p50_ms: f64,
    pub(crate) p99_ms: f64,
}

/// Increases across turns, so that fencing tokens stay monotonic.
fn next_number() -> u64 {
    use std::sync::atomic::{AtomicU64, Ordering};
    static NEXT: AtomicU64 = AtomicU64::new(1);
    NEXT.fetch_add(1, Ordering::Relaxed)
}

/// Applies load to a target for `duration`.
pub(crate) fn drive(target: &Target, duration: Duration) -> Result<Measurement> {
    let clients = (target.clients)()?;
    let started_at = Instant::now();
    let turns = thread::scope(|scope| {
        let clients: Vec<_> = clients
            .iter()
            .map(|client| {
                scope.spawn(|| run_client(client, target.expected, started_at + duration))
            })
            .collect();
        let mut turns = Vec::new();
        for client in clients {
            turns.push(client.join().map_err(|_| anyhow!("a client of the bench panicked"))??);
        }
        anyhow::Ok(turns)
    })?;
    summarize(turns)
}

/// One client's samples.
struct ClientSamples {
    latencies_ms: Vec<f64>,
    elapsed: Duration,
}

fn run_client(client: &Client, expected: &str, until: Instant) -> Result<ClientSamples> {
    let agent: ureq::Agent =
        ureq::Agent::config_builder().timeout_global(Some(Duration::from_secs(30))).build().into();
    let mut latencies_ms = Vec::new();
    let started_at = Instant::now();
    let n_cycles = if client.repeats { usize::MAX } else { 1 };
    let urls = std::iter::repeat_n(&client.urls, n_cycles).flatten();
    for url in urls.take_while(|_| Instant::now() < until) {
        let body = client.body.replace("{n}", &next_number().to_string());
        let sent_at = Instant::now();
        let mut response = agent
            .post(url)
            .header("content-type", "application/json")
            .send(&body)
            .with_context(|| format!("POST {url} {body}"))?;
        let text = response.body_mut().read_to_string()?;
        latencies_ms.push(sent_at.elapsed().as_secs_f64() * 1000.0);
        if !text.contains(expected) {
            bail!("POST {url} {body} answered {text}, without {expected}");
        }
    }
    Ok(ClientSamples { latencies_ms, elapsed: started_at.elapsed() })
}

/// Sums per-client throughput, because clients may finish at different times.
fn summarize(turns: Vec<ClientSamples>) -> Result<Measurement> {
    let per_second =
        turns.iter().map(|turn| turn.latencies_ms.len() as f64 / turn.elapsed.as_secs_f64()).sum();
    let mut latencies_ms: Vec<f64> = turns.into_iter().flat_map(|turn| turn.latencies_ms).collect();
    if latencies_ms.is_empty() {
        bail!("no request was answered in time");
    }
    latencies_ms.sort_by(f64::total_cmp);
    let at = |rank: f64| latencies_ms[((latencies_ms.len() - 1) as f64 * rank) as usize];
    Ok(Measurement { per_second, p50_ms: at(0.50), p99_ms: at(0.99) })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn percentiles_cover_the_latencies_of_all_clients() {
        let turn = |latencies_ms| ClientSamples { latencies_ms, elapsed: Duration::from_secs(2) };
        let (low, high) = ((1..=50).map(f64::from).collect(), (51..=100).map(f64::from).collect());
        let measured = summarize(vec![turn(high), turn(low)]).expect("not empty");
        assert_eq!((measured.per_second, measured.p50_ms, measured.p99_ms), (50.0, 50.0, 99.0));
    }
}
