//! Compiles statements. None leaves an operand on the stack.
//!
//! A `finally` block is compiled once, as a subroutine. Every way out of its `try` calls it first: the
//! end of the block, an error, `break`, `continue` and `return`.

use oxc_ast::ast::{
    BlockStatement, CatchClause, Expression, ForOfStatement, ForStatement, ForStatementInit,
    ForStatementLeft, Statement, TryStatement, VariableDeclaration, VariableDeclarationKind,
};
use oxc_span::GetSpan;

use super::{Compiler, span_of};
use crate::operators::{Binary, Unary};
use crate::program::Instruction;
use crate::{Exit, ExitKind, Span, Value};

/// A statement that `break`, `continue` or `return` has to leave. Its lists have the instructions whose
/// addresses are not known yet.
pub(super) enum Enclosing {
    Loop {
        breaks: Vec<usize>,
        continues: Vec<usize>,
    },
    /// The block before a `catch`.
    Try,
    /// The blocks before a `finally`.
    Finally {
        slot: usize,
        calls: Vec<usize>,
    },
    /// The function of a `sql.begin`, which returns into the slot `result`.
    Transaction {
        result: usize,
        returns: Vec<usize>,
    },
}

impl<'a> Compiler<'a> {
    /// Compiles statements in the innermost scope.
    pub(super) fn statements(&mut self, statements: &[Statement<'a>]) {
        for statement in statements {
            if let Statement::VariableDeclaration(declaration) = statement {
                self.hoist_variables(declaration);
            }
        }
        for statement in statements {
            match statement {
                Statement::VariableDeclaration(declaration) => self.initialize(declaration),
                _ => self.statement(statement),
            }
        }
    }

    fn block(&mut self, block: &BlockStatement<'a>) {
        self.in_scope(|this| this.statements(&block.body));
    }

    /// Compiles code that runs only if `test` is true, or else only after an error.
    fn guarded_by(&mut self, test: Option<Span>, compile: impl FnOnce(&mut Self)) {
        let outer = self.body.guard.replace(test);
        compile(self);
        self.body.guard = outer;
    }

    fn mark_exit(&mut self, statement: &Statement<'a>) {
        let kind = match statement {
            Statement::ReturnStatement(_) => ExitKind::Return,
            Statement::ThrowStatement(_) => ExitKind::Throw,
            Statement::BreakStatement(_) => ExitKind::Break,
            Statement::ContinueStatement(_) => ExitKind::Continue,
            _ => return,
        };
        if let Some(condition) = self.body.guard
            && (condition.is_some() || kind == ExitKind::Return)
            && self.body.function.is_async
        {
            // The client's function goes on after the transaction.
            let is_break = kind == ExitKind::Return && self.n_outside() > 0;
            let kind = if is_break { ExitKind::Break } else { kind };
            self.emit(statement, Instruction::Exit(Exit { kind, condition }));
        }
    }

    fn statement(&mut self, statement: &Statement<'a>) {
        self.mark_exit(statement);
        match statement {
            Statement::EmptyStatement(_)
            | Statement::TSTypeAliasDeclaration(_)
            | Statement::TSInterfaceDeclaration(_) => {}
            Statement::BlockStatement(block) => self.block(block),
            Statement::ExpressionStatement(it) => self.effect(&it.expression),
            Statement::IfStatement(it) => {
                self.expression(&it.test);
                let mut skip = self.emit(&it.test, Instruction::JumpUnless(0));
                self.guarded_by(Some(span_of(&it.test)), |this| this.statement(&it.consequent));
                if let Some(alternate) = &it.alternate {
                    let end = self.emit(alternate, Instruction::Jump(0));
                    self.land(std::mem::replace(&mut skip, end));
                    self.statement(alternate);
                }
                self.land(skip);
            }
            Statement::WhileStatement(it) => {
                let start = self.here();
                let exit = self.test(&it.test);
                self.repeat(statement, (start, Some(exit)), &it.body, |_| None);
            }
            Statement::DoWhileStatement(it) => {
                self.repeat(statement, (self.here(), None), &it.body, |this| {
                    Some(this.test(&it.test))
                });
            }
            Statement::ForStatement(it) => self.in_scope(|this| this.for_loop(it)),
            Statement::ForOfStatement(it) => self.in_scope(|this| this.for_of(it)),
            Statement::BreakStatement(it) if it.label.is_none() => self.leave_loop(statement, true),
            Statement::ContinueStatement(it) if it.label.is_none() => {
                self.leave_loop(statement, false)
            }
            Statement::ReturnStatement(it) => self.return_value(statement, it.argument.as_ref()),
            Statement::ThrowStatement(it) => {
                self.expression(&it.argument);
                self.emit(statement, Instruction::Throw);
            }
            Statement::TryStatement(it) => self.try_finally(it),
            other => self.reject_statement(other),
        }
    }

    pub(super) fn reject_statement(&mut self, statement: &Statement<'a>) {
        let (construct, alternative) = match statement {
            Statement::SwitchStatement(_) => ("`switch`", "use `if` and `else if`"),
            Statement::ForInStatement(_) => ("`for…in`", "use `for…of` over an array"),
            Statement::LabeledStatement(_)
            | Statement::BreakStatement(_)
            | Statement::ContinueStatement(_) => {
                ("a label", "move the loops into a function, and return")
            }
            Statement::FunctionDeclaration(_) => ("a nested function", "move it to the top level"),
            Statement::ClassDeclaration(_) => ("a class", "use functions and records"),
            Statement::TSEnumDeclaration(_) => ("`enum`", "use strings"),
            Statement::VariableDeclaration(_) => ("a declaration here", "put it in a block"),
            _ => ("this statement", "remove it"),
        };
        self.reject(statement, construct, alternative);
    }

    fn hoist_variables(&mut self, declaration: &VariableDeclaration<'a>) {
        use VariableDeclarationKind::{Const, Let};
        if declaration.declare || !matches!(declaration.kind, Const | Let) {
            self.reject(declaration, "this kind of declaration", "use `const` or `let`");
        }
        for declarator in &declaration.declarations {
            self.hoist(&declarator.id, declaration.kind == Const);
        }
    }

    fn initialize(&mut self, declaration: &VariableDeclaration<'a>) {
        for declarator in &declaration.declarations {
            match &declarator.init {
                Some(value) => self.expression(value),
                None => self.push(declarator, Value::Undefined),
            }
            self.bind(&declarator.id);
        }
    }

    fn effect(&mut self, expression: &Expression<'a>) {
        self.expression(expression);
        self.emit(expression, Instruction::Pop);
    }

    /// Returns the jump that is taken if a loop's condition is false.
    fn test(&mut self, condition: &Expression<'a>) -> usize {
        self.expression(condition);
        self.emit(condition, Instruction::JumpUnless(0))
    }

    /// Compiles a loop's body, then what `continue` leads to, and the jump back to `start`. Both `exit`
    /// and that part's result are jumps out of the loop.
    fn repeat(
        &mut self,
        node: &impl GetSpan,
        (start, exit): (usize, Option<usize>),
        body: &Statement<'a>,
        next: impl FnOnce(&mut Self) -> Option<usize>,
    ) {
        self.body.enclosing.push(Enclosing::Loop { breaks: Vec::new(), continues: Vec::new() });
        self.statement(body);
        let Some(Enclosing::Loop { breaks, continues }) = self.body.enclosing.pop() else { return };
        continues.into_iter().for_each(|jump| self.land(jump));
        let last_exit = next(self);
        self.emit(node, Instruction::Jump(start));
        breaks.into_iter().chain(exit).chain(last_exit).for_each(|jump| self.land(jump));
    }

    fn for_loop(&mut self, it: &ForStatement<'a>) {
        match &it.init {
            Some(ForStatementInit::VariableDeclaration(declaration)) => {
                self.hoist_variables(declaration);
                self.initialize(declaration);
            }
            Some(init) => self.effect(init.to_expression()),
            None => {}
        }
        let start = self.here();
        let exit = it.test.as_ref().map(|test| self.test(test));
        self.repeat(it, (start, exit), &it.body, |this| {
            it.update.iter().for_each(|update| this.effect(update));
            None
        });
    }

    fn for_of(&mut self, it: &ForOfStatement<'a>) {
        let declaration = match &it.left {
            ForStatementLeft::VariableDeclaration(declaration) if !it.r#await => declaration,
            _ => return self.reject(it, "this loop", "write `for (const item of items)`"),
        };
        let ([declarator], None) =
            (&declaration.declarations[..], &declaration.declarations[0].init)
        else {
            return self.reject(it, "this loop", "write `for (const item of items)`");
        };
        self.hoist_variables(declaration);
        let (items, index) = (self.new_slot(), self.new_slot());
        self.expression(&it.right);
        let emit_all = |this: &mut Self, code: &[Instruction]| {
            code.iter().for_each(|instruction| _ = this.emit(&it.right, instruction.clone()));
        };
        use Instruction::{Field, Load, Push, Store};
        let (check, binary) = (Instruction::Unary(Unary::Array), Instruction::Binary);
        emit_all(self, &[check, Store(items), Push(Value::Number(0)), Store(index)]);
        let start = self.here();
        emit_all(self, &[Load(index), Load(items), Field("length".into()), binary(Binary::Less)]);
        let exit = self.emit(it, Instruction::JumpUnless(0));
        emit_all(self, &[Load(items), Load(index), binary(Binary::Index)]);
        self.bind(&declarator.id);
        self.repeat(it, (start, Some(exit)), &it.body, |this| {
            emit_all(
                this,
                &[Load(index), Push(Value::Number(1)), binary(Binary::Add), Store(index)],
            );
            None
        });
    }

    fn leave_loop(&mut self, node: &impl GetSpan, is_break: bool) {
        let is_loop = |it: &Enclosing| matches!(it, Enclosing::Loop { .. });
        let Some(position) =
            self.body.enclosing.iter().rposition(is_loop).filter(|it| *it >= self.n_outside())
        else {
            return self.error(node, "this is not in a loop: to end the function, use `return`");
        };
        self.leave(node, position + 1);
        let jump = self.emit(node, Instruction::Jump(0));
        if let Enclosing::Loop { breaks, continues } = &mut self.body.enclosing[position] {
            if is_break { breaks } else { continues }.push(jump);
        }
    }

    pub(super) fn return_value(&mut self, node: &impl GetSpan, value: Option<&Expression<'a>>) {
        let own = &self.body.enclosing[self.n_outside()..];
        let is_in_try = own.iter().any(|it| !matches!(it, Enclosing::Loop { .. }));
        match value {
            // Outside a `try`, returning a promise is the same as awaiting it.
            Some(value) if !is_in_try => self.awaited(value),
            Some(value) => self.expression(value),
            None => self.push(node, Value::Undefined),
        }
        if self.n_outside() > 0 {
            return self.end_transaction(node);
        } else if is_in_try {
            let result = self.new_slot();
            self.emit(node, Instruction::Store(result));
            self.leave(node, 0);
            self.emit(node, Instruction::Load(result));
        }
        self.emit(node, Instruction::Return);
    }

    /// How many of the enclosing statements are outside the innermost transaction's function.
    fn n_outside(&self) -> usize {
        let is_transaction = |it: &Enclosing| matches!(it, Enclosing::Transaction { .. });
        self.body.enclosing.iter().rposition(is_transaction).map_or(0, |position| position + 1)
    }

    /// Returns the top of the stack from the innermost transaction's function.
    pub(super) fn end_transaction(&mut self, node: &impl GetSpan) {
        let position = self.n_outside() - 1;
        let Enclosing::Transaction { result, .. } = self.body.enclosing[position] else { return };
        self.emit(node, Instruction::Store(result));
        self.leave(node, position);
        let jump = self.emit(node, Instruction::Jump(0));
        if let Enclosing::Transaction { returns, .. } = &mut self.body.enclosing[position] {
            returns.push(jump);
        }
    }

    /// Leaves the enclosing statements from `first` on, innermost first.
    fn leave(&mut self, node: &impl GetSpan, first: usize) {
        for position in (first..self.body.enclosing.len()).rev() {
            if !matches!(self.body.enclosing[position], Enclosing::Loop { .. }) {
                self.emit(node, Instruction::EndTry);
            }
            let call = self.here();
            if let Enclosing::Finally { slot, calls } = &mut self.body.enclosing[position] {
                calls.push(call);
                let slot = *slot;
                self.emit(node, Instruction::Finally { address: 0, slot });
            }
        }
    }

    /// Compiles code whose errors jump to the next instruction. Returns the jump that it takes
    /// otherwise, and what it was enclosed in.
    fn guarded(
        &mut self,
        node: &impl GetSpan,
        enclosing: Enclosing,
        compile: impl FnOnce(&mut Self),
    ) -> (usize, Option<Enclosing>) {
        let handler = self.emit(node, Instruction::Try(0));
        self.body.enclosing.push(enclosing);
        compile(self);
        self.leave(node, self.body.enclosing.len() - 1);
        let end = self.emit(node, Instruction::Jump(0));
        self.land(handler);
        (end, self.body.enclosing.pop())
    }

    fn try_finally(&mut self, it: &TryStatement<'a>) {
        let try_catch = |this: &mut Self| this.try_catch(&it.block, it.handler.as_deref());
        let Some(finalizer) = it.finalizer.as_deref() else { return try_catch(self) };
        let (slot, error) = (self.new_slot(), self.new_slot());
        let enclosing = Enclosing::Finally { slot, calls: Vec::new() };
        let (end, Some(Enclosing::Finally { calls, .. })) = self.guarded(it, enclosing, try_catch)
        else {
            return;
        };
        self.emit(finalizer, Instruction::Store(error));
        let on_error = self.emit(finalizer, Instruction::Finally { address: 0, slot });
        self.emit(finalizer, Instruction::Load(error));
        self.emit(finalizer, Instruction::Throw);
        calls.into_iter().chain([on_error]).for_each(|call| self.land(call));
        self.block(finalizer);
        self.emit(finalizer, Instruction::EndFinally(slot));
        self.land(end);
    }

    fn try_catch(&mut self, block: &BlockStatement<'a>, handler: Option<&CatchClause<'a>>) {
        let Some(handler) = handler else { return self.block(block) };
        let (end, _) = self.guarded(block, Enclosing::Try, |this| this.block(block));
        self.in_scope(|this| {
            match &handler.param {
                Some(parameter) => {
                    this.hoist(&parameter.pattern, false);
                    this.bind(&parameter.pattern);
                }
                None => _ = this.emit(handler, Instruction::Pop),
            }
            this.guarded_by(None, |this| this.statements(&handler.body.body));
        });
        self.land(end);
    }
}
