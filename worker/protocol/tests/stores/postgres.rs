//! A private PostgreSQL server in a temporary directory, which is removed on drop.
//!
//! The server listens only on a Unix socket in that directory.

use std::fmt::Write as _;
use std::fs;
use std::io::Write as _;
use std::os::unix::fs::{MetadataExt as _, chown};
use std::os::unix::process::CommandExt as _;
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};
use std::sync::atomic::{AtomicU32, Ordering};
use std::time::{Duration, Instant};

use protocol::fence::Stored;
use protocol::fence::outside::{SELECT, Statement, StoreOperation, StoreResponse, store_sql};
use protocol::fence::{Read, Write};

use crate::session::Session;

/// The UID and GID of the unprivileged user. PostgreSQL refuses to run as root.
const UNPRIVILEGED_ID: u32 = 65534;

/// Gives each server a unique directory, because tests run in parallel.
static N_STARTED: AtomicU32 = AtomicU32::new(0);

/// `psql` options: print unformatted rows and exit on the first error.
const PSQL_OPTIONS: [&str; 4] =
    ["--no-psqlrc", "--tuples-only", "--no-align", "--set=ON_ERROR_STOP=1"];

/// How long to wait for a condition.
const WAIT_TIMEOUT: Duration = Duration::from_secs(30);

pub(crate) struct Postgres {
    bin_dir: PathBuf,
    dir: PathBuf,
    is_root: bool,
}

impl Postgres {
    /// Starts a server and runs the SQL in `tables`.
    pub(crate) fn start(tables: &str) -> Self {
        let server = Self::in_new_directory();
        server.run("initdb", &["--username=test", "--auth=trust", "--no-sync"], "");
        server.launch();
        server.query(tables);
        server
    }

    fn in_new_directory() -> Self {
        let number = N_STARTED.fetch_add(1, Ordering::Relaxed);
        let name = format!("fencepost-{}-{number}", std::process::id());
        let dir = std::env::temp_dir().join(name);
        fs::create_dir(&dir).expect("the directory can be created");
        let is_root = fs::metadata(&dir).expect("the directory exists").uid() == 0;
        if is_root {
            chown(&dir, Some(UNPRIVILEGED_ID), Some(UNPRIVILEGED_ID))
                .expect("root can change the owner");
        }
        Self { bin_dir: bin_dir(), dir, is_root }
    }

    fn launch(&self) {
        let settings = "-c listen_addresses='' -c max_prepared_transactions=4";
        let options = format!("-F {settings} -k '{}'", self.dir.display());
        self.run("pg_ctl", &["start", "--wait", "--log=log", "--options", &options], "");
    }

    /// Opens a persistent connection.
    pub(crate) fn connect(&self) -> Session {
        self.connect_to("postgres")
    }

    /// Opens a persistent connection to one of the server's databases.
    pub(crate) fn connect_to(&self, database: &str) -> Session {
        let mut command = self.command("psql");
        command.args(PSQL_OPTIONS).arg(database);
        Session::start(command)
    }

    /// Waits until a statement is blocked by another transaction's lock.
    pub(crate) fn wait_until_blocked(&self) {
        self.wait_for("SELECT 1 FROM pg_locks WHERE NOT granted");
    }

    /// Waits until `sql` returns a row.
    fn wait_for(&self, sql: &str) {
        let started = Instant::now();
        while self.query(sql).is_empty() {
            assert!(started.elapsed() < WAIT_TIMEOUT, "no row from: {sql}");
        }
    }

    /// Executes a store operation with the same SQL that the Worker sends to D1.
    pub(crate) fn perform(&mut self, owner: &str, statement: &Statement) -> StoreResponse {
        match &statement.operation {
            StoreOperation::Read(Read { key, .. }) => {
                StoreResponse::Row(self.row(owner, key.as_str()))
            }
            StoreOperation::Write(write) => {
                let sql = store_sql(statement.has_fence, write.if_version.is_some());
                let Write { key, value, token, .. } = write;
                let mut values = format!("'{owner}', '{key}', {value}, {token}");
                if let Some(version) = write.if_version {
                    write!(values, ", {version}").expect("writing to a string cannot fail");
                }
                self.execute(&sql, &values).map_or_else(
                    || {
                        StoreResponse::Refused(
                            self.row(owner, key.as_str()).expect("the conflicting row"),
                        )
                    },
                    |row| StoreResponse::Row(Some(row)),
                )
            }
        }
    }

