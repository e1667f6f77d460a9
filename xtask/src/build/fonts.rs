//! The page's fonts, from npm packages, under names that may be cached for ever.
//!
//! Invariant: exactly the fonts that the styles or index.html name are served,
//! each family with its license. A name that no package has is an error: it
//! would be a silent fallback to another typeface.
//!
//! A font has what the site can show: ASCII, every other character of the sources,
//! and the weights from 400 to 700. That is less than half of the whole font. A name
//! that ends in `-first` is the same font once more with only the characters of the
//! `unicode-range` behind it: what the first page shows.

use std::collections::{BTreeMap, BTreeSet};
use std::fs;
use std::io::Write as _;
use std::path::{Path, PathBuf};
use std::process::Stdio;

use anyhow::{Context as _, Result, bail};

use crate::fingerprint::{self, Fingerprint, MANIFESTS, Stamp};
use crate::project::Project;
use serde_json::json;

const PACKAGES: &str = "node_modules/@fontsource-variable";
const FAMILIES: &[&str] = &["inter", "source-serif-4", "jetbrains-mono"];
const PREFIX: &str = "/fonts/";
const SUFFIX: &str = ".woff2";
/// At the end of the name of a font that is cut for the first page.
const FIRST: &str = "-first";

/// What the page can show is somewhere in these.
const TEXTS: &[&str] = &["docs", "frontend", "lessons", "worker/protocol/src"];
/// The lightest and the heaviest weight of the styles.
const WEIGHTS: [u32; 2] = [400, 700];

/// Old and new address of each font.
pub(crate) type Renames = Vec<(String, String)>;

/// Copies the fonts that `texts` name to `dist/fonts/`, hash in the name.
pub(crate) fn copy(project: &Project, dist: &Path, texts: &[&str]) -> Result<Renames> {
    let folder = dist.join("fonts");
    fs::create_dir_all(&folder)?;
    for family in FAMILIES {
        let license = project.path(PACKAGES).join(family).join("LICENSE");
        fs::copy(&license, folder.join(format!("{family}-LICENSE.txt")))
            .with_context(|| format!("cannot copy {}", license.display()))?;
    }
    let mut characters = BTreeMap::new();
    for name in texts.iter().flat_map(|text| names_in(text)) {
        let cut = texts.iter().find_map(|text| range_behind(text, &name));
        characters.insert(name, cut);
    }
    let subsets = subsets(project, &characters)?;
    let mut renames = Renames::new();
    for name in characters.into_keys() {
        let bytes = fs::read(subsets.join(format!("{name}{SUFFIX}")))?;
        let hashed = format!("{name}-{}{SUFFIX}", fingerprint::of_bytes(&bytes));
        fs::write(folder.join(&hashed), &bytes)?;
        renames.push((format!("{PREFIX}{name}{SUFFIX}"), format!("{PREFIX}{hashed}")));
    }
    Ok(renames)
}

/// The folder with the fonts cut down; made anew only when something about them changed.
fn subsets(project: &Project, names: &BTreeMap<String, Option<String>>) -> Result<PathBuf> {
    let whole = characters(project)?;
    let mut fingerprint = Fingerprint::new(concat!(file!(), " 2"))
        .inputs(project, MANIFESTS)?
        .inputs(project, &["xtask/src/build/fonts.mjs"])?;
    let folder = project.scratch("fonts");
    let mut fonts = Vec::new();
    for (name, cut) in names {
        let text = match (name.strip_suffix(FIRST), cut) {
            (None, _) => &whole,
            (Some(_), Some(cut)) => cut,
            (Some(_), None) => bail!("{name} has no `unicode-range` behind it in the styles"),
        };
        fingerprint = fingerprint.text(name).text(text);
        let to = folder.join(format!("{name}{SUFFIX}"));
        let from = locate(project, name.trim_end_matches(FIRST))?;
        fonts.push(json!({ "from": from, "to": to, "text": text }));
    }
    let stamp = Stamp::new(project, "fonts", fingerprint.finish());
    if stamp.is_fresh(&folder) {
        return Ok(folder);
    }
    fs::create_dir_all(&folder)?;
    let order = json!({ "weights": WEIGHTS, "fonts": fonts });
    let mut child = project
        .command("node")
        .arg(project.path("xtask/src/build/fonts.mjs"))
        .stdin(Stdio::piped())
        .spawn()
        .context("could not run node")?;
    child.stdin.take().context("node has no input")?.write_all(order.to_string().as_bytes())?;
    if !child.wait()?.success() {
        bail!("font subsetting failed; see the output above");
    }
    stamp.write()?;
    Ok(folder)
}

