//! Formats a room's results as CSV: one row per answer and round, then per challenge and score.

use std::collections::BTreeMap;

use frontend_core::wording::plain;
use lessons::html::plain_text;
use model_checker::challenge::MOVES_MAX;
use room::{Round, Topic};

use super::material::Material;

/// Starts with a byte-order mark, so that spreadsheets detect UTF-8.
const HEADER: &str = "\u{feff}number,lesson,variant,question,round,status,answer,correct,votes\r\n";

/// The number of moves in each attendee's shortest win, by challenge.
pub(crate) type Scores<'a> = BTreeMap<&'a str, Vec<usize>>;

pub(crate) fn results(rounds: &[Round], scores: &Scores<'_>, material: &Material) -> String {
    let mut csv = HEADER.to_owned();
    let mut topics = Vec::new();
    for (position, round) in rounds.iter().enumerate() {
        let Round { topic, poll, .. } = round;
        if !topics.contains(&topic) {
            topics.push(topic);
        }
        let number = 1 + topics.iter().take_while(|other| **other != topic).count();
        let nth = rounds[..=position].iter().filter(|other| other.topic == *topic).count();
        let source = match topic {
            Topic::Lesson { lesson, variant, .. } => [lesson.as_str(), variant.as_str()],
            Topic::Custom { .. } => ["", ""],
        };
        let source = source.map(cell).join(",");
        let status = if poll.is_open { "open" } else { "closed" };
        // If a release has removed the question, its votes are exported under its ID.
        let found = material.question(round);
        let question = found.as_ref();
        let text = cell(
            &question.map_or(poll.question.id.to_string(), |question| plain_text(&question.html)),
        );
        let split = poll.split.as_deref().unwrap_or_default();
        // A lesson shuffles its answers. List them as the room saw them.
        let shown = question.filter(|question| question.answers.len() == split.len());
        for row in 0..split.len() {
            let index = shown.map_or(row, |question| question.answers[row].index);
            let votes = split[index];
            let answer = question.and_then(|question| question.answer(index));
            let answer =
                cell(&answer.map_or((index + 1).to_string(), |answer| plain_text(&answer.html)));
            let correct = question.and_then(|question| question.correct);
            let correct = correct.map_or("", |correct| if correct == index { "yes" } else { "no" });
            csv +=
                &format!("{number},{source},{text},{nth},{status},{answer},{correct},{votes}\r\n");
        }
    }
    for (number, (slug, scores)) in (topics.len() + 1..).zip(scores) {
        let goal = material.challenge(slug).map_or(*slug, |challenge| &challenge.summary.goal);
        let source = [slug, "attack", &plain(goal)].map(cell).join(",");
        for n_moves in (1..=MOVES_MAX).filter(|n_moves| scores.contains(n_moves)) {
            let n = scores.iter().filter(|score| **score == n_moves).count();
            csv += &format!("{number},{source},1,closed,\"Solved in {n_moves} moves\",yes,{n}\r\n");
        }
    }
    csv
}

/// Quotes text. An apostrophe prevents formula injection.
fn cell(text: &str) -> String {
    let guard =
        if text.starts_with(['=', '+', '-', '@', '＝', '＋', '－', '＠']) { "'" } else { "" };
    format!("\"{guard}{}\"", text.replace('"', "\"\""))
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn custom_text_is_quoted_and_formulas_are_escaped() {
        let round: Round = serde_json::from_value(json!({
            "id": 1, "is_revealed": true, "votes": {},
            "topic": { "custom": {
                "text": "\t=1+1", "occurrence": 0,
                "choices": { "answers": ["<b>&lt;, \"é\"", "@A1"], "correct": 1 },
            } },
            "poll": {
                "question": { "id": "custom", "n_answers": 2 },
                "is_open": false, "n_voted": 3, "split": [1, 2],
            },
        }))
        .unwrap();
        let csv = results(&[round.clone(), round], &Scores::new(), &Material::default());
        let rows: Vec<_> = csv.lines().collect();
        assert_eq!(rows[1], r#"1,"","","'=1+1",1,closed,"<b>&lt;, ""é""",no,1"#);
        assert_eq!(rows[4], r#"1,"","","'=1+1",2,closed,"'@A1",yes,2"#);
    }
}
