//! Turns a generated model's template into source code.

use std::collections::HashMap;

use crate::Random;

/// Names that resemble each other, the objects' calls or the script language's words. Their order
/// differs from that of the template's names, so a result that depends on sorting changes.
const NAMES: [&str; 16] = [
    "zebra", "a", "aa", "b2", "jobLock", "step", "wait", "pause", "balance", "holder", "expect",
    "total", "ledger", "zz", "model", "next",
];

/// Replaces each `@name` and each `~seconds`.
fn fill(template: &str, mut replace: impl FnMut(char, &str) -> String) -> String {
    let (mut source, mut rest) = (String::new(), template);
    while let Some(start) = rest.find(['@', '~']) {
        let tail = &rest[start + 1..];
        let end = tail.find(|it: char| !it.is_ascii_alphanumeric()).unwrap_or(tail.len());
        source += &rest[..start];
        source += &replace(rest.as_bytes()[start].into(), &tail[..end]);
        rest = &tail[end..];
    }
    Vec::from_iter((source + rest).lines().map(str::trim)).join("\n")
}

/// Keeps the template's names, and gives each duration in seconds.
pub(crate) fn plainly(template: &str) -> String {
    fill(template, |sign, word| if sign == '@' { word.into() } else { format!("{word} * SECONDS") })
}

/// Gives each name another, and spells each duration in one of several ways.
pub(crate) fn randomly(template: &str, random: &mut Random) -> String {
    let (mut unused, mut names) = (NAMES.to_vec(), HashMap::new());
    fill(template, |sign, word| {
        if sign == '@' {
            let name = names.entry(word.to_owned());
            return (*name.or_insert_with(|| unused.swap_remove(random.below(unused.len()))))
                .into();
        }
        let seconds: u64 = word.parse().unwrap();
        random.pick(&[
            format!("{seconds}_000"),
            format!("SECONDS * {seconds}"),
            format!("Math.floor({seconds} * MINUTES / 60)"),
            format!("Math.trunc(HOURS * {seconds} / 3600)"),
            format!("({} * SECONDS + 1000)", seconds - 1),
        ])
    })
}
