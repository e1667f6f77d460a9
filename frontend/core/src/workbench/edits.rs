//! Changes that the editor makes to a file for the user. Each keeps the rest of the text as it is.

use std::ops::Range;

use script::{JobFault, is_model, parse};

/// The offset in `text` at which to insert what, so that its model imports `name`. `None` if it
/// does so already, or has no import to extend.
pub fn import_of(text: &str, name: &str) -> Option<(usize, String)> {
    let source = ["\"fencepost\"", "'fencepost'"].iter().filter_map(|it| text.find(it)).min()?;
    let start = text[..source].rfind('{')? + 1;
    let names = text[start..source].split('}').next()?.trim_end();
    if names.split(',').any(|other| other.trim() == name) {
        return None;
    }
    let separator = if names.is_empty() || names.ends_with(',') { " " } else { ", " };
    Some((start + names.len(), format!("{separator}{name}")))
}

/// `file` with exactly these faults for the search of `variant`. `None` if it names its faults in a
/// way that only the user can change, such as through a constant.
pub fn with_faults(file: &str, variant: &str, faults: &[JobFault]) -> Option<String> {
    let names = |quote: &str| Vec::from_iter(faults.iter().map(|it| format!("{quote}{it}{quote}")));
    let mut text = file.to_owned();
    if is_model(file) {
        let call = format!("faults([{}])", names("\"").join(", "));
        match statement(file, "faults(", ")") {
            Some(range) => text.replace_range(range, &call),
            None => text = format!("{}\n{call};\n", file.trim_end()),
        }
        import_of(&text, "faults").inspect(|(at, name)| text.insert_str(*at, name));
    } else {
        // A script's own line overrides what its models say.
        let line = format!("faults {}\n", names("").join(" "));
        let end_of_header = script::start_of_steps(file).unwrap_or(file.len());
        match statement(file, "faults ", "\n") {
            Some(range) => text.replace_range(range, &line),
            None => {
                let at = file[..end_of_header].trim_end().len();
                text.insert_str(at, &format!("\n{}", line.trim_end()));
            }
        }
    }
    let script = parse(&super::findings::Subject::of(&text, variant)?.file).ok()?;
    (script.searched_faults(variant) == faults).then_some(text)
}

/// The range from the last line that has `start` as its first word, through the next `end`.
fn statement(text: &str, start: &str, end: &str) -> Option<Range<usize>> {
    let begins_line =
        |at: &usize| text[..*at].rsplit('\n').next().is_some_and(|it| it.trim().is_empty());
    let at = text.rmatch_indices(start).map(|(at, _)| at).find(begins_line)?;
    Some(at..text[at..].find(end).map_or(text.len(), |length| at + length + end.len()))
}
