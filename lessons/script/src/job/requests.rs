//! Turns a function's call into the request that it stands for. [`function::calls`] has the table.

use function::calls::{Kind, OPERATORS};
use function::{Object, Value};
use protocol::fence::{Change, Columns, Filter, Modify, Read, Select, Write};
use protocol::ids::{Count, FencingToken, Label, Name, NodeId};
use protocol::invariant::Comparison;
use protocol::lease::{Acquire, Release, Renew};
use protocol::object::Request;
use protocol::provider::{
    CHARGE, ConfirmDraft, CountEffects, CreateDraft, ProviderCall, RetrieveDraft, Settlement,
};
use protocol::server::{Lock, Unlock};
use protocol::shard::{Apply, Op};
use protocol::transaction::account::{EndHold, OpenAccount, PrepareHold};

use super::arguments::{Argument, Options, of_record};
use super::{Code, Interpreter, JobRun, cache, database};
use crate::client::nonce_of;
use crate::runner::request::NO_LEASE;
use crate::{ClientCommand, GrantRef};

/// One call that is being read.
struct Call<'a> {
    interpreter: Interpreter<'a>,
    object: &'a Object,
    name: &'a str,
    /// The arguments, up to the options.
    arguments: [Argument<'a>; 2],
    options: Options<'a>,
}

pub(super) fn command(
    interpreter: Interpreter<'_>,
    request: &function::Request,
    run: &JobRun,
) -> Result<ClientCommand, String> {
    let (code, parameters) = (interpreter.code, request.call.parameters);
    let argument = |position: usize| Argument {
        name: parameters.get(position).and_then(|it| it.split(['?', ':']).next()).unwrap_or(""),
        value: request.arguments.get(position).unwrap_or(&Value::Undefined),
    };
    let options = parameters.iter().position(|it| it.starts_with("options"));
    let mut call = Call {
        interpreter,
        object: &code.model.objects[request.object],
        name: request.call.name,
        arguments: [0, 1].map(argument),
        options: argument(options.unwrap_or(request.arguments.len())).options()?,
    };
    let node = code.nodes[request.object].clone();
    let command = match call.object.kind {
        _ if call.name == "claim" => call.claim(node)?,
        Kind::Lease => send(node, call.lease()?)?,
        Kind::LockServer => send(node, call.lock_server()?)?,
        Kind::Row => send(node, call.row()?)?,
        Kind::Resource => send(node, call.resource()?)?,
        Kind::Counter => send(node, call.counter()?)?,
        Kind::Provider => send(node, call.provider(run.settlement)?)?,
        Kind::Account => send(node, call.account()?)?,
        Kind::Database => send(node, database::request(interpreter, request, run.plan)?)?,
        Kind::Cache => send(node, cache::request(request)?)?,
    };
    call.options.finish().map(|()| command)
}

fn send(object: NodeId, request: Request) -> Result<ClientCommand, String> {
    request.problem().map_or(Ok(ClientCommand::Send { object, request, is_verbatim: true }), Err)
}

impl Code {
    /// The requests that store the objects' first values.
    ///
    /// # Errors
    /// Fails if an object can't store one of its values.
    pub fn opening_requests(&self) -> Result<Vec<ClientCommand>, String> {
        let mut commands = Vec::new();
        for (object, node) in self.model.objects.iter().zip(&self.nodes) {
            for request in opening_requests(self, object)? {
                commands.push(send(node.clone(), request).map_err(|it| self.at(object.span, it))?);
            }
        }
        Ok(commands)
    }
}

fn opening_requests(code: &Code, object: &Object) -> Result<Vec<Request>, String> {
    let values = of_record(&object.initial);
    let store = |number: Argument<'_>| {
        let (key, value) = (key(object, number.name)?, number.signed()?);
        Ok(match object.kind {
            Kind::Counter => Request::Apply(operation(Op::Put { key, value })),
            _ => Request::Write(Write::new(no_lease()?, no_token()?, key, value)),
        })
    };
    match object.kind {
        Kind::Row if object.is_missing => Ok(Vec::new()),
        Kind::Row => {
            let change = Change::Insert(columns(object, values)?);
            let (filters, lease, token) = Default::default();
            Ok(vec![Request::Modify(Modify { change, filters, lease, token })])
        }
        Kind::Database => Ok(vec![code.create_tables()]),
        Kind::Cache => values.map(|it| cache::set(key(object, it.name)?, it, &[])).collect(),
        Kind::Account => values
            .map(|it| Ok(Request::OpenAccount(OpenAccount { balance: it.unsigned()? })))
            .collect(),
        _ => values.filter(|it| *it.value != Value::Number(0)).map(store).collect(),
    }
}

