//! Recovery from storage loss, based on a loss counter that survives in the host's record.
//!
//! The counter acts as an epoch: tokens, versions and sequence numbers resume above any value that
//! could have been issued before. High-water marks and key ownership cannot be reconstructed, so
//! the object rejects requests and returns the count. A client echoes it as `after_loss` to confirm
//! that it has refreshed its grant or shard map since the loss.

/// The size of each epoch's range: more numbers than an object issues between two losses.
const NUMBERS_PER_EPOCH: u64 = 1_000_000_000;

/// The base value for counters after `n_losses` losses.
pub(crate) const fn first_number(n_losses: u64) -> u64 {
    n_losses.saturating_mul(NUMBERS_PER_EPOCH)
}

/// The number of losses that had occurred when `number` was issued.
pub(crate) const fn losses_before(number: u64) -> u64 {
    number / NUMBERS_PER_EPOCH
}
