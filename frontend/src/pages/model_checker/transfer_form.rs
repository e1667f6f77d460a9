//! What is searched: the form, and the same in the address of the page.

use leptos::prelude::*;
use protocol::ids::ObjectKind;
use protocol::rules::{RuleValue, Rules as _};
use protocol::transaction::TwoPhaseRules;
use search::{Also, Bounds, Transfer};

use super::fields::limit_fields;
use super::query::{self, Limit};
use crate::components::case_link::CaseLink;
use crate::kinds;

/// Every rule that a search can need, in the order of the source.
const RULES: [&str; 12] = [
    "write_once_decision",
    "alarm_with_preparing",
    "alarm_records_abort_first",
    "abort_tombstone",
    "typed_acks",
    "raise_fence",
    "atomic_phase_and_alarm",
    "reserve_holds",
    "compare_legs",
    "reject_duplicate_legs",
    "ask_coordinator",
    "notice_lost_log",
];

/// What else is asked: in the address, in words, and what it is.
const ASKED: [(&str, &str, Also); 4] = [
    ("nothing", "none", Also::Nothing),
    ("other-legs", "same transaction ID, double the amount", Also::OtherLegs),
    ("second", "a second transfer of the same funds", Also::SecondTransfer),
    ("twice-named", "the transfer lists an account twice", Also::TwiceNamed),
];

const FAULTS: [Limit<Bounds>; 8] = [
    ("callers", "Clients that run the transfer", 3, |bounds| &mut bounds.runs),
    ("crashes", "Coordinator crashes", 2, |bounds| &mut bounds.crashes),
    ("alarms", "Coordinator alarms", 3, |bounds| &mut bounds.rings),
    ("failures", "Failed calls", 2, |bounds| &mut bounds.failures),
    ("losses", "Lost messages", 2, |bounds| &mut bounds.losses),
    ("duplicates", "Duplicated messages", 2, |bounds| &mut bounds.duplicates),
    ("inquiries", "In-doubt status requests", 2, |bounds| &mut bounds.inquiries),
    ("disks", "Storage losses", 1, |bounds| &mut bounds.disks),
];

/// Two callers, one crash, one alarm and one failed call over two accounts.
pub(super) fn usual() -> Transfer {
    let bounds = Bounds { runs: 2, crashes: 1, rings: 1, failures: 1, ..Bounds::default() };
    Transfer {
        rules: TwoPhaseRules::repaired(),
        n_accounts: 2,
        says_no: false,
        also: Also::Nothing,
        bounds,
    }
}

/// The paper's code. It awaits nothing outside between a decision and its alarm, so that the runtime
/// stores both in one commit.
fn published() -> TwoPhaseRules {
    TwoPhaseRules { atomic_phase_and_alarm: true, ..TwoPhaseRules::published() }
}

/// The plan of the address; what it does not say, or says wrongly, is as usual.
pub(super) fn from_address() -> Transfer {
    let mut plan = usual();
    let Some(query) = query::read(None) else { return plan };
    if query.get("rules").as_deref() == Some("published") {
        plan.rules = TwoPhaseRules::published();
    }
    query::read_switches(&query, |rule, on| {
        // An unknown rule is refused, and leaves the others as they are.
        let _ = plan.rules.set(rule, &RuleValue::Switch(on));
    });
    query::read_limits(&query, &FAULTS, &mut plan.bounds);
    if query.get("accounts").as_deref() == Some("3") {
        plan.n_accounts = 3;
    }
    plan.says_no = query.get("no").is_some();
    let asked = query.get("also").unwrap_or_default();
    if let Some((_, _, also)) = ASKED.iter().find(|(word, _, _)| *word == asked) {
        plan.also = *also;
    }
    plan
}

/// The plan as an address has it.
pub(super) fn to_address(plan: &Transfer, query: &web_sys::UrlSearchParams) {
    let usual = usual();
    if plan.rules == TwoPhaseRules::published() {
        query.set("rules", "published");
    } else if plan.rules == published() {
        query.set("rules", "published");
        query.set("on", "atomic_phase_and_alarm");
    } else {
        let off: Vec<_> = RULES.into_iter().filter(|rule| !is_on(plan, rule)).collect();
        if !off.is_empty() {
            query.set("off", &off.join(","));
        }
    }
    query::write_limits(query, &FAULTS, (plan.bounds, usual.bounds));
    if plan.n_accounts != usual.n_accounts {
        query.set("accounts", &plan.n_accounts.to_string());
    }
    if plan.says_no {
        query.set("no", "1");
    }
    if let Some((word, _, _)) =
        ASKED.iter().find(|(_, _, also)| *also == plan.also && *also != Also::Nothing)
    {
        query.set("also", word);
    }
}

/// What has to be asked for a rule to matter, when one honest transfer is not enough.
fn about(rule: &str) -> Option<Also> {
    match rule {
        "reserve_holds" => Some(Also::SecondTransfer),
        "compare_legs" => Some(Also::OtherLegs),
        "reject_duplicate_legs" => Some(Also::TwiceNamed),
        _ => None,
    }
}

/// Rules that no schedule needs as long as all others are on: a second line of defence.
const BELTS: [&str; 4] = ["typed_acks", "raise_fence", "atomic_phase_and_alarm", "ask_coordinator"];

