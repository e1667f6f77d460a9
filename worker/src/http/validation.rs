//! What is wrong with a body, in the words of the request: which member it is, what is there
//! and what to use instead.
//!
//! serde speaks to whoever wrote the types: "invalid type: string, expected struct Run". Its
//! sentence is taken apart here. What is there is read from the request itself. What to use is
//! what a type says of itself; where that is a word of Rust, the body is read again with a
//! probe in that place, which makes serde list the members or the words that it knows.

use std::slice;

use serde::de::DeserializeSeed;
use serde_json::Value as Json;
use serde_json::error::Category;
use serde_path_to_error::Segment;

/// How many of the allowed words are listed; the kinds of event are many more.
const WORDS_MAX: usize = 12;
/// How many members an object can have for the one that is wrong to be looked for; an event
/// has fewer.
const MEMBERS_MAX: usize = 20;
/// How much of a text is quoted, in characters.
const QUOTE_LENGTH_MAX: usize = 40;

/// What serde says, and where.
pub(crate) struct Complaint {
    path: Vec<Segment>,
    text: String,
}

/// Reads a body as what it should be, and tells what is wrong with it.
pub(crate) type Read<'a> = dyn Fn(&Json) -> Option<Complaint> + 'a;

/// What a body should be: a type, or the operation that it belongs to.
pub(crate) trait Seed<T>: for<'de> DeserializeSeed<'de, Value = T> + Copy {}

impl<T, S: for<'de> DeserializeSeed<'de, Value = T> + Copy> Seed<T> for S {}

/// Says why a text was refused. `whole` is what the text as a whole is called; `error` is what
/// serde said of it.
pub(crate) fn explain(whole: &str, text: &str, read: &Read<'_>, error: &str) -> String {
    match serde_json::from_str(text) {
        Ok(body) => Refused { whole, body, read }.explain(error),
        Err(error) => no_json(whole, text, &error),
    }
}

/// Reads any type.
pub(crate) fn read<T>(body: &Json, seed: impl Seed<T>) -> Option<Complaint> {
    let mut track = serde_path_to_error::Track::new();
    let error = seed.deserialize(serde_path_to_error::Deserializer::new(body, &mut track)).err()?;
    let mut path: Vec<Segment> = track.path().iter().cloned().collect();
    let mut text = error.to_string();
    // What is checked across members names the one that is wrong in its text.
    while let Some((member, rest)) = member_named(&text) {
        path.push(Segment::Map { key: member.to_owned() });
        text = rest.to_owned();
    }
    Some(Complaint { path, text })
}

/// The member that a text begins with, and what it says of it.
fn member_named(text: &str) -> Option<(&str, &str)> {
    let (member, rest) = text.strip_prefix('`')?.split_once('`')?;
    Some((member, rest.strip_prefix(": ")?))
}

/// Reads a type that is an object. serde would take a list, too, by the order of the members.
pub(crate) fn read_object<T>(body: &Json, seed: impl Seed<T>) -> Option<Complaint> {
    if body.is_array() {
        let text = "invalid type: sequence, expected a map".to_owned();
        return Some(Complaint { path: Vec::new(), text });
    }
    read(body, seed)
}

struct Refused<'a> {
    whole: &'a str,
    body: Json,
    read: &'a Read<'a>,
}

