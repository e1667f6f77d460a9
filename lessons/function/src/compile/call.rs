//! Compiles calls: of the file's functions, of an object's requests, and of the few built-in functions.

use oxc_ast::ast::{Argument, BinaryOperator, CallExpression, Expression, NewExpression};
use oxc_span::GetSpan;
use strum::VariantArray as _;

use super::Compiler;
use super::expression::without_types;
use super::scope::Binding;
use crate::Value;
use crate::calls::{Helper, Kind, check_arity};
use crate::operators::{Binary, Unary};
use crate::program::Instruction;

/// JavaScript's functions that a model can call, each with its parameters.
const BUILT_IN: [(&str, &[&str], Instruction); 9] = [
    ("Date.now", &[], Instruction::Now),
    ("crypto.randomUUID", &[], Instruction::RandomId),
    ("Number", &["value"], Instruction::Unary(Unary::Number)),
    ("Error", &["message?"], Instruction::Unary(Unary::Error)),
    ("Math.abs", &["a"], Instruction::Unary(Unary::Abs)),
    ("Math.min", &["a", "b"], Instruction::Binary(Binary::Min)),
    ("Math.max", &["a", "b"], Instruction::Binary(Binary::Max)),
    ("Math.floor", &["a / b"], Instruction::Binary(Binary::FloorDivide)),
    ("Math.trunc", &["a / b"], Instruction::Binary(Binary::TruncDivide)),
];

impl<'a> Compiler<'a> {
    /// Compiles an expression whose promise, if it is a call that makes one, is awaited.
    pub(super) fn awaited(&mut self, expression: &Expression<'a>) {
        match without_types(expression) {
            Expression::CallExpression(call) => self.call(call, true),
            Expression::TaggedTemplateExpression(it) => self.tagged_template(it, true),
            _ => self.expression(expression),
        }
    }

    pub(super) fn call(&mut self, call: &CallExpression<'a>, is_awaited: bool) {
        let makes_promise = match without_types(&call.callee) {
            callee if let Some(name) = self.built_in_name(callee) => {
                return self.built_in(call, &name, &call.arguments);
            }
            Expression::Identifier(callee) => match self.resolve(callee) {
                Some(binding) => self.call_by_name(call, callee.name.as_str(), binding),
                None => return,
            },
            Expression::StaticMemberExpression(callee) => {
                let (object, name) = (&callee.object, callee.property.name.as_str());
                !self.cached_value(call, object, name) && self.request(call, object, name)
            }
            _ => return self.reject(call, "this call", "call a function by its name"),
        };
        if makes_promise {
            self.check_promise(call, is_awaited);
        }
    }

    pub(super) fn check_promise(&mut self, call: &impl GetSpan, is_awaited: bool) {
        if !self.body.function.is_async {
            self.error(
                call,
                "only a client's `async` function can make a request: move this into one",
            );
        } else if !is_awaited {
            self.error(call, "a client makes one request at a time: put `await` before this call");
        }
    }

    pub(super) fn construct(&mut self, new: &NewExpression<'a>) {
        match self.global_name(&new.callee) {
            Some("Error") => self.built_in(new, "Error", &new.arguments),
            Some("Date") => self.reject(new, "`new Date`", "use `Date.now()`"),
            Some("Promise") => self.reject(new, "`new Promise`", "to wait, use `await sleep(ms)`"),
            _ => self.reject(new, "`new`, except for `Error`", "use a record or an array"),
        }
    }

