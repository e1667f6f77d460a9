//! The two-phase commit model's form and URL query parameters.

use leptos::prelude::*;
use model_checker::{ExtraRequest, TransferBounds, TransferModel};
use protocol::ids::ObjectKind;
use protocol::rules::{RuleValue, Rules as _};
use protocol::transaction::TwoPhaseRules;

use super::fields::{
    check_field, choice_param, limit_fields, parse_choice, preset_button, rule_field, rule_name,
    select_field,
};
use super::query::{self, Limit};

/// The rules that can affect a search, in declaration order.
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

/// The extra requests, as (query value, label, value).
const EXTRA_REQUESTS: [(&str, &str, ExtraRequest); 4] = [
    ("nothing", "none", ExtraRequest::Nothing),
    ("other-legs", "same transaction ID, double the amount", ExtraRequest::OtherLegs),
    ("second", "a second transfer of the same funds", ExtraRequest::SecondTransfer),
    ("twice-named", "the transfer lists an account twice", ExtraRequest::TwiceNamed),
];

const LIMITS: [Limit<TransferBounds>; 8] = [
    ("callers", "Clients that run the transfer", 3, |bounds| &mut bounds.runs),
    ("crashes", "Coordinator crashes", 2, |bounds| &mut bounds.crashes),
    ("alarms", "Coordinator alarms", 3, |bounds| &mut bounds.alarms),
    ("failures", "Failed calls", 2, |bounds| &mut bounds.failures),
    ("losses", "Lost messages", 2, |bounds| &mut bounds.losses),
    ("duplicates", "Duplicated messages", 2, |bounds| &mut bounds.duplicates),
    ("inquiries", "In-doubt status requests", 2, |bounds| &mut bounds.inquiries),
    ("disks", "Storage losses", 1, |bounds| &mut bounds.storage_losses),
];

/// The paper's rules. Its code awaits no external I/O between recording a decision and setting the
/// alarm, so the runtime commits both atomically.
fn published() -> TwoPhaseRules {
    TwoPhaseRules { atomic_phase_and_alarm: true, ..TwoPhaseRules::published() }
}

/// Reads the model from the URL. Missing or invalid parameters keep their defaults. Without any,
/// one rule is disabled, so that a visitor's first search finds a bug.
pub(super) fn from_url() -> TransferModel {
    let mut model = TransferModel::default();
    let Some(query) = query::read(None) else { return model };
    model.rules.write_once_decision = query.to_string().length() > 0;
    if query.get("rules").as_deref() == Some("published") {
        model.rules = TwoPhaseRules::published();
    }
    query::read_switches(&query, |rule, on| {
        // An unknown rule is rejected without affecting the others.
        let _ = model.rules.set(rule, &RuleValue::Switch(on));
    });
    query::read_limits(&query, &LIMITS, &mut model.bounds);
    if query.get("accounts").as_deref() == Some("3") {
        model.n_accounts = 3;
    }
    model.votes_no = query.get("no").is_some();
    model.extra_request =
        parse_choice(&EXTRA_REQUESTS, query.get("also")).unwrap_or(model.extra_request);
    model
}

/// Writes the settings that differ from the defaults to `query`.
pub(super) fn write_query(model: &TransferModel, query: &web_sys::UrlSearchParams) {
    let defaults = TransferModel::default();
    if model.rules == TwoPhaseRules::published() {
        query.set("rules", "published");
    } else if model.rules == published() {
        query.set("rules", "published");
        query.set("on", "atomic_phase_and_alarm");
    } else {
        let off: Vec<_> = RULES.into_iter().filter(|rule| !is_on(model, rule)).collect();
        if !off.is_empty() {
            query.set("off", &off.join(","));
        }
    }
    query::write_limits(query, &LIMITS, (model.bounds, defaults.bounds));
    if model.n_accounts != defaults.n_accounts {
        query.set("accounts", &model.n_accounts.to_string());
    }
    if model.votes_no {
        query.set("no", "1");
    }
    if model.extra_request != defaults.extra_request {
        query.set("also", choice_param(&EXTRA_REQUESTS, &model.extra_request));
    }
}

