//! The logic of the editors in the sandbox and in lessons, and of `fencepost search`.
//!
//! | Module | Job |
//! |---|---|
//! | [`findings`] | What the search has found, and which text that is about |
//! | [`verdict`] | Words a search's result, with its bounds |
//! | [`completion`] | What can be typed at the cursor |
//! | [`edits`] | The changes that a checkbox or a completion makes to a file |
//! | [`gutter`] | Ties a run to the lines of its file |
//! | [`printout`] | A result for a terminal or a pull request |
//! | [`repair`] | Judges the function that a learner has written for a lesson's question |

pub mod completion;
pub mod edits;
pub mod findings;
pub mod gutter;
pub mod printout;
pub mod repair;
#[cfg(test)]
mod tests;
pub mod verdict;