    /// The name of a global of JavaScript, unless the file has declared that name itself.
    pub(super) fn global_name(&self, expression: &Expression<'a>) -> Option<&'a str> {
        let Expression::Identifier(identifier) = without_types(expression) else { return None };
        Some(identifier.name.as_str()).filter(|name| self.find(name).is_none())
    }

    /// The kind of the object, if the expression is the name of one.
    pub(super) fn kind_of(&self, expression: &Expression<'a>) -> Option<Kind> {
        let Expression::Identifier(identifier) = without_types(expression) else { return None };
        if let Binding::Constant(_, kind) = self.find(identifier.name.as_str())? {
            kind
        } else {
            None
        }
    }

    /// Fails at run time unless the top level has got past this constant.
    pub(super) fn require_constant(&mut self, node: &impl GetSpan, constant: Option<usize>) {
        if let Some(position) = constant {
            self.emit(node, Instruction::Constant(position));
            self.emit(node, Instruction::Pop);
        }
    }

    /// `Math.floor`, if the callee looks like one of JavaScript's own functions.
    fn built_in_name(&self, callee: &Expression<'a>) -> Option<String> {
        const FUNCTIONS: [&str; 6] =
            ["Number", "Error", "String", "parseInt", "setTimeout", "fetch"];
        const NAMESPACES: [&str; 8] =
            ["Math", "Date", "crypto", "Promise", "console", "Object", "JSON", "Number"];
        match callee {
            Expression::StaticMemberExpression(it) => {
                let namespace =
                    self.global_name(&it.object).filter(|it| NAMESPACES.contains(it))?;
                Some(format!("{namespace}.{}", it.property.name))
            }
            _ => self.global_name(callee).filter(|it| FUNCTIONS.contains(it)).map(str::to_owned),
        }
    }

    fn built_in(&mut self, node: &impl GetSpan, name: &str, arguments: &[Argument<'a>]) {
        let Some((_, parameters, instruction)) = BUILT_IN.into_iter().find(|it| it.0 == name)
        else {
            let names = BUILT_IN.map(|(name, ..)| format!("`{name}`")).join(", ");
            let alternative = match name.split('.').next() {
                Some("Promise") => "await each request in turn",
                Some("console") => "remove it, or state what must be true with `assert`",
                Some("setTimeout") => "use `await sleep(ms)`",
                Some("fetch") => "declare a `provider()`, and call that",
                Some("String") => "use a template literal",
                _ => &format!("the built-in functions are {names}"),
            };
            return self.reject(node, &format!("`{name}`"), alternative);
        };
        if let Err(problem) = check_arity(name, parameters, arguments.len()) {
            return self.error(node, problem);
        }
        if parameters == ["a / b"] {
            match arguments[0].as_expression().map(without_types) {
                Some(Expression::BinaryExpression(it))
                    if it.operator == BinaryOperator::Division =>
                {
                    self.expression(&it.left);
                    self.expression(&it.right);
                }
                _ => self
                    .error(node, format!("every number is already whole: write `{name}(a / b)`")),
            }
        } else {
            self.arguments(arguments);
            (arguments.len()..parameters.len()).for_each(|_| self.push(node, Value::Undefined));
        }
        self.emit(node, instruction);
    }

    /// Returns whether the call makes a promise.
    fn call_by_name(&mut self, call: &CallExpression<'a>, name: &str, binding: Binding) -> bool {
        let n_arguments = call.arguments.len();
        let (instruction, makes_promise, arity) = match binding {
            Binding::Function { id, n_parameters, constant } => {
                self.require_constant(call, constant);
                let problem = format!("this has too many arguments: `{name}` takes {n_parameters}");
                let arity = if n_arguments > n_parameters { Err(problem) } else { Ok(()) };
                (Instruction::Call(id, n_arguments), self.functions[id].is_async, arity)
            }
            Binding::Helper(Helper::Sleep) => {
                (Instruction::Sleep, true, Helper::Sleep.signature().check_arity(n_arguments))
            }
            Binding::Helper(Helper::Assert) => {
                self.assertion(call);
                return false;
            }
            Binding::Helper(_) => {
                self.error(call, format!("call `{name}` as a statement at the top level"));
                return false;
            }
            Binding::Constructor(_) => {
                self.error(call, format!("declare it at the top level: `const name = {name}(…)`"));
                return false;
            }
            Binding::Constant(_, Some(Kind::Database)) => {
                self.reject(
                    call,
                    &format!("`{name}(…)`"),
                    "write the SQL as a template, with `${…}` for each value",
                );
                return false;
            }
            _ => {
                self.error(call, format!("`{name}` is not one of this file's functions"));
                return false;
            }
        };
        arity.unwrap_or_else(|problem| self.error(call, problem));
        self.arguments(&call.arguments);
        self.emit(call, instruction);
        makes_promise
    }

    /// An assertion is a rule, so a verdict has to name it before it has run.
    fn assertion(&mut self, call: &CallExpression<'a>) {
        let [condition, Argument::StringLiteral(title)] = &call.arguments[..] else {
            return self
                .error(call, "write `assert(condition, \"Its title\")`, with a plain string");
        };
        self.argument(condition);
        self.emit(call, Instruction::Assert(title.value.as_str().unwrap_or_default().into()));
    }

    /// Returns whether the call can be a request. An object that is passed as an argument is checked
    /// only once it is known.
    fn request(&mut self, call: &CallExpression<'a>, object: &Expression<'a>, name: &str) -> bool {
        let n_arguments = call.arguments.len();
        let checked = match self.kind_of(object) {
            None | Some(Kind::Database) if name == "begin" => {
                self.transaction(call, object);
                return true;
            }
            None | Some(Kind::Database) if name == "savepoint" => {
                self.error(call, sql::parse::NO_SAVEPOINT);
                return true;
            }
            Some(kind) => kind.call(name).and_then(|call| call.check_arity(n_arguments)),
            None if Kind::VARIANTS.iter().any(|kind| kind.call(name).is_ok()) => Ok(()),
            None => Err(format!(
                "a model can't use the method `{name}`, because only its objects have methods: use \
                 `for…of`, a spread or a template literal"
            )),
        };
        self.expression(object);
        self.emit(call, Instruction::Receiver(name.into()));
        self.arguments(&call.arguments);
        self.emit(call, Instruction::Request(name.into(), n_arguments));
        checked.map_err(|problem| self.error(call, problem)).is_ok()
    }

    fn arguments(&mut self, arguments: &[Argument<'a>]) {
        arguments.iter().for_each(|argument| self.argument(argument));
    }

    pub(super) fn argument(&mut self, argument: &Argument<'a>) {
        match argument.as_expression() {
            Some(expression) => self.expression(expression),
            None => self.reject(argument, "`...` in a call", "pass each argument"),
        }
    }
}
