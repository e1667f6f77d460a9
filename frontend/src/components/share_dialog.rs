//! What can be taken along from a page: its scene in a link, the picture, what happened.

use leptos::prelude::*;
use lessons::script::Script;
use protocol::ids::NodeId;
use protocol::trace::TraceKind;
use wasm_bindgen_futures::spawn_local;

use super::copy_button::CopyButton;
use super::icon::Icon;
use super::keys::Dialog;
use crate::browser::storage;
use crate::chunks::lazy_view;
use crate::client::lab_view::LabView;
use crate::narration;
use crate::playback::Playback;
use crate::sharing::link::LENGTH_SAFE;
use crate::sharing::{file, image, link, mermaid, recording};

/// A scene as it is shown.
#[derive(Clone, Debug, Default, PartialEq)]
pub(crate) struct Shown {
    /// What is played.
    pub(crate) script: Script,
    /// Under which rules.
    pub(crate) variant: String,
    /// After how many steps.
    pub(crate) step: usize,
}

/// The same behind a button, for pages with something else in their middle.
#[component]
pub(crate) fn Share(
    /// The lab.
    #[prop(into)]
    lab_view: LabView,
    /// What it shows, in a few words.
    #[prop(into)]
    title: Signal<String>,
    /// As in [`TakeAlong`].
    #[prop(optional_no_strip)]
    scenario: Option<Signal<Shown>>,
) -> impl IntoView {
    let open = RwSignal::new(false);
    view! {
        <button class="pill share-button" type="button" data-testid="share" on:click=move |_| open.set(true)>
            <Icon name="share" />
            <span>"Share"</span>
        </button>
        <Dialog title="Share and export" open=open>
            <Show when=move || open.get()>
                {lazy_view!(panels, |lab_view: LabView, title: Signal<String>, scenario: Option<Signal<Shown>>| {
                    view! { <TakeAlong lab_view title scenario /> }
                })}
            </Show>
        </Dialog>
    }
}

