//! Saves the open scenario after every change, and lists the saved ones.

use frontend_core::links;
use leptos::prelude::*;
use lessons::script::{Step, TimedScript, parse_timed};
use protocol::ids::NodeId;

use super::{SandboxState, title_of};
use crate::browser::clock::format_date;
use crate::browser::storage::scenarios::{self, SCENARIOS_MAX, SaveError, SavedScenario};
use crate::components::icon::Icon;
use crate::sharing::initial_scenario::InitialScenario;

#[derive(Clone, Copy)]
pub(super) struct Autosave {
    /// The script as last opened or saved.
    base: StoredValue<TimedScript>,
    /// The stored entry that the next save replaces.
    entry: RwSignal<Option<SavedScenario>>,
    /// Whether an edit has created `entry`.
    is_new: StoredValue<bool>,
    /// Why the open scenario has become a copy.
    copy_reason: RwSignal<Option<&'static str>>,
    error: RwSignal<Option<SaveError>>,
    /// Notified when this tab deletes a scenario, or another tab changes the list.
    list_changed: Trigger,
}

impl Autosave {
    /// Saves `script` whenever it changes. A failed save is retried when the list changes.
    pub(super) fn start(script: Memo<TimedScript>) -> Self {
        let autosave = Self {
            base: StoredValue::new(TimedScript::default()),
            entry: RwSignal::new(None),
            is_new: StoredValue::new(false),
            copy_reason: RwSignal::new(None),
            error: RwSignal::new(None),
            list_changed: Trigger::new(),
        };
        autosave.open(&script.read_untracked());
        Effect::new(move |_| {
            autosave.list_changed.track();
            autosave.save(&script.read());
        });
        let listener =
            window_event_listener(leptos::ev::storage, move |_| autosave.list_changed.notify());
        on_cleanup(move || listener.remove());
        confirm_unload(move || autosave.error.get_untracked().is_some());
        autosave
    }

    /// Starts from another scenario, which is not saved until it changes.
    pub(super) fn open(self, script: &TimedScript) {
        let text = script.to_string();
        self.entry.set(scenarios::all().into_iter().find(|saved| saved.script == text));
        self.is_new.set_value(false);
        self.base.set_value(script.clone());
        self.copy_reason.set(None);
        self.error.set(None);
    }

    /// Saves an edited script in place of the open one, even if it drops steps.
    pub(super) fn rewrite(self, script: &TimedScript) {
        let is_changed = self.base.read_value().to_string() != script.to_string();
        self.base.set_value(if is_changed { TimedScript::default() } else { script.clone() });
    }

    /// Takes back an edit. If that edit created the saved entry, the entry goes too.
    /// `is_edit` says whether `previous` was itself an edit.
    pub(super) fn revert(self, previous: &TimedScript, is_edit: bool) {
        let (list, text) = (scenarios::all(), previous.to_string());
        let was_first_edit = !is_edit || list.iter().any(|saved| saved.script == text);
        match self.entry.get_untracked().filter(|entry| list.contains(entry)) {
            Some(entry) if self.is_new.get_value() && was_first_edit => {
                scenarios::delete(entry.id);
                self.open(previous);
            }
            _ => self.rewrite(previous),
        }
    }

    /// Saves a scenario that has not changed since it was opened.
    fn save_now(self, script: &TimedScript) {
        self.base.set_value(TimedScript::default());
        self.save(script);
        self.is_new.set_value(false);
    }

    /// Whether the open scenario may be closed. Asks the user if it is not saved.
    pub(super) fn may_close(self) -> bool {
        self.error.get_untracked().is_none()
            || window().confirm_with_message("This scenario is not saved. Discard it?") == Ok(true)
    }

    fn save(self, script: &TimedScript) {
        let base = self.base.get_value();
        if *script == base {
            return;
        }
        let is_fork = !extends(script, &base);
        let entry = self.entry.get_untracked();
        let result = scenarios::save(entry.as_ref().filter(|_| !is_fork), script.to_string());
        self.error.set(result.as_ref().err().copied());
        let Ok(saved) = result else { return };
        if entry.as_ref().is_none_or(|entry| entry.id != saved.id) {
            self.is_new.set_value(true);
        }
        let is_kept = |id| id != saved.id && scenarios::all().iter().any(|other| other.id == id);
        if entry.is_some_and(|entry| is_kept(entry.id)) {
            self.copy_reason.set(Some(match is_fork {
                true => "The original is among your saved scenarios.",
                false => "Another tab changed this scenario. Its version is among your saved ones.",
            }));
        }
        self.base.set_value(script.clone());
        self.entry.set(Some(saved));
    }

