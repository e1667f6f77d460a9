//! What each actor and each named value is called, and each client's letter and color.
//!
//! In our own scenarios an object is named by its role, such as "Lock service". An ID that a user
//! chose is shown as it was typed.

use std::sync::Arc;

use protocol::ids::{FencingToken, NodeId, ObjectKind};
use protocol::invariant::Field;
use protocol::trace::ValueNames;

use crate::wording::capitalize;

mod model;
mod values;

/// The IDs in the examples, challenges and counterexamples, without any number at their end.
const STOCK_IDS: &str = "orders lock job-lock ledger-lock jobs redis ledger log database wallet \
    alice bob carol dave payer payee tx t u north south west";

/// The stock IDs that take no article.
const PEOPLE: [&str; 4] = ["alice", "bob", "carol", "dave"];

/// Identifies a client wherever its name does not fit.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Badge {
    pub letter: char,
    /// The number of its color, from 0.
    pub color: usize,
}

impl Badge {
    /// The style sheet has this many colors for clients.
    pub const N_COLORS: usize = 3;
}

/// The names in one lab. By default, every object is called by its ID.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Names {
    /// The objects that can be named by role, in the order in which they are numbered.
    declared: Arc<Vec<NodeId>>,
    /// Whether a script has declared its nodes, of which there may be none.
    has_script: bool,
    uses_roles: bool,
    /// Whether a heuristic decision stands for a participant's own code, as in a challenge's fix.
    pub has_no_operator: bool,
    /// Whether fencing tokens and fences are hidden, because the lesson has yet to introduce them.
    pub hides_tokens: bool,
    /// What an author calls some objects, in mid-sentence form.
    story: Vec<(NodeId, String)>,
    badges: Arc<Vec<(NodeId, Badge)>>,
    values: Arc<ValueNames>,
    /// The values that a stated rule compares with dollars.
    amounts: Arc<Vec<Field>>,
    /// Empty unless the reader has the model's file in view.
    model: Arc<model::ModelNames>,
}

impl Names {
    /// A script that declares any ID of its own keeps all of its IDs.
    pub(super) fn declare(&mut self, objects: &[NodeId]) {
        self.has_script = true;
        self.uses_roles = objects.iter().all(is_stock);
        self.declared = objects.to_vec().into();
    }

    pub(super) fn add(&mut self, node: &NodeId) {
        if node.is_client() && self.badge(node.name()).is_none() {
            let badge =
                Badge { letter: self.letter(node), color: self.badges.len() % Badge::N_COLORS };
            Arc::make_mut(&mut self.badges).push((node.clone(), badge));
        } else if self.has_script && is_stock(node) && !self.declared.contains(node) {
            Arc::make_mut(&mut self.declared).push(node.clone());
        }
    }

    /// The same clients and values, with every object called by its ID.
    pub fn with_ids(&self) -> Self {
        Self { badges: self.badges.clone(), values: self.values.clone(), ..Self::default() }
    }

    /// The holder of a lock with this value: `client A` for `A-1`, which is A's default value.
    pub(crate) fn lock_holder(&self, value: &str) -> String {
        match value.strip_suffix("-1").filter(|client| self.badge(client).is_some()) {
            Some(client) => format!("client {client}"),
            None => format!("`{value}`"),
        }
    }

    /// ` with token 3`, unless tokens are hidden.
    pub(crate) fn with_token(&self, token: FencingToken) -> String {
        if self.hides_tokens { String::new() } else { format!(" with token {token}") }
    }

    /// ` (token 3)`, unless tokens are hidden.
    pub(crate) fn token_aside(&self, token: FencingToken) -> String {
        if self.hides_tokens { String::new() } else { format!(" (token {token})") }
    }

    pub(crate) fn n_clients(&self) -> usize {
        self.badges.len()
    }

    /// Names every declared object by its role, apart from those that `story` names.
    pub fn set_story(&mut self, story: &[(NodeId, String)]) {
        (self.uses_roles, self.story) = (true, story.to_vec());
    }

    /// The last digit of `worker-2`, or else the first letter that no other client has.
    fn letter(&self, client: &NodeId) -> char {
        let number = client.name().chars().next_back().filter(char::is_ascii_digit);
        let letters = client.name().chars().filter(char::is_ascii_alphabetic).chain('A'..='Z');
        let mut all = number.into_iter().chain(letters.map(|it| it.to_ascii_uppercase()));
        all.find(|it| self.badges.iter().all(|(_, taken)| taken.letter != *it)).unwrap_or('*')
    }

    pub fn badge(&self, client: &str) -> Option<Badge> {
        self.badges.iter().find(|(node, _)| node.name() == client).map(|(_, badge)| *badge)
    }

    /// The node on its column and its card: `Client A`, `Lock service`.
    pub fn title(&self, node: &NodeId) -> String {
        match node {
            NodeId::Client(name) if name.as_str().len() == 1 => format!("Client {name}"),
            _ => self.short(node),
        }
    }

