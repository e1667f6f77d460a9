//! Parses the network faults in a client's next request.

use super::names::client;
use super::{Parsed, duration};
use crate::language::tokens::Tokens;
use crate::{Command, Declarations, MessageFault};

const FORMS: &str = "write: drop request from A, drop reply to A, delay request from A 800ms, \
    delay reply to A 800ms, duplicate request from A, hold request from A, hold duplicate from A";

/// Parses what follows `verb`, as in `drop reply to A`.
pub(super) fn parse_fault(
    declarations: &Declarations,
    verb: &str,
    tokens: &mut Tokens<'_>,
) -> Parsed<Command> {
    let subjects = [["request", "from"], ["reply", "to"], ["duplicate", "from"]];
    let Some([subject, _]) = subjects.into_iter().find(|words| tokens.take_all(words)) else {
        return Err(tokens.error(FORMS));
    };
    let client = client(declarations, tokens)?;
    let fault = match (verb, subject) {
        ("drop", "request") => MessageFault::DropRequest,
        ("drop", "reply") => MessageFault::DropReply,
        ("delay", "request") => MessageFault::DelayRequest(duration(tokens, "a duration: 800ms")?),
        ("delay", "reply") => MessageFault::DelayReply(duration(tokens, "a duration: 800ms")?),
        ("duplicate", "request") => MessageFault::DuplicateRequest,
        ("hold", "request") => MessageFault::HoldRequest,
        ("hold", "duplicate") => MessageFault::HoldDuplicate,
        _ => return Err(tokens.error(FORMS)),
    };
    Ok(Command::Message(client, fault))
}
