//! Empty, because only worker-build's second binary calls it, and that one is not compiled.
