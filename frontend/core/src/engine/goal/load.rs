//! The learner changes the load and the number of keys. Each change runs another round of work.

use protocol::trace::TraceKind;

use super::{Board, Choice, Control, Lab};

const SHOPS: [&str; 6] = ["A", "B", "C", "D", "E", "F"];
const SHARDS: [&str; 3] = ["shard-a", "shard-b", "shard-c"];
/// The sales in one shop's report, at 100 ms each.
const N_SALES: usize = 5;

pub(super) struct Load {
    n_shops: usize,
    n_keys: usize,
    /// What each shard has counted in this game.
    counts: [usize; SHARDS.len()],
    /// How many reports each shard has finished in the latest round, according to the log.
    n_served: [usize; SHARDS.len()],
}

impl Load {
    pub(super) fn new() -> Self {
        Self { n_shops: 2, n_keys: 2, counts: [0; SHARDS.len()], n_served: [0; SHARDS.len()] }
    }

    pub(super) fn board(&self) -> Board {
        let Self { n_shops, n_keys, .. } = *self;
        // The work decides, because a measured time would fail a learner on a slow connection.
        let n_busiest = self.n_served.iter().max().unwrap_or(&0) * N_SALES;
        if self.n_served.iter().sum::<usize>() == SHOPS.len() && n_busiest <= 2 * N_SALES {
            return Board::won();
        }
        let control = |label, n_shops, n_keys| {
            let is_valid =
                (1..=SHOPS.len()).contains(&n_shops) && (1..=SHARDS.len()).contains(&n_keys);
            Control::new(label, Choice::Load { n_shops, n_keys }).enabled_if(is_valid)
        };
        let controls = vec![
            control("More shops", n_shops + 2, n_keys),
            control("Fewer shops", n_shops - 2, n_keys),
            control("More counters", n_shops, n_keys + 1),
            control("Fewer counters", n_shops, n_keys - 1),
        ];
        let caption = match n_keys {
            _ if n_busiest == 0 => {
                format!("Your move. So far, {n_shops} shops use {n_keys} counters.")
            }
            1 => format!("{n_shops} shops share one counter, which gets all {n_busiest} sales."),
            _ if n_keys > n_shops => {
                format!("{n_shops} shops leave one of {n_keys} counters idle.")
            }
            _ => format!(
                "{n_shops} shops use {n_keys} counters. The busiest gets {n_busiest} sales."
            ),
        };
        Board::open(caption, controls)
    }

    pub(super) async fn play(&mut self, choice: &Choice, lab: &mut impl Lab) -> Result<(), String> {
        let Choice::Load { n_shops, n_keys } = *choice else { return Ok(()) };
        (self.n_shops, self.n_keys) = (n_shops, n_keys);
        let mut lines = vec![format!("note \"{n_shops} shops report\"")];
        for (shop, key) in SHOPS[..n_shops].iter().zip((0..n_keys).cycle()) {
            let shard = SHARDS[key];
            let id = self.counts.iter().sum::<usize>();
            lines.push(format!(
                "start {shop} work {shard} key=rush-{key} n={N_SALES} each_ms=100 op_id=rush-{id}"
            ));
            self.counts[key] += N_SALES;
        }
        lines.extend(SHOPS[..n_shops].iter().map(|shop| format!("finish {shop}")));
        let wait =
            |key: usize| format!("wait until {}.rush-{key}={}", SHARDS[key], self.counts[key]);
        lines.extend((0..n_keys.min(n_shops)).map(wait));
        let start = lab.log().await?.len();
        lab.run(&lines.join("\n")).await?;
        let mut round = lab.log().await?.split_off(start);
        round.retain(|event| matches!(event.kind, TraceKind::WorkDone { .. }));
        self.n_served =
            SHARDS.map(|shard| round.iter().filter(|it| it.node.name() == shard).count());
        Ok(())
    }
}
