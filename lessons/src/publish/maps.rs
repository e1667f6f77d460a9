//! Builds the maps of a lesson's `## map SUBJECT` and `## designs SUBJECT` sections.

use protocol::ids::NodeId;

use super::directive::Directive;
use super::page::{MapText, Page, fenced_block};
use super::simulate;
use crate::lesson::{Designs, Frame, Map, Place};
use script::{Script, parse};

/// The most columns and rows that a phone can show.
const GRID_MAX: (u8, u8) = (5, 3);

/// The map in each variant, if the lesson has one.
pub(super) fn read(page: &Page, script: &Script) -> Result<Vec<(String, Map)>, String> {
    page.map.as_ref().map_or(Ok(Vec::new()), |text| of_variants(text, script))
}

pub(super) fn designs(page: &Page) -> Result<Designs, String> {
    let text = page.designs.as_ref().ok_or("add `## designs SUBJECT`")?;
    let (_, source) = fenced_block(&page.designs_script)?;
    let script = parse(source).map_err(|error| error.to_string())?;
    if script.steps.len() != 2 {
        return Err("write one step that sets the scene, and one with the fault".to_owned());
    }
    let maps = of_variants(text, &script)?.into_iter().map(|(_, map)| map).collect();
    match simulate::problems("script", Ok(script)).join("\n") {
        problems if problems.is_empty() => Ok(Designs { script: source.to_owned(), maps }),
        problems => Err(problems),
    }
}

fn of_variants(text: &MapText, script: &Script) -> Result<Vec<(String, Map)>, String> {
    let MapText { subject, directives } = text;
    let subject = subject.parse().map_err(
        |_| "the subjects are transfers, funds, agreement, recovery, quorum and partition",
    )?;
    let empty = Map { subject, places: Vec::new(), frames: Vec::new() };
    let mut maps: Vec<_> =
        script.variants.iter().map(|it| (it.id.clone(), empty.clone())).collect();
    for directive in directives {
        if let Some(id) = directive.only.0.iter().find(|id| maps.iter().all(|it| it.0 != **id)) {
            return Err(format!("{id} is not a variant"));
        }
        for (_, map) in maps.iter_mut().filter(|(variant, _)| directive.only.includes(variant)) {
            add(map, directive, script)
                .map_err(|problem| format!("@{} {}: {problem}", directive.name, directive.value))?;
        }
    }
    Ok(maps)
}

fn add(map: &mut Map, directive: &Directive, script: &Script) -> Result<(), String> {
    let (words, title) = directive.pair()?;
    let (words, title): (Vec<_>, _) = (words.split(' ').collect(), title.to_owned());
    match (directive.name.as_str(), words.as_slice()) {
        ("box", [name, column, row]) => {
            let node = node(name, script)?;
            let cell = (index(column, GRID_MAX.0)?, index(row, GRID_MAX.1)?);
            if map.places.iter().any(|other| other.cell == cell || other.node == node) {
                return Err("another box has this cell or this name".to_owned());
            }
            map.places.push(Place { node, title, cell });
        }
        ("frame", names) => {
            let member = |name: &&str| {
                let place = map.places.iter().find(|place| place.node.name() == *name);
                place.map(|it| it.node.clone()).ok_or_else(|| format!("{name} has no box above"))
            };
            let members = names.iter().map(member).collect::<Result<_, _>>()?;
            map.frames.push(Frame { title, members });
        }
        _ => return Err("write @box NAME COLUMN ROW: TITLE, or @frame NAMES: TITLE".to_owned()),
    }
    Ok(())
}

fn node(name: &str, script: &Script) -> Result<NodeId, String> {
    let declared = script.declarations.nodes().find(|node| node.name() == name);
    let platform = (name == "platform").then_some(NodeId::Lab);
    declared.or(platform).ok_or_else(|| format!("the script does not declare {name}"))
}

/// An author counts from 1.
fn index(text: &str, max: u8) -> Result<u8, String> {
    let number = text.parse::<u8>().ok().filter(|number| (1..=max).contains(number));
    number.map(|number| number - 1).ok_or_else(|| format!("{text} is not from 1 to {max}"))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::publish::Source;
    use script::parse;

    #[test]
    fn designs_must_end_as_their_script_asserts() {
        let source = Source::read("the-coordinator-dies").unwrap();
        let edited = source.markdown.replace("[shared] crash tx-3", "[own] crash tx-3");
        assert!(designs(&Page::parse(&edited).unwrap()).unwrap_err().contains("frank.balance"));
    }

    #[test]
    fn a_malformed_map_is_rejected() {
        let source = Source::read("blast-radius").unwrap();
        for (from, to, problem) in [
            ("map transfers", "map money", "the subjects are"),
            ("@box bob 3 1", "@box bob 1 1", "another box"),
            ("@box bob 3 1", "@box alice 3 1", "another box"),
            ("@box bob 3 1", "@box bob 3 4", "not from 1 to 3"),
            ("@box bob 3 1", "@box rob 3 1", "does not declare rob"),
            ("@box bob 3 1", "@box bob 3", "write @box"),
            ("@frame [own] tx-1", "@frame [own] App", "App has no box"),
            ("@frame [own] tx-1", "@frame [typo] tx-1", "not a variant"),
        ] {
            let page = Page::parse(&source.markdown.replace(from, to)).unwrap();
            let found = read(&page, &parse(&source.script).unwrap()).unwrap_err();
            assert!(found.contains(problem), "{found}");
        }
    }
}
