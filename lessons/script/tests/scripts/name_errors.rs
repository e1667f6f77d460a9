//! An error about a name says what the name is, and the script parses once its advice is followed.

use std::assert_matches;

use protocol::ids::NodeId;
use script::{parse, parse_command};

/// Declares the names that [`COMMANDS`] use, and some that advice might otherwise choose.
const MINIMAL: &str = "clients A\nlease jobs\nresource ledger shard1 one\naccount alice\n\
    transaction rent\nacceptor north south\n";
const OTHER_KINDS: &str = "account bob\nshard stock\nserver redis\nacceptor west\napiserver kube\n";

/// Every position that takes a name, marked with `@`.
const COMMANDS: &[&str] = &[
    "start @ release jobs",
    "finish @",
    "pause @",
    "drop reply to @",
    "clock @ +1s",
    "A acquire @ ttl=1s",
    "A check @",
    "A elect @ ttl=1s",
    "A through @ release jobs",
    "A claim @ lease=jobs",
    "A claim ledger lease=@",
    "A write ledger k=@.token lease=jobs",
    "A apply @ k=1",
    "A open @ epoch=1",
    "A open @ balance=1",
    "A recover @",
    "A lock @ value=v ttl_ms=1000",
    "A resolve @ rent=abort reason=r",
    "A resolve @ alice=abort reason=r",
    "A resolve alice @=abort reason=r",
    "restart @",
    "crash @ at after_decision",
    "rules @ guard=none",
    "rules @ check_version=off",
    "hold @ commit",
    "drop @ acquire",
    "hold rent commit to=@",
    "unreachable ledger from=@",
    "wait until @ expires",
    "wait until @.k=1",
    "expect @.k=1",
];

const NAMES: &[&str] = &[
    "A", "a", "jobs", "Jobs", "job", "ledger", "LEDGER", "stock", "Stock", "kube", "north", "new",
    "New", "null", "wait", "title",
];

/// A line with `@` in place of a name, and the script around it.
#[derive(Clone, Copy, Debug)]
struct Case<'a> {
    above: &'a str,
    line: &'a str,
    name: &'a str,
    below: &'a str,
    is_command_line: bool,
}

impl<'a> Case<'a> {
    fn new(above: &'a str, line: &'a str, name: &'a str) -> Self {
        Self { above, line, name, below: "", is_command_line: false }
    }

    fn problem(self) -> Option<String> {
        let line = self.line.replace('@', self.name);
        let error = if self.is_command_line {
            parse(self.above).and_then(|script| parse_command(&script.declarations, &line)).err()
        } else {
            parse(&format!("{}{line}\n{}", self.above, self.below)).err()
        };
        error.map(|error| error.problem)
    }

    /// Returns the text above the line, with `declaration` inserted where the advice says.
    fn insert(self, declaration: &str, advice: &str) -> String {
        assert_eq!(advice.contains("at the top of the script"), self.is_command_line, "{advice}");
        if self.is_command_line {
            format!("{declaration}\n{}", self.above)
        } else if advice.contains("above the first step") {
            self.above.replacen("step ", &format!("{declaration}\nstep "), 1)
        } else {
            format!("{}{declaration}\n", self.above)
        }
    }

    /// Follows each alternative in the error's advice, and asserts that the error is gone.
    fn follow_advice(self) {
        let Some(problem) = self.problem() else { return };
        let check = |fixed: Case<'_>| assert_eq!(fixed.problem(), None, "{problem}\n{fixed:?}");
        for advice in problem.split_once(": ").expect(&problem).1.split(", or ") {
            if let Some(names) = advice.strip_prefix("use ") {
                names.split(" or ").for_each(|name| check(Case { name, ..self }));
            } else if advice.starts_with("move its declaration") {
                check(Case { above: &self.insert(self.below, advice), below: "", ..self });
            } else if advice.starts_with("lease=") {
                check(Case { line: &format!("{} {advice}", self.line), ..self });
            } else if problem.starts_with("add a name") {
                check(Case { line: advice, ..self });
            } else {
                let declaration = advice.split('`').nth(1).expect(&problem);
                let (_, declared) = declaration.split_once(' ').unwrap();
                assert!(!["clients wait", "clients title"].contains(&declaration), "{problem}");
                for object in parse(declaration).expect(&problem).declarations.objects {
                    assert_matches!(object, NodeId::Object(_, name) if name.problem().is_none());
                }
                let name = if advice.ends_with("use that name") { declared } else { self.name };
                check(Case { above: &self.insert(declaration, advice), name, ..self });
            }
        }
    }

