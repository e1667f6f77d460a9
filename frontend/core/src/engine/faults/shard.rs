//! A shard's faults: a lost response, and a crash in the middle of a write.

use lessons::lesson::Argument;
use protocol::ids::ObjectKind;
use protocol::trace::ExperimentKind;

use super::experiment::Turn;
use super::update::{Retry, Update};
use super::{Experiment, Lab};
use crate::engine::job::Operation;
use crate::playback::State;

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
    let mut ready = lab.begin();
    let map_epoch = object.is_on("check_map_epoch").then_some(shard.map_epoch.max(1));
    if map_epoch > Some(shard.map_epoch) {
        ready.send(&client, format!("open {name} epoch=1"));
    }
    let (id, listed) = (ready.next_key(), lab.listed_with(Operation::Add));
    // A client that the lesson doesn't show sends a key if it expects to lose a response.
    let update = |expects_loss: bool| {
        let mut command = format!("{sender} apply {name} {key}+=1");
        command.extend(map_epoch.map(|epoch| format!(" epoch={epoch}")));
        let sends_key = listed.map_or(expects_loss, |it| it.sends(Argument::Key));
        command.extend(sends_key.then(|| format!(" id={id}")));
        let retry = if sends_key { Retry::Resend } else { Retry::Rerun };
        Update::new(&client, vec![(Operation::Add, Turn::new(command, None))], retry)
    };

    let mut crash = ready.clone();
    crash.push(format!("crash {name} at before_persist on apply"));
    let interrupted = crash.add_update(update(false));
    crash.attempt(interrupted);
    // A lesson's function is retried whenever it fails.
    let mut retry = String::new();
    if listed.is_some() {
        retry = format!(" {sender} {}.", crash.retry(interrupted));
    }
    let crash = crash.promising(
        ExperimentKind::Crash,
        format!("Crash {subject} during a write"),
        format!("{sender} adds 1, and the Durable Object crashes before that is durable.{retry}"),
    );
    if lab.shows_anatomy {
        ready.push(format!("crash {name} at now"));
        return vec![
            ready.promising(
                ExperimentKind::Crash,
                format!("Crash {subject}"),
                lab.crash(object).description,
            ),
            crash,
        ];
    }
    let retried = ready.add_update(update(true));
    let retry = ready.lose_response(retried);
    let description = format!("{sender} adds 1, gets no response, and {retry}.");
    let title = format!("Lose a response from {subject}");
    vec![ready.promising(ExperimentKind::LostResponse, title, description), crash]
}
