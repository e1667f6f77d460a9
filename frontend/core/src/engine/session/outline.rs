//! The order and numbering of a lesson's pages.
//!
//! A two-part lesson runs two variants of its script, each in its own lab. A session's step counts
//! within the current variant, whereas the learner sees one numbering across both parts:
//!
//! | Variant | Session's step | Page |
//! |---|---|---|
//! | Part 1 | 0 | the introduction |
//! | Part 1 | `n_steps + 1` | none: it stands for the first step that Part 2 shows |
//! | Part 2 | up to `n_shared` | fast-forwarded, because Part 1 has shown these steps |
//! | Part 2 | `n_steps + 1` | the takeaways |
//!
//! Any other variant has one part, and its takeaways follow its last step.

use lessons::lesson::{Lesson, SecondHalf};
use script::{Script, Step};

/// The kind of page that is open.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Page {
    Introduction,
    Step,
    Takeaways,
}

impl Page {
    /// The page at `step` of a variant that has `n_steps`.
    pub fn at(outline: Option<&Outline>, variant: &str, step: usize, n_steps: usize) -> Self {
        let part = outline.and_then(|outline| outline.part(variant));
        match (step.saturating_sub(n_steps), part) {
            _ if step == 0 => Self::Introduction,
            (0, _) | (_, Some(Part::One)) => Self::Step,
            _ => Self::Takeaways,
        }
    }
}

/// One of a lesson's two parts.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Part {
    One,
    Two,
}

/// A step's heading where no step counter names the part. If Part 2 repeats a step, it says what differs.
pub fn step_heading(
    outline: Option<&Outline>,
    script: &Script,
    variant: &str,
    step: &Step,
) -> String {
    let is_repeat = outline.is_some_and(|it| it.second == variant && step.only.includes(&it.first));
    match script.variants.iter().find(|it| is_repeat && it.id == variant) {
        Some(variant) => format!("{}: {}", variant.title, step.title),
        None => step.title.clone(),
    }
}

/// The shape of a two-part lesson.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Outline {
    first: String,
    second: String,
    /// The number of steps in Part 1.
    pub n_first: usize,
    /// The number of steps that Part 2 fast-forwards through.
    pub n_shared: usize,
    /// The number of steps that the learner sees, in both parts.
    pub n_total: usize,
    /// Whether the takeaways offer to compare the parts.
    pub has_compare: bool,
}

impl Outline {
    /// `None` if the lesson has one part.
    pub fn of(lesson: &Lesson, script: &Script) -> Option<Self> {
        let outline = Self::new(script, lesson.then.as_ref()?);
        Some(Self { has_compare: outline.has_compare && !lesson.entry.in_an_hour, ..outline })
    }

    fn new(script: &Script, part_two: &SecondHalf) -> Self {
        let (first, second) = (script.default_variant().to_owned(), part_two.variant.clone());
        let n_shared = script.find_step(&second, &part_two.from).map_or(0, |(_, index)| index);
        let n_first = script.steps_of(&first).count();
        let n_total = n_first + script.steps_of(&second).count() - n_shared;
        let is_in_first = |id: &str| script.steps_of(&first).any(|step| step.id == id);
        let has_compare = script.steps_of(&second).any(|step| is_in_first(&step.id));
        Self { first, second, n_first, n_shared, n_total, has_compare }
    }

    /// The ID of a part's variant.
    pub fn variant(&self, part: Part) -> &str {
        match part {
            Part::One => &self.first,
            Part::Two => &self.second,
        }
    }

    /// The part that a variant is, if any.
    pub fn part(&self, variant: &str) -> Option<Part> {
        [Part::One, Part::Two].into_iter().find(|part| self.variant(*part) == variant)
    }

    /// The number that the learner sees for a part's step. A shared step counts toward Part 1.
    pub fn number(&self, part: Part, step: usize) -> usize {
        match part {
            Part::Two if step > self.n_shared => self.n_first + step - self.n_shared,
            Part::Two => step.min(self.n_first),
            Part::One => step,
        }
    }

    /// The inverse of [`Self::number`].
    pub fn locate(&self, number: usize) -> (Part, usize) {
        match number.checked_sub(self.n_first) {
            None | Some(0) => (Part::One, number),
            Some(nth) => (Part::Two, self.n_shared + nth),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn step_numbers_continue_through_part_two() {
        let text = "variant a \"A\"\nvariant b \"B\"\n\
                    step one \"1\"\nstep two \"2\"\n[a] step three \"3\"\n[b] step four \"4\"\n";
        let script = script::parse(text).expect("a script");
        let outline =
            Outline::new(&script, &SecondHalf { variant: "b".into(), from: "two".into() });
        let shown =
            [(Part::One, 1), (Part::One, 2), (Part::One, 3), (Part::Two, 2), (Part::Two, 3)];
        assert_eq!(outline.n_total, shown.len());
        for (index, (part, step)) in shown.into_iter().enumerate() {
            assert_eq!(outline.number(part, step), index + 1);
            assert_eq!(outline.locate(index + 1), (part, step));
        }
    }

    #[test]
    fn parts_are_compared_only_if_they_have_a_step_in_common() {
        for (steps, expected) in [("step two \"2\"", true), ("[b] step two \"2\"", false)] {
            let text = format!("variant a \"A\"\nvariant b \"B\"\n[a] step one \"1\"\n{steps}\n");
            let script = script::parse(&text).expect("a script");
            let part_two = SecondHalf { variant: "b".into(), from: "two".into() };
            assert_eq!(Outline::new(&script, &part_two).has_compare, expected, "{steps}");
        }
    }
}
