//! Server-side apply, and the field ownership that it depends on (`metadata.managedFields`).
//!
//! An update takes ownership of the fields that it changes. An apply owns exactly the fields that
//! it lists, and conflicts if it would change a field that another manager owns.

use std::collections::{BTreeMap, BTreeSet};

use serde_json::{Value as Json, json};

use super::json::{entries, items, text};
use super::lease_object::API_VERSION;
use super::status::Status;

/// A field's keys in `FieldsV1` notation, for example `["f:spec", "f:renewTime"]`.
type Path = Vec<String>;
/// The last key of a path that names a map or list itself, not its content.
const CONTAINER: &str = ".";
const CONTAINERS: [&str; 3] = ["labels", "annotations", "ownerReferences"];
const APPLY: &str = "Apply";
const UPDATE: &str = "Update";

/// The client that makes a change.
#[derive(Clone, Copy)]
pub(super) struct Manager<'a> {
    pub(super) name: &'a str,
    pub(super) time: Option<&'a str>,
}

struct Entry<'a> {
    manager: Manager<'a>,
    operation: &'a str,
    paths: BTreeSet<Path>,
}

/// Returns the `managedFields` after a create, update or patch. `old` is null for a create.
pub(super) fn update(old: &Json, new: &Json, manager: Manager<'_>) -> Json {
    let is_reset = new["metadata"]["managedFields"] == json!([{}]);
    let mut owners = parse(new);
    if owners.is_empty() && !is_reset {
        owners = parse(old);
    }
    // An untracked Lease stays untracked until its first apply.
    if owners.is_empty() && !old.is_null() {
        return Json::Null;
    }
    let (before, after) = (fields(old), fields(new));
    let is_changed = |path: &Path| before.get(path) != after.get(path);
    for owner in &mut owners {
        owner.paths.retain(|path| !is_changed(path));
    }
    let mut paths: BTreeSet<Path> = after.keys().filter(|path| is_changed(path)).cloned().collect();
    if !paths.is_empty() {
        paths.extend(take(&mut owners, manager.name, UPDATE).into_iter().flat_map(|own| own.paths));
        owners.push(Entry { manager, operation: UPDATE, paths });
    }
    format(owners)
}

/// Applies a configuration to `old`. Both are decoded Leases. `raw` is the configuration before
/// decoding, in which a null field is owned but unset.
pub(super) fn apply(
    old: &Json,
    (config, raw): (&Json, &Json),
    manager: Manager<'_>,
    force: bool,
) -> Result<Json, Status> {
    let (before, wanted) = (fields(old), fields(config));
    let mut paths: BTreeSet<Path> = fields(raw).into_keys().collect();
    paths.retain(|path| path.last().is_some_and(|key| key != CONTAINER));
    if raw["spec"] == json!({}) {
        paths.insert(vec!["f:spec".to_owned()]);
    }
    let mut owners = parse(old);
    if owners.is_empty() {
        let manager = Manager { name: "before-first-apply", ..manager };
        owners.push(Entry { manager, operation: UPDATE, paths: before.keys().cloned().collect() });
    }
    let previous = take(&mut owners, manager.name, APPLY);
    let mut new = old.clone();
    for path in paths.iter().filter(|path| before.get(*path) != wanted.get(*path)) {
        for owner in &mut owners {
            if owner.paths.remove(path) && !force {
                let field: String = path.iter().map(|key| key.replacen("f:", ".", 1)).collect();
                return Err(Status::apply_conflict(owner.manager.name, &field));
            }
        }
        set(&mut new, path, wanted.get(path).copied());
    }
    for path in previous.iter().flat_map(|previous| previous.paths.difference(&paths)) {
        if !owners.iter().any(|owner| owner.paths.contains(path)) {
            set(&mut new, path, None);
        }
    }
    // Keep the timestamp, so that repeating an apply does not create a version.
    let manager = previous.filter(|_| new == *old).map_or(manager, |previous| previous.manager);
    owners.push(Entry { manager, operation: APPLY, paths });
    // The remaining metadata has no owner. It includes the preconditions.
    for (key, value) in entries(&config["metadata"]) {
        if !CONTAINERS.contains(&key.as_str()) {
            new["metadata"][key] = value.clone();
        }
    }
    new["metadata"]["managedFields"] = format(owners);
    Ok(new)
}

