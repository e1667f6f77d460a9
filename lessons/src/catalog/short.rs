//! A lesson's short versions, for workshops: its key steps, up to two votes and one takeaway screen.
//!
//! Each is published like any lesson, under the full lesson's slug with a suffix.

/// A kind of short version. Its name is the slug's suffix, and the section in the lesson's file.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Version {
    /// For a workshop, in which it follows the earlier lessons.
    Short,
    /// For the ten-minute demo. It needs no earlier lesson.
    Demo,
}

impl Version {
    /// Every kind.
    pub const ALL: &[Self] = &[Self::Short, Self::Demo];

    /// `short` or `demo`.
    pub fn name(self) -> &'static str {
        match self {
            Self::Short => "short",
            Self::Demo => "demo",
        }
    }

    /// The kind of short version that `slug` names, if it names one.
    pub fn of(slug: &str) -> Option<Self> {
        let (_, suffix) = slug.rsplit_once('-')?;
        Self::ALL.iter().copied().find(|version| version.name() == suffix)
    }

    /// The slug of this version of a lesson, which may not exist.
    pub fn slug(self, full_slug: &str) -> String {
        format!("{full_slug}-{}", self.name())
    }
}

/// Whether `slug` names a short version of any kind.
pub fn is_short(slug: &str) -> bool {
    Version::of(slug).is_some()
}

/// The slug of the full lesson. Any other slug is returned unchanged.
pub fn full_slug(slug: &str) -> &str {
    slug.rsplit_once('-').filter(|_| is_short(slug)).map_or(slug, |(full, _)| full)
}
