//! The run behind a lesson's slider: A pauses before its write, for as long as the learner likes.

use super::{Design, Player, Record, Run, Settings};
use crate::engine::simulation::Preview;

pub const TTL_S: u64 = Settings::COURSE.ttl_s;

pub fn preview(pause_s: u64) -> Preview {
    let start = Run::simulate(&Record::new(Design::LOCK)).expect("a record without moves");
    let settings = Settings { pause_s, ..Settings::COURSE };
    let run = Player::default().preview(settings, start.system()).expect("a design with a lock");
    let (log, verdict) = (run.playback(), run.system().view().verdict.unwrap_or_default());
    Preview { snapshot: Design::LOCK.snapshot(&log, log.len()), log, caption: verdict.headline }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_deposit_is_lost_once_the_pause_reaches_the_ttl() {
        for pause_s in [1, TTL_S - 1, TTL_S, 2 * TTL_S] {
            let Preview { snapshot, caption, .. } = preview(pause_s);
            assert_eq!(snapshot.emphasis.has_harm(), pause_s >= TTL_S);
            assert_eq!(caption.starts_with("No harm"), pause_s < TTL_S, "{caption}");
        }
    }
}