/// The links and the files.
#[component]
pub(crate) fn TakeAlong(
    /// The lab.
    #[prop(into)]
    lab_view: LabView,
    /// What it shows, in a few words.
    #[prop(into)]
    title: Signal<String>,
    /// The scene; nothing where a program of somebody's own acts, which no script has.
    #[prop(optional_no_strip)]
    scenario: Option<Signal<Shown>>,
) -> impl IntoView {
    let fragment = RwSignal::new(None::<String>);
    let has_failed = RwSignal::new(false);
    Effect::new(move |_| {
        let Some(Shown { script, variant, step }) = scenario.map(|scenario| scenario.get()) else {
            return;
        };
        spawn_local(async move {
            let encoded = link::fragment(&script, &variant, step).await;
            has_failed.try_set(encoded.is_none());
            fragment.try_set(encoded);
        });
    });
    let said = RwSignal::new("");
    let save = move |ending: &'static str, kind: &'static str, bytes: &[u8]| {
        let name = file::name_of(&title.get_untracked());
        file::save(&format!("{name}.{ending}"), kind, bytes);
        said.set("");
    };
    let no_picture =
        "The image could not be exported. Make sure that the diagram is visible, then try again.";
    let on_svg = Callback::new(move |()| {
        let fragment = fragment.read_untracked();
        match image::svg(&title.get_untracked(), fragment.as_deref()) {
            Some(text) => save("svg", "image/svg+xml", text.as_bytes()),
            None => said.set(no_picture),
        }
    });
    let on_png = Callback::new(move |()| {
        spawn_local(async move {
            let (title, fragment) = (title.get_untracked(), fragment.get_untracked());
            match image::png(&title, fragment.as_deref()).await {
                Some(bytes) => save("png", "image/png", &bytes),
                None => said.set(no_picture),
            }
        });
    });
    let of_log = move |ending: &'static str, kind, write: fn(&str, &Playback) -> String| {
        Callback::new(move |()| {
            let text = lab_view.playback.with_untracked(|log| write(&title.get_untracked(), log));
            save(ending, kind, text.as_bytes());
        })
    };
    let on_recording = of_log("json", "application/json", recording_of);
    let on_transcript = of_log("transcript.txt", "text/plain;charset=utf-8", transcript);
    let on_mermaid = of_log("mmd", "text/plain;charset=utf-8", sequence);
    let on_script = Callback::new(move |()| {
        if let Some(scenario) = scenario {
            let text = scenario.with_untracked(|scenario| scenario.script.to_string());
            save("txt", "text/plain;charset=utf-8", text.as_bytes());
        }
    });
    let file = |name: &'static str, label: &'static str, what: &'static str, save: Callback<()>| {
        view! {
            <li>
                <button class="chip" type="button" data-testid=format!("save-{name}") on:click=move |_| save.run(())>
                    {label}
                </button>
                <span class="small soft">{what}</span>
            </li>
        }
    };
    let has_scene = scenario.is_some();
    let picture = match has_scene {
        true => "The diagram, and the timeline if open. Can be imported into the sandbox.",
        false => "The diagram, and the timeline if open.",
    };
    view! {
        <section class="take-along" aria-label="Share and export" data-testid="take-along">
            {scenario.map(|_| view! {
                <Show when=move || has_failed.get() fallback=move || view! { <Links fragment title /> }>
                    <p class="small" role="alert">"This browser can't create links. Export the script instead."</p>
                </Show>
            })}
            <h2>"Export"</h2>
            <ul class="files">
                {has_scene
                    .then(|| file("script", "Script", "The scenario's commands, to edit and run.", on_script))}
                {file("png", "PNG image", picture, on_png)}
                {file("svg", "SVG image", "The same image as a vector graphic.", on_svg)}
                {file("recording", "Recording", "The event log. Replays on any Fencepost deployment.", on_recording)}
                {file("transcript", "Transcript", "One sentence per event, in plain text.", on_transcript)}
                {file("mermaid", "Mermaid", "A sequence diagram for Markdown.", on_mermaid)}
            </ul>
            <p class="small" role="status">{said}</p>
        </section>
    }
}

fn recording_of(title: &str, log: &Playback) -> String {
    recording::write(title, log.events())
}

fn sequence(_: &str, log: &Playback) -> String {
    mermaid::diagram(log.events())
}

fn transcript(title: &str, log: &Playback) -> String {
    let start_ms = log.start_ms();
    // As in the lanes: each node has a clock of its own, and none of them runs back here.
    let times_ms = log.tracks().times_ms.iter();
    let mut has_begun = false;
    let lines = log.events().zip(times_ms).filter_map(|(event, at_ms)| {
        has_begun |= matches!(event.node, NodeId::Client(_));
        // Under which rules it begins, the script says.
        let is_worth_it = has_begun || !matches!(event.kind, TraceKind::RulesChanged { .. });
        let passed_s = at_ms.saturating_sub(start_ms) as f64 / 1_000.0;
        is_worth_it.then(|| format!("{passed_s:>9.3} s  {}\n", narration::sentence(event)))
    });
    format!("{title}\n\n{}", lines.collect::<String>())
}

