//! Compiles a file's top level: its imports, constants, objects, functions, clients and rules.

use oxc_ast::ast::{
    ArrowFunctionBody, ArrowFunctionExpression, BindingPattern, CallExpression, Declaration,
    Expression, FormalParameters, Function, FunctionBody, ImportDeclaration,
    ImportDeclarationSpecifier, Program, Statement, VariableDeclaration, VariableDeclarationKind,
};
use oxc_span::GetSpan;
use strum::VariantArray as _;

use super::declare::{Action, Declared};
use super::expression::without_types;
use super::scope::Binding;
use super::{Compiler, span_of, suggestion};
use crate::calls::{Helper, Kind, UNITS, check_arity};
use crate::program::Instruction;
use crate::{Error, FunctionId, Span, Value};

/// What "fencepost" exports under this name.
pub(super) fn importable(name: &str) -> Option<Binding> {
    let unit = UNITS.iter().find(|(own, _)| *own == name).map(|(_, ms)| Binding::Unit(*ms));
    unit.or(name.parse().map(Binding::Constructor).ok()).or(name.parse().map(Binding::Helper).ok())
}

pub(super) fn importable_names() -> impl Iterator<Item = &'static str> {
    let kinds = Kind::VARIANTS.iter().map(<&str>::from);
    kinds.chain(Helper::VARIANTS.iter().map(<&str>::from)).chain(UNITS.map(|(name, _)| name))
}

/// A part of the top level whose name, if it has one, is known, and whose code is yet to be compiled.
enum Item<'p, 'a> {
    Function(FunctionId, &'p Function<'a>),
    Arrow(FunctionId, &'p ArrowFunctionExpression<'a>),
    Constant(&'p Expression<'a>),
    Object(&'a str, Kind, &'p CallExpression<'a>),
    Helper(Helper, &'p CallExpression<'a>),
}

impl Item<'_, '_> {
    fn is_constant(&self) -> bool {
        matches!(self, Self::Arrow(..) | Self::Constant(_) | Self::Object(..))
    }
}

impl<'a> Compiler<'a> {
    /// Returns what the top level does, in order. Every name is known before any code is compiled.
    pub(super) fn top_level(&mut self, program: &Program<'a>) -> Vec<Declared> {
        let mut items = Vec::new();
        for statement in &program.body {
            if let Statement::ImportDeclaration(import) = statement {
                self.import(import);
            }
        }
        program.body.iter().for_each(|statement| self.add_items(statement, &mut items));
        let declared = items.into_iter().filter_map(|item| self.item(item)).collect();
        self.reject_recursion();
        self.reject_clock();
        declared
    }

    fn import(&mut self, import: &ImportDeclaration<'a>) {
        if import.import_kind.is_type() {
            return;
        }
        if import.source.value.as_str() != Some("fencepost") || import.with_clause.is_some() {
            return self.error(import, "a model is one file: import only from \"fencepost\"");
        }
        for specifier in import.specifiers.iter().flatten() {
            let ImportDeclarationSpecifier::ImportSpecifier(it) = specifier else {
                self.error(specifier, "import each name: `import { row } from \"fencepost\"`");
                continue;
            };
            let name = it.imported.to_string();
            match importable(&name) {
                _ if it.import_kind.is_type() => {}
                Some(binding) => self.add_name(&it.local, binding),
                None => {
                    let advice = suggestion(&name, importable_names())
                        .unwrap_or_else(|| format!("for a type, write `type {name}`"));
                    self.error(specifier, format!("\"fencepost\" has no value `{name}`: {advice}"));
                }
            }
        }
    }

