//! What a rule says, where it comes from, and which case it answers.

/// A rule in words.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Meaning {
    /// What a person calls it: `strict guard`.
    pub name: &'static str,
    /// What it says, in one sentence.
    pub sentence: &'static str,
    /// Where the paper has it; the Leader paper is *The Leader You Never Elected*, the 2PC paper
    /// *Coordinator Failure Domains in Durable-Object 2PC*.
    pub paper: &'static str,
    /// The case that it answers, by its number in `lessons/cases.toml`; `–` for none.
    pub case: &'static str,
}
