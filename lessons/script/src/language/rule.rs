//! Parses and prints a script's own rule: `rule "One charge" stripe.charged <= $49`.

use core::fmt::{self, Formatter};

use protocol::ids::{Label, ObjectKind, Value};
use protocol::invariant::{Comparison, RuleTerm, StatedRule};

use super::parse::declared_object;
use super::print::quoted;
use super::tokens::Tokens;
use super::{Declarations, ScriptError};

const EXAMPLE: &str = r#"rule "No overdraft" ledger.balance >= 0"#;
const ACCOUNT_FIELDS: [&str; 3] = ["balance", "available", "reserved"];

/// Parses what follows the keyword.
pub(super) fn parse(
    declarations: &Declarations,
    tokens: &mut Tokens<'_>,
) -> Result<StatedRule, ScriptError> {
    let title = tokens.next(&format!("the rule in your own words, and a comparison: {EXAMPLE}"))?;
    let words: Vec<String> = std::iter::from_fn(|| tokens.next("").ok()).collect();
    let text = words.join(" ");
    let before_end = text.strip_suffix(" at end").or_else(|| text.strip_suffix(" at the end"));
    let Some((left, comparison, right)) = split_comparison(before_end.unwrap_or(&text)) else {
        return Err(tokens.error(format!(
            "write a title in quotation marks, and one comparison with =, !=, <, <=, > or >=: \
             {EXAMPLE}. To set an object's safeguards, use rules"
        )));
    };
    let rule = StatedRule {
        title,
        left: sum(declarations, left, tokens)?,
        comparison,
        right: sum(declarations, right, tokens)?,
        is_at_end: before_end.is_some(),
        is_money: text.contains('$'),
    };
    rule.problem().map_or(Ok(rule), |problem| Err(tokens.error(problem)))
}

fn split_comparison(text: &str) -> Option<(&str, Comparison, &str)> {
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
             49 * invoices.paid"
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
    Ok(RuleTerm { factor: sign * number.unwrap_or(1), field })
}

fn field_problem(kind: Option<ObjectKind>, name: &str, key: &str) -> Option<String> {
    match kind? {
        ObjectKind::Resource | ObjectKind::Shard => None,
        ObjectKind::Account => (!ACCOUNT_FIELDS.contains(&key))
            .then(|| format!("an account has no {key}: use {}", ACCOUNT_FIELDS.join(", "))),
        _ => Some(format!("{name} stores no values: use a resource, a shard or an account")),
    }
}

/// Prints the rule as a line of a script.
pub(super) fn print(f: &mut Formatter<'_>, rule: &StatedRule) -> fmt::Result {
    let end = if rule.is_at_end { " at end" } else { "" };
    writeln!(f, "rule {} {}{end}", quoted(&rule.title), rule_formula(rule))
}

/// The rule's comparison as a script has it: `stripe.charged <= $49`.
pub fn rule_formula(rule: &StatedRule) -> String {
    let sum = |terms: &[RuleTerm]| {
        let terms: Vec<_> = terms.iter().map(|term| term_text(term, rule.is_money)).collect();
        terms.join(" + ").replace(" + -", " - ")
    };
    format!("{} {} {}", sum(&rule.left), rule.comparison, sum(&rule.right))
}

fn term_text(RuleTerm { factor, field }: &RuleTerm, is_money: bool) -> String {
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

    const HEADER: &str = "clients A\nlease lock\nresource a-1\nshard b\naccount c\n";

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
