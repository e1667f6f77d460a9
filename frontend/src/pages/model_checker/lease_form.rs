//! The lease model's form and URL query parameters.

use leptos::prelude::*;
use model_checker::lease::model::{LeaseBounds, LeaseModel, Workload};
use protocol::fence::{FenceRules, Guard};
use protocol::ids::ObjectKind;
use protocol::lease::LeaseRules;
use protocol::rules::{RuleValue, Rules as _};

use super::fields::{
    check_field, choice_param, limit_fields, parse_choice, preset_button, rule_field, select_field,
};
use super::query::{self, Limit};

/// The lease authority's rules, in declaration order.
const LEASE_RULES: [&str; 10] = [
    "renew_proves_grant",
    "holder_has_nonce",
    "remember_requests",
    "check_not_after",
    "fifo_queue",
    "check_waiter_deadline",
    "monotonic_clock",
    "keep_token",
    "keep_lock_delay",
    NOTICE_LOST_STORAGE,
];

/// Both the lease authority and the resource have this rule. One checkbox controls both.
const NOTICE_LOST_STORAGE: &str = "notice_lost_storage";

/// The resource's on/off rules. Its guard has a separate field.
const RESOURCE_RULES: [&str; 6] = [
    "fence_per_lease",
    "atomic_write",
    "remember_write_ids",
    "check_sequence",
    "fence_reads",
    "check_version",
];

/// The workloads, as (query value, label, value).
const WORKLOADS: [(&str, &str, Workload); 9] = [
    ("write", "read, then write", Workload::Write),
    ("renew", "renew before they write", Workload::Renew),
    ("twins", "share one holder name", Workload::Twins),
    ("queue", "queue with a deadline", Workload::Queue),
    ("return", "queue for the lease twice", Workload::Return),
    ("lock-delay", "request a lock delay", Workload::LockDelay),
    ("two-keys", "write two keys at once", Workload::TwoKeys),
    ("own-keys", "write separate keys", Workload::OwnKeys),
    ("read-first", "read before they acquire", Workload::ReadFirst),
];

const LIMITS: [Limit<LeaseBounds>; 5] = [
    ("ticks", "Lease TTLs that elapse", 3, |bounds| &mut bounds.ticks),
    ("steps-back", "Backward clock jumps", 1, |bounds| &mut bounds.clock_jumps),
    ("resends", "Retries", 2, |bounds| &mut bounds.retries),
    ("crashes", "Resource crashes", 1, |bounds| &mut bounds.crashes),
    ("disks", "Storage losses", 1, |bounds| &mut bounds.losses),
];

const GUARDS: [(&str, &str, Guard); 4] = [
    ("claimed", "only the claimed token", Guard::Claimed),
    ("at_least", "token >= high-water mark", Guard::AtLeast),
    ("strict", "token > high-water mark", Guard::Strict),
    ("none", "any token", Guard::None),
];

pub(super) fn default_model() -> LeaseModel {
    LeaseModel {
        lease: LeaseRules::repaired(),
        fence: FenceRules::repaired(),
        workload: Workload::Write,
        claims: true,
        bounds: LeaseBounds { ticks: 2, clock_jumps: 0, retries: 1, crashes: 0, losses: 0 },
    }
}

/// The paper's rules, whose clients send no claims. With the Durable Object's own storage, the two
/// halves of a write commit atomically.
fn published() -> LeaseModel {
    let external = published_with_external_store();
    LeaseModel { fence: FenceRules { atomic_write: true, ..external.fence }, ..external }
}

/// Like [`published`], but with values in an external store, so writes are not atomic.
fn published_with_external_store() -> LeaseModel {
    let (lease, fence) = (LeaseRules::published(), FenceRules::published());
    LeaseModel { lease, fence, claims: false, ..default_model() }
}

/// Reads the model from the URL. Missing or invalid parameters keep their defaults.
pub(super) fn from_url() -> LeaseModel {
    let Some(query) = query::read(Some("lease")) else { return default_model() };
    let is_published = query.get("rules").as_deref() == Some("published");
    let mut model = if is_published { published_with_external_store() } else { default_model() };
    query::read_switches(&query, |rule, on| set_rule(&mut model, rule, on));
    if let Some(guard) = parse_choice(&GUARDS, query.get("guard")) {
        model.fence.guard = guard;
    }
    if let Some(workload) = parse_choice(&WORKLOADS, query.get("clients")) {
        model.workload = workload;
    }
    if let Some(claims) = query.get("claims") {
        model.claims = claims != "no";
    }
    query::read_limits(&query, &LIMITS, &mut model.bounds);
    model
}

