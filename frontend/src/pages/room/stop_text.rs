//! The text that the presenter reads from at each screen.

use leptos::prelude::*;
use lessons::challenge::Challenge;
use lessons::lesson::WhatIf;
use room::plan::Content;

use super::current_stop::{CurrentStop, Source};
use super::screens::opening_script;
use super::{challenge, closing, lobby};
use crate::chunks::lazy_view;
use crate::room::connection::RoomConnection;
use crate::room::widgets::{failed_load, plain_text, prose};

pub(super) fn stop_text(current: CurrentStop) -> Option<AnyView> {
    let connection = current.connection;
    if let Some(WhatIf { question, answer_html, .. }) = current.what_if.get() {
        return Some(view! { <h3>{question}</h3> {prose(&answer_html)} }.into_any());
    }
    let Some(stop) = current.stop.get() else {
        if current.has_ended.get() {
            return Some(closing::on_remote(connection));
        }
        let slide = (!connection.has_devices).then(|| lobby::title_slide(connection));
        return Some(
            view! { {plain_text(opening_script(connection.has_devices))} {slide} }.into_any(),
        );
    };
    Some(match (stop.content, current.source.get()) {
        (Content::Slide(text), _) => plain_text(&text),
        (_, Some(Ok(Source::Challenge(text)))) => {
            lazy_view!(challenge, |connection: RoomConnection, text: Box<Challenge>| {
                challenge::script::on_remote(connection, *text)
            })
        }
        (_, Some(Err(problem))) => failed_load(problem, move || current.retry.notify()),
        _ => current.with_screens(|all, index| match all[index].revealed_html() {
            Some(html) if connection.workshop.read().is_revealed => all[index].with_text(html),
            _ => all[index].script(),
        })?,
    })
}
