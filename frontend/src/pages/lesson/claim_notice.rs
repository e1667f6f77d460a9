//! Repeats a paper's claim on the step that its "Try it" link opened.

use leptos::prelude::*;
use serde::Deserialize;

use crate::client::api;
use crate::components::icon::Icon;
use crate::components::inline_code::with_code;
use crate::loading::start_loading;

/// An entry of `claims.json`, without the verdict that the learner is about to find.
#[derive(Clone, Deserialize)]
struct Claim {
    id: String,
    section: String,
    says: String,
}

/// Shows nothing if the claim does not load, because the step works without it.
pub(super) fn notice(id: String, is_open: Memo<bool>) -> AnyView {
    let claim = start_loading(async move {
        let claims: Vec<Claim> = api::json_file("/claims.json").await.ok()?;
        claims.into_iter().find(|claim| claim.id == id)
    });
    let notice = move || {
        let Claim { id, section, says } = claim.get()?.filter(|_| is_open.get())?;
        Some(view! {
            <div class="notice claim-notice" role="status">
                <p>
                    <b>{format!("This step tests a claim ({section}): ")}</b> {with_code(&says)} " "
                    <a href=format!("/claims#{id}")>"See the verdict"</a>
                </p>
                <button class="icon-button" type="button" aria-label="Dismiss" on:click=move |_| claim.set(None)>
                    <Icon name="close" />
                </button>
            </div>
        })
    };
    notice.into_any()
}
