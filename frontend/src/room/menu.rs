//! The Room menu in the header.

use leptos::prelude::*;
use protocol::room::{Said, name_of};

use super::attendee_bar::RaiseHandButton;
use super::context::{InRoom, Role};
use super::invitation::{Invitation, public_url, qr};
use super::seat::RoomConnection;
use crate::client::reconnect::ConnectionState;
use crate::components::keys::Dialog;

/// A button with the room code and head count, and the dialog that it opens.
#[component]
pub(crate) fn RoomMenu(seat: RoomConnection) -> impl IntoView {
    let open = RwSignal::new(false);
    let code = seat.code.get_value().to_uppercase();
    let words = move || match seat.link.get() {
        ConnectionState::Open => format!("{}", seat.n_present()),
        _ => "…".to_owned(),
    };
    view! {
        <button class="pill room-pill" type="button" data-testid="room" on:click=move |_| open.set(true)>
            <span>"Room "</span>
            <b class="mono">{code}</b>
            <span aria-hidden="true">" · " {words}</span>
            <span class="sr-only">{move || format!(", {} here", people(seat.n_present()))}</span>
        </button>
        <Dialog title="Room" open=open>
            <MenuBody seat open />
        </Dialog>
    }
}

#[component]
fn MenuBody(seat: RoomConnection, open: RwSignal<bool>) -> impl IntoView {
    let room = use_context::<InRoom>();
    let name = move || seat.seated.with(|seated| seated.as_ref().map(|one| one.name.clone()));
    let say = move |said: Said| {
        seat.send(&said);
        open.set(false);
    };
    let hands = move || seat.state.with(|state| state.as_ref().map(|one| one.hands.clone()));
    let hand_over = move || {
        let hands = hands().unwrap_or_default();
        let is_empty = hands.is_empty();
        let clients = room.map(|room| room.clients.get()).unwrap_or_default();
        let buttons = hands.into_iter().map(|hand| {
            let name = name_of(hand);
            let parts = clients.iter().cloned().map(|client| {
                let label = format!("Let {name} control client {client}");
                let give = move |_| {
                    say(Said::GivePart { client: client.clone(), seat: Some(hand) });
                };
                view! { <button class="button" type="button" on:click=give>{label}</button> }
            });
            let parts = parts.collect_view();
            view! {
                <button class="button" type="button" on:click=move |_| say(Said::Drive(hand))>
                    {format!("Make {name} the presenter")}
                </button>
                {parts}
            }
        });
        let buttons = buttons.collect_view();
        view! {
            <h3 class="eyebrow">"Raised hands"</h3>
            {is_empty.then(|| view! { <p class="soft">"No hands are raised."</p> })}
            <div class="actions">{buttons}</div>
            {assigned_clients(seat)}
        }
    };
    let others = move |room: InRoom| {
        view! {
            <div class="actions">
                <button class="button" type="button" on:click=move |_| say(Said::CallAll)>
                    "Bring everyone back"
                </button>
                <button
                    class="button"
                    type="button"
                    on:click=move |_| {
                        open.set(false);
                        room.presented.set(None);
                    }
                >
                    "Change lesson"
                </button>
            </div>
        }
    };
    // Hide the key until it is requested, because the screen may be projected.
    let shows_key = RwSignal::new(false);
    let remote = move || {
        let key = seat.key.get_value()?;
        let code = seat.code.get_value();
        let address = public_url(format!("/room/{code}/lead#{key}"));
        Some(view! {
            <h3 class="eyebrow">"Use your phone as a remote"</h3>
            {move || {
                if shows_key.get() {
                    view! {
                        <p class="soft">
                            "Anyone who scans this code can control the room. It opens a remote \
                             with Back, Next, votes and raised hands."
                        </p>
                        {move || address.get().map(|address| qr(&address))}
                    }
                    .into_any()
                } else {
                    view! {
                        <button class="button" type="button" on:click=move |_| shows_key.set(true)>
                            "Show private QR code"
                        </button>
                    }
                    .into_any()
                }
            }}
        })
    };
    view! {
        <p>
            "You are " <b>{name}</b>
            {move || if seat.is_presenter() { ", the presenter." } else { "." }}
        </p>
        <Invitation seat />
        {move || {
            (seat.can_moderate() && !seat.is_presenter()).then(|| {
                seat.number().map(|me| view! {
                    <button class="button" type="button" on:click=move |_| say(Said::Drive(me))>
                        "Take over as presenter"
                    </button>
                })
            })
        }}
        {room.filter(|room| room.role == Role::Presenter).map(others)}
        <p><a href=format!("/room/{}/notes", seat.code.get_value())>"Your workshop notes"</a></p>
        {move || (!seat.can_moderate()).then(|| view! { <RaiseHandButton seat /> })}
        {move || seat.can_moderate().then(hand_over)}
        {move || seat.can_moderate().then(remote)}
        {move || seat.refusal.get().map(|why| view! { <p role="alert">{why}</p> })}
    }
}

/// Buttons that revoke each client assignment.
fn assigned_clients(seat: RoomConnection) -> impl IntoView {
    move || {
        let parts = seat.state.with(|state| state.as_ref().map(|one| one.parts.clone()));
        let parts = parts.unwrap_or_default().into_iter().map(|(client, holder)| {
            let label = format!("Take client {client} back from {}", name_of(holder));
            let take = move |_| {
                seat.send(&Said::GivePart { client: client.clone(), seat: None });
            };
            view! { <button class="button" type="button" on:click=take>{label}</button> }
        });
        view! { <div class="actions">{parts.collect_view()}</div> }
    }
}

/// `1 person is`, `23 people are`.
pub(crate) fn people(n: u32) -> String {
    if n == 1 { "1 person is".to_owned() } else { format!("{n} people are") }
}