fn take<'a>(owners: &mut Vec<Entry<'a>>, name: &str, operation: &str) -> Option<Entry<'a>> {
    let at =
        owners.iter().position(|one| one.manager.name == name && one.operation == operation)?;
    Some(owners.remove(at))
}

/// The values of all fields that a manager can own.
fn fields(lease: &Json) -> BTreeMap<Path, &Json> {
    let mut fields = BTreeMap::new();
    for (key, value) in entries(&lease["spec"]) {
        fields.insert(vec!["f:spec".to_owned(), format!("f:{key}")], value);
    }
    if let Some(prefix) = lease["metadata"].get("generateName") {
        fields.insert(vec!["f:metadata".to_owned(), "f:generateName".to_owned()], prefix);
    }
    for name in CONTAINERS {
        let container = &lease["metadata"][name];
        let path = |key| vec!["f:metadata".to_owned(), format!("f:{name}"), key];
        let in_map = entries(container).map(|(key, value)| (format!("f:{key}"), value));
        let in_list = items(container).iter().map(|owner| (list_key(owner), owner));
        for (key, value) in in_map.chain(in_list) {
            fields.insert(path(CONTAINER.to_owned()), &Json::Null);
            fields.insert(path(key), value);
        }
    }
    fields
}

fn list_key(owner: &Json) -> String {
    format!(r#"k:{{"uid":{}}}"#, owner["uid"])
}

/// Sets or removes a field of a decoded Lease. Paths that [`fields`] never returns have no effect.
fn set(lease: &mut Json, path: &Path, value: Option<&Json>) {
    let keys: Vec<&str> = path.iter().map(|key| key.strip_prefix("f:").unwrap_or(key)).collect();
    let patch = match keys[..] {
        ["spec", key] => json!({ "spec": { key: value } }),
        ["metadata", key @ "generateName"] => json!({ "metadata": { key: value } }),
        ["metadata", map @ ("labels" | "annotations"), key] => {
            json!({ "metadata": { map: { key: value } } })
        }
        ["metadata", list @ "ownerReferences", key] => {
            let others = items(&lease["metadata"][list]).iter().filter(|one| list_key(one) != key);
            json!({ "metadata": { list: others.chain(value).collect::<Vec<_>>() } })
        }
        _ => return,
    };
    json_patch::merge(lease, &patch);
}

/// Returns no entries if any is invalid. The real server then also keeps the stored entries.
fn parse(lease: &Json) -> Vec<Entry<'_>> {
    let mut owners = Vec::new();
    for entry in items(&lease["metadata"]["managedFields"]) {
        let operation @ (APPLY | UPDATE) = text(&entry["operation"]) else { return Vec::new() };
        let manager = Manager { name: text(&entry["manager"]), time: entry["time"].as_str() };
        owners.push(Entry { manager, operation, paths: leaves(&entry["fieldsV1"]) });
    }
    owners
}

/// The paths in a `FieldsV1` tree, limited to the parents that [`fields`] returns.
fn leaves(tree: &Json) -> BTreeSet<Path> {
    let mut paths = BTreeSet::new();
    let parents: [&[&str]; 6] = [
        &[],
        &["f:spec"],
        &["f:metadata"],
        &["f:metadata", "f:labels"],
        &["f:metadata", "f:annotations"],
        &["f:metadata", "f:ownerReferences"],
    ];
    for parent in parents {
        let node = parent.iter().fold(tree, |node, key| &node[key]);
        for (key, _) in entries(node).filter(|(_, child)| entries(child).next().is_none()) {
            paths.insert(parent.iter().map(|&key| key.to_owned()).chain([key.clone()]).collect());
        }
    }
    paths
}

fn format(mut owners: Vec<Entry<'_>>) -> Json {
    owners.retain(|owner| !owner.paths.is_empty());
    owners.sort_unstable_by_key(|owner| (owner.operation, owner.manager.time, owner.manager.name));
    owners.iter().map(Entry::to_json).collect()
}

impl Entry<'_> {
    fn to_json(&self) -> Json {
        let mut tree = json!({});
        for path in &self.paths {
            *path.iter().fold(&mut tree, |node, key| &mut node[key]) = json!({});
        }
        json!({
            "manager": self.manager.name, "operation": self.operation, "apiVersion": API_VERSION,
            "time": self.manager.time, "fieldsType": "FieldsV1", "fieldsV1": tree,
        })
    }
}