    fn add_items<'p>(&mut self, statement: &'p Statement<'a>, items: &mut Vec<Item<'p, 'a>>) {
        let declaration = match statement {
            Statement::ImportDeclaration(_) | Statement::EmptyStatement(_) => return,
            Statement::ExportDeclaration(export) => Some(&export.declaration),
            Statement::ExpressionStatement(it)
                if let Some((Binding::Helper(helper), call)) = self.callee(&it.expression)
                    && matches!(helper, Helper::Clients | Helper::Rule | Helper::Faults) =>
            {
                return items.push(Item::Helper(helper, call));
            }
            // A missing import is the likely cause, and compiling the call says so.
            Statement::ExpressionStatement(it)
                if let Expression::CallExpression(call) = &it.expression
                    && let Expression::Identifier(name) = &call.callee
                    && self.resolve(name).is_none() =>
            {
                return;
            }
            other => other.as_declaration(),
        };
        match declaration {
            Some(Declaration::TSTypeAliasDeclaration(_) | Declaration::TSInterfaceDeclaration(_)) => {}
            Some(Declaration::VariableDeclaration(it)) => self.add_constants(it, items),
            Some(Declaration::FunctionDeclaration(it)) => {
                let (id, n_parameters) = (self.reserve_function(it.r#async), it.params.items.len());
                let binding = Binding::Function { id, n_parameters, constant: None };
                it.id.iter().for_each(|name| self.add_name(name, binding));
                items.push(Item::Function(id, it));
            }
            Some(_) => self.reject_statement(statement),
            None => self.error(
                statement,
                "the top level only declares constants, functions, clients and rules: move this into a \
                 client's function",
            ),
        }
    }

    /// What the expression calls, if it is a call by name.
    fn callee<'p>(
        &self,
        expression: &'p Expression<'a>,
    ) -> Option<(Binding, &'p CallExpression<'a>)> {
        let Expression::CallExpression(call) = without_types(expression) else { return None };
        let Expression::Identifier(name) = &call.callee else { return None };
        Some((self.find(name.name.as_str())?, call))
    }

