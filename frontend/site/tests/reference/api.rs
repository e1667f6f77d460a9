//! Renders the OpenAPI document as the Markdown reference in `docs/http-api.md`.

use std::collections::BTreeMap;

use serde_json::Value as Json;

mod example;
mod schema;

use schema::Schemas;

use crate::markdown::table;

/// Only client libraries make these calls, so they get a row each instead of a section.
const TABULATED_TAG: &str = "Kubernetes discovery";
/// A repeated table with more words than this becomes a link to its first copy.
const REPEATED_WORDS_MAX: usize = 30;

pub(crate) fn reference() -> String {
    let document = site::openapi::document();
    let mut operations = BTreeMap::new();
    for (path, methods) in entries(&document["paths"]) {
        for (method, operation) in entries(methods) {
            let route = format!("{} {path}", method.to_uppercase());
            operations.insert(text(&operation["operationId"]), (route, operation));
        }
    }
    let mut page =
        Page { schemas: Schemas(&document), blocks: Vec::new(), printed: BTreeMap::new() };
    for tag in items(&document["tags"]) {
        page.blocks.push(format!("## {}\n\n{}", text(&tag["name"]), text(&tag["description"])));
        let calls = items(&tag["x-operations"]).iter().map(|id| &operations[text(id)]);
        if tag["name"] == TABULATED_TAG {
            let rows = calls.clone().map(|(route, operation)| {
                [format!("`{route}`"), text(&operation["description"]).to_owned()]
            });
            page.blocks.push(table(["Call", "Description"], rows));
            page.blocks.push(example::render_loop(calls.map(|(route, _)| route.as_str())));
        } else {
            calls.for_each(|(route, operation)| page.call(route, operation));
        }
    }
    page.blocks.join("\n\n")
}

struct Page<'a> {
    schemas: Schemas<'a>,
    blocks: Vec<String>,
    /// For each table, outcome and whole description, the title of the first call that has it.
    printed: BTreeMap<String, &'a str>,
}

impl<'a> Page<'a> {
    fn call(&mut self, route: &str, operation: &'a Json) {
        let title = text(&operation["summary"]);
        self.blocks.push(format!("### {title}\n\n`{route}`"));
        // The lowest status is the usual success.
        let responses = entries(&operation["responses"]);
        let (status, response) = responses.min_by_key(|(status, _)| *status).unwrap();
        let reply = &response["content"]["application/json"]["schema"];

        let query =
            items(&operation["parameters"]).iter().filter(|parameter| parameter["in"] == "query");
        let rows = query.map(|parameter| {
            let name = format!("`{}`", text(&parameter["name"]));
            [
                name,
                self.schemas.type_name(&parameter["schema"]),
                text(&parameter["description"]).to_owned(),
            ]
        });
        let query: Vec<_> = rows.collect();

        // Every kind of object is inspected in the same way.
        let (description, request) = (text(&operation["description"]), &operation["requestBody"]);
        let whole = format!("{description} {query:?} {request} {reply}");
        let first = self.first_call(whole, title);
        if first == title || reply.is_null() {
            self.blocks.push(description.to_owned());
            self.table(title, ["Query parameter", "Type", "Description"], query);
            self.request(title, &request["content"]);
            self.outcomes(title, reply, items(&operation["x-outcomes"]));
            let fields = self.schemas.fields(reply, false);
            self.table(title, ["Response field", "Type", "Description"], fields);
        } else {
            self.blocks.push(format!("Works like {}.", link(first, first)));
        }
        self.blocks.push(example::render(operation, status));
    }

    fn request(&mut self, title: &'a str, content: &Json) {
        let media_types: Vec<_> = entries(content).map(|(name, _)| name.as_str()).collect();
        if media_types.len() > 1 {
            self.blocks.push(format!("Content types: {}.", code_list(media_types)));
        }
        let mut body = &content["application/json"]["schema"];
        if body["type"] == "array" {
            self.blocks
                .push(format!("The body is an array of up to {} objects.", body["maxItems"]));
            body = &body["items"];
        }
        let fields = self.schemas.fields(body, true);
        self.table(title, ["Request field", "Type", "Description"], fields);
    }

    /// Describes the usual outcome, and those that no earlier call has. The rest are links.
    fn outcomes(&mut self, title: &'a str, reply: &Json, outcomes: &[Json]) {
        let (mut rows, mut links) = (Vec::new(), Vec::new());
        for outcome in outcomes {
            let row = self.schemas.outcome(reply, outcome);
            let first = self.first_call(row.join(" | "), title);
            if first == title || rows.is_empty() {
                rows.push(row);
            } else {
                links.push(link(&row[0], first));
            }
        }
        self.table(title, ["Outcome", "Fields", "Meaning"], rows);
        if !links.is_empty() {
            self.blocks.push(format!("Other outcomes: {}.", links.join(", ")));
        }
    }

    /// Adds a table, or a link if the same long table has already appeared.
    fn table(&mut self, title: &'a str, header: [&str; 3], rows: Vec<[String; 3]>) {
        if rows.is_empty() {
            return;
        }
        let n_words = rows.iter().flatten().flat_map(|cell| cell.split_whitespace()).count();
        let table = table(header, rows);
        let first = self.first_call(table.clone(), title);
        self.blocks.push(if first == title || n_words <= REPEATED_WORDS_MAX {
            table
        } else {
            format!("{}s are the same as for {}.", header[0], link(first, first))
        });
    }

    /// The title of the first call that has `content`, which is `title` if the content is new.
    fn first_call(&mut self, content: String, title: &'a str) -> &'a str {
        self.printed.entry(content).or_insert(title)
    }
}

/// A link to the call with this title.
fn link(label: &str, title: &str) -> String {
    format!("[{label}](#{})", title.to_lowercase().replace(' ', "-"))
}

fn text(value: &Json) -> &str {
    value.as_str().unwrap_or_default()
}

fn items(value: &Json) -> &[Json] {
    value.as_array().map_or(&[], Vec::as_slice)
}

fn entries(value: &Json) -> impl Iterator<Item = (&String, &Json)> {
    value.as_object().into_iter().flatten()
}

fn code_list<'a>(names: impl IntoIterator<Item = &'a str>) -> String {
    names.into_iter().map(|name| format!("`{name}`")).collect::<Vec<_>>().join(", ")
}
