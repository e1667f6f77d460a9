//! Tests for parsing, parse errors and printing.

use std::assert_matches;

use super::*;

const EVERYTHING: &str = r#"variant published "As published"
variant repaired "Repaired"
clients A B
lease orders
resource ledger
shard stock
shard stock-2
account alice
account bob
transaction t1
[published] machine stock stock-2
[published] rules orders published
rules ledger guard=strict remember_write_ids=off
rules ledger repaired

step work "A works"
  predict why
  [repaired] predict other by ledger.balance
  A acquire orders ttl=2s
    -> granted token=1
  A acquire orders ttl=1500ms request=r1 wait=3s
  A await orders ttl=2s request=r1 wait=3s
  A check orders
    -> valid
  A renew orders ttl=2s token=A.token
  A release orders
  B force-release orders token=1 reason="A does not answer"
  A claim ledger
  A read ledger balance
    -> value value=nothing
  A read ledger balance token=none
  start A write ledger balance=A.balance+20 lease=orders token=1 id=w1 seq=1
  finish A
    [published] -> applied version=1
    [repaired] -> fenced presented=1 high_water_mark=2
  A apply stock apples+=3 id=o1 epoch=1
  A apply stock apples=3
  A seal stock epoch=2
  A open stock-2 epoch=2 copy
  A open alice balance=100
  A run t1 alice-30 bob+30
  start A run t1 alice-30 bob+30 within=2s
  finish A
    -> aborted reason="insufficient_funds: alice"
  A recover t1
  A resolve bob t1=abort reason="the bank called"
  A resolve t1 bob=commit reason="so did the other bank"
  A forget t1

[published|repaired] step faults "Everything breaks"
  pause A
  resume A
  drop request from A
  drop reply to A
  delay request from A 800ms
  delay reply to A 1s
  duplicate request from A
  crash orders at after_persist
  crash orders at now and stay down
  crash t1 at after_nth_vote n=2
  crash t1 at after_decision and stay down
  crash orders at after_persist on acquire from=A
  crash ledger at before_persist on write and lose storage and stay down
  crash alice at after_send from=t1
  restart orders
  hold t1 commit to=bob times=1
  drop alice vote
  delay t1 * 300ms to=alice
  duplicate t1 prepare times=2
  delivery manual
  deliver t1 prepare to=alice
  deliver t1 prepare nth=2
  drop waiting alice vote
  duplicate waiting t1 commit to=bob
  delivery auto
  clock orders +1h
  clock orders -1500ms
  clock orders 0
  unreachable orders
  unreachable orders acquire from=A times=2
  unreachable alice prepare from=t1
  drop ledger write reply from=A times=1 then=takeover
  drop orders *
  delay ledger read 300ms reply
  duplicate ledger write from=B
  slow ledger write 600ms times=1
  heal orders
  alarm orders suppress
  wait 500ms
  wait until orders expires
  wait until t1.phase=done_commit
  expect broken no_older_effect
  expect holds one_holder
  expect all invariants hold
  expect ledger.balance=110
  expect orders.holder=A
  note "that is all"
"#;

#[test]
fn every_command_prints_as_it_was_parsed() {
    let script = parse(EVERYTHING).unwrap();
    assert_eq!(script.to_string(), EVERYTHING);
}

#[test]
fn printed_script_parses_to_an_equal_script() {
    let mut script = parse(EVERYTHING).unwrap();
    let mut reparsed = parse(&script.to_string()).unwrap();
    for script in [&mut script, &mut reparsed] {
        // Comments and blank lines are not kept, so line numbers may differ.
        script.steps.iter_mut().for_each(|step| step.number = 0);
    }
    assert_eq!(script, reparsed);
}

#[test]
fn comments_and_blank_lines_are_ignored() {
    let script = parse("# a lesson\n\nclients A # and nobody else\n").unwrap();
    assert_eq!(script.declarations.clients.len(), 1);
}

