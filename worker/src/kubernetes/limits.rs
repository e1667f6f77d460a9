//! Size limits for Leases and patches.

use serde_json::Value as Json;

use super::json::{entries, items};
use super::status::Status;

/// The maximum size of a Lease as JSON, so that patches cannot grow it without bound.
const LEASE_BYTES_MAX: usize = 64 * 1024;
const DEPTH_MAX: usize = 16;
/// Also limits the operations in a JSON Patch.
pub(super) const LIST_LENGTH_MAX: usize = 64;

/// Bounds the memory, stack and CPU time that a Lease or a patch can use.
pub(super) fn check_size(value: &Json) -> Result<(), Status> {
    fn fits(value: &Json, depth: usize) -> bool {
        let mut children = items(value).iter().chain(entries(value).map(|(_, child)| child));
        depth <= DEPTH_MAX
            && items(value).len() <= LIST_LENGTH_MAX
            && children.all(|child| fits(child, depth + 1))
    }
    if fits(value, 0) && value.to_string().len() <= LEASE_BYTES_MAX {
        return Ok(());
    }
    Err(too_large())
}

pub(super) fn too_large() -> Status {
    Status::too_large(format!(
        "the Lease or patch is too large: use at most {LEASE_BYTES_MAX} bytes, {DEPTH_MAX} levels \
         of nesting and {LIST_LENGTH_MAX} items per array"
    ))
}
