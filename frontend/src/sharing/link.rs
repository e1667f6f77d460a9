//! A scene in a link. All of it stands behind the `#`, which a browser tells nobody.
//!
//! `#step=3&variant=strict&deflate=LENGTH.LETTERS`: the script in the end, with the name of what it
//! was packed by, and how long it is, so that a link that was cut off is known for it. Or
//! `#lesson=the-fence&variant=strict&step=stale`: the scene of a lesson.
//!
//! Invariant: a link of any release opens in every later one.

use lessons::script::Script;

use super::deflate::{pack, unpack};

/// Some chats and browsers cut off longer ones.
pub(crate) const LENGTH_SAFE: usize = 2_000;
/// No script that anybody plays is longer, and none that is may hold the page up.
const SCRIPT_MAX: usize = 64 << 10;
const LETTERS_MAX: usize = 32 << 10;

/// What a link asks for.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum LinkTarget {
    /// Nothing: the page as it is.
    Nothing,
    /// The scene of a lesson.
    Lesson { slug: String, variant: String, step: String },
    /// A scene that is in the link.
    Scenario { text: String, variant: String, step: usize },
}

/// The fragment of a link to this scene, after so many steps; nothing in a browser that cannot pack.
pub(crate) async fn fragment(script: &Script, variant: &str, step: usize) -> Option<String> {
    let packed = pack(&script.to_string()).await?;
    let word = js_sys::encode_uri_component(variant);
    let variant = if variant.is_empty() { String::new() } else { format!("variant={word}&") };
    Some(format!("step={step}&{variant}deflate={}.{packed}", packed.len()))
}

/// What a fragment asks for, or what is wrong with it and what to do.
pub(crate) async fn read(fragment: &str) -> Result<LinkTarget, String> {
    let mut parts = Parts::read(fragment)?;
    if let Ok(word) = js_sys::decode_uri_component(&parts.variant) {
        parts.variant = word.into();
    }
    let Some(letters) = parts.letters else {
        return Ok(match parts.lesson {
            Some(slug) => LinkTarget::Lesson { slug, variant: parts.variant, step: parts.step },
            None => LinkTarget::Nothing,
        });
    };
    let text = unpack(&letters).await.ok_or(
        "This link is damaged, or this browser is too old to decompress it. Ask the sender to \
         export the scenario as a file.",
    )?;
    if text.len() > SCRIPT_MAX {
        return Err("The script in this link is too long. Ask the sender to export it as a file."
            .to_owned());
    }
    Ok(LinkTarget::Scenario { text, variant: parts.variant, step: parts.step.parse().unwrap_or(0) })
}

/// Where the link "Skip to the content" leads, on every page.
pub(crate) const CONTENT: &str = "main";
const NAMES: [&str; 4] = ["lesson", "variant", "step", "deflate"];

#[derive(Debug, Default, PartialEq, Eq)]
struct Parts {
    lesson: Option<String>,
    variant: String,
    step: String,
    letters: Option<String>,
}

impl Parts {
    fn read(fragment: &str) -> Result<Self, String> {
        let mut parts = Self::default();
        let fragment = fragment.trim_start_matches('#');
        if fragment.is_empty() || fragment == CONTENT {
            return Ok(parts);
        }
        for part in fragment.split('&') {
            let (name, value) = part.split_once('=').unwrap_or((part, ""));
            match name {
                "lesson" => parts.lesson = Some(value.to_owned()),
                "variant" => parts.variant = value.to_owned(),
                "step" => parts.step = value.to_owned(),
                "deflate" => parts.letters = Some(whole(value)?),
                // The name itself may have been cut.
                name if NAMES.iter().any(|known| known.starts_with(name)) => {}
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
        if parts.letters.is_none() && parts.lesson.is_none() {
            return Err(cut_off("the scenario is missing"));
        }
        Ok(parts)
    }
}

/// The letters that are to be there. What a chat takes for part of the link is left out.
fn whole(value: &str) -> Result<String, String> {
    let (length, letters) =
        value.split_once('.').ok_or_else(|| cut_off("the scenario is missing"))?;
    let length: usize = length
        .parse()
        .map_err(|_| "This link is damaged. Ask the sender for a new one.".to_owned())?;
    if length > LETTERS_MAX {
        return Err("The script in this link is too long. Ask the sender to export it as a file."
            .to_owned());
    }
    match letters.get(..length) {
        Some(letters) => Ok(letters.to_owned()),
        None => {
            Err(cut_off(&format!("it has {} of the scenario's {length} characters", letters.len())))
        }
    }
}

fn cut_off(how_much: &str) -> String {
    format!(
        "This link is truncated: {how_much}. Copy the whole link, or ask the sender to export the \
         scenario as a file."
    )
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;
    use proptest::test_runner::RngSeed;

    use super::*;

    #[test]
    fn a_link_is_whole_or_says_what_is_wrong_with_it() {
        let link = "#step=3&variant=strict&deflate=6.abc_-9";
        let parts = Parts::read(link).expect("a link");
        assert_eq!(parts.letters.as_deref(), Some("abc_-9"));
        assert_eq!((parts.step.as_str(), parts.variant.as_str()), ("3", "strict"));
        assert_eq!(Parts::read(&format!("{link}).")), Ok(parts), "a chat added to it");
        for length in 2..link.len() {
            let why = Parts::read(&link[..length]).expect_err(&link[..length]);
            assert!(why.contains("truncated"), "{}: {why}", &link[..length]);
        }
        let says = |fragment: &str, what: &str| {
            let why = Parts::read(fragment).expect_err(fragment);
            assert!(why.contains(what), "{why}");
        };
        says("#step=3&brotli=6.abcdef", "a later release");
        says("#deflate=six.abcdef", "damaged");
        says("#deflate=99999999.abcdef", "too long");
        for nothing in ["", "#main"] {
            assert_eq!(Parts::read(nothing), Ok(Parts::default()));
        }
        let lesson = Parts::read("#lesson=the-fence&variant=strict&step=stale").expect("a lesson");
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
            let read = Parts::read(&format!("#step=1&deflate={length}.{payload}"));
            let read = read.ok().and_then(|parts| parts.letters);
            prop_assert_eq!(read.as_deref(), payload.get(..length));
        }

        #[test]
        fn any_fragment_names_a_scenario_or_is_rejected(
            fragment in "#(lesson|variant|step|deflate)(=[0-9]{0,22}\\.?\\PC{0,6}|&deflate|&){0,5}"
        ) {
            match Parts::read(&fragment) {
                Ok(parts) => prop_assert!(parts.lesson.is_some() || parts.letters.is_some()),
                Err(error) => prop_assert!(error.contains("link"), "{error}"),
            }
        }
    }
}
