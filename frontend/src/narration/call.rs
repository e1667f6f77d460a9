//! What happens to the calls of programs that keep no log of their own.

use protocol::trace::TraceKind;

use crate::wording::whose;

/// As a sentence; `here` is the object in the middle of one.
pub(super) fn sentence(here: &str, sender: Option<&str>, kind: &TraceKind) -> Option<String> {
    let TraceKind::CallDisturbed { operation, is_reply, how } = kind else { return None };
    let whose = whose(sender);
    Some(match (how.as_str(), is_reply) {
        ("down", _) => format!("{whose} `{operation}` request fails: {here} is down."),
        ("unreachable", _) => {
            format!(
                "{whose} `{operation}` request fails: an injected fault makes {here} unreachable."
            )
        }
        ("lost", false) => format!("{whose} `{operation}` request to {here} is dropped."),
        ("lost", true) => {
            format!("{whose} `{operation}` request arrives, but the response is dropped.")
        }
        ("doubled", _) => format!("{whose} `{operation}` request reaches {here} twice."),
        (_, false) => format!("{whose} `{operation}` request to {here} is delayed."),
        (_, true) => format!("{whose} `{operation}` request arrives, but the response is delayed."),
    })
}

/// In two or three words.
pub(super) fn caption(kind: &TraceKind) -> Option<String> {
    let TraceKind::CallDisturbed { is_reply, how, .. } = kind else { return None };
    Some(match (how.as_str(), is_reply) {
        ("lost", true) => "reply lost".to_owned(),
        ("down" | "unreachable", _) => "not delivered".to_owned(),
        ("doubled", _) => "duplicated".to_owned(),
        (how, _) => how.to_owned(),
    })
}
