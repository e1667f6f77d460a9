//! Converts a script's object commands to control requests.

use protocol::control::{Alarm, Clock, Control};
use protocol::ids::OffsetMs;

use crate::ObjectCommand;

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