    fn follow_advice_in_every_place(self) {
        self.follow_advice();
        Case { above: &format!("{}step s \"S\"\n", self.above), ..self }.follow_advice();
        Self { is_command_line: true, ..self }.follow_advice();
    }
}

#[test]
fn advice_about_a_name_works_when_followed() {
    let complete = format!("{MINIMAL}{OTHER_KINDS}");
    for line in COMMANDS {
        // For a declared object, these report the rule, crash point or message that its kind lacks.
        let depends_on_kind =
            ["crash @", "rules @", "hold @", "drop @"].iter().any(|verb| line.starts_with(verb));
        let names = if depends_on_kind { &["A", "a", "job", "new", "New", "null"] } else { NAMES };
        for name in names {
            Case::new(MINIMAL, line, name).follow_advice_in_every_place();
            Case::new(&complete, line, name).follow_advice_in_every_place();
            Case { below: OTHER_KINDS, ..Case::new(MINIMAL, line, name) }.follow_advice();
        }
    }
    for name in ["a", "jobs", "Jobs"] {
        Case::new(MINIMAL, "@ release jobs", name).follow_advice_in_every_place();
    }
    for name in NAMES {
        Case::new(MINIMAL, "machine @", name).follow_advice();
        Case::new(&format!("{MINIMAL}step s \"S\"\n"), "predict p by @.k", name).follow_advice();
    }
}

#[test]
fn advice_about_an_omitted_name_works_when_followed() {
    let no_lease = "clients A\nresource r one server1 lease1\naccount a b\ntransaction t\n";
    for line in ["A claim r", "A run t a-1 b+1 token=1", "A redlock ttl=1s"] {
        Case::new(no_lease, line, "").follow_advice_in_every_place();
        Case::new(&format!("{no_lease}lease l m\n"), line, "").follow_advice_in_every_place();
        Case { below: "Lease l\nserver s", ..Case::new(no_lease, line, "") }.follow_advice();
    }
    for line in ["clients", "lease", "server"] {
        Case::new(no_lease, line, "").follow_advice();
    }
}

#[test]
fn errors_say_what_a_name_is_declared_as() {
    let above = format!("{MINIMAL}step s \"S\"\n");
    for (line, problem) in [
        ("A acquire ledger ttl=1s", "ledger is a resource, not a lease: use jobs"),
        ("pause alice", "alice is an account, not a client: use A"),
        ("jobs release jobs", "jobs is a lease, not a client: use A"),
        ("a release jobs", "a is not declared, but A is a client: use A"),
        ("A release Ledger", "Ledger is not declared, but ledger is a resource: use jobs"),
        ("hold A commit", "A is a client, not a transaction: use rent"),
        ("resource jobs", "jobs is already declared as a lease: choose another name"),
    ] {
        assert_eq!(Case::new(&above, line, "").problem().as_deref(), Some(problem));
    }
}

#[test]
fn the_command_line_sends_declarations_to_the_script() {
    let declarations = parse(MINIMAL).unwrap().declarations;
    let problem = |line| parse_command(&declarations, line).unwrap_err().problem;
    assert_eq!(
        problem("lease mail"),
        "a declaration is not a command: put it at the top of the script"
    );
    assert!(problem("lease jobs").contains("already declared"));
    assert!(!problem("leese mail").contains("did you mean"));
}
