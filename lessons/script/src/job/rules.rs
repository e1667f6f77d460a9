//! A model's rules and assertions: how the log states them, and whether they hold.

use std::sync::Arc;

use function::calls::{EXISTS, HAS_TTL, Kind};
use function::{Error, Host, SiteKind, Value};
use protocol::fence::Column;
use protocol::invariant::{Field, Judge, RuleCode, StatedRule};
use protocol::provider::{CHARGED, CHARGES};
use protocol::trace::ObjectRecord;
use protocol::trace::field::{ACCOUNT_FIELDS, REVISION, stored_column};

use super::Code;
use super::responses::value_of;
use crate::Script;

/// Gives a field's value, or `None` if it has none.
pub(crate) type Values<'a> = &'a dyn Fn(&Field) -> Option<Column>;

/// The objects' values, as a rule sees them.
pub(super) struct Stored<'a> {
    pub(super) code: &'a Code,
    pub(super) values: Values<'a>,
}

impl Host for Stored<'_> {
    fn stored(&mut self, object: usize, name: &str) -> Option<Value> {
        let unset = match self.code.model.objects[object].kind {
            Kind::Row if name == EXISTS => Value::Boolean(false),
            Kind::Cache if name.ends_with(HAS_TTL) => Value::Boolean(false),
            Kind::Row | Kind::Database | Kind::Cache => Value::Null,
            _ => Value::Number(0),
        };
        Some((self.values)(&self.code.field(object, name)?).as_ref().map_or(unset, value_of))
    }
}

impl Script {
    /// The script's own rules, and then those of the model of `variant`.
    pub fn stated_rules<'a>(
        &'a self,
        variant: &str,
    ) -> impl Iterator<Item = &'a StatedRule> + use<'a> {
        self.rules.iter().chain(self.code(variant).into_iter().flat_map(|code| &code.rules))
    }

    /// What a reader of the log needs to judge the rules of the model of `variant`.
    pub fn judge(&self, variant: &str) -> Option<Arc<dyn Judge>> {
        self.code(variant).map(|code| code.clone() as _)
    }
}

impl Code {
    /// The field with this name, if the object at this position can store one.
    pub(crate) fn field(&self, object: usize, name: &str) -> Option<Field> {
        let declared = &self.model.objects[object];
        let is_known = match declared.kind {
            Kind::Provider => {
                [CHARGED, CHARGES, protocol::provider::CHARGE].contains(&name)
                    || self.model.program.has_string(name)
            }
            Kind::Account => ACCOUNT_FIELDS.contains(&name),
            Kind::Database => self.model.sql.view(name).is_some(),
            Kind::Cache => {
                let key = name.trim_end_matches(HAS_TTL);
                declared.initial.contains_key(key) || self.model.program.has_start_of(key)
            }
            Kind::Row if name == EXISTS => true,
            Kind::Resource if name == REVISION => true,
            _ => declared.initial.contains_key(name),
        };
        is_known.then_some((self.nodes[object].clone(), name.try_into().ok()?))
    }

    fn rule(&self, title: &str) -> Option<&function::Rule> {
        self.model.rules.iter().find(|rule| rule.title == title)
    }

    /// Whether the rule with this title holds. `None` if it doesn't apply, or is an assertion.
    pub(crate) fn check(&self, title: &str, values: Values<'_>) -> Result<Option<bool>, String> {
        let Some(rule) = self.rule(title) else { return Ok(None) };
        let (program, stored) = (&self.model.program, &mut Stored { code: self, values });
        let result = rule
            .applies(program, stored)
            .and_then(|applies| applies.then(|| rule.holds(program, stored)).transpose());
        result.map_err(|error| self.at(error.span, error))
    }

    /// The fields that the rule with this title states something of, apart from those of its `when`.
    pub(crate) fn checked_fields(&self, title: &str) -> Vec<Field> {
        let [fields, _] =
            self.rule(title).map(|it| it.fields(&self.model.program)).unwrap_or_default();
        fields.iter().filter_map(|(object, name)| self.field(*object, name)).collect()
    }
}

