//! Resolves names, and binds values to patterns.
//!
//! No function can capture a variable, so the order of the source decides whether one is used before
//! its declaration.

use std::collections::BTreeMap;
use std::sync::Arc;

use oxc_ast::ast::{
    ArrayPatternElement, BindingIdentifier, BindingPattern, Expression, IdentifierReference,
    PropertyKey,
};
use oxc_span::GetSpan;

use super::top_level::{importable, importable_names};
use super::{Compiler, suggestion};
use crate::calls::{Helper, Kind};
use crate::operators::{Binary, Unary};
use crate::program::Instruction;
use crate::value::INHERITED;
use crate::{FunctionId, Value};

/// The words that a module can't use as names, although the parser accepts them.
const RESERVED: &str =
    "arguments await eval implements interface let package private protected public static yield";

pub(super) type Scope<'a> = BTreeMap<&'a str, Binding>;

/// What a name stands for.
#[derive(Clone, Copy)]
pub(super) enum Binding {
    Variable {
        slot: usize,
        is_const: bool,
        is_declared: bool,
    },
    /// The top level's constant at this position, with its kind if it is an object.
    Constant(usize, Option<Kind>),
    /// An arrow function also has the position of its constant, before which it can't be used.
    Function {
        id: FunctionId,
        n_parameters: usize,
        constant: Option<usize>,
    },
    /// The imported function that declares an object.
    Constructor(Kind),
    Helper(Helper),
    /// An imported unit of time.
    Unit(i64),
}

impl<'a> Compiler<'a> {
    pub(super) fn in_scope(&mut self, compile: impl FnOnce(&mut Self)) {
        self.body.scopes.push(Scope::new());
        compile(self);
        self.body.scopes.pop();
    }

    /// A variable without a name. No two share a slot.
    pub(super) fn new_slot(&mut self) -> usize {
        self.body.function.n_slots += 1;
        self.body.function.n_slots - 1
    }

    /// Adds a name to the innermost scope.
    pub(super) fn add_name(&mut self, identifier: &BindingIdentifier<'a>, binding: Binding) {
        let name = identifier.name.as_str();
        if let Binding::Function { id, .. } = binding {
            name.clone_into(&mut self.functions[id].name);
        }
        let scope = self.body.scopes.last_mut().unwrap_or(&mut self.module);
        if scope.insert(name, binding).is_some() {
            self.error(
                identifier,
                format!("`{name}` is already declared here: choose another name"),
            );
        } else if RESERVED.split(' ').any(|word| word == name) {
            self.error(identifier, format!("`{name}` is a reserved word: choose another name"));
        }
    }

    /// Adds a pattern's names, which hide outer ones from here on, but have no value yet.
    pub(super) fn hoist(&mut self, pattern: &BindingPattern<'a>, is_const: bool) {
        for identifier in pattern.get_binding_identifiers() {
            let slot = self.new_slot();
            self.add_name(identifier, Binding::Variable { slot, is_const, is_declared: false });
        }
    }

    pub(super) fn find(&self, name: &str) -> Option<Binding> {
        let mut scopes = self.body.scopes.iter().rev().chain([&self.module]);
        scopes.find_map(|scope| scope.get(name).copied())
    }

    /// Like [`Self::find`], but reports a name that can't be used here.
    pub(super) fn resolve(&mut self, identifier: &IdentifierReference<'a>) -> Option<Binding> {
        let name = identifier.name.as_str();
        let advice = match self.find(name) {
            Some(Binding::Variable { is_declared: false, .. }) => {
                self.error(
                    identifier,
                    format!("`{name}` is used before its declaration: move that up"),
                );
                return None;
            }
            Some(binding) => return Some(binding),
            None if importable(name).is_some() => "import it from \"fencepost\"".to_owned(),
            None => {
                let scopes = self.body.scopes.iter().chain([&self.module]);
                let names = scopes.flat_map(|scope| scope.keys().copied());
                suggestion(name, names.chain(importable_names().map(|name| -> &str { name })))
                    .unwrap_or_else(|| "declare it with `const` or `let`".to_owned())
            }
        };
        self.error(identifier, format!("`{name}` is not declared in this model: {advice}"));
        None
    }

    /// Pops a value into the variables of a hoisted pattern.
    pub(super) fn bind(&mut self, pattern: &BindingPattern<'a>) {
        match pattern {
            BindingPattern::BindingIdentifier(identifier) => {
                let scope = self.body.scopes.last_mut();
                if let Some(Binding::Variable { slot, is_declared, .. }) =
                    scope.and_then(|scope| scope.get_mut(identifier.name.as_str()))
                {
                    *is_declared = true;
                    let slot = *slot;
                    self.emit(pattern, Instruction::Store(slot));
                }
            }
            BindingPattern::AssignmentPattern(it) => {
                self.or_default(&it.right);
                self.bind(&it.left);
            }
            BindingPattern::ObjectPattern(it) => {
                if it.rest.is_some() || it.properties.is_empty() {
                    self.reject(pattern, "this pattern", "name each field that you need");
                }
                for property in &it.properties {
                    let name = self.key(&property.key);
                    self.emit(property, Instruction::Duplicate);
                    self.emit(property, Instruction::Field(name));
                    self.bind(&property.value);
                }
                self.emit(pattern, Instruction::Pop);
            }
            BindingPattern::ArrayPattern(it) => {
                if it.rest.is_some() {
                    self.reject(pattern, "this pattern", "name each item that you need");
                }
                self.emit(pattern, Instruction::Unary(Unary::Array));
                let items =
                    it.elements.iter().map(ArrayPatternElement::as_binding_pattern).zip(0..);
                for (item, index) in items.filter_map(|(item, index)| Some((item?, index))) {
                    self.emit(item, Instruction::Duplicate);
                    self.push(item, Value::Number(index));
                    self.emit(item, Instruction::Binary(Binary::Index));
                    self.bind(item);
                }
                self.emit(pattern, Instruction::Pop);
            }
        }
    }

    /// Replaces the top of the stack with `default` if it is `undefined`.
    pub(super) fn or_default(&mut self, default: &Expression<'a>) {
        self.emit(default, Instruction::Duplicate);
        self.push(default, Value::Undefined);
        self.emit(default, Instruction::Binary(Binary::Equal));
        let has_value = self.emit(default, Instruction::JumpUnless(0));
        self.emit(default, Instruction::Pop);
        self.expression(default);
        self.land(has_value);
    }

    /// The name of a field in a record or a pattern.
    pub(super) fn key(&mut self, key: &PropertyKey<'a>) -> Arc<str> {
        let name = match key {
            PropertyKey::StaticIdentifier(identifier) => Some(identifier.name.as_str()),
            PropertyKey::StaticStringLiteral(literal) => literal.value.as_str(),
            _ => None,
        };
        if name.is_none() {
            self.reject(key, "a computed or numeric key", "write the field's name");
        }
        self.field_name(key, name.unwrap_or_default())
    }

    pub(super) fn field_name(&mut self, node: &impl GetSpan, name: &str) -> Arc<str> {
        if INHERITED.contains(&name) {
            self.reject(
                node,
                &format!("`{name}`, which every object inherits"),
                "choose another name",
            );
        }
        name.into()
    }
}
