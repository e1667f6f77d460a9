//! A checkbox for each kind of fault that the search can inject. The file records the choice.

use frontend_core::documents::Files;
use frontend_core::wording::capitalize;
use frontend_core::workbench::edits::with_faults;
use frontend_core::workbench::verdict::possible_faults;
use leptos::prelude::*;
use script::JobFault;
use strum::VariantArray as _;

use super::SandboxState;

pub(super) fn view(sandbox: SandboxState) -> AnyView {
    // While the file has an error, the boxes stay as they were.
    let state =
        Memo::new(move |before: Option<&(Vec<_>, Vec<JobFault>)>| match &*sandbox.subject.read() {
            Some(subject) => {
                let script = subject.script();
                (
                    possible_faults(&script, &subject.variant),
                    script.searched_faults(&subject.variant).to_vec(),
                )
            }
            None => before.cloned().unwrap_or_default(),
        });
    let has_failed = RwSignal::new(false);
    Effect::new(move |_| {
        sandbox.subject.track();
        has_failed.set(false);
    });
    let toggle = move |fault: JobFault| {
        let ((_, checked), text) = (state.get_untracked(), sandbox.document.text.get_untracked());
        let faults = JobFault::VARIANTS.iter().filter(|it| checked.contains(it) != (**it == fault));
        let variant = sandbox.subject.get_untracked().map(|it| it.variant).unwrap_or_default();
        match with_faults(Files::of(&text).file, &variant, &Vec::from_iter(faults.copied())) {
            Some(file) => sandbox.replace_file(&file),
            None => has_failed.set(true),
        }
    };
    let checkbox = move |(fault, label): (JobFault, &'static str)| {
        let is_checked = move || {
            has_failed.track();
            state.read().1.contains(&fault)
        };
        view! { <label><input type="checkbox" prop:checked=is_checked on:change=move |_| toggle(fault) />{capitalize(label)}</label> }
    };
    view! {
        <fieldset class="fault-boxes" aria-label="Faults to search for" hidden=move || !sandbox.has_jobs.get() disabled=move || sandbox.subject.read().is_none()>
            <For each=move || state.get().0 key=|(_, label)| *label children=checkbox />
            {move || has_failed.get().then(|| view! { <p role="alert">"This choice can't be written into the file. Edit its " <code>"faults"</code> " yourself."</p> })}
        </fieldset>
    }
    .into_any()
}
