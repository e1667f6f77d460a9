//! Describes faults in the calls of untraced clients, which emit no events of their own.

use protocol::trace::TraceKind;

use crate::playback::Code;
use crate::wording::possessive;

/// The event's sentence. `object` is the object's name in mid-sentence form.
pub(super) fn sentence(object: &str, sender: Option<&str>, kind: &TraceKind) -> Option<String> {
    let TraceKind::CallDisturbed { operation, is_reply, .. } = kind else { return None };
    let owner = possessive(sender);
    Some(match (Code::of(kind), is_reply) {
        (Code::Down, _) => format!("{owner} `{operation}` request fails: {object} is down."),
        (Code::Unreachable, _) => {
            format!(
                "{owner} `{operation}` request fails: an injected fault makes {object} unreachable."
            )
        }
        (Code::Lost, false) => format!("{owner} `{operation}` request to {object} is dropped."),
        (Code::Lost, true) => {
            format!("{owner} `{operation}` request arrives, but the response is dropped.")
        }
        (Code::Doubled, _) => format!("{owner} `{operation}` request reaches {object} twice."),
        (_, false) => format!("{owner} `{operation}` request to {object} is delayed."),
        (_, true) => format!("{owner} `{operation}` request arrives, but the response is delayed."),
    })
}
