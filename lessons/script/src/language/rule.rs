//! Parses and prints a script's own rule: `rule "One charge" stripe.charged <= $49`.

use core::fmt::{self, Formatter};

use protocol::ids::{Label, ObjectKind, Value};
use protocol::invariant::{Comparison, Condition, RuleTerm, StatedRule};
use protocol::trace::field::ACCOUNT_FIELDS;

use super::parse::declared_object;
use super::parse::value_names::{is_word, unknown_name};
use super::print::quoted;
use super::tokens::Tokens;
use super::{Declarations, ScriptError, Term};

const EXAMPLE: &str = r#"rule "No overdraft" ledger.balance >= 0"#;

/// Parses what follows the keyword.
pub(super) fn parse(
    declarations: &Declarations,
    tokens: &mut Tokens<'_>,
) -> Result<StatedRule, ScriptError> {
    let title = tokens.next(&format!("the rule in your own words, and a comparison: {EXAMPLE}"))?;
    let words: Vec<String> = std::iter::from_fn(|| tokens.next("").ok()).collect();
    let mut is_at_end = false;
    let mut parts = words.splitn(2, |word| word == "if").map(|words| {
        let text = words.join(" ");
        let before_end = text.strip_suffix(" at end").or_else(|| text.strip_suffix(" at the end"));
        is_at_end |= before_end.is_some();
        comparison(declarations, before_end.unwrap_or(&text), tokens)
    });
    let Some(Condition { left, comparison, right, is_money }) =
        parts.next().flatten().transpose()?
    else {
        return Err(tokens.error(format!(
            "write a title in quotation marks, and one comparison with =, !=, <, <=, > or >=: \
             {EXAMPLE}. To set an object's safeguards, use rules"
        )));
    };
    let condition = match parts.next() {
        Some(Some(condition)) => Some(Box::new(condition?)),
        Some(None) => {
            return Err(tokens.error("write one comparison after if: if invoices.status = paid"));
        }
        None => None,
    };
    let rule =
        StatedRule { title, left, comparison, right, is_at_end, is_money, condition, code: None };
    rule.problem().map_or(Ok(rule), |problem| Err(tokens.error(problem)))
}

/// Returns `None` unless `text` has exactly one comparison sign.
fn comparison(
    declarations: &Declarations,
    text: &str,
    tokens: &Tokens<'_>,
) -> Option<Result<Condition, ScriptError>> {
    let (left, comparison, right) = split_comparison(text)?;
    let side = |own: &str, other: &str| match name(declarations, own.trim(), other.trim(), tokens) {
        Some(term) => Ok(vec![term?]),
        None => sum(declarations, own, tokens),
    };
    Some(side(left, right).and_then(|left_sum| {
        let (right, is_money) = (side(right, left)?, text.contains('$'));
        Ok(Condition { left: left_sum, comparison, right, is_money })
    }))
}

/// Parses a side that is a value's name. The `other` side must then be the key that has it.
fn name(
    declarations: &Declarations,
    word: &str,
    other: &str,
    tokens: &Tokens<'_>,
) -> Option<Result<RuleTerm, ScriptError>> {
    let (_, key) = other.split_once('.').filter(|_| is_word(word))?;
    match declarations.named_value(word) {
        Some((own, Term::Name(name, factor))) if own.as_str() == key => {
            Some(Ok(RuleTerm { factor, field: None, name: Some(name) }))
        }
        None if declarations.names_of(key).is_none() => None,
        _ => Some(Err(unknown_name(declarations, tokens, key, word))),
    }
}

pub(super) fn split_comparison(text: &str) -> Option<(&str, Comparison, &str)> {
    let is_sign = |c: char| "=!<>≠≤≥".contains(c);
    let (left, rest) = text.split_at(text.find(is_sign)?);
    let right = rest.trim_start_matches(is_sign);
    let comparison = rest[..rest.len() - right.len()].parse().ok()?;
    (!right.contains(is_sign)).then_some((left, comparison, right))
}

/// A name can contain a hyphen, so a subtraction needs spaces.
fn sum(
    declarations: &Declarations,
    text: &str,
    tokens: &Tokens<'_>,
) -> Result<Vec<RuleTerm>, ScriptError> {
    let text = text.trim().replace(" - ", "+-");
    text.split('+').map(|text| term(declarations, text.trim(), tokens)).collect()
}

fn term(
    declarations: &Declarations,
    text: &str,
    tokens: &Tokens<'_>,
) -> Result<RuleTerm, ScriptError> {
    let unreadable = || {
        tokens.error(format!(
            "{text:?} is not a whole number or a stored value: write 49, $49, ledger.balance or \
             49 * invoices.paid. A name from a `values` line stands alone, opposite its key"
        ))
    };
    let (sign, unsigned) = text.strip_prefix('-').map_or((1, text), |rest| (-1, rest));
    let (mut number, mut field) = (None, None);
    for part in unsigned.split('*').map(str::trim) {
        let parsed = part.strip_prefix('$').unwrap_or(part).parse::<i64>().ok();
        let is_first = match parsed.and_then(|number| Value::try_from(number).ok()) {
            Some(value) => number.replace(value.get()).is_none(),
            None => {
                let is_name = |(name, _): &(&str, &str)| !name.starts_with('$');
                let (name, key) = part.split_once('.').filter(is_name).ok_or_else(unreadable)?;
                let object = declared_object(declarations, name, tokens)?;
                let key = Label::try_from(key).map_err(|_| unreadable())?;
                if let Some(problem) = field_problem(object.object_kind(), name, key.as_str()) {
                    return Err(tokens.error(problem));
                }
                field.replace((object, key)).is_none()
            }
        };
        if !is_first {
            return Err(unreadable());
        }
    }
    Ok(RuleTerm { factor: sign * number.unwrap_or(1), field, name: None })
}

