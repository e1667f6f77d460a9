//! Renders experiments embedded in Markdown:
//!
//! ````text
//! ```experiment late-payday
//! UPDATE 1
//! UPDATE 0
//! ```
//! ````
//!
//! The block contains PostgreSQL's output, one line per script step.

use super::simulate;
use crate::article::experiment::{ATTRIBUTE, Experiment, LAB, POSTGRES, READY};
use crate::html::escape_attribute;
use script::parse;

const SCRIPTS: &[(&str, &str)] =
    &[("late-payday", include_str!("../../experiments/late-payday.txt"))];

/// Validates an experiment and renders it as HTML.
pub(super) fn html(name: &str, outputs: &str) -> Result<String, String> {
    let script = SCRIPTS.iter().find(|(known, _)| *known == name);
    let (_, text) = script.ok_or_else(|| format!("there is no experiment {name}"))?;
    let script = parse(text).map_err(|error| format!("experiment {name}: {error}"))?;
    let postgres: Vec<String> = outputs.lines().map(str::to_owned).collect();
    if postgres.len() != script.steps.len() {
        let n_steps = script.steps.len();
        return Err(format!("experiment {name}: write {n_steps} answers, one for each step"));
    }
    let problems = simulate::problems(&format!("experiment {name}"), parse(text));
    if !problems.is_empty() {
        return Err(problems.join("\n"));
    }
    let rows = script.steps.iter().zip(&postgres).map(|(step, output)| {
        let (title, output) = (escape_attribute(&step.title), escape_attribute(output));
        format!("<tr><th scope=\"row\">{title}</th><td>…</td><td><code>{output}</code></td></tr>")
    });
    let rows: String = rows.collect();
    let button_label = script.variants.first().map_or("Run it", |variant| variant.title.as_str());
    let button_label = escape_attribute(button_label);
    let experiment = Experiment { script: (*text).to_owned(), postgres };
    let json = serde_json::to_string(&experiment).map_err(|error| error.to_string())?;
    Ok(format!(
        "<div class=\"experiment\" {ATTRIBUTE}=\"{}\"><table><thead><tr><td></td>\
         <th scope=\"col\">{LAB}</th><th scope=\"col\">{POSTGRES}</th></tr></thead>\
         <tbody>{rows}</tbody></table>\
         <div class=\"experiment-run\"><button class=\"button primary\" type=\"button\">{button_label}\
         </button><p>{READY}</p></div></div>\n",
        escape_attribute(&json)
    ))
}
