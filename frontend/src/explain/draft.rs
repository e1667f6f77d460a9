//! The text and shape of a mark, before it has its nodes.

use crate::playback::summary::Ending;

#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Shape {
    Note,
    /// An arrow from the sender.
    Request(Ending),
    /// An arrow back to the sender.
    Response(Ending),
}

pub(super) struct Draft {
    pub(super) shape: Shape,
    pub(super) labels: Vec<String>,
    /// `None` uses the transcript's sentence.
    pub(super) sentence: Option<String>,
    pub(super) weight: u8,
}

impl Draft {
    pub(super) fn new(label: String, weight: u8) -> Self {
        Self { shape: Shape::Note, labels: vec![label], sentence: None, weight }
    }

    /// Adds a shorter label.
    pub(super) fn or(mut self, label: String) -> Self {
        self.labels.push(label);
        self
    }

    pub(super) fn saying(self, sentence: String) -> Self {
        Self { sentence: Some(sentence), ..self }
    }
}
