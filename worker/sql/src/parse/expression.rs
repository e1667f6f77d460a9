//! Parses expressions, and infers the type of each parameter from its place.

use sqlparser::ast::{
    BinaryOperator, DataType, Expr, Function, FunctionArg, FunctionArgExpr, FunctionArguments,
    Ident, InTarget, Interval, UnaryOperator, Value,
};

use super::table::type_of;
use super::{Parsed, identifier, plain_name, reject, unsupported};
use crate::{Aggregate, Column, Datum, Expression, Operator, Table, Type};

pub(super) const SUBQUERY: (&str, &str) = (
    "a subquery",
    "run it first, in the same `sql.begin`, which can hide a race on their shared snapshot",
);
const FUNCTIONS: &str =
    "the functions are `count`, `sum`, `min`, `max`, `coalesce`, `greatest`, `least` and `now`";
/// Keeps a statement's JSON within the nesting that its readers accept.
const DEPTH_MAX: usize = 24;

/// What the expressions of one statement can refer to.
#[derive(Default)]
pub(super) struct Checker<'a> {
    pub(super) table: Option<&'a Table>,
    pub(super) alias: Option<String>,
    /// Whether this is a `DO UPDATE`, which also has the row `excluded`.
    pub(super) is_upsert: bool,
    pub(super) takes_aggregates: bool,
    /// The type of each parameter that has been seen.
    pub(super) parameters: Vec<Option<Type>>,
    pub(super) depth: usize,
}

type Typed = (Expression, Type);

impl<'a> Checker<'a> {
    pub(super) fn of(table: &'a Table) -> Self {
        Self { table: Some(table), ..Self::default() }
    }

