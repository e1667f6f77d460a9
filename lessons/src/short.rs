//! A lesson's short version, for workshops: its key steps, one or two votes and one takeaway screen.
//!
//! It is published like any lesson, under the full lesson's slug with a suffix.

const SUFFIX: &str = "-short";

/// The slug of a lesson's short version, which may not exist.
pub fn short_slug(slug: &str) -> String {
    format!("{slug}{SUFFIX}")
}

/// Whether `slug` names a short version.
pub fn is_short(slug: &str) -> bool {
    slug.ends_with(SUFFIX)
}

/// The slug of the full lesson. Any other slug is returned unchanged.
pub fn full_slug(slug: &str) -> &str {
    slug.strip_suffix(SUFFIX).unwrap_or(slug)
}
