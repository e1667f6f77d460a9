//! Checks that all SQL in the course uses the schema in `fencepost.sql`.

use std::fs;
use std::path::Path;

use protocol::fence::outside::CREATE;

use crate::demo::SCRIPT;
use crate::postgres::Postgres;

/// The section of the script that creates the tables and the sample data.
pub(crate) fn schema() -> &'static str {
    let start = SCRIPT.find("-- Schema and sample data.").expect("the schema has a heading");
    let end = SCRIPT.find("-- End of schema.").expect("the schema has an end marker");
    &SCRIPT[start..end]
}

/// The contents of the `sql` code blocks in a page's text. A listing, which directly follows its
/// heading, has its own tables in `lessons/tests/recipes/tokens.test.mjs`.
fn sql_blocks(markdown: &str) -> Vec<&str> {
    let blocks = markdown.split("\n\n```sql\n").skip(1);
    blocks.map(|rest| rest.split_once("```").expect("the block is closed").0).collect()
}

/// Splits SQL into statements with normalized whitespace, dropping comments and `psql` commands.
fn split_statements(sql: &str) -> Vec<String> {
    let lines = sql.lines().filter(|line| !line.starts_with("--") && !line.starts_with('\\'));
    let text = lines.flat_map(str::split_whitespace).collect::<Vec<_>>().join(" ");
    text.split_inclusive(';').map(|statement| statement.trim().replace("( ", "(")).collect()
}

/// The path and Markdown of every lesson and article that has a SQL block.
fn pages_with_sql() -> Vec<(String, String)> {
    let lessons = Path::new(env!("CARGO_MANIFEST_DIR")).join("../../lessons");
    let pages: Vec<_> = test_support::folders_with(lessons.join("course"), "text.md")
        .into_iter()
        .map(|(_, folder)| folder.join("text.md"))
        .chain(test_support::files(lessons.join("articles"), "md"))
        .map(|path| (path.display().to_string(), fs::read_to_string(path).expect("a text file")))
        .filter(|(_, markdown)| !sql_blocks(markdown).is_empty())
        .collect();
    assert!(!pages.is_empty(), "found no page with SQL");
    pages
}

/// The script has no branches and stops at the first error, so the `demo` tests execute every
/// statement found here.
#[test]
fn every_printed_statement_is_in_the_script() {
    assert!(!SCRIPT.contains("\\if"), "a branch could skip a statement");
    let script = SCRIPT.replace("PREPARE fenced_write AS", "");
    let script = split_statements(&script.replace("PREPARE plain_write AS", ""));
    for (path, markdown) in pages_with_sql() {
        for statement in sql_blocks(&markdown).into_iter().flat_map(split_statements) {
            assert!(script.contains(&statement), "{path}: not in fencepost.sql: {statement}");
        }
    }
}

#[test]
fn every_page_with_sql_links_to_the_script() {
    for (path, markdown) in pages_with_sql() {
        assert!(markdown.contains("](/fencepost.sql)"), "{path}");
    }
}

/// A second `CREATE TABLE IF NOT EXISTS` with different columns would succeed silently.
#[test]
fn each_table_has_one_definition() {
    let server = Postgres::start(schema());
    let tables = server.query("SELECT tablename FROM pg_tables WHERE schemaname = 'public'");
    let script = split_statements(SCRIPT);
    let definitions = script.iter().filter(|sql| sql.starts_with("CREATE TABLE"));
    assert_eq!(definitions.count(), tables.lines().count());
}

#[test]
fn the_ledger_matches_the_workers_d1_table() {
    let d1_table = format!("{CREATE};");
    assert!(split_statements(schema()).iter().any(|sql| sql.eq_ignore_ascii_case(&d1_table)));
}
