//! Preset faults that expose clients that are correct only when nothing fails.

use frontend_core::playback::{Code, Playback};
use frontend_core::wording::{capitalize, plain_name};
use leptos::prelude::*;
use protocol::control::{Control, Crash, Fault, FaultAction, FollowUp};
use protocol::ids::{NodeId, ObjectKind};
use protocol::trace::{CrashPoint, Storage, TraceKind};
use script::driver::Driver as _;
use wasm_bindgen_futures::spawn_local;

use crate::client::lab_view::{LabError, LabView};

/// A button label and a function that builds the control request.
type FaultPreset = (&'static str, fn() -> Control);

fn once(action: FaultAction, message: &str) -> Fault {
    Fault { times: Some(1), ..Fault::new(action, message) }
}

fn drop_once(message: &str, reply: bool, then: Option<FollowUp>) -> Control {
    Control::AddFault(Fault { reply, then, ..once(FaultAction::Drop, message) })
}

fn duplicate_write() -> Control {
    Control::AddFault(once(FaultAction::Duplicate, "write"))
}

const RESOURCE_FAULTS: [FaultPreset; 5] = [
    ("Apply the next write, drop its response, and let another client take over", || {
        drop_once("write", true, Some(FollowUp::AnotherHolder))
    }),
    ("Apply the next write and drop its response", || drop_once("write", true, None)),
    ("Drop the next write", || drop_once("write", false, None)),
    ("Duplicate the next write", duplicate_write),
    ("Drop the response to the next read", || drop_once("read", true, None)),
];
const LEASE_FAULTS: [FaultPreset; 2] = [
    ("Grant the next acquire and drop its response", || drop_once("acquire", true, None)),
    ("Crash after the next state change, before responding", || {
        Control::Crash(Crash::new(CrashPoint::AfterPersist, false))
    }),
];

/// Six dropped updates outlast a Kubernetes leader, which tries five times before its deadline.
const APISERVER_FAULTS: [FaultPreset; 3] = [
    ("Drop the next six updates", || {
        Control::AddFault(Fault { times: Some(6), ..Fault::new(FaultAction::Drop, "put") })
    }),
    ("Apply the next update and drop its response", || drop_once("put", true, None)),
    ("Lose storage now, so that versions go backward as after a restore from backup", || {
        let storage = Some(Storage::Lost);
        Control::Crash(Crash { storage, ..Crash::new(CrashPoint::Now, false) })
    }),
];

/// The latest preset that the user has chosen.
struct Injected {
    label: &'static str,
    node: NodeId,
    control: Control,
    /// The length of the log before the injection.
    start: usize,
}

impl Injected {
    fn status(&self, log: &Playback) -> String {
        let own = log.events().skip(self.start).filter(|event| event.node == self.node);
        let n_fired = own.filter(|event| self.causes(&event.kind)).count();
        let n_times = if let Control::AddFault(fault) = &self.control { fault.times } else { None };
        let state = if n_fired < n_times.unwrap_or(1) as usize { "set" } else { "fired" };
        format!("Fault {state}: {}.", self.label)
    }

    fn causes(&self, kind: &TraceKind) -> bool {
        match (&self.control, kind) {
            (Control::AddFault(fault), TraceKind::CallDisturbed { operation, is_reply, .. }) => {
                let is_duplicate = fault.action == FaultAction::Duplicate;
                (fault.message.as_str(), fault.reply) == (operation.as_str(), *is_reply)
                    && is_duplicate == (Code::of(kind) == Code::Doubled)
            }
            (Control::Crash(_), TraceKind::Crashed { .. }) => true,
            _ => false,
        }
    }
}

/// The "Inject faults" tab, with presets for each lease, resource and API server in the lab.
#[component]
pub(super) fn Faults(lab_view: LabView) -> impl IntoView {
    let last_injected = RwSignal::new(None::<Injected>);
    let objects = Memo::new(move |_| {
        lab_view.playback.with(|log: &Playback| {
            let snapshot = log.snapshot_at(log.len());
            snapshot.objects.iter().map(|object| object.node.clone()).collect::<Vec<_>>()
        })
    });
    let groups = move || {
        let all = objects.get().into_iter();
        all.filter_map(|node| {
            let presets: &[FaultPreset] = match node.object_kind()? {
                ObjectKind::Lease => &LEASE_FAULTS,
                ObjectKind::Resource => &RESOURCE_FAULTS,
                ObjectKind::Apiserver => &APISERVER_FAULTS,
                _ => return None,
            };
            Some(group(lab_view, last_injected, &node, presets))
        })
        .collect_view()
    };
    view! {
        <h1 class="serif">"Inject faults"</h1>
        <p>
            "Choose a fault, then send your client's next request. The first fault listed for a \
             resource catches clients that confuse a lost response with a rejection."
        </p>
        <Show when=move || objects.with(Vec::is_empty)>
            <p class="soft">"This lab has no lease or resource yet. Send a request from the Quickstart tab, or \
             start your client."</p>
        </Show>
        {groups}
        <p class="soft" role="status">
            {move || last_injected.read().as_ref().map(|it| it.status(&lab_view.playback.read()))}
        </p>
    }
}

fn group(
    lab_view: LabView,
    last_injected: RwSignal<Option<Injected>>,
    node: &NodeId,
    presets: &'static [FaultPreset],
) -> AnyView {
    let heading = capitalize(&plain_name(node));
    let buttons = presets.iter().map(|(label, control)| {
        let node = node.clone();
        let inject = move |_| {
            let (Some(driver), node) = (lab_view.driver(), node.clone()) else { return };
            spawn_local(async move {
                let start = lab_view.playback.try_with_untracked(Playback::len).unwrap_or(0);
                let injected = Injected { label, node, control: control(), start };
                match driver.control(&injected.node, &injected.control).await {
                    Ok(_) => _ = last_injected.try_set(Some(injected)),
                    Err(error) => _ = lab_view.lab_error.try_set(Some(LabError::Rejected(error.0))),
                }
            });
        };
        view! { <li><button class="button" type="button" on:click=inject>{*label}</button></li> }
    });
    view! {
        <h2>{heading}</h2>
        <ul class="cases">{buttons.collect_view()}</ul>
    }
    .into_any()
}
