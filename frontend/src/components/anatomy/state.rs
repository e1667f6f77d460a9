//! What the anatomy diagram shows, as a function of the event log.
//!
//! Requests, crashes, restarts and stored values come from events. The runtime does not report its
//! gates or an instance's fields, so those are inferred from the order of the events.

use protocol::ids::NodeId;
use protocol::object::ObjectRecord;
use protocol::shard::Op;
use protocol::trace::{CrashPoint, TraceEvent, TraceKind, Verb};

/// The step and the goal in which two clients can send their requests at the same time.
const CONCURRENT_STEPS: [&str; 2] = ["input-gate", "lose-view"];

/// One Durable Object.
#[derive(Clone, Debug, Default, PartialEq)]
pub(super) struct Instance {
    pub(super) name: String,
    /// The number of instances that have run under this name.
    pub(super) generation: u64,
    pub(super) is_running: bool,
    /// The field `hits`: the views that this instance has counted.
    pub(super) hits: u64,
    pub(super) views: Option<i64>,
    /// The stored holder. An alarm is set while there is one.
    pub(super) holder: Option<String>,
    /// Whether the object records an editor instead of counting views.
    pub(super) is_editor: bool,
}

/// The parts of the diagram that describe the current step only.
#[derive(Clone, Debug, Default, PartialEq)]
pub(super) struct Notes {
    /// Each client's name and status.
    pub(super) clients: Vec<(String, String)>,
    /// The name that the Worker last looked up.
    pub(super) target: Option<String>,
    /// The request that waits at the input gate.
    pub(super) at_input: Option<String>,
    /// The request that passed the open input gate during a `fetch()`.
    pub(super) overtaking: Option<String>,
    /// The response that the output gate holds.
    pub(super) at_output: Option<String>,
    pub(super) memory: &'static str,
    pub(super) storage: String,
    pub(super) is_harmed: bool,
    /// The client whose `flush()` awaits the analytics service.
    pub(super) flushing: Option<String>,
    pub(super) has_flushed: bool,
    pub(super) has_alarm_fired: bool,
    /// The client whose request ran first.
    first: Option<String>,
    is_concurrent: bool,
    pub(super) has_crashed: bool,
}

/// The state of the diagram.
#[derive(Clone, Debug, Default, PartialEq)]
pub(crate) struct Anatomy {
    pub(super) objects: Vec<Instance>,
    /// The index of the object that is drawn in full.
    pub(super) shown: usize,
    pub(super) notes: Notes,
    pub(super) caption: String,
}

impl Anatomy {
    /// Folds the events up to the cursor.
    pub(crate) fn of<'a>(events: impl Iterator<Item = &'a TraceEvent>) -> Self {
        let home = Instance { name: "home".to_owned(), ..Instance::default() };
        let mut anatomy = Self { objects: vec![home], ..Self::default() };
        let mut requests: Vec<&TraceEvent> = Vec::new();
        for event in events {
            if let Some(step) = event.kind.step() {
                anatomy.notes =
                    Notes { is_concurrent: CONCURRENT_STEPS.contains(&step), ..Notes::default() };
            }
            if matches!(event.kind, TraceKind::RequestSent { .. }) {
                requests.push(event);
            }
            let request = requests.iter().rfind(|sent| sent.request == event.request);
            let client = request.map_or("", |sent| sent.node.name());
            let is_flush = request.is_some_and(|sent| is_flush(sent));
            match event.node {
                NodeId::Client(_) => anatomy.apply_at_client(event, is_flush),
                NodeId::Object(..) => anatomy.apply_at_object(event, client, is_flush),
                NodeId::Lab => {}
            }
        }
        anatomy
    }

    /// Keeps the objects, and drops what describes the previous step.
    pub(crate) fn before_step(self, caption: String) -> Self {
        Self { notes: Notes::default(), caption, ..self }
    }

    fn set_status(&mut self, client: &str, status: String) {
        self.notes.clients.retain(|(name, _)| name != client);
        self.notes.clients.push((client.to_owned(), status));
    }

    fn apply_at_client(&mut self, event: &TraceEvent, is_flush: bool) {
        let client = event.node.name();
        match &event.kind {
            TraceKind::RequestSent { to, operation, .. } => {
                let method = match operation {
                    Verb::Apply if is_flush => "flush",
                    Verb::Apply => "add",
                    Verb::Acquire => "edit",
                    other => other.as_str(),
                };
                let name = to.name();
                if is_flush {
                    self.notes = Notes::default();
                }
                self.set_status(client, format!("calls {method}()"));
                self.notes.target = Some(name.to_owned());
                self.caption =
                    format!("{client} calls `{method}()`. The Worker finds `{name}` by name.");
            }
            TraceKind::ReplyReceived { .. } => {
                self.notes.at_output = None;
                self.set_status(client, "got a response".to_owned());
            }
            TraceKind::ReplyFailed { .. } => self.set_status(client, "got an error".to_owned()),
            _ => {}
        }
    }

    fn apply_at_object(&mut self, event: &TraceEvent, client: &str, is_flush: bool) {
        let name = event.node.name();
        let index =
            self.objects.iter().position(|object| object.name == name).unwrap_or_else(|| {
                self.objects.push(Instance { name: name.to_owned(), ..Instance::default() });
                self.objects.len() - 1
            });
        let (object, notes) = (&mut self.objects[index], &mut self.notes);
        if let Some(ObjectRecord::Shard(record)) = &event.record {
            object.views = record.state.values().next().copied();
        }
        let views = object.views.unwrap_or(0);
        self.caption = match &event.kind {
            TraceKind::OperationNumbered { .. } if is_flush => {
                notes.flushing = Some(client.to_owned());
                format!(
                    "{client}'s request has read {views} and awaits `fetch()`. The input gate is open."
                )
            }
            TraceKind::OperationApplied { .. } if is_flush => {
                (notes.flushing, notes.has_flushed) = (None, true);
                let resumes = format!("{client}'s request resumes and stores {views}");
                match &notes.overtaking {
                    Some(other) => {
                        (notes.storage, notes.is_harmed) =
                            (format!("{client}'s {views} erased {other}'s view"), true);
                        format!(
                            "The input gate was open during `fetch()`, so {other} added a view. {resumes}, which erases it."
                        )
                    }
                    None => format!("{resumes}."),
                }
            }
            TraceKind::OperationApplied { .. } => {
                object.start();
                object.hits += 1;
                notes.count_view(client, object)
            }
            TraceKind::Crashed { at, .. } => {
                (object.is_running, object.hits) = (false, 0);
                notes.memory = if object.is_editor { "" } else { "emptied by the crash" };
                (notes.has_crashed, notes.flushing, notes.at_output) = (true, None, None);
                if *at == CrashPoint::BeforePersist && !object.is_editor {
                    let count = views + 1;
                    notes.at_output = Some(format!("{client}'s response {count} never leaves"));
                    notes.storage = format!("{count} was never stored");
                    format!(
                        "`{name}` crashes before {count} is durable, so the output gate never releases that response."
                    )
                } else {
                    let value = object.holder.as_ref().map_or(views.to_string(), Clone::clone);
                    notes.storage = format!("{value} survived the crash");
                    format!("`{name}` crashes. Its memory is gone, and its storage is not.")
                }
            }
            TraceKind::Restarted { .. } => {
                object.start();
                return;
            }
            TraceKind::LeaseGranted { holder, .. } => {
                object.start();
                (object.is_editor, object.holder) = (true, Some(holder.to_string()));
                self.shown = index;
                format!("`{name}` stores {holder} as the holder and sets an alarm.")
            }
            TraceKind::LeaseExpired { .. } => {
                (object.holder, notes.has_alarm_fired) = (None, true);
                notes.storage = "alarm() cleared the holder".to_owned();
                let wakes = if notes.has_crashed { " starts a new instance and" } else { "" };
                format!("The alarm{wakes} clears the holder, without any request.")
            }
            _ => return,
        };
    }
}

