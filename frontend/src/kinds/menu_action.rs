//! What a reader can have a client do by hand, as commands of the script language.

/// One control of the tray.
pub(crate) enum ByHand {
    /// Does one command.
    Button {
        /// What it says.
        label: String,
        /// The command.
        command: String,
    },
    /// The same with a number that the reader types.
    Number {
        /// What its button says.
        label: String,
        /// What a screen reader says of the field.
        field: String,
        /// The command up to the number.
        command: String,
    },
}

/// One of them without a number.
pub(crate) fn button(label: impl Into<String>, command: String) -> ByHand {
    ByHand::Button { label: label.into(), command }
}