/// The rules that are off, if none but such rules are.
pub(super) fn belts_off(plan: &Transfer) -> Option<String> {
    let off: Vec<_> = RULES.into_iter().filter(|rule| !is_on(plan, rule)).collect();
    let are_belts = !off.is_empty() && off.iter().all(|rule| BELTS.contains(rule));
    are_belts.then(|| off.join(", "))
}

fn asked_word(also: Also) -> &'static str {
    ASKED.iter().find(|(_, _, known)| *known == also).map_or("nothing", |(word, _, _)| word)
}

fn is_on(plan: &Transfer, rule: &str) -> bool {
    let entries = plan.rules.entries();
    entries.iter().any(|(name, value)| *name == rule && *value == RuleValue::Switch(true))
}

/// The form.
#[component]
pub(super) fn PlanFields(plan: RwSignal<Transfer>) -> impl IntoView {
    let preset = move |rules: fn() -> TwoPhaseRules, label: &'static str| {
        view! {
            <button
                type="button"
                aria-pressed=move || (plan.get().rules == rules()).to_string()
                on:click=move |_| plan.update(|plan| plan.rules = rules())
            >
                {label}
            </button>
        }
    };
    view! {
        <fieldset class="break-rules">
            <legend>"Rules"</legend>
            <div class="segments" role="group" aria-label="Presets">
                {preset(TwoPhaseRules::repaired, "Fixed")}
                {preset(published, "Paper's version")}
            </div>
            {RULES.map(|rule| rule_field(plan, rule)).into_iter().collect_view()}
            <p class="soft small">
                "Three rules guard against double spending and invalid requests. Disabling one of \
                 them also selects the special case below that exercises it."
            </p>
        </fieldset>
        <fieldset class="break-faults">
            <legend>"Bounds (maximum per schedule)"</legend>
            {limit_fields(&FAULTS, plan, |plan| &mut plan.bounds)}
            <p class="soft small">
                "Messages can always be reordered."
            </p>
            <label class="break-number">
                <span>"Special case"</span>
                <select
                    class="wide"
                    name="also"
                    prop:value=move || asked_word(plan.get().also)
                    on:change=move |event| {
                        let word = event_target_value(&event);
                        let found = ASKED.iter().find(|(known, _, _)| *known == word);
                        let also = found.map_or(Also::Nothing, |(_, _, also)| *also);
                        plan.update(|plan| plan.also = also);
                    }
                >
                    {ASKED
                        .map(|(word, label, also)| {
                            let is_chosen = move || plan.get().also == also;
                            view! { <option value=word selected=is_chosen>{label}</option> }
                        })
                        .into_iter()
                        .collect_view()}
                </select>
            </label>
            <label class="break-number">
                <span>"Participants"</span>
                <select
                    prop:value=move || plan.get().n_accounts.to_string()
                    on:change=move |event| {
                        let n_accounts = event_target_value(&event).parse().unwrap_or(2);
                        plan.update(|plan| plan.n_accounts = n_accounts);
                    }
                >
                    <option value="2">"2"</option>
                    <option value="3">"3"</option>
                </select>
            </label>
            <label class="break-check">
                <input
                    type="checkbox"
                    prop:checked=move || plan.get().says_no
                    on:change=move |event| {
                        let says_no = event_target_checked(&event);
                        plan.update(|plan| plan.says_no = says_no);
                    }
                />
                <span>"The last participant has no funds and votes no"</span>
            </label>
        </fieldset>
    }
}

fn rule_field(plan: RwSignal<Transfer>, rule: &'static str) -> AnyView {
    let words = kinds::meaning(ObjectKind::Transaction, rule, None);
    let on_change = move |event: web_sys::Event| {
        let on = event_target_checked(&event);
        plan.update(|plan| {
            // The names come from the list above, which a test compares with the machine's.
            let _ = plan.rules.set(rule, &RuleValue::Switch(on));
            if (rule, on) == ("notice_lost_log", false) {
                plan.bounds =
                    Bounds { disks: 1, inquiries: plan.bounds.inquiries.max(1), ..plan.bounds };
            }
            // One transfer with honest callers would show nothing of these.
            if let (false, Also::Nothing, Some(also)) = (on, plan.also, about(rule)) {
                plan.also = also;
            }
        });
    };
    view! {
        <label class="break-check" data-rule=rule>
            <input
                type="checkbox"
                prop:checked=move || is_on(&plan.get(), rule)
                on:change=on_change
            />
            <span>
                <code>{rule}</code>
                <small>{words.sentence} " " <CaseLink case=words.case /></small>
            </span>
        </label>
    }
    .into_any()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_form_has_every_rule_of_the_machine_and_its_words() {
        // No lease is held in a search, and what an account may not say it is not asked in two phases.
        let is_needed = |rule: &&str| !["fence_leases", "notice_lost_storage"].contains(rule);
        let rules = TwoPhaseRules::repaired().entries().into_iter().map(|(rule, _)| rule);
        let known: Vec<_> = rules.filter(is_needed).collect();
        assert_eq!(known, RULES);
        for rule in RULES {
            let mut rules = TwoPhaseRules::repaired();
            assert!(rules.set(rule, &RuleValue::Switch(false)).is_ok(), "{rule}");
            let words = kinds::meaning(ObjectKind::Transaction, rule, None);
            assert_ne!(words.name, "a fixed rule", "{rule}");
        }
    }
}
