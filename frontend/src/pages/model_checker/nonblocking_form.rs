//! The nonblocking commit model's form and URL query parameters.

use leptos::prelude::*;
use model_checker::nonblocking::{NonblockingBounds, NonblockingModel, Protocol};
use protocol::ids::ObjectKind;

use super::fields::{
    check_field, choice_param, limit_fields, parse_choice, preset_button, rule_field,
};
use super::query::{self, Limit};

const PROTOCOLS: [(&str, &str, Protocol); 2] = [
    ("three-phase", "Three-phase commit", Protocol::ThreePhase),
    ("paxos", "Paxos Commit", Protocol::Paxos),
];

const LIMITS: [Limit<NonblockingBounds>; 6] = [
    ("crashes", "Coordinator crashes", 1, |bounds| &mut bounds.crashes),
    ("alarms", "Coordinator alarms", 2, |bounds| &mut bounds.alarms),
    ("alone", "Participants that time out", 2, |bounds| &mut bounds.timeouts),
    ("account-crashes", "Participant crashes", 1, |bounds| &mut bounds.account_crashes),
    ("losses", "Lost messages", 2, |bounds| &mut bounds.losses),
    ("disks", "Participant or acceptor disks lost", 1, |bounds| &mut bounds.storage_losses),
];

/// A rule's name, whether it applies only to acceptors, and an accessor for its value.
type Rule = (&'static str, bool, fn(&mut NonblockingModel) -> &mut bool);

const RULES: [Rule; 2] = [
    ("keep_promise", true, |model| &mut model.keep_promise),
    ("notice_lost_storage", false, |model| &mut model.notice_lost_storage),
];

/// The faults that each protocol tolerates, bounded so that the search finishes. Three-phase commit
/// tolerates only crashes, and Paxos Commit tolerates arbitrary delays.
const fn default_model(protocol: Protocol) -> NonblockingModel {
    let is_timely = matches!(protocol, Protocol::ThreePhase);
    let (crashes, timeouts) = if is_timely { (1, 2) } else { (0, 1) };
    let bounds = NonblockingBounds {
        crashes,
        alarms: 0,
        timeouts,
        account_crashes: 0,
        losses: 0,
        storage_losses: 0,
    };
    NonblockingModel { protocol, keep_promise: true, notice_lost_storage: true, is_timely, bounds }
}

/// Reads the model from the URL. Missing or invalid parameters keep their defaults.
pub(super) fn from_url() -> NonblockingModel {
    let Some(query) = query::read(Some("silence")) else {
        return default_model(Protocol::ThreePhase);
    };
    let protocol = parse_choice(&PROTOCOLS, query.get("protocol")).unwrap_or(Protocol::ThreePhase);
    let mut model = default_model(protocol);
    query::read_switches(&query, |rule, on| {
        if let Some((_, _, accessor)) = RULES.iter().find(|(name, ..)| *name == rule) {
            *accessor(&mut model) = on;
        }
    });
    if let Some(late) = query.get("late") {
        model.is_timely = late == "no";
    }
    query::read_limits(&query, &LIMITS, &mut model.bounds);
    model
}

/// Writes the protocol, and the settings that differ from its defaults, to `query`.
pub(super) fn write_query(model: &NonblockingModel, query: &web_sys::UrlSearchParams) {
    let base = default_model(model.protocol);
    query.set("about", "silence");
    query.set("protocol", choice_param(&PROTOCOLS, &model.protocol));
    let mut copy = *model;
    let off: Vec<_> = RULES
        .iter()
        .filter(|(.., accessor)| !*accessor(&mut copy))
        .map(|(rule, ..)| *rule)
        .collect();
    if !off.is_empty() {
        query.set("off", &off.join(","));
    }
    if model.is_timely != base.is_timely {
        query.set("late", if model.is_timely { "no" } else { "yes" });
    }
    query::write_limits(query, &LIMITS, (model.bounds, base.bounds));
}

/// The model's protocol, rules and bounds.
#[component]
pub(super) fn NonblockingFields(model: RwSignal<NonblockingModel>) -> impl IntoView {
    let protocols = PROTOCOLS.map(|(_, label, protocol)| {
        let select = move || model.set(default_model(protocol));
        preset_button(label, move || model.get().protocol == protocol, select)
    });
    let has_acceptors = move || model.get().protocol == Protocol::Paxos;
    view! {
        <fieldset class="break-rules">
            <legend>"Finishing without the coordinator"</legend>
            <div class="segments" role="group" aria-label="Protocol">{protocols.into_iter().collect_view()}</div>
            <p class="soft small">
                {move || {
                    if has_acceptors() {
                        "Three acceptors store the votes. A participant that times out queries \
                         them, and decides from the votes stored by a majority (two of three)."
                    } else {
                        "Before it commits, the coordinator tells every participant that all \
                         votes were yes (pre-commit). A participant that times out queries the \
                         other participant, and decides from their two states."
                    }
                }}
            </p>
            {RULES
                .map(|rule| {
                    let is_shown = move || !rule.1 || has_acceptors();
                    view! { <Show when=is_shown>{rule_switch(model, rule)}</Show> }
                })
                .into_iter()
                .collect_view()}
        </fieldset>
        <fieldset class="break-faults">
            <legend>"Bounds (maximum per schedule)"</legend>
            {limit_fields(&LIMITS, model, |model| &mut model.bounds)}
            {check_field("late", "An alarm can fire while a message is still in flight", move || !model.get().is_timely, move |is_late| {
                model.update(|model| model.is_timely = !is_late);
            })}
            <p class="soft small">"Messages can always be reordered."</p>
        </fieldset>
    }
}

fn rule_switch(model: RwSignal<NonblockingModel>, (rule, _, accessor): Rule) -> AnyView {
    let set = move |on: bool| {
        model.update(|model| {
            *accessor(model) = on;
            if rule == "notice_lost_storage" && !on {
                model.bounds.storage_losses = 1;
            }
        });
    };
    rule_field(ObjectKind::Acceptor, rule, move || *accessor(&mut model.get()), set)
}