fn field_problem(kind: Option<ObjectKind>, name: &str, key: &str) -> Option<String> {
    match kind? {
        ObjectKind::Resource | ObjectKind::Shard | ObjectKind::Provider => None,
        ObjectKind::Account => (!ACCOUNT_FIELDS.contains(&key))
            .then(|| format!("an account has no {key}: use {}", ACCOUNT_FIELDS.join(", "))),
        ObjectKind::Database | ObjectKind::Cache => {
            Some(format!("only a model's rule can read {name}: use `{name}.value` in the model"))
        }
        _ => Some(format!(
            "{name} stores no values: use a resource, a shard, an account or a provider"
        )),
    }
}

/// Prints the rule as a line of a script.
pub(super) fn print(f: &mut Formatter<'_>, rule: &StatedRule) -> fmt::Result {
    let end = if rule.is_at_end { " at end" } else { "" };
    writeln!(f, "rule {} {}{end}", quoted(&rule.title), rule_formula(rule))
}

/// The rule's comparison and its condition as a script has them: `stripe.charged <= $49`.
pub fn rule_formula(rule: &StatedRule) -> String {
    if let Some(code) = &rule.code {
        return code.expression.clone().unwrap_or_else(|| "assert".to_owned());
    }
    let formula = |left: &[RuleTerm], comparison: Comparison, right: &[RuleTerm], is_money| {
        let sum = |terms: &[RuleTerm]| {
            let terms: Vec<_> = terms.iter().map(|term| term_text(term, is_money)).collect();
            terms.join(" + ").replace(" + -", " - ")
        };
        format!("{} {comparison} {}", sum(left), sum(right))
    };
    let own = formula(&rule.left, rule.comparison, &rule.right, rule.is_money);
    match &rule.condition {
        Some(it) => {
            format!("{own} if {}", formula(&it.left, it.comparison, &it.right, it.is_money))
        }
        None => own,
    }
}

fn term_text(RuleTerm { factor, field, name }: &RuleTerm, is_money: bool) -> String {
    if let Some(name) = name {
        return name.to_string();
    }
    let sign = if *factor < 0 { "-" } else { "" };
    let number = format!("{}{}", if is_money { "$" } else { "" }, factor.unsigned_abs());
    match field {
        None => format!("{sign}{number}"),
        Some((object, key)) if factor.abs() == 1 => format!("{sign}{}.{key}", object.name()),
        Some((object, key)) => format!("{sign}{number} * {}.{key}", object.name()),
    }
}

#[cfg(test)]
mod tests {
    use crate::parse;

    const HEADER: &str =
        "clients A\nlease lock\nresource a-1\nshard b\naccount c\nvalues s=off,on\n";

    fn printed(line: &str) -> Result<String, String> {
        let script = parse(&format!("{HEADER}{line}")).map_err(|error| error.problem)?;
        assert_eq!(parse(&script.to_string()).unwrap().rules, script.rules);
        Ok(script.to_string().lines().last().unwrap().to_owned())
    }

    #[test]
    fn a_rule_is_read_however_it_is_spaced() {
        for (typed, expected) in [
            ("“R” a-1.x+b.y==200 # total", "a-1.x + b.y = 200"),
            ("\"R\" a-1.x ≤ $49 at the end", "a-1.x <= $49 at end"),
            ("\"R\" b.y = b.n*49 - c.balance - 1", "b.y = 49 * b.n - c.balance - 1"),
            ("\"R\" -b.y>-5", "-b.y > -5"),
            ("\"R\" b.y=$49 if a-1.s=on at end", "b.y = $49 if a-1.s = on at end"),
            ("\"R\" b.y=$49 at end if b.n>1", "b.y = $49 if b.n > 1 at end"),
            ("\"R\" off!=b.s if b.y>$0", "off != b.s if b.y > $0"),
        ] {
            assert_eq!(printed(&format!("Rule {typed}")), Ok(format!("rule \"R\" {expected}")));
        }
    }

    #[test]
    fn a_bad_rule_names_its_cause() {
        for (line, cause) in [
            ("rule b repaired", "use rules"),
            ("rule R 0 < b.y < 5", "one comparison"),
            ("rule R b.y = $4.50", "not a whole number"),
            ("rule R b.y = unpaid", "not a whole number"),
            ("rule R b.y * b.y = 1", "not a whole number"),
            ("rule R 1 = 1", "only numbers"),
            ("rule R lock.token = 1", "stores no values"),
            ("rule R c.balanse = 1", "use balance"),
            ("rule \"\" b.y = 1", "title"),
            ("rule r b.y = 1\nrule r b.y = 2", "already exists"),
        ] {
            let problem = printed(line).unwrap_err();
            assert!(problem.contains(cause), "{line}: {problem}");
        }
    }

    #[test]
    fn a_client_can_be_named_rule() {
        let script = parse("clients rule\nshard b\nrule apply b x+=1\nrule \"R\" b.x = 1").unwrap();
        assert_eq!((script.setup.len(), script.rules.len()), (1, 1));
    }
}