#[test]
fn parse_errors_give_the_line_and_a_fix() {
    let head = "variant v \"V\"\nclients A\nlease orders\nresource ledger\n\
        account alice bob\ntransaction t1\nacceptor north south west\n";
    let cases = [
        ("A aquire orders ttl=1s", "\"aquire\" is not a client action: use acquire, await"),
        ("A acquire orders", "specify the TTL: ttl=2s"),
        ("A acquire orders ttl=1", "use 800ms, 2s, 10min or 1h"),
        ("A acquire orders ttl=5ms", "use a whole number from 100 to 3600000"),
        ("A acquire orders ttl=1s tll=2s", "\"tll=2s\" is not expected here: remove it"),
        (
            "A acquire order ttl=1s",
            "order is not a declared lease: use orders, or declare it above with `lease order`",
        ),
        ("A write orders balance=1", "orders is a lease, not a resource: use ledger"),
        ("A write ledger balance", "write key and value as in: A write ledger balance=100"),
        ("A write ledger balance=B.balance", "B is not a declared client: declare it above"),
        ("A write ledger balance=lots", "is not a number: use 20, A.token, or A.balance+20"),
        ("C acquire orders ttl=1s", "there is no command \"C\": use a client's name, start"),
        ("rules ledger guard=loose", "use none, at_least, strict or claimed"),
        ("rules ledger gard=strict", "use guard, fence_per_lease"),
        ("rules ledger fence_reads=yes", "use on or off"),
        ("rules ledger", "add published, repaired, or a rule: guard=none"),
        ("crash orders at lunch", "use one of now, before_persist, after_persist, after_send"),
        ("clock orders 1h", "give the offset with a sign"),
        ("wait until orders", "write: wait until orders expires"),
        ("expect broken everything", "use one of: stated_rules, tokens_rise"),
        ("expect nothing", "write: expect ledger.balance=110"),
        ("-> granted", "put it below a command that gets a reply"),
        ("[w] pause A", "[w] is not a variant of this script (known: v)"),
        ("predict why", "move this line into a step"),
        ("predict why by balance", "write: predict told by bob.balance"),
        ("note \"open", "close the quotation mark"),
        ("force", "there is no command \"force\""),
        ("leese jobs", "there is no command \"leese\": did you mean lease?"),
        ("rseume A", "there is no command \"rseume\": did you mean resume?"),
        ("A force-release orders token=1", "give a reason for the log"),
        ("lease orders", "orders is already declared as a lease: choose another name"),
        ("lease Orders", "\"Orders\" is not a name: use 1 to 64 of a-z"),
        ("delay request from A", "add a duration: 800ms"),
        ("A open alice", "missing field `balance` (write fields as name=value)"),
        ("A open alice balance=-1", "expected a whole number from 0 to"),
        ("A open alice 100", "\"100\" should look like balance=100"),
        ("A recover alice", "alice is an account, not a transaction: use t1"),
        ("A recover t2", "t2 is not a declared transaction: declare it above"),
        ("A run t1", "0 legs: use 1 to 16"),
        ("A run t1 alice-30", "the legs add up to -30"),
        ("A run t1 alice-30 carol+30", "carol is not a declared account: declare it above"),
        ("A run t1 alice 30", "write the legs as in: run t1 alice-30 bob+30"),
        ("A run t1 alice-30 bob+30 within=1ms", "within: "),
        ("A run orders alice-30 bob+30", "orders is a lease, not a transaction: use t1"),
        ("A resolve bob t1=abort", "reason: give a reason of 1 to 200 characters"),
        ("A run t1 alice-5 bob+5 acceptors=north", "use 3 acceptors"),
        ("A run t1 alice-5 bob+5 acceptors=north,south,north", "acceptor north is listed twice"),
        ("A run t1 alice-5 bob+5 acceptors=north,south,bob", "bob is an account, not an acceptor"),
        ("A run t1 alice-5 bob+5 three-phase acceptors=north,south,west", "leave one of them out"),
        (
            "A resolve ledger t1=abort reason=x",
            "ledger is a resource, not an account: use alice or bob",
        ),
        ("A resolve bob alice=abort reason=x", "alice is an account, not a transaction: use t1"),
        ("A resolve bob t1=maybe reason=x", "\"maybe\": use commit or abort"),
        ("hold t1 letter", "`message` is \"letter\": use `prepare`, `precommit`"),
        ("hold t1 vote", "which an account sends: use `prepare`, `precommit`"),
        ("deliver t1 letter", "\"letter\" is not a message type: use prepare, precommit"),
        ("drop ledger", "add the message type: drop t1 commit, drop ledger write"),
        ("drop ledger commit", "this resource accepts `claim`, `write`, `read`"),
        ("drop ledger write then=nothing", "unknown value of `then`: use then=takeover"),
        ("drop orders acquire then=takeover", "`then` applies only to `drop` of a `claim`"),
        (
            "unreachable ledger nonsense",
            "use `claim`, `write`, `read`, `select`, `modify` or `*` for all",
        ),
        ("unreachable ledger from=C", "C is not a declared client: declare it above"),
        ("slow orders acquire 1s", "always writes atomically"),
        ("hold t1 commit to=nobody", "nobody is not a declared account: declare it above"),
        ("delay t1 commit", "add a duration: delay t1 commit 300ms"),
        ("deliver t1 commit nth=0", "count from 1"),
        ("delivery slow", "write: delivery manual, or delivery auto"),
        ("crash orders at after_decision", "only a transaction has this crash point"),
        ("crash orders at after_persist on", "add the operation: crash orders at after_persist"),
        (
            "crash orders at after_persist on write",
            "`message` must be an operation or message that this object receives",
        ),
        ("crash orders from=A", "`message` and `from` apply only to `before_persist`"),
        ("crash t1 at after_decision n=2", "`n` applies only to `after_nth_vote`"),
        ("wait until t1=done", "write: wait until t1.phase=done_commit"),
        ("variant v \"V\"", "variant v already exists"),
    ];
    for (line, problem) in cases {
        let error = parse(&format!("{head}{line}")).expect_err(line);
        assert_eq!(error.line, 8, "{line}");
        assert!(error.problem.contains(problem), "{line}: {}", error.problem);
    }
}

