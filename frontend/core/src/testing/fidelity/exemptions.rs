//! Everything that the checks in this folder let pass, and why.
//!
//! Only a client's JavaScript is compared with a run. Pseudocode cannot be executed, and an object's
//! code describes one of its rules, which `protocol` tests. A code review's excerpt uses other
//! systems, so `lessons/tests/recipes/reviews.test.mjs` runs it.

use std::collections::BTreeSet;

/// A part of each finding's text, and the reason for all of them.
type Exemption = (&'static [&'static str], &'static str);

pub(super) const GOALS: &[Exemption] = &[
    (
        &[
            "phase-one: no fault",
            "overdraw: no fault",
            "serve-rush: no fault",
            "split-wallet: no fault",
        ],
        "The learner chooses only an order, a load or a deployment.",
    ),
    (
        &["cut-cycle: no fault", "match-etag: no fault"],
        "The fault is the premise from an earlier step, and the goal's misses have it too.",
    ),
    (&["move-wallet: needs no Network"], "The lost response is the premise of the next step."),
    (&["phase-two:", "reach-majority:"], "The goal is to finish despite the faults."),
];

pub(super) const ATTEMPTS: &[Exemption] = &[
    (
        &[
            "votes-no: no fault",
            "move-1: no fault",
            "move-2: no fault",
            "second-decision-2: no fault",
        ],
        "It blames a balance, an order of requests or a new ID.",
    ),
    (&["lock-free-2:"], "Without a lock, the order of the requests is enough."),
    (
        &[
            "blocking-3:",
            "elapsed-3:",
            "expired-key-3:",
            "half-transfer-4:",
            "lock-free-3:",
            "one-decision-4:",
            "swap:",
        ],
        "The repair works, so its point is that the fault changes nothing.",
    ),
];

pub(super) const VARIANTS: &[Exemption] = &[
    (
        &[
            "a-transfer-under-a-lease named",
            "before-the-first-write versions",
            "before-the-first-write-short claimed",
            "the-coordinator-dies saga",
            "two-accounts-one-decision written",
        ],
        "Its change is in the clients' requests, and its rules only set up their receivers.",
    ),
    (&["nobody-set-the-alarm unlogged"], "The script itself fires the alarm that the rule sets."),
    (&["two-accounts-one-decision published"], "It shows what the paper's code also gets right."),
];

pub(super) const COMPARISONS: &[Exemption] = &[(
    &["the-fence crashing"],
    "It is a side topic about the lock service, and no alternative design.",
)];

pub(super) const LISTINGS: &[Exemption] = &[
    (
        &["stops before its release"],
        "A run ends at its decisive event, and the listing marks the client at that line.",
    ),
    (
        &["skips the release of an expired lease"],
        "It would change nothing, and add a second rejection to a diagram about the fence's.",
    ),
];

pub(super) fn is_exempt(finding: &str, exemptions: &[Exemption]) -> bool {
    exemptions.iter().flat_map(|it| it.0).any(|part| finding.contains(part))
}

/// Fails for a finding without an exemption, and for an exemption without a finding.
#[track_caller]
pub(super) fn assert_exempt(found: impl IntoIterator<Item = String>, exemptions: &[Exemption]) {
    let mut found = BTreeSet::from_iter(found);
    let parts = exemptions.iter().flat_map(|it| it.0);
    let unused: Vec<_> = parts.filter(|part| found.iter().all(|it| !it.contains(*part))).collect();
    found.retain(|finding| !is_exempt(finding, exemptions));
    let file = file!();
    assert!(found.is_empty(), "fix these, or list them with a reason in {file}: {found:#?}");
    assert!(unused.is_empty(), "remove these unused exemptions from {file}: {unused:#?}");
}
