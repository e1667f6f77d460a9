//! The wide layout: columns of clients, then leases or coordinators, then stores. Quorum members
//! get rows above the columns.

use protocol::ids::NodeId;

use super::groups::{Groups, card, lines, ring};
use super::narrow::Rows;
use super::track::{Cell, Span, arrange, length};
use crate::layout::frame::{Frame, Point};
use crate::layout::placement::Placed;

/// The extra gap that fans out the arrows to a column or a quorum, where there is room.
const SPREAD: f64 = 72.0;

struct Column {
    /// The horizontal extent.
    across: Cell,
    nodes: Vec<NodeId>,
    /// The vertical extent of each node.
    cells: Vec<Cell>,
}

impl Column {
    /// `spacing` is the ideal vertical gap between the cards' labels and the next cards.
    fn new(nodes: &[NodeId], gap: Span, width: Span, spacing: f64) -> Self {
        let spread = |node: &NodeId| if node.is_client() { 0.0 } else { SPREAD };
        let cells = nodes.iter().map(|node| Cell {
            gap: Span(0.0, spacing),
            spread: spread(node),
            ..card(node)
        });
        let across = Cell { gap, size: width, ..Cell::default() };
        Self { across, nodes: nodes.to_vec(), cells: cells.collect() }
    }
}

/// The plan of a wide diagram.
pub(super) struct Columns {
    quorum: Rows,
    columns: Vec<Column>,
}

impl Columns {
    pub(super) fn new(groups: &Groups) -> Self {
        let mut quorum = Rows::default();
        // An acceptor's title is longer than a lock server's.
        quorum.add_quorum(
            &groups.quorum,
            Span(104.0, if groups.has_transfers { 168.0 } else { 140.0 }),
        );
        let columns = if groups.has_transfers { transfers(groups) } else { leases(groups) };
        Self { quorum, columns }
    }

    fn across(&self) -> Vec<Cell> {
        self.columns.iter().map(|column| column.across).collect()
    }

    /// The quorum rows, then the columns as one cell.
    fn bands(&self) -> [Cell; 2] {
        let quorum = self.quorum.size().1;
        let gap = if quorum.0 > 0.0 { Span(16.0, 36.0) } else { Span::default() };
        let mut size = Span::default();
        for column in &self.columns {
            size = size.max(length(&column.cells));
        }
        [
            Cell { size: quorum, ..Cell::default() },
            Cell { gap, size, spread: SPREAD, ..Cell::default() },
        ]
    }

    /// The width and height.
    pub(super) fn size(&self) -> (Span, Span) {
        (length(&self.across()).max(self.quorum.size().0), length(&self.bands()))
    }

    pub(super) fn place(&self, area: Frame) -> Vec<Placed> {
        let bands = arrange(&self.bands(), area.top(), area.bottom());
        let band = |(y, height): (f64, f64)| Frame {
            middle: Point::new(area.middle.x, y),
            height,
            ..area
        };
        let (above, below) = (band(bands[0]), band(bands[1]));
        // Without a quorum, the columns may spread over the whole height.
        let below = if above.height > 0.0 { below } else { area };
        let mut placed = Vec::new();
        let across = arrange(&self.across(), area.left(), area.right());
        for (column, (x, width)) in self.columns.iter().zip(across) {
            let down = arrange(&column.cells, below.top(), below.bottom());
            for (node, (y, height)) in column.nodes.iter().zip(down) {
                let frame = Frame { middle: Point::new(x, y), width, height };
                placed.push(Placed { node: node.clone(), frame });
            }
        }
        placed.extend(self.quorum.place(above));
        placed
    }
}

fn client_columns(nodes: &[NodeId], spacing: f64) -> Vec<Column> {
    let column = |nodes| Column::new(nodes, Span(24.0, 40.0), Span(132.0, 148.0), spacing);
    lines(nodes, 4).map(column).collect()
}

/// Clients, a ring for each lease, and stores.
fn leases(groups: &Groups) -> Vec<Column> {
    let mut columns = client_columns(&groups.clients, 84.0);
    let has_stores = !groups.stores.is_empty();
    if let (Some(clients), true) = (columns.first_mut(), has_stores && !groups.leases.is_empty()) {
        // The clients stand lower than the rings, so that their requests to the stores run straight.
        clients.cells[0].before = Span(0.0, 140.0);
    }
    for (index, lease) in groups.leases.iter().enumerate() {
        let gap = if has_stores || index > 0 { Span(64.0, 150.0) } else { Span(200.0, 320.0) };
        let mut column = Column::new(core::slice::from_ref(lease), gap, ring().size, 0.0);
        // A ring stays at the top, so that requests to the stores pass below it.
        let below = if has_stores { Span(60.0, 230.0) } else { Span::default() };
        column.cells = vec![Cell { after: ring().after.plus(below), ..ring() }];
        column.across.after = Span::fixed(24.0);
        columns.push(column);
    }
    if has_stores {
        let has_leases = !groups.leases.is_empty();
        // The gap fits a fence, and the names beside its plates.
        let gap = if has_leases { Span(104.0, 124.0) } else { Span(230.0, 380.0) };
        let mut column = Column::new(&groups.stores, gap, Span(190.0, 212.0), 24.0);
        if let ([only], true) = (column.cells.as_mut_slice(), has_leases) {
            only.before = Span(80.0, 160.0);
            // The verdict goes below the label.
            only.after = Span::fixed(42.0);
        }
        columns.push(column);
    }
    columns
}

/// Clients with the leases between them, coordinators, and participants.
fn transfers(groups: &Groups) -> Vec<Column> {
    let (first, rest) = groups.clients.split_at(groups.clients.len().div_ceil(2));
    let mut columns = client_columns(&[first, groups.leases.as_slice(), rest].concat(), 40.0);
    let mut coordinators =
        Column::new(&groups.coordinators, Span(38.0, 140.0), Span(168.0, 196.0), 12.0);
    if let (Some(first), true) = (coordinators.cells.first_mut(), groups.has_shared_host) {
        first.before = Span::fixed(20.0);
    }
    // The gap fits a label such as "PREPARE +$30", and ideally its number and token.
    let stores = Column::new(&groups.stores, Span(124.0, 224.0), Span(160.0, 184.0), 28.0);
    columns.extend([coordinators, stores]);
    columns
}
