//! A copy-on-write pointer that caches its value's hash.

use std::hash::{Hash, Hasher};
use std::ops::Deref;
use std::sync::{Arc, OnceLock};

use crate::explorer::fingerprint;

/// A node's state, shared between global states. A step changes only one or two nodes, so the rest
/// are neither cloned nor rehashed. Without the cache, hashing takes about 40% of the search time.
#[derive(Debug)]
pub(crate) struct HashedArc<T>(Arc<Inner<T>>);

#[derive(Clone, Debug)]
struct Inner<T> {
    value: T,
    /// Computed on first use.
    fingerprint: OnceLock<u64>,
}

impl<T> HashedArc<T> {
    pub(crate) fn new(value: T) -> Self {
        Self(Arc::new(Inner { value, fingerprint: OnceLock::new() }))
    }
}

impl<T: Clone> HashedArc<T> {
    /// Clones the value if it is shared, and invalidates the cached hash.
    pub(crate) fn make_mut(&mut self) -> &mut T {
        let inner = Arc::make_mut(&mut self.0);
        inner.fingerprint = OnceLock::new();
        &mut inner.value
    }
}

impl<T> Clone for HashedArc<T> {
    fn clone(&self) -> Self {
        Self(Arc::clone(&self.0))
    }
}

impl<T> Deref for HashedArc<T> {
    type Target = T;

    fn deref(&self) -> &T {
        &self.0.value
    }
}

impl<T: PartialEq> PartialEq for HashedArc<T> {
    fn eq(&self, other: &Self) -> bool {
        Arc::ptr_eq(&self.0, &other.0) || **self == **other
    }
}

impl<T: Eq> Eq for HashedArc<T> {}

impl<T: Hash> Hash for HashedArc<T> {
    fn hash<H: Hasher>(&self, state: &mut H) {
        state.write_u64(*self.0.fingerprint.get_or_init(|| fingerprint(&**self)));
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn make_mut_changes_only_the_mutated_clones_fingerprint() {
        let old = HashedArc::new(vec![1]);
        let before = fingerprint(&old);
        let mut new = old.clone();
        new.make_mut().push(2);
        assert_eq!(fingerprint(&old), before);
        assert_eq!(fingerprint(&new), fingerprint(&HashedArc::new(vec![1, 2])));
        assert_ne!(fingerprint(&new), before);
        assert_eq!((&*old, &*new), (&vec![1], &vec![1, 2]));
    }
}
