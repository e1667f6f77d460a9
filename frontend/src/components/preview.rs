//! The diagram of a run that is simulated again at each input.

use frontend_core::simulation::Preview;
use leptos::prelude::*;

use crate::components::diagram::Diagram;

pub(crate) fn diagram(preview: Signal<Preview>) -> AnyView {
    let preview = Memo::new_with_compare(move |_| preview.get(), |_, _| true);
    let playback = Memo::new_with_compare(move |_| preview.read().log.clone(), |_, _| true);
    let snapshot = Memo::new(move |_| preview.read().snapshot.clone());
    let caption = Signal::derive(move || Some(preview.read().caption.clone()));
    view! {
        <Diagram playback snapshot caption />
        <p class="sr-only" aria-live="polite">{caption}</p>
    }
    .into_any()
}
