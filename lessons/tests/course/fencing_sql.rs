//! Searches the course's fencing SQL as it is shown, in a function that adds to a balance.
#![cfg(feature = "publish")]

use lessons::publish::Source;
use script::search::{Search, Status};

const CARDS: &str = "CREATE TABLE cards (id integer PRIMARY KEY, balance integer, token bigint);
    CREATE TABLE counter (token bigint);
    INSERT INTO cards VALUES (1, 0, 0); INSERT INTO counter VALUES (0)";

/// `token` is the code for the first token, and `total` the query for the balance.
fn verdict(
    tables: &str,
    statements: &[&str],
    (token, faults): (&str, &str),
    total: &str,
) -> Status {
    let values = [(":id", "1"), (":token", "${token}"), (":new", "${balance + amount}")];
    let values = values.into_iter().chain([
        ("$1", "'ada'"),
        ("$2", "${token}"),
        ("$3", "${balance + amount}"),
    ]);
    let mut body = String::from_iter(statements.iter().map(|statement| {
        format!(
            "{{ const rows = await sql`{statement}`; if (rows.count === 0) throw new Error('fenced');
             token = rows[0]?.token ?? token; balance = rows[0]?.balance ?? rows[0]?.cents ?? balance; }}\n"
        )
    }));
    values.for_each(|(name, value)| body = body.replace(name, value));
    let model = format!(
        "import {{ cache, clients, database, faults, lease, rule }} from 'fencepost';
        const sql = database(`{tables}`), redis = cache(), lock = lease();
        async function add(amount) {{ let token = {token}, balance = 0; {body} }}
        clients({{ A: () => add(5), B: () => add(20) }});
        faults([{faults}]);
        rule('No update is lost', () => sql.value`{total}` === 25, {{ atEnd: true }});"
    );
    let script = script::parse(&model).unwrap_or_else(|error| panic!("{error}"));
    Search::new(&script, "").unwrap().advance(usize::MAX).unwrap().status
}

fn statements(text: &str) -> Vec<&str> {
    Vec::from_iter(text.split(';').filter(|it| {
        it.lines().any(|line| !line.trim().is_empty() && !line.trim().starts_with("--"))
    }))
}

#[test]
fn only_the_listing_that_numbers_and_claims_the_row_at_once_holds() {
    let text = Source::read("before-the-first-write").unwrap().markdown;
    for (id, token, expected) in [
        ("counting", ("await redis.incr('token')", "'pause'"), Status::Holds),
        ("counting", ("await redis.incr('token')", "'eviction'"), Status::Broken),
        ("separate", ("0", "'pause'"), Status::Broken),
        ("numbering", ("0", "'pause'"), Status::Holds),
    ] {
        let listing =
            text.split(&format!("## code {id}:")).nth(1).unwrap().split("```").nth(1).unwrap();
        let statements = statements(listing.trim_start_matches("sql"));
        assert_eq!(
            verdict(CARDS, &statements, token, "SELECT sum(balance) FROM cards"),
            expected,
            "{id}"
        );
    }
}

#[test]
fn the_upsert_holds_unless_its_tokens_repeat() {
    // A comment can have a semicolon.
    let text = Vec::from_iter(
        include_str!("../../snippets/upsert.sql").lines().filter(|it| !it.starts_with("--")),
    )
    .join("\n");
    let [table, rest @ ..] = &statements(&text)[..] else { panic!() };
    for (faults, expected) in [("'pause'", Status::Holds), ("'lost-lock'", Status::Broken)] {
        let token = ("await lock.acquire(30000)", faults);
        assert_eq!(verdict(table, rest, token, "SELECT sum(cents) FROM balances"), expected);
    }
}
