//! Draws the card at the foot of each column, which shows the present state of its nodes.

use protocol::ids::{NodeId, ObjectKind};

use super::{Grid, Hosting};
use crate::kinds;
use crate::kinds::card::{Card, Chip, Detail, Icon, Moment};
use crate::layout::columns::Column;
use crate::layout::shape::{Group, Rect, circle, fence, snowflake};
use crate::layout::{measure, titles};
use crate::playback::{Snapshot, Tone};

/// The sizes that a card's value tries, as multiples of its text size.
const VALUE_SCALES: [f64; 3] = [1.6, 1.36, 1.15];
/// How far a lost amount lies below its line.
const FALL: f64 = 3.0;
const ICON_WIDTH: f64 = 28.0;
/// In a lower frame, as on a projector or above the open dock, the rows need all the height.
const ROOMY_HEIGHT: f64 = 460.0;
/// A narrower card stacks its buttons.
const BUTTON_ROW_WIDTH: f64 = 150.0;
const COMPACT_BUTTON_ROW_WIDTH: f64 = 118.0;
/// On a phone, the narrowest columns that can still say where their nodes run.
const CLIENT_WIDTH_MIN: f64 = 72.0;
const OBJECT_WIDTH_MIN: f64 = 95.0;

fn is_roomy(grid: &Grid) -> bool {
    !grid.metrics.is_compact && grid.view.height >= ROOMY_HEIGHT
}

/// The room below the last baseline. Buttons bring some of their own.
fn padding(grid: &Grid) -> f64 {
    if is_roomy(grid) && grid.view.buttons.is_empty() { 12.0 } else { 7.0 }
}

/// Set if the cards say where their nodes run.
fn hosting(grid: &Grid) -> Option<Hosting> {
    grid.view.hosting.filter(|_| is_roomy(grid) || grid.metrics.is_compact)
}

/// Where a column's nodes run, from the longest wording to the shortest.
fn host_labels(column: &Column, hosting: Hosting) -> &'static [&'static str] {
    match column.nodes.iter().filter(|node| node.is_client()).count() {
        0 if hosting.is_simulated => &["simulated Durable Object", "simulated object", "simulated"],
        0 if column.is_shared() => &["◆ Durable Objects", "◆ objects"],
        0 => &["◆ Durable Object", "Durable Object", "◆ object"],
        n if n < column.nodes.len() => &[],
        _ if hosting.has_own_clients || hosting.is_simulated => {
            &["in your browser", "your browser", "browser"]
        }
        _ => &["remote client", "remote"],
    }
}

fn n_buttons(grid: &Grid, column: &Column) -> usize {
    let names = grid.view.buttons.iter();
    names.filter(|name| column.nodes.iter().any(|node| node.name() == *name)).count()
}

/// On a phone, widens the columns that have two buttons, if the others can spare the room.
pub(super) fn make_room_for_buttons(grid: &mut Grid) {
    let need = |column: &Column| match (n_buttons(grid, column), column.nodes.as_slice()) {
        (2.., [_]) => COMPACT_BUTTON_ROW_WIDTH + 8.0,
        (_, [node]) => {
            let content = if node.is_client() { CLIENT_WIDTH_MIN } else { OBJECT_WIDTH_MIN };
            content.max(measure::sans(&column.title, grid.metrics.text) + 16.0)
        }
        _ => column.width,
    };
    let needs: Vec<_> = grid.columns.iter().map(need).collect();
    let spare = (grid.view.width - needs.iter().sum::<f64>()) / needs.len() as f64;
    if grid.metrics.is_compact && spare >= 0.0 && has_stacked_buttons(grid) {
        let mut left = 0.0;
        for (column, need) in grid.columns.iter_mut().zip(needs) {
            (column.width, column.x) = (need + spare, left + (need + spare) / 2.0);
            left += column.width;
        }
    }
}

fn has_stacked_buttons(grid: &Grid) -> bool {
    let row = if grid.metrics.is_compact { COMPACT_BUTTON_ROW_WIDTH } else { BUTTON_ROW_WIDTH };
    grid.columns.iter().any(|it| n_buttons(grid, it) > 1 && grid.card_area(it).width < row)
}

