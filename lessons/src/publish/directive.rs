//! Parses the lines of a lesson that are data instead of prose: `@NAME [VARIANT|VARIANT] VALUE`.

use crate::lesson::RowLabel;
use script::VariantFilter;

/// A longer caption takes a third line on a laptop.
pub(super) const CAPTION_CHARS_MAX: usize = 110;

#[derive(Clone, Debug)]
pub(super) struct Directive {
    pub(super) name: String,
    /// The variants that it applies to. Without brackets, it applies to all.
    pub(super) only: VariantFilter,
    pub(super) value: String,
}

impl Directive {
    /// Returns `None` for a line of prose.
    pub(super) fn parse(line: &str) -> Option<Self> {
        let line = line.strip_prefix('@')?;
        let (name, rest) = line.split_once(' ').unwrap_or((line, ""));
        let filtered = rest.strip_prefix('[').and_then(|rest| rest.split_once(']'));
        let (variants, value) = match filtered {
            Some((variants, value)) => (variants.split('|').map(str::to_owned).collect(), value),
            None => (Vec::new(), rest),
        };
        Some(Self {
            name: name.to_owned(),
            only: VariantFilter(variants),
            value: value.trim().to_owned(),
        })
    }

    /// Splits a value of the form `SUBJECT: TEXT`.
    pub(super) fn pair(&self) -> Result<(&str, &str), String> {
        let pair = self.value.split_once(':').map(|(subject, text)| (subject, text.trim()));
        pair.ok_or_else(|| format!("@{} {}: add a colon and the text", self.name, self.value))
    }

    pub(super) fn words(&self) -> Vec<String> {
        self.value.split_whitespace().map(str::to_owned).collect()
    }
}

pub(super) fn check_length(text: &str, chars_max: usize) -> Result<(), String> {
    let fits = (1..=chars_max).contains(&text.chars().count());
    fits.then_some(()).ok_or_else(|| format!("write 1 to {chars_max} characters"))
}

pub(super) fn set_once(
    field: &mut Option<String>,
    text: &str,
    chars_max: usize,
) -> Result<(), String> {
    check_length(text, chars_max)?;
    field.replace(text.to_owned()).map_or(Ok(()), |_| Err("a variant has two".to_owned()))
}

/// Labels the next row of a sender and an operation.
pub(super) fn add_label(
    labels: &mut Vec<RowLabel>,
    (row, label): (&str, &str),
) -> Result<(), String> {
    let (sender, operation) = row.split_once('.').ok_or("write SENDER.OPERATION: LABEL")?;
    let is_same = |it: &&mut RowLabel| it.sender == sender && it.operation == operation;
    match labels.iter_mut().find(is_same) {
        Some(earlier) => earlier.labels.push(label.to_owned()),
        None => labels.push(RowLabel {
            sender: sender.to_owned(),
            operation: operation.to_owned(),
            labels: vec![label.to_owned()],
        }),
    }
    Ok(())
}