#[test]
fn single_command_parses_against_declarations() {
    let declarations = parse(EVERYTHING).unwrap().declarations;
    let command = parse_command(&declarations, "A write ledger balance=5").unwrap();
    assert_eq!(command.to_string(), "A write ledger balance=5");
    assert!(parse_command(&declarations, "Z write ledger balance=5").is_err());
}

#[test]
fn variant_setup_determines_initial_objects_and_preset() {
    let text = "variant published \"\"\nvariant own \"\"\nclients A\nlease orders\nresource ledger\n\
                [published] rules orders published\n[published] rules ledger published guard=none\n\
                [own] rules ledger guard=none\n\nstep one \"\"\n  rules orders published\n";
    let script = parse(text).unwrap();
    let objects =
        |variant| script.initial_objects(variant).map(ToString::to_string).collect::<Vec<_>>();
    assert_eq!(objects("published"), ["lease/orders", "resource/ledger"]);
    assert_eq!(objects("own"), ["resource/ledger"]);
    assert_eq!(script.preset("published"), Preset::Published);
    assert_eq!(script.preset("own"), Preset::Repaired);
}

#[test]
fn find_step_falls_back_to_a_variant_that_has_the_step() {
    let text = "variant a \"A\"\nvariant b \"B\"\nstep one \"1\"\n[a] step two \"2\"\n[b] step three \"3\"\n";
    let script = parse(text).unwrap();
    for (link, expected) in [
        (("b", "one"), Some(("b", 0))),
        (("b", "three"), Some(("b", 1))),
        (("b", "two"), Some(("a", 1))),
        (("gone", "three"), Some(("b", 1))),
        (("a", "gone"), None),
    ] {
        assert_eq!(script.find_step(link.0, link.1), expected, "{link:?}");
    }
}

#[test]
fn a_token_option_is_never_ignored() {
    let parse_with = |leases: &str, line: &str| {
        parse(&format!("clients A\nlease {leases}\nresource r\naccount a b\ntransaction t\n{line}"))
    };
    assert!(parse_with("l", "A claim r token=none").unwrap_err().problem.contains("needs a token"));
    assert!(parse_with("l", "A write r k=1 token=none token=3").is_err());
    let run = "A run t a-1 b+1 token=3";
    assert_eq!(parse_with("l", run), parse_with("l", &format!("{run} lease=l")));
    assert!(parse_with("l m", run).unwrap_err().problem.contains("specify the lease"));
}

#[test]
fn text_is_kept_exactly_or_rejected() {
    for (typed, text) in [
        (r#""The ""safe"" lock""#, r#"The "safe" lock"#),
        (r#"“Say "hi"”"#, r#"Say "hi""#),
        (r#""C:\""#, r"C:\"),
        (r#""""""#, "\""),
        ("Unquoted", "Unquoted"),
    ] {
        let script = parse(&format!(
            "Title {typed}\nvariant v {typed}\nclients A\nlease l\nstep s {typed}\nNote {typed}\n\
             A Force-release l token=1 reason={typed}"
        ))
        .expect(typed);
        let step = &script.steps[0];
        assert_eq!([&script.title, &script.variants[0].title, &step.title], [text; 3]);
        assert_eq!(step.lines[0].command, Command::Note(text.to_owned()));
        assert_matches!(&step.lines[1].command,
            Command::Client { action: ClientCommand::ForceRelease { reason, .. }, .. } if reason == text);
        assert_eq!(parse(&script.to_string()).unwrap().to_string(), script.to_string());
    }
    for typed in [r#""The "safe" lock""#, r#""The \"safe\" lock""#, "“The “safe” lock”", r#"a"b""#]
    {
        let error = parse(&format!("title {typed}")).expect_err(typed);
        assert!(error.problem.contains("twice"), "{error}");
    }
}

#[test]
fn minus_equals_subtracts_and_never_names_another_key() {
    let script = |line| parse(&format!("clients A\nshard stock\nresource db\n{line}"));
    assert_eq!(script("A apply stock apples-=3-1"), script("A apply stock apples+=-3+1"));
    let error = script("A write db apples-=3").unwrap_err().to_string();
    assert!(error.contains("a write only sets a value"), "{error}");
}
