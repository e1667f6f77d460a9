//! Describes faults in the calls of untraced clients, which emit no events of their own.

use protocol::trace::TraceKind;

use crate::wording::possessive;

/// The event's sentence. `object` is the object's name in mid-sentence form.
pub(super) fn sentence(object: &str, sender: Option<&str>, kind: &TraceKind) -> Option<String> {
    let TraceKind::CallDisturbed { operation, is_reply, how } = kind else { return None };
    let owner = possessive(sender);
    Some(match (how.as_str(), is_reply) {
        ("down", _) => format!("{owner} `{operation}` request fails: {object} is down."),
        ("unreachable", _) => {
            format!(
                "{owner} `{operation}` request fails: an injected fault makes {object} unreachable."
            )
        }
        ("lost", false) => format!("{owner} `{operation}` request to {object} is dropped."),
        ("lost", true) => {
            format!("{owner} `{operation}` request arrives, but the response is dropped.")
        }
        ("doubled", _) => format!("{owner} `{operation}` request reaches {object} twice."),
        (_, false) => format!("{owner} `{operation}` request to {object} is delayed."),
        (_, true) => format!("{owner} `{operation}` request arrives, but the response is delayed."),
    })
}