    /// Reports a failed save, or else that the scenario is now a copy.
    pub(super) fn notice(self) -> Option<AnyView> {
        let Some(error) = self.error.get() else {
            let reason = self.copy_reason.get()?;
            return Some(view! {
                <div class="notice" data-kind="amber" role="status">
                    <p><b>"You are now editing a copy. "</b>{reason}</p>
                    <button class="icon-button" type="button" aria-label="Dismiss" on:click=move |_| self.copy_reason.set(None)>
                        <Icon name="close" />
                    </button>
                </div>
            }.into_any());
        };
        let cause = match error {
            SaveError::ListFull => {
                format!("You have reached the limit of {SCENARIOS_MAX} saved scenarios.")
            }
            SaveError::Storage => "This browser's storage is full or disabled.".to_owned(),
        };
        Some(
            view! {
                <div class="notice" data-kind="red" role="alert" data-testid="not-saved">
                    <p>
                        <b>"This scenario is not saved. "</b>{cause}
                        " Delete a saved scenario, or select Share to export this one."
                    </p>
                </div>
            }
            .into_any(),
        )
    }
}

/// Whether `script` keeps every command of `base`. Acting in the middle of a scenario drops its later
/// steps, which the original must keep.
fn extends(script: &TimedScript, base: &TimedScript) -> bool {
    let commands =
        |step: &Step| step.lines.iter().map(|line| line.command.clone()).collect::<Vec<_>>();
    let is_kept =
        |(old, new): (&Step, &Step)| old.id == new.id && commands(new).starts_with(&commands(old));
    base.steps.len() <= script.steps.len() && base.steps.iter().zip(&script.steps).all(is_kept)
}

/// Has the browser ask before it leaves the page, while work would be lost.
pub(super) fn confirm_unload(is_unsaved: impl Fn() -> bool + 'static) {
    let listener = window_event_listener_untyped("beforeunload", move |event| {
        if is_unsaved() {
            event.prevent_default();
        }
    });
    on_cleanup(move || listener.remove());
}

/// Lists the saved scenarios other than the open one.
pub(super) fn saved_scenarios(
    sandbox: SandboxState,
    on_open: Callback<InitialScenario>,
) -> AnyView {
    let Autosave { entry, list_changed, .. } = sandbox.autosave;
    list_changed.track();
    let open_entry = entry.get();
    let others = scenarios::all().into_iter().filter(|saved| Some(saved) != open_entry.as_ref());
    let rows = others.filter_map(|saved| {
        let script = links::upgraded(parse_timed(&saved.script).ok()?);
        let title = saved_title(&script);
        let n_steps = script.steps.len();
        let unit = if n_steps == 1 { "step" } else { "steps" };
        let summary = format!("{n_steps} {unit}, {}", format_date(saved.id, &[("dateStyle", "medium"), ("timeStyle", "short")]));
        let open = move |_| {
            on_open.run(InitialScenario { script: script.clone(), variant: String::new(), step: 0 });
        };
        let delete = move |event: web_sys::MouseEvent| {
            // The next row moves under the pointer, and a double click would delete it too.
            if event.detail() < 2 {
                scenarios::delete(saved.id);
                list_changed.notify();
            }
        };
        Some(view! {
            <li>
                <button class="link-button" type="button" on:click=open>{title.clone()}</button>
                <span class="small soft">{summary}</span>
                <button class="icon-button" type="button" aria-label=format!("Delete {title}") on:click=delete>
                    <Icon name="close" />
                </button>
            </li>
        })
    });
    let rows: Vec<_> = rows.collect();
    let is_saved = open_entry.is_some();
    let save = move |_| {
        if !is_saved {
            sandbox.autosave.save_now(&sandbox.script.read_untracked());
        }
    };
    view! {
        <h2>"Your scenarios"</h2>
        <p>
            <button class="button small" type="button" aria-disabled=is_saved.to_string() on:click=save>
                {if is_saved { "The open scenario is saved" } else { "Save the open scenario" }}
            </button>
        </p>
        {rows.is_empty().then(|| view! { <p class="soft">"Your other saved scenarios will be listed here."</p> })}
        <ul class="scenes" data-testid="own-scenes">{rows}</ul>
    }
    .into_any()
}

/// A saved scenario's title, with its last step, because all copies of an example share a title.
fn saved_title(script: &TimedScript) -> String {
    let objects: Vec<_> = script.cast.objects.iter().map(NodeId::name).collect();
    match script.steps.last() {
        Some(step) => format!("{} ({})", title_of(script), step.title),
        None if objects.is_empty() => title_of(script),
        None => format!("{} ({})", title_of(script), objects.join(", ")),
    }
}