impl Call<'_> {
    fn lease(&mut self) -> Result<Request, String> {
        let [first, second] = self.arguments;
        let holder = self.interpreter.client.clone();
        let nonce = Some(nonce_of(&holder));
        Ok(match self.name {
            "acquire" => {
                // These two decide what the client does with the response.
                self.options.take("wait", Argument::flag)?;
                self.options.take("watchdog", Argument::flag)?;
                Request::Acquire(Acquire {
                    holder,
                    nonce,
                    ttl_ms: first.unsigned()?,
                    request_id: self.options.take("key", Argument::text)?,
                    wait_ms: None,
                    not_after_ms: None,
                    lock_delay_ms: self.options.take("lockDelayMs", Argument::unsigned)?,
                })
            }
            "renew" => {
                let (token, ttl_ms) = (self.token()?, second.unsigned()?);
                Request::Renew(Renew { holder, nonce, token, ttl_ms, request_id: None })
            }
            "release" => Request::Release(Release { token: self.token()? }),
            other => return Err(unhandled(other)),
        })
    }

    fn lock_server(&mut self) -> Result<Request, String> {
        let value = self.options.take("value", Argument::text)?;
        let value = value.unwrap_or_else(|| nonce_of(self.interpreter.client));
        Ok(match self.name {
            "lock" => {
                self.options.take("wait", Argument::flag)?;
                Request::Lock(Lock { value, ttl_ms: self.arguments[0].unsigned()? })
            }
            "unlock" => Request::Unlock(Unlock { value }),
            other => return Err(unhandled(other)),
        })
    }

    /// The client adds the storage loss that it knows of, so this is no verbatim request.
    fn claim(&mut self, object: NodeId) -> Result<ClientCommand, String> {
        let token = Some(self.token()?.get().cast_signed().into());
        let lease = self.lease_of_token()?;
        let under = GrantRef { lease: Some(lease.ok_or(SPECIFY_LEASE)?), token };
        let after_loss = self.options.take("afterLoss", Argument::unsigned)?.map(Count::get);
        Ok(ClientCommand::Claim { object, under, after_loss })
    }

    fn row(&mut self) -> Result<Request, String> {
        let (object, [values, _]) = (self.object, self.arguments);
        let (lease, token) = self.grant()?.unzip();
        let change = match self.name {
            "read" | "find" => return Ok(Request::Select(Select { lease, token })),
            "write" => Change::Set(columns(object, values.fields()?)?),
            "insert" => {
                Change::Insert(columns(object, of_record(&object.initial).chain(values.fields()?))?)
            }
            "add" => {
                let amount = |it: Argument<'_>| Ok((key(object, it.name)?, it.integer()?));
                Change::Add(
                    values.fields()?.into_iter().map(amount).collect::<Result<_, String>>()?,
                )
            }
            "delete" => Change::Delete,
            other => return Err(unhandled(other)),
        };
        let filters = match change {
            Change::Insert(_) => None,
            _ => self.options.take("where", |it| filters(object, it))?,
        };
        Ok(Request::Modify(Modify { change, filters: filters.unwrap_or_default(), lease, token }))
    }

    fn resource(&mut self) -> Result<Request, String> {
        let key = key(self.object, self.arguments[0].text::<Label>()?.as_str())?;
        match self.name {
            "read" => {
                let (lease, token) = self.grant()?.unzip();
                Ok(Request::Read(Read { lease, token, key }))
            }
            "write" => self.write(key),
            other => Err(unhandled(other)),
        }
    }

    fn write(&mut self, key: Label) -> Result<Request, String> {
        // A write must have a token, so one without carries 0, which no lease grants.
        let token = self.options.take("token", Argument::unsigned)?.unwrap_or(no_token()?);
        let is_exempt = token.get() == 0 && self.interpreter.code.has_optional_fence(self.object);
        let lease = match self.lease_of_token()? {
            // Each lease has its own fence, and no grant raises that of this one.
            _ if is_exempt => no_lease()?,
            Some(lease) => lease,
            None if token.get() == 0 => no_lease()?,
            None => return Err(SPECIFY_LEASE.to_owned()),
        };
        Ok(Request::Write(Write {
            write_id: self.options.take("key", Argument::text)?,
            operation: self.options.take("operation", Argument::text)?,
            seq: self.options.take("seq", Argument::unsigned)?,
            if_version: self.options.take("version", Argument::unsigned)?,
            ..Write::new(lease, token, key, self.arguments[1].signed()?)
        }))
    }

    fn counter(&mut self) -> Result<Request, String> {
        let key = key(self.object, self.arguments[0].text::<Label>()?.as_str())?;
        let value = self.arguments[1].signed()?;
        let seq = self.options.take("seq", Argument::unsigned)?;
        Ok(Request::Apply(Apply {
            op: match self.name {
                "add" => Op::Add { key, amount: value },
                "set" => Op::Put { key, value },
                other => return Err(unhandled(other)),
            },
            op_id: self.options.take("key", Argument::text)?,
            map_epoch: self.options.take("epoch", Argument::unsigned)?,
            client: seq.map(|_| self.interpreter.client.clone()),
            seq,
        }))
    }

    fn provider(&mut self, settlement: Option<Settlement>) -> Result<Request, String> {
        let [first, _] = self.arguments;
        let action = |given: Option<Label>| {
            given.map_or_else(|| CHARGE.try_into(), Ok).map_err(|error| format!("{error}"))
        };
        Ok(match self.name {
            "charge" => Request::Call(ProviderCall {
                action: action(None)?,
                amount: Some(first.signed()?),
                idempotency_key: self.options.take("key", Argument::text)?,
            }),
            "call" => Request::Call(ProviderCall {
                action: first.text()?,
                amount: self.options.take("amount", Argument::signed)?,
                idempotency_key: self.options.take("key", Argument::text)?,
            }),
            "count" => {
                let action = action(first.given().map(Argument::text).transpose()?)?;
                Request::CountEffects(CountEffects { action })
            }
            "create" => Request::CreateDraft(CreateDraft {
                action: action(self.options.take("action", Argument::text)?)?,
                amount: first.given().map(Argument::signed).transpose()?,
            }),
            "retrieve" => Request::RetrieveDraft(RetrieveDraft { draft: first.unsigned()? }),
            "confirm" => {
                Request::ConfirmDraft(ConfirmDraft { draft: first.unsigned()?, settlement })
            }
            other => return Err(unhandled(other)),
        })
    }

    fn account(&self) -> Result<Request, String> {
        let [id, amount] = self.arguments;
        let transaction = id.text()?;
        Ok(match self.name {
            "prepare" => Request::PrepareHold(PrepareHold { transaction, delta: amount.signed()? }),
            "commit" => Request::CommitHold(EndHold { transaction }),
            "abort" => Request::AbortHold(EndHold { transaction }),
            other => return Err(unhandled(other)),
        })
    }

    /// The first argument, as a fencing token.
    fn token(&self) -> Result<FencingToken, String> {
        let client = self.interpreter.client;
        let problem = || format!("{client} was never granted a token for this: acquire it first");
        self.arguments[0].given().ok_or_else(problem)?.unsigned()
    }

    /// The `token` option, with its lease.
    fn grant(&mut self) -> Result<Option<(Name, FencingToken)>, String> {
        let (token, lease) =
            (self.options.take("token", Argument::unsigned)?, self.lease_of_token()?);
        token.map(|token| Ok((lease.ok_or(SPECIFY_LEASE)?, token))).transpose()
    }

    /// The `lease` option, or else the model's only lease.
    fn lease_of_token(&mut self) -> Result<Option<Name>, String> {
        let Code { model, nodes, .. } = self.interpreter.code;
        let named = self.options.take("lease", |it| match it.value {
            Value::Object(Kind::Lease, position) => Ok(*position),
            other => Err(format!("`lease` must be a lease, but is {}", other.noun())),
        })?;
        let mut all = (0..nodes.len()).filter(|it| model.objects[*it].kind == Kind::Lease);
        let position = named.or_else(|| all.next().filter(|_| all.next().is_none()));
        Ok(position.and_then(|position| nodes[position].name().try_into().ok()))
    }
}

