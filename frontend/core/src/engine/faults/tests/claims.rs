//! Reads a caption as a list of claims, each of which a test must confirm.
//!
//! An amount or an outcome that no claim covers is an error, so a new sentence cannot go unchecked.

/// The words that state an outcome, besides amounts.
const OUTCOMES: &str = "commit commits committed abort aborts aborted complete money doubt lost \
    created twice duplicate reject rejects rejected votes voted erases restarts locks recognized \
    reserved overdrawn landed blocks ignores wait";

pub(super) struct Claims {
    /// Each word in lowercase, and whether a claim covers it.
    words: Vec<(String, bool)>,
    false_claims: Vec<&'static str>,
}

/// The words that match the `_` and `$` of a pattern.
pub(super) struct Blanks<'a>(Vec<&'a str>);

impl Blanks<'_> {
    pub(super) fn name(&self, nth: usize) -> &str {
        self.0[nth].trim_end_matches("'s")
    }

    pub(super) fn number(&self, nth: usize) -> i64 {
        self.0[nth].replace('$', "").parse().expect(self.0[nth])
    }
}

impl Claims {
    pub(super) fn of(caption: &str) -> Self {
        let bare =
            |word: &str| word.trim_matches(['.', ',', ':', ';', '`', '(', ')']).to_lowercase();
        // A name in backticks is no outcome, whatever it spells.
        let mut is_in_code = false;
        let word = |word: &str| {
            let is_name = is_in_code || word.starts_with('`');
            is_in_code ^= word.matches('`').count() % 2 == 1;
            (bare(word), is_name)
        };
        let words = caption.split(' ').map(word).collect();
        Self { words, false_claims: Vec::new() }
    }

    /// Confirms each occurrence of `pattern`, in which `_` is any word and `$` is any amount.
    pub(super) fn check(
        &mut self,
        pattern: &'static str,
        mut is_true: impl FnMut(Blanks<'_>) -> bool,
    ) {
        let parts: Vec<_> = pattern.split(' ').collect();
        for end in parts.len()..=self.words.len() {
            let words = &mut self.words[end - parts.len()..end];
            let pairs = || parts.iter().zip(&*words).map(|(part, (word, _))| (*part, &**word));
            if pairs().all(|(part, word)| {
                part == word || part == "_" || part == "$" && word.contains('$')
            }) {
                let blanks = pairs().filter(|(part, _)| matches!(*part, "_" | "$"));
                if !is_true(Blanks(blanks.map(|(_, word)| word).collect())) {
                    self.false_claims.push(pattern);
                }
                words.iter_mut().for_each(|(_, is_covered)| *is_covered = true);
            }
        }
    }

    /// Whether the caption has these words in a row.
    pub(super) fn says(&self, phrase: &str) -> bool {
        let parts: Vec<_> = phrase.split(' ').collect();
        self.words.windows(parts.len()).any(|words| words.iter().map(|it| &it.0).eq(&parts))
    }

    /// Confirms the damage that the caption names: it must add up to `surplus`, if there is any.
    pub(super) fn check_sum(&mut self, surplus: i64) {
        let mut sum = None;
        for (pattern, sign) in [
            ("$ is lost", -1),
            ("$ debit is lost", 1),
            ("$ is created", 1),
            ("$ is applied twice", 1),
            ("applies $ twice", 1),
            ("$ went missing earlier", -1),
            ("$ was created earlier", 1),
        ] {
            self.check(pattern, |it| {
                *sum.get_or_insert(0) += sign * it.number(0);
                true
            });
        }
        self.false_claims
            .extend(sum.filter(|sum| *sum != surplus).map(|_| "the sum of the damage"));
    }

    /// The claims that are false, and the words that none covers.
    pub(super) fn problems(self) -> Vec<String> {
        let unchecked = self.words.iter().filter(|(word, is_covered)| {
            !is_covered && (word.contains('$') || OUTCOMES.split(' ').any(|other| other == word))
        });
        let unchecked = unchecked.map(|(word, _)| format!("unchecked: {word}"));
        self.false_claims.iter().map(|claim| format!("false: {claim}")).chain(unchecked).collect()
    }
}

#[test]
fn a_false_or_unchecked_amount_is_a_problem() {
    let mut claims = Claims::of("$40 is lost: $95 instead of $115");
    claims.check_sum(-20);
    claims.check("instead of $", |it| it.number(0) == 115);
    assert_eq!(claims.problems(), ["false: the sum of the damage", "unchecked: $95"]);
}
