//! What a scene is made of: who and what takes part, what one begins with, and where it plays.

use leptos::ev::SubmitEvent;
use leptos::prelude::*;
use lessons::runner::recording::name_for_client;
use lessons::scenarios::SCENES;
use lessons::script::{Cast, Script, parse, parse_command};
use protocol::ids::{Name, NodeId, ObjectKind};
use protocol::rules::{RuleValue, RulesUpdate};
use web_sys::File;

use super::suggestions::turn;
use super::{Bench, reference, title_of};
use crate::browser::storage;
use crate::components::icon::Icon;
use crate::pages::model_checker;
use crate::playback::Snapshot;
use crate::session::open::Start;
use crate::sharing::file;
use crate::sharing::opening::Opening;

/// What can be added, in words, with the names that the first ones get.
const KINDS: [(ObjectKind, &str, &[&str]); 8] = [
    (ObjectKind::Lease, "Lease", &["orders", "jobs", "mail"]),
    (ObjectKind::Resource, "Fenced resource", &["ledger", "files", "stock"]),
    (ObjectKind::Account, "Account", &["alice", "bob", "carol", "dave"]),
    (ObjectKind::Transaction, "Transfer", &["rent", "loan", "gift"]),
    (ObjectKind::Shard, "Shard", &["fruit"]),
    (ObjectKind::Server, "Lock server", &["north", "south", "west"]),
    (ObjectKind::Acceptor, "Acceptor", &["first", "second", "third"]),
    (ObjectKind::Apiserver, "Kubernetes API server", &["elections"]),
];

/// The panel.
#[component]
pub(super) fn Build(
    bench: Bench,
    /// How things stand now.
    newest: Memo<Snapshot>,
    on_file: Callback<File>,
) -> impl IntoView {
    let session = bench.session;
    let add_client = move |_| {
        if let Some(name) = name_for_client(&session.cast().clients) {
            session.declare(NodeId::Client(name), RulesUpdate::default());
        }
    };
    let kinds = KINDS.map(|(kind, word, names)| {
        let add = move |_| {
            if let Some(name) = name_for(kind, names, &session.cast()) {
                session.declare(NodeId::Object(kind, name), rules_of(kind));
            }
        };
        view! { <button class="chip" type="button" data-add=kind.as_str() on:click=add>{word}</button> }
    });
    view! {
        <p>
            "Select a client or Durable Object in the diagram to send requests or inject faults. \
             Your actions are recorded as a script."
            " The clients here are built in. To use your own code, "
            <a href="/labs">"connect your client"</a> "."
        </p>
        {move || place(bench)}
        {move || turn(bench, newest)}
        <Rules bench=bench />
        <Show when=move || bench.is_copy.get()>
            <p class="card">"You are now editing a copy. The original is saved under “Your scenarios”."</p>
        </Show>
        <h2>"Add"</h2>
        <div class="chips">
            <button class="chip" type="button" data-add="client" on:click=add_client>"Client"</button>
            {kinds.into_iter().collect_view()}
        </div>
        <Line bench=bench />
        <h2>"Examples"</h2>
        <ul class="scenes" data-testid="scenes">
            {SCENES
                .iter()
                .filter_map(|text| {
                    let script = parse(text).ok()?;
                    let step = script.steps.len();
                    Some(view! { <li>{scene_button(bench, script, step)}</li> })
                })
                .collect_view()}
        </ul>
        <OwnScenes bench=bench />
        <p>
            <label class="small">
                "Import a script, an exported image or a recording. Drop the file here, or choose \
                 it: "
                <input type="file" data-testid="open-file" on:change=move |event| file::chosen(&event).into_iter().for_each(|file| on_file.run(file)) />
            </label>
        </p>
        <Elsewhere bench=bench />
    }
}

