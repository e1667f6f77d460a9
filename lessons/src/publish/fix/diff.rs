//! A line diff of two short texts, by longest common subsequence.

/// How many unchanged lines to show on each side of a change.
const CONTEXT: usize = 2;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Row<'a> {
    Unchanged(&'a str),
    Removed(&'a str),
    Added(&'a str),
    /// Unchanged lines that are not shown.
    Gap,
}

/// The changes with their context. The first line, a function's signature, is always shown.
pub(super) fn rows<'a>(old: &'a [String], new: &'a [String]) -> Vec<Row<'a>> {
    let all = compare(old, new);
    let is_shown = |index: usize| {
        let nearby = &all[index.saturating_sub(CONTEXT)..all.len().min(index + CONTEXT + 1)];
        index == 0 || nearby.iter().any(|row| !matches!(row, Row::Unchanged(_)))
    };
    let indices: Vec<usize> = (0..all.len()).collect();
    let mut rows = Vec::new();
    for run in indices.chunk_by(|a, b| is_shown(*a) == is_shown(*b)) {
        // Hiding a single line would save no space.
        if is_shown(run[0]) || run.len() == 1 {
            rows.extend(run.iter().map(|index| all[*index]));
        } else {
            rows.push(Row::Gap);
        }
    }
    rows
}

fn compare<'a>(old: &'a [String], new: &'a [String]) -> Vec<Row<'a>> {
    // `common[i][j]` is the number of lines that `old[i..]` and `new[j..]` share.
    let mut common = vec![vec![0_usize; new.len() + 1]; old.len() + 1];
    for i in (0..old.len()).rev() {
        for j in (0..new.len()).rev() {
            common[i][j] = if old[i] == new[j] {
                common[i + 1][j + 1] + 1
            } else {
                common[i + 1][j].max(common[i][j + 1])
            };
        }
    }
    let (mut i, mut j, mut rows) = (0, 0, Vec::new());
    while i < old.len() || j < new.len() {
        if old.get(i) == new.get(j) {
            rows.push(Row::Unchanged(&old[i]));
            (i, j) = (i + 1, j + 1);
        } else if i < old.len() && common[i + 1][j] == common[i][j] {
            rows.push(Row::Removed(&old[i]));
            i += 1;
        } else {
            rows.push(Row::Added(&new[j]));
            j += 1;
        }
    }
    rows
}
