//! A shard's faults: a lost response, and a crash in the middle of a write.

use protocol::ids::ObjectKind;

use super::{Experiment, Lab};
use crate::playback::State;
use crate::playback::verdict::Promise;

pub(super) fn faults(lab: &Lab<'_>) -> Vec<Experiment> {
    let serving = lab.healthy(ObjectKind::Shard).filter_map(|object| match &object.state {
        State::Shard(shard) if !shard.sealed => Some((object, shard)),
        _ => None,
    });
    let Some(((object, shard), client)) =
        serving.min_by_key(|(_, shard)| shard.state.is_empty()).zip(lab.client(None))
    else {
        return Vec::new();
    };
    let (name, sender) = (object.node.name(), client.name());
    let subject = lab.name(&object.node);
    let key = shard.state.first().map_or("count", |(key, _)| key);
    let (mut ready, mut request) = (lab.begin(), format!("apply {name} {key}+=1"));
    if object.is_on("check_map_epoch") {
        if shard.map_epoch == 0 {
            ready.send(&client, format!("open {name} epoch=1"));
        }
        request += &format!(" epoch={}", shard.map_epoch.max(1));
    }

    let mut crash = ready.clone();
    crash.push(format!("crash {name} at before_persist on apply"));
    crash.send(&client, request.clone());
    let crash = crash.promising(
        Promise::Crash,
        format!("Crash {subject} during a write"),
        format!("{sender} adds 1, and the Durable Object crashes before that is durable."),
    );
    if lab.shows_anatomy {
        ready.push(format!("crash {name} at now"));
        return vec![
            ready.promising(
                Promise::Crash,
                format!("Crash {subject}"),
                lab.crash(object).description,
            ),
            crash,
        ];
    }
    ready.send_and_retry(&client, format!("{request} id={}", lab.new_key()));
    let description = format!("{sender} adds 1, gets no response, and retries with the same ID.");
    let title = format!("Lose a response from {subject}");
    vec![ready.promising(Promise::LostResponse, title, description), crash]
}
