//! Shows conservation of money: each balance, their sum, and the expected total.

use leptos::prelude::*;
use lessons::focus::Focus;
use protocol::invariant::Invariant;

use crate::playback::{Money, Snapshot};
use crate::wording::{dollars, lost_or_created, signed_dollars};

/// A summary line below the diagram. Renders nothing if the lab has no accounts. A lesson that is
/// about other invariants shows the line only once money is lost or created.
#[component]
pub fn MoneyLine(
    /// The state at the cursor.
    #[prop(into)]
    snapshot: Signal<Snapshot>,
) -> impl IntoView {
    let money = Memo::new(move |_| snapshot.with(Snapshot::money));
    let featured = use_context::<Focus>().map(|focus| focus.invariants).unwrap_or_default();
    let is_featured = featured.is_empty()
        || featured.iter().any(|keyword| keyword == Invariant::MoneyConserved.keyword());
    move || Some(draw(&money.get().filter(|money| is_featured || money.surplus() != 0)?))
}

fn draw(money: &Money) -> impl IntoView + use<> {
    let sum = money.accounts.iter().map(|(name, balance)| format!("{name} {}", dollars(*balance)));
    let sum = sum.collect::<Vec<_>>().join(" + ");
    let (state, verdict) = verdict(money);
    view! {
        <p class="money" data-state=state data-testid="money">
            <span class="mono">{format!("{sum} = {}", dollars(money.total()))}</span>
            <span class="money-verdict">{verdict}</span>
        </p>
    }
}

/// Returns the line's `data-state` value and its status text. An unchanged total gets no praise,
/// because a double payment conserves money too.
fn verdict(money: &Money) -> (&'static str, String) {
    let opened_with = dollars(money.opening_total);
    let pending = format!("{} is pending at a participant in doubt", signed_dollars(money.pending));
    let surplus = money.surplus();
    if surplus == 0 {
        return match money.pending {
            0 => ("kept", String::new()),
            _ => ("under-way", format!("… {pending}")),
        };
    }
    let verb = lost_or_created(surplus);
    let source = match money.unbalanced.as_slice() {
        [] => String::new(),
        names => format!(" in {}", names.join(" and ")),
    };
    let amount = dollars(surplus.abs());
    if money.total() == money.opening_total {
        return (
            "broken",
            format!("✕ {amount} will be {verb} when the participant in doubt commits"),
        );
    }
    let (state, text) = match money.is_earlier {
        true => ("earlier", format!("{amount} was {verb} earlier,{source}")),
        false => ("broken", format!("✕ {amount} {verb}{source}: the total was {opened_with}")),
    };
    (state, if money.pending == 0 { text } else { format!("{text}; {pending}") })
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::test_logs::lesson;

    fn verdict_after(slug: &str, variant: &str, next_step: &str) -> (&'static str, String) {
        let log = lesson(slug, variant);
        let end = log.step(next_step).map_or(log.len(), |span| span.start);
        verdict(&log.snapshot_at(end).money().unwrap())
    }

    #[test]
    fn money_in_doubt_is_pending_even_if_the_log_is_lost() {
        let (state, text) = verdict_after("the-coordinator-dies", "decided", "by-hand");
        assert_eq!((state, &*text), ("under-way", "… +$10 is pending at a participant in doubt"));
        assert_eq!(verdict_after("the-coordinator-dies", "decided", "").0, "kept");
    }

    #[test]
    fn a_loss_that_is_certain_but_not_applied_is_in_the_future() {
        let (_, text) = verdict_after("overdraft-by-two-honest-votes", "published", "ack");
        assert_eq!(text, "✕ $50 will be lost when the participant in doubt commits");
    }

    #[test]
    fn a_loss_names_its_transaction_and_leaves_out_pending_money() {
        let (_, text) = verdict_after("concurrent-requests", "published", "callers");
        assert!(
            text.starts_with("✕ $50 lost in tx-1: the total was $200; +$20 is pending"),
            "{text}"
        );
        let (_, text) = verdict_after("the-fence-of-a-coordinator", "published", "");
        assert_eq!(text, "✕ $50 created in tx-1: the total was $200");
    }
}