/// Writes the settings that differ from the defaults to `query`.
pub(super) fn write_query(model: &LeaseModel, query: &web_sys::UrlSearchParams) {
    query.set("about", "lease");
    let mut base = default_model();
    let has_rules_of =
        |preset: LeaseModel| (model.lease, model.fence) == (preset.lease, preset.fence);
    if has_rules_of(published()) || has_rules_of(published_with_external_store()) {
        query.set("rules", "published");
        if has_rules_of(published()) {
            query.set("on", "atomic_write");
        }
        base = published();
    } else {
        let rules = LEASE_RULES.into_iter().chain(RESOURCE_RULES);
        let off: Vec<_> = rules.filter(|rule| !is_on(model, rule)).collect();
        if !off.is_empty() {
            query.set("off", &off.join(","));
        }
        if model.fence.guard != base.fence.guard {
            query.set("guard", choice_param(&GUARDS, &model.fence.guard));
        }
    }
    if model.workload != base.workload {
        query.set("clients", choice_param(&WORKLOADS, &model.workload));
    }
    if model.claims != base.claims {
        query.set("claims", if model.claims { "yes" } else { "no" });
    }
    query::write_limits(query, &LIMITS, (model.bounds, base.bounds));
}

fn set_rule(model: &mut LeaseModel, rule: &str, on: bool) {
    let value = RuleValue::Switch(on);
    // An unknown rule is rejected without affecting the others.
    if RESOURCE_RULES.contains(&rule) || rule == NOTICE_LOST_STORAGE {
        let _ = model.fence.set(rule, &value);
    }
    if !RESOURCE_RULES.contains(&rule) {
        let _ = model.lease.set(rule, &value);
    }
}

/// The kind of object that has this rule.
pub(super) fn owner_of(rule: &str) -> ObjectKind {
    if LEASE_RULES.contains(&rule) { ObjectKind::Lease } else { ObjectKind::Resource }
}

fn is_on(model: &LeaseModel, rule: &str) -> bool {
    let lease = model.lease.entries().into_iter();
    let mut all = lease.chain(model.fence.entries());
    all.any(|(name, value)| name == rule && value == RuleValue::Switch(true))
}

/// The model's rules, workload and bounds.
#[component]
pub(super) fn LeaseFields(model: RwSignal<LeaseModel>) -> impl IntoView {
    let preset = move |preset: fn() -> LeaseModel, label: &'static str| {
        let is_selected = move || {
            let (now, preset) = (model.get(), preset());
            (now.lease, now.fence) == (preset.lease, preset.fence)
        };
        let select = move || {
            let LeaseModel { lease, fence, claims, .. } = preset();
            model.update(|model| *model = LeaseModel { lease, fence, claims, ..*model });
        };
        preset_button(label, is_selected, select)
    };
    let rules =
        |rules: &[&'static str]| rules.iter().map(|rule| rule_switch(model, rule)).collect_view();
    view! {
        <fieldset class="break-rules">
            <legend>"Rules"</legend>
            <div class="segments" role="group" aria-label="Presets">
                {preset(default_model, "Fixed")}
                {preset(published, "Leader paper's version")}
            </div>
            {rules(&LEASE_RULES)}
            {select_field("guard", "The resource accepts", &GUARDS, move || model.get().fence.guard, move |guard| {
                model.update(|model| model.fence.guard = guard);
            })}
            {rules(&RESOURCE_RULES)}
            <p class="soft small">
                "Disabling a rule may also change the settings below, so that the search \
                 exercises that rule."
            </p>
        </fieldset>
        <fieldset class="break-faults">
            <legend>"Bounds (maximum per schedule)"</legend>
            {limit_fields(&LIMITS, model, |model| &mut model.bounds)}
            <p class="soft small">
                "Requests and responses can always be delayed, reordered or lost."
            </p>
            {select_field("clients", "The two clients", &WORKLOADS, move || model.get().workload, move |workload| {
                model.update(|model| model.workload = workload);
            })}
            {check_field("claims", "Clients claim the resource before they read", move || model.get().claims, move |claims| {
                model.update(|model| model.claims = claims);
            })}
        </fieldset>
    }
}

fn rule_switch(model: RwSignal<LeaseModel>, rule: &'static str) -> AnyView {
    let set = move |on: bool| {
        model.update(|model| {
            set_rule(model, rule, on);
            if !on {
                model.exercise(rule);
            }
        });
    };
    rule_field(owner_of(rule), rule, move || is_on(&model.get(), rule), set)
}

#[cfg(test)]
mod tests {
    use frontend_core::kinds;

    use super::*;

    #[test]
    fn form_lists_and_describes_every_relevant_rule() {
        let names = |entries: Vec<(&'static str, RuleValue)>| {
            let rules = entries.into_iter().map(|(rule, _)| rule);
            // The guard has its own field, and storage backends do not affect schedules.
            rules
                .filter(|rule| !["guard", "store", "token_in_file"].contains(rule))
                .collect::<Vec<_>>()
        };
        assert_eq!(names(LeaseRules::repaired().entries()), LEASE_RULES);
        let resource_rules =
            RESOURCE_RULES.into_iter().chain([NOTICE_LOST_STORAGE]).collect::<Vec<_>>();
        assert_eq!(names(FenceRules::repaired().entries()), resource_rules);
        let lease = LEASE_RULES.map(|rule| (ObjectKind::Lease, rule));
        let resource = RESOURCE_RULES.map(|rule| (ObjectKind::Resource, rule));
        for (kind, rule) in lease.into_iter().chain(resource) {
            assert_ne!(kinds::rule_info(kind, rule, None).name, "a fixed rule", "{rule}");
        }
    }
}
