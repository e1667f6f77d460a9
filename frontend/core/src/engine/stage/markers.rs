//! Finds each node's current line in a lesson's listing, from the log.

use lessons::lesson::ListingLine;
use protocol::ids::{NodeId, ObjectKind};
use protocol::trace::{JobTurn, TraceEvent, TraceKind, Verb};
use protocol::transaction::Decision;

use super::{Listing, Marker};
use crate::playback::Names;
use crate::wording::capitalize;

/// A lesson's listing after `events`.
pub fn marked<'a>(
    code: &lessons::lesson::Listing,
    names: &Names,
    events: impl Iterator<Item = &'a TraceEvent>,
) -> Listing {
    let mut listing = Listing::from(code);
    for (node, index) in current_lines(&code.lines, events) {
        listing.lines[index].markers.push(match (names.badge(node.name()), node.object_kind()) {
            // The letter of a short name, such as App, could be taken for another node's.
            (Some(badge), _) if node.name().len() <= 3 => {
                Marker::new(node.name(), Some(badge.color))
            }
            (Some(badge), _) => Marker::new(badge.letter, Some(badge.color)),
            (_, Some(ObjectKind::Account)) => Marker::new(capitalize(node.name()), None),
            _ => Marker::unnamed(),
        });
    }
    listing
}

/// The nodes that are inside this code after `events`, each with the index of its line.
pub fn current_lines<'a>(
    lines: &[ListingLine],
    events: impl Iterator<Item = &'a TraceEvent>,
) -> Vec<(NodeId, usize)> {
    let mut current = Vec::<(NodeId, usize)>::new();
    let is_model = lines.iter().any(|line| line.step_line.is_some());
    let has_renew_line = lines.iter().any(|line| sends(line, &Verb::Renew));
    let (mut renewal, mut has_jobs) = (None, false);
    for event in events {
        // A watchdog's renewal leaves its client on the same line.
        if let TraceKind::RequestSent { operation, .. } = &event.kind
            && operation == Verb::Renew
            && !has_renew_line
        {
            renewal = event.request.as_ref();
        }
        if renewal.is_some() && renewal == event.request.as_ref() {
            continue;
        }
        let at = |node: &NodeId| current.iter().find(|(own, _)| own == node).map(|(_, at)| *at);
        has_jobs |= is_model && matches!(event.kind, TraceKind::JobMoved { .. });
        let (node, line) = if event.node.is_client() && has_jobs {
            (&event.node, job_line(lines, at(&event.node), &event.kind))
        } else if event.node.is_client() {
            (&event.node, client_line(lines, at(&event.node), &event.kind))
        } else {
            let Some((node, name)) = activity(event) else { continue };
            let line = lines.iter().position(|line| line.activity.as_deref() == Some(name));
            // A resent decision does not take the coordinator back to its first send.
            (node, line.and(line.max(at(node))))
        };
        // The code follows one transfer, and a participant has left it once that is done.
        if let TraceKind::TransactionDone { .. } = event.kind {
            current.retain(|(other, _)| other.object_kind() != Some(ObjectKind::Account));
        }
        current.retain(|(other, _)| other != node);
        current.extend(line.map(|line| (node.clone(), line)));
    }
    current
}

fn sends(line: &ListingLine, operation: &Verb) -> bool {
    line.operation.as_deref() == Some(operation.as_str())
}

/// A job logs its place. It has no line before its first step, nor once it has ended.
fn job_line(lines: &[ListingLine], at: Option<usize>, event: &TraceKind) -> Option<usize> {
    use TraceKind::*;
    match event {
        JobMoved { turn: JobTurn::Begins, .. } => None,
        JobMoved { state, .. } => lines.iter().position(|it| it.step_line == Some(state.line)),
        RequestSent { .. } | ClientPaused => at.or_else(|| first_step(lines)),
        _ => at,
    }
}

fn first_step(lines: &[ListingLine]) -> Option<usize> {
    lines.iter().position(|line| line.step_line.is_some())
}

/// Without a logged place: the line of a client's open request, or else the next line that sends one. A
/// client whose last request is not in the listing has no line.
fn client_line(lines: &[ListingLine], at: Option<usize>, event: &TraceKind) -> Option<usize> {
    use TraceKind::*;
    let mut requests = (0..lines.len()).filter(|index| lines[*index].operation.is_some());
    let is_release = |index: usize| sends(&lines[index], &Verb::Release);
    match event {
        // A write on the way to the `finally` block is an error handler's, which has no marked line.
        RequestSent { operation: Verb::Write, .. } if at.is_some_and(is_release) => None,
        // A job that nothing has moved yet is on its first line.
        RequestSent { .. } | ClientPaused if requests.clone().next().is_none() => first_step(lines),
        RequestSent { operation, .. } => {
            let is_own = |index: &usize| sends(&lines[*index], operation);
            at.filter(is_own).or_else(|| requests.find(is_own))
        }
        ReplyReceived { outcome, .. } if outcome.is_success() => {
            requests.find(|index| at.is_some_and(|at| *index > at))
        }
        // A failed acquire is repeated. Any other failure skips to the `finally` block.
        ReplyReceived { .. }
        | ReplyDropped { .. }
        | ReplyFailed { .. }
        | RequestDropped { .. }
        | RequestHeld { is_duplicate: false, .. } => match at? {
            at if sends(&lines[at], &Verb::Acquire) => Some(at),
            at => requests.find(|index| *index > at && is_release(*index)),
        },
        // A client that pauses before its first request is about to send it.
        ClientPaused => at.or_else(|| requests.next()),
        _ => at,
    }
}

