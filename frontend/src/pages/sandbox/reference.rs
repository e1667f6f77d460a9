//! Lists the commands that the command line accepts, from the script language's reference.

use leptos::prelude::*;
use lessons::script::{REFERENCE, parse_command, parse_timed};

/// Renders an example of each command, grouped by section.
pub(super) fn commands() -> AnyView {
    const DECLARATIONS: &str = "clients A B\nlease lock\nserver redis\nresource ledger\naccount alice bob\ntransaction rent";
    let cast = parse_timed(DECLARATIONS).expect("valid declarations").cast.clone();
    let [_declarations, sections @ ..] = &REFERENCE;
    let sections = sections.iter().filter_map(|(heading, lines)| {
        // The check of a response is valid only in a script.
        let lines = lines.iter().filter(|(line, _)| parse_command(&cast, line).is_ok());
        let rows = lines.map(|(line, meaning)| {
            view! {
                <dt><code>{*line}</code></dt>
                <dd class="small soft">{*meaning}</dd>
            }
        });
        let rows: Vec<_> = rows.collect();
        (!rows.is_empty()).then(|| view! { <h2 class="eyebrow">{*heading}</h2> <dl>{rows}</dl> })
    });
    view! {
        <div class="command-examples" role="region" aria-label="Example commands" tabindex="0">
            {sections.collect_view()}
        </div>
    }
    .into_any()
}