impl Refused<'_> {
    fn explain(mut self, error: &str) -> String {
        let Some(Complaint { mut path, text }) = (self.read)(&self.body) else {
            // Nothing is wrong with the values, so a member is there twice.
            let member = error.split('`').nth(1).unwrap_or("a member");
            return format!("`{member}` is given twice: use it once");
        };
        if let Some(member) = quoted_after(&text, "missing field ") {
            path.push(Segment::Map { key: member.to_owned() });
            // No member that must be there takes this, except for a switch.
            let wanted = self.wanted_instead_of(&path, Json::Bool(true));
            let wanted = wanted.unwrap_or_else(|| "true or false".to_owned());
            return format!("{} is missing: use {wanted}", self.name(&path));
        }
        if text.starts_with("unknown field ") {
            return format!("{} is unknown: use {}", self.name(&path), one_of(&text));
        }
        path.extend(self.member_at_fault(&path, &text));
        let found = self.at(&path).map_or_else(String::new, in_words);
        match self.wanted(&path, &text) {
            Some(wanted) => format!("{} is {found}: use {wanted}", self.name(&path)),
            None => format!("{}: {text}", self.name(&path)),
        }
    }

    /// The member of an object that a complaint is about, if serde names the object only.
    ///
    /// It reads an event in two goes: when and where, then what happened. In the second it no
    /// longer knows where it is. But it stops at the first mistake, so the member is the last
    /// one whose change changes the complaint.
    fn member_at_fault(&mut self, path: &[Segment], text: &str) -> Option<Segment> {
        let Json::Object(members) = self.at(path)? else { return None };
        let mut members: Vec<_> =
            members.keys().rev().map(|key| Segment::Map { key: key.clone() }).collect();
        // The kind comes last, since it decides what the others must be.
        members.sort_by_key(|member| member.to_string() == "kind");
        let complaint = (self.name(path), text.to_owned());
        members.into_iter().take(MEMBERS_MAX).find(|member| {
            let place = [path, slice::from_ref(member)].concat();
            let found = self.at(&place).cloned().unwrap_or_default();
            self.put(&place, if found.is_null() { Json::Bool(true) } else { Json::Null });
            let other = (self.read)(&self.body);
            self.put(&place, found);
            other.is_none_or(|other| {
                let name = self.name(&other.path);
                name != self.name(&place) && (name, other.text) != complaint
            })
        })
    }

    /// What to use at a place that serde has complained about; `None` when the complaint says
    /// so itself.
    fn wanted(&mut self, path: &[Segment], text: &str) -> Option<String> {
        if text.starts_with("unknown variant ") {
            return Some(one_of(text));
        }
        let is_about_type = text.starts_with("invalid ");
        let (_, expected) = text.split_once(", expected ").filter(|_| is_about_type)?;
        Some(match expected {
            "a boolean" => "true or false".to_owned(),
            "u64" | "u32" => "a whole number from 0, in digits alone".to_owned(),
            "i64" => "a whole number, in digits alone".to_owned(),
            "string or map" | "map with a single key" | "variant identifier" => {
                let wanted = self.wanted_instead_of(path, Json::String(String::new()));
                wanted.unwrap_or_else(|| "a word in quotes".to_owned())
            }
            // A name has rules of its own.
            "a string" => match self.wanted_instead_of(path, Json::String(String::new())) {
                Some(rules) => format!("a string, {rules}"),
                None => "a string".to_owned(),
            },
            "a sequence" => match self.wanted_instead_of(path, Json::Array(vec![true.into()])) {
                Some(item) => format!("an array, each item {item}"),
                None => "an array".to_owned(),
            },
            _ if expected == "a map" || expected.starts_with("struct ") => self.members(path),
            _ => expected.to_owned(),
        })
    }

    fn members(&mut self, path: &[Segment]) -> String {
        let unknown = Json::Object([(String::new(), Json::Null)].into_iter().collect());
        self.put(path, unknown);
        match (self.read)(&self.body) {
            Some(Complaint { text, .. }) if text.starts_with("unknown field ") => {
                match words(&text).as_slice() {
                    [] => "{}".to_owned(),
                    members => format!("an object with {}", members.join(", ")),
                }
            }
            _ => "an object".to_owned(),
        }
    }

    /// What is wanted at a place, or in it, once this is there.
    fn wanted_instead_of(&mut self, path: &[Segment], probe: Json) -> Option<String> {
        self.put(path, probe);
        let Complaint { path: place, text } = (self.read)(&self.body)?;
        // Of an event serde may name less than the member.
        let place = if place.len() < path.len() { path } else { &place };
        let own_words = text.rsplit_once(": use ").map_or(text.as_str(), |(_, wanted)| wanted);
        self.wanted(place, &text).or_else(|| Some(own_words.to_owned()))
    }

    fn put(&mut self, path: &[Segment], value: Json) {
        let mut place = &mut self.body;
        for segment in path {
            let next = match (segment, place) {
                (Segment::Map { key }, Json::Object(members)) => {
                    Some(members.entry(key.clone()).or_insert(Json::Null))
                }
                (Segment::Seq { index }, Json::Array(items)) => items.get_mut(*index),
                _ => None,
            };
            let Some(next) = next else { return };
            place = next;
        }
        *place = value;
    }

    fn at(&self, path: &[Segment]) -> Option<&Json> {
        path.iter().try_fold(&self.body, |place, segment| match segment {
            Segment::Map { key } => place.get(key),
            Segment::Seq { index } => place.get(*index),
            Segment::Enum { .. } | Segment::Unknown => None,
        })
    }

    /// `legs[0].delta`
    fn name(&self, path: &[Segment]) -> String {
        let mut name = String::new();
        for segment in path {
            match segment {
                Segment::Seq { index } => name += &format!("[{index}]"),
                _ if name.is_empty() => name += &segment.to_string(),
                _ => name += &format!(".{segment}"),
            }
        }
        if name.is_empty() { self.whole.to_owned() } else { format!("`{name}`") }
    }
}

