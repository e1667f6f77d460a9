//! The logic of the sandbox's editor, and of `fencepost search`.
//!
//! | Module | Job |
//! |---|---|
//! | [`findings`] | What the search has found, and which text that is about |
//! | [`verdict`] | Words a search's result, with its bounds |
//! | [`completion`] | What can be typed at the cursor |
//! | [`edits`] | The changes that a checkbox or a completion makes to a file |
//! | [`gutter`] | Ties a run to the lines of its file |
//! | [`printout`] | A result for a terminal or a pull request |

pub mod completion;
pub mod edits;
pub mod findings;
pub mod gutter;
pub mod printout;
#[cfg(test)]
mod tests;
pub mod verdict;
