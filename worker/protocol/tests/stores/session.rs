//! A persistent `psql` connection, which lets a test keep a transaction open.

use std::io::{BufRead as _, BufReader, PipeReader, Read as _, Write as _, pipe};
use std::process::{Child, ChildStdin, Command, Stdio};

/// Marks the end of each response in the output.
const END: &str = "--";

pub(crate) struct Session {
    psql: Child,
    input: ChildStdin,
    output: BufReader<PipeReader>,
}

impl Session {
    pub(crate) fn start(mut command: Command) -> Self {
        // Read stdout and stderr from one pipe, so that tests can assert on errors.
        let (output, writer) = pipe().expect("a pipe");
        let mut psql = command
            .stdin(Stdio::piped())
            .stdout(writer.try_clone().expect("a second handle"))
            .stderr(writer)
            .spawn()
            .unwrap_or_else(|error| panic!("psql: {error}"));
        let input = psql.stdin.take().expect("a pipe");
        Self { psql, input, output: BufReader::new(output) }
    }

    /// Runs `sql` and returns its rows and command tag, such as `7 UPDATE 1`.
    pub(crate) fn query(&mut self, sql: &str) -> String {
        self.send(sql);
        self.receive()
    }

    /// Sends a statement that may block. Call `receive` for its result.
    pub(crate) fn send(&mut self, sql: &str) {
        // Use a single write, because `psql` may exit after the first line.
        let text = format!("{sql}\n\\echo {END}\n");
        self.input.write_all(text.as_bytes()).expect("psql accepts input");
    }

    /// Waits for the result of the last `send`. An error ends the session, shown as `(end)`.
    pub(crate) fn receive(&mut self) -> String {
        let mut lines = Vec::new();
        for line in self.output.by_ref().lines() {
            let line = line.expect("text");
            if line == END {
                return lines.join(" ");
            }
            // Skip the command tags that parameter binding adds.
            if !["PREPARE", "DEALLOCATE"].contains(&line.as_str()) {
                lines.push(line);
            }
        }
        lines.push("(end)".to_owned());
        lines.join(" ")
    }
}

impl Drop for Session {
    /// Kills `psql` rather than asking it to quit, because it may be blocked on a lock.
    fn drop(&mut self) {
        self.psql.kill().expect("psql can be killed");
        self.psql.wait().expect("psql exits");
    }
}
