//! User-facing descriptions of rules.

/// A rule's name, description and references.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct RuleInfo {
    /// The display name, such as `strict fencing`.
    pub name: &'static str,
    /// A short description.
    pub sentence: &'static str,
    /// The paper and section that cover the rule. The Leader paper is *The Leader You Never
    /// Elected*; the 2PC paper is *Coordinator Failure Domains in Durable-Object 2PC*.
    pub paper: &'static str,
    /// The ID in `lessons/cases.toml` of the failure that the rule prevents, or `–` for none.
    pub case: &'static str,
}
