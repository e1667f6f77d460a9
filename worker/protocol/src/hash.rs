//! The FNV-1a hash, which is not cryptographic.
//!
//! Its results appear in message IDs, links and saved progress, so they must never change.

const PRIME_64: u64 = 0x100_0000_01b3;

/// The 64-bit FNV-1a hash.
pub fn fnv1a_64(bytes: impl IntoIterator<Item = u8>) -> u64 {
    fnv1a(0xcbf2_9ce4_8422_2325, PRIME_64, bytes)
}

/// The 32-bit FNV-1a hash.
pub fn fnv1a_32(bytes: impl IntoIterator<Item = u8>) -> u32 {
    fnv1a(0x811c_9dc5, 0x0100_0193, bytes) as u32
}

/// Stands in for a real bucket's content hash. Its 32 bits differ from [`fnv1a_32`].
pub(crate) fn content_hash(content: &str) -> u64 {
    fnv1a(0xcbf2_9ce4, PRIME_64, content.bytes()) & 0xffff_ffff
}

fn fnv1a(basis: u64, prime: u64, bytes: impl IntoIterator<Item = u8>) -> u64 {
    bytes.into_iter().fold(basis, |hash, byte| (hash ^ u64::from(byte)).wrapping_mul(prime))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn results_are_pinned() {
        assert_eq!(fnv1a_64(*b"fencepost"), 0xa440_f4ec_5da2_9ab8);
        assert_eq!(fnv1a_32(*b"fencepost"), 0x92ae_4f78);
        assert_eq!(content_hash("fencepost"), 0x3844_b247);
    }
}
