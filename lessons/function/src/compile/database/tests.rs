use crate::{compile, compile_with};

const HEADER: &str = r#"import { cache, clients, database, rule } from "fencepost";
const sql = database(`CREATE TABLE t (id integer PRIMARY KEY, n integer, s text, at timestamptz)`);
const redis = cache();
"#;

#[track_caller]
fn assert_rejected(rest: &str, advice: &str) {
    let errors =
        compile(&format!("{HEADER}{rest}")).err().unwrap_or_else(|| panic!("no error in {rest}"));
    assert!(errors[0].message.contains(advice), "{rest}: {}", errors[0]);
}

fn in_function(body: &str) -> String {
    format!("async function work() {{ {body} }}")
}

#[test]
fn sql_that_the_model_would_not_run_as_postgresql_does_is_an_error() {
    for (statement, advice) in [
        ("SELECT t.n FROM t JOIN t u ON u.id = t.n", "join"),
        ("SELECT t.n FROM t, t u", "join"),
        ("UPDATE t SET n = u.n FROM t u", "join"),
        ("SELECT n FROM t WHERE id IN (SELECT n FROM t)", "subquery"),
        ("SELECT n FROM t WHERE NOT EXISTS (SELECT 1 FROM t)", "subquery"),
        ("WITH u AS (SELECT n FROM t) SELECT n FROM u", "`WITH`"),
        ("INSERT INTO t SELECT * FROM t", "`INSERT … SELECT`"),
        ("SET TRANSACTION ISOLATION LEVEL SERIALIZABLE", "READ COMMITTED"),
        ("BEGIN", "sql.begin"),
        ("DELETE FROM t WHERE n IN ${sql([1, 2])}", "list the values"),
        ("SAVEPOINT s", "savepoint"),
        ("ROLLBACK TO SAVEPOINT s", "savepoint"),
        ("DELETE FROM t; DELETE FROM t", "one statement"),
        ("SELECT n FROM t FOR SHARE", "a weaker lock"),
        ("SELECT n FROM t FOR KEY SHARE", "a weaker lock"),
        ("SELECT n FROM t FOR NO KEY UPDATE", "a weaker lock"),
        ("SELECT count(*) FROM t FOR UPDATE", "FOR UPDATE"),
        ("SELECT count(*) FROM t GROUP BY n", "`GROUP BY`"),
        ("SELECT 0 - n AS n FROM t ORDER BY n", "another name"),
        ("SELECT n FROM t ORDER BY at", "order by a number"),
        ("SELECT n FROM t WHERE s < 'a'", "compare numbers"),
        ("SELECT n FROM t WHERE at = now()", "comparison of times"),
        ("SELECT n FROM t WHERE at < now() - ${1} * interval '1 second'", "constant interval"),
        ("SELECT m FROM t", "`m`"),
        ("SELECT n FROM u", "no table `u`"),
        ("SELEC n FROM t", "syntax error"),
    ] {
        assert_rejected(&in_function(&format!("await sql`{statement}`;")), advice);
    }
}

#[test]
fn a_call_that_a_model_lacks_names_an_alternative() {
    for (body, advice) in [
        ("sql`DELETE FROM t`;", "put `await` before"),
        ("sql.begin(async (tx) => {});", "put `await` before"),
        ("await sql.begin((tx) => [tx`DELETE FROM t`]);", "put `await` before"),
        ("await sql.begin('isolation level serializable', async (tx) => {});", "`READ COMMITTED`"),
        ("await sql.begin(async (tx) => { await tx.savepoint(async (sp) => {}); });", "savepoint"),
        ("await sql.begin(async () => {});", "takes the transaction"),
        ("while (true) await sql.begin(async (tx) => { break; });", "not in a loop"),
        ("await sql('DELETE FROM t');", "as a template"),
        ("await sql.unsafe('DELETE FROM t');", "use a template, `begin`"),
        ("await sql.COMMIT();", "no call `COMMIT`"),
        ("return sql.value`SELECT count(*) FROM t`;", "only a rule"),
        ("return redis.value('k');", "only a rule"),
        ("return Date.now();", "use `now()`"),
    ] {
        assert_rejected(&in_function(body), advice);
    }
    for (value, advice) in [
        ("sql.value`SELECT n FROM t`", "several rows"),
        ("sql.value`SELECT n FROM t WHERE id = 1 OR id = 2`", "several rows"),
        ("sql.value`SELECT n, s FROM t WHERE id = 1`", "one value"),
        ("sql.value`SELECT n FROM t WHERE id = ${1}`", "write the value into the SQL"),
        ("sql.value`SELECT count(*) FROM t WHERE at < now()`", "no clock"),
        ("sql`SELECT count(*) FROM t`", "`sql.value`"),
        ("sql.t", "call `value`"),
        ("redis.k", "call `value`"),
        ("redis.value(`k${1}`)", "a plain string"),
    ] {
        assert_rejected(&format!("rule('R', () => {value} === 1);"), advice);
    }
    assert_rejected("const other = database('CREATE TABLE u (n integer)');", "one database");
}

#[test]
fn rules_share_the_view_of_one_query() {
    let rule =
        |title| format!("rule('{title}', () => sql.value`SELECT n  FROM t WHERE id = 1` === 1);");
    let model = compile(&format!("{HEADER}{}{}", rule("One"), rule("Two"))).unwrap();
    assert_eq!(model.sql.views, ["SELECT n FROM t WHERE id = 1"]);
    assert_eq!(serde_json::from_value::<crate::Model>(serde_json::json!(model)).unwrap(), model);
}

#[test]
fn only_a_database_needs_the_parser_for_sql() {
    assert!(compile_with(HEADER, None).unwrap_err()[0].message.contains("has not loaded"));
    assert!(
        compile_with("import { cache } from 'fencepost'; const redis = cache();", None).is_ok()
    );
}
