//! The syntax that header values share: lists, parameters and quoted strings (RFC 9110, 5.6).

/// Splits at each separator outside a quoted string. Trims the parts, and skips empty ones.
pub(crate) fn split(value: &str, separator: char) -> Vec<&str> {
    let (mut is_quoted, mut is_escaped) = (false, false);
    let parts = value.split(|character| {
        is_quoted ^= character == '"' && !is_escaped;
        is_escaped = is_quoted && character == '\\' && !is_escaped;
        character == separator && !is_quoted
    });
    parts.map(str::trim).filter(|part| !part.is_empty()).collect()
}

/// The media type in lowercase, without its parameters.
pub(crate) fn media_type(value: &str) -> String {
    value.split(';').next().unwrap_or_default().trim().to_ascii_lowercase()
}

/// The unquoted value of a parameter. Its name is case-insensitive.
pub(crate) fn parameter(element: &str, name: &str) -> Option<String> {
    let mut pairs = split(element, ';').into_iter().filter_map(|pair| pair.split_once('='));
    pairs.find(|(key, _)| key.eq_ignore_ascii_case(name)).map(|(_, value)| unquote(value))
}

/// The `q` parameter in thousandths. A missing or invalid one counts as 1.
pub(crate) fn weight(element: &str) -> u64 {
    let q = parameter(element, "q").unwrap_or_default();
    // Java's HTTP client omits the leading zero.
    let fraction = if q == "0" { Some("") } else { q.trim_start_matches('0').strip_prefix('.') };
    fraction.and_then(|digits| format!("{digits:0<3.3}").parse().ok()).unwrap_or(1_000)
}

fn unquote(value: &str) -> String {
    let Some(quoted) = value.strip_prefix('"').and_then(|rest| rest.strip_suffix('"')) else {
        return value.to_owned();
    };
    let mut is_escape = false;
    let characters = quoted.chars().filter(|character| {
        is_escape = *character == '\\' && !is_escape;
        !is_escape
    });
    characters.collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_quoted_string_can_contain_separators_and_escapes() {
        let first = r#"a;X="1,\";y=2\\" ; y=3"#;
        assert_eq!(split(&format!(" ,{first},,\tb"), ','), [first, "b"]);
        assert_eq!(parameter(first, "x").unwrap(), r#"1,";y=2\"#);
        assert_eq!(parameter(first, "y").unwrap(), "3");
    }

    #[test]
    fn weights_are_in_thousandths() {
        let weights = ["0", "0.", "0.000", "0.001", ".2", "0.25", "1", "1.0", "", "0.x"]
            .map(|q| weight(&format!("a;q={q}")));
        assert_eq!(weights, [0, 0, 0, 1, 200, 250, 1_000, 1_000, 1_000, 1_000]);
    }
}