pub(super) fn buttons_height(grid: &Grid) -> f64 {
    match grid.metrics.is_compact {
        _ if grid.view.buttons.is_empty() => 0.0,
        _ if has_stacked_buttons(grid) => 76.0,
        true => 48.0,
        false => 42.0,
    }
}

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
    let (size, width) = (grid.metrics.text, text_width(grid, column));
    if card.holder.is_some() {
        let clients = moment.snapshot.clients.iter().map(|client| client.node.name());
        card.value = titles::shorten(&card.value, clients, size, width);
        let phrase = format!("held by {}", card.value);
        if value_width(&phrase, size * VALUE_SCALES[1]) + ICON_WIDTH <= width {
            card.value = phrase;
        }
    }
    wrap_value(&mut card, size, width);
    (card, members)
}

fn has_loss(card: &Card) -> bool {
    card.details.iter().any(|it| it.chip == Some(Chip::Lost))
}

/// On a phone, what the balance should be can take two lines above the lost amount.
fn n_lines_max(card: &Card, grid: &Grid) -> usize {
    2 + usize::from(has_loss(card) && grid.metrics.is_compact && grid.view.hosting.is_some())
}

fn text_width(grid: &Grid, column: &Column) -> f64 {
    grid.card_area(column).width * 0.93
}

/// The baselines of a card's title, its value and its line number `n`, from the card's top.
fn baselines(card: &Card, grid: &Grid, n: usize) -> [f64; 3] {
    let (leading, air) = match grid.metrics.is_compact {
        true if grid.view.hosting.is_some() => (4.0, 0.0),
        true => (1.0, 0.0),
        false if is_roomy(grid) => (4.0, 3.0),
        false => (2.0, 0.0),
    };
    let line = grid.metrics.text + leading;
    let host = if hosting(grid).is_some() { line - air } else { 0.0 };
    let value = 2.0 * (line + air) + host + 5.0;
    let funds = if card.funds.is_some() { 6.0 + air } else { 0.0 };
    [line + air, value, value + funds + f64::min(leading, 2.0) + line * (n + 1) as f64]
}

