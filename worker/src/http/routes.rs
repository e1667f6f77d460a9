//! The paths of the API: a method and a path become a typed route, nothing else.
//!
//! Invariant: a route's lab and name are well formed, so that no object is touched for a
//! name that could never be one. Both the entry and the objects read paths here.

use core::ops::RangeInclusive;

use protocol::control::{ControlWord, OutboxAction};
use protocol::ids::{MAX_SAFE_INTEGER, Name, ObjectKind};
use protocol::object::Operation;

use crate::problem::Problem;
use crate::random::{ROOM_CODE_LENGTH, ROOM_LETTERS};

/// Where a request goes.
#[derive(Debug, PartialEq, Eq)]
pub(crate) enum Route<'a> {
    Entry(EntryAction),
    Lab {
        lab: &'a str,
        action: LabAction,
    },
    Room {
        code: &'a str,
        action: RoomAction,
    },
    Object {
        lab: &'a str,
        kind: ObjectKind,
        name: Name,
        action: ObjectAction,
    },
    /// The lab as electors know it; the path goes on behind `/kubernetes`.
    Kubernetes {
        lab: &'a str,
        path: &'a str,
    },
}

/// What is asked of the entry, and of no object.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum EntryAction {
    Health,
    /// The description of the API, which is one of the page's files.
    OpenApi,
    /// What all labs have used, from the table in which they count.
    Usage,
    /// A lab that is yet to get its name.
    CreateLab,
    /// A room that is yet to get its code.
    OpenRoom,
    /// A browser asks before it sends.
    Preflight,
}

/// What is asked of a lab.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum LabAction {
    Inspect,
    Forget,
    Events,
    Report,
    Socket,
    Delivery,
}

/// What is asked of a room.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum RoomAction {
    Inspect,
    Socket,
}

/// What is asked of an object.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum ObjectAction {
    Inspect,
    Tables,
    Outbox,
    Message { id: u64, action: OutboxAction },
    Operation(Operation),
    Control(ControlWord),
}

/// Reads a path, which starts with `/` and has no query.
pub(crate) fn route<'a>(method: &str, path: &'a str) -> Result<Route<'a>, Problem> {
    if method == "OPTIONS" && path.starts_with("/api/") {
        return Ok(Route::Entry(EntryAction::Preflight));
    }
    let words: Vec<&str> = path.strip_prefix("/api/").unwrap_or("").split('/').collect();
    let entry = |allowed, action| only(method, allowed).map(|()| Route::Entry(action));
    match words.as_slice() {
        ["health"] => entry(&["GET"], EntryAction::Health),
        ["openapi.json"] => entry(&["GET"], EntryAction::OpenApi),
        ["usage"] => entry(&["GET"], EntryAction::Usage),
        ["labs"] => entry(&["POST"], EntryAction::CreateLab),
        ["rooms"] => entry(&["POST"], EntryAction::OpenRoom),
        ["rooms", code] => in_room(method, code, RoomAction::Inspect),
        ["rooms", code, "socket"] => in_room(method, code, RoomAction::Socket),
        ["labs", lab, "kubernetes", ..] => {
            check_lab(lab)?;
            let path = path.split_once("/kubernetes").map_or("", |(_, path)| path);
            Ok(Route::Kubernetes { lab, path })
        }
        ["labs", lab] => in_lab(lab, lab_action(method, "")),
        ["labs", lab, word @ ("events" | "socket" | "delivery")] => {
            in_lab(lab, lab_action(method, word))
        }
        ["labs", lab, "objects", kind, name, word] => {
            let kind = find_kind(kind, ObjectKind::as_str)?;
            let action = match ControlWord::find(word) {
                Some(control) => {
                    only(method, &["PUT", "POST"])?;
                    ObjectAction::Control(control)
                }
                None if *word == "tables" => {
                    only(method, &["GET"])?;
                    ObjectAction::Tables
                }
                None if *word == "outbox" => {
                    only(method, &["GET"])?;
                    ObjectAction::Outbox
                }
                None => return Err(Problem::UnknownRoute),
            };
            in_object(lab, kind, name, action)
        }
        ["labs", lab, "objects", kind, name, "outbox", id, word] => {
            let kind = find_kind(kind, ObjectKind::as_str)?;
            let action = word.parse().map_err(|_| Problem::UnknownRoute)?;
            only(method, &["POST"])?;
            let id = id.parse().ok().filter(|id| *id <= MAX_SAFE_INTEGER);
            let id = id.ok_or_else(|| {
                Problem::Malformed(
                    "The message's number in the path: use a whole number from 1".to_owned(),
                )
            })?;
            in_object(lab, kind, name, ObjectAction::Message { id, action })
        }
        ["labs", lab, plural, name] => {
            let kind = find_kind(plural, ObjectKind::plural)?;
            only(method, &["GET"])?;
            in_object(lab, kind, name, ObjectAction::Inspect)
        }
        ["labs", lab, plural, name, word] => {
            let kind = find_kind(plural, ObjectKind::plural)?;
            let operation = Operation::find(kind, word).ok_or(Problem::UnknownRoute)?;
            only(method, &["POST"])?;
            in_object(lab, kind, name, ObjectAction::Operation(operation))
        }
        _ => Err(Problem::UnknownRoute),
    }
}

