//! Scenario links. The scenario is stored in the URL fragment, which is never sent to a server.
//!
//! There are two forms:
//!
//! - `#step=3&variant=strict&deflate=LENGTH.PAYLOAD` embeds a script. The payload comes last, its
//!   parameter names the compression, and its length prefix detects truncated links.
//! - `#lesson=the-fence&variant=strict&step=stale` refers to a lesson's script.
//!
//! An exported image contains a fragment too, which may be longer than a link's.
//!
//! Invariant: a link from any release opens in every later one.

use frontend_core::links;
use frontend_core::wording::thousands;

use super::deflate::{DecompressError, compress, decompress};

/// Some chat apps and browsers truncate longer URLs.
pub(crate) const LENGTH_SAFE: usize = 2_000;
/// Far above any realistic script, and small enough that a link cannot freeze the page.
const SCRIPT_MAX: usize = 64 << 10;
const PAYLOAD_MAX: usize = 32 << 10;
/// The user chooses a file, so it can hold as much as a script file.
const IN_FILE_MAX: usize = super::file::SCRIPT_BYTES_MAX;

/// What a fragment travels in.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Carrier {
    Link,
    File,
}

impl Carrier {
    /// The limits for the script and for its compressed form.
    fn limits(self) -> (usize, usize) {
        match self {
            Self::Link => (SCRIPT_MAX, PAYLOAD_MAX),
            Self::File => (IN_FILE_MAX, IN_FILE_MAX),
        }
    }

    fn too_long(self) -> String {
        match self {
            Self::Link => {
                "The script in this link is too long. Ask the sender to export it as a file."
            }
            Self::File => {
                "The script in this image is too long. Choose a file exported from Fencepost."
            }
        }
        .to_owned()
    }
}

/// A scenario, encoded.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Fragment {
    pub(crate) text: String,
    /// The limit that a link with this fragment would exceed, as a sentence.
    pub(crate) excess: Option<String>,
}

/// The scenario that a link refers to.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum LinkTarget {
    /// The link has no scenario.
    Empty,
    /// A lesson's script.
    Lesson { slug: String, variant: String, step: String },
    /// A script embedded in the link.
    Scenario { text: String, variant: String, step: usize },
}

/// Builds the URL fragment that opens `script` after `step` steps. Returns `None` if the browser
/// cannot compress.
pub(crate) async fn fragment(script: &str, variant: &str, step: usize) -> Option<Fragment> {
    let payload = compress(script).await?;
    let encoded = js_sys::encode_uri_component(variant);
    let variant = if variant.is_empty() { String::new() } else { format!("variant={encoded}&") };
    let text = format!("step={step}&{variant}deflate={}.{payload}", payload.len());
    Some(Fragment { text, excess: excess(script.len(), payload.len()) })
}

fn excess(script_len: usize, payload_len: usize) -> Option<String> {
    let sizes = [
        (script_len, SCRIPT_MAX, "bytes"),
        (payload_len, PAYLOAD_MAX, "characters when compressed"),
    ];
    let (length, max, unit) = sizes.into_iter().find(|(length, max, _)| length > max)?;
    let (length, max) = (thousands(length), thousands(max));
    Some(format!("This script has {length} {unit}, and a link can hold {max}."))
}

/// Parses a URL fragment. The error is a message for the user.
pub(crate) async fn read(fragment: &str, carrier: Carrier) -> Result<LinkTarget, String> {
    let parts = Parts::read(fragment, carrier)?;
    let Some(payload) = parts.payload else {
        return Ok(match parts.lesson {
            Some(slug) => LinkTarget::Lesson {
                slug,
                variant: links::trimmed(&parts.variant).to_owned(),
                step: parts.step,
            },
            None => LinkTarget::Empty,
        });
    };
    let text = decompress(&payload, carrier.limits().0).await.map_err(|error| match error {
        DecompressError::TooLong => carrier.too_long(),
        DecompressError::Unreadable => {
            "This link is damaged, or this browser is too old to decompress it. Ask the sender to \
             export the scenario as a file."
                .to_owned()
        }
    })?;
    Ok(LinkTarget::Scenario { text, variant: parts.variant, step: parts.step.parse().unwrap_or(0) })
}

/// The target of the "Skip to the content" link on every page.
pub(crate) const CONTENT: &str = "main";
const PARAMS: [&str; 4] = ["lesson", "variant", "step", "deflate"];

/// Whether a URL fragment names no scenario.
pub(crate) fn is_empty(fragment: &str) -> bool {
    ["", CONTENT].contains(&fragment.trim_start_matches('#'))
}

#[derive(Debug, Default, PartialEq, Eq)]
struct Parts {
    lesson: Option<String>,
    variant: String,
    step: String,
    payload: Option<String>,
}

