//! Lists the stylesheets of each bundle. A sheet's number sets only its place in the cascade.

/// The names that the other sheets use in their queries. It is in no bundle.
pub(super) const BREAKPOINTS: &str = "00-breakpoints.css";

/// Declaring the fonts a second time makes the browser lay out the whole page again.
pub(super) const FONTS: &[&str] = &["11-fonts.css"];

/// What the home page needs until a panel or a dialog opens.
pub(super) const HOME: &[&str] = &[
    "10-tokens.css",
    "20-base.css",
    "21-site.css",
    "22-shell.css",
    "30-access.css",
    "30-controls.css",
    "30-state.css",
    "32-home.css",
    "32-home-path.css",
    "32-home-tracks.css",
    "32-running.css",
    "40-diagram-base.css",
    "40-diagram-held.css",
    "40-diagram-sequence.css",
    "40-stage-cards.css",
    "40-stage-code.css",
    "40-stage-controls.css",
    "40-stage-report.css",
    "43-dock.css",
];

/// What every other page adds.
pub(super) const APP: &[&str] = &[
    "31-compact-header.css",
    "31-fault-list.css",
    "31-lesson.css",
    "31-lesson-compare.css",
    "31-lesson-prose.css",
    "31-lesson-question.css",
    "31-lesson-transport.css",
    "31-lesson-tray.css",
    "31-node-controls.css",
    "33-model-checker.css",
    "34-labs.css",
    "35-reading.css",
    "35-sandbox.css",
    "35-sandbox-editor.css",
    "35-sandbox-table.css",
    "35-sandbox-versions.css",
    "35-sharing.css",
    "36-text.css",
    "38-progress.css",
    "38-reference.css",
    "38-results.css",
    "39-documents.css",
    "39-file-input.css",
    "39-status.css",
    "41-picture.css",
    "42-anatomy.css",
    "42-diagram-menu.css",
    "42-figure.css",
    "42-panels.css",
    "44-code.css",
    "44-inspector.css",
    "44-single-request.css",
    "44-stage-columns.css",
    "45-lesson-asides.css",
    "45-lesson-phone.css",
    "45-lesson-repair.css",
    "45-listing.css",
    "45-review.css",
    "45-schedule.css",
    "45-schedule-timeline.css",
    "47-present.css",
];

/// What only rooms and challenges add to both.
pub(super) const ROOMS_AND_CHALLENGES: &[&str] = &[
    "37-room.css",
    "37-room-ballot.css",
    "37-room-lobby.css",
    "37-room-remote.css",
    "37-room-screens.css",
    "37-room-script.css",
    "46-challenge.css",
    "46-challenge-list.css",
    "46-takeaway.css",
    "47-challenge-small.css",
    "48-projector.css",
    "49-projector-ballot.css",
    "49-projector-slides.css",
    "49-projector-tally.css",
];

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_sheet_is_in_exactly_one_list() {
        let paths =
            test_support::files(concat!(env!("CARGO_MANIFEST_DIR"), "/../assets/styles"), "css");
        let files: Vec<_> = paths.iter().map(|path| path.file_name().unwrap()).collect();
        let mut listed = [&[BREAKPOINTS], FONTS, HOME, APP, ROOMS_AND_CHALLENGES].concat();
        listed.sort_unstable();
        assert_eq!(files, listed);
    }
}
