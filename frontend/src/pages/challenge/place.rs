//! Where the learner is in a challenge, and how a link encodes that.
//!
//! A link holds only the IDs of moves and fixes, which are stable across releases:
//! `#moves=a.expire.b&fix=claim&try=a.a`. It uses the fragment, so that the page and not the server
//! rejects an oversized link. `#beat=6` shares a score without its moves.

use frontend_core::links;
use model_checker::challenge::MOVES_MAX;

/// Fits two attempts of the maximum length.
const FRAGMENT_CHARS_MAX: usize = 4_000;

#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct Place {
    /// The moves against the original code.
    pub(crate) attack: Vec<String>,
    pub(crate) screen: Screen,
    /// The moves against the fixed code. Empty except on [`Screen::Retry`].
    pub(crate) retry: Vec<String>,
    /// Another player's score, in moves.
    pub(crate) beat: Option<usize>,
}

#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) enum Screen {
    /// The learner attacks the original code.
    #[default]
    Attack,
    /// The learner chooses a fix.
    Fixes,
    /// The model checker attacks the fix with this ID.
    Verdict(String),
    /// The learner attacks the fix with this ID.
    Retry(String),
}

impl Screen {
    pub(crate) fn fix(&self) -> Option<&str> {
        match self {
            Self::Attack | Self::Fixes => None,
            Self::Verdict(fix) | Self::Retry(fix) => Some(fix),
        }
    }

    /// Whether the learner makes moves on this screen.
    pub(crate) fn is_playable(&self) -> bool {
        matches!(self, Self::Attack | Self::Retry(_))
    }
}

impl Place {
    /// The moves that the learner is adding to.
    pub(crate) fn moves_mut(&mut self) -> &mut Vec<String> {
        if matches!(self.screen, Screen::Retry(_)) { &mut self.retry } else { &mut self.attack }
    }

    /// Whether one move or one undo leads from `other` to this place.
    pub(crate) fn is_one_move_from(&self, other: &Self) -> bool {
        let n_moves = |place: &Self| place.attack.len() + place.retry.len();
        self.screen == other.screen && n_moves(self).abs_diff(n_moves(other)) <= 1
    }

    pub(crate) fn to_fragment(&self) -> String {
        let moves = (!self.attack.is_empty()).then(|| format!("moves={}", self.attack.join(".")));
        let screen = match &self.screen {
            Screen::Attack => None,
            Screen::Fixes => Some("fix=".to_owned()),
            Screen::Verdict(fix) => Some(format!("fix={fix}")),
            Screen::Retry(fix) => Some(format!("fix={fix}&try={}", self.retry.join("."))),
        };
        let beat = self.beat.map(|n_moves| format!("beat={n_moves}"));
        beat.into_iter().chain(moves).chain(screen).collect::<Vec<_>>().join("&")
    }

    /// Checks only the syntax. The error is a message for the learner.
    pub(crate) fn parse(fragment: &str) -> Result<Self, String> {
        let n_chars = fragment.chars().count();
        if n_chars > FRAGMENT_CHARS_MAX {
            return Err(format!(
                "It has {n_chars} characters after the #, and the limit is {FRAGMENT_CHARS_MAX}."
            ));
        }
        let (mut attack, mut fix, mut retry, mut beat) = (None, None, None, None);
        let params: Vec<_> = links::params(fragment).collect();
        for (name, value) in &params {
            let field = match name.as_ref() {
                "moves" => &mut attack,
                "fix" => &mut fix,
                "try" => &mut retry,
                "beat" => &mut beat,
                _ => return Err(format!("“{}” is not part of an attempt.", shorten(name))),
            };
            if field.replace(links::trimmed(value)).is_some() {
                return Err(format!("“{name}={}” repeats an earlier field.", shorten(value)));
            }
        }
        let screen = match (fix, retry) {
            (None, None) => Screen::Attack,
            (Some(""), None) => Screen::Fixes,
            (None | Some(""), Some(_)) => return Err("It attacks a fix, but names none.".into()),
            (Some(fix), None) => Screen::Verdict(fix.to_owned()),
            (Some(fix), Some(_)) => Screen::Retry(fix.to_owned()),
        };
        let ids = |list: Option<&str>| -> Vec<String> {
            list.unwrap_or_default().split_terminator('.').map(str::to_owned).collect()
        };
        let beat = beat.map(|text| {
            let n_moves = text.parse().ok().filter(|n_moves| (1..=MOVES_MAX).contains(n_moves));
            n_moves
                .ok_or_else(|| format!("“{}” is not a score from 1 to {MOVES_MAX}.", shorten(text)))
        });
        Ok(Self { attack: ids(attack), screen, retry: ids(retry), beat: beat.transpose()? })
    }
}

fn shorten(text: &str) -> String {
    text.chars().take(40).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_screen_round_trips() {
        for fragment in [
            "",
            "moves=a.expire.b",
            "fix=",
            "beat=6&moves=a",
            "moves=a&fix=claim",
            "fix=claim&try=",
            "moves=a.b&fix=claim&try=a.a.b",
        ] {
            assert_eq!(Place::parse(fragment).unwrap().to_fragment(), fragment);
        }
        assert_eq!(Place::parse("moves=a%2Eb&fix=%3E"), Place::parse("moves=a.b&fix="));
    }

    #[test]
    fn damaged_links_name_the_cause() {
        for (fragment, cause) in [
            ("beat=0", "“0” is not a score"),
            ("mov", "“mov” is not part of an attempt"),
            ("moves=a&moves=b", "“moves=b” repeats"),
            ("moves=a&try=b", "names none"),
            (&"é".repeat(4_001), "It has 4001 characters"),
        ] {
            let error = Place::parse(fragment).unwrap_err();
            assert!(error.contains(cause), "{error}");
        }
    }
}
