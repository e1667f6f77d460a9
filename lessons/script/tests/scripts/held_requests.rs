//! A request that has timed out can still arrive.

use crate::support::{assert_met, run};

const HELD: &str = "clients A\nresource db\nstep one One\n\
    hold request from A\nA write db n=1\n-> silence\nhold request from A\nA write db n=2\n\
    expect db.n=nothing\n";

#[test]
fn held_requests_arrive_in_any_order_also_while_their_client_is_paused() {
    let deliveries = "deliver request from A nth=2\nexpect db.n=2\ndeliver request from A";
    assert_met(&format!("{HELD}pause A\n{deliveries}\nexpect db.n=1"));
}

#[test]
fn a_held_request_arrives_once() {
    let error = run(&format!("{HELD}{}", "deliver request from A\n".repeat(3))).err().unwrap();
    assert!(error.problem.starts_with("the network holds no request from A"), "{error}");
    let error = run(&format!("{HELD}deliver request from A nth=3")).err().unwrap();
    assert!(error.problem.contains("fewer than 3 requests"), "{error}");
}

#[test]
fn a_request_that_arrives_while_its_object_is_down_is_lost() {
    let outage = "crash db and stay down\ndeliver request from A nth=2\nrestart db";
    assert_met(&format!("{HELD}{outage}\ndeliver request from A\nexpect db.n=1"));
}

#[test]
fn a_held_request_outlasts_its_job_and_a_crash() {
    assert_met(
        "clients A\nprovider stripe\njob bill\non failure stop\ncount stripe\ncharge stripe\n\
         step one One\nA next\nhold duplicate from A\ncrash A after next\nwait 3d\n\
         expect stripe.charges=1\ndeliver request from A\nexpect stripe.charges=2",
    );
}
