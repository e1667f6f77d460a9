//! Conservation of money, always in sight: all balances, their sum, and what it should be.

use leptos::prelude::*;

use crate::playback::{Money, Snapshot};
use crate::wording::{dollars, signed_dollars};

/// One line below the stage of a lab with accounts; nothing in other labs.
#[component]
pub fn MoneyLine(
    /// How things stand at the cursor.
    #[prop(into)]
    snapshot: Signal<Snapshot>,
    /// Some of it is gone for good, whoever is still in doubt about something else.
    #[prop(into)]
    is_lost: Signal<bool>,
) -> impl IntoView {
    let money = Memo::new(move |_| snapshot.with(Snapshot::money));
    move || {
        let is_lost = is_lost.get();
        money
            .get()
            .map(|money| draw(&Money { is_in_doubt: money.is_in_doubt && !is_lost, ..money }))
    }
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

fn verdict(money: &Money) -> (&'static str, String) {
    let opened_with = dollars(money.opened_with);
    match (money.surplus(), money.under_way) {
        (0, 0) => ("kept", format!("✓ Total unchanged: {opened_with}")),
        (0, on_its_way) => (
            "under-way",
            format!(
                "… {} committed but not yet applied; total will be {opened_with}",
                signed_dollars(on_its_way)
            ),
        ),
        (_, under_way) if money.is_in_doubt => {
            let then = match under_way {
                0 => String::new(),
                _ => " after pending commits".to_owned(),
            };
            let total = money.total() + under_way;
            let words = format!(
                "… {}{then}, expected {opened_with}; a participant is still in doubt",
                dollars(total)
            );
            ("under-way", words)
        }
        (surplus, _) if surplus < 0 => {
            ("broken", format!("✕ ${} lost: the total was {opened_with}", -surplus))
        }
        (surplus, _) => ("broken", format!("✕ ${surplus} created: the total was {opened_with}")),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn money(balances: [i64; 2], under_way: i64) -> Money {
        let [alice, bob] = balances;
        let accounts = vec![("alice".to_owned(), alice), ("bob".to_owned(), bob)];
        Money { accounts, opened_with: 200, under_way, is_in_doubt: false }
    }

    #[test]
    fn the_line_tells_kept_from_under_way_from_broken() {
        assert_eq!(verdict(&money([100, 100], 0)).0, "kept");
        assert_eq!(verdict(&money([70, 100], 30)).0, "under-way");
        assert_eq!(verdict(&money([70, 100], 0)).1, "✕ $30 lost: the total was $200");
        assert_eq!(verdict(&money([100, 130], 0)).1, "✕ $30 created: the total was $200");
    }
}
