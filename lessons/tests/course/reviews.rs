//! Checks the text of the code reviews.
#![cfg(feature = "publish")]

use lessons::checklist;
use lessons::lesson::Lesson;

use crate::COURSE;

fn reviews() -> &'static Lesson {
    COURSE.lessons.iter().find(|it| it.entry.slug == "do-you-need-a-lock").unwrap()
}

#[test]
fn a_review_ends_with_its_code_and_marks_the_lines_that_decide_it() {
    for step in &reviews().steps {
        let right = step.predictions[0].options.iter().find(|option| option.right).unwrap();
        let is_approved = right.text_html.contains("Approve");
        let has_mark = |mark| step.html.contains(&format!("data-mark=\"{mark}\""));
        assert_eq!(["safeguard", "bug"].map(has_mark), [is_approved, !is_approved], "{}", step.id);
        assert!(!step.html.contains("// @"), "{}: a marker is misspelled", step.id);
        assert!(step.html.ends_with("</pre>\n"), "{}: put assumptions above the code", step.id);
    }
}

#[test]
fn the_takeaways_list_the_checklist() {
    assert_eq!(reviews().debrief_html.matches("<li><strong>").count(), checklist::ITEMS.len());
}

#[test]
fn the_right_comment_is_not_usually_in_one_position() {
    let mut counts = [0; 4];
    let mut steps = Vec::from_iter(reviews().focus.iter().filter(|it| it.is_review));
    steps.sort_by_key(|it| &it.step);
    steps.dedup_by_key(|it| &it.step);
    for step in steps {
        let options = reviews().step(&step.step).unwrap().predictions[0].options.clone();
        let order = step.pull_request.as_ref().unwrap().shown_order();
        counts[order.iter().position(|it| options[*it].right).unwrap()] += 1;
    }
    assert!(counts.iter().all(|n| (1..=2).contains(n)), "{counts:?}");
}
