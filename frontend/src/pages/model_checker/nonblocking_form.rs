//! A search about a transfer whose coordinator falls silent: the form, and the same in the address
//! of the page.

use leptos::prelude::*;
use protocol::ids::ObjectKind;
use search::nonblocking::{Protocol, Silence, Times};

use super::fields::{found, limit_fields, word_of};
use super::query::{self, Limit};
use crate::components::case_link::CaseLink;
use crate::kinds;

const PROTOCOLS: [(&str, &str, Protocol); 2] = [
    ("three-phase", "Three-phase commit", Protocol::ThreePhase),
    ("paxos", "Paxos Commit", Protocol::Paxos),
];

const FAULTS: [Limit<Times>; 6] = [
    ("crashes", "Coordinator crashes", 1, |times| &mut times.crashes),
    ("alarms", "Coordinator alarms", 2, |times| &mut times.rings),
    ("alone", "Participants that time out", 2, |times| &mut times.alone),
    ("account-crashes", "Participant crashes", 1, |times| &mut times.account_crashes),
    ("losses", "Lost messages", 2, |times| &mut times.losses),
    ("disks", "Participant or acceptor disks lost", 1, |times| &mut times.disks),
];

/// A rule, whether it is about acceptors alone, and where it is.
type Rule = (&'static str, bool, fn(&mut Silence) -> &mut bool);

const RULES: [Rule; 2] = [
    ("keep_promise", true, |silence| &mut silence.keep_promise),
    ("notice_lost_storage", false, |silence| &mut silence.notice_lost_storage),
];

/// What each protocol promises, and as much of it as the search sees to its end: three-phase
/// commit is for crashes alone, Paxos Commit for any delay.
const fn usual(protocol: Protocol) -> Silence {
    let is_timely = matches!(protocol, Protocol::ThreePhase);
    let (crashes, alone) = if is_timely { (1, 2) } else { (0, 1) };
    let times = Times { crashes, rings: 0, alone, account_crashes: 0, losses: 0, disks: 0 };
    Silence { protocol, keep_promise: true, notice_lost_storage: true, is_timely, times }
}

/// The search of the address; what it does not say, or says wrongly, is as usual.
pub(super) fn from_address() -> Silence {
    let Some(query) = query::read(Some("silence")) else { return usual(Protocol::ThreePhase) };
    let protocol = found(&PROTOCOLS, query.get("protocol")).unwrap_or(Protocol::ThreePhase);
    let mut silence = usual(protocol);
    query::read_switches(&query, |rule, on| {
        if let Some((_, _, switch)) = RULES.iter().find(|(known, ..)| *known == rule) {
            *switch(&mut silence) = on;
        }
    });
    if let Some(late) = query.get("late") {
        silence.is_timely = late == "no";
    }
    query::read_limits(&query, &FAULTS, &mut silence.times);
    silence
}

/// The search as an address has it.
pub(super) fn to_address(silence: &Silence, query: &web_sys::UrlSearchParams) {
    let base = usual(silence.protocol);
    query.set("about", "silence");
    query.set("protocol", word_of(&PROTOCOLS, &silence.protocol));
    let mut known = *silence;
    let off: Vec<_> =
        RULES.iter().filter(|(.., switch)| !*switch(&mut known)).map(|(rule, ..)| *rule).collect();
    if !off.is_empty() {
        query.set("off", &off.join(","));
    }
    if silence.is_timely != base.is_timely {
        query.set("late", if silence.is_timely { "no" } else { "yes" });
    }
    query::write_limits(query, &FAULTS, (silence.times, base.times));
}

/// The form.
#[component]
pub(super) fn SilenceFields(silence: RwSignal<Silence>) -> impl IntoView {
    let protocols = PROTOCOLS.map(|(_, label, protocol)| {
        view! {
            <button
                type="button"
                aria-pressed=move || (silence.get().protocol == protocol).to_string()
                on:click=move |_| silence.set(usual(protocol))
            >
                {label}
            </button>
        }
    });
    let has_acceptors = move || silence.get().protocol == Protocol::Paxos;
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
                    view! { <Show when=is_shown>{rule_field(silence, rule)}</Show> }
                })
                .into_iter()
                .collect_view()}
        </fieldset>
        <fieldset class="break-faults">
            <legend>"Bounds (maximum per schedule)"</legend>
            {limit_fields(&FAULTS, silence, |silence| &mut silence.times)}
            <label class="break-check">
                <input
                    type="checkbox"
                    name="late"
                    prop:checked=move || !silence.get().is_timely
                    on:change=move |event| {
                        let is_timely = !event_target_checked(&event);
                        silence.update(|silence| silence.is_timely = is_timely);
                    }
                />
                <span>"An alarm can fire while a message is still in flight"</span>
            </label>
            <p class="soft small">"Messages can always be reordered."</p>
        </fieldset>
    }
}

fn rule_field(silence: RwSignal<Silence>, (rule, _, switch): Rule) -> AnyView {
    let words = kinds::meaning(ObjectKind::Acceptor, rule, None);
    view! {
        <label class="break-check" data-rule=rule>
            <input
                type="checkbox"
                prop:checked=move || *switch(&mut silence.get())
                on:change=move |event| {
                    let is_on = event_target_checked(&event);
                    silence.update(|silence| {
                        *switch(silence) = is_on;
                        if rule == "notice_lost_storage" && !is_on {
                            silence.times.disks = 1;
                        }
                    });
                }
            />
            <span>
                <code>{rule}</code>
                <small>{words.sentence} " " <CaseLink case=words.case /></small>
            </span>
        </label>
    }
    .into_any()
}
