//! The list of challenges, each challenge's prerendered page, and the links that end its lesson.

use anyhow::{Context as _, Result};
use askama::Template;
use lessons::catalog::path;
use lessons::challenge::Challenge;
use lessons::lesson::Lesson;
use model_checker::challenge::Attempt;

use crate::inline;
use crate::layout::{Kind, Page};

const DESCRIPTION: &str = "You are the scheduler and the network. Break a lease or a two-phase \
     commit, then pick a fix and let a model checker attack it.";

#[derive(Template)]
#[template(path = "challenges/list.html")]
struct List<'a> {
    /// The challenges, grouped by topic.
    groups: Vec<&'a [Card<'a>]>,
}

struct Card<'a> {
    challenge: &'a Challenge,
    fewest_moves: usize,
}

impl<'a> Card<'a> {
    fn new(challenge: &'a Challenge) -> Result<Self> {
        let slug = &challenge.summary.slug;
        let fewest_moves = Attempt::new(slug, None, &[])?.advice().fewest_moves;
        let fewest_moves = fewest_moves.with_context(|| format!("challenge {slug} has no win"))?;
        Ok(Self { challenge, fewest_moves })
    }
}

#[derive(Template)]
#[template(path = "challenges/challenge.html")]
struct ChallengeText<'a> {
    challenge: &'a Challenge,
    n_challenges: usize,
}

#[derive(Template)]
#[template(path = "challenges/debrief.html")]
struct Debrief<'a> {
    challenges: Vec<&'a Challenge>,
}

pub(crate) fn pages(challenges: &[Challenge]) -> Result<Vec<Page>> {
    let cards: Vec<_> = challenges.iter().map(Card::new).collect::<Result<_>>()?;
    let groups =
        cards.chunk_by(|a, b| a.challenge.summary.topic == b.challenge.summary.topic).collect();
    let list = List { groups }.render()?;
    let mut pages = vec![Page::new(Kind::Static, "challenges", "Challenges", DESCRIPTION, list)];
    for challenge in challenges {
        let (summary, n_challenges) = (&challenge.summary, challenges.len());
        let path = format!("challenges/{}", summary.slug);
        let html = ChallengeText { challenge, n_challenges }.render()?;
        let page = Page::new(Kind::Tool, &path, &summary.title, &summary.goal, html);
        pages.push(page.with_preload(&format!("/{path}.json")));
    }
    Ok(pages)
}

/// Appends links to the lesson's challenges. The one-hour path leads to its own challenges later,
/// and a lesson that continues with one of them advertises no other.
pub(crate) fn extend_debrief(challenges: &[Challenge], lesson: &mut Lesson) -> Result<()> {
    if path::challenge_after(&lesson.entry.slug).is_some() {
        return Ok(());
    }
    let own = challenges.iter().filter(|Challenge { summary, .. }| {
        summary.lesson == lesson.entry.slug
            && !(lesson.entry.in_an_hour && path::lessons_around(&summary.slug).is_some())
    });
    Ok(Debrief { challenges: own.collect() }.render_into(&mut lesson.debrief_html)?)
}
