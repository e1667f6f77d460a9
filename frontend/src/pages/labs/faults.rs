//! Directed cases: what tells a right program from one that is right in quiet times only.

use leptos::prelude::*;
use lessons::driver::Driver as _;
use protocol::control::{Control, Crash, Fault, FaultAction, Then};
use protocol::ids::{NodeId, ObjectKind};
use protocol::trace::{CrashPoint, Storage};
use wasm_bindgen_futures::spawn_local;

use crate::client::lab_view::{LabError, LabView};
use crate::playback::Playback;
use crate::wording::{capital, the};

/// A case, what it is done to, and what it does.
type Case = (&'static str, fn() -> Control);

fn once(action: FaultAction, message: &str) -> Fault {
    Fault { times: Some(1), ..Fault::new(action, message) }
}

fn lost(message: &str, reply: bool, then: Option<Then>) -> Control {
    Control::AddFault(Fault { reply, then, ..once(FaultAction::Drop, message) })
}

fn doubled() -> Control {
    Control::AddFault(once(FaultAction::Duplicate, "write"))
}

const OF_RESOURCE: [Case; 5] = [
    ("Apply the next write, drop its response, and let another client take over", || {
        lost("write", true, Some(Then::AnotherHolder))
    }),
    ("Apply the next write and drop its response", || lost("write", true, None)),
    ("Drop the next write", || lost("write", false, None)),
    ("Duplicate the next write", doubled),
    ("Drop the response to the next read", || lost("read", true, None)),
];
const OF_LEASE: [Case; 2] = [
    ("Grant the next acquire and drop its response", || lost("acquire", true, None)),
    ("Crash after the next state change, before responding", || {
        Control::Crash(Crash::new(CrashPoint::AfterPersist, false))
    }),
];

/// By its deadline a leader of Kubernetes has tried five times.
const OF_APISERVER: [Case; 3] = [
    ("Drop the next six updates", || {
        Control::AddFault(Fault { times: Some(6), ..Fault::new(FaultAction::Drop, "put") })
    }),
    ("Apply the next update and drop its response", || lost("put", true, None)),
    ("Lose storage now, so that versions go backward as after a restore from backup", || {
        let storage = Some(Storage::Lost);
        Control::Crash(Crash { storage, ..Crash::new(CrashPoint::Now, false) })
    }),
];

/// The cases for the leases and resources that there are.
#[component]
pub(super) fn Faults(lab_view: LabView) -> impl IntoView {
    let done = RwSignal::new(None::<&'static str>);
    let objects = Memo::new(move |_| {
        lab_view.playback.with(|log: &Playback| {
            let snapshot = log.snapshot_at(log.len());
            snapshot.objects.iter().map(|object| object.node.clone()).collect::<Vec<_>>()
        })
    });
    let groups = move || {
        let all = objects.get().into_iter();
        all.filter_map(|node| {
            let cases: &[Case] = match node.object_kind()? {
                ObjectKind::Lease => &OF_LEASE,
                ObjectKind::Resource => &OF_RESOURCE,
                ObjectKind::Apiserver => &OF_APISERVER,
                _ => return None,
            };
            Some(group(lab_view, done, &node, cases))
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
            {move || done.get().map(|case| format!("Fault set: {case}."))}
        </p>
    }
}

fn group(
    lab_view: LabView,
    done: RwSignal<Option<&'static str>>,
    node: &NodeId,
    cases: &'static [Case],
) -> AnyView {
    let heading = capital(&the(node));
    let buttons = cases.iter().map(|(case, control)| {
        let node = node.clone();
        let act = move |_| {
            let (Some(driver), node) = (lab_view.driver(), node.clone()) else { return };
            spawn_local(async move {
                match driver.control(&node, &control()).await {
                    Ok(_) => _ = done.try_set(Some(case)),
                    Err(error) => _ = lab_view.lab_error.try_set(Some(LabError::Refused(error.0))),
                }
            });
        };
        view! { <li><button class="button" type="button" on:click=act>{*case}</button></li> }
    });
    view! {
        <h2>{heading}</h2>
        <ul class="cases">{buttons.collect_view()}</ul>
    }
    .into_any()
}
