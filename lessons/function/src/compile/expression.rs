//! Compiles expressions. Each pushes one value.

use std::sync::Arc;

use oxc_ast::ast::{
    ArrayExpression, ArrayExpressionElement, AssignmentExpression, BinaryExpression,
    BinaryOperator, ChainElement, Expression, IdentifierReference, LogicalOperator,
    MemberExpression, NumericLiteral, ObjectExpression, ObjectPropertyKind, SimpleAssignmentTarget,
    TemplateLiteral, UnaryOperator, UpdateExpression, UpdateOperator,
};
use oxc_span::GetSpan;

use super::Compiler;
use super::scope::Binding;
use crate::Value;
use crate::calls::Kind;
use crate::operators::{Binary, Unary};
use crate::program::Instruction;
use crate::value::INTEGER_MAX;

/// The parser reads a chain such as `a.b.c` in a loop, but the compiler recurses.
const DEPTH_MAX: usize = 100;

/// An expression without the types around it.
pub(super) fn without_types<'e, 'a>(mut expression: &'e Expression<'a>) -> &'e Expression<'a> {
    loop {
        expression = match expression {
            Expression::TSAsExpression(it) => &it.expression,
            Expression::TSSatisfiesExpression(it) => &it.expression,
            Expression::TSNonNullExpression(it) => &it.expression,
            _ => return expression,
        };
    }
}

impl<'a> Compiler<'a> {
    pub(super) fn expression(&mut self, expression: &Expression<'a>) {
        self.in_chain(expression, &mut Vec::new());
    }

    /// `skips` collects the jumps of each `?.` that has found nothing.
    fn in_chain(&mut self, expression: &Expression<'a>, skips: &mut Vec<usize>) {
        if self.body.depth == DEPTH_MAX {
            return self.error(expression, "this expression is too long: split it with `const`");
        }
        self.body.depth += 1;
        match without_types(expression) {
            it if let Some(member) = it.as_member_expression() => self.member(member, skips),
            it => self.operation(it),
        }
        self.body.depth -= 1;
    }

