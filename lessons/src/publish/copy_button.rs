//! The Copy button of code blocks, recipes and fixes.

/// Copies the code of the enclosing `.sql` block. Shown only if the Clipboard API is available.
pub(super) const COPY_BUTTON: &str = "<p class=\"copying\">\
    <button class=\"button small\" type=\"button\">Copy</button>\
    <span role=\"status\"></span></p>";
