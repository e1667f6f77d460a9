//! The names and the line numbers that a model has in its editor.

use std::sync::Arc;

use function::calls::{HAS_TTL, Kind};
use protocol::fence::Column;
use protocol::ids::{Label, NodeId, ObjectKind};
use protocol::trace::field::IN_DOUBT;
use script::Script;

use super::Names;
use crate::wording::{dollars, literal, named, with_times};

#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(super) struct ModelNames {
    /// Each object's kind and identifier. A `job` has the names of its script instead.
    objects: Vec<(NodeId, Kind, String)>,
    /// For each client, the index by which the log names a line, and that line's number.
    lines: Vec<(Label, Vec<(usize, usize)>)>,
    /// The name and the text of each query in a rule.
    views: Vec<(String, String)>,
}

impl Names {
    /// Takes the names of the model of `variant`. Those of a model's own file replace any roles.
    pub(in crate::playback) fn use_model(&mut self, script: &Script, variant: &str) {
        let Some(code) = script.code(variant) else { return };
        let n_hidden = script.lines_above_file.unwrap_or(0);
        let lines = script.interpreters(variant).into_iter().map(|it| {
            let numbers =
                it.line_numbers().into_iter().map(|(line, number)| (line, number - n_hidden));
            (it.client.clone(), numbers.collect())
        });
        let objects = code.model.objects.iter().zip(&code.nodes).filter(|_| !code.is_converted());
        let objects = objects.map(|(it, node)| (node.clone(), it.kind, it.name.clone()));
        let sql = &code.model.sql;
        let views = sql.setup.schema.views.iter().map(|it| it.name.clone()).zip(sql.views.clone());
        self.model = Arc::new(ModelNames {
            objects: objects.collect(),
            lines: lines.collect(),
            views: views.collect(),
        });
        self.uses_roles &= script.lines_above_file.is_none();
    }

    /// The number of the line of a client's function that the log names by this index.
    pub(crate) fn line_number(&self, client: &NodeId, line: usize) -> Option<usize> {
        let (_, lines) = self.model.lines.iter().find(|(own, _)| own.as_str() == client.name())?;
        lines.iter().find(|(own, _)| *own == line).map(|(_, number)| *number)
    }

    /// A value as a rule names it: `invoice.status`, a query, or a cache's key.
    pub(crate) fn field(&self, object: &NodeId, key: &Label) -> String {
        let view = self.model.views.iter().find(|(name, _)| name == key.as_str());
        match (object.object_kind(), key.as_str().strip_suffix(HAS_TTL)) {
            (Some(ObjectKind::Database), _) if let Some((_, query)) = view => literal(query),
            (Some(ObjectKind::Cache), Some(key)) => format!("hasTtl(\"{key}\")"),
            (Some(ObjectKind::Database | ObjectKind::Cache), _) => key.to_string(),
            _ => format!("{}.{key}", self.identifier(object)),
        }
    }

    /// A stored value, for a sentence. Outside a lesson, a row or a counter has no unit, so it gets no dollar sign.
    pub(crate) fn column(&self, object: &NodeId, key: &Label, value: &Column) -> String {
        let is_amount = self.amounts.iter().any(|it| (&it.0, &it.1) == (object, key));
        match *value {
            Column::Number(number) if is_amount && !self.is_state(key.as_str()) => dollars(number),
            Column::Number(number)
                if object.object_kind() == Some(ObjectKind::Account)
                    && key.as_str() != IN_DOUBT =>
            {
                dollars(number)
            }
            Column::Number(number)
                if self.object(object).is_none_or(|it| it.1 == Kind::Resource)
                    || self.role(object).is_some()
                        && object.object_kind() != Some(ObjectKind::Database) =>
            {
                with_times(&self.stored_value(key.as_str(), number))
            }
            _ => literal(&with_times(&value.to_string())),
        }
    }

    pub(crate) fn has_model(&self) -> bool {
        !self.model.lines.is_empty()
    }

    pub(crate) fn is_row(&self, object: &NodeId) -> bool {
        self.object(object).is_some_and(|it| it.1 == Kind::Row)
    }

    pub(super) fn identifier<'a>(&'a self, node: &'a NodeId) -> &'a str {
        self.object(node).map_or(node.name(), |(_, _, identifier)| identifier)
    }

    /// The node's kind and its name, in a sentence.
    pub(super) fn declared_as(&self, node: &NodeId) -> String {
        self.object(node).map_or_else(
            || named(node),
            |(_, kind, identifier)| {
                let (_article, noun) = kind.noun().split_once(' ').unwrap_or_default();
                format!("{noun} `{identifier}`")
            },
        )
    }

    fn object(&self, node: &NodeId) -> Option<&(NodeId, Kind, String)> {
        self.model.objects.iter().find(|(own, ..)| own == node)
    }
}
