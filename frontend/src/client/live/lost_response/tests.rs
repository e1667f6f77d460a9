use frontend_core::test_logs::{COURSE, START_MS};
use protocol::object::Request;
use std::cell::Cell;
use std::rc::Rc;

use protocol::control::{HoldTime, TimeHeld};
use protocol::host::Envelope;
use protocol::ids::NodeId;
use script::driver::{Driver, DriverError};
use script::runner::Runner;
use script::sim_driver::{SimDriver, block_on};

use super::*;

/// Compares each real response with what the log would have revealed about it.
struct Checked {
    lab: SimDriver,
    n_found: Cell<usize>,
    n_controls_found: Cell<usize>,
}

impl Checked {
    fn n_events(&self) -> usize {
        self.lab.world().log().len()
    }

    fn events(&self, from: usize, is_wanted: impl Fn(&TraceEvent) -> bool) -> Vec<TraceEvent> {
        self.lab.world().log()[from..].iter().filter(|event| is_wanted(event)).cloned().collect()
    }
}

impl Driver for Checked {
    fn now_ms(&self) -> u64 {
        self.lab.now_ms()
    }

    async fn sleep(&self, ms: u64) {
        self.lab.sleep(ms).await;
    }

    async fn send(
        &self,
        to: &NodeId,
        envelope: &Envelope,
        request: &Request,
    ) -> Result<Answer, DriverError> {
        let before = self.n_events();
        let answer = self.lab.send(to, envelope, request).await?;
        let events =
            self.events(before, |event| event.node == *to && event.request == envelope.request);
        assert_eq!(of_request(request, &[]), None, "the original may arrive late");
        match (of_request(request, &events), &answer) {
            (Some(Answer::Reply { reply, .. }), Answer::Reply { reply: real, .. }) => {
                assert_eq!(reply, *real, "{events:?}");
                self.n_found.set(self.n_found.get() + 1);
            }
            (Some(found), _) => panic!("{found:?} instead of {answer:?}: {events:?}"),
            _ => {}
        }
        Ok(answer)
    }

    async fn control(&self, to: &NodeId, control: &Control) -> Result<ControlReply, DriverError> {
        let before = self.n_events();
        let real = self.lab.control(to, control).await?;
        assert_eq!(of_control(control, &[]), None, "the original may arrive late");
        if let Some(found) = of_control(control, &self.events(before, |event| event.node == *to)) {
            assert_eq!(found, real);
            self.n_controls_found.update(|n| n + 1);
        }
        Ok(real)
    }

    async fn hold_time(&self, to: &NodeId, request: HoldTime) -> Result<TimeHeld, DriverError> {
        self.lab.hold_time(to, request).await
    }

    async fn report(&self, events: Vec<TraceEvent>) -> Result<(), DriverError> {
        self.lab.report(events).await
    }

    async fn log_after(&self, seq: u64) -> Result<Vec<TraceEvent>, DriverError> {
        self.lab.log_after(seq).await
    }

    fn idle(&self) -> bool {
        self.lab.idle()
    }
}

#[test]
fn a_recovered_response_is_the_real_one_and_an_empty_log_recovers_nothing() {
    let (mut n_found, mut n_controls_found) = (0, 0);
    for lesson in &COURSE.lessons {
        let script = lesson.parse_script().unwrap();
        for variant in script.variants.iter().map(|variant| &variant.id) {
            let lab = SimDriver::new(START_MS, script.preset(variant));
            let driver =
                Rc::new(Checked { lab, n_found: Cell::new(0), n_controls_found: Cell::new(0) });
            let mut runner = Runner::new(script.clone(), variant, Rc::clone(&driver));
            let reports = block_on(runner.run_to_end()).unwrap();
            let unmet = reports.iter().flat_map(|step| step.checks()).find(|check| !check.met);
            assert_eq!(unmet, None, "{} {variant}", lesson.entry.slug);
            n_found += driver.n_found.get();
            n_controls_found += driver.n_controls_found.get();
        }
    }
    assert!(n_found > 300, "{n_found}");
    assert!(n_controls_found > 50, "{n_controls_found}");
}
