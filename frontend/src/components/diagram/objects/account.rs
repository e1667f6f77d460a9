//! An account's card: its balance, and the funds that undecided transactions hold.

use leptos::prelude::*;
use protocol::ids::{Name, NodeId, ObjectKind};
use protocol::transaction::account::{Account, AccountRecord, HoldState};
use protocol::transaction::coordinator::TxnCoordinator;

use super::card::{Area, CardContent, Line, draw_card};
use crate::components::diagram::context::Context;
use crate::layout::frame::Frame;
use crate::layout::measure;
use crate::playback::{Object, Snapshot};
use crate::wording::dollars;

/// Draws the account and redraws it when it changes.
pub(crate) fn draw(node: NodeId, context: Context, frame: Memo<Option<Frame>>) -> AnyView {
    let (snapshot, account) = (context.snapshot, node.clone());
    let notes = Memo::new(move |_| {
        let snapshot = snapshot.read();
        (known_epoch(&snapshot, &account), earlier_transfer(&snapshot, &account))
    });
    let scale = Memo::new(move |_| snapshot.with(bar_scale));
    draw_card(node, context, frame, move |account, area| {
        content(account, notes.get(), scale.get(), area)
    })
}

/// The coordinator epoch that the account has seen for its latest transfer. `None` while the
/// transfer has had only one epoch, and once it has ended there without damage.
fn known_epoch(snapshot: &Snapshot, account: &NodeId) -> Option<u64> {
    let record = snapshot.object(account)?.record_of::<Account>()?;
    let (txn, hold) = record.holds.iter().max_by_key(|(_, hold)| hold.since_ms)?;
    let coordinator = snapshot.object(&NodeId::Object(ObjectKind::Transaction, txn.clone()));
    let coordinator_record = coordinator.and_then(|object| object.record_of::<TxnCoordinator>());
    let latest_epoch = coordinator_record.map_or(0, |record| record.fence).max(hold.fence);
    let matters =
        hold.state == HoldState::Prepared || snapshot.emphasis.consequence(account).is_some();
    (latest_epoch > 1 && matters && !snapshot.emphasis.hides_epochs).then_some(hold.fence)
}

/// The transfer that the account is in doubt about, if the diagram has moved on to another scenario.
fn earlier_transfer(snapshot: &Snapshot, account: &NodeId) -> Option<Name> {
    let mut in_doubt = snapshot.object(account)?.record_of::<Account>()?.in_doubt();
    let (name, _) = in_doubt.next().filter(|_| in_doubt.next().is_none())?;
    snapshot.is_earlier_transaction(name).then(|| name.clone())
}

/// The font size of the balance.
const BALANCE_SIZE: f64 = 19.0;

fn content(
    account: &Object,
    (epoch, earlier): (Option<u64>, Option<Name>),
    scale: i64,
    area: Area,
) -> CardContent {
    let record = account.record_of::<Account>();
    let Some((record, balance)) = record.and_then(|record| Some((record, record.balance?))) else {
        let lines = vec![Line::new("not opened yet", "")];
        return CardContent::new("account", area.draw_lines(area.title_y + 15.0, lines));
    };
    let is_in_doubt = earlier.is_none() && record.in_doubt().next().is_some();
    let [free, held, incoming] =
        shares(amounts(account, record), scale).map(|share| share * area.width);
    let (left, y, text) = (area.left, area.title_y + 7.0, dollars(balance));
    let title_inset = measure::mono(&text, BALANCE_SIZE) + 4.0;
    let body = view! {
        <text class="mono balance" class:overdrawn=balance < 0 x=-left y=area.title_y text-anchor="end">{text}</text>
        <rect class="purse" x=left y=y width=area.width height="9" rx="3" />
        <rect class="available" x=left y=y width=free height="9" rx="3" />
        <rect class="reserved" x=left + free y=y width=held height="9" rx="2" />
        <rect class="expected" x=left + free + held y=y width=incoming height="9" rx="2" />
        {area.draw_lines(y + 27.0, details(account, record, epoch, earlier))}
    };
    CardContent {
        class: if is_in_doubt { "account doubtful" } else { "account" },
        status: is_in_doubt.then_some(("in doubt", "status doubt")),
        title_inset,
        body: body.into_any(),
    }
}

