//! ioredis's calls, as a cache's requests and responses.

use function::Value;
use protocol::cache::{CacheKey, CacheReply, DeleteKey, ExpireKey, KEYS_MAX, SetKey};
use protocol::ids::{Count, Label};
use protocol::object::Request;

use super::arguments::Argument;
use super::responses::Completion;

const FLAGS: &str = r#"after its value, `set` takes `"EX", seconds` or `"PX", ms`, and `"NX"`"#;

pub(super) fn request(call: &function::Request) -> Result<Request, String> {
    let argument = |name, position: usize| Argument {
        name,
        value: call.arguments.get(position).unwrap_or(&Value::Undefined),
    };
    let (key, value) = (argument("key", 0).text()?, argument("value", 1));
    Ok(match call.call.name {
        "get" => Request::GetKey(CacheKey { key }),
        "set" => set(key, value, &call.arguments[2..])?,
        "del" => Request::DeleteKey(DeleteKey { key, if_equal: None }),
        "delIfEqual" => Request::DeleteKey(DeleteKey { key, if_equal: Some(text(value)?) }),
        "incr" => Request::IncrementKey(CacheKey { key }),
        "expire" => Request::ExpireKey(ExpireKey {
            key,
            ttl_ms: ttl_ms(argument("seconds", 1), 1_000)?,
            if_no_ttl: match argument("flag", 2).given() {
                Some(flag) if !is_flag(flag.value, "NX") => {
                    return Err(
                        r#"the only flag of `expire` is `"NX"`: remove this one"#.to_owned()
                    );
                }
                flag => flag.is_some(),
            },
        }),
        other => return Err(super::requests::unhandled(other)),
    })
}

pub(super) fn set(key: Label, value: Argument<'_>, flags: &[Value]) -> Result<Request, String> {
    let mut set = SetKey { key, value: text(value)?, ttl_ms: None, if_absent: false };
    let mut flags = flags.iter();
    while let Some(flag) = flags.next() {
        let unit = [("EX", 1_000), ("PX", 1)].into_iter().find(|(name, _)| is_flag(flag, name));
        match unit {
            Some((name, unit_ms)) if set.ttl_ms.is_none() => {
                set.ttl_ms =
                    Some(ttl_ms(Argument { name, value: flags.next().ok_or(FLAGS)? }, unit_ms)?);
            }
            None if is_flag(flag, "NX") => set.if_absent = true,
            _ => return Err(FLAGS.to_owned()),
        }
    }
    Ok(Request::SetKey(set))
}

fn is_flag(value: &Value, name: &str) -> bool {
    matches!(value, Value::String(text) if text.eq_ignore_ascii_case(name))
}

/// Redis stores only strings.
fn text(argument: Argument<'_>) -> Result<String, String> {
    argument.integer().map(|number| number.to_string()).or_else(|_| argument.text())
}

fn ttl_ms(amount: Argument<'_>, unit_ms: i64) -> Result<Count, String> {
    let value = &Value::Number(amount.integer()?.saturating_mul(unit_ms));
    Argument { value, ..amount }.unsigned()
}

pub(super) fn completion(call: &str, reply: &CacheReply) -> Result<Completion, String> {
    let is_applied = matches!(reply, CacheReply::Applied { .. });
    Ok(Some(Ok(match (call, reply) {
        (_, CacheReply::Full) => return Err(format!("the cache has {KEYS_MAX} keys: use fewer")),
        (_, CacheReply::Invalid) => {
            return Ok(Some(Err(Value::error("invalid", "the key's value is not an integer"))));
        }
        (_, CacheReply::Value { value }) => value.as_deref().map_or(Value::Null, Value::from),
        ("incr", CacheReply::Applied { value: Some(text) }) => {
            Value::Number(text.parse().map_err(|error| format!("{error}"))?)
        }
        ("set", _) if is_applied => "OK".into(),
        ("set", _) => Value::Null,
        _ => Value::Number(is_applied.into()),
    })))
}
