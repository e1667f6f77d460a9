//! The five lease challenges and their fixes.

use protocol::fence::{FenceRules, Guard};
use protocol::lease::LeaseRules;
use protocol::rules::Rules as _;

use super::{AuthorityCode, Design, Move};
use crate::challenge::game::Definition;

macro_rules! model {
    ($name:literal) => {
        include_str!(concat!("../../../../lessons/challenges/models/", $name, ".ts"))
    };
}

pub(in crate::challenge) static CHALLENGES: [Definition<Design>; 5] = [
    Definition {
        slug: "lose-an-update",
        flawed: no_fence,
        fixes: &[
            ("longer-ttl", |it| it.model = model!("lose-an-update.longer-ttl")),
            ("check-clock", |it| it.model = model!("lose-an-update.check-clock")),
            ("fence", |it| {
                it.model = model!("lose-an-update.fence");
                it.fence.guard = Guard::AtLeast;
            }),
        ],
    },
    Definition {
        slug: "get-past-the-fence",
        flawed: fenced_writes,
        fixes: &[
            ("strict", |it| it.fence.guard = Guard::Strict),
            ("claim", |it| it.model = model!("get-past-the-fence.claim")),
            ("renew", |it| it.model = model!("get-past-the-fence.renew")),
            ("reread", |it| it.model = model!("get-past-the-fence.reread")),
        ],
    },
    Definition {
        slug: "renew-your-way-in",
        flawed: renewal_acquires,
        fixes: &[
            ("prove-grant", |it| it.lease.renew_proves_grant = true),
            ("claim", |it| it.model = model!("renew-your-way-in.claim")),
            ("check-clock", |it| it.model = model!("renew-your-way-in.check-clock")),
        ],
    },
    Definition {
        slug: "reuse-a-token",
        flawed: counter_is_deleted,
        fixes: &[
            ("check-clock", |it| it.model = model!("reuse-a-token.check-clock")),
            ("renew", |it| it.model = model!("reuse-a-token.renew")),
            ("keep-counter", |it| it.lease.keep_token = true),
        ],
    },
    Definition {
        slug: "charge-twice",
        flawed: retries_without_a_key,
        fixes: &[
            ("compare-and-swap", |it| {
                it.model = model!("charge-twice.compare-and-swap");
                it.fence.check_version = true;
            }),
            ("same-key", |it| {
                it.model = model!("charge-twice.same-key");
                it.fence.remember_write_ids = true;
            }),
            ("new-key", |it| {
                it.model = model!("charge-twice.new-key");
                it.fence.remember_write_ids = true;
            }),
        ],
    },
];

/// A starts with the lease. If B could go first, the flaw of the next challenge would defeat the
/// fence that fixes this one.
fn no_fence() -> Design {
    let mut design = fenced_writes();
    design.model = model!("lose-an-update");
    design.fence.guard = Guard::None;
    design.opening = &[Move::Run(0)];
    design
}

fn fenced_writes() -> Design {
    Design {
        model: model!("get-past-the-fence"),
        lease: LeaseRules::repaired(),
        fence: FenceRules {
            guard: Guard::AtLeast,
            fence_reads: false,
            remember_write_ids: false,
            check_version: false,
            ..FenceRules::repaired()
        },
        opening: &[],
        punctual: &[],
        n_expiries: 1,
        n_drops: 0,
        authority_code: None,
    }
}

fn fenced_reads_and_writes(model: &'static str) -> Design {
    let mut design = Design { model, ..fenced_writes() };
    design.fence.fence_reads = true;
    design
}

fn renewal_acquires() -> Design {
    let mut design = fenced_reads_and_writes(model!("renew-your-way-in"));
    design.lease.renew_proves_grant = false;
    design.lease.holder_has_nonce = false;
    design.authority_code = Some(AuthorityCode::Renewal);
    design
}

fn counter_is_deleted() -> Design {
    let mut design = fenced_reads_and_writes(model!("reuse-a-token"));
    design.lease.keep_token = false;
    design.authority_code = Some(AuthorityCode::Release);
    design.punctual = &[1, 2];
    design
}

fn retries_without_a_key() -> Design {
    let mut design = fenced_reads_and_writes(model!("charge-twice"));
    // A client that starts over may still hold the lease.
    design.lease.holder_has_nonce = false;
    design.n_drops = 1;
    design
}
