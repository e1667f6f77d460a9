//! Draws the card at the foot of each column, which shows the present state of its nodes.

use protocol::ids::{NodeId, ObjectKind};

use super::{Grid, Metrics};
use crate::kinds;
use crate::kinds::card::{Card, Detail, Icon, Moment};
use crate::layout::columns::Column;
use crate::layout::measure;
use crate::layout::shape::{Group, Rect, circle, fence};
use crate::playback::{Snapshot, Tone};

const N_LINES: usize = 2;
/// The room below the last baseline.
const PADDING: f64 = 7.0;
const ICON_WIDTH: f64 = 28.0;

/// The card of a column, and of each of its members.
fn contents<'a>(
    grid: &Grid,
    column: &'a Column,
    moment: Moment<'_>,
) -> (Card, Vec<(&'a NodeId, Card)>) {
    let member = |node| (node, kinds::card(node, moment, &grid.transfers));
    let members: Vec<_> = column.nodes.iter().map(member).collect();
    let mut card = match members.as_slice() {
        [(_, only)] => only.clone(),
        _ => kinds::card::shared(&members, moment),
    };
    wrap_value(&mut card, grid.metrics.text, text_width(grid, column));
    (card, members)
}

fn text_width(grid: &Grid, column: &Column) -> f64 {
    grid.card_area(column).width * 0.93
}

/// The baselines of a card's title, its value and its line number `n`, from the card's top.
fn baselines(card: &Card, metrics: Metrics, n: usize) -> [f64; 3] {
    let leading = if metrics.is_compact { 1.0 } else { 2.0 };
    let line = metrics.text + leading;
    let value = 2.0 * line + 5.0;
    let funds = if card.funds.is_some() { 6.0 } else { 0.0 };
    [line, value, value + funds + leading + line * (n + 1) as f64]
}

/// The height that the fullest card needs. Each has room for a line, which the clock can add.
pub(super) fn height(grid: &Grid, snapshot: &Snapshot) -> f64 {
    let moment = Moment { snapshot, now_ms: snapshot.at_ms, is_running: true };
    let need = |column: &Column| {
        let ((card, members), size) = (contents(grid, column, moment), grid.metrics.text);
        let own_need = |card: &Card| {
            let n_lines = lines(&card.details, size, text_width(grid, column), N_LINES).len();
            baselines(card, grid.metrics, n_lines.max(1) - 1)[2] + PADDING
        };
        // A member can get its own card when other rows are in view.
        members.iter().map(|(_, own)| own_need(own)).fold(own_need(&card), f64::max)
    };
    grid.columns.iter().map(need).fold(0.0, f64::max)
}

/// The groups of a column's card, from back to front.
pub fn draw(grid: &Grid, column: &Column, moment: Moment<'_>) -> Vec<Group> {
    let (card, members) = contents(grid, column, moment);
    let (area, size) = (grid.card_area(column), grid.metrics.text);
    let (x, width) = (column.x, text_width(grid, column));
    let [title_y, value_y, _] = baselines(&card, grid.metrics, 0).map(|y| area.top + y);
    let client = column.badge.or(card.holder);

    let class = if card.is_down { "state down" } else { "state" };
    let mut frame = Group::new(class, card.tone).of(client);
    frame.path("box", area.path(10.0));
    let class = if column.badge.is_some() { "title client" } else { "title" };
    frame.text(class, (x, title_y), size, column.title.clone());
    let mut groups = Vec::new();
    match column.is_shared() {
        true => {
            let row = Rect::centered(x, value_y - 15.0, width, 19.0);
            groups.extend(cells(grid, &members, row, column.spacing()));
        }
        false => value(&mut frame, &card, (x, value_y), width, size),
    }
    if let Some(shares) = card.funds {
        funds(&mut frame, shares, Rect::centered(x, value_y + 4.0, width - 12.0, 5.0));
    }
    let line_y = |n: usize| baselines(&card, grid.metrics, n)[2];
    let n_lines = (0..N_LINES).take_while(|n| line_y(*n) + PADDING <= area.height).count();
    for (n, (text, tone)) in lines(&card.details, size, width, n_lines).into_iter().enumerate() {
        let mut line = Group::new("detail", tone).of(client);
        line.text("label", (x, area.top + line_y(n)), size, text);
        groups.push(line);
    }
    elapsed(grid, column, &card).into_iter().chain([frame]).chain(groups).collect()
}

/// Fills a lock's bar as its TTL elapses.
fn elapsed(grid: &Grid, column: &Column, card: &Card) -> Option<Group> {
    let mut open = grid.bars.iter().filter_map(|bar| bar.open_lock.as_ref());
    let (_, area) = open.find(|(node, _)| column.nodes.contains(node))?;
    let Icon::Ring(left) = card.icon? else { return None };
    let mut group = Group::new("elapsed", Tone::Held).of(card.holder);
    group.path("span", Rect { height: area.height * (1.0 - left), ..*area }.path(4.0));
    Some(group)
}

/// A value that is too wide continues on the first line, because `tickets = 1…` would be wrong for 15.
fn wrap_value(card: &mut Card, size: f64, width: f64) {
    let (value, tone) = (card.value.clone(), card.tone);
    if let Some((start, end)) = value.rsplit_once(' ').filter(|_| value_width(&value, size) > width)
    {
        card.value = start.to_owned();
        card.details.insert(0, Detail { text: end.to_owned(), short: String::new(), tone });
    }
}

/// A value is bolder than the text that [`measure`] knows.
fn value_width(text: &str, size: f64) -> f64 {
    measure::sans(text, size) * 1.04
}

fn value(frame: &mut Group, card: &Card, (x, y): (f64, f64), width: f64, size: f64) {
    let large = size * 1.36;
    let fits = |size: f64, icon_width: f64| value_width(&card.value, size) + icon_width <= width;
    let icon = card.icon.filter(|_| fits(size, ICON_WIDTH));
    let icon_width = if icon.is_some() { ICON_WIDTH } else { 0.0 };
    let size = if fits(large, icon_width) { large } else { size };
    let text = measure::fit(&card.value, size, width - icon_width);
    let center = (x - (measure::sans(&text, size) + icon_width) / 2.0 + 11.0, y - 7.0);
    match icon {
        Some(Icon::Ring(left)) => {
            frame.path("ring", circle(center, 8.0));
            frame.path("ring left", arc(center, 8.0, left));
            frame.path("hand", format!("M{:.1} {:.1}v-4.5m0 4.5l3 2", center.0, center.1));
        }
        Some(Icon::Fence { is_open }) => {
            frame.path(if is_open { "fence open" } else { "fence" }, fence(center))
        }
        None => {}
    }
    frame.text("value", (x + icon_width / 2.0, y), size, text);
}

/// This fraction of a circle, clockwise from its top.
fn arc((x, y): (f64, f64), r: f64, fraction: f64) -> String {
    let angle = fraction.clamp(0.0, 0.999) * std::f64::consts::TAU;
    let is_large = u8::from(fraction > 0.5);
    format!(
        "M{x:.1} {:.1}A{r} {r} 0 {is_large} 1 {:.2} {:.2}",
        y - r,
        x + r * angle.sin(),
        y - r * angle.cos()
    )
}

fn funds(frame: &mut Group, shares: [f64; 3], bar: Rect) {
    frame.path("funds", bar.path(2.5));
    let mut left = bar.left;
    for (class, share) in
        ["funds available", "funds reserved", "funds incoming"].into_iter().zip(shares)
    {
        let width = share * bar.width;
        if width > 0.0 {
            frame.path(class, Rect { left, width, ..bar }.path(1.5));
        }
        left += width;
    }
}

/// A cell for each member that fits, with the initial of its lock's holder or of its own name. The
/// cells are below their lifelines, unless the `spacing` of those is too tight for a letter.
fn cells(grid: &Grid, members: &[(&NodeId, Card)], row: Rect, spacing: f64) -> Vec<Group> {
    let size = grid.metrics.text;
    let shown = &members[..members.len().min((row.width / (size + 1.0)) as usize)];
    let pitch = (row.width / shown.len() as f64).min(spacing.max(row.height));
    let cell = |(position, (node, card)): (usize, &(&NodeId, Card))| {
        let x =
            row.left + row.width / 2.0 + (position as f64 - (shown.len() - 1) as f64 / 2.0) * pitch;
        let own = grid.names.badge(node.name()).filter(|_| node.is_client());
        let (client, name) = (own.or(card.holder), grid.names.short(node));
        let initial = match node.object_kind() {
            None | Some(ObjectKind::Server) => client.map(|badge| badge.letter),
            // Numbered names, such as `shard-1`, differ at their end.
            _ => {
                node.name().chars().next_back().filter(char::is_ascii_digit).or(name.chars().next())
            }
        };
        let class = if card.is_down { "cell down" } else { "cell" };
        let mut group = Group::new(class, card.tone).of(client);
        group.path("box", Rect::centered(x, row.top, pitch - 3.0, row.height).path(4.0));
        let baseline = row.top + row.height / 2.0 + size * 0.35;
        group.text("label", (x, baseline), size, initial.map(String::from).unwrap_or_default());
        group
    };
    shown.iter().enumerate().map(cell).collect()
}

/// The details that fit. One that is too wide even in its short form continues on the next line.
fn lines(details: &[Detail], size: f64, width: f64, n_max: usize) -> Vec<(String, Tone)> {
    let fits = |text: &str| measure::sans(text, size) <= width;
    let mut lines = Vec::new();
    for Detail { text, short, tone } in details {
        let text = if fits(text) || short.is_empty() { text } else { short };
        let mut breaks = text.match_indices(' ').map(|(at, _)| at);
        match breaks.rfind(|at| fits(&text[..*at])).filter(|_| !fits(text)) {
            Some(at)
                if lines.len() + 2 <= n_max && (*tone != Tone::Harm || fits(&text[at + 1..])) =>
            {
                lines.push((text[..at].to_owned(), *tone));
                lines.push((measure::fit(&text[at + 1..], size, width), *tone));
            }
            // A stump would say less than nothing, and damage has a row of its own.
            _ if !fits(text) && (!lines.is_empty() || *tone == Tone::Harm) => {}
            _ => lines.push((measure::fit(text, size, width), *tone)),
        }
    }
    lines.truncate(n_max);
    lines
}