    fn row(&self, owner: &str, key: &str) -> Option<Stored> {
        self.execute(SELECT, &format!("'{owner}', '{key}'"))
    }

    fn execute(&self, sql: &str, values: &str) -> Option<Stored> {
        let output = self.query(&format!("PREPARE it AS {sql}; EXECUTE it ({values});"));
        let mut columns = output.trim().split('|');
        let mut next = || columns.next().filter(|column| !column.is_empty());
        Some(Stored {
            value: next()?.parse().expect("a value"),
            token: next()?.parse().expect("a token"),
            version: next()?.parse().expect("a version"),
        })
    }

    /// Runs `sql` on a new connection and returns its output.
    pub(crate) fn query(&self, sql: &str) -> String {
        self.run("psql", &[&PSQL_OPTIONS[..], &["--quiet"]].concat(), sql)
    }

    /// Runs a script with `psql -f`, and returns its combined stdout and stderr.
    pub(crate) fn run_file(&self, script: &str, options: &[&str]) -> String {
        // `psql` may run as a user who cannot read the repository.
        fs::write(self.dir.join("script.sql"), script).expect("the folder is writable");
        self.run("psql", &[options, &["--no-psqlrc", "-f", "script.sql"]].concat(), "")
    }

    /// Builds a command for a PostgreSQL binary. Drops privileges if the test runs as root.
    fn command(&self, program: &str) -> Command {
        let mut command = Command::new(self.bin_dir.join(program));
        command.current_dir(&self.dir).env("PGDATA", self.dir.join("data"));
        command.env("PGHOST", &self.dir).env("PGUSER", "test").env("PGDATABASE", "postgres");
        if self.is_root {
            command.uid(UNPRIVILEGED_ID).gid(UNPRIVILEGED_ID);
        }
        command
    }

    fn run(&self, program: &str, args: &[&str], input: &str) -> String {
        let mut command = self.command(program);
        command.args(args);
        // Write to a file. The server would inherit a pipe from `pg_ctl` and keep it open.
        let output = fs::File::create(self.dir.join("output")).expect("a file");
        let mut child = command
            .stdin(Stdio::piped())
            .stdout(output.try_clone().expect("a second handle"))
            .stderr(output)
            .spawn()
            .unwrap_or_else(|error| panic!("{program}: {error}"));
        let mut stdin = child.stdin.take().expect("a pipe");
        stdin.write_all(input.as_bytes()).expect("the process accepts input");
        drop(stdin);
        let status = child.wait().expect("the process exits");
        let text = fs::read_to_string(self.dir.join("output")).expect("the output is readable");
        assert!(status.success(), "{program}: {text}");
        text
    }
}

impl Drop for Postgres {
    fn drop(&mut self) {
        self.run("pg_ctl", &["stop", "--mode=immediate"], "");
        fs::remove_dir_all(&self.dir).expect("the directory can be removed");
    }
}

/// Finds the directory with `initdb`: `POSTGRES_BIN`, then Debian's location, then `PATH`.
fn bin_dir() -> PathBuf {
    if let Some(dir) = std::env::var_os("POSTGRES_BIN") {
        return dir.into();
    }
    let versions = fs::read_dir("/usr/lib/postgresql").into_iter().flatten().flatten();
    let path = std::env::var_os("PATH").unwrap_or_default();
    versions
        .map(|version| version.path().join("bin"))
        .chain(std::env::split_paths(&path))
        .find(|dir: &PathBuf| Path::is_file(&dir.join("initdb")))
        .expect("PostgreSQL (Debian: `sudo apt-get install postgresql`), or POSTGRES_BIN")
}
