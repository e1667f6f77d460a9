//! Sharing and export: a link to the scenario, images of the diagram, and the event log.

mod links;
mod resent;

use frontend_core::documents::Files;
use frontend_core::export::{mermaid, transcript};
use frontend_core::playback::Playback;
use leptos::prelude::*;
use wasm_bindgen_futures::spawn_local;

use super::diagram::whole;
use super::icon::Icon;
use super::keys::Dialog;
use super::notice::long_run_notice;
use crate::browser::long_run::{Activity, Canceled, Slices};
use crate::browser::storage;
use crate::chunks::lazy_view;
use crate::client::lab_view::LabView;
use crate::sharing::link::Fragment;
use crate::sharing::{deployment_url, file, image, link, recording};
use links::{Embed, Link};

/// A scenario and the position at which a shared link opens it.
#[derive(Clone, Debug, Default, PartialEq)]
pub(crate) struct SharedScenario {
    /// The script as it is on screen.
    pub(crate) text: String,
    /// The script that the diagram shows, if that is an older text, or has a run that the search has found.
    pub(crate) drawn: Option<String>,
    /// The name of the selected variant.
    pub(crate) variant: String,
    /// The number of steps to run on opening.
    pub(crate) step: usize,
    /// The fragment of the run that generated the script. A link opens that run instead.
    pub(crate) run: Option<String>,
}

impl SharedScenario {
    async fn fragment(self) -> Option<Fragment> {
        match self.run {
            Some(text) => Some(Fragment { text, excess: None }),
            None => link::fragment(&self.text, &self.variant, self.step).await,
        }
    }

    /// An image imports as the run that it shows.
    fn into_drawn(self) -> Self {
        Self { text: self.drawn.unwrap_or(self.text), drawn: None, ..self }
    }
}

/// A Share button that opens [`SharePanel`] in a dialog.
#[component]
pub(crate) fn Share(
    #[prop(into)] lab_view: LabView,
    /// A short title for the exports and their file names.
    #[prop(into)]
    title: Signal<String>,
    /// See [`SharePanel`].
    #[prop(optional_no_strip)]
    scenario: Option<Signal<SharedScenario>>,
) -> impl IntoView {
    share_button(Callback::new(move |()| {
        lazy_view!(panels, |lab_view: LabView,
                            title: Signal<String>,
                            scenario: Option<Signal<SharedScenario>>| {
            view! { <SharePanel lab_view title scenario /> }
        })
    }))
}

/// Like [`Share`], for a page that loads the `panel` itself.
pub(crate) fn share_button(panel: Callback<(), AnyView>) -> AnyView {
    let open = RwSignal::new(false);
    view! {
        <button class="button small tool share-button" type="button" data-testid="share" on:click=move |_| open.set(true)>
            <Icon name="share" />
            <span>"Share"</span>
        </button>
        <Dialog title="Share and export" open=open>
            <Show when=move || open.get()>{panel.run(())}</Show>
        </Dialog>
    }
    .into_any()
}

