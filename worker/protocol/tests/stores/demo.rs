//! Runs the downloadable `fencepost.sql` with `psql -f`.

use crate::postgres::Postgres;
use crate::schema::schema;

pub(crate) const SCRIPT: &str = include_str!("../../../../assets/fencepost.sql");

/// One line per step: its caption, then the rows and the command tag that it must produce.
const EXPECTED: &str = include_str!("demo.txt");

/// Runs the script and summarizes its output in the format of `EXPECTED`.
fn run_steps(server: &Postgres, user: &str) -> Vec<String> {
    let output = server.run_file(SCRIPT, &["--tuples-only", "--no-align", "--username", user]);
    let summarize = |step: &str| {
        let (caption, rest) = step.split_once('\n').expect("the step has a caption");
        let (_, result) = rest.rsplit_once(';').expect("the statement is echoed");
        let result = if result.is_empty() { "no rows" } else { result.trim() };
        format!("{caption} -> {}", result.replace('\n', ", "))
    };
    output.split("\n\n").filter(|block| block.starts_with('[')).map(summarize).collect()
}

#[test]
fn every_step_produces_its_expected_output() {
    let server = Postgres::start("CREATE ROLE unprivileged LOGIN;");
    assert_eq!(run_steps(&server, "unprivileged"), EXPECTED.lines().collect::<Vec<_>>());
}

#[test]
fn the_script_is_repeatable_and_leaves_nothing_behind() {
    let server = Postgres::start("");
    let catalog = "SELECT count(*) FROM pg_class; SELECT count(*) FROM pg_namespace;";
    let before = server.query(catalog);
    let output = server.run_file(SCRIPT, &[]);
    assert!(output.ends_with("\nROLLBACK\n"), "{output}");
    assert!(!output.contains("psql:"), "unexpected notice or warning: {output}");
    assert_eq!(server.run_file(&SCRIPT.repeat(2), &[]), output.repeat(2), "twice in one session");
    assert_eq!(server.query(catalog), before);
}

#[test]
fn the_script_never_accesses_existing_tables_with_the_same_names() {
    let server = Postgres::start(schema());
    let tables = server
        .query("SELECT string_agg(tablename, ',') FROM pg_tables WHERE schemaname = 'public'");
    // The exclusive locks make any access fail, even a read or a write that is rolled back.
    let mut owner = server.connect();
    assert_eq!(owner.query(&format!("BEGIN; LOCK {tables};")), "BEGIN LOCK TABLE");
    server.query("ALTER ROLE test SET lock_timeout = '5s'");
    assert_eq!(run_steps(&server, "test"), EXPECTED.lines().collect::<Vec<_>>());
}

/// The script is one transaction, in which `now()` never advances, so no lease could expire.
#[test]
fn deadlines_use_the_current_time() {
    let mut deadlines = SCRIPT.lines().filter(|line| line.contains("until"));
    assert_eq!(deadlines.find(|line| line.contains("now()")), None);
}