/// The coordinator or participant that `event` moves, and the name of what it is doing.
fn activity(event: &TraceEvent) -> Option<(&NodeId, &'static str)> {
    use TraceKind::*;
    let name = match &event.kind {
        PreparingRecorded { .. } => "prepare",
        DecisionRecorded { decision: Decision::Commit, .. } => "log-commit",
        DecisionRecorded { .. } => "log-abort",
        TransactionDone { .. } => "done",
        Prepared { .. } => "vote-yes",
        PrepareRefused { .. } => "vote-no",
        HoldCommitted { .. } => "apply",
        HoldAborted { .. } => "cancel",
        MessageDelivered { from, operation } => match operation {
            Verb::Prepare => return Some((from, "collect")),
            Verb::Commit | Verb::Abort => return Some((from, "announce")),
            Verb::Ack => "resend",
            _ => return None,
        },
        _ => return None,
    };
    Some((&event.node, name))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::testing::test_logs::{COURSE, lesson};

    /// Each position that a client takes in a lesson's function, as the line's operation.
    fn trail(slug: &str, variant: &str, client: &str) -> String {
        let index = COURSE.lessons.iter().position(|it| it.entry.slug == slug).unwrap();
        let lines = &COURSE.lessons[index].listings_at(variant, 1)[0].lines;
        let log = lesson(slug, variant);
        let mut trail: Vec<_> = (0..=log.len())
            .map(|cursor| {
                let current = current_lines(lines, log.events().take(cursor));
                let own = current.into_iter().find(|(node, _)| node.name() == client);
                own.map_or("-", |(_, line)| lines[line].operation.as_deref().unwrap())
            })
            .collect();
        trail.dedup();
        trail.join(" ")
    }

    #[test]
    fn clients_move_through_the_function_as_the_log_advances() {
        let turn = "acquire read write release -";
        assert_eq!(trail("the-paused-holder", "unguarded", "B"), format!("- {turn} {turn}"));
        let retried = "- acquire read write release acquire read write release -";
        assert_eq!(trail("the-paused-holder", "strict", "A"), retried);
    }

    #[test]
    fn a_client_has_left_a_write_whose_rejection_is_drawn() {
        let lines = &COURSE.lessons[2].listings_at("strict", 1)[0].lines;
        let log = lesson("the-paused-holder", "strict");
        let rejection =
            log.events().position(|it| matches!(it.kind, TraceKind::WriteRefused { .. }));
        let cursor = log.after_response(rejection.unwrap() + 1);
        let current = current_lines(lines, log.events().take(cursor));
        assert_eq!(lines[current[0].1].operation.as_deref(), Some("release"));
    }

    #[test]
    fn an_error_handlers_write_is_not_marked_as_the_functions() {
        assert_eq!(trail("the-fence", "per-key", "A"), "- acquire read write release -");
    }

    #[test]
    fn a_paused_client_stays_on_the_line_that_it_runs_next() {
        let lines = &COURSE.lessons[2].listings_at("unguarded", 1)[0].lines;
        let log = lesson("the-paused-holder", "unguarded");
        let resume = log.events().position(|it| matches!(it.kind, TraceKind::ClientResumed { .. }));
        let current = current_lines(lines, log.events().take(resume.unwrap()));
        let [(client, line)] = current.as_slice() else { panic!("{current:?}") };
        assert_eq!((client.name(), lines[*line].operation.as_deref()), ("A", Some("write")));
    }

    #[test]
    fn each_activity_in_a_listing_is_reached_by_its_own_kind_of_node() {
        let log = lesson("two-accounts-one-decision", "repaired");
        let mut n_checked = 0;
        for listing in COURSE.lessons.iter().flat_map(|lesson| &lesson.listings) {
            for (index, line) in
                listing.lines.iter().enumerate().filter(|it| it.1.activity.is_some())
            {
                let mut seen = (0..=log.len())
                    .flat_map(|n| current_lines(&listing.lines, log.events().take(n)));
                let (node, _) = seen.find(|(_, at)| *at == index).expect(&line.html);
                assert_eq!(
                    node.name().starts_with("tx"),
                    listing.title == "The coordinator",
                    "{}",
                    line.html
                );
                n_checked += 1;
            }
        }
        assert!(n_checked >= 10);
    }
}
