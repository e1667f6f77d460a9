//! Empty, because worker-build declares this dependency but never calls it.