/// The lines below the bar, most important first.
fn details(
    account: &Object,
    record: &AccountRecord,
    epoch: Option<u64>,
    earlier: Option<Name>,
) -> Vec<Line> {
    // The amounts of an earlier transfer would seem to belong to the one that is drawn.
    let (debits, credits) =
        if earlier.is_some() { (0, 0) } else { (record.reserved(), incoming(record)) };
    let reserves = account.is_on("reserve_holds");
    let verb = if reserves { "reserved" } else { "promised" };
    let fence = record.marks.values().max().filter(|_| account.is_on("fence_leases"));
    let lines = [
        earlier.map(|name| Line::new(format!("still in doubt: {name}"), "doubt")),
        (debits > 0).then(|| Line::new(format!("{} {verb}", dollars(debits)), "doubt")),
        (credits > 0).then(|| Line::new(format!("+{} pending", dollars(credits)), "doubt")),
        account.host.is_partitioned().then(|| Line::new("partitioned", "fault")),
        (!account.unsent.is_empty()).then(|| Line::new("reply not sent", "fault")),
        fence.map(|mark| Line::new(format!("fence: token ≥ {mark}"), "")),
        epoch.map(|epoch| Line::new(format!("stored epoch {epoch}"), "")),
        (debits > 0 && reserves).then(|| Line::new(dollars(record.available()) + " available", "")),
    ];
    lines.into_iter().flatten().collect()
}

/// The sum of the prepared credits.
fn incoming(record: &AccountRecord) -> i64 {
    record.in_doubt().map(|(_, hold)| hold.delta.max(0)).sum()
}

/// The available, reserved and incoming funds. Without reservations, all funds are available.
fn amounts(account: &Object, record: &AccountRecord) -> [i64; 3] {
    if !account.is_on("reserve_holds") {
        return [record.balance.unwrap_or(0), 0, 0];
    }
    [record.available(), record.reserved(), incoming(record)]
}

/// The amount that fills a bar: the opening balances of up to three average accounts. Transfers do
/// not change it, unless an account outgrows it. All accounts share it.
fn bar_scale(snapshot: &Snapshot) -> i64 {
    let Some(money) = snapshot.money() else { return 0 };
    let n_accounts = money.accounts.len() as i64;
    let balances = money.accounts.iter().map(|(_, balance)| *balance);
    balances.fold(money.opening_total * n_accounts.min(3) / n_accounts, i64::max)
}

/// Each amount as a fraction of the bar's width. Incoming funds that overflow the bar are cut off.
fn shares(amounts: [i64; 3], scale: i64) -> [f64; 3] {
    let mut left = scale.max(0);
    amounts.map(|amount| {
        let shown = amount.clamp(0, left);
        left -= shown;
        shown as f64 / scale.max(1) as f64
    })
}

#[cfg(test)]
mod tests {
    use protocol::trace::{TraceEvent, TraceKind};

    use super::*;
    use crate::test_logs::{all_lessons, lesson};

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
        assert_eq!(epochs("fence"), [None, Some(1), Some(2), None]);
        assert_eq!(epochs("repaired"), [None, Some(1), None]);
    }

    #[test]
    fn bars_keep_one_scale_once_the_accounts_are_open() {
        for (name, log) in all_lessons().iter().filter(|(name, _)| !name.contains("tests/scripts"))
        {
            let is_opening =
                |event: &TraceEvent| matches!(event.kind, TraceKind::AccountOpened { .. });
            let Some(opened) = log.events().rposition(is_opening) else { continue };
            let scales = (opened + 1..=log.len()).map(|cursor| bar_scale(&log.snapshot_at(cursor)));
            let mut scales: Vec<_> = scales.collect();
            scales.dedup();
            assert_eq!(scales.len(), 1, "{name}: {scales:?}");
        }
    }

    #[test]
    fn bar_segments_are_shares_of_the_scale() {
        assert_eq!(shares([70, 30, 0], 100), [0.7, 0.3, 0.0]);
        assert_eq!(shares([60, 0, 20], 80), [0.75, 0.0, 0.25]);
        assert_eq!(shares([60, 0, 90], 80), [0.75, 0.0, 0.25]);
        assert_eq!(shares([0, 0, 0], 0), [0.0; 3]);
        assert_eq!(shares([-20, 80, 0], 80), [0.0, 1.0, 0.0]);
    }
}