/// The rules that an object begins with here. A store's fence takes the first write of a new holder as
/// it comes: to have it claimed before is one press more, for who knows why.
fn rules_of(kind: ObjectKind) -> RulesUpdate {
    let guard = ("guard".to_owned(), RuleValue::Choice("at_least".to_owned()));
    let is_store = kind == ObjectKind::Resource;
    RulesUpdate { preset: None, set: is_store.then_some(guard).into_iter().collect() }
}

/// The first free name for another object.
fn name_for(kind: ObjectKind, names: &[&str], cast: &Cast) -> Option<Name> {
    let is_free = |name: &String| {
        cast.objects.iter().all(|one| one.name() != name)
            && cast.clients.iter().all(|one| one.as_str() != name)
    };
    let numbered = (1_u32..).map(|n| format!("{}-{n}", kind.as_str()));
    let name = names.iter().map(|name| (*name).to_owned()).chain(numbered).find(is_free)?;
    Name::try_from(name.as_str()).ok()
}

fn scene_button(bench: Bench, script: Script, step: usize) -> impl IntoView {
    let title = title_of(&script);
    let open = move |_| {
        let (script, variant) = (script.clone(), String::new());
        bench.open(Opening { script, variant, step });
    };
    view! { <button class="link-button" type="button" on:click=open>{title}</button> }
}

/// Where one looks at, if that is not the end: from there one can go on, in a copy.
fn place(bench: Bench) -> Option<AnyView> {
    let session = bench.session;
    let (step, n_steps) = (session.step.get(), session.n_steps());
    if step >= n_steps || session.stepping.get() {
        return None;
    }
    let go_on = move |_| {
        let (mut script, variant) = (bench.script.get_untracked(), session.variant.get_untracked());
        let kept: Vec<String> =
            script.steps_of(&variant).take(step).map(|one| one.id.clone()).collect();
        script.steps.retain(|one| kept.contains(&one.id));
        bench.open(Opening { script, variant, step });
    };
    Some(
        view! {
            <p class="card" data-testid="place">
                {format!("You are at step {step} of {n_steps}. ")}
                <button class="link-button" type="button" on:click=go_on>"Continue from here in a copy"</button>
            </p>
        }
        .into_any(),
    )
}

/// The settings of a script that has several.
#[component]
fn Rules(bench: Bench) -> impl IntoView {
    let session = bench.session;
    move || {
        let variants = bench.script.read().variants.clone();
        (variants.len() > 1).then(|| {
            let buttons = variants.into_iter().map(|one| {
                let id = one.id.clone();
                let play = move |_| {
                    // As far as one was, under the other rules.
                    let up_to = untrack(|| session.step.get().min(session.n_steps()));
                    let variant = Some(one.id.clone());
                    session.start(Start { variant, up_to, and_on: false });
                };
                let is_on = move || (*session.variant.read() == id).to_string();
                view! { <button class="chip" type="button" aria-pressed=is_on on:click=play>{one.title}</button> }
            });
            view! {
                <h2>"Rules"</h2>
                <div class="chips">{buttons.collect_view()}</div>
            }
        })
    }
}

/// One line of the script language, for who would rather type.
#[component]
fn Line(bench: Bench) -> impl IntoView {
    let text = RwSignal::new(String::new());
    let problem = RwSignal::new(None::<String>);
    let shows_help = RwSignal::new(false);
    let on_submit = move |event: SubmitEvent| {
        event.prevent_default();
        let input = text.get_untracked();
        match parse_command(&bench.session.cast(), &input) {
            Ok(command) => {
                bench.session.perform(command);
                shows_help.set(false);
                text.set(String::new());
                problem.set(None);
            }
            Err(_) if reference::is_help(&input) => {
                shows_help.set(true);
                text.set(String::new());
                problem.set(None);
            }
            Err(error) => problem.set(Some(error.problem)),
        }
    };
    view! {
        <form class="scene-line" on:submit=on_submit>
            <label>
                <span class="small">"Command (type help for a list)"</span>
                <input
                    type="text"
                    class="mono"
                    data-testid="line"
                    autocapitalize="off"
                    autocomplete="off"
                    spellcheck="false"
                    placeholder="A acquire orders ttl=1min"
                    aria-invalid=move || problem.read().is_some().to_string()
                    prop:value=move || text.get()
                    on:input=move |event| text.set(event_target_value(&event))
                />
            </label>
            <button class="button small" type="submit">"Run"</button>
            {move || problem.get().map(|problem| view! { <p class="small problem" role="alert">{problem}</p> })}
        </form>
        <div class="reference" aria-live="polite" data-testid="help">
            <Show when=move || shows_help.get()>
                <p class="small soft">"Example commands. The Script tab has the full reference."</p>
                {reference::entries(reference::is_command)}
            </Show>
        </div>
    }
}

