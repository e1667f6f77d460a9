//! Finds the lesson, challenge or article that a line refers to by its slug, URL, title or number.

use lessons::catalog::Entry;
use lessons::catalog::short::{Version, full_slug};
use lessons::former_names;
use room::plan::{Stop, TITLE_CHARS_MAX};

use super::quote;
use crate::workshop::stops;

/// A page of the course.
struct Candidate {
    slug: String,
    number: Option<usize>,
    stop: Stop,
}

impl Candidate {
    fn kind(&self) -> &'static str {
        stops::kind(&self.stop.content)
    }

    /// The slug, the title, the title without its subtitle and any former title, in normalized form.
    fn names(&self) -> Vec<String> {
        let title = self.stop.title.as_str();
        let mut names =
            vec![self.slug.clone(), title.to_owned(), stops::without_subtitle(title).to_owned()];
        for former in former_names::former_titles(full_slug(&self.slug)) {
            let short = Version::of(&self.slug).map(|it| stops::short_title(former, it));
            names.push(short.unwrap_or_else(|| former.to_owned()));
        }
        names.iter().map(|name| normalize(name)).collect()
    }

    /// Whether `name` is one of the names, the number, or the number followed by a name.
    fn matches(&self, name: &str) -> bool {
        let is_named = |name: &str| self.names().iter().any(|known| known == name);
        let numbered = name.strip_prefix(&format!("{}-", self.kind())).unwrap_or(name);
        let (number, rest) = numbered.split_once('-').unwrap_or((numbered, ""));
        let has_number = self.number.is_some() && number.parse().ok() == self.number;
        is_named(name) || (has_number && (rest.is_empty() || is_named(rest)))
    }

    /// Higher is more similar. A name that contains `name` beats any that only resembles it.
    fn similarity(&self, name: &str) -> f64 {
        let score = |known: &String| {
            f64::from(known.contains(name)) + strsim::normalized_levenshtein(known, name)
        };
        self.names().iter().map(score).fold(0.0, f64::max)
    }

    fn suggestion(&self) -> String {
        format!("`{}: {}` ({})", self.kind(), self.slug, self.stop.title)
    }
}

/// Returns the stop of this `kind` that `value` refers to. The error suggests the nearest one.
pub(super) fn find(course: &[Entry], kind: &str, value: &str) -> Result<Stop, String> {
    // No page has a longer name, and the search for the nearest one is slow.
    let name: String = normalize(last_path_segment(value)).chars().take(TITLE_CHARS_MAX).collect();
    let name = former_names::current_slug(&name);
    let (mut same_kind, other_kinds): (Vec<_>, Vec<_>) =
        candidates(course).partition(|candidate| candidate.kind() == kind);
    let mut matching = same_kind.iter().filter(|candidate| candidate.matches(name));
    match (matching.next(), matching.next()) {
        (Some(only), None) => return Ok(only.stop.clone()),
        (Some(first), Some(second)) => {
            let (first, second) = (first.suggestion(), second.suggestion());
            return Err(format!("{} is ambiguous. Write {first} or {second}.", quote(value)));
        }
        _ => {}
    }
    let has_words = name.contains(char::is_alphabetic);
    same_kind.extend(other_kinds.into_iter().filter(|other| other.matches(name)));
    let nearest = same_kind.iter().max_by(|a, b| a.similarity(name).total_cmp(&b.similarity(name)));
    let advice = match nearest.filter(|_| has_words) {
        Some(nearest) => format!("Did you mean {}?", nearest.suggestion()),
        None => "Use its title or its URL.".to_owned(),
    };
    Err(format!("There is no {kind} {}. {advice}", quote(value)))
}

fn candidates(course: &[Entry]) -> impl Iterator<Item = Candidate> {
    let lessons = course.iter().filter_map(|entry| {
        let challenge = model_checker::challenge::SLUGS.iter().position(|slug| *slug == entry.slug);
        let number = entry.is_numbered().then_some(entry.number as usize);
        Some(Candidate {
            slug: entry.slug.clone(),
            number: challenge.map(|index| index + 1).or(number),
            stop: stops::lesson(course, &entry.slug)?,
        })
    });
    lessons.chain(stops::ARTICLES.iter().filter_map(|(slug, _)| {
        Some(Candidate { slug: (*slug).to_owned(), number: None, stop: stops::article(slug)? })
    }))
}

/// The last segment of a URL or a path. Any other text is returned unchanged.
fn last_path_segment(value: &str) -> &str {
    if !value.contains('/') || value.contains(char::is_whitespace) {
        return value;
    }
    let path = value.split(['?', '#']).next().unwrap_or(value).trim_end_matches('/');
    path.rsplit('/').next().unwrap_or(path)
}

/// Joins the lowercase words with hyphens, as in a slug.
fn normalize(text: &str) -> String {
    let text = text.to_lowercase().replace(['\'', '’'], "");
    let words = text.split(|c: char| !c.is_alphanumeric()).filter(|word| !word.is_empty());
    words.collect::<Vec<_>>().join("-")
}