/// Second lines of defense: no schedule needs these rules while all the others are enabled.
const REDUNDANT_RULES: [&str; 5] = [
    "typed_acks",
    "raise_fence",
    "atomic_phase_and_alarm",
    "reject_duplicate_legs",
    "ask_coordinator",
];

/// Lists the disabled rules, if all of them are redundant safeguards.
pub(super) fn redundant_rules_off(model: &TransferModel) -> Option<String> {
    let off: Vec<_> = RULES.into_iter().filter(|rule| !is_on(model, rule)).collect();
    let are_redundant = !off.is_empty() && off.iter().all(|rule| REDUNDANT_RULES.contains(rule));
    let names: Vec<_> = off.iter().map(|rule| rule_name(ObjectKind::Transaction, rule)).collect();
    are_redundant.then(|| names.join(", "))
}

fn is_on(model: &TransferModel, rule: &str) -> bool {
    let entries = model.rules.entries();
    entries.iter().any(|(name, value)| *name == rule && *value == RuleValue::Switch(true))
}

/// The model's rules and bounds.
#[component]
pub(super) fn TransferFields(model: RwSignal<TransferModel>) -> impl IntoView {
    let preset = move |rules: fn() -> TwoPhaseRules, label: &'static str| {
        let select = move || model.update(|model| model.rules = rules());
        preset_button(label, move || model.get().rules == rules(), select)
    };
    view! {
        <fieldset class="break-rules">
            <legend>"Rules"</legend>
            <div class="segments" role="group" aria-label="Presets">
                {preset(TwoPhaseRules::repaired, "Fixed")}
                {preset(published, "2PC paper's version")}
            </div>
            {RULES.map(|rule| rule_switch(model, rule)).into_iter().collect_view()}
            <p class="soft small">
                "Three rules guard against double spending and invalid requests. Disabling one of \
                 them also selects the special case below that exercises it, and may lower a bound."
            </p>
        </fieldset>
        <fieldset class="break-faults">
            <legend>"Bounds (maximum per schedule)"</legend>
            {limit_fields(&LIMITS, model, |model| &mut model.bounds)}
            <p class="soft small">
                "Messages can always be reordered."
            </p>
            {select_field("also", "Special case", &EXTRA_REQUESTS, move || model.get().extra_request, move |extra_request| {
                model.update(|model| model.extra_request = extra_request);
            })}
            <label class="break-number">
                <span>"Participants"</span>
                <select
                    prop:value=move || model.get().n_accounts.to_string()
                    on:change=move |event| {
                        let n_accounts = event_target_value(&event).parse().unwrap_or(2);
                        model.update(|model| model.n_accounts = n_accounts);
                    }
                >
                    <option value="2">"2"</option>
                    <option value="3">"3"</option>
                </select>
            </label>
            {check_field("no", "The last participant has no funds and votes no", move || model.get().votes_no, move |votes_no| {
                model.update(|model| model.votes_no = votes_no);
            })}
        </fieldset>
    }
}

fn rule_switch(model: RwSignal<TransferModel>, rule: &'static str) -> AnyView {
    let set = move |on: bool| {
        model.update(|model| {
            // Cannot fail: a test checks `RULES` against the state machine's rules.
            let _ = model.rules.set(rule, &RuleValue::Switch(on));
            if !on {
                model.exercise(rule);
            }
        });
    };
    rule_field(ObjectKind::Transaction, rule, move || is_on(&model.get(), rule), set)
}

#[cfg(test)]
mod tests {
    use frontend_core::kinds;

    use super::*;

    #[test]
    fn form_lists_and_describes_every_relevant_rule() {
        // The model holds no leases, and `notice_lost_storage` has no effect in two-phase commit.
        let is_needed = |rule: &&str| !["fence_leases", "notice_lost_storage"].contains(rule);
        let rules = TwoPhaseRules::repaired().entries().into_iter().map(|(rule, _)| rule);
        let expected: Vec<_> = rules.filter(is_needed).collect();
        assert_eq!(expected, RULES);
        for rule in RULES {
            let mut rules = TwoPhaseRules::repaired();
            assert!(rules.set(rule, &RuleValue::Switch(false)).is_ok(), "{rule}");
            let info = kinds::rule_info(ObjectKind::Transaction, rule, None);
            assert_ne!(info.name, "a fixed rule", "{rule}");
        }
    }
}
