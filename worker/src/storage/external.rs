//! Stores that are not an object's own: a table in D1, and files in R2.
//!
//! Invariant: whether something is stored is decided by the store, in one statement or one
//! conditional put. What is done before or after only looks.

use protocol::fence::outside::{
    Asked, CREATE, DELETE, Row, SELECT, Said, Statement, content, row_of, store_sql,
};
use protocol::fence::{Read, Store, Write};
use std::time::Duration;

use wasm_bindgen::JsValue;
use worker::{Bucket, Conditional, D1Database, Delay, Env, Error, Object};

/// The bindings of `wrangler.toml`.
pub(crate) const TABLES: &str = "TABLES";
const FILES: &str = "FILES";

const NO_TABLES: &str = "This copy of Fencepost has no database. `cargo xtask deploy` makes one.";
const NO_FILES: &str = "This copy of Fencepost has no bucket. The README says how to add one.";

/// What R2 says to whoever writes the same file more than once a second, and what to do then. Only
/// Cloudflare itself has this limit: the local runtime writes as often as it is asked.
const TOO_OFTEN: &str = "(10058)";
const TOO_OFTEN_TRIES: u32 = 4;
const TOO_OFTEN_PAUSE: Duration = Duration::from_secs(1);

/// Whether this copy has one. Without it, all works but the store of that kind.
pub(crate) fn has_bucket(env: &Env) -> bool {
    env.bucket(FILES).is_ok()
}

/// Asks the store; `owner` is the object that does.
pub(crate) async fn perform(env: &Env, owner: &str, statement: &Statement) -> Said {
    let done = match statement.store {
        Store::Own => Err("The values are in the object itself.".to_owned()),
        Store::Table => in_table(env, owner, statement).await,
        Store::Bucket => in_bucket(env, owner, statement).await,
    };
    done.unwrap_or_else(Said::Failed)
}

/// Removes what belonged to the object. A store that is not there has nothing of it.
pub(crate) async fn forget(env: &Env, owner: &str) -> Result<(), String> {
    if let Ok(tables) = env.d1(TABLES) {
        query(&tables, DELETE, &[owner.into()]).await?;
    }
    let Ok(files) = env.bucket(FILES) else { return Ok(()) };
    loop {
        let found = files.list().prefix(format!("{owner}/")).execute().await;
        let found = found.map_err(bucket_failed)?;
        let paths: Vec<String> = found.objects().iter().map(Object::key).collect();
        if !paths.is_empty() {
            files.delete_multiple(paths).await.map_err(bucket_failed)?;
        }
        if !found.truncated() {
            return Ok(());
        }
    }
}

async fn in_table(env: &Env, owner: &str, statement: &Statement) -> Result<Said, String> {
    let tables = env.d1(TABLES).map_err(|_| NO_TABLES.to_owned())?;
    let select = |key: &str| [JsValue::from(owner), key.into()];
    let write = match &statement.asked {
        Asked::Read(Read { key, .. }) => {
            return Ok(Said::Row(query(&tables, SELECT, &select(key.as_str())).await?));
        }
        Asked::Write(write) => write,
    };
    let sql = store_sql(statement.has_fence, write.if_version.is_some());
    let key = write.key.as_str();
    let read = write.if_version.map(|version| version.get() as f64);
    let numbers = [write.value.get() as f64, write.token.get() as f64].into_iter().chain(read);
    let values: Vec<JsValue> = select(key).into_iter().chain(numbers.map(JsValue::from)).collect();
    if let Some(row) = query(&tables, &sql, &values).await? {
        return Ok(Said::Row(Some(row)));
    }
    let there = query(&tables, SELECT, &select(key)).await?;
    there.map(Said::Refused).ok_or_else(|| "The row is gone. Read the key again.".to_owned())
}

