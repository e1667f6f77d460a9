//! The cards of a diagram that is printed or exported.

use super::*;

fn words(groups: &[Group]) -> String {
    let texts = groups.iter().flat_map(|group| &group.shapes).filter_map(|shape| match shape {
        Shape::Text { text, .. } => Some(text.as_str()),
        Shape::Path { .. } => None,
    });
    texts.collect::<Vec<_>>().join(" ")
}

#[test]
fn a_printed_card_has_the_value_and_the_first_facts_of_its_card_on_screen() {
    for lesson in scripted_lessons() {
        for snapshot in lesson.snapshots() {
            let grid = Grid::whole(&lesson.log, &snapshot, FRAMES[0].0);
            check_text(&grid, &lesson.name);
            let printed = words(&grid.printed_cards);
            let moment = Moment { snapshot: &snapshot, now_ms: snapshot.at_ms, is_running: false };
            for column in grid.columns.iter().filter(|column| !column.is_shared()) {
                let card = cards::face(&grid, column, moment).card;
                let facts = card.details.iter().take(2).map(|it| format!(" {}", it.text));
                let (facts, external) = (String::from_iter(facts), column.is_external());
                let label = if external { " external" } else { "" };
                let expected = format!("{}{label} {}{facts}", column.title, card.value);
                assert!(
                    printed.contains(&expected),
                    "{}: no “{expected}” in {printed}",
                    lesson.name
                );
            }
        }
    }
}