    fn add_constants<'p>(
        &mut self,
        it: &'p VariableDeclaration<'a>,
        items: &mut Vec<Item<'p, 'a>>,
    ) {
        if it.kind != VariableDeclarationKind::Const {
            self.error(it, "clients share no memory: keep this value in a `row`, or use `const` if it never changes");
        }
        for declarator in &it.declarations {
            let (BindingPattern::BindingIdentifier(name), Some(value)) =
                (&declarator.id, &declarator.init)
            else {
                self.error(declarator, "give each constant its own name and value: `const a = 1`");
                continue;
            };
            let position = items.iter().filter(|item| item.is_constant()).count();
            let (item, binding) = match (without_types(value), self.callee(value)) {
                (Expression::ArrowFunctionExpression(arrow), _) => {
                    let (id, n_parameters) =
                        (self.reserve_function(arrow.r#async), arrow.params.items.len());
                    (
                        Item::Arrow(id, arrow),
                        Binding::Function { id, n_parameters, constant: Some(position) },
                    )
                }
                (_, Some((Binding::Constructor(kind), call))) => (
                    Item::Object(name.name.as_str(), kind, call),
                    Binding::Constant(position, Some(kind)),
                ),
                _ => (Item::Constant(value), Binding::Constant(position, None)),
            };
            match (&item, without_types(value)) {
                (Item::Object(_, Kind::Database, call), _) => self.declare_database(call),
                (_, Expression::StringLiteral(it)) => {
                    self.strings.extend(it.value.as_str().map(|it| (position, it)))
                }
                _ => {}
            }
            self.add_name(name, binding);
            items.push(item);
        }
    }

    fn item(&mut self, item: Item<'_, 'a>) -> Option<Declared> {
        let (action, call, name, parameters) = match item {
            Item::Function(id, function) => {
                match function.body.as_deref().filter(|_| !function.generator) {
                    Some(body) => {
                        self.function((id, span_of(function)), &function.params, |this| {
                            this.function_body(body)
                        })
                    }
                    None => self.reject(
                        function,
                        "a generator or an overload",
                        "write a plain function",
                    ),
                }
                return None;
            }
            Item::Arrow(id, arrow) => {
                self.arrow_function(id, arrow);
                let arguments =
                    vec![self.value(arrow, None, |this| this.push(arrow, Value::Undefined))];
                return Some(Declared {
                    action: Action::Constant,
                    arguments,
                    span: span_of(arrow),
                });
            }
            Item::Constant(value) => {
                let arguments = vec![self.value(value, None, |this| this.expression(value))];
                return Some(Declared {
                    action: Action::Constant,
                    arguments,
                    span: span_of(value),
                });
            }
            // Its argument is already parsed.
            Item::Object(name, kind @ Kind::Database, call) => {
                let action = Action::Object(name.to_owned(), kind);
                return Some(Declared { action, arguments: Vec::new(), span: span_of(call) });
            }
            Item::Object(name, kind, call) => {
                (Action::Object(name.to_owned(), kind), call, kind.into(), kind.parameters())
            }
            Item::Helper(helper, call) => {
                let action = match helper {
                    Helper::Clients => Action::Clients,
                    Helper::Faults => Action::Faults,
                    _ => Action::Rule,
                };
                (action, call, helper.into(), helper.signature().parameters)
            }
        };
        check_arity(name, parameters, call.arguments.len())
            .unwrap_or_else(|it| self.error(call, it));
        let takes_functions = match action {
            Action::Clients => Some(true),
            Action::Rule => Some(false),
            Action::Constant | Action::Object(..) | Action::Faults => None,
        };
        let arguments = call.arguments.iter();
        let arguments =
            arguments.map(|it| self.value(it, takes_functions, |this| this.argument(it)));
        Some(Declared { action, arguments: arguments.collect(), span: span_of(call) })
    }

    /// A function that computes one value of the top level.
    fn value(
        &mut self,
        node: &impl GetSpan,
        takes_functions: Option<bool>,
        compile: impl FnOnce(&mut Self),
    ) -> FunctionId {
        let id = self.reserve_function(false);
        self.in_function(id, Span::default(), |this| {
            this.body.takes_functions = takes_functions;
            compile(this);
            this.emit(node, Instruction::Return);
        });
        id
    }

    pub(super) fn arrow_function(&mut self, id: FunctionId, arrow: &ArrowFunctionExpression<'a>) {
        self.function((id, span_of(arrow)), &arrow.params, |this| match &arrow.body {
            ArrowFunctionBody::FunctionBody(body) => this.function_body(body),
            value => this.return_value(value, value.as_expression()),
        });
    }

    fn function(
        &mut self,
        (id, span): (FunctionId, Span),
        parameters: &FormalParameters<'a>,
        body: impl FnOnce(&mut Self),
    ) {
        self.in_function(id, span, |this| {
            if let Some(rest) = parameters.rest.as_deref() {
                this.reject(rest, "a rest parameter", "pass an array");
            }
            this.body.function.n_slots = parameters.items.len();
            parameters.items.iter().for_each(|parameter| this.hoist(&parameter.pattern, false));
            for (slot, parameter) in parameters.items.iter().enumerate() {
                let name = parameter.pattern.get_identifier_name();
                this.body
                    .function
                    .parameters
                    .push(name.map(|it| it.to_string()).unwrap_or_default());
                this.emit(parameter, Instruction::Load(slot));
                parameter.initializer.iter().for_each(|default| this.or_default(default));
                this.bind(&parameter.pattern);
            }
            body(this);
        });
    }

    pub(super) fn function_body(&mut self, body: &FunctionBody<'a>) {
        self.statements(&body.statements);
        self.return_value(body, None);
    }

    /// Without recursion, a process has a bounded size.
    fn reject_recursion(&mut self) {
        let calls = |caller: FunctionId| {
            self.functions[caller].code.iter().filter_map(|(instruction, span)| match instruction {
                Instruction::Call(callee, _) => Some((*callee, *span)),
                _ => None,
            })
        };
        // A function ends if all that it calls do.
        let mut ends = vec![false; self.functions.len()];
        while let Some(next) =
            (0..ends.len()).find(|it| !ends[*it] && calls(*it).all(|(callee, _)| ends[callee]))
        {
            ends[next] = true;
        }
        // Any other leads into a cycle, which a walk of this length has entered.
        let endless_call = |caller| calls(caller).find(|(callee, _)| !ends[*callee]);
        let first = ends.iter().position(|ends| !ends).and_then(endless_call);
        let walk = std::iter::successors(first, |(callee, _)| endless_call(*callee));
        if let Some((_, span)) = walk.take(ends.len() + 1).last() {
            let message = "a model can't use recursion: use a loop".to_owned();
            self.errors.push(Error { span, message });
        }
    }
}
