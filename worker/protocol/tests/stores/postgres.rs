//! A PostgreSQL of the test's own, in a folder that goes with it.
//!
//! It listens on a socket in that folder and nowhere else.

use std::fmt::Write as _;
use std::fs;
use std::io::Write as _;
use std::os::unix::fs::{MetadataExt as _, chown};
use std::os::unix::process::CommandExt as _;
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};
use std::sync::atomic::{AtomicU32, Ordering};
use std::time::{Duration, Instant};

use protocol::fence::outside::{Asked, Row, SELECT, Said, Statement, store_sql};
use protocol::fence::{Read, Write};

use crate::session::Session;

/// `nobody`: PostgreSQL refuses to run as root.
const NOBODY: u32 = 65534;

/// Tests run side by side, each with a server of its own.
static N_STARTED: AtomicU32 = AtomicU32::new(0);

/// Plain answers, and an end at the first error.
const PSQL: [&str; 4] = ["--no-psqlrc", "--tuples-only", "--no-align", "--set=ON_ERROR_STOP=1"];

/// How long a statement may take to reach the lock that it has to wait for.
const PATIENCE: Duration = Duration::from_secs(30);

pub(crate) struct Postgres {
    programs: PathBuf,
    folder: PathBuf,
    is_root: bool,
}

impl Postgres {
    /// Starts a server, and makes these tables.
    pub(crate) fn start(tables: &str) -> Self {
        let number = N_STARTED.fetch_add(1, Ordering::Relaxed);
        let name = format!("fencepost-{}-{number}", std::process::id());
        let folder = std::env::temp_dir().join(name);
        fs::create_dir(&folder).expect("a folder of our own");
        let is_root = fs::metadata(&folder).expect("just made").uid() == 0;
        if is_root {
            chown(&folder, Some(NOBODY), Some(NOBODY)).expect("root may give folders away");
        }
        let server = Self { programs: programs(), folder, is_root };
        server.run("initdb", &["--username=test", "--auth=trust", "--no-sync"], "");
        let options = format!("-F -c listen_addresses='' -k '{}'", server.folder.display());
        server.run("pg_ctl", &["start", "--wait", "--log=log", "--options", &options], "");
        server.query(tables);
        server
    }

    /// A connection that stays open.
    pub(crate) fn connect(&self) -> Session {
        let mut command = self.command("psql");
        command.args(PSQL);
        Session::start(command)
    }

    /// Returns once a statement waits for another transaction.
    pub(crate) fn await_waiting(&self) {
        let since = Instant::now();
        while self.query("SELECT 1 FROM pg_locks WHERE NOT granted").is_empty() {
            assert!(since.elapsed() < PATIENCE, "nobody waits");
        }
    }

    /// Does what is asked, with the statement that D1 gets.
    pub(crate) fn perform(&mut self, owner: &str, statement: &Statement) -> Said {
        match &statement.asked {
            Asked::Read(Read { key, .. }) => Said::Row(self.row(owner, key.as_str())),
            Asked::Write(write) => {
                let sql = store_sql(statement.has_fence, write.if_version.is_some());
                let Write { key, value, token, .. } = write;
                let mut values = format!("'{owner}', '{key}', {value}, {token}");
                if let Some(version) = write.if_version {
                    write!(values, ", {version}").expect("a string takes all");
                }
                self.execute(&sql, &values).map_or_else(
                    || Said::Refused(self.row(owner, key.as_str()).expect("what was in the way")),
                    |row| Said::Row(Some(row)),
                )
            }
        }
    }

    fn row(&self, owner: &str, key: &str) -> Option<Row> {
        self.execute(SELECT, &format!("'{owner}', '{key}'"))
    }

    fn execute(&self, sql: &str, values: &str) -> Option<Row> {
        let answer = self.query(&format!("PREPARE it AS {sql}; EXECUTE it ({values});"));
        let mut columns = answer.trim().split('|');
        let mut next = || columns.next().filter(|column| !column.is_empty());
        Some(Row {
            value: next()?.parse().expect("a value"),
            token: next()?.parse().expect("a token"),
            version: next()?.parse().expect("a version"),
        })
    }

    /// What a connection of its own is told.
    pub(crate) fn query(&self, sql: &str) -> String {
        self.run("psql", &[&PSQL[..], &["--quiet"]].concat(), sql)
    }

    /// Runs a script with `psql -f`, and returns its combined stdout and stderr.
    pub(crate) fn run_file(&self, script: &str, options: &[&str]) -> String {
        // `psql` may run as a user who cannot read the repository.
        fs::write(self.folder.join("script.sql"), script).expect("the folder is writable");
        self.run("psql", &[options, &["--no-psqlrc", "-f", "script.sql"]].concat(), "")
    }

    /// One of PostgreSQL's programs, as somebody whom it serves.
    fn command(&self, program: &str) -> Command {
        let mut command = Command::new(self.programs.join(program));
        command.current_dir(&self.folder).env("PGDATA", self.folder.join("data"));
        command.env("PGHOST", &self.folder).env("PGUSER", "test").env("PGDATABASE", "postgres");
        if self.is_root {
            command.uid(NOBODY).gid(NOBODY);
        }
        command
    }

    fn run(&self, program: &str, args: &[&str], input: &str) -> String {
        let mut command = self.command(program);
        command.args(args);
        // The server would keep a pipe of `pg_ctl` open for as long as it runs.
        let output = fs::File::create(self.folder.join("output")).expect("a file");
        let mut child = command
            .stdin(Stdio::piped())
            .stdout(output.try_clone().expect("a second handle"))
            .stderr(output)
            .spawn()
            .unwrap_or_else(|error| panic!("{program}: {error}"));
        let mut stdin = child.stdin.take().expect("a pipe");
        stdin.write_all(input.as_bytes()).expect("it reads");
        drop(stdin);
        let status = child.wait().expect("it ends");
        let said = fs::read_to_string(self.folder.join("output")).expect("what it said");
        assert!(status.success(), "{program}: {said}");
        said
    }
}

impl Drop for Postgres {
    fn drop(&mut self) {
        self.run("pg_ctl", &["stop", "--mode=immediate"], "");
        fs::remove_dir_all(&self.folder).expect("our own folder");
    }
}

/// Where `initdb` is: `POSTGRES_BIN`, or where Debian puts it, or in the PATH.
fn programs() -> PathBuf {
    if let Some(chosen) = std::env::var_os("POSTGRES_BIN") {
        return chosen.into();
    }
    let versions = fs::read_dir("/usr/lib/postgresql").into_iter().flatten().flatten();
    let path = std::env::var_os("PATH").unwrap_or_default();
    versions
        .map(|version| version.path().join("bin"))
        .chain(std::env::split_paths(&path))
        .find(|folder: &PathBuf| Path::is_file(&folder.join("initdb")))
        .expect("PostgreSQL (Debian: `sudo apt-get install postgresql`), or POSTGRES_BIN")
}
