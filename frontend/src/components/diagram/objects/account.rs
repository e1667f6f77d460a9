//! An account's card: its balance, its reserved funds, and the transactions that block it.

use leptos::prelude::*;
use protocol::ids::{NodeId, ObjectKind};
use protocol::transaction::account::{Account, AccountRecord};
use protocol::transaction::coordinator::TxnCoordinator;

use super::card::{CardContent, PAD, draw_card};
use crate::components::diagram::context::Context;
use crate::layout::frame::Frame;
use crate::layout::measure;
use crate::playback::{Object, Snapshot};
use crate::wording::dollars;

/// Draws the account and redraws it when it changes.
pub(crate) fn draw(node: NodeId, context: Context, frame: Memo<Option<Frame>>) -> AnyView {
    let (snapshot, account) = (context.snapshot, node.clone());
    let epoch = Memo::new(move |_| snapshot.with(|snapshot| known_epoch(snapshot, &account)));
    let scale = Memo::new(move |_| snapshot.with(bar_scale));
    draw_card(node, context, frame, move |account, frame| {
        content(account, epoch.get(), scale.get(), frame)
    })
}

/// The coordinator epoch that the account has seen for its latest transfer. `None` while the
/// transfer has had only one epoch.
fn known_epoch(snapshot: &Snapshot, account: &NodeId) -> Option<u64> {
    let record = snapshot.object(account)?.record_of::<Account>()?;
    let (txn, hold) = record.holds.iter().max_by_key(|(_, hold)| hold.since_ms)?;
    let coordinator = snapshot.object(&NodeId::Object(ObjectKind::Transaction, txn.clone()));
    let coordinator_record = coordinator.and_then(|object| object.record_of::<TxnCoordinator>());
    let latest_epoch = coordinator_record.map_or(0, |record| record.fence).max(hold.fence);
    (latest_epoch > 1).then_some(hold.fence)
}

fn content(account: &Object, epoch: Option<u64>, scale: i64, frame: Frame) -> CardContent {
    let record = account.record_of::<Account>();
    let is_in_doubt = record.is_some_and(|record| record.in_doubt().next().is_some());
    let badge = match (account.host.is_down(), is_in_doubt) {
        (true, _) => Some(("down", "badge lost")),
        (false, true) => Some(("in doubt", "badge doubt")),
        (false, false) => None,
    };
    let body = match record.filter(|record| record.balance.is_some()) {
        Some(record) => draw_money(account, record, epoch, scale, frame).into_any(),
        None => {
            let (x, y) = (-frame.width / 2.0 + PAD, -frame.height / 2.0 + 50.0);
            view! { <text class="mono foot" x=x y=y>"not opened yet"</text> }.into_any()
        }
    };
    CardContent { class: if is_in_doubt { "account doubtful" } else { "account" }, badge, body }
}

/// Draws the available, reserved and incoming funds as a bar. Without `reserve_holds`, the bar is
/// the whole balance. Below it are the amounts and the transactions that block the account.
fn draw_money(
    account: &Object,
    record: &AccountRecord,
    epoch: Option<u64>,
    scale: i64,
    frame: Frame,
) -> impl IntoView + use<> {
    let (left, top) = (-frame.width / 2.0 + PAD, -frame.height / 2.0);
    let width = frame.width - 2.0 * PAD;
    let reserves = account.is_on("reserve_holds");
    let amounts @ [available, reserved, expected] = amounts(account, record);
    let [free, held, incoming] = shares(amounts, scale).map(|share| share * width);
    let pending = match (reserved, expected) {
        (0, 0) => String::new(),
        (0, _) => format!("+${expected} pending"),
        (_, 0) => format!("${reserved} reserved"),
        _ => format!("-${reserved} · +${expected}"),
    };
    let balance_text = if reserves {
        format!("{} available", dollars(available))
    } else {
        format!("balance {}", dollars(available))
    };
    let is_tight = measure::mono(&balance_text, AMOUNT_FONT_SIZE)
        + measure::mono(&pending, AMOUNT_FONT_SIZE)
        + 8.0
        > width;
    let balance_text =
        if is_tight && !pending.is_empty() { dollars(available) } else { balance_text };
    let y = top + 36.0;
    let epoch = epoch.map_or(String::new(), |epoch| format!("epoch {epoch}"));
    let foot_width = width - if epoch.is_empty() { 0.0 } else { measure::sans(&epoch, 11.0) + 8.0 };
    let footer = match account.unsent.first() {
        Some(_) => "reply not sent".to_owned(),
        None => blocked_label(record, account.host.is_partitioned(), foot_width),
    };
    view! {
        <rect class="purse" x=left y=y width=width height="13" rx="3.5" />
        <rect class="available" x=left y=y width=free height="13" rx="3.5" />
        <rect class="reserved" x=left + free y=y width=held height="13" rx="2" />
        <rect class="expected" x=left + free + held y=y width=incoming height="13" rx="2" />
        <text class="mono money-free" class:overdrawn=available < 0 x=left y=y + 28.0>{balance_text}</text>
        <text class="mono doubt" x=left + width y=y + 28.0 text-anchor="end">{pending}</text>
        <text class="foot" x=left y=y + 44.0>{footer}</text>
        <text class="foot" x=left + width y=y + 44.0 text-anchor="end">{epoch}</text>
    }
}

