//! Names that nobody can guess, and a few that one can read out.

use crate::problem::Problem;

/// 26 letters of 32 each: 130 random bits. Knowing it is a permission.
pub(crate) fn secret() -> Result<String, Problem> {
    letters(b"abcdefghijklmnopqrstuvwxyz234567", 26)
}

/// Six letters that nobody takes for one another, for a room that people type in.
pub(crate) fn room_code() -> Result<String, Problem> {
    letters(ROOM_LETTERS, ROOM_CODE_LENGTH)
}

/// Without `i`, `l` and `o`.
pub(crate) const ROOM_LETTERS: &[u8] = b"abcdefghjkmnpqrstuvwxyz";
pub(crate) const ROOM_CODE_LENGTH: usize = 6;

fn letters(alphabet: &[u8], n: usize) -> Result<String, Problem> {
    let mut bytes = vec![0; n];
    getrandom::fill(&mut bytes).map_err(|error| Problem::Internal(error.to_string()))?;
    let letter = |byte: &u8| alphabet.get(usize::from(*byte) % alphabet.len());
    Ok(bytes.iter().filter_map(letter).map(|byte| char::from(*byte)).collect())
}
