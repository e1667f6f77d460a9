//! The SQL of a page, taken from its Markdown: what readers copy is what the tests run.

use std::fmt::Write as _;

/// The contents of a page's `sql` code blocks.
pub(crate) fn sql_blocks(markdown: &str) -> Vec<&str> {
    let blocks = markdown.split("```sql\n").skip(1);
    blocks.map(|rest| rest.split_once("```").expect("the block is closed").0.trim_end()).collect()
}

/// Every block of SQL, in the order of the page.
/// A test names them all, so a new one cannot be left out.
pub(crate) fn statements<const N: usize>(markdown: &'static str) -> [&'static str; N] {
    let blocks = sql_blocks(markdown);
    let found = blocks.len();
    blocks.try_into().unwrap_or_else(|_| panic!("{found} blocks, and the test runs {N}"))
}

/// What the page says that PostgreSQL said in this experiment, a line for each step.
pub(crate) fn said(markdown: &'static str, experiment: &str) -> Vec<&'static str> {
    let begin = format!("\n```experiment {experiment}\n");
    let (_, rest) = markdown.split_once(&begin).expect("the experiment");
    rest.split_once("\n```").expect("the end of the block").0.lines().collect()
}

/// The statement with its `:names` bound to these values, as a program's library does it.
pub(crate) fn bound(statement: &str, values: &[(&str, &str)]) -> String {
    let mut parts = statement.split(':');
    let mut sql = parts.next().unwrap_or_default().to_owned();
    for part in parts {
        let end = part.find(|letter: char| !letter.is_alphanumeric() && letter != '_');
        let (name, rest) = part.split_at(end.unwrap_or(part.len()));
        let index = values.iter().position(|(known, _)| *known == name);
        let index = index.unwrap_or_else(|| panic!(":{name} has no value"));
        write!(sql, "${}{rest}", index + 1).expect("a string takes all");
    }
    let values: Vec<_> = values.iter().map(|(_, value)| format!("'{value}'")).collect();
    format!("PREPARE it AS {sql} EXECUTE it ({}); DEALLOCATE it;", values.join(", "))
}
