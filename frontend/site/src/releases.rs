//! The releases before this build, from `cli/releases.json`.
//!
//! A site keeps serving the CLI under each one's archive name.

use serde::Deserialize;

#[derive(Deserialize)]
pub struct Release {
    pub version: &'static str,
    pub commit: &'static str,
}

/// Oldest first.
pub fn all() -> Vec<Release> {
    serde_json::from_str(include_str!("../../../cli/releases.json")).expect("a list of releases")
}

#[cfg(test)]
mod tests {
    use super::*;

    /// `deploy` rejects a downgrade by comparing versions. If a new stored format shared its version
    /// with a release, that release's archive could deploy over data that it cannot read.
    #[test]
    fn every_build_has_a_newer_version_than_the_releases_before_it() {
        let mut versions: Vec<_> = all().iter().map(|release| release.version).collect();
        versions.push(env!("CARGO_PKG_VERSION"));
        let numbers = |version: &str| -> Vec<u32> {
            version.split('.').map(|number| number.parse().unwrap()).collect()
        };
        let is_rising = versions.is_sorted_by(|older, newer| numbers(older) < numbers(newer));
        assert!(is_rising, "{versions:?}: raise the version, as docs/releases.md describes");
    }

    #[test]
    fn the_manual_names_the_last_release() {
        let Release { version, commit } = all().pop().unwrap();
        let last = format!("the last release, `{commit}` ({version})");
        assert!(include_str!("../../../docs/compatibility.md").contains(&last), "{last}");
    }
}
