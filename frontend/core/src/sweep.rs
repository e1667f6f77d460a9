//! Sizes the tests that try thousands of cases. They take a fixed sample, unless
//! `FENCEPOST_SWEEPS` is `full`, as it is in the extended tier.

use std::env;

/// A prime, so that the sample does not follow a period in the cases.
const STRIDE: usize = 13;

pub(crate) fn is_full() -> bool {
    let value = env::var("FENCEPOST_SWEEPS").unwrap_or_default();
    assert!(
        matches!(&*value, "" | "full"),
        "FENCEPOST_SWEEPS is `{value}`: use `full`, or unset it"
    );
    !value.is_empty()
}

pub(crate) fn cases<I: IntoIterator>(all: I) -> impl Iterator<Item = I::Item> {
    all.into_iter().step_by(if is_full() { 1 } else { STRIDE })
}
