//! The sandbox's editor, which is also the listing of the run beside it.

use frontend_core::documents::{Files, Part};
use frontend_core::playback::Snapshot;
use frontend_core::workbench::completion;
use frontend_core::workbench::gutter::{self, Pause};
use leptos::prelude::*;

use super::{SandboxState, fault_boxes, saved, versions};
use crate::browser::scroll::after_paint;
use crate::components::code_mirror::{Listener, Marks, Widget};
use crate::components::diagram::SelectedEvent;
use crate::sharing::initial_scenario::parse;

/// Cheap to copy.
#[derive(Clone, Copy)]
pub(super) struct Editor {
    sandbox: SandboxState,
    /// The tab that the user has chosen, and the one in front. A script has no run beside it.
    chosen: RwSignal<Part>,
    part: Memo<Part>,
    cursor_line: RwSignal<usize>,
    /// With the lines of the file.
    pauses: Memo<Vec<Pause>>,
    marks: Memo<Marks>,
    widget: Widget,
}

impl Listener for Editor {
    fn input(self, text: String) {
        self.sandbox.input(self.part.get_untracked(), &text);
    }

    fn move_cursor(self, line: usize) {
        self.cursor_line.set(line);
    }

    fn pause_before(self, line: usize) {
        let first = self.pauses.get_untracked().into_iter().find(|it| it.line == line);
        first.into_iter().for_each(|pause| self.pause(pause));
    }

    fn complete(self, text: &str, before: &str) -> String {
        let found =
            completion::at_cursor(text, before, &untrack(|| self.sandbox.session.declarations()));
        serde_json::to_string(&found).unwrap_or_default()
    }
}

impl Editor {
    /// `newest` is the lab's latest state, and `snapshot` the one that the diagram shows.
    pub(super) fn new(
        sandbox: SandboxState,
        snapshot: Memo<Snapshot>,
        newest: Memo<Snapshot>,
    ) -> Self {
        let SandboxState { session, is_stale, .. } = sandbox;
        let (chosen, selected) = (RwSignal::default(), RwSignal::new(None));
        provide_context(SelectedEvent(selected));
        Effect::watch(move || sandbox.n_opened.get(), move |_, _, _| chosen.set(Part::File), false);
        let part =
            Memo::new(move |_| if sandbox.is_model.get() { chosen.get() } else { Part::File });
        // The running script may have been printed or extended since, which moves its lines.
        let text = Memo::new(move |_| sandbox.run.read().text.clone());
        let script = Memo::new(move |_| parse(&text.read()).unwrap_or_default());
        let in_file = move |line| Files::of(&text.read()).locate(line).1;
        let is_listing =
            move || sandbox.has_jobs.get() && !is_stale.get() && part.get() == Part::File;
        let pauses = Memo::new(move |_| {
            let (variant, log) = (session.variant.read(), session.playback.read());
            let all = is_listing()
                .then(|| gutter::pauses(&script.read(), &variant, &log, &newest.read()));
            Vec::from_iter(
                all.into_iter().flatten().map(|it| Pause { line: in_file(it.line), ..it }),
            )
        });
        let marks = Memo::new(move |_| {
            if !is_listing() {
                return Marks::default();
            }
            let (script, variant, log) =
                (script.read(), session.variant.read(), session.playback.read());
            let mut markers = gutter::markers(&script, &variant, &log, &snapshot.read());
            markers.iter_mut().for_each(|marker| marker.line = in_file(marker.line));
            let selected =
                selected.get().and_then(|it| gutter::line_of(&script, &variant, &log, it));
            let pauses = pauses.read().iter().map(|it| (it.line, it.client.to_string())).collect();
            Marks { markers, pauses, selected: selected.map(in_file), ..Marks::default() }
        });
        let (cursor_line, widget) = (RwSignal::new(1), Widget::new());
        let editor = Self { sandbox, chosen, part, cursor_line, pauses, marks, widget };
        editor.follow_state();
        editor
    }