/// The font size of the amounts below the bar.
const AMOUNT_FONT_SIZE: f64 = 11.5;

/// The available, reserved and incoming funds. Without reservations, all funds are available.
fn amounts(account: &Object, record: &AccountRecord) -> [i64; 3] {
    if !account.is_on("reserve_holds") {
        return [record.balance.unwrap_or(0), 0, 0];
    }
    let incoming = record.in_doubt().map(|(_, hold)| hold.delta.max(0)).sum();
    [record.available(), record.reserved(), incoming]
}

/// The amount that fills a bar. All accounts share it, so their bars are comparable.
fn bar_scale(snapshot: &Snapshot) -> i64 {
    let totals = snapshot.objects.iter().filter_map(|object| {
        let amounts = amounts(object, object.record_of::<Account>()?);
        Some(amounts.into_iter().map(|amount| amount.max(0)).sum())
    });
    totals.max().unwrap_or(0)
}

/// Each amount as a fraction of the bar's width.
fn shares(amounts: [i64; 3], scale: i64) -> [f64; 3] {
    amounts.map(|amount| amount.max(0) as f64 / scale.max(1) as f64)
}

/// `blocked on rent · asked twice`, or the longest shorter label that fits.
fn blocked_label(record: &AccountRecord, is_partitioned: bool, max_width: f64) -> String {
    let names: Vec<_> = record.in_doubt().map(|(txn, _)| txn.as_str()).collect();
    if names.is_empty() {
        return if is_partitioned { "partitioned".to_owned() } else { String::new() };
    }
    let prefix = if is_partitioned { "partitioned · " } else { "" };
    let short = format!("{prefix}blocked on {}", names.join(", "));
    let n_inquiries = record.in_doubt().map(|(_, hold)| hold.n_inquiries).max().unwrap_or(0);
    let inquiries = match n_inquiries {
        0 => String::new(),
        1 => " · asked once".to_owned(),
        2 => " · asked twice".to_owned(),
        n => format!(" · asked {n} times"),
    };
    let full = format!("{short}{inquiries}");
    let fitting = [full, short].into_iter().find(|text| measure::sans(text, 11.0) <= max_width);
    fitting.unwrap_or_else(|| if is_partitioned { "partitioned" } else { "blocked" }.to_owned())
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::test_logs::lesson;

    #[test]
    fn account_shows_the_epoch_it_has_seen() {
        let epochs = |variant| {
            let log = lesson("the-fence-of-a-coordinator", variant);
            let alice = NodeId::try_from("account/alice".to_owned()).unwrap();
            let all = (0..=log.len()).map(|cursor| known_epoch(&log.snapshot_at(cursor), &alice));
            let mut epochs: Vec<_> = all.collect();
            epochs.dedup();
            epochs
        };
        assert_eq!(epochs("published"), [None, Some(1)]);
        assert_eq!(epochs("fence"), [None, Some(1), Some(2)]);
        assert_eq!(epochs("repaired"), [None, Some(1)]);
    }

    #[test]
    fn bars_share_the_scale_of_the_largest_account() {
        let log = lesson("the-coordinator-dies", "decided");
        let scale = bar_scale(&log.snapshot_at(log.len()));
        assert_eq!(shares([140, 0, 0], scale), [1.0, 0.0, 0.0]);
        assert_eq!(shares([60, 0, 0], scale), [60.0 / 140.0, 0.0, 0.0]);
        assert_eq!(shares([70, 30, 0], 100), [0.7, 0.3, 0.0]);
        assert_eq!(shares([60, 0, 20], 80), [0.75, 0.0, 0.25]);
        assert_eq!(shares([0, 0, 0], 0), [0.0; 3]);
        assert_eq!(shares([-20, 80, 0], 80), [0.0, 1.0, 0.0]);
    }
}
