//! What states share until one of them changes it.

use std::hash::{Hash, Hasher};
use std::ops::Deref;
use std::sync::{Arc, OnceLock};

use crate::explorer::fingerprint;

/// One party of a state. A step changes one or two of them, so the others are neither copied nor
/// hashed again. With all of them hashed for each state, that took two fifths of a search.
#[derive(Debug)]
pub(crate) struct Part<T>(Arc<Known<T>>);

#[derive(Clone, Debug)]
struct Known<T> {
    it: T,
    /// Its fingerprint, once somebody has asked.
    fingerprint: OnceLock<u64>,
}

impl<T> Part<T> {
    pub(crate) fn new(it: T) -> Self {
        Self(Arc::new(Known { it, fingerprint: OnceLock::new() }))
    }
}

impl<T: Clone> Part<T> {
    /// To change it, for this state alone.
    pub(crate) fn make_mut(&mut self) -> &mut T {
        let known = Arc::make_mut(&mut self.0);
        known.fingerprint = OnceLock::new();
        &mut known.it
    }
}

impl<T> Clone for Part<T> {
    fn clone(&self) -> Self {
        Self(Arc::clone(&self.0))
    }
}

impl<T> Deref for Part<T> {
    type Target = T;

    fn deref(&self) -> &T {
        &self.0.it
    }
}

impl<T: PartialEq> PartialEq for Part<T> {
    fn eq(&self, other: &Self) -> bool {
        **self == **other
    }
}

impl<T: Eq> Eq for Part<T> {}

impl<T: Hash> Hash for Part<T> {
    fn hash<H: Hasher>(&self, state: &mut H) {
        state.write_u64(*self.0.fingerprint.get_or_init(|| fingerprint(&**self)));
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_changed_part_has_another_fingerprint_and_its_copy_the_old_one() {
        let old = Part::new(vec![1]);
        let before = fingerprint(&old);
        let mut new = old.clone();
        new.make_mut().push(2);
        assert_eq!(fingerprint(&old), before);
        assert_eq!(fingerprint(&new), fingerprint(&Part::new(vec![1, 2])));
        assert_ne!(fingerprint(&new), before);
        assert_eq!((&*old, &*new), (&vec![1], &vec![1, 2]));
    }
}