fn only(method: &str, allowed: &'static [&'static str]) -> Result<(), Problem> {
    if allowed.contains(&method) {
        return Ok(());
    }
    Err(Problem::WrongMethod(match allowed {
        ["GET"] => "GET, OPTIONS",
        ["POST"] => "POST, OPTIONS",
        ["PUT", "POST"] => "PUT, POST, OPTIONS",
        ["GET", "POST"] => "GET, POST, OPTIONS",
        _ => "GET, DELETE, OPTIONS",
    }))
}

fn lab_action(method: &str, word: &str) -> Result<LabAction, Problem> {
    match word {
        "" => only(method, &["GET", "DELETE"])?,
        "events" => only(method, &["GET", "POST"])?,
        "delivery" => only(method, &["PUT", "POST"])?,
        _ => only(method, &["GET"])?,
    }
    Ok(match (word, method) {
        ("", "DELETE") => LabAction::Forget,
        ("", _) => LabAction::Inspect,
        ("events", "POST") => LabAction::Report,
        ("events", _) => LabAction::Events,
        ("delivery", _) => LabAction::Delivery,
        _ => LabAction::Socket,
    })
}

fn in_room<'a>(method: &str, code: &'a str, action: RoomAction) -> Result<Route<'a>, Problem> {
    only(method, &["GET"])?;
    // A room that could never have been opened needs no object to say so.
    let is_code =
        code.len() == ROOM_CODE_LENGTH && code.bytes().all(|byte| ROOM_LETTERS.contains(&byte));
    if is_code { Ok(Route::Room { code, action }) } else { Err(Problem::UnknownRoom) }
}

fn in_lab<'a>(lab: &'a str, action: Result<LabAction, Problem>) -> Result<Route<'a>, Problem> {
    let action = action?;
    let only_looks = matches!(action, LabAction::Inspect | LabAction::Events | LabAction::Socket);
    if !(only_looks && is_view(lab)) {
        check_lab(lab)?;
    }
    Ok(Route::Lab { lab, action })
}

/// Whether this is a lab's other name, for those who look on: the id of its object, from which nobody
/// finds the name that permits to act.
pub(crate) fn is_view(lab: &str) -> bool {
    lab.len() == 64 && lab.bytes().all(|byte| byte.is_ascii_hexdigit())
}

fn in_object<'a>(
    lab: &'a str,
    kind: ObjectKind,
    name: &str,
    action: ObjectAction,
) -> Result<Route<'a>, Problem> {
    check_lab(lab)?;
    let name = Name::try_from(name).map_err(|bad| Problem::Malformed(bad.to_string()))?;
    Ok(Route::Object { lab, kind, name, action })
}

/// A lab that could never have been made needs no object to say so.
fn check_lab(lab: &str) -> Result<(), Problem> {
    if is_view(lab) {
        return Err(Problem::OnlyShown);
    }
    let letters =
        lab.bytes().all(|byte| byte.is_ascii_lowercase() || (b'2'..=b'7').contains(&byte));
    if lab.len() == 26 && letters { Ok(()) } else { Err(Problem::UnknownLab) }
}

fn find_kind(word: &str, spelling: fn(ObjectKind) -> &'static str) -> Result<ObjectKind, Problem> {
    let found = ObjectKind::ALL.into_iter().find(|kind| spelling(*kind) == word);
    found.ok_or(Problem::UnknownRoute)
}

/// What a full URL says after its host: the path with its query.
pub(crate) fn local_part(url: &str) -> &str {
    let after_scheme = url.split_once("://").map_or(url, |(_, rest)| rest);
    let local = after_scheme.find('/').and_then(|start| after_scheme.get(start..)).unwrap_or("/");
    local.split_once('#').map_or(local, |(local, _)| local)
}

/// The two parts of a path with its query.
pub(crate) fn path_and_query(local: &str) -> (&str, &str) {
    local.split_once('?').unwrap_or((local, ""))
}