/// The height that the fullest card needs. Each has room for a line, which the clock can add.
pub(super) fn height(grid: &Grid, snapshot: &Snapshot) -> f64 {
    let moment = Moment { snapshot, now_ms: snapshot.at_ms, is_running: true };
    let need = |column: &Column| {
        let ((card, members), size) = (contents(grid, column, moment), grid.metrics.text);
        let own_need = |card: &Card| {
            let n_lines =
                lines(&card.details, size, text_width(grid, column), n_lines_max(card, grid)).len();
            let is_tight = grid.metrics.is_compact || !grid.view.buttons.is_empty();
            let fall = if has_loss(card) && is_tight { 2.0 * FALL } else { 0.0 };
            baselines(card, grid, n_lines.max(1) - 1)[2] + fall + padding(grid)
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
    let [title_y, value_y, _] = baselines(&card, grid, 0).map(|y| area.top + y);
    let client = column.badge.or(card.holder);

    let class = if card.is_down { "state down" } else { "state" };
    let mut frame = Group::new(class, card.tone).of(client);
    frame.path("box", area.path(10.0));
    let class = if column.badge.is_some() { "title client" } else { "title" };
    frame.text(class, (x, title_y), size, column.title.clone());
    let mut hosts = hosting(grid).into_iter().flat_map(|it| host_labels(column, it));
    if let Some(host) = hosts.find(|it| measure::sans(it, size) <= width) {
        frame.text("host", (x, title_y + size + 1.0), size, (*host).to_owned());
    }
    let mut groups = Vec::new();
    match column.is_shared() {
        true => {
            let row = Rect::centered(x, value_y - 15.0, width, 19.0);
            groups.extend(cells(grid, &members, row, column.spacing()));
        }
        false => value(&mut frame, &card, (x, value_y), width, grid),
    }
    if let Some(shares) = card.funds {
        funds(&mut frame, shares, Rect::centered(x, value_y + 4.0, width - 12.0, 5.0));
    }
    let line_y = |n: usize| baselines(&card, grid, n)[2];
    let n_lines = (0..n_lines_max(&card, grid))
        .take_while(|n| line_y(*n) + padding(grid) <= area.height - grid.metrics.buttons)
        .count();
    for (n, line) in lines(&card.details, size, width, n_lines).into_iter().enumerate() {
        groups.push(detail(line, (x, area.top + line_y(n)), size, width).of(client));
    }
    elapsed(grid, column, &card).into_iter().chain([frame]).chain(groups).collect()
}

fn detail(
    Detail { text, tone, chip, .. }: Detail,
    (x, y): (f64, f64),
    size: f64,
    room: f64,
) -> Group {
    let class = match chip {
        Some(Chip::Lost) => "detail lost",
        Some(Chip::Frozen) => "detail frozen",
        None => "detail",
    };
    let y = if chip == Some(Chip::Lost) { y + FALL } else { y };
    let (mut group, width) = (Group::new(class, tone), measure::sans(&text, size));
    let icon = if chip == Some(Chip::Frozen) && width + 28.0 <= room { 14.0 } else { 0.0 };
    // A frozen amount lies between the bar of funds and another line.
    let air = if chip == Some(Chip::Frozen) { 0.0 } else { 1.0 };
    let (top, height) = (y - size + 2.0 - air, size + 1.0 + 2.0 * air);
    let area = Rect::centered(x, top, room.min(width + icon + 14.0), height);
    if chip.is_some() {
        group.path("chip-box", area.path(4.0));
    }
    if icon > 0.0 {
        group.path("snowflake", snowflake((area.left + 11.0, area.center().1)));
    }
    group.text("label", (x + icon / 2.0, y), size, text);
    group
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
        (card.value, card.is_wrapped) = (start.to_owned(), true);
        card.details
            .insert(0, Detail { text: end.to_owned(), short: String::new(), tone, chip: None });
    }
}

/// A value is bolder than the text that [`measure`] knows.
fn value_width(text: &str, size: f64) -> f64 {
    measure::sans(text, size) * 1.04
}

fn value(frame: &mut Group, card: &Card, (x, y): (f64, f64), width: f64, grid: &Grid) {
    let size = grid.metrics.text;
    let fits = |size: f64, icon_width: f64| value_width(&card.value, size) + icon_width <= width;
    let icon = card.icon.filter(|_| fits(size, ICON_WIDTH));
    let icon_width = if icon.is_some() { ICON_WIDTH } else { 0.0 };
    let mut larger = VALUE_SCALES.into_iter().skip(usize::from(!is_roomy(grid)));
    let size = size
        * larger.find(|scale| !card.is_wrapped && fits(size * scale, icon_width)).unwrap_or(1.0);
    let text = measure::fit(&card.value, size, width - icon_width);
    let center = (x - (measure::sans(&text, size) + icon_width) / 2.0 + 11.0, y - 7.0);
    match icon {
        Some(Icon::Ring(left)) => {
            frame.path("ring", circle(center, 8.0));
            frame.path("ring left", arc(center, 8.0, left));
            frame.path("hand", format!("M{:.1} {:.1}v-4.5m0 4.5l3 2", center.0, center.1));
        }
        Some(Icon::Fence { is_open }) => {
            frame.path(if is_open { "fence open" } else { "fence" }, fence(center, 1.0))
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
        "M{x:.2} {:.2}A{r} {r} 0 {is_large} 1 {:.2} {:.2}",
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
fn lines(details: &[Detail], size: f64, width: f64, n_max: usize) -> Vec<Detail> {
    let fits = |text: &str| measure::sans(text, size) <= width;
    let mut lines = Vec::new();
    for detail @ Detail { text, short, tone, .. } in details {
        let line = |text| Detail { text, ..detail.clone() };
        let text = if fits(text) || short.is_empty() { text } else { short };
        let mut breaks = text.match_indices(' ').map(|(at, _)| at);
        match breaks.rfind(|at| fits(&text[..*at])).filter(|_| !fits(text)) {
            Some(at)
                if lines.len() + 2 <= n_max && (*tone != Tone::Harm || fits(&text[at + 1..])) =>
            {
                lines.push(line(text[..at].to_owned()));
                lines.push(line(measure::fit(&text[at + 1..], size, width)));
            }
            // A stump would say less than nothing, and damage has a row of its own.
            _ if !fits(text) && (!lines.is_empty() || *tone == Tone::Harm) => {}
            _ => lines.push(line(measure::fit(text, size, width))),
        }
    }
    lines.truncate(n_max);
    lines
}

#[cfg(test)]
mod tests {
    /// SVG draws nothing for an arc that ends where it starts.
    #[test]
    fn a_full_ring_ends_before_its_start_after_rounding() {
        assert_eq!(super::arc((10.049, 20.0), 8.0, 1.0), "M10.05 12.00A8 8 0 1 1 10.00 12.00");
    }
}
