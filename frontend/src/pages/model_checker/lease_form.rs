//! A search about a lease and its fence: the form, and the same in the address of the page.

use leptos::prelude::*;
use protocol::fence::{FenceRules, Guard};
use protocol::ids::ObjectKind;
use protocol::lease::LeaseRules;
use protocol::rules::{RuleValue, Rules as _};
use search::lease::model::{Contest, Story, Times};

use super::fields::{choice, found, limit_fields, word_of};
use super::query::{self, Limit};
use crate::components::case_link::CaseLink;
use crate::kinds;

/// The rules of the lease, in the order of the source.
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

/// The lease and the resource have it both, and one box turns it on or off for both.
const NOTICE_LOST_STORAGE: &str = "notice_lost_storage";

/// The switches of the resource. Its guard has a field of its own.
const RESOURCE_RULES: [&str; 6] = [
    "fence_per_lease",
    "atomic_write",
    "remember_write_ids",
    "check_sequence",
    "fence_reads",
    "check_version",
];

/// What the clients do: in the address, and in words.
const STORIES: [(&str, &str, Story); 9] = [
    ("write", "read, then write", Story::Write),
    ("renew", "renew before they write", Story::Renew),
    ("twins", "share one holder name", Story::Twins),
    ("queue", "queue with a deadline", Story::Queue),
    ("return", "queue for the lease twice", Story::Return),
    ("lock-delay", "request a lock delay", Story::LockDelay),
    ("two-keys", "write two keys at once", Story::TwoKeys),
    ("own-keys", "write separate keys", Story::OwnKeys),
    ("read-first", "read before they acquire", Story::ReadFirst),
];

const FAULTS: [Limit<Times>; 5] = [
    ("ticks", "Lease TTLs that elapse", 3, |times| &mut times.ticks),
    ("steps-back", "Backward clock jumps", 1, |times| &mut times.steps_back),
    ("resends", "Retries", 2, |times| &mut times.resends),
    ("crashes", "Resource crashes", 1, |times| &mut times.crashes),
    ("disks", "Storage losses", 1, |times| &mut times.losses),
];

const GUARDS: [(&str, &str, Guard); 4] = [
    ("claimed", "only the claimed token", Guard::Claimed),
    ("at_least", "token >= high-water mark", Guard::AtLeast),
    ("strict", "token > high-water mark", Guard::Strict),
    ("none", "any token", Guard::None),
];

pub(super) fn usual() -> Contest {
    Contest {
        lease: LeaseRules::repaired(),
        fence: FenceRules::repaired(),
        story: Story::Write,
        claims: true,
        times: Times { ticks: 2, steps_back: 0, resends: 1, crashes: 0, losses: 0 },
    }
}

/// The paper's code, whose clients know of no claim. With the object's own storage its two writes are
/// one commit.
fn published() -> Contest {
    let slow = published_and_slow();
    Contest { fence: FenceRules { atomic_write: true, ..slow.fence }, ..slow }
}

/// The same, with values in a store outside.
fn published_and_slow() -> Contest {
    let (lease, fence) = (LeaseRules::published(), FenceRules::published());
    Contest { lease, fence, claims: false, ..usual() }
}

/// The search of the address; what it does not say, or says wrongly, is as usual.
pub(super) fn from_address() -> Contest {
    let Some(query) = query::read(Some("lease")) else { return usual() };
    let is_published = query.get("rules").as_deref() == Some("published");
    let mut contest = if is_published { published_and_slow() } else { usual() };
    query::read_switches(&query, |rule, on| switch(&mut contest, rule, on));
    if let Some(guard) = found(&GUARDS, query.get("guard")) {
        contest.fence.guard = guard;
    }
    if let Some(story) = found(&STORIES, query.get("clients")) {
        contest.story = story;
    }
    if let Some(claims) = query.get("claims") {
        contest.claims = claims != "no";
    }
    query::read_limits(&query, &FAULTS, &mut contest.times);
    contest
}

/// The search as an address has it.
pub(super) fn to_address(contest: &Contest, query: &web_sys::UrlSearchParams) {
    query.set("about", "lease");
    let mut base = usual();
    let is = |known: Contest| (contest.lease, contest.fence) == (known.lease, known.fence);
    if is(published()) || is(published_and_slow()) {
        query.set("rules", "published");
        if is(published()) {
            query.set("on", "atomic_write");
        }
        base = published();
    } else {
        let rules = LEASE_RULES.into_iter().chain(RESOURCE_RULES);
        let off: Vec<_> = rules.filter(|rule| !is_on(contest, rule)).collect();
        if !off.is_empty() {
            query.set("off", &off.join(","));
        }
        if contest.fence.guard != base.fence.guard {
            query.set("guard", word_of(&GUARDS, &contest.fence.guard));
        }
    }
    if contest.story != base.story {
        query.set("clients", word_of(&STORIES, &contest.story));
    }
    if contest.claims != base.claims {
        query.set("claims", if contest.claims { "yes" } else { "no" });
    }
    query::write_limits(query, &FAULTS, (contest.times, base.times));
}

