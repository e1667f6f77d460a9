//! Converts a script's object commands to control requests.

use protocol::control::{Alarm, Clock, Control};
use protocol::ids::OffsetMs;

use crate::script::ObjectAct;

pub(super) fn to_control(command: &ObjectAct) -> Result<Control, String> {
    Ok(match command {
        ObjectAct::Rules(update) => Control::Rules(update.clone()),
        ObjectAct::Crash(crash) => Control::Crash(crash.clone()),
        ObjectAct::Restart => Control::Restart,
        ObjectAct::Clock(offset_ms) => {
            let offset_ms = OffsetMs::try_from(*offset_ms).map_err(|error| error.to_string())?;
            Control::Clock(Clock { offset_ms })
        }
        ObjectAct::Fault(fault) => Control::AddFault(fault.clone()),
        ObjectAct::Waiting { .. } => {
            return Err("this command applies only to a message".to_owned());
        }
        ObjectAct::Heal => Control::Faults(Vec::new()),
        ObjectAct::Alarm(action) => Control::Alarm(Alarm { action: *action }),
    })
}
