//! The code of the lock service and the ledger, derived from their rules.

use protocol::fence::Guard;

use super::{Design, LEASE, LEDGER};
use crate::challenge::{Actor, CodeLine};

pub(super) fn describe(design: &Design) -> Vec<Actor> {
    let services = [(LEASE, "Lock service", authority(design)), (LEDGER, "Ledger", ledger(design))];
    let shown = services.into_iter().filter(|(.., code)| !code.is_empty());
    let actor = |(id, name, code): (&str, &str, Vec<&str>)| Actor {
        id: id.to_owned(),
        name: name.to_owned(),
        code: code.into_iter().map(CodeLine::plain).collect(),
        is_typescript: false,
    };
    shown.map(actor).collect()
}

/// The handler of the lock service that a challenge is about.
#[derive(Clone, Copy)]
pub(super) enum AuthorityCode {
    Renewal,
    Release,
}

fn authority(design: &Design) -> Vec<&'static str> {
    match design.authority_code {
        None => Vec::new(),
        Some(AuthorityCode::Renewal) => vec![
            "on acquire: if another holds it: reject",
            "  else: grant the next token",
            match design.lease.renew_proves_grant {
                true => "on renew: extend if token is live",
                false => "on renew: acquire",
            },
        ],
        Some(AuthorityCode::Release) => vec![
            "on acquire: token = (row.token or 0) + 1",
            "on expiry, or release of row.token:",
            if design.lease.keep_token { "  clear row.holder" } else { "  delete the row" },
        ],
    }
}

fn ledger(design: &Design) -> Vec<&'static str> {
    let rules = design.fence;
    let lines = [
        (!rules.fence_reads, "if it is a read: return the balance"),
        (rules.remember_write_ids, "if key is stored: return its result"),
        (rules.guard == Guard::AtLeast, "if token < highest: reject"),
        (rules.guard == Guard::Strict, "if token <= highest: reject"),
        (rules.guard != Guard::None, "if token > highest: highest = token"),
        (rules.check_version, "if version != stored version: reject"),
        (true, "apply the request"),
    ];
    lines.into_iter().filter_map(|(is_shown, text)| is_shown.then_some(text)).collect()
}