fn switch(contest: &mut Contest, rule: &str, on: bool) {
    let value = RuleValue::Switch(on);
    // An unknown rule is refused, and leaves the others as they are.
    if RESOURCE_RULES.contains(&rule) || rule == NOTICE_LOST_STORAGE {
        let _ = contest.fence.set(rule, &value);
    }
    if !RESOURCE_RULES.contains(&rule) {
        let _ = contest.lease.set(rule, &value);
    }
}

fn is_on(contest: &Contest, rule: &str) -> bool {
    let lease = contest.lease.entries().into_iter();
    let mut all = lease.chain(contest.fence.entries());
    all.any(|(name, value)| name == rule && value == RuleValue::Switch(true))
}

/// What the clients have to do for a rule to matter.
fn story_of(rule: &str) -> Story {
    match rule {
        "renew_proves_grant" | "keep_token" => Story::Renew,
        "holder_has_nonce" => Story::Twins,
        "check_not_after" | "check_waiter_deadline" => Story::Queue,
        "fifo_queue" => Story::Return,
        "keep_lock_delay" => Story::LockDelay,
        "fence_per_lease" => Story::OwnKeys,
        "atomic_write" | "check_sequence" => Story::TwoKeys,
        "check_version" => Story::ReadFirst,
        _ => Story::Write,
    }
}

/// The form.
#[component]
pub(super) fn ContestFields(contest: RwSignal<Contest>) -> impl IntoView {
    let preset = move |preset: fn() -> Contest, label: &'static str| {
        let is_it = move || {
            let (now, preset) = (contest.get(), preset());
            (now.lease, now.fence) == (preset.lease, preset.fence)
        };
        let set = move |_| {
            let Contest { lease, fence, claims, .. } = preset();
            contest.update(|contest| *contest = Contest { lease, fence, claims, ..*contest });
        };
        view! {
            <button type="button" aria-pressed=move || is_it().to_string() on:click=set>{label}</button>
        }
    };
    let rules = |kind, rules: &[&'static str]| {
        rules.iter().map(|rule| rule_field(contest, kind, rule)).collect_view()
    };
    view! {
        <fieldset class="break-rules">
            <legend>"Rules"</legend>
            <div class="segments" role="group" aria-label="Presets">
                {preset(usual, "Fixed")}
                {preset(published, "Paper's version")}
            </div>
            {rules(ObjectKind::Lease, &LEASE_RULES)}
            {choice("guard", "The resource accepts", &GUARDS, move || contest.get().fence.guard, move |guard| {
                contest.update(|contest| contest.fence.guard = guard);
            })}
            {rules(ObjectKind::Resource, &RESOURCE_RULES)}
            <p class="soft small">
                "Disabling a rule may also change the settings below, so that the search \
                 exercises that rule."
            </p>
        </fieldset>
        <fieldset class="break-faults">
            <legend>"Bounds (maximum per schedule)"</legend>
            {limit_fields(&FAULTS, contest, |contest| &mut contest.times)}
            <p class="soft small">
                "Requests and responses can always be delayed, reordered or lost."
            </p>
            {choice("clients", "The two clients", &STORIES, move || contest.get().story, move |story| {
                contest.update(|contest| contest.story = story);
            })}
            <label class="break-check">
                <input
                    type="checkbox"
                    prop:checked=move || contest.get().claims
                    on:change=move |event| {
                        let claims = event_target_checked(&event);
                        contest.update(|contest| contest.claims = claims);
                    }
                />
                <span>"Clients claim the resource before they read"</span>
            </label>
        </fieldset>
    }
}

fn rule_field(contest: RwSignal<Contest>, kind: ObjectKind, rule: &'static str) -> AnyView {
    let words = kinds::meaning(kind, rule, None);
    let on_change = move |event: web_sys::Event| {
        let on = event_target_checked(&event);
        contest.update(|contest| {
            switch(contest, rule, on);
            if !on && contest.story == Story::Write {
                contest.story = story_of(rule);
            }
            // These are about what clocks, crashes and lost disks do.
            match rule {
                "monotonic_clock" if !on => contest.times.steps_back = 1,
                "atomic_write" if !on => contest.times.crashes = 1,
                NOTICE_LOST_STORAGE if !on => contest.times.losses = 1,
                _ => {}
            }
        });
    };
    view! {
        <label class="break-check" data-rule=rule>
            <input type="checkbox" prop:checked=move || is_on(&contest.get(), rule) on:change=on_change />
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
    fn the_form_has_every_rule_and_its_words() {
        let names = |entries: Vec<(&'static str, RuleValue)>| {
            let rules = entries.into_iter().map(|(rule, _)| rule);
            // Where the values are kept is no matter of schedules.
            rules
                .filter(|rule| !["guard", "store", "token_in_file"].contains(rule))
                .collect::<Vec<_>>()
        };
        assert_eq!(names(LeaseRules::repaired().entries()), LEASE_RULES);
        let of_fence = RESOURCE_RULES.into_iter().chain([NOTICE_LOST_STORAGE]).collect::<Vec<_>>();
        assert_eq!(names(FenceRules::repaired().entries()), of_fence);
        let lease = LEASE_RULES.map(|rule| (ObjectKind::Lease, rule));
        let resource = RESOURCE_RULES.map(|rule| (ObjectKind::Resource, rule));
        for (kind, rule) in lease.into_iter().chain(resource) {
            assert_ne!(kinds::meaning(kind, rule, None).name, "a fixed rule", "{rule}");
        }
    }
}
