//! The script language reference, shown below the editor and by the `help` command.

use leptos::prelude::*;
use lessons::script::{REFERENCE, parse_command, parse_timed};

/// Renders the entries whose example passes `include`, grouped by section.
pub(super) fn entries(include: impl Fn(&str) -> bool) -> AnyView {
    let sections = REFERENCE.iter().filter_map(|(heading, lines)| {
        let lines = lines.iter().filter(|(line, _)| include(line));
        let rows = lines.map(|(line, meaning)| {
            view! {
                <dt><code>{*line}</code></dt>
                <dd class="small soft">{*meaning}</dd>
            }
        });
        let rows: Vec<_> = rows.collect();
        (!rows.is_empty()).then(|| view! { <h2>{*heading}</h2> <dl>{rows}</dl> })
    });
    sections.collect_view().into_any()
}

/// Whether the command line accepts this example. Declarations are valid only in scripts.
pub(super) fn is_command(example: &str) -> bool {
    const DECLARATIONS: &str = "clients A B\nlease orders\nserver redis\nresource ledger\naccount alice bob\ntransaction rent";
    parse_timed(DECLARATIONS).is_ok_and(|script| parse_command(&script.cast, example).is_ok())
}

/// Whether the input asks for help.
pub(super) fn is_help(input: &str) -> bool {
    let word = input.split_whitespace().next().unwrap_or_default();
    ["help", "?", "--help", "-h"].iter().any(|known| word.eq_ignore_ascii_case(known))
}
