//! Summarizes JSON Schemas as table rows.

use serde_json::Value as Json;

use super::{code_list, entries, items, text};

/// Lists of fields or allowed values that are longer than this are left to the OpenAPI document.
const LIST_MAX: usize = 11;

/// The OpenAPI document, used to resolve references.
pub(super) struct Schemas<'a>(pub(super) &'a Json);

impl Schemas<'_> {
    /// One row per field: name, type and description. Required fields come first.
    pub(super) fn fields(&self, schema: &Json, is_request: bool) -> Vec<[String; 3]> {
        let schema = self.resolve(schema);
        let required =
            |name: &str| items(&schema["required"]).iter().position(|field| field == name);
        let mut fields: Vec<_> = entries(&schema["properties"]).collect();
        fields.sort_by_key(|(name, _)| (required(name).unwrap_or(usize::MAX), *name));
        let rows = fields.into_iter().map(|(name, field)| {
            let mark = if is_request && required(name).is_some() { " (required)" } else { "" };
            [format!("`{name}`{mark}"), self.type_name(field), description(&self.resolve(field))]
        });
        rows.collect()
    }

    /// The row for one variant of a response: outcome, fields and meaning.
    pub(super) fn outcome(&self, reply: &Json, outcome: &Json) -> [String; 3] {
        let reply = self.resolve(reply);
        let mut variants = items(&reply["oneOf"]).iter();
        let variant =
            variants.find(|variant| variant["properties"]["outcome"]["const"] == *outcome);
        let variant = variant.unwrap_or_else(|| panic!("unknown outcome {outcome}"));
        let fields = entries(&variant["properties"]).map(|(name, _)| name.as_str());
        let fields = fields.filter(|name| !["outcome", "detail"].contains(name));
        [format!("`{}`", text(outcome)), code_list(fields), description(variant)]
    }

    pub(super) fn type_name(&self, schema: &Json) -> String {
        let schema = self.resolve(schema);
        let variants = items(&schema["oneOf"]);
        let constants = variants.iter().chain([&schema]).map(|variant| &variant["const"]);
        let values: Vec<_> =
            constants.chain(items(&schema["enum"])).filter_map(Json::as_str).collect();
        if (1..=LIST_MAX).contains(&values.len()) {
            // An externally tagged enum can also have variants with data.
            let tags = variants.iter().flat_map(|variant| entries(&variant["properties"]));
            let objects = Vec::from_iter(tags.map(|(tag, _)| format!("{{{tag}}}")));
            return code_list(objects.iter().map(String::as_str).chain(values));
        }
        let fields: Vec<_> = entries(&schema["properties"])
            .map(|(name, field)| {
                field.get("const").map_or_else(|| name.clone(), |tag| format!("{name}: {tag}"))
            })
            .collect();
        let name = text(&schema["$ref"]).trim_start_matches("#/components/schemas/");
        match text(schema["type"].get(0).unwrap_or(&schema["type"])) {
            _ if ["Name", "Label"].contains(&name) => name.to_lowercase(),
            _ if name == "Datum" => "value".to_owned(),
            "array" => format!("array of {}", self.type_name(&schema["items"])),
            "integer" => match (schema["minimum"].as_i64(), schema["maximum"].as_i64()) {
                (Some(min), Some(max)) if max < i32::MAX.into() => {
                    format!("integer, {min} to {max}")
                }
                (Some(1), _) => "integer, at least 1".to_owned(),
                _ => "integer".to_owned(),
            },
            "object" if variants.is_empty() && (1..=LIST_MAX).contains(&fields.len()) => {
                format!("`{{{}}}`", fields.join(", "))
            }
            "object" | "" => match variants {
                [a, b] => format!("{} or {}", self.type_name(a), self.type_name(b)),
                _ if name.is_empty() => "object".to_owned(),
                _ => format!("`{name}`"),
            },
            other => other.to_owned(),
        }
    }

    /// Follows a reference or unwraps a nullable type. The outer schema's keywords take precedence.
    fn resolve(&self, schema: &Json) -> Json {
        let inner = match (schema["$ref"].as_str(), items(&schema["anyOf"])) {
            (Some(target), _) => self.0.pointer(&target[1..]).expect(target),
            (None, [inner, null]) if null["type"] == "null" => inner,
            _ => return schema.clone(),
        };
        let mut resolved = self.resolve(inner);
        for (keyword, value) in entries(schema) {
            resolved[keyword] = value.clone();
        }
        resolved
    }
}

/// The first paragraph of a description, on one line.
fn description(schema: &Json) -> String {
    let paragraph = text(&schema["description"]).split("\n\n").next().unwrap_or_default();
    paragraph.replace('\n', " ").replace('|', "\\|")
}