/// Copies the link, and has the embed code and the exports behind it.
#[component]
pub(crate) fn SharePanel(
    #[prop(into)] lab_view: LabView,
    /// A short title for the exports and their file names.
    #[prop(into)]
    title: Signal<String>,
    /// The scenario to link to. `None` if the user's own program, not a script, drives the lab.
    #[prop(optional_no_strip)]
    scenario: Option<Signal<SharedScenario>>,
) -> impl IntoView {
    let scenario = scenario.map(|it| Memo::new(move |_| resent::added_to(it.get(), lab_view)));
    let encoded = RwSignal::new(None::<Fragment>);
    let fragment = Signal::derive(move || encoded.get().map(|encoded| encoded.text));
    let has_failed = RwSignal::new(false);
    Effect::new(move |_| {
        let Some(scenario) = scenario.map(|scenario| scenario.get()) else { return };
        spawn_local(async move {
            let result = scenario.fragment().await;
            has_failed.try_set(result.is_none());
            encoded.try_set(result);
        });
    });
    let no_link = Memo::new(move |_| match has_failed.get() {
        true => Some("This browser can't create links. Export the script instead.".to_owned()),
        false => Some(encoded.get()?.excess? + " Export the script or an image instead."),
    });
    let status = RwSignal::new("");
    // A long export can outlive the dialog, so it reads the title before it starts.
    let save = move |title: &str, extension: &str, mime_type: &str, bytes: &[u8]| {
        file::save(&format!("{}.{extension}", file::slugify(title)), mime_type, bytes);
        status.try_set("");
    };
    let image_error =
        "The image could not be exported. Make sure that the diagram is visible, then try again.";
    let image_fragment = move || async move {
        status.set("Drawing the image…");
        let Some(scenario) = scenario else {
            let json = recording_json(&title.get_untracked(), lab_view).await;
            return Ok(recording::embed(&json.inspect_err(|_| _ = status.try_set(""))?).await);
        };
        let fragment = scenario.get_untracked().into_drawn().fragment().await;
        Ok(fragment.map(|fragment| fragment.text))
    };
    let on_svg = Callback::new(move |()| {
        spawn_local(async move {
            let title = title.get_untracked();
            let Ok::<_, Canceled>(fragment) = image_fragment().await else { return };
            match whole::while_drawn(image::svg(&title, fragment.as_deref())).await {
                Some(text) => save(&title, "svg", "image/svg+xml", text.as_bytes()),
                None => _ = status.try_set(image_error),
            }
        });
    });
    let on_png = Callback::new(move |()| {
        spawn_local(async move {
            let title = title.get_untracked();
            let Ok(fragment) = image_fragment().await else { return };
            match whole::while_drawn(image::png(&title, fragment.as_deref())).await {
                Some(bytes) => save(&title, "png", "image/png", &bytes),
                None => _ = status.try_set(image_error),
            }
        });
    });
    let on_recording = Callback::new(move |()| {
        spawn_local(async move {
            let title = title.get_untracked();
            if let Ok(text) = recording_json(&title, lab_view).await {
                save(&title, "json", "application/json", text.as_bytes());
            }
        });
    });
    let export_log =
        move |extension: &'static str, mime_type, write: fn(&str, &Playback) -> String| {
            Callback::new(move |()| {
                let title = title.get_untracked();
                let text = lab_view.playback.with_untracked(|log| write(&title, log));
                save(&title, extension, mime_type, text.as_bytes());
            })
        };
    let on_transcript = export_log("transcript.txt", "text/plain;charset=utf-8", transcript::text);
    let on_mermaid = export_log("mmd", "text/plain;charset=utf-8", sequence_diagram);
    let export_text = move |extension: &'static str, part: fn(&str) -> &str| {
        Callback::new(move |()| {
            if let Some(scenario) = scenario {
                let text = scenario.with_untracked(|it| part(&it.text).replace('\0', "\u{fffd}"));
                save(
                    &title.get_untracked(),
                    extension,
                    "text/plain;charset=utf-8",
                    text.as_bytes(),
                );
            }
        })
    };
    let (on_model, on_script) =
        (export_text("ts", |it| Files::of(it).file), export_text("txt", |it| it));
    let is_model = scenario.is_some_and(|it| Files::of(&it.read_untracked().text).run.is_some());
    let file = |name: &'static str,
                label: &'static str,
                description: &'static str,
                save: Callback<()>| {
        view! {
            <li>
                <button class="chip" type="button" data-testid=format!("save-{name}") on:click=move |_| save.run(())>
                    {label}
                </button>
                <span class="small soft">{description}</span>
            </li>
        }
    };
    let has_scenario = scenario.is_some();
    let png_description = match has_scenario {
        true => "The diagram of the whole run, and its caption. Can be imported into the sandbox.",
        false => "The diagram of the whole run, and its caption. Contains the recording.",
    };
    let origin = window().location().origin().unwrap_or_default();
    let saved = storage::deployment_url().filter(|_| deployment_url::is_local(&origin));
    let base_url = RwSignal::new(saved.unwrap_or(origin));
    let url_of = move |page: &'static str| {
        Memo::new(move |_| Some(format!("{}/{page}#{}", base_url.read(), fragment.get()?)))
    };
    // The home page says what the site is, which the recipient of a run may not know.
    let is_run = scenario.is_some_and(|it| it.read_untracked().run.is_some());
    let (link, embed_url) = (url_of(if is_run { "" } else { "lab" }), url_of("embed"));
    let has_link = move || has_scenario && no_link.read().is_none();
    view! {
        <section class="take-along" aria-label="Share and export" data-testid="take-along">
            {scenario.map(|_| view! {
                <Show when=move || no_link.read().is_some() fallback=move || view! { <Link link base_url /> }>
                    <p class="small" role="alert">{no_link}</p>
                </Show>
            })}
            <details open=move || !has_link()>
                <summary>{move || if has_link() { "Export or embed" } else { "Export" }}</summary>
                <Show when=move || scenario.is_some_and(|it| it.read().drawn.is_some())>
                    <p class="small">"The link and the script have the editor's text. The other exports have the run in the diagram."</p>
                </Show>
                <ul class="files">
                    {is_model.then(|| file("model", "Model file", "Your file alone. The CLI's search command checks it in CI.", on_model))}
                    {has_scenario
                        .then(|| file("script", "Script", "The scenario's text, to edit and run.", on_script))}
                    {file("png", "PNG image", png_description, on_png)}
                    {file("svg", "SVG image", "The same image as a vector graphic.", on_svg)}
                    {file("recording", "Recording", "The event log. Replays on any Fencepost deployment.", on_recording)}
                    {file("transcript", "Transcript", "Every event and any damage, in plain text.", on_transcript)}
                    {file("mermaid", "Mermaid", "The diagram as text, for Markdown.", on_mermaid)}
                </ul>
                <Show when=has_link><Embed url=embed_url title /></Show>
            </details>
            {long_run_notice()}
            <p class="small" role="status">{status}</p>
        </section>
    }
}

async fn recording_json(title: &str, lab_view: LabView) -> Result<String, Canceled> {
    // A copy, because a live lab's log grows between the slices.
    let log = lab_view.playback.get_untracked();
    let slices = Slices::new(Activity::Exporting);
    recording::write(title, &log, &async |n_events| slices.pause(n_events).await).await
}

/// The diagram on screen has its step's names and labels, which the log lacks.
fn sequence_diagram(_: &str, log: &Playback) -> String {
    match whole::on_screen() {
        Some((log, snapshot)) => {
            mermaid::diagram(&log.read_untracked(), &snapshot.read_untracked())
        }
        None => mermaid::diagram(log, &log.snapshot_at(log.len())),
    }
}
