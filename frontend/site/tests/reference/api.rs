//! Renders the OpenAPI document as the Markdown reference in `docs/http-api.md`.

use std::collections::BTreeMap;

use serde_json::Value as Json;

mod example;
mod schema;

use schema::Schemas;

pub(crate) fn reference() -> String {
    let document = protocol::openapi::document();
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
        for id in items(&tag["x-operations"]) {
            let (route, operation) = &operations[text(id)];
            page.call(route, operation);
        }
    }
    page.blocks.join("\n\n")
}

struct Page<'a> {
    schemas: Schemas<'a>,
    blocks: Vec<String>,
    /// For each long table, the title of the call under which it first appears.
    printed: BTreeMap<String, &'a str>,
}

impl<'a> Page<'a> {
    fn call(&mut self, route: &str, operation: &'a Json) {
        let title = text(&operation["summary"]);
        self.blocks
            .push(format!("### {title}\n\n`{route}`\n\n{}", text(&operation["description"])));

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
        self.table(title, ["Query parameter", "Type", "Description"], rows.collect());

        let content = &operation["requestBody"]["content"];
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
        self.table(
            title,
            ["Request field", "Type", "Description"],
            self.schemas.fields(body, true),
        );

        // The lowest status is the usual success.
        let responses = entries(&operation["responses"]);
        let (status, response) = responses.min_by_key(|(status, _)| *status).unwrap();
        let reply = &response["content"]["application/json"]["schema"];
        let rows = items(&operation["x-outcomes"])
            .iter()
            .map(|outcome| self.schemas.outcome(reply, outcome));
        self.table(title, ["Outcome", "Fields", "Meaning"], rows.collect());
        self.table(
            title,
            ["Response field", "Type", "Description"],
            self.schemas.fields(reply, false),
        );
        self.blocks.push(example::render(operation, status));
    }

    /// Adds a table, or a link if the same long table has already appeared.
    fn table(&mut self, title: &'a str, header: [&str; 3], rows: Vec<[String; 3]>) {
        if rows.is_empty() {
            return;
        }
        let lines: Vec<_> = rows.iter().map(|row| format!("| {} |", row.join(" | "))).collect();
        let table = format!("| {} |\n|---|---|---|\n{}", header.join(" | "), lines.join("\n"));
        let first = *self.printed.entry(table.clone()).or_insert(title);
        self.blocks.push(if first == title || rows.len() < 4 {
            table
        } else {
            let anchor = first.to_lowercase().replace(' ', "-");
            format!("{}s are the same as for [{first}](#{anchor}).", header[0])
        });
    }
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