impl Judge for Code {
    /// A rule that can't be evaluated is not true.
    fn holds(&self, title: &str, values: Values<'_>) -> bool {
        self.check(title, values).is_ok_and(|holds| holds != Some(false))
    }
}

/// The model's rules, and then its assertions.
pub(super) fn stated(code: &Code) -> Result<Vec<StatedRule>, Error> {
    let (program, mut all) = (&code.model.program, Vec::<StatedRule>::new());
    let mut add = |span, rule: StatedRule, may_repeat: bool| {
        let problem = match all.iter().find(|other| other.title == rule.title) {
            Some(other) if may_repeat && *other == rule => return Ok(()),
            Some(_) => Some(format!("rule {:?} already exists: choose another title", rule.title)),
            None => rule.problem(),
        };
        all.push(rule);
        problem.map_or(Ok(()), |message| Err(Error { span, message }))
    };
    for rule in &code.model.rules {
        let mut fields = Vec::new();
        for (object, name) in rule.fields(program).concat() {
            let path = match &code.model.objects[object] {
                it if it.kind == Kind::Cache => format!("\"{}\"", name.trim_end_matches(HAS_TTL)),
                it => format!("{}.{name}", it.name),
            };
            match code.field(object, &name) {
                Some(field) if !fields.contains(&field) => fields.push(field),
                // Otherwise the name can be a field of some other value.
                None if code.source.contains(&path) => {
                    let message = format!(
                        "no request stores `{path}`: check its spelling, and name it in a plain string"
                    );
                    return Err(Error { span: rule.span, message });
                }
                _ => {}
            }
        }
        let own = RuleCode { expression: Some(rule.text(program, &code.source)), fields };
        add(rule.span, StatedRule::of_code(&rule.title, own, rule.is_at_end), false)?;
    }
    for site in code.sites() {
        if let SiteKind::Assertion(title) = &site.kind {
            let own = RuleCode { expression: None, fields: Vec::new() };
            add(site.span, StatedRule::of_code(title, own, false), true)?;
        }
    }
    Ok(all)
}

/// The values in an object that a job can change. A lock has none, and a key's 0 is left out.
pub(crate) fn stored_values(record: &ObjectRecord) -> Vec<(&str, Column)> {
    let (numbers, row): (Vec<_>, _) = match record {
        ObjectRecord::Database(it) => {
            let text = |row: &sql::Row| Column::Text(serde_json::json!(row.values).to_string());
            return it
                .rows
                .iter()
                .map(|row| (it.schema.tables[row.id.table].name.as_str(), text(row)))
                .collect();
        }
        ObjectRecord::Cache(it) => {
            return it
                .entries
                .iter()
                .map(|(k, v)| (k.as_str(), Column::Text(v.value.clone())))
                .collect();
        }
        ObjectRecord::Resource(it) => {
            (it.values.iter().map(|(k, v)| (k.as_str(), v.value)).collect(), it.row.as_ref())
        }
        ObjectRecord::Shard(it) => (it.state.iter().map(|(k, v)| (k.as_str(), *v)).collect(), None),
        ObjectRecord::Provider(it) => {
            let counts = it.totals.iter().map(|it| (it.action.as_str(), it.count.cast_signed()));
            (counts.collect(), None)
        }
        ObjectRecord::Account(_) => {
            let number = |name| Some((name, stored_column(record, name)?.number()));
            (ACCOUNT_FIELDS.into_iter().filter_map(number).collect(), None)
        }
        _ => (Vec::new(), None),
    };
    let numbers = numbers.into_iter().filter(|(_, value)| *value != 0);
    let columns = row.into_iter().flatten().map(|(name, column)| (name.as_str(), column.clone()));
    numbers.map(|(key, value)| (key, Column::Number(value))).chain(columns).collect()
}
