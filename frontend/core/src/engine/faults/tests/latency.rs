//! Runs experiments on a slow connection.

use std::rc::Rc;

use lessons::scenarios::LEASE;
use protocol::control::{Control, ControlReply};
use protocol::host::Envelope;
use protocol::ids::NodeId;
use protocol::object::Request;
use protocol::trace::TraceEvent;
use script::driver::{Answer, Driver, DriverError};
use script::parse;
use script::runner::Runner;
use script::sim_driver::{SimDriver, block_on};

use super::run::Run;
use super::verdicts::on_real_time;
use crate::engine::faults::WAIT_MAX_MS;
use crate::testing::test_logs::START_MS;

/// A simulator whose controls and event reports take a round trip too, as a server's do.
struct Remote {
    lab: SimDriver,
    rtt_ms: u64,
}

impl Driver for Remote {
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
        self.lab.send(to, envelope, request).await
    }

    async fn control(&self, to: &NodeId, control: &Control) -> Result<ControlReply, DriverError> {
        self.sleep(self.rtt_ms).await;
        self.lab.control(to, control).await
    }

    async fn report(&self, events: Vec<TraceEvent>) -> Result<(), DriverError> {
        self.sleep(self.rtt_ms).await;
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
fn a_lease_expires_soon_after_its_holder_pauses() {
    for guard in ["at_least", "claimed"] {
        for rtt_ms in [10, 150, 300, 1_000] {
            let script = parse(&on_real_time(LEASE).replace("at_least", guard)).unwrap();
            let entry = Run::at(&script, "", 0, 1).entry("Pause A").unwrap();
            let lab = SimDriver::new(START_MS, script.preset("")).with_jitter(move || rtt_ms / 2);
            let remote = Rc::new(Remote { lab, rtt_ms });
            block_on(entry.run(&mut Runner::new(script, "", Rc::clone(&remote)))).unwrap();
            let world = remote.lab.world();
            let [pause, expiry] = ["client_paused", "lease_expired"]
                .map(|tag| world.log().iter().find(|event| event.kind.tag() == tag).unwrap());
            assert!(pause.seq < expiry.seq, "{guard} at {rtt_ms} ms");
            assert!(expiry.at_ms - pause.at_ms <= WAIT_MAX_MS, "{guard} at {rtt_ms} ms");
        }
    }
}
