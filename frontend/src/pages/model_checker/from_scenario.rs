//! The search that a scene of the workbench asks for: its kind, and its rules.

use lessons::script::{Command, ObjectAct, Script};
use protocol::ids::ObjectKind;
use protocol::rules::Rules;

use super::{lease_form, transfer_form};

/// The address of that search.
pub(in crate::pages) fn address(script: &Script, variant: &str) -> String {
    let Ok(query) = web_sys::UrlSearchParams::new() else { return "/break".to_owned() };
    if script.cast.of_kind(ObjectKind::Transaction).next().is_some() {
        let mut asked = transfer_form::usual();
        asked.rules = rules(script, variant, ObjectKind::Transaction, asked.rules);
        transfer_form::to_address(&asked, &query);
    } else {
        let mut asked = lease_form::usual();
        asked.lease = rules(script, variant, ObjectKind::Lease, asked.lease);
        asked.fence = rules(script, variant, ObjectKind::Resource, asked.fence);
        lease_form::to_address(&asked, &query);
    }
    format!("/break?{}", String::from(query.to_string()))
}

/// What the rules of the first object of a kind have become in the scene.
fn rules<R: Rules>(script: &Script, variant: &str, kind: ObjectKind, usual: R) -> R {
    let Some(name) = script.cast.of_kind(kind).next() else { return usual };
    let steps = script.steps_of(variant).flat_map(|step| &step.lines);
    let lines = script.setup.iter().chain(steps).filter(|line| line.only.includes(variant));
    lines.fold(usual, |rules, line| match &line.command {
        Command::Object(node, ObjectAct::Rules(update))
            if node.object_kind() == Some(kind) && node.name() == name.as_str() =>
        {
            rules.updated(update).unwrap_or(rules)
        }
        _ => rules,
    })
}

#[cfg(test)]
mod tests {
    use lessons::script::parse;
    use protocol::fence::{FenceRules, Guard};

    use super::*;

    #[test]
    fn the_search_has_the_rules_that_the_scene_has_come_to() {
        let text = "clients A\nresource ledger\nresource other\nrules ledger published\n\
                    rules other guard=none\nstep one \"x\"\nrules ledger guard=at_least";
        let script = parse(text).expect("a script");
        let found = rules(&script, "", ObjectKind::Resource, FenceRules::repaired());
        assert_eq!(found, FenceRules { guard: Guard::AtLeast, ..FenceRules::published() });
    }
}
