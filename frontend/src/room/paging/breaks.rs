//! Chooses where a text's pages start. All positions are scroll offsets, in pixels.
//!
//! Invariant: each page starts where the previous one ends, at the top of a block.

/// Positions this close are equal. A zoomed page has fractional scroll offsets.
pub(super) const SLACK: i32 = 2;

/// A part of the text that a page never breaks inside, such as a paragraph or a statement.
pub(super) struct Block {
    pub(super) top: i32,
    pub(super) bottom: i32,
    /// Whether it introduces the next block, as a heading does.
    pub(super) leads_in: bool,
}

pub(super) struct Layout {
    /// The height of a page.
    pub(super) height: i32,
    blocks: Vec<Block>,
    /// No page starts at or after this position.
    end: i32,
}

impl Layout {
    pub(super) fn new(height: i32) -> Self {
        Self { height, blocks: Vec::new(), end: i32::MAX }
    }

    /// Appends a block. Blocks that are side by side become one.
    pub(super) fn push(&mut self, block: Block) {
        match self.blocks.split_last_mut() {
            Some((last, earlier)) if block.top < last.bottom - SLACK => {
                let free_from = earlier.last().map_or(i32::MIN, |above| above.bottom);
                last.top = last.top.min(block.top.max(free_from));
                last.bottom = last.bottom.max(block.bottom);
            }
            _ => self.blocks.push(block),
        }
    }

    /// Leaves out the pages that would only show what is below `position`.
    pub(super) fn end_at(&mut self, position: i32) {
        let block = self.blocks.iter().find(|block| block.bottom > position);
        self.end = block.map_or(position, |block| block.top);
    }

    /// The top of the first block that is left off the page at `position`.
    pub(super) fn break_after(&self, position: i32) -> Option<i32> {
        let later = self.blocks.get(1..)?;
        let later = &later[later.partition_point(|block| block.top <= position + SLACK)..];
        let cut = later.iter().position(|block| block.bottom > position + self.height)?;
        let moves_along =
            |block: &&Block| block.leads_in && later[cut].bottom - block.top <= self.height;
        Some(later[..cut].iter().rev().take_while(moves_along).last().unwrap_or(&later[cut]).top)
    }

    pub(super) fn next_page(&self, position: i32) -> Option<i32> {
        self.break_after(position).filter(|start| *start < self.end)
    }

    pub(super) fn previous_page(&self, position: i32) -> Option<i32> {
        self.pages().into_iter().rfind(|start| *start < position - SLACK)
    }

    /// Where each page starts.
    pub(super) fn pages(&self) -> Vec<i32> {
        std::iter::successors(Some(0), |start| self.next_page(*start)).collect()
    }

    /// The index of the page that starts at `position`.
    pub(super) fn page_at(&self, position: i32) -> Option<usize> {
        self.pages().iter().position(|start| (start - position).abs() <= SLACK)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Stacks blocks of these heights on pages of height 100. A negative height is a heading.
    fn stack(heights: &[i32]) -> Layout {
        let (mut layout, mut top) = (Layout::new(100), 0);
        for height in heights {
            layout.push(Block { top, bottom: top + height.abs(), leads_in: *height < 0 });
            top += height.abs();
        }
        layout
    }

    #[test]
    fn a_block_that_does_not_fit_starts_the_next_page() {
        assert_eq!(stack(&[]).pages(), [0]);
        assert_eq!(stack(&[40, 60]).pages(), [0]);
        assert_eq!(stack(&[40, 40, 40, 70, 30]).pages(), [0, 80, 120]);
    }

    #[test]
    fn a_page_starts_above_the_taller_of_two_neighbors() {
        let mut layout = stack(&[90]);
        layout.push(Block { top: 96, bottom: 114, leads_in: false });
        layout.push(Block { top: 90, bottom: 120, leads_in: false });
        assert_eq!(layout.pages(), [0, 90]);
    }

    #[test]
    fn a_heading_stays_with_its_text_if_both_fit() {
        assert_eq!(stack(&[60, -10, -10, 50]).pages(), [0, 60]);
        assert_eq!(stack(&[60, -20, 90]).pages(), [0, 80]);
    }

    #[test]
    fn turning_from_between_two_pages_skips_nothing() {
        let layout = stack(&[40; 6]);
        assert_eq!((layout.page_at(80), layout.page_at(100)), (Some(1), None));
        assert_eq!((layout.previous_page(100), layout.next_page(100)), (Some(80), Some(200)));
        assert_eq!((layout.previous_page(0), layout.next_page(160)), (None, None));
    }

    #[test]
    fn controls_after_the_text_get_no_page() {
        let mut layout = stack(&[90, 30, 90]);
        layout.end_at(95);
        assert_eq!((layout.pages(), layout.break_after(0)), (vec![0], Some(90)));
    }
}
