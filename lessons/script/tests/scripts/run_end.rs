//! A rule for the end waits until no job has work to do.

use protocol::trace::TraceKind;

use crate::support::run;

const QUEUE: &str = "clients web worker\nresource db\nrule Done db.done = 1 at end\n\
    job request for web\non failure stop\nwrite db task=1\n\
    job work for worker\nread db task\nretry if task=0\nwrite db done=1\n";

fn has_ended(header: &str, steps: &str) -> bool {
    let driver = run(&format!("{header}step one One\n{}", steps.replace("; ", "\n"))).unwrap();
    driver.world().log().iter().any(|event| event.kind == TraceKind::RunEnded)
}

#[test]
fn a_client_that_has_not_started_has_work_to_do() {
    assert!(!has_ended(QUEUE, "web continue"));
    assert!(has_ended(QUEUE, "web continue; worker continue"));
}

#[test]
fn a_client_that_polls_is_idle_unless_its_next_poll_could_differ() {
    assert!(has_ended(QUEUE, "crash web; worker next"));
    assert!(!has_ended(QUEUE, "worker next; web next"));
    let careless = QUEUE.replace("read db task", "read db task or continue");
    assert!(!has_ended(&careless, "web next; drop reply to worker; worker next"));
}

#[test]
fn a_client_that_waits_for_a_deadline_is_not_idle() {
    let patient = QUEUE.replace("retry if", "write db done=1 if now>60\nretry if");
    assert!(!has_ended(&patient, "crash web; worker next"));
    assert!(!has_ended(&patient, "crash web; worker next; wait 2min"));
    assert!(has_ended(&patient, "crash web; wait 2min; worker continue"));
}