    pub(super) fn column(&self, name: &str) -> Parsed<&'a Column> {
        let Some(table) = self.table else {
            return Err(format!("there is no column `{name}` here: put text in single quotes"));
        };
        table.position(name).map(|position| &table.columns[position]).ok_or_else(|| {
            let known = Vec::from_iter(table.columns.iter().map(|it| format!("`{}`", it.name)));
            format!("`{}` has no column `{name}`: use {}", table.name, known.join(", "))
        })
    }

    pub(super) fn typed(&mut self, expr: &Expr, wanted: Type) -> Parsed<Expression> {
        let (expression, found) = self.expression(expr, Some(wanted))?;
        match found.noun() == wanted.noun() {
            true => Ok(expression),
            false => Err(format!("`{expr}` must be {}, but is {}", wanted.noun(), found.noun())),
        }
    }

    /// A parameter or a null takes the type of the `hint`.
    pub(super) fn expression(&mut self, expr: &Expr, hint: Option<Type>) -> Parsed<Typed> {
        if self.depth == DEPTH_MAX {
            return Err("this expression is too long: simplify it".to_owned());
        }
        self.depth += 1;
        let typed = self.operation(expr, hint)?;
        self.depth -= 1;
        Ok(typed)
    }

    fn operation(&mut self, expr: &Expr, hint: Option<Type>) -> Parsed<Typed> {
        use Operator::{And, AtMost, Equal, IsNotDistinct, Or};
        let is = |this: &mut Self, operand: &Expr, value: Datum| {
            let operand = match value {
                Datum::Null => this.expression(operand, None)?.0,
                _ => this.typed(operand, Type::Boolean)?,
            };
            Parsed::Ok(Expression::Apply(IsNotDistinct, vec![operand, Expression::Literal(value)]))
        };
        let condition = match expr {
            Expr::Nested(inner) => return self.expression(inner, hint),
            Expr::Value(it) => return self.value(&it.value, hint),
            Expr::Identifier(name) => return self.reference(None, name),
            Expr::CompoundIdentifier(parts) if let [table, name] = &parts[..] => {
                return self.reference(Some(table), name);
            }
            Expr::Interval(interval) => return literal_interval(interval),
            Expr::Cast { expr, data_type: DataType::Interval { .. }, .. } => {
                return Ok((self.typed(expr, Type::Interval)?, Type::Interval));
            }
            Expr::Cast { expr, data_type, .. } => {
                let (r#type, _) = type_of(data_type)?;
                return Ok((self.typed(expr, r#type)?, r#type));
            }
            Expr::Function(function) => return self.function(function, hint),
            Expr::BinaryOp { left, op, right } => return self.binary(left, op, right),
            Expr::UnaryOp { op: UnaryOperator::Minus, expr } => {
                let operands =
                    vec![Expression::Literal(Datum::Integer(0)), self.typed(expr, Type::Bigint)?];
                return Ok((Expression::Apply(Operator::Subtract, operands), Type::Bigint));
            }
            Expr::UnaryOp { op: UnaryOperator::Not, expr } => not(self.typed(expr, Type::Boolean)?),
            Expr::IsNull(it) => is(self, it, Datum::Null)?,
            Expr::IsNotNull(it) => not(is(self, it, Datum::Null)?),
            Expr::IsTrue(it) => is(self, it, Datum::Boolean(true))?,
            Expr::IsNotTrue(it) => not(is(self, it, Datum::Boolean(true))?),
            Expr::IsFalse(it) => is(self, it, Datum::Boolean(false))?,
            Expr::IsNotDistinctFrom(left, right) => self.compare(IsNotDistinct, left, right)?,
            Expr::IsDistinctFrom(left, right) => not(self.compare(IsNotDistinct, left, right)?),
            Expr::In { expr, target: InTarget::List(list), negated, .. } => {
                let all = list.iter().map(|item| self.compare(Equal, expr, item));
                let any = Expression::Apply(Or, all.collect::<Parsed<_>>()?);
                if *negated { not(any) } else { any }
            }
            Expr::Between { expr, negated, low, high } => {
                let bounds =
                    vec![self.compare(AtMost, low, expr)?, self.compare(AtMost, expr, high)?];
                if *negated {
                    not(Expression::Apply(And, bounds))
                } else {
                    Expression::Apply(And, bounds)
                }
            }
            Expr::Subquery(_) | Expr::In { .. } | Expr::Exists { .. } => {
                return unsupported(SUBQUERY.0, SUBQUERY.1);
            }
            Expr::AnyOp { .. } => return unsupported("`ANY`", "list the values with `IN (…)`"),
            other => return unsupported(&format!("`{other}`"), "compute it in your function"),
        };
        Ok((condition, Type::Boolean))
    }

    fn value(&mut self, value: &Value, hint: Option<Type>) -> Parsed<Typed> {
        let (datum, r#type) = match value {
            Value::Null => (Datum::Null, hint.unwrap_or(Type::Text)),
            Value::Boolean(is_true) => (Datum::Boolean(*is_true), Type::Boolean),
            Value::Number(digits, _) if let Ok(number) = digits.parse() => {
                (Datum::Integer(number), Type::Bigint)
            }
            Value::SingleQuotedString(text) if hint == Some(Type::Interval) => {
                return interval(text);
            }
            Value::SingleQuotedString(text) => (Datum::Text(text.clone()), Type::Text),
            Value::Placeholder(name) => return self.parameter(name, hint),
            other => {
                return unsupported(&format!("`{other}`"), "use whole numbers, and plain strings");
            }
        };
        datum.problem().map_or(Ok((Expression::Literal(datum), r#type)), Err)
    }

    fn parameter(&mut self, name: &str, hint: Option<Type>) -> Parsed<Typed> {
        let number = name.strip_prefix('$').and_then(|digits| digits.parse::<usize>().ok());
        let position =
            number.and_then(|it| it.checked_sub(1)).filter(|it| *it < self.parameters.len());
        let position =
            position.ok_or_else(|| format!("`{name}` has no value: write `${{value}}`"))?;
        match hint {
            None => {
                Err("the type of a `${…}` is unknown here: add a cast, as in `${n}::int`"
                    .to_owned())
            }
            Some(Type::Timestamp | Type::Interval) => {
                unsupported("a time as a parameter", "write `now() + ${n} * interval '1 second'`")
            }
            Some(r#type) => {
                self.parameters[position] = hint;
                Ok((Expression::Parameter(position), r#type))
            }
        }
    }

    fn reference(&self, qualifier: Option<&Ident>, name: &Ident) -> Parsed<Typed> {
        let Column { name, r#type, .. } = self.column(&identifier(name))?;
        let own = self
            .alias
            .as_ref()
            .or(self.table.map(|table| &table.name))
            .cloned()
            .unwrap_or_default();
        match qualifier.map(identifier) {
            None if self.is_upsert => {
                Err(format!("`{name}` is ambiguous: write `{own}.{name}` or `excluded.{name}`"))
            }
            Some(table) if self.is_upsert && table == "excluded" => {
                Ok((Expression::Excluded(name.clone()), *r#type))
            }
            Some(table) if table != own => {
                Err(format!("this statement has no table `{table}`: write `{own}.{name}`"))
            }
            _ => Ok((Expression::Column(name.clone()), *r#type)),
        }
    }

    fn binary(&mut self, left: &Expr, operator: &BinaryOperator, right: &Expr) -> Parsed<Typed> {
        use Operator::{AtMost, Equal, Less};
        let mut connect = |operator| {
            let operands =
                vec![self.typed(left, Type::Boolean)?, self.typed(right, Type::Boolean)?];
            Parsed::Ok(Expression::Apply(operator, operands))
        };
        let condition = match operator {
            BinaryOperator::And => connect(Operator::And)?,
            BinaryOperator::Or => connect(Operator::Or)?,
            BinaryOperator::Eq => self.compare(Equal, left, right)?,
            BinaryOperator::NotEq => not(self.compare(Equal, left, right)?),
            BinaryOperator::Lt => self.compare(Less, left, right)?,
            BinaryOperator::LtEq => self.compare(AtMost, left, right)?,
            BinaryOperator::Gt => self.compare(Less, right, left)?,
            BinaryOperator::GtEq => self.compare(AtMost, right, left)?,
            BinaryOperator::Plus => return self.arithmetic(Operator::Add, left, right),
            BinaryOperator::Minus => return self.arithmetic(Operator::Subtract, left, right),
            BinaryOperator::Multiply => return self.arithmetic(Operator::Multiply, left, right),
            other => {
                return unsupported(&format!("`{other}`"), "use `+`, `-`, `*` or a comparison");
            }
        };
        Ok((condition, Type::Boolean))
    }

    fn arithmetic(&mut self, operator: Operator, left: &Expr, right: &Expr) -> Parsed<Typed> {
        use Type::{Bigint, Integer, Interval, Timestamp};
        if is_parameter(left) && is_parameter(right) {
            return Err("the types of two `${…}` are unknown here: compute this in your function"
                .to_owned());
        }
        let (left, left_type) = self.expression(left, Some(Bigint))?;
        let adds_time = matches!(left_type, Timestamp | Interval) && operator != Operator::Multiply;
        let (right, right_type) =
            self.expression(right, Some(if adds_time { Interval } else { Bigint }))?;
        let r#type = match (operator, left_type, right_type) {
            (_, Integer | Bigint, Integer | Bigint) => Bigint,
            (Operator::Multiply, Interval, Integer | Bigint)
            | (Operator::Multiply, Integer | Bigint, Interval)
            | (Operator::Add | Operator::Subtract, Interval, Interval)
            | (Operator::Subtract, Timestamp, Timestamp) => Interval,
            (Operator::Add | Operator::Subtract, Timestamp, Interval)
            | (Operator::Add, Interval, Timestamp) => Timestamp,
            _ => {
                return Err(format!(
                    "this calculates with {} and {}",
                    left_type.noun(),
                    right_type.noun()
                ));
            }
        };
        Ok((Expression::Apply(operator, vec![left, right]), r#type))
    }

    fn compare(&mut self, operator: Operator, left: &Expr, right: &Expr) -> Parsed<Expression> {
        let (operands, r#type) = self.alike(&[left, right], None)?;
        let is_order = matches!(operator, Operator::Less | Operator::AtMost);
        let comparison = Expression::Apply(operator, operands);
        let is_deadline = is_order
            && comparison.has(&|it| *it == Expression::Now)
            && comparison.operands().iter().all(is_linear);
        reject(&[
            (r#type == Type::Text && is_order, "an order of strings", "compare numbers"),
            (
                matches!(r#type, Type::Timestamp | Type::Interval) && !is_deadline,
                "this comparison of times",
                "compare a column with `now()` and a constant interval, as in `until <= now()`",
            ),
        ])?;
        Ok(comparison)
    }

    /// Expressions of one type. The first one that has a type of its own gives it to the others.
    fn alike(&mut self, all: &[&Expr], hint: Option<Type>) -> Parsed<(Vec<Expression>, Type)> {
        let first = all.iter().position(|it| !is_untyped(it)).unwrap_or(0);
        let (model, r#type) =
            self.expression(all.get(first).ok_or("this needs an argument")?, hint)?;
        let typed = |(position, it): (usize, &&Expr)| match position == first {
            true => Ok(model.clone()),
            false => self.typed(it, r#type),
        };
        Ok((all.iter().enumerate().map(typed).collect::<Parsed<_>>()?, r#type))
    }

    fn function(&mut self, function: &Function, hint: Option<Type>) -> Parsed<Typed> {
        let (name, arguments) = (function_name(function)?, arguments(function)?);
        let operator = match name.as_str() {
            "now" | "current_timestamp" if arguments.is_empty() => {
                return Ok((Expression::Now, Type::Timestamp));
            }
            "count" => return self.aggregate(Aggregate::Count, &arguments),
            "sum" => return self.aggregate(Aggregate::Sum, &arguments),
            "min" => return self.aggregate(Aggregate::Min, &arguments),
            "max" => return self.aggregate(Aggregate::Max, &arguments),
            "coalesce" => Operator::Coalesce,
            "greatest" => Operator::Greatest,
            "least" => Operator::Least,
            _ if name.contains("advisory") => {
                return unsupported(
                    "a lock here",
                    "write `SELECT pg_advisory_xact_lock(…)` by itself, in your real code too, because a \
                     statement takes its snapshot before it waits",
                );
            }
            _ => return unsupported(&format!("`{name}`"), FUNCTIONS),
        };
        let (operands, r#type) = self.alike(&arguments, hint)?;
        reject(&[(
            r#type == Type::Text && operator != Operator::Coalesce,
            "an order of strings",
            "compare numbers",
        )])?;
        Ok((Expression::Apply(operator, operands), r#type))
    }

    fn aggregate(&mut self, function: Aggregate, arguments: &[&Expr]) -> Parsed<Typed> {
        if !std::mem::take(&mut self.takes_aggregates) {
            return Err(
                "an aggregate can only be the result of a `SELECT`: select it first".to_owned()
            );
        }
        let operand = match (function, arguments) {
            (Aggregate::Count, []) => Expression::Literal(Datum::Boolean(true)),
            (Aggregate::Count, [operand]) => self.expression(operand, None)?.0,
            (_, [operand]) => self.typed(operand, Type::Bigint)?,
            _ => return Err("an aggregate takes one argument".to_owned()),
        };
        self.takes_aggregates = true;
        Ok((Expression::Aggregate(function, operand.into()), Type::Bigint))
    }
}

pub(super) fn function_name(function: &Function) -> Parsed<String> {
    let is_window = function.over.is_some() || !function.within_group.is_empty();
    reject(&[
        (is_window, "a window function", "select the rows, and loop over them"),
        (function.filter.is_some(), "`FILTER`", "use `WHERE`"),
    ])?;
    plain_name(&function.name)
}

/// `count(*)` has none.
pub(super) fn arguments(function: &Function) -> Parsed<Vec<&Expr>> {
    let list = match &function.args {
        FunctionArguments::None => return Ok(Vec::new()),
        FunctionArguments::Subquery(_) => return unsupported(SUBQUERY.0, SUBQUERY.1),
        FunctionArguments::List(list) => list,
    };
    let is_plain = list.duplicate_treatment.is_none() && list.clauses.is_empty();
    reject(&[(!is_plain, "`DISTINCT` or `ORDER BY` in a function", "select the rows instead")])?;
    let arguments = list.args.iter().filter_map(|argument| match argument {
        FunctionArg::Unnamed(FunctionArgExpr::Wildcard) => None,
        FunctionArg::Unnamed(FunctionArgExpr::Expr(expr)) => Some(Ok(expr)),
        _ => Some(unsupported("this argument", FUNCTIONS)),
    });
    arguments.collect()
}

fn not(operand: Expression) -> Expression {
    Expression::Apply(Operator::Not, vec![operand])
}

fn is_parameter(expr: &Expr) -> bool {
    matches!(expr, Expr::Value(it) if matches!(it.value, Value::Placeholder(_)))
}

fn is_untyped(expr: &Expr) -> bool {
    is_parameter(expr) || matches!(expr, Expr::Value(it) if it.value == Value::Null)
}

/// Whether a row alone decides it, apart from a `now()` that it only adds or subtracts.
fn is_linear(operand: &Expression) -> bool {
    use Expression::{Aggregate, Apply, Excluded, Now, Parameter};
    match operand {
        Now => true,
        Apply(Operator::Add | Operator::Subtract, operands) => operands.iter().all(is_linear),
        _ => !operand.has(&|it| matches!(it, Now | Parameter(_) | Excluded(_) | Aggregate(..))),
    }
}

fn literal_interval(literal: &Interval) -> Parsed<Typed> {
    match (&*literal.value, &literal.leading_field, &literal.last_field) {
        (Expr::Value(it), unit, None) if let Value::SingleQuotedString(text) = &it.value => {
            interval(&format!(
                "{text} {}",
                unit.as_ref().map(ToString::to_string).unwrap_or_default()
            ))
        }
        _ => interval(""),
    }
}

/// Parses `30 seconds`.
fn interval(text: &str) -> Parsed<Typed> {
    let (digits, unit) = text.trim().split_once(' ').unwrap_or_default();
    let unit_ms = match unit.trim().to_ascii_lowercase().trim_end_matches('s') {
        "millisecond" => Some(1),
        "second" | "sec" => Some(1_000),
        "minute" | "min" => Some(60_000),
        "hour" => Some(3_600_000),
        "day" => Some(86_400_000),
        _ => None,
    };
    match digits.parse::<u16>().ok().zip(unit_ms) {
        Some((n, unit_ms)) => {
            Ok((Expression::Literal(Datum::Integer(i64::from(n) * unit_ms)), Type::Interval))
        }
        None => unsupported(
            "this interval",
            "write `interval '30 seconds'`, or `${n} * interval '1 second'`",
        ),
    }
}
