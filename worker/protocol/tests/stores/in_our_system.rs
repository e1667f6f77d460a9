//! The SQL of the page "Production recipes".

use crate::postgres::Postgres;
use crate::printed::{bound, said, statements};
use crate::schema::create_table;

const PAGE: &str = include_str!("../../../../lessons/articles/in-our-system.md");

/// The tables that the page assumes, as `fencepost.sql` defines them, with test data.
fn assumed_tables() -> String {
    ["accounts", "jobs", "orders", "outbox"].map(create_table).concat()
        + "INSERT INTO accounts SELECT number, 0, 10 FROM generate_series(1, 100) AS number;
           INSERT INTO jobs VALUES (1), (2);
           INSERT INTO orders VALUES (1, 'new');"
}

/// The statements of the page, by what they are for.
struct Sql {
    create_runs: &'static str,
    run: &'static str,
    create_lease: &'static str,
    take: &'static str,
    pay: &'static str,
    renew: &'static str,
    alter_jobs: &'static str,
    next_job: &'static str,
    longer: &'static str,
    finish: &'static str,
    withdraw: &'static str,
    order: &'static str,
}

impl Sql {
    fn of_the_page() -> Self {
        let [
            create_runs,
            run,
            create_lease,
            take,
            pay,
            renew,
            alter_jobs,
            next_job,
            longer,
            finish,
            withdraw,
            order,
        ] = statements(PAGE);
        Self {
            create_runs,
            run,
            create_lease,
            take,
            pay,
            renew,
            alter_jobs,
            next_job,
            longer,
            finish,
            withdraw,
            order,
        }
    }

    /// A server with everything that the page creates.
    fn start(&self) -> Postgres {
        let Self { create_runs, create_lease, alter_jobs, .. } = self;
        Postgres::start(&format!("{}{create_runs}{create_lease}{alter_jobs}", assumed_tables()))
    }

    fn pay(&self, token: &str, account: u32) -> String {
        let account = account.to_string();
        bound(self.pay, &[("mine", token), ("account", &account), ("day", "2026-12-21")])
    }

    fn renew(&self, token: &str) -> String {
        bound(self.renew, &[("mine", token)])
    }
}

#[test]
fn a_short_job_is_done_by_one_machine() {
    let sql = Sql::of_the_page();
    let server = sql.start();
    let (mut a, mut b) = (server.connect(), server.connect());
    let run = bound(sql.run, &[("day", "2026-12-21")]);

    // A fails, so B takes over.
    assert_eq!(a.ask(&format!("BEGIN; {run}")), "BEGIN INSERT 0 1");
    b.send(&format!("BEGIN; {run}"));
    server.await_waiting();
    assert_eq!(a.ask("ROLLBACK;"), "ROLLBACK");
    assert_eq!(b.hear(), "BEGIN INSERT 0 1");

    // B does not, so nothing is left to do.
    a.send(&run);
    server.await_waiting();
    assert_eq!(b.ask("COMMIT;"), "COMMIT");
    assert_eq!(a.hear(), "INSERT 0 0");
    assert_eq!(a.ask(&bound(sql.run, &[("day", "2026-12-22")])), "INSERT 0 1", "the next day");
}

#[test]
fn a_job_of_forty_minutes_pays_every_account_once() {
    let sql = Sql::of_the_page();
    let server = sql.start();
    let (mut a, mut b) = (server.connect(), server.connect());
    let mut clock = server.connect();
    let mut pass = |seconds: u32| {
        clock.ask(&format!("UPDATE lease SET until = until - interval '{seconds} seconds';"))
    };
    assert_eq!(a.ask(sql.take), "1 UPDATE 1");
    for account in 1..=60 {
        assert_eq!(a.ask(&sql.pay("1", account)), "UPDATE 1");
        pass(40);
        assert_eq!(b.ask(sql.take), "UPDATE 0", "A has asked for more in time");
        assert_eq!(a.ask(&sql.renew("1")), "UPDATE 1");
    }
    // A reply got lost, so A pays again: it still has the lease, so this was done before.
    assert_eq!(a.ask(&sql.pay("1", 60)), "UPDATE 0");
    assert_eq!(a.ask(&sql.renew("1")), "UPDATE 1");

    // A is paused for longer than its minute.
    pass(61);
    assert_eq!(b.ask(sql.take), "2 UPDATE 1");
    assert_eq!(a.ask(&sql.pay("1", 61)), "UPDATE 0", "B has paid nobody yet");
    assert_eq!(a.ask(&sql.renew("1")), "UPDATE 0", "fenced");
    for account in 1..=100 {
        let expected = if account <= 60 { "UPDATE 0" } else { "UPDATE 1" };
        assert_eq!(b.ask(&sql.pay("2", account)), expected, "account {account}");
    }
    assert_eq!(server.query("SELECT DISTINCT balance FROM accounts").trim(), "10");
}

