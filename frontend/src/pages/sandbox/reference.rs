//! Examples of the commands that the open scenario accepts, from the script language's reference.

use leptos::prelude::*;
use protocol::ids::NodeId;
use script::{Declarations, REFERENCE, parse, parse_command};

/// A command, and what it does.
type Example = (String, &'static str);

/// Renders the examples as buttons, which pass their command to `on_choose`.
pub(super) fn commands(declarations: &Declarations, on_choose: Callback<String>) -> AnyView {
    let button = move |(command, meaning): Example| {
        let text = command.clone();
        view! {
            <button class="card-button" type="button" on:click=move |_| on_choose.run(command.clone())>
                <b class="mono" translate="no">{text}</b> " " <span>{meaning}</span>
            </button>
        }
    };
    let sections = examples(declarations).into_iter().map(|(heading, examples)| {
        view! { <h2 class="eyebrow">{heading}</h2> {examples.into_iter().map(button).collect_view()} }
    });
    view! {
        <div class="command-examples" role="region" aria-label="Example commands">
            {sections.collect_view()}
        </div>
    }
    .into_any()
}

/// The reference's commands that `declarations` can run, with its names, by section.
fn examples(declarations: &Declarations) -> Vec<(&'static str, Vec<Example>)> {
    let [(_, header), sections @ ..] = &REFERENCE;
    let header: Vec<_> = header.iter().map(|(line, _)| *line).collect();
    let reference = parse(&header.join("\n")).expect("a test parses the reference");
    let names = counterparts(&reference.declarations, declarations);
    let adapt = |(line, meaning): &(&str, &'static str)| {
        let command = renamed(line, &names)?;
        // The check of a response is valid only in a script.
        parse_command(declarations, &command).is_ok().then_some((command, *meaning))
    };
    let sections = sections
        .iter()
        .map(|(heading, lines)| (*heading, lines.iter().filter_map(adapt).collect()));
    sections.filter(|(_, examples): &(_, Vec<_>)| !examples.is_empty()).collect()
}

/// Pairs the nth node of each kind in `reference` with the nth of that kind in `declarations`, if it has one.
fn counterparts(
    reference: &Declarations,
    declarations: &Declarations,
) -> Vec<(NodeId, Option<NodeId>)> {
    let mut unused: Vec<_> = declarations.nodes().collect();
    let pair = |node: NodeId| {
        let position = unused.iter().position(|it| it.object_kind() == node.object_kind());
        (node, position.map(|position| unused.remove(position)))
    };
    reference.nodes().map(pair).collect()
}

/// Replaces each node's name in `line`. Returns `None` if one has no counterpart.
fn renamed(line: &str, names: &[(NodeId, Option<NodeId>)]) -> Option<String> {
    let is_separator = |it: char| !it.is_alphanumeric();
    let rename = |part: &str| {
        let (word, separator) = part.split_at(part.trim_end_matches(is_separator).len());
        match names.iter().find(|(node, _)| node.name() == word) {
            Some((_, counterpart)) => Some(format!("{}{separator}", counterpart.as_ref()?.name())),
            None => Some(part.to_owned()),
        }
    };
    line.split_inclusive(is_separator).map(rename).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    fn listed(declarations: &str) -> Vec<String> {
        let sections = examples(&parse(declarations).unwrap().declarations).into_iter();
        sections.flat_map(|(_, examples)| examples).map(|(command, _)| command).collect()
    }

    #[test]
    fn examples_use_the_names_of_the_scenario() {
        let commands =
            listed("clients Web\nlease lock\nresource db\naccount bob acct-2\ntransaction tx-1");
        for expected in [
            "Web acquire lock ttl=2s",
            "Web write db balance=Web.balance+20",
            "start Web run tx-1 bob-30 acct-2+30",
            "hold tx-1 prepare to=bob",
        ] {
            assert!(commands.iter().any(|it| it == expected), "{expected}: {commands:?}");
        }
    }

    #[test]
    fn examples_omit_the_objects_that_the_scenario_lacks() {
        let commands = listed("clients A\nresource orders");
        assert!(commands.iter().any(|it| it == "A read orders balance"));
        assert!(commands.iter().all(|it| !it.contains("acquire") && !it.contains("crash orders")));
    }
}
