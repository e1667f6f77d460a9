//! The search index's records for what has no page of its own: the glossary's terms and the goals.
//!
//! `xtask/src/build/search.mjs` reads them.

use lessons::papers::claim::Place;
use lessons::publish::Course;
use serde_json::{Value, json};

/// A record's `terms` are the queries for which it comes first.
pub(crate) fn records(course: &Course) -> String {
    let terms = course.glossary.iter().map(|term| {
        let aliases = term.aliases.iter().map(String::as_str);
        // A search for "idempotency" also means "idempotency key".
        let names = [term.name.as_str()].into_iter().chain(term.name.split(' ').next());
        // A record is found only by the words in its title and its text.
        let definition = term.definition.to_lowercase();
        let unused = aliases.clone().filter(|alias| !definition.contains(&alias.to_lowercase()));
        let also: String = unused.map(|alias| format!(" Also called {alias}.")).collect();
        json!({
            "url": format!("/glossary#{}", term.id),
            "title": term.name,
            "kind": "Glossary",
            "text": format!("{}{also}", term.definition),
            "terms": names.chain(aliases).map(str::to_lowercase).collect::<Vec<_>>(),
        })
    });
    let goals = course.lessons.iter().flat_map(|lesson| {
        lesson.goals.iter().map(|goal| {
            let (slug, variant) = (lesson.entry.slug.clone(), goal.variant.clone());
            let parts = [goal.task.replace('`', ""), text(&goal.html), text(&goal.won_html)];
            json!({
                "url": Place { lesson: slug, variant, step: goal.id.clone() }.url(),
                "title": goal.title,
                "kind": format!("Goal · {}", lesson.entry.title),
                "text": parts.join(" "),
                "terms": [goal.title.to_lowercase()],
            })
        })
    });
    terms.chain(goals).collect::<Value>().to_string()
}

/// The text of HTML that the lesson compiler wrote.
fn text(html: &str) -> String {
    let text: String = html.split(['<', '>']).step_by(2).collect();
    let entities = [("&lt;", "<"), ("&gt;", ">"), ("&quot;", "\""), ("&#39;", "'"), ("&amp;", "&")];
    entities.iter().fold(text, |text, (entity, character)| text.replace(entity, character))
}
