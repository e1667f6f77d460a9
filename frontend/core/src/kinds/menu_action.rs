//! Manual actions that the user can have a client perform, expressed as script commands.

/// A control in an action menu.
pub enum MenuAction {
    /// A button that runs a fixed command.
    Button {
        /// The button's text.
        label: String,
        /// The script command to run.
        command: String,
    },
    /// A number input and a button that runs a command with that number.
    Number {
        /// The button's text.
        label: String,
        /// The input's accessible label.
        field: String,
        /// The command prefix, to which the number is appended.
        command: String,
    },
}

/// Creates a [`MenuAction::Button`].
pub fn button(label: impl Into<String>, command: String) -> MenuAction {
    MenuAction::Button { label: label.into(), command }
}
