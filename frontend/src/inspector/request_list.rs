//! The Requests tab: a filterable list of calls, beside the details of the selected one.

use frontend_core::requests::calls::CallKind;
use frontend_core::requests::rows::Row;
use frontend_core::wording::title;
use leptos::html::Table;
use leptos::prelude::*;

use super::element_ids::{DETAILS_ID, row_id};
use super::request_details::RequestDetails;
use super::state::{Access, Inspector};
use crate::browser::focus::{focus, is_lost};
use crate::browser::scroll;

/// How many rows are rendered at first, and added by "Show earlier calls".
const PAGE_ROWS: usize = 200;

#[component]
pub(super) fn Requests(inspector: Inspector) -> impl IntoView {
    let Inspector { rows, selected, .. } = inspector;
    let (filter, limit) = (RwSignal::new(String::new()), RwSignal::new(PAGE_ROWS));
    // The number of matching rows, and the latest of them.
    let page = Memo::new(move |_| {
        let (rows, filter) = (rows.read(), filter.get());
        let matching: Vec<&Row> = rows.iter().filter(|row| row.matches(&filter)).collect();
        let latest = matching.iter().skip(matching.len().saturating_sub(limit.get()));
        (matching.len(), latest.copied().cloned().collect::<Vec<Row>>())
    });
    let keys = Memo::new(move |_| {
        page.with(|(_, rows)| rows.iter().map(|row| row.call.key.clone()).collect::<Vec<_>>())
    });
    // The list is one tab stop, and the arrow keys move within it.
    let tab_stop = Memo::new(move |_| {
        keys.with(|keys| selected.get().filter(|key| keys.contains(key)).or(keys.last().cloned()))
    });
    let table = NodeRef::<Table>::new();
    let is_at_end = StoredValue::new(true);
    Effect::new(move |_| {
        tab_stop.track();
        // Follow new calls, unless the reader has scrolled up.
        let follows = is_at_end.get_value() || selected.read().is_some();
        if let Some(table) = table.get().filter(|_| follows) {
            scroll::after_paint(move || scroll::into_view(&table, "[tabindex='0']"));
        }
    });
    let on_scroll = move |event: web_sys::Event| {
        let list = event_target::<web_sys::Element>(&event);
        is_at_end.set_value(list.scroll_top() + list.client_height() + 4 >= list.scroll_height());
    };
    let on_key = move |event: web_sys::KeyboardEvent| {
        let (keys, current) = (keys.get_untracked(), event_target::<web_sys::Element>(&event).id());
        let Some(index) = keys.iter().position(|key| row_id(key) == current) else { return };
        let next = match event.key().as_str() {
            "ArrowUp" => index.saturating_sub(1),
            "ArrowDown" => (index + 1).min(keys.len() - 1),
            "Home" => 0,
            "End" => keys.len() - 1,
            _ => return,
        };
        event.prevent_default();
        focus(&row_id(&keys[next]));
        if selected.read_untracked().is_some() {
            selected.set(Some(keys[next].clone()));
        }
    };
    let has_earlier = move || page.read().0 > limit.get();
    let empty = move || match rows.read().is_empty() {
        true => "No requests yet. Each call to a Durable Object will appear here.",
        false => "No calls match the filter.",
    };
    let headings = ["Operation", "Sender", "Receiver", "Status", "Outcome", "Duration"];
    view! {
        <div class="requests" class:has-details=move || selected.read().is_some()>
            <div class="request-list">
                <div class="inspector-bar">
                    <input
                        type="search"
                        aria-label="Filter requests"
                        placeholder="Filter"
                        on:input=move |event| filter.set(event_target_value(&event))
                    />
                    <p>{move || limitation(&inspector.access.read())}</p>
                </div>
                <div class="request-scroll" on:scroll=on_scroll>
                    <Show when=has_earlier>
                        <button class="transcript-more" type="button" on:click=move |_| *limit.write() += PAGE_ROWS>
                            "Show earlier calls"
                        </button>
                    </Show>
                    <table aria-label="Calls" node_ref=table hidden=move || keys.read().is_empty() on:keydown=on_key>
                        <thead>
                            <tr>{headings.into_iter().map(|name| view! { <th scope="col">{name}</th> }).collect_view()}</tr>
                        </thead>
                        <tbody>
                            <For each=move || keys.get() key=String::clone let:key>
                                {list_row(inspector, key, page, tab_stop)}
                            </For>
                        </tbody>
                    </table>
                    <p class="panel-empty" hidden=move || !keys.read().is_empty()>{empty}</p>
                </div>
            </div>
            {move || selected.get().map(|call_key| view! { <RequestDetails inspector call_key /> })}
        </div>
    }
}

/// What this kind of view cannot show.
fn limitation(access: &Access) -> &'static str {
    match access {
        Access::Starting | Access::Owner(_) => "",
        Access::Simulated => "Simulated in your browser: no HTTP status codes or latencies.",
        Access::ReadOnly => "Read-only view: no HTTP bodies, status codes or latencies.",
        Access::Recording => "Recording: no HTTP bodies, status codes or latencies.",
    }
}

fn list_row(
    inspector: Inspector,
    key: String,
    page: Memo<(usize, Vec<Row>)>,
    tab_stop: Memo<Option<String>>,
) -> AnyView {
    let (id, key) = (row_id(&key), StoredValue::new(key));
    let row = Memo::new(move |_| {
        let key = key.get_value();
        page.with(|(_, rows)| rows.iter().find(|row| row.call.key == key).cloned())
    });
    let text = move |column: fn(&Row) -> Option<String>| {
        move || row.read().as_ref().and_then(column).unwrap_or_else(|| "–".to_owned())
    };
    let is = move |test: fn(&Row) -> bool| move || row.read().as_ref().is_some_and(test);
    let is_future = move || {
        let first = row.read().as_ref().and_then(|row| row.call.events.first().copied());
        first.is_some_and(|first| first >= inspector.lab_view.cursor.get())
    };
    let is_rpc = untrack(is(|row| row.call.kind == CallKind::Rpc));
    let is_selected = move || inspector.selected.get() == Some(key.get_value());
    let open = move |_| {
        inspector.selected.set(Some(key.get_value()));
        scroll::after_paint(|| {
            // In a narrow panel the details replace the list, which then cannot keep the focus.
            if is_lost() {
                focus(DETAILS_ID);
            }
        });
    };
    view! {
        <tr class:nested=is(|row| row.call.root.is_some()) class:future=is_future on:click=open>
            <td>
                <button
                    type="button"
                    id=id
                    aria-current=move || is_selected().then_some("true")
                    tabindex=move || if tab_stop.get() == Some(key.get_value()) { 0 } else { -1 }
                >
                    {is_rpc.then(|| view! { <small>"RPC "</small> })}
                    {text(|row| Some(row.operation()))}
                </button>
            </td>
            <td>{text(|row| Some(row.sender()))}</td>
            <td>{text(|row| Some(title(&row.call.to)))}</td>
            <td class:faulted=is(Row::has_failed)>{text(|row| Some(row.status()))}</td>
            <td class:rejected=is(|row| row.call.is_rejected)>{text(Row::outcome)}</td>
            <td>{text(Row::duration)}</td>
        </tr>
    }
    .into_any()
}