impl Parts {
    fn read(fragment: &str, carrier: Carrier) -> Result<Self, String> {
        let mut parts = Self::default();
        if is_empty(fragment) {
            return Ok(parts);
        }
        for (name, value) in links::params(fragment) {
            match name.as_ref() {
                "lesson" => parts.lesson = Some(links::trimmed(&value).to_owned()),
                // A variant's ID can have any character.
                "variant" => parts.variant = value.into_owned(),
                "step" => parts.step = links::trimmed(&value).to_owned(),
                "deflate" => parts.payload = Some(parse_payload(&value, carrier)?),
                // Truncation may have cut a parameter's name short.
                name if PARAMS.iter().any(|known| known.starts_with(name)) => {}
                _ => {
                    return Err(
                        "This link has an unknown parameter and may be from a later release. Open \
                         it on a newer deployment, or ask the sender to export the scenario as a \
                         file."
                            .to_owned(),
                    );
                }
            }
        }
        if parts.payload.is_none() && parts.lesson.is_none() {
            return Err(truncation_error("the scenario is missing"));
        }
        Ok(parts)
    }
}

/// Parses `LENGTH.PAYLOAD`. Ignores trailing characters, such as punctuation that a chat app
/// included in the link.
fn parse_payload(value: &str, carrier: Carrier) -> Result<String, String> {
    let (length, payload) =
        value.split_once('.').ok_or_else(|| truncation_error("the scenario is missing"))?;
    let length: usize = length
        .parse()
        .map_err(|_| "This link is damaged. Ask the sender for a new one.".to_owned())?;
    if length > carrier.limits().1 {
        return Err(carrier.too_long());
    }
    match payload.get(..length) {
        Some(payload) => Ok(payload.to_owned()),
        None => Err(truncation_error(&format!(
            "it has {} of the scenario's {length} characters",
            payload.len()
        ))),
    }
}

fn truncation_error(detail: &str) -> String {
    format!(
        "This link is truncated: {detail}. Copy the whole link, or ask the sender to export the \
         scenario as a file."
    )
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;
    use proptest::test_runner::RngSeed;

    use super::*;

    fn read_link(fragment: &str) -> Result<Parts, String> {
        Parts::read(fragment, Carrier::Link)
    }

    #[test]
    fn a_link_is_offered_only_within_the_limits_that_open() {
        assert_eq!(excess(SCRIPT_MAX, PAYLOAD_MAX), None);
        assert!(
            excess(SCRIPT_MAX + 1, 9).unwrap().contains("65,537 bytes, and a link can hold 65,536")
        );
        assert!(excess(9, PAYLOAD_MAX + 1).unwrap().contains("when compressed"));
        let long = format!("deflate={}.{}", PAYLOAD_MAX + 1, "a".repeat(PAYLOAD_MAX + 1));
        assert!(read_link(&long).is_err() && Parts::read(&long, Carrier::File).is_ok());
    }

    #[test]
    fn link_parses_or_reports_what_is_wrong() {
        let link = "#step=3&variant=strict&deflate=6.abc_-9";
        let parts = read_link(link).expect("a link");
        assert_eq!(parts.payload.as_deref(), Some("abc_-9"));
        assert_eq!((parts.step.as_str(), parts.variant.as_str()), ("3", "strict"));
        assert_eq!(read_link(&link.replace('-', "%2D")).as_ref(), Ok(&parts));
        assert_eq!(read_link("#variant=%C3%A9%26%2541&deflate=1.a").unwrap().variant, "é&%41");
        assert_eq!(read_link(&format!("{link}).")), Ok(parts), "trailing punctuation is ignored");
        for length in 2..link.len() {
            let error = read_link(&link[..length]).expect_err(&link[..length]);
            assert!(error.contains("truncated"), "{}: {error}", &link[..length]);
        }
        let assert_error = |fragment: &str, expected: &str| {
            let error = read_link(fragment).expect_err(fragment);
            assert!(error.contains(expected), "{error}");
        };
        assert_error("#step=3&brotli=6.abcdef", "a later release");
        assert_error("#deflate=six.abcdef", "damaged");
        assert_error("#deflate=99999999.abcdef", "too long");
        for empty in ["", "#main"] {
            assert_eq!(read_link(empty), Ok(Parts::default()));
        }
        let lesson = read_link("#lesson=the-fence&variant=strict&step=stale").expect("a lesson");
        assert_eq!(lesson.lesson.as_deref(), Some("the-fence"));
    }

    proptest! {
        #![proptest_config(ProptestConfig {
            cases: 1_000,
            rng_seed: RngSeed::Fixed(1),
            failure_persistence: None,
            ..ProptestConfig::default()
        })]

        #[test]
        fn a_payload_is_read_whole_or_not_at_all(payload in "[\\w-]{1,20}", length in 0..40_usize) {
            let read = read_link(&format!("#step=1&deflate={length}.{payload}"));
            let read = read.ok().and_then(|parts| parts.payload);
            prop_assert_eq!(read.as_deref(), payload.get(..length));
        }

        #[test]
        fn any_fragment_names_a_scenario_or_is_rejected(
            fragment in "#(lesson|variant|step|deflate)(=[0-9]{0,22}\\.?\\PC{0,6}|&deflate|&){0,5}"
        ) {
            match read_link(&fragment) {
                Ok(parts) => prop_assert!(parts.lesson.is_some() || parts.payload.is_some()),
                Err(error) => prop_assert!(error.contains("link"), "{error}"),
            }
        }
    }
}