impl Instance {
    fn start(&mut self) {
        self.generation += u64::from(!self.is_running);
        self.is_running = true;
    }
}

impl Notes {
    /// Records that `object` has counted a view for `client`, and returns the caption.
    fn count_view(&mut self, client: &str, object: &Instance) -> String {
        let (name, views) = (&object.name, object.views.unwrap_or(0));
        self.at_output = Some(format!("{client}'s response waits"));
        let first = self.first.get_or_insert_with(|| client.to_owned());
        if self.flushing.is_some() {
            self.overtaking = Some(client.to_owned());
            format!(
                "{client}'s request enters through the open gate and raises `views` to {views}."
            )
        } else if self.is_concurrent && first != client {
            self.at_input = Some(format!("{client} waited for {first}"));
            format!(
                "The input gate held {client}'s request while {first}'s awaited storage. Both count: `views` is {views}."
            )
        } else if self.has_crashed {
            self.memory = "counts again from 0";
            format!(
                "Storage survives the crash, and memory doesn't: `views` continues at {views}, but `hits` starts again at {}.",
                object.hits
            )
        } else {
            format!(
                "The name `{name}` always leads to the same Durable Object, which counts {client}'s view: `views` is {views}."
            )
        }
    }
}

/// Whether a request resets the count, as `flush()` does.
fn is_flush(sent: &TraceEvent) -> bool {
    let TraceKind::RequestSent { params, .. } = &sent.kind else { return false };
    matches!(params.op, Some(Op::Put { .. }))
}

#[cfg(test)]
mod tests {
    use frontend_core::test_logs::play;
    use script::parse;

    use super::*;

    const SCRIPT: &str =
        include_str!("../../../../lessons/course/what-is-a-durable-object/script.txt");

    /// The state at the end of each step.
    fn steps() -> Vec<Anatomy> {
        let log = play(parse(SCRIPT).expect("a script"), "counter");
        let starts = log.events().enumerate().filter(|(_, event)| event.kind.step().is_some());
        let ends = starts.map(|(index, _)| index).skip(1).chain([log.len()]);
        ends.map(|end| Anatomy::of(log.events().take(end))).collect()
    }

    #[test]
    fn a_crash_empties_memory_and_keeps_storage() {
        let counts = |step: &Anatomy| (step.objects[0].hits, step.objects[0].views);
        let counts: Vec<_> = steps().iter().take(4).map(counts).collect();
        assert_eq!(counts, [(3, Some(3)), (0, Some(3)), (0, Some(3)), (2, Some(5))]);
    }

    #[test]
    fn each_step_rests_on_its_idea() {
        let [name, _, output, input, fetch, alarm] = &steps()[..] else { panic!("six steps") };
        assert_eq!((name.objects[1].name.as_str(), name.objects[1].views), ("blog", Some(1)));
        assert_eq!(name.notes.at_input, None);
        assert_eq!(output.notes.at_output.as_deref(), Some("A's response 4 never leaves"));
        assert_eq!(input.notes.at_input.as_deref(), Some("B waited for A"));
        assert_eq!(
            (fetch.notes.storage.as_str(), fetch.notes.is_harmed),
            ("A's 0 erased B's view", true)
        );
        let editor = &alarm.objects[alarm.shown];
        assert_eq!((editor.name.as_str(), editor.generation, &editor.holder), ("editor", 2, &None));
    }
}