/// The name in backquotes after these words.
fn quoted_after<'a>(text: &'a str, words: &str) -> Option<&'a str> {
    text.strip_prefix(words)?.split('`').nth(1)
}

/// The words that serde lists, in backquotes; not all of them if they are many.
fn words(text: &str) -> Vec<String> {
    let (_, list) = text.split_once(", expected ").unwrap_or_default();
    let words = list.split('`').skip(1).step_by(2);
    let mut shown: Vec<_> = words.take(WORDS_MAX + 1).map(|word| format!("`{word}`")).collect();
    if let Some(last) = shown.get_mut(WORDS_MAX) {
        *last = "another one".to_owned();
    }
    shown
}

/// One of the words that serde lists.
fn one_of(text: &str) -> String {
    match words(text).as_slice() {
        [] => "none".to_owned(),
        [word] => word.clone(),
        [most @ .., last] => format!("{} or {last}", most.join(", ")),
    }
}

fn in_words(found: &Json) -> String {
    match found {
        Json::Array(_) => "an array".to_owned(),
        Json::Object(_) => "an object".to_owned(),
        Json::String(text) if text.chars().count() > QUOTE_LENGTH_MAX => {
            let start: String = text.chars().take(QUOTE_LENGTH_MAX).collect();
            format!("{:?}", start + "…")
        }
        Json::Null | Json::Bool(_) | Json::Number(_) | Json::String(_) => found.to_string(),
    }
}

fn no_json(whole: &str, text: &str, error: &serde_json::Error) -> String {
    let (line, column) = (error.line(), error.column());
    let message = error.to_string();
    let what = if error.classify() == Category::Eof {
        "it ends too early"
    } else if message.starts_with("number out of range") {
        "a number is too large"
    } else if message.starts_with("recursion limit") {
        "it is nested too deeply"
    } else if message.starts_with("trailing characters") {
        "something follows its end"
    } else {
        "it cannot be read"
    };
    let start = text.lines().nth(line.saturating_sub(1)).and_then(|line| line.get(..column));
    let near: Vec<char> = start.unwrap_or("").chars().rev().take(QUOTE_LENGTH_MAX / 2).collect();
    let near: String = near.into_iter().rev().collect();
    format!("{whole} is no JSON: {what}, at line {line}, column {column}, after `{near}`")
}

#[cfg(test)]
mod tests {
    use protocol::control::{Crash, Fault};
    use protocol::lease::Acquire;
    use protocol::rules::RulesUpdate;
    use protocol::shard::{Apply, Open};
    use protocol::trace::TraceEvent;
    use protocol::transaction::coordinator::{Recover, ResolveLeg, Run};

    use serde::de::DeserializeOwned;

    use crate::body::{parse, parse_list};
    use crate::problem::Problem;

    /// Checks what is said of each of these bodies.
    fn check<T: DeserializeOwned>(cases: &[(&str, &str)]) {
        for (body, expected) in cases {
            let Err(Problem::Malformed(detail)) = parse::<T>(body) else { panic!("{body}") };
            assert_eq!(detail, *expected, "{body}");
        }
    }

