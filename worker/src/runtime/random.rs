//! Random secrets and room codes.

/// An unguessable capability: 26 base32 characters, or 130 bits.
pub(crate) fn secret() -> worker::Result<String> {
    random_string(b"abcdefghijklmnopqrstuvwxyz234567", 26)
}

/// A 128-bit secret that may appear in a URL. Cloudflare's logs redact 32 hexadecimal digits.
pub(crate) fn url_secret() -> worker::Result<String> {
    random_string(b"0123456789abcdef", 32)
}

/// A six-letter code that is easy to read aloud and type.
pub(crate) fn room_code() -> worker::Result<String> {
    random_string(NEW_ROOM_LETTERS, ROOM_CODE_LENGTH)
}

/// Has no vowels, because a code is projected for an hour and must not spell a word.
const NEW_ROOM_LETTERS: &[u8] = b"bcdfghjkmnpqrstvwxz";
/// The letters of any stored room's code. Omits the easily confused `i`, `l` and `o`.
pub(crate) const ROOM_LETTERS: &[u8] = b"abcdefghjkmnpqrstuvwxyz";
pub(crate) const ROOM_CODE_LENGTH: usize = 6;

fn random_string(alphabet: &[u8], n: usize) -> worker::Result<String> {
    let mut bytes = vec![0; n];
    getrandom::fill(&mut bytes).map_err(|error| error.to_string())?;
    let letter = |byte: &u8| alphabet.get(usize::from(*byte) % alphabet.len());
    Ok(bytes.iter().filter_map(letter).map(|byte| char::from(*byte)).collect())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn new_room_codes_are_valid_and_have_no_vowels() {
        let codes: String = (0..100).map(|_| room_code().unwrap()).collect();
        assert!(codes.bytes().all(|it| ROOM_LETTERS.contains(&it) && !b"aeiouy".contains(&it)));
    }
}
