//! The ways to charge an invoice once, against each kind of fault.

use super::*;

const HEADER: &str = "clients A B\nserver redis\nlease lease\nresource db\nprovider stripe\n\
    values status=unpaid,paid,unknown\nrule twice stripe.charges <= 1\n\
    rule lost stripe.charges >= 1 if db.status = paid at end\n";
const COLUMNS: [&str; 4] = [
    "pause",
    "lost-message crash",
    "lost-message crash key-expiry",
    "pause lost-message crash key-expiry",
];
const UNPAID: &str = "read db status; stop if status=paid";
const PAID: &str = "write db status=paid";

fn designs() -> [(&'static str, String, &'static str); 9] {
    let locked =
        |work: &str| format!("lock redis ttl=30s; {UNPAID}; {work}; {PAID}; finally unlock redis");
    [
        ("Lock only", locked("charge stripe amount=49"), "twice twice twice twice"),
        (
            "Fencing token",
            format!(
                "acquire lease ttl=30s; claim db; {UNPAID}; charge stripe amount=49; {PAID}; finally release lease"
            ),
            "twice twice twice twice",
        ),
        (
            "New key per attempt",
            locked("charge stripe amount=49 id=random"),
            "twice twice twice twice",
        ),
        (
            "Call, then mark",
            format!("{UNPAID}; charge stripe amount=49; {PAID}"),
            "twice twice twice twice",
        ),
        (
            "Mark, then call",
            format!("{UNPAID}; {PAID} if=read; charge stripe amount=49"),
            "ok lost lost lost",
        ),
        (
            "Lock, look up, call",
            locked("count stripe; charge stripe amount=49 if count=0"),
            "twice twice twice twice",
        ),
        (
            "Stable key",
            format!("{UNPAID}; charge stripe amount=49 id=invoice-7; {PAID}"),
            "ok ok twice twice",
        ),
        (
            "Create, store, confirm",
            format!(
                "read db payment; create stripe amount=49 if payment=0; \
                 write db payment=draft if=read if payment=0; read db payment; \
                 confirm stripe draft=payment; {PAID}"
            ),
            "ok ok ok ok",
        ),
        (
            "Key with a deadline",
            format!(
                "{UNPAID}; read db sent; write db sent=now if=read if sent=0; read db sent; \
                 stop if now > sent+12h; charge stripe amount=49 id=invoice-7; {PAID}"
            ),
            "ok ok twice twice",
        ),
    ]
}

#[test]
fn each_design_fails_under_exactly_its_faults() {
    for (name, job, expected) in designs() {
        let cells = COLUMNS.map(|faults| {
            let found = verdict(&format!(
                "{HEADER}faults {faults}\njob bill\n{}\n",
                job.replace("; ", "\n")
            ));
            match found.status {
                Status::Holds => "ok".to_owned(),
                Status::Broken => found.subject,
                other => format!("{other:?}"),
            }
        });
        assert_eq!(cells.join(" "), expected, "{name}");
    }
}