    /// One effect, because errors and marks must follow the text that they are about.
    fn follow_state(self) {
        let sandbox = self.sandbox;
        let text = Memo::new(move |_| sandbox.text_of(self.part.get()));
        let mistakes = Memo::new(move |_| {
            let own =
                sandbox.mistakes.get().into_iter().filter(|(part, _)| *part == self.part.get());
            Vec::from_iter(own.map(|(_, it)| it))
        });
        Effect::new(move |_| {
            let part = self.part.get();
            let (tab, is_model) = match part {
                Part::File => ("Model or script", sandbox.is_model.get()),
                Part::Run => ("Steps of the run", false),
            };
            self.widget.with(|widget| {
                widget.show(sandbox.n_opened.get(), tab, &text.read(), is_model);
                if sandbox.is_settled.get() {
                    widget.underline(&mistakes.read());
                }
                widget.mark(&self.marks.read());
            });
        });
        let selected = Memo::new(move |_| self.marks.read().selected);
        Effect::new(move |_| {
            selected.get().inspect(|line| self.widget.with(|it| it.reveal(*line)))
        });
    }

    /// Opens a tab, and puts the cursor after `n_before` characters of a line.
    pub(super) fn go_to(self, part: Part, line: usize, n_before: usize) {
        self.chosen.set(part);
        after_paint(move || untrack(|| self.widget.with(|widget| widget.go_to(line, n_before))));
    }

    fn pause(self, Pause { client, step_line, .. }: Pause) {
        self.sandbox.session.pause_before(client, step_line, Default::default());
    }

    /// The tabs of a model and its run.
    fn tabs(self) -> AnyView {
        let tab = move |(part, label)| {
            let is_open = move || (self.part.get() == part).to_string();
            view! { <button type="button" aria-pressed=is_open on:click=move |_| self.chosen.set(part)>{label}</button> }
        };
        view! {
            <div class="tabs" role="group" aria-label="File" hidden=move || !self.sandbox.is_model.get()>
                {[(Part::File, "Model"), (Part::Run, "Steps")].map(tab)}
            </div>
        }
        .into_any()
    }

    pub(super) fn view(self) -> AnyView {
        let sandbox = self.sandbox;
        // The search's run is about to be replaced, so an edit would start from an older text's steps.
        let is_outdated = move || {
            self.part.get() == Part::Run && sandbox.shows_found.get() && sandbox.is_stale.get()
        };
        view! {
            <div class="editor" inert=is_outdated>{self.widget.view(self)}</div>
            {self.status_line()}
            {fault_boxes::view(sandbox)}
        }
        .into_any()
    }

    /// Also has the gutter's content for the cursor's line, for a keyboard and a screen reader.
    fn status_line(self) -> AnyView {
        let own = Memo::new(move |_| {
            Vec::from_iter(
                self.pauses.get().into_iter().filter(|it| it.line == self.cursor_line.get()),
            )
        });
        let button = move |pause: Pause| {
            let label = format!("Pause {} before line {}", pause.client, pause.line);
            view! { <button class="link-button" type="button" on:click=move |_| self.pause(pause.clone())>{label}</button> }
        };
        let places = move || {
            let marks = self.marks.read();
            let places = marks.markers.iter().map(|it| {
                let state = if it.is_paused { "is paused before" } else { "is next at" };
                format!("{} {state} line {}. ", it.client, it.line)
            });
            places
                .chain(
                    marks.selected.map(|line| format!("The selected request is on line {line}.")),
                )
                .collect::<String>()
        };
        let manual = move || match self.sandbox.has_jobs.get() && self.part.get() == Part::File {
            true => "/docs/jobs",
            false => "/docs/script-language",
        };
        view! {
            <div class="editor-note">
                {self.tabs()}
                {move || own.get().into_iter().map(button).collect_view()}
                {saved::status(self.sandbox.document)}
                {versions::button(self.sandbox)}
                <span class="sr-only" data-testid="places">{places}</span>
                <a href=manual target="_blank">"Manual"</a>
            </div>
        }
        .into_any()
    }
}