/// Beside it the page shows what the lab's own table says.
#[test]
fn the_page_says_what_a_late_payment_came_to() {
    let sql = Sql::of_the_page();
    let server = sql.start();
    let (mut a, mut b) = (server.connect(), server.connect());
    assert_eq!(a.ask(sql.take), "1 UPDATE 1");
    let pays = a.ask(&sql.pay("1", 1));
    server.query("UPDATE lease SET until = now()");
    assert_eq!(b.ask(sql.take), "2 UPDATE 1");
    let takes_over = b.ask(&sql.pay("2", 2));
    let wakes = a.ask(&sql.pay("1", 2));
    assert_eq!([pays, takes_over, wakes], *said(PAGE, "late-payday"));
    assert_eq!(a.ask(&sql.pay("1", 3)), "UPDATE 0", "nor where nobody has been paid yet");
}

#[test]
fn who_stops_in_the_middle_of_a_payment_is_cut_off() {
    let sql = Sql::of_the_page();
    let server = sql.start();
    let (mut a, mut b) = (server.connect(), server.connect());
    assert_eq!(a.ask(sql.take), "1 UPDATE 1");
    server.query("UPDATE lease SET until = now()");
    assert_eq!(a.ask("SET idle_in_transaction_session_timeout = '1s';"), "SET");
    assert_eq!(a.ask(&format!("BEGIN; {}", sql.pay("1", 1))), "BEGIN UPDATE 1");
    // It waits for A, and no longer than that.
    assert_eq!(b.ask(sql.take), "2 UPDATE 1");
    assert_eq!(b.ask(&sql.pay("2", 1)), "UPDATE 1", "A's payment was undone");
}

#[test]
fn a_payment_under_way_and_a_new_holder_wait_for_each_other() {
    let sql = Sql::of_the_page();
    let server = sql.start();
    let (mut a, mut b) = (server.connect(), server.connect());

    // Two machines want the lease at once.
    assert_eq!(a.ask(&format!("BEGIN; {}", sql.take)), "BEGIN 1 UPDATE 1");
    b.send(sql.take);
    server.await_waiting();
    assert_eq!(a.ask("COMMIT;"), "COMMIT");
    assert_eq!(b.hear(), "UPDATE 0");

    // B is about to take it when A pays.
    server.query("UPDATE lease SET until = now()");
    assert_eq!(b.ask(&format!("BEGIN; {}", sql.take)), "BEGIN 2 UPDATE 1");
    a.send(&sql.pay("1", 1));
    server.await_waiting();
    assert_eq!(b.ask("COMMIT;"), "COMMIT");
    assert_eq!(a.hear(), "UPDATE 0");

    // Somebody else changes the account meanwhile: neither change gets lost.
    assert_eq!(a.ask("BEGIN; UPDATE accounts SET balance = 7 WHERE id = 1;"), "BEGIN UPDATE 1");
    b.send(&sql.pay("2", 1));
    server.await_waiting();
    assert_eq!(a.ask("COMMIT;"), "COMMIT");
    assert_eq!(b.hear(), "UPDATE 1");
    assert_eq!(server.query("SELECT balance FROM accounts WHERE id = 1").trim(), "17");
}

