//! The actors and requests of one script variant, so that menus offer the script's own amounts.

use script::{ClientCommand, Command, Declarations, Script};

/// What the action menus need from a script.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Scenario {
    /// The clients and objects.
    pub declarations: Declarations,
    pub holds_time: bool,
    /// The clients' requests, in script order.
    pub(super) actions: Vec<ClientCommand>,
}

impl Scenario {
    /// Collects the requests that `variant` makes.
    pub fn new(script: &Script, variant: &str) -> Self {
        let lines =
            script.setup.iter().chain(script.steps_of(variant).flat_map(|step| &step.lines));
        let actions =
            lines.filter(|line| line.only.includes(variant)).filter_map(|line| {
                match &line.command {
                    Command::Client { action, .. } => Some(action.clone()),
                    _ => None,
                }
            });
        Self {
            declarations: script.declarations.clone(),
            holds_time: script.holds_time,
            actions: actions.collect(),
        }
    }
}

#[cfg(test)]
mod tests {
    use protocol::ids::ObjectKind::{self, Account, Transaction};
    use script::{parse, parse_command};

    use super::*;
    use crate::kinds::{self, menu_action::MenuAction};

    const SCRIPT: &str = r#"variant small "Small"
variant large "Large"
clients App
account alice bob carol
transaction gift spare
App open carol balance=250
step pay "Pay"
  [small] App run gift bob+60 carol-60 three-phase
  [large] App run gift carol-90 alice+40 bob+50
"#;

    /// The menu's button that runs a transaction or opens an account.
    fn main_button(variant: &str, kind: ObjectKind, name: &str) -> (String, String) {
        let scenario = Scenario::new(&parse(SCRIPT).expect("a script"), variant);
        let mut actions = kinds::menu_actions(kind, "App", name, &scenario).into_iter();
        let action = if kind == Transaction { actions.next() } else { actions.last() };
        let Some(MenuAction::Button { label, command }) = action else {
            panic!("no button for {name}")
        };
        parse_command(&scenario.declarations, &command).expect("a valid command");
        (label, command)
    }

    #[test]
    fn menus_offer_the_accounts_amounts_and_protocol_of_the_script() {
        let (label, command) = main_button("small", Transaction, "gift");
        assert_eq!(label, "Run gift: bob +$60, carol -$60");
        assert_eq!(command, "start App run gift bob+60 carol-60 three-phase");
        assert_eq!(
            main_button("large", Transaction, "gift").0,
            "Run gift: carol -$90, alice +$40, bob +$50"
        );
        assert_eq!(main_button("small", Account, "carol").0, "Open carol with $250");
    }

    #[test]
    fn objects_that_the_script_does_not_use_get_defaults() {
        assert_eq!(main_button("small", Transaction, "spare").0, "Run spare: alice -$30, bob +$30");
        assert_eq!(main_button("small", Account, "bob").0, "Open bob with $100");
    }
}