/// ASCII, and every other character of the texts.
fn characters(project: &Project) -> Result<String> {
    let mut found: BTreeSet<char> = (' '..='~').collect();
    for folder in TEXTS {
        for file in fingerprint::files_below(&project.path(folder))? {
            let text = fs::read_to_string(&file)
                .with_context(|| format!("cannot read {}", file.display()))?;
            found.extend(text.chars().filter(|c| !c.is_control()));
        }
    }
    Ok(found.into_iter().collect())
}

fn locate(project: &Project, name: &str) -> Result<PathBuf> {
    for family in FAMILIES {
        let file =
            project.path(PACKAGES).join(family).join("files").join(format!("{name}{SUFFIX}"));
        if name.starts_with(family) && file.is_file() {
            return Ok(file);
        }
    }
    bail!(
        "no font package has {name}{SUFFIX}: look in {PACKAGES}/*/files \
         (e.g. inter-latin-wght-normal{SUFFIX})"
    )
}

/// The characters of the `unicode-range` that follows the font's name in the styles.
fn range_behind(css: &str, name: &str) -> Option<String> {
    let (_, rest) = css.split_once(&format!("{PREFIX}{name}{SUFFIX}"))?;
    let rule = rest.split('}').next()?;
    let (_, ranges) = rule.split_once("unicode-range:")?;
    let mut characters = String::new();
    for range in ranges.split(';').next()?.split(',') {
        let range = range.trim().trim_start_matches(['U', 'u', '+']);
        let (from, to) = range.split_once('-').unwrap_or((range, range));
        let number = |text| u32::from_str_radix(text, 16).ok();
        characters.extend((number(from)?..=number(to)?).filter_map(char::from_u32));
    }
    Some(characters)
}

/// The `name` of every `/fonts/name.woff2` in a text.
fn names_in(text: &str) -> BTreeSet<String> {
    text.match_indices(PREFIX)
        .filter_map(|(at, _)| {
            let rest = &text[at + PREFIX.len()..];
            let is_name = |c: char| c.is_ascii_alphanumeric() || c == '-';
            let end = rest.find(|c| !is_name(c))?;
            rest[end..].starts_with(SUFFIX).then(|| rest[..end].to_owned())
        })
        .collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn finds_each_font_once() {
        let css = "src:url(/fonts/inter-latin-wght-normal.woff2) format('woff2');\
                   src:url('/fonts/inter-latin-wght-normal.woff2'); url(/fonts/x.ttf) /fonts/";
        let names: Vec<String> = names_in(css).into_iter().collect();
        assert_eq!(names, ["inter-latin-wght-normal"]);
    }

    #[test]
    fn a_character_of_the_first_page_has_one_font() {
        let css = include_str!("../../../assets/styles/12-first-fonts.css");
        for name in names_in(css) {
            let Some(first) = name.strip_suffix(FIRST) else { continue };
            let both = [first, &name].map(|name| range_behind(css, name).expect("a range"));
            let all: BTreeSet<char> = both.iter().flat_map(|range| range.chars()).collect();
            assert_eq!(all.len(), both.concat().chars().count(), "{name}: twice");
            assert!((' '..='~').all(|letter| all.contains(&letter)), "{name}: nowhere");
        }
    }

    #[test]
    fn a_range_is_the_one_of_its_own_rule() {
        let css = "@font-face{src:url(/fonts/a.woff2)}\
                   @font-face{src:url(/fonts/a-first.woff2);unicode-range:U+41-43,U+B7}";
        assert_eq!(range_behind(css, "a"), None);
        assert_eq!(range_behind(css, "a-first").as_deref(), Some("ABC·"));
    }
}