/// The link, and the line that puts it into another page.
#[component]
fn Links(fragment: RwSignal<Option<String>>, title: Signal<String>) -> impl IntoView {
    let own = window().location().origin().unwrap_or_default();
    let is_local = is_local(&own);
    let copy = RwSignal::new(storage::deployment_url().filter(|_| is_local).unwrap_or(own));
    let has_copy = move || !is_local || !self::is_local(&copy.read());
    let address = move |page: &str| {
        fragment.read().as_ref().map(|fragment| format!("{}/{page}#{fragment}", copy.read()))
    };
    let link = Memo::new(move |_| address("lab"));
    let frame = Memo::new(move |_| {
        let title = title.get().replace('&', "&amp;").replace('"', "&quot;");
        address("embed").map(|address| {
            let address = address.replace('&', "&amp;");
            format!(
                "<iframe src=\"{address}\" title=\"{title}\" width=\"720\" height=\"520\" style=\"max-width:100%;border:0\" loading=\"lazy\"></iframe>"
            )
        })
    });
    let field = RwSignal::new(String::new());
    let on_copy = move |event: web_sys::SubmitEvent| {
        event.prevent_default();
        if let Some(address) = whole_address(&field.get_untracked()) {
            storage::set_deployment_url(&address);
            copy.set(address);
        }
    };
    view! {
        <h2>"Share a link"</h2>
        <p class="small soft">"The link contains the whole scenario and opens at this step. Recipients get their own \
         copy."</p>
        <Copied text=link name="link" />
        {move || {
            let length = link.read().as_ref().map_or(0, String::len);
            (length > LENGTH_SAFE)
                .then(|| {
                    view! {
                        <p class="small" data-testid="long-link">
                            {format!(
                                "This link is {length} characters long, and some chat apps \
                                 truncate links at {LENGTH_SAFE}. Send the script or an image \
                                 instead.",
                            )}
                        </p>
                    }
                })
        }}
        <Show when=move || !has_copy()>
            <form class="copy-address" on:submit=on_copy data-testid="copy-address">
                <label>
                    "This link points to localhost, so it works only on your computer. To share \
                     it, enter the URL of a deployment that others can reach."
                    <input
                        type="text"
                        inputmode="url"
                        placeholder="https://fencepost.example.workers.dev"
                        prop:value=move || field.get()
                        on:input=move |event| field.set(event_target_value(&event))
                    />
                </label>
                <button class="button small" type="submit">"Use this URL"</button>
            </form>
        </Show>
        <h2>"Embed"</h2>
        <p class="small soft">"Paste this HTML into your page. Readers can step through the scenario, simulated in \
         their browser."</p>
        <Copied text=frame name="frame" />
    }
}

/// A text to be copied, in one line.
#[component]
fn Copied(text: Memo<Option<String>>, name: &'static str) -> impl IntoView {
    let select = |event: web_sys::FocusEvent| {
        let field: web_sys::HtmlInputElement = event_target(&event);
        field.select();
    };
    let text = Signal::derive(move || text.get().unwrap_or_default());
    view! {
        <div class="copied-line">
            <input
                type="text"
                readonly
                class="mono"
                aria-label=name
                data-testid=format!("{name}-text")
                placeholder="Creating the link…"
                prop:value=move || text.get()
                on:focus=select
            />
            <CopyButton text />
        </div>
    }
}

/// Whether nobody but this machine can open an address.
fn is_local(address: &str) -> bool {
    ["://localhost", "://127.", "://[::1]"].iter().any(|host| address.contains(host))
}

/// What somebody typed as the address of a copy.
fn whole_address(typed: &str) -> Option<String> {
    let typed = typed.trim();
    let (scheme, host) = typed.split_once("://").unwrap_or(("https", typed));
    let host = host.trim_end_matches('/');
    let is_host = !host.is_empty() && !host.contains([' ', '"', '<', '#', ':', '?']);
    let has_port = host.rsplit_once(':').is_some_and(|(_, port)| port.parse::<u16>().is_ok());
    let is_web = ["http", "https"].contains(&scheme);
    (is_web && (is_host || has_port)).then(|| format!("{scheme}://{host}"))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_address_of_a_copy_is_put_right() {
        assert_eq!(whole_address(" x.workers.dev/ ").as_deref(), Some("https://x.workers.dev"));
        assert_eq!(whole_address("http://10.0.0.7:8787").as_deref(), Some("http://10.0.0.7:8787"));
        for bad in ["", "https://", "a b", "x\"><b", "javascript://x"] {
            assert_eq!(whole_address(bad), None, "{bad}");
        }
        assert!(is_local("http://127.0.0.1:8787") && !is_local("https://x.workers.dev"));
    }
}