/// A call that is only in the table must not be sent as another one.
pub(super) fn unhandled(call: &str) -> String {
    format!("`{call}` has no request: add one in {}", file!())
}

const SPECIFY_LEASE: &str = "say which lease has granted the token: add `{ lease: name }`";

fn no_lease() -> Result<Name, String> {
    NO_LEASE.try_into().map_err(|error| format!("{error}"))
}

fn no_token() -> Result<FencingToken, String> {
    0.try_into().map_err(|error| format!("{error}"))
}

fn operation(op: Op) -> Apply {
    Apply { op, op_id: None, map_epoch: None, client: None, seq: None }
}

/// A column or a key that the object declares. A misspelled one would escape every rule.
fn key(object: &Object, name: &str) -> Result<Label, String> {
    let label = Label::try_from(name).ok().filter(|_| object.initial.contains_key(name));
    label.ok_or_else(|| format!("`{}` has no `{name}`: add it to the declaration", object.name))
}

fn columns<'a>(
    object: &Object,
    values: impl IntoIterator<Item = Argument<'a>>,
) -> Result<Columns, String> {
    let mut columns = Columns::new();
    for value in values {
        columns.insert(key(object, value.name)?, value.column()?);
    }
    Ok(columns)
}

/// Reads `{ status: "unpaid", stock: { gte: 1 } }`.
fn filters(object: &Object, wanted: Argument<'_>) -> Result<Vec<Filter>, String> {
    use Comparison::{AtLeast, AtMost, Equal, Greater, Less, Unequal};
    let mut filters = Vec::new();
    for field in wanted.fields()? {
        let column = key(object, field.name)?;
        let mut add = |comparison, value| {
            filters.push(Filter { column: column.clone(), comparison, value });
        };
        let Ok(operators) = field.fields() else {
            add(Equal, field.column()?);
            continue;
        };
        for operator in operators {
            let known = OPERATORS.into_iter().zip([Unequal, Less, AtMost, Greater, AtLeast]);
            let Some((_, comparison)) = known.into_iter().find(|it| it.0 == operator.name) else {
                let (name, known) = (operator.name, OPERATORS.join("`, `"));
                return Err(format!("there is no comparison `{name}`: use `{known}`"));
            };
            add(comparison, operator.column()?);
        }
    }
    Ok(filters)
}
