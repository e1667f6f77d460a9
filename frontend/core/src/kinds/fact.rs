//! A labeled value on a rejection card: part of the rejected input or of the object's state.

/// A label and its value, such as `token` and `33`.
pub(crate) type Fact = (String, String);

pub(crate) fn fact(label: &str, value: impl ToString) -> Fact {
    (label.to_owned(), value.to_string())
}
