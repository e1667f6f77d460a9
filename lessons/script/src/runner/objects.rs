//! Turns a script's commands for an object into requests that no client sends.

use std::rc::Rc;

use protocol::cache::CacheKey;
use protocol::control::{Alarm, Clock, Control};
use protocol::host::Envelope;
use protocol::ids::{Label, Name, NodeId, ObjectKind, OffsetMs};
use protocol::object::Request;

use super::Runner;
use crate::ObjectCommand;
use crate::driver::Driver;

impl<D: Driver + 'static> Runner<D> {
    pub(super) async fn evict(&mut self, cache: &Name, key: &Label) -> Result<(), String> {
        let cache = NodeId::Object(ObjectKind::Cache, cache.clone());
        self.send_as_lab(&cache, &Request::EvictKey(CacheKey { key: key.clone() })).await
    }

    /// It has no effect on an object that is down.
    pub(super) async fn send_as_lab(
        &mut self,
        to: &NodeId,
        request: &Request,
    ) -> Result<(), String> {
        self.sync_clock(to).await?;
        let driver = Rc::clone(&self.driver);
        self.while_polling(driver.send(to, &Envelope::default(), request)).await?;
        Ok(())
    }
}

pub(super) fn to_control(command: &ObjectCommand) -> Result<Control, String> {
    Ok(match command {
        ObjectCommand::Rules(update) => Control::Rules(update.clone()),
        ObjectCommand::Crash(crash) => Control::Crash(crash.clone()),
        ObjectCommand::Restart => Control::Restart,
        ObjectCommand::Clock(offset_ms) => {
            let offset_ms = OffsetMs::try_from(*offset_ms).map_err(|error| error.to_string())?;
            Control::Clock(Clock { offset_ms })
        }
        ObjectCommand::Fault(fault) => Control::AddFault(fault.clone()),
        ObjectCommand::Waiting { .. } => {
            return Err("this command applies only to a message".to_owned());
        }
        ObjectCommand::Heal => Control::Faults(Vec::new()),
        ObjectCommand::Alarm(action) => Control::Alarm(Alarm { action: *action }),
    })
}
