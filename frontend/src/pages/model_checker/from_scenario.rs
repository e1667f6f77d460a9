//! Derives the model checker's settings (model and rules) from a sandbox scenario.

use model_checker::lease::property::LeaseProperty;
use model_checker::model::Property as _;
use protocol::ids::ObjectKind;
use protocol::rules::Rules;
use script::{Command, ObjectCommand, Script};

use super::query::url;
use super::{lease_form, transfer_form};

/// Returns the URL of a search with the scenario's rules.
pub(in crate::pages) fn search_url(script: &Script, variant: &str) -> String {
    let Ok(query) = web_sys::UrlSearchParams::new() else { return "/break".to_owned() };
    let mut invariant = None;
    if script.declarations.of_kind(ObjectKind::Transaction).next().is_some() {
        let mut model = transfer_form::default_model();
        model.rules = final_rules(script, variant, ObjectKind::Transaction, model.rules);
        transfer_form::write_query(&model, &query);
    } else {
        let mut model = lease_form::default_model();
        model.lease = final_rules(script, variant, ObjectKind::Lease, model.lease);
        model.fence = final_rules(script, variant, ObjectKind::Resource, model.fence);
        lease_form::write_query(&model, &query);
        // The course's fence allows a stale read, which would otherwise be the first counterexample.
        invariant = (!model.fence.fence_reads).then(|| LeaseProperty::NoOlderEffect.label());
    }
    url(&query, invariant)
}

/// Returns the rules of the first object of `kind` at the end of the scenario.
fn final_rules<R: Rules>(script: &Script, variant: &str, kind: ObjectKind, defaults: R) -> R {
    let Some(name) = script.declarations.of_kind(kind).next() else { return defaults };
    let steps = script.steps_of(variant).flat_map(|step| &step.lines);
    let lines = script.setup.iter().chain(steps).filter(|line| line.only.includes(variant));
    lines.fold(defaults, |rules, line| match &line.command {
        Command::Object(node, ObjectCommand::Rules(update))
            if node.object_kind() == Some(kind) && node.name() == name.as_str() =>
        {
            rules.updated(update).unwrap_or(rules)
        }
        _ => rules,
    })
}

#[cfg(test)]
mod tests {
    use protocol::fence::{FenceRules, Guard};
    use script::parse;

    use super::*;

    #[test]
    fn final_rules_apply_every_update_to_the_first_object() {
        let text = "clients A\nresource ledger\nresource other\nrules ledger published\n\
                    rules other guard=none\nstep one \"x\"\nrules ledger guard=at_least";
        let script = parse(text).expect("a script");
        let rules = final_rules(&script, "", ObjectKind::Resource, FenceRules::repaired());
        assert_eq!(rules, FenceRules { guard: Guard::AtLeast, ..FenceRules::published() });
    }
}