    fn operation(&mut self, node: &Expression<'a>) {
        match node {
            Expression::BooleanLiteral(it) => self.push(node, Value::Boolean(it.value)),
            Expression::NullLiteral(_) => self.push(node, Value::Null),
            Expression::NumericLiteral(it) => self.number(it),
            Expression::StringLiteral(it) => self.string(node, it.value.as_str()),
            Expression::TemplateLiteral(it) => self.template(it),
            Expression::TaggedTemplateExpression(it) => self.tagged_template(it, false),
            Expression::ArrayExpression(it) => self.array(it),
            Expression::ObjectExpression(it) => self.record(it),
            Expression::Identifier(it) => self.identifier(it),
            Expression::ChainExpression(it) => self.chain(&it.expression),
            Expression::AssignmentExpression(it) => self.assignment(it),
            Expression::UpdateExpression(it) => self.update(it),
            Expression::BinaryExpression(it) => self.binary(it),
            Expression::UnaryExpression(it) => {
                self.expression(&it.argument);
                match it.operator {
                    UnaryOperator::LogicalNot => {
                        _ = self.emit(node, Instruction::Unary(Unary::Not))
                    }
                    UnaryOperator::UnaryNegation => {
                        _ = self.emit(node, Instruction::Unary(Unary::Negate))
                    }
                    UnaryOperator::UnaryPlus => self.reject(node, "unary `+`", "use `Number(…)`"),
                    other => self.reject_operator(node, other.as_str()),
                }
            }
            Expression::LogicalExpression(it) => {
                self.expression(&it.left);
                self.short_circuit(node, it.operator, |this| this.expression(&it.right));
            }
            Expression::ConditionalExpression(it) => {
                self.expression(&it.test);
                let alternate = self.emit(node, Instruction::JumpUnless(0));
                self.expression(&it.consequent);
                let end = self.emit(node, Instruction::Jump(0));
                self.land(alternate);
                self.expression(&it.alternate);
                self.land(end);
            }
            Expression::AwaitExpression(_) if !self.body.function.is_async => {
                self.error(node, "only a client's `async` function can wait: move this into one");
            }
            Expression::AwaitExpression(it) => self.awaited(&it.argument),
            Expression::CallExpression(it) => self.call(it, false),
            Expression::NewExpression(it) => self.construct(it),
            Expression::ArrowFunctionExpression(it)
                if let Some(is_async) = self.body.takes_functions =>
            {
                let id = self.reserve_function(is_async || it.r#async);
                self.arrow_function(id, it);
                self.push(node, Value::Function(id));
            }
            other => self.reject_expression(other),
        }
    }

    fn reject_expression(&mut self, node: &Expression<'a>) {
        let (construct, alternative) = match node {
            Expression::ArrowFunctionExpression(_) | Expression::FunctionExpression(_) => {
                ("a closure", "declare a function at the top level, and call it by name")
            }
            Expression::BigIntLiteral(_) => ("a `BigInt`", "remove the `n`"),
            Expression::ClassExpression(_) | Expression::ThisExpression(_) => {
                ("a class or `this`", "use functions and records")
            }
            Expression::SequenceExpression(_) => ("the comma operator", "use two statements"),
            Expression::TSTypeAssertion(_) => ("`<Type>value`", "write `value as Type`"),
            _ => ("this expression", "remove it"),
        };
        self.reject(node, construct, alternative);
    }

    fn reject_operator(&mut self, node: &impl GetSpan, operator: &str) {
        let alternative = match operator {
            "==" => "use `===`, or compare with `null`",
            "!=" => "use `!==`, or compare with `null`",
            "/" | "/=" => "write `Math.floor(a / b)` or `Math.trunc(a / b)`",
            "in" | "typeof" => "compare with `undefined`",
            "delete" => "make a new record without that field",
            "instanceof" => "use `instanceof Error`, or check the error's `code`",
            _ => "use `+`, `-`, `*` or `%`",
        };
        self.reject(node, &format!("`{operator}` here"), alternative);
    }

    fn number(&mut self, literal: &NumericLiteral<'a>) {
        let raw = literal.raw.as_ref().map_or("", |raw| raw.as_str());
        if literal.value.fract() != 0.0 || literal.value > INTEGER_MAX as f64 {
            self.reject(literal, "this number", "use whole numbers below 2^53, such as cents");
        } else if matches!(raw.as_bytes(), [b'0', b'0'..=b'9' | b'_', ..]) {
            self.reject(literal, "a leading zero", "remove it");
        }
        self.push(literal, Value::Number(literal.value as i64));
    }

    /// `text` is `None` if it has an escape that makes no valid character.
    fn string(&mut self, node: &impl GetSpan, text: Option<&str>) {
        let text = text.ok_or_else(|| "this string has an invalid escape: remove it".to_owned());
        match text.and_then(|text| Value::from(text).limited()) {
            Ok(value) => self.push(node, value),
            Err(problem) => self.error(node, problem),
        }
    }

    fn template(&mut self, template: &TemplateLiteral<'a>) {
        self.push(template, "".into());
        for (position, text) in template.quasis.iter().enumerate() {
            self.string(text, text.value.cooked.and_then(|cooked| cooked.as_str()));
            self.emit(template, Instruction::Binary(Binary::Interpolate));
            if let Some(substitution) = template.expressions.get(position) {
                self.expression(substitution);
                self.emit(substitution, Instruction::Binary(Binary::Interpolate));
            }
        }
    }

    fn array(&mut self, array: &ArrayExpression<'a>) {
        self.push(array, Value::Array(Arc::default()));
        for element in &array.elements {
            let (item, operator) = match element {
                ArrayExpressionElement::SpreadElement(it) => (&it.argument, Binary::SpreadItems),
                ArrayExpressionElement::Elision(_) => {
                    return self.reject(element, "a hole in an array", "remove the extra comma");
                }
                item => (item.to_expression(), Binary::Append),
            };
            self.expression(item);
            self.emit(element, Instruction::Binary(operator));
        }
    }

    fn record(&mut self, record: &ObjectExpression<'a>) {
        self.push(record, Value::record([]));
        for property in &record.properties {
            match property {
                ObjectPropertyKind::ObjectProperty(it) => {
                    let name = self.key(&it.key);
                    self.expression(&it.value);
                    self.emit(property, Instruction::WithField(name));
                }
                ObjectPropertyKind::SpreadProperty(it) => {
                    self.expression(&it.argument);
                    self.emit(property, Instruction::Binary(Binary::SpreadFields));
                }
                ObjectPropertyKind::MethodProperty(_) => {
                    self.reject(property, "a method", "declare a function at the top level");
                }
            }
        }
    }

    fn identifier(&mut self, identifier: &IdentifierReference<'a>) {
        let name = identifier.name.as_str();
        if name == "undefined" && self.find(name).is_none() {
            return self.push(identifier, Value::Undefined);
        }
        match self.resolve(identifier) {
            Some(Binding::Variable { slot, .. }) => {
                _ = self.emit(identifier, Instruction::Load(slot))
            }
            Some(Binding::Constant(position, _)) => {
                self.emit(identifier, Instruction::Constant(position));
            }
            Some(Binding::Unit(ms)) => self.push(identifier, Value::Number(ms)),
            Some(Binding::Function { id, constant, .. }) if self.body.takes_functions.is_some() => {
                self.require_constant(identifier, constant);
                self.push(identifier, Value::Function(id));
            }
            Some(_) => {
                self.reject(identifier, "a function as a value", &format!("call it: `{name}(…)`"))
            }
            None => {}
        }
    }

    fn chain(&mut self, chain: &ChainElement<'a>) {
        let mut skips = Vec::new();
        match chain {
            ChainElement::TSNonNullExpression(it) => self.in_chain(&it.expression, &mut skips),
            ChainElement::CallExpression(_) => {
                self.reject(chain, "`?.` in a call", "check the value with `if` first");
            }
            member => self.member(member.to_member_expression(), &mut skips),
        }
        skips.into_iter().for_each(|skip| self.land(skip));
    }

    fn member(&mut self, member: &MemberExpression<'a>, skips: &mut Vec<usize>) {
        self.in_chain(member.object(), skips);
        if member.optional() {
            self.emit(member, Instruction::Duplicate);
            self.emit(member, Instruction::Unary(Unary::IsNullish));
            let has_value = self.emit(member, Instruction::JumpUnless(0));
            self.emit(member, Instruction::Pop);
            self.push(member, Value::Undefined);
            skips.push(self.emit(member, Instruction::Jump(0)));
            self.land(has_value);
        }
        match member {
            _ if self.body.function.is_async && self.kind_of(member.object()).is_some() => {
                self.error(member, "only a rule can read a stored value directly: await a request");
            }
            _ if let Some(kind @ (Kind::Database | Kind::Cache)) =
                self.kind_of(member.object()) =>
            {
                let argument =
                    if kind == Kind::Cache { "a key" } else { "a template with a `SELECT`" };
                self.error(
                    member,
                    format!("{} has no fields: call `value` with {argument}", kind.noun()),
                );
            }
            MemberExpression::StaticMemberExpression(it) => {
                let name = self.field_name(&it.property, it.property.name.as_str());
                self.emit(member, Instruction::Field(name));
            }
            MemberExpression::ComputedMemberExpression(it)
                if let Expression::StringLiteral(name) = &it.expression
                    && self.kind_of(member.object()).is_some() =>
            {
                let name = self.field_name(&it.expression, name.value.as_str().unwrap_or_default());
                self.emit(member, Instruction::Field(name));
            }
            MemberExpression::ComputedMemberExpression(it) => {
                self.expression(&it.expression);
                self.emit(member, Instruction::Binary(Binary::Index));
            }
            MemberExpression::PrivateFieldExpression(_) => {
                self.reject(member, "a private field", "use a record");
            }
        }
    }

    fn binary(&mut self, it: &BinaryExpression<'a>) {
        use BinaryOperator::*;
        let is_null = |side| matches!(without_types(side), Expression::NullLiteral(_));
        match it.operator {
            Equality | Inequality if is_null(&it.left) || is_null(&it.right) => {
                self.expression(if is_null(&it.left) { &it.right } else { &it.left });
                self.emit(it, Instruction::Unary(Unary::IsNullish));
            }
            Instanceof if self.global_name(&it.right) == Some("Error") => {
                self.expression(&it.left);
                self.emit(it, Instruction::Unary(Unary::IsError));
            }
            Instanceof => self.reject_operator(it, "instanceof"),
            operator => {
                self.expression(&it.left);
                self.expression(&it.right);
                self.operator(it, operator);
            }
        }
        if matches!(it.operator, Inequality | StrictInequality) {
            self.emit(it, Instruction::Unary(Unary::Not));
        }
    }

    fn operator(&mut self, node: &impl GetSpan, operator: BinaryOperator) {
        let binary = match operator {
            BinaryOperator::Addition => Binary::Add,
            BinaryOperator::Subtraction => Binary::Subtract,
            BinaryOperator::Multiplication => Binary::Multiply,
            BinaryOperator::Remainder => Binary::Remainder,
            BinaryOperator::StrictEquality | BinaryOperator::StrictInequality => Binary::Equal,
            BinaryOperator::LessThan => Binary::Less,
            BinaryOperator::LessEqualThan => Binary::AtMost,
            BinaryOperator::GreaterThan => Binary::Greater,
            BinaryOperator::GreaterEqualThan => Binary::AtLeast,
            other => return self.reject_operator(node, other.as_str()),
        };
        self.emit(node, Instruction::Binary(binary));
    }

    /// Replaces the top of the stack with the `right` operand, unless it decides the result.
    fn short_circuit(
        &mut self,
        node: &impl GetSpan,
        operator: LogicalOperator,
        right: impl FnOnce(&mut Self),
    ) {
        self.emit(node, Instruction::Duplicate);
        match operator {
            LogicalOperator::And => {}
            LogicalOperator::Or => _ = self.emit(node, Instruction::Unary(Unary::Not)),
            LogicalOperator::Coalesce => _ = self.emit(node, Instruction::Unary(Unary::IsNullish)),
        }
        let end = self.emit(node, Instruction::JumpUnless(0));
        self.emit(node, Instruction::Pop);
        right(self);
        self.land(end);
    }

    fn assignment(&mut self, it: &AssignmentExpression<'a>) {
        let Some(target) = it.left.as_simple_assignment_target() else {
            return self.reject(it, "a pattern in an assignment", "destructure in a `const`");
        };
        let Some(slot) = self.slot_of(target) else { return };
        if !it.operator.is_assign() {
            self.emit(it, Instruction::Load(slot));
        }
        match it.operator.to_logical_operator() {
            Some(operator) => self.short_circuit(it, operator, |this| this.expression(&it.right)),
            None => self.expression(&it.right),
        }
        if let Some(operator) = it.operator.to_binary_operator() {
            self.operator(it, operator);
        }
        self.emit(it, Instruction::Duplicate);
        self.emit(it, Instruction::Store(slot));
    }

    fn update(&mut self, it: &UpdateExpression<'a>) {
        let Some(slot) = self.slot_of(&it.argument) else { return };
        self.emit(it, Instruction::Load(slot));
        if !it.prefix {
            self.emit(it, Instruction::Duplicate);
        }
        // Unlike an addition, a subtraction takes only numbers.
        self.push(it, Value::Number(if it.operator == UpdateOperator::Increment { -1 } else { 1 }));
        self.emit(it, Instruction::Binary(Binary::Subtract));
        if it.prefix {
            self.emit(it, Instruction::Duplicate);
        }
        self.emit(it, Instruction::Store(slot));
    }

    /// The slot of the variable that is assigned to.
    fn slot_of(&mut self, target: &SimpleAssignmentTarget<'a>) -> Option<usize> {
        let SimpleAssignmentTarget::AssignmentTargetIdentifier(identifier) = target else {
            self.reject(
                target,
                "an assignment to a field",
                "make a new value, as in `{ ...old, n: 1 }`",
            );
            return None;
        };
        if let Binding::Variable { slot, is_const: false, .. } = self.resolve(identifier)? {
            return Some(slot);
        }
        let message =
            format!("`{}` can't change: declare it with `let`, in a function", identifier.name);
        self.error(target, message);
        None
    }
}