#[test]
fn a_job_of_the_queue_is_finished_by_whoever_took_it_last() {
    let sql = Sql::of_the_page();
    let server = sql.start();
    let (mut a, mut b) = (server.connect(), server.connect());
    let longer = |attempt| bound(sql.longer, &[("id", "1"), ("attempt", attempt)]);
    let finish = |attempt, result| {
        bound(sql.finish, &[("id", "1"), ("attempt", attempt), ("result", result)])
    };

    // Nobody waits for a job that another worker is about to take.
    assert_eq!(a.ask(&format!("BEGIN; {}", sql.next_job)), "BEGIN 1|1 UPDATE 1");
    assert_eq!(b.ask(sql.next_job), "2|1 UPDATE 1");
    assert_eq!(a.ask("COMMIT;"), "COMMIT");
    assert_eq!(a.ask(&longer("1")), "UPDATE 1");

    server.query("UPDATE jobs SET until = now() WHERE id = 1");
    assert_eq!(b.ask(sql.next_job), "1|2 UPDATE 1");
    assert_eq!(a.ask(&longer("1")), "UPDATE 0");
    assert_eq!(a.ask(&finish("1", "old")), "UPDATE 0");
    assert_eq!(b.ask(&finish("2", "new")), "UPDATE 1");
    assert_eq!(b.ask(&finish("2", "new")), "UPDATE 0", "it had arrived");
    assert_eq!(server.query("SELECT result FROM jobs WHERE id = 1").trim(), "new");
}

#[test]
fn money_leaves_once_and_only_if_it_is_there() {
    let sql = Sql::of_the_page();
    let server = sql.start();
    let mut a = server.connect();
    let withdraw = bound(sql.withdraw, &[("payer", "1"), ("amount", "30")]);
    assert_eq!(a.ask(&withdraw), "UPDATE 0");
    server.query("UPDATE accounts SET balance = 50 WHERE id = 1");
    assert_eq!(a.ask(&withdraw), "UPDATE 1");
    assert_eq!(a.ask(&withdraw), "UPDATE 0");

    let order = |payment| {
        bound(sql.order, &[("order", "1"), ("payment", payment), ("message", "charge 30")])
    };
    assert_eq!(a.ask(&order("p1")), "INSERT 0 1");
    assert_eq!(a.ask(&order("p2")), "INSERT 0 0", "somebody has begun to pay");
    assert_eq!(server.query("SELECT id FROM outbox").trim(), "p1");
}

/// The lesson "Fencing an external database" says so.
#[test]
fn a_transaction_alone_does_not_protect_what_it_has_read() {
    let server = Postgres::start(&assumed_tables());
    let (mut a, mut b) = (server.connect(), server.connect());
    let write = |balance| format!("UPDATE accounts SET balance = {balance} WHERE id = 1;");
    assert_eq!(a.ask("SHOW transaction_isolation;"), "read committed");
    assert_eq!(a.ask("BEGIN; SELECT balance FROM accounts WHERE id = 1;"), "BEGIN 0");
    assert_eq!(b.ask(&write(120)), "UPDATE 1", "reading has locked nothing");
    assert_eq!(a.ask(&format!("{} COMMIT;", write(95))), "UPDATE 1 COMMIT");
    assert_eq!(b.ask("SELECT balance FROM accounts WHERE id = 1;"), "95");
}

/// What the page says about the locks that come with the database.
#[test]
fn a_lock_of_the_database_protects_for_as_long_as_it_is_held() {
    let server = Postgres::start(&assumed_tables());
    let (mut a, mut b) = (server.connect(), server.connect());
    let read = "SELECT balance FROM accounts WHERE id = 1";
    let write = |balance| format!("UPDATE accounts SET balance = {balance} WHERE id = 1;");

    assert_eq!(a.ask(&format!("BEGIN; {read} FOR UPDATE;")), "BEGIN 0");
    assert_eq!(b.ask(&format!("{read};")), "0", "who only reads does not wait");
    b.send(&write(120));
    server.await_waiting();
    assert_eq!(a.ask("COMMIT;"), "COMMIT");
    assert_eq!(b.hear(), "UPDATE 1");
    assert_eq!(a.ask(&write(95)), "UPDATE 1", "what A had read is old, and nothing says so");

    let lock = "SELECT pg_try_advisory_lock(1);";
    assert_eq!(a.ask(&format!("BEGIN; {lock} COMMIT;")), "BEGIN t COMMIT");
    assert_eq!(b.ask(lock), "f", "it outlives the transaction");
    assert_eq!(b.ask(&write(120)), "UPDATE 1", "no row is locked");
    server
        .query("SELECT pg_terminate_backend(pid, 10000) FROM pg_locks WHERE locktype = 'advisory'");
    assert_eq!(b.ask(lock), "t");
    let said = a.ask(&write(95));
    assert!(said.ends_with("connection to server was lost (end)"), "{said}");
    let mut a = server.connect();
    assert_eq!(a.ask(&write(95)), "UPDATE 1", "over a new connection");
}