/// A whole number from a query, or the value it has when it is not given.
pub(crate) fn query_number(
    query: &str,
    name: &str,
    otherwise: u64,
    range: RangeInclusive<u64>,
) -> Result<u64, Problem> {
    let mut pairs = query.split('&').filter_map(|pair| pair.split_once('='));
    let Some((_, text)) = pairs.find(|(key, _)| *key == name) else { return Ok(otherwise) };
    let digits = !text.is_empty() && text.bytes().all(|byte| byte.is_ascii_digit());
    text.parse().ok().filter(|number| digits && range.contains(number)).ok_or_else(|| {
        let (min, max) = range.into_inner();
        Problem::Malformed(format!(
            "`{name}` is {text:?} in the query: use a whole number from {min} to {max}"
        ))
    })
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::body;

    const LAB: &str = "abcdefghijklmnopqrstuvwxyz";

    fn check(method: &str, path: &str) -> Result<String, Problem> {
        route(method, &path.replace("LAB", LAB)).map(|route| format!("{route:?}"))
    }

    #[test]
    fn every_operation_has_its_path() {
        for operation in Operation::ALL {
            let (plural, word) = (operation.kind().plural(), operation.as_str());
            let path = format!("/api/labs/{LAB}/{plural}/orders/{word}");
            let found = route("POST", &path);
            let Ok(Route::Object { action, .. }) = found else { panic!("{path}: {found:?}") };
            assert_eq!(action, ObjectAction::Operation(*operation), "{path}");
            assert!(matches!(check("GET", &path), Err(Problem::WrongMethod(_))), "{path}");
        }
        assert_eq!(check("POST", "/api/labs/LAB/shards/7/acquire"), Err(Problem::UnknownRoute));
    }

    #[test]
    fn a_message_is_named_by_its_number() {
        let path = "/api/labs/LAB/objects/transaction/t1/outbox";
        assert!(check("GET", path).is_ok());
        for word in ["deliver", "drop", "duplicate"] {
            assert!(check("POST", &format!("{path}/7/{word}")).is_ok(), "{word}");
        }
        assert_eq!(check("POST", &format!("{path}/7/burn")), Err(Problem::UnknownRoute));
        for id in ["x", "-1", "1.5", "99999999999999999999"] {
            let path = format!("{path}/{id}/drop");
            assert!(matches!(check("POST", &path), Err(Problem::Malformed(_))), "{path}");
        }
    }

    #[test]
    fn names_and_labs_are_checked_here() {
        for name in ["Orders", "%20", "a b", "ü", ""] {
            let path = format!("/api/labs/LAB/leases/{name}/acquire");
            assert!(matches!(check("POST", &path), Err(Problem::Malformed(_))), "{path}");
        }
        for lab in ["x", "ABCDEFGHIJKLMNOPQRSTUVWXYZ", "abcdefghijklmnopqrstuvwxy1"] {
            let path = format!("/api/labs/{lab}");
            assert_eq!(check("GET", &path), Err(Problem::UnknownLab), "{path}");
        }
    }

    #[test]
    fn nothing_internal_is_a_route() {
        for path in
            ["/internal/forget", "/api", "/api/", "/api/labs/", "//api/labs", "/api/labs/LAB/"]
        {
            assert!(check("POST", path).is_err(), "{path}");
        }
    }

    #[test]
    fn a_query_holds_whole_numbers() {
        assert_eq!(query_number("after=7&limit=2", "limit", 0, 0..=9), Ok(2));
        assert_eq!(query_number("", "limit", 5, 1..=9), Ok(5));
        for bad in [
            "after=-1",
            "after=+1",
            "after=1.5",
            "after=",
            "after=10",
            "after=99999999999999999999",
        ] {
            assert!(query_number(bad, "after", 0, 0..=9).is_err(), "{bad}");
        }
        // A page without events would say that there is more, for ever.
        assert!(query_number("limit=0", "limit", 5, 1..=9).is_err());
    }

    #[test]
    fn a_url_is_taken_apart() {
        assert_eq!(local_part("http://h:1/api/x?a=http://b/#f"), "/api/x?a=http://b/");
        assert_eq!(local_part("http://h"), "/");
        assert_eq!(path_and_query("/api/x?a=1"), ("/api/x", "a=1"));
        assert_eq!(path_and_query("/"), ("/", ""));
    }

    #[test]
    fn a_forced_release_says_why() {
        let parse = |reason: String| {
            let body = serde_json::json!({ "token": 1, "reason": reason }).to_string();
            body::parse_request(Operation::ForceRelease, &body)
        };
        assert!(parse("x".to_owned()).is_ok() && parse("ü".repeat(200)).is_ok());
        assert!(parse(String::new()).is_err() && parse("x".repeat(201)).is_err());
    }

    #[test]
    fn a_fault_names_an_operation_of_its_object() {
        let parse = |kind, message| {
            let body = format!(r#"[{{"message":"{message}","action":"unreachable"}}]"#);
            body::parse_control(kind, ControlWord::Faults, &body)
        };
        assert!(parse(ObjectKind::Lease, "acquire").is_ok());
        assert!(parse(ObjectKind::Lease, "*").is_ok());
        assert!(parse(ObjectKind::Shard, "acquire").is_err());
        assert!(parse(ObjectKind::Shard, "prepare").is_err());
        assert!(parse(ObjectKind::Account, "prepare").is_ok());
        assert!(parse(ObjectKind::Transaction, "prepare").is_err(), "it sends that");
        let Err(Problem::Malformed(detail)) = parse(ObjectKind::Lease, "claim") else { panic!() };
        let words = "`acquire`, `renew`, `leave`, `release`, `force-release` or `*` for all";
        assert_eq!(detail, format!(r#"`[0].message` is "claim": use {words}"#));
    }
}