    #[test]
    fn a_wrong_value_is_named_with_what_to_use() {
        check::<Acquire>(&[
            (
                r#"{"holder":"A","ttl_ms":"1000"}"#,
                r#"`ttl_ms` is "1000": use a whole number from 100 to 3600000"#,
            ),
            (
                r#"{"holder":"A","ttl_ms":1000.5}"#,
                "`ttl_ms` is 1000.5: use a whole number from 100 to 3600000",
            ),
            (
                r#"{"holder":"A","ttl_ms":null}"#,
                "`ttl_ms` is null: use a whole number from 100 to 3600000",
            ),
            (
                r#"{"holder":7,"ttl_ms":1000}"#,
                "`holder` is 7: use a string, 1 to 64 of A-Z a-z 0-9 - _ . :",
            ),
            (
                r#"{"holder":"a b","ttl_ms":1000}"#,
                r#"`holder`: "a b" is not a name: use 1 to 64 of A-Z a-z 0-9 - _ . :"#,
            ),
        ]);
        check::<Crash>(&[(r#"{"at":"now","stay_down":1}"#, "`stay_down` is 1: use true or false")]);
        check::<Open>(&[(r#"{"map_epoch":1,"state":7}"#, "`state` is 7: use an object")]);
        check::<RulesUpdate>(&[(
            r#"{"set":{"fifo_queue":1}}"#,
            "`set.fifo_queue` is 1: use true, false or a word in quotes",
        )]);
    }

    #[test]
    fn a_member_within_is_named_by_its_path() {
        let range = "use a whole number from -9007199254740991 to 9007199254740991";
        check::<Run>(&[
            (
                r#"{"legs":[{"account":"a","delta":"-30"}]}"#,
                &format!(r#"`legs[0].delta` is "-30": {range}"#),
            ),
            (r#"{"legs":["a"]}"#, r#"`legs[0]` is "a": use an object with `account`, `delta`"#),
            (
                r#"{"legs":7}"#,
                "`legs` is 7: use an array, each item an object with `account`, `delta`",
            ),
            (r#"{"legs":[]}"#, "`legs`: there are 0 legs: use 1 to 16"),
        ]);
        check::<Apply>(&[
            (
                r#"{"op":{"type":"add","key":"a","amount":0.5}}"#,
                &format!("`op.amount` is 0.5: {range}"),
            ),
            (r#"{"op":{"type":"add","key":"a"}}"#, &format!("`op.amount` is missing: {range}")),
            (
                r#"{"op":{"type":"put","key":"a","value":1,"amount":1}}"#,
                "`op.amount`: a `put` has none: use `value`",
            ),
            (r#"{"op":null}"#, "`op` is null: use an object with `type`, `key`, `value`, `amount`"),
        ]);
    }

    #[test]
    fn a_string_comes_with_its_own_rules() {
        let rules = "use a string, say why, in 1 to 200 characters";
        check::<ResolveLeg>(&[
            (r#"{"account":"a","decision":"abort"}"#, &format!("`reason` is missing: {rules}")),
            (
                r#"{"account":"a","decision":"abort","reason":7}"#,
                &format!("`reason` is 7: {rules}"),
            ),
            (
                r#"{"account":"a","decision":"abort","reason":" "}"#,
                "`reason`: say why, in 1 to 200 characters",
            ),
        ]);
    }

    #[test]
    fn words_are_listed() {
        check::<Apply>(&[
            (r#"{"op":{"type":"remove"}}"#, r#"`op.type` is "remove": use `put` or `add`"#),
            (r#"{"op":{"type":7}}"#, "`op.type` is 7: use `put` or `add`"),
            (r#"{"op":{"type":{}}}"#, "`op.type` is an object: use `put` or `add`"),
            (r#"{"op":{}}"#, "`op.type` is missing: use `put` or `add`"),
        ]);
    }

    /// Of what is read after the kind, serde does not say which member it is.
    #[test]
    fn a_wrong_event_is_explained_like_any_body() {
        let event =
            |change: &str| format!(r#"{{"at_ms":1,"node":"client/A","lamport":1,{change}}}"#);
        let kinds = "use `request_sent`,";
        for (body, expected) in [
            (
                event(r#""local_seq":1,"kind":"nonsense""#),
                format!(r#"`kind` is "nonsense": {kinds}"#),
            ),
            (
                event(r#""local_seq":-1,"kind":"client_paused""#),
                "`local_seq` is -1: use a whole".into(),
            ),
            (
                event(r#""kind":"client_paused""#),
                "`local_seq` is missing: use a whole number".into(),
            ),
            (event(r#""local_seq":1"#), format!("`kind` is missing: {kinds}")),
            (event(r#""local_seq":1,"kind":true"#), format!("`kind` is true: {kinds}")),
            (
                event(r#""local_seq":1,"kind":"request_dropped""#),
                "`to` is missing: use a string, lab, client/NAME, lease/NAME,".into(),
            ),
            (
                event(r#""local_seq":1,"kind":"request_dropped","to":7"#),
                "`to` is 7: use a string, lab, client/NAME, lease/NAME,".into(),
            ),
            (
                event(r#""local_seq":1,"kind":"request_dropped","to":null,"seq":null"#),
                "`to` is null: use a string, lab, client/NAME, lease/NAME,".into(),
            ),
            (
                event(r#""local_seq":1,"kind":"request_dropped","to":"lease""#),
                r#"`to`: "lease" is not a name: use lab, client/NAME,"#.into(),
            ),
            (
                event(r#""local_seq":1,"kind":"request_delayed","to":"lab","delay_ms":-1"#),
                "`delay_ms` is -1: use a whole number from 0".into(),
            ),
            ("[]".to_owned(), "The body is an array: use an object".into()),
        ] {
            let Err(Problem::Malformed(detail)) = parse::<TraceEvent>(&body) else {
                panic!("{body}")
            };
            assert!(detail.starts_with(&expected), "{body}: {detail}");
        }
        let good = event(r#""local_seq":1,"kind":"client_paused""#);
        for (change, expected) in [
            (r#""kind":"nonsense""#, format!(r#"`[1].kind` is "nonsense": {kinds}"#)),
            (r#""kind":"request_dropped","to":7"#, "`[1].to` is 7: use a string, lab,".into()),
            (r#""kind":"request_dropped""#, "`[1].to` is missing: use a string, lab,".into()),
        ] {
            let bad = event(&format!(r#""local_seq":1,{change}"#));
            let refused = parse_list::<TraceEvent>(&format!("[{good},{bad},{bad}]"));
            let Err(Problem::Malformed(detail)) = refused else { panic!("{bad}") };
            assert!(detail.starts_with(&expected), "{bad}: {detail}");
        }
    }

    #[test]
    fn members_are_listed() {
        let members = "`holder`, `nonce`, `ttl_ms`, `request_id`, `wait_ms`";
        check::<Acquire>(&[
            (
                r#"{"ttl":1}"#,
                &format!("`ttl` is unknown: use {members}, `not_after_ms` or `lock_delay_ms`"),
            ),
            (
                "null",
                &format!(
                    "The body is null: use an object with {members}, `not_after_ms`, `lock_delay_ms`"
                ),
            ),
            (
                "[]",
                &format!(
                    "The body is an array: use an object with {members}, `not_after_ms`, `lock_delay_ms`"
                ),
            ),
            (
                r#"{"holder":"A","holder":"B","ttl_ms":1000}"#,
                "`holder` is given twice: use it once",
            ),
        ]);
        check::<Recover>(&[("7", "The body is 7: use {}")]);
        let Err(Problem::Malformed(detail)) = parse_list::<Fault>("{}") else { panic!("a list") };
        assert!(detail.starts_with("The body is an object: use an array, each item"), "{detail}");
    }

    #[test]
    fn what_is_no_json_is_quoted_where_it_ends() {
        check::<Acquire>(&[
            ("", "The body is empty: send JSON"),
            ("{", "The body is no JSON: it ends too early, at line 1, column 1, after `{`"),
            (
                "{'holder':'A'}",
                "The body is no JSON: it cannot be read, at line 1, column 2, after `{'`",
            ),
            (
                "{} more",
                "The body is no JSON: something follows its end, at line 1, column 4, after `{} m`",
            ),
            (
                r#"{"ttl_ms":1e400}"#,
                "The body is no JSON: a number is too large, at line 1, column 15, after \
                 `{\"ttl_ms\":1e400`",
            ),
        ]);
    }
}