    /// The node in a row: `A`, `Lock service`.
    pub fn short(&self, node: &NodeId) -> String {
        match self.role(node) {
            Some(role) => capitalize(role.strip_prefix("the ").unwrap_or(&role)),
            None => self.identifier(node).to_owned(),
        }
    }

    /// The node in a sentence: `client A`, `the lock service`. An ID is in backticks.
    pub fn phrase(&self, node: &NodeId) -> String {
        self.role(node).unwrap_or_else(|| self.declared_as(node))
    }

    /// What a client holds at `node`, in a sentence: `the lease`.
    pub(crate) fn lease(&self, node: &NodeId) -> String {
        self.role(node).map_or_else(|| self.declared_as(node), |_| "the lease".to_owned())
    }

    /// `None` if the node is called by its ID.
    pub fn role(&self, node: &NodeId) -> Option<String> {
        if let Some((_, name)) = self.story.iter().find(|(own, _)| own == node) {
            return Some(name.clone());
        }
        let (kind, id) = (node.object_kind().filter(|_| self.uses_roles)?, node.name());
        let peers = || self.declared.iter().filter(|other| other.object_kind() == Some(kind));
        let position = peers().position(|other| other == node)?;
        let numbered = |role: &str| match position {
            0 => format!("the {role}"),
            _ => format!("{role} {}", position + 1),
        };
        Some(match kind {
            ObjectKind::Server if peers().count() > 1 => format!("server {id}"),
            ObjectKind::Lease | ObjectKind::Server => numbered("lock service"),
            ObjectKind::Apiserver => numbered("API server"),
            ObjectKind::Transaction => numbered("coordinator"),
            ObjectKind::Account | ObjectKind::Acceptor | ObjectKind::Provider => capitalize(id),
            ObjectKind::Database => numbered("database"),
            ObjectKind::Cache if id == "redis" => "Redis".to_owned(),
            ObjectKind::Cache => numbered("cache"),
            _ if PEOPLE.contains(&id) => capitalize(id),
            ObjectKind::Resource | ObjectKind::Shard if id.contains('-') => id.to_owned(),
            ObjectKind::Resource | ObjectKind::Shard => format!("the {id}"),
        })
    }
}

fn is_stock(node: &NodeId) -> bool {
    let stem = node.name().trim_end_matches(|it: char| it.is_ascii_digit() || it == '-');
    !node.is_client() && STOCK_IDS.split(' ').any(|id| id == stem)
}

#[cfg(test)]
mod tests {
    use std::fs;
    use std::path::Path;

    use script::parse;

    use crate::playback::Playback;
    use crate::testing::test_logs::{node, shortest_wins};

    fn titles(text: &str) -> String {
        let script = parse(text).unwrap();
        let log = Playback::for_script(&script, "");
        let titles = script.declarations.objects.iter().map(|node| log.names().title(node));
        titles.collect::<Vec<_>>().join(", ")
    }

    #[test]
    fn our_objects_have_roles_and_a_users_keep_their_ids() {
        assert_eq!(
            titles("lease orders\nresource ledger\ntransaction t u"),
            "Lock service, Ledger, Coordinator, Coordinator 2"
        );
        assert_eq!(titles("lease orders\nresource invoices"), "orders, invoices");
        assert_eq!(Playback::default().names().title(&node("lease/orders")), "orders");
    }

    #[test]
    fn an_object_added_to_an_empty_scenario_has_the_name_that_a_reload_gives_it() {
        let empty = Playback::for_script(&parse("clients A").unwrap(), "");
        let (mut names, added) = (empty.names().clone(), node("transaction/tx-1"));
        names.add(&added);
        assert_eq!(names.title(&added), titles("clients A\ntransaction tx-1"));
    }

    #[test]
    fn every_challenge_and_every_example_without_a_job_is_named_by_role() {
        let examples = Path::new(env!("CARGO_MANIFEST_DIR")).join("../../lessons/scenes");
        for file in test_support::files(examples, "txt") {
            let script = parse(&fs::read_to_string(file).unwrap()).unwrap();
            // A job's example stands for a user's script, which keeps its own names.
            let uses_roles = Playback::for_script(&script, "").names().uses_roles;
            assert_eq!(uses_roles, script.models.is_empty(), "{}", script.title);
        }
        for (name, log, _) in shortest_wins() {
            assert!(log.names().uses_roles, "{name}");
        }
    }

    #[test]
    fn clients_have_different_letters() {
        let clients = "App Admin web-1 web-2 db-1";
        let log = Playback::for_script(&parse(&format!("clients {clients}")).unwrap(), "");
        let letters = clients.split(' ').map(|it| log.names().badge(it).unwrap().letter);
        assert_eq!(letters.collect::<String>(), "AD12B");
    }
}
