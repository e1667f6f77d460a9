//! Directed cases: what tells a right program from one that is right in quiet times only.

use leptos::prelude::*;
use lessons::driver::Driver as _;
use protocol::control::{Control, Crash, Fault, FaultAction, Then};
use protocol::ids::{NodeId, ObjectKind};
use protocol::trace::{CrashPoint, Storage};
use wasm_bindgen_futures::spawn_local;

use crate::client::watch::{Trouble, Watch};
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
    ("The next write is stored, its answer is lost, and somebody else takes over", || {
        lost("write", true, Some(Then::AnotherHolder))
    }),
    ("The next write is stored, and its answer is lost", || lost("write", true, None)),
    ("The next write is lost", || lost("write", false, None)),
    ("The next write comes twice", doubled),
    ("The answer to the next read is lost", || lost("read", true, None)),
];
const OF_LEASE: [Case; 2] = [
    ("The next grant is made, and its answer is lost", || lost("acquire", true, None)),
    ("It crashes after the next step, before it answers", || {
        Control::Crash(Crash::new(CrashPoint::AfterPersist, false))
    }),
];

/// By its deadline a leader of Kubernetes has tried five times.
const OF_APISERVER: [Case; 3] = [
    ("The next six updates are lost", || {
        Control::AddFault(Fault { times: Some(6), ..Fault::new(FaultAction::Drop, "put") })
    }),
    ("The next update is stored, and its answer is lost", || lost("put", true, None)),
    ("Its disk is lost, and its versions begin anew, as when a backup is restored", || {
        let storage = Some(Storage::Lost);
        Control::Crash(Crash { storage, ..Crash::new(CrashPoint::Now, false) })
    }),
];

/// The cases for the leases and resources that there are.
#[component]
pub(super) fn Faults(watch: Watch) -> impl IntoView {
    let done = RwSignal::new(None::<&'static str>);
    let objects = Memo::new(move |_| {
        watch.playback.with(|log: &Playback| {
            let scene = log.scene_at(log.len());
            scene.objects.iter().map(|object| object.node.clone()).collect::<Vec<_>>()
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
            Some(group(watch, done, &node, cases))
        })
        .collect_view()
    };
    view! {
        <h1 class="serif">"Break it"</h1>
        <p>
            "Each waits for your program's next call. A program that takes silence for a refusal, or \
             a refusal for silence, fails the first one."
        </p>
        <Show when=move || objects.with(Vec::is_empty)>
            <p class="soft">"There is no lease and no resource yet: let your program begin."</p>
        </Show>
        {groups}
        <p class="soft" role="status">
            {move || done.get().map(|case| format!("Set: {case}."))}
        </p>
    }
}

fn group(
    watch: Watch,
    done: RwSignal<Option<&'static str>>,
    node: &NodeId,
    cases: &'static [Case],
) -> AnyView {
    let heading = capital(&the(node));
    let buttons = cases.iter().map(|(case, control)| {
        let node = node.clone();
        let act = move |_| {
            let (Some(driver), node) = (watch.driver(), node.clone()) else { return };
            spawn_local(async move {
                match driver.control(&node, &control()).await {
                    Ok(_) => _ = done.try_set(Some(case)),
                    Err(error) => _ = watch.trouble.try_set(Some(Trouble::Refused(error.0))),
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