/// One row of the answer, from a table that is made if it is not there yet. D1 documents parameters
/// as `?1`, and PostgreSQL knows only `$1`.
async fn query(tables: &D1Database, sql: &str, values: &[JsValue]) -> Result<Option<Row>, String> {
    let ask = async || {
        let asked = tables.prepare(sql.replace('$', "?")).bind(values)?;
        let answers = tables.batch(vec![tables.prepare(CREATE), asked]).await?;
        answers.last().map_or_else(|| Ok(Vec::new()), |answer| answer.results::<Row>())
    };
    let rows = ask().await.map_err(|error| {
        let why = if let Error::D1(error) = &error { error.cause() } else { error.to_string() };
        format!("The database did not answer: {why}.")
    })?;
    Ok(rows.into_iter().next())
}

async fn in_bucket(env: &Env, owner: &str, statement: &Statement) -> Result<Said, String> {
    let files = env.bucket(FILES).map_err(|_| NO_FILES.to_owned())?;
    match &statement.asked {
        Asked::Read(Read { key, .. }) => {
            let there = read(&files, &format!("{owner}/{key}")).await?;
            Ok(Said::Row(there.map(|(row, _)| row)))
        }
        Asked::Write(write) => put(&files, owner, write, statement.has_fence).await,
    }
}

/// Stores a file; with `if_version` only if it has the content that was read.
async fn put(files: &Bucket, owner: &str, write: &Write, has_fence: bool) -> Result<Said, String> {
    let path = format!("{owner}/{}", write.key);
    let text = content(write.value.get(), write.token.get(), has_fence);
    let mut condition = None;
    if let Some(expected) = write.if_version {
        let there = read(files, &path).await?;
        if let Some((row, _)) = &there
            && row.version != expected.get()
        {
            return Ok(Said::Refused(*row));
        }
        // Whoever comes between this look and the put changes the hash, and the put fails.
        let etag = there.map(|(_, etag)| etag);
        condition = Some(Conditional {
            etag_does_not_match: etag.is_none().then(|| "*".to_owned()),
            etag_matches: etag,
            uploaded_before: None,
            uploaded_after: None,
        });
    }
    match put_soon(files, &path, &text, condition).await.map_err(bucket_failed)? {
        Some(file) => Ok(Said::Row(row_of(&text, version(&file.etag())))),
        None => {
            let there = read(files, &path).await?;
            let there = there.ok_or_else(|| "The file is gone. Read the key again.".to_owned())?;
            Ok(Said::Refused(there.0))
        }
    }
}

/// Puts a file, and again if it was too soon after the last time: then nothing was stored.
async fn put_soon(
    files: &Bucket,
    path: &str,
    text: &str,
    condition: Option<Conditional>,
) -> worker::Result<Option<Object>> {
    let mut n_tries = 0;
    loop {
        let put = files.put(path, text.to_owned());
        let put = match &condition {
            Some(condition) => put.only_if(condition.clone()),
            None => put,
        };
        n_tries += 1;
        match put.execute().await {
            Err(error) if n_tries < TOO_OFTEN_TRIES && error.to_string().contains(TOO_OFTEN) => {
                Delay::from(TOO_OFTEN_PAUSE).await;
            }
            answer => return answer,
        }
    }
}

async fn read(files: &Bucket, path: &str) -> Result<Option<(Row, String)>, String> {
    let Some(file) = files.get(path).execute().await.map_err(bucket_failed)? else {
        return Ok(None);
    };
    let etag = file.etag();
    let Some(body) = file.body() else { return Ok(None) };
    let text = body.text().await.map_err(bucket_failed)?;
    Ok(row_of(&text, version(&etag)).map(|row| (row, etag)))
}

fn bucket_failed(error: Error) -> String {
    format!("The bucket did not answer: {error}.")
}

/// The hash as a number that a client can send back: 48 of its bits.
fn version(etag: &str) -> u64 {
    etag.get(..12).and_then(|digits| u64::from_str_radix(digits, 16).ok()).unwrap_or(0)
}