/// What one has made before.
#[component]
fn OwnScenes(bench: Bench) -> impl IntoView {
    let forgotten = RwSignal::new(0_u32);
    move || {
        bench.own.track();
        forgotten.track();
        let scenes = storage::scenes().into_iter().filter(|one| Some(one.id) != bench.own.get());
        let rows = scenes.filter_map(|one| {
            let script = parse(&one.script).ok()?;
            let title = title_of(&script);
            let about = format!("{} steps, {}", script.steps.len(), day_and_time(one.id));
            let open = move |_| {
                let (script, variant) = (script.clone(), String::new());
                bench.open(Opening { script, variant, step: 0 });
                bench.own.set(Some(one.id));
            };
            let forget = move |_| {
                storage::delete_scenario(one.id);
                forgotten.update(|n| *n += 1);
            };
            Some(view! {
                <li>
                    <button class="link-button" type="button" on:click=open>{title.clone()}</button>
                    <span class="small soft">{about}</span>
                    <button class="icon-button" type="button" aria-label=format!("Delete {title}") on:click=forget>
                        <Icon name="close" />
                    </button>
                </li>
            })
        });
        let rows: Vec<_> = rows.collect();
        (!rows.is_empty()).then(|| {
            view! {
                <h2>"Your scenarios"</h2>
                <ul class="scenes" data-testid="own-scenes">{rows}</ul>
            }
        })
    }
}

/// `23 Dec 2026, 13:12`, by the reader's clock.
fn day_and_time(at_ms: u64) -> String {
    let options = js_sys::Object::new();
    for (part, style) in [("dateStyle", "medium"), ("timeStyle", "short")] {
        let _ = js_sys::Reflect::set(&options, &part.into(), &style.into());
    }
    let date = js_sys::Date::new(&(at_ms as f64).into());
    date.to_locale_string("en-GB", &options).into()
}

/// The real objects, and the search.
#[component]
fn Elsewhere(bench: Bench) -> impl IntoView {
    let session = bench.session;
    let switch = move |_| {
        let is_real = !bench.is_real.get_untracked();
        bench.is_real.set(is_real);
        session.stay_in_page(!is_real);
        let step = untrack(|| session.step.get().min(session.n_steps()));
        if is_real && step > 0 {
            // To be seen as it happens.
            session.run_again(0);
            session.toggle_playing();
        } else {
            session.run_again(step);
        }
    };
    let search = move |_| {
        let address = model_checker::from_scenario::address(
            &bench.script.read_untracked(),
            &session.variant.get_untracked(),
        );
        crate::browser::history::go_to(&address);
    };
    view! {
        <h2>"Runtime"</h2>
        <p>
            {move || match bench.is_real.get() {
                false => "This scenario is simulated in your browser. ",
                true => "This scenario is running on real Durable Objects. ",
            }}
            <button class="link-button" type="button" data-testid="real" on:click=switch>
                {move || match bench.is_real.get() {
                    false => "Run on Durable Objects",
                    true => "Switch to simulation",
                }}
            </button>
        </p>
        <p>
            "Are this scenario's rules safe? "
            <button class="link-button" type="button" data-testid="search-scene" on:click=search>
                "Open them in the model checker"
            </button>
            "."
        </p>
    }
}
