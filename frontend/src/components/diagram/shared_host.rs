//! The machine that several objects share: a frame behind them, since they die together.

use leptos::prelude::*;
use protocol::ids::NodeId;

use crate::components::diagram::context::Context;
use crate::layout::frame::{Frame, Point};
use crate::layout::placement::Layout;

/// Between the frame and what runs on the machine; at its lower end there may be words as well.
const PAD: f64 = 10.0;
const WORDS: f64 = 16.0;

/// Around all of them that are on the stage.
fn around(objects: &[NodeId], layout: &Layout) -> Option<Frame> {
    let frames = objects.iter().filter_map(|node| layout.frame(node));
    let all = frames.map(|frame| frame.grown(PAD)).reduce(|one, other| {
        let (left, right) = (one.left().min(other.left()), one.right().max(other.right()));
        let (top, bottom) = (one.top().min(other.top()), one.bottom().max(other.bottom()));
        let middle = Point::new((left + right) / 2.0, (top + bottom) / 2.0);
        Frame { middle, width: right - left, height: bottom - top }
    });
    let Frame { middle, width, height } = all?;
    let middle = Point::new(middle.x, middle.y + WORDS / 2.0);
    Some(Frame { middle, width, height: height + WORDS })
}

/// The frames of a lesson that says what runs together.
#[component]
pub(super) fn Machines(context: Context) -> impl IntoView {
    let Context { snapshot, layout, .. } = context;
    // Each with whether it is down.
    let machines = Memo::new(move |_| {
        layout.with(|layout| {
            snapshot.with(|snapshot| {
                let is_down = |node: &NodeId| {
                    snapshot.object(node).is_some_and(|object| object.condition.is_down())
                };
                let machines = snapshot.machines.iter();
                let drawn = machines.filter_map(|objects| {
                    Some((around(objects, layout)?, objects.iter().all(is_down)))
                });
                drawn.collect::<Vec<_>>()
            })
        })
    });
    move || {
        let draw = |(frame, is_down): (Frame, bool)| {
            view! {
                <g class="machine" class:down=is_down aria-hidden="true">
                    <rect x=frame.left() y=frame.top() width=frame.width height=frame.height rx="16" />
                    <text x=frame.middle.x y=frame.top() + 4.0 text-anchor="middle">"same node"</text>
                </g>
            }
        };
        machines.get().into_iter().map(draw).collect_view()
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::layout::placement::Placed;

    #[test]
    fn the_frame_is_around_those_who_are_there() {
        let node = |name: &str| NodeId::try_from(format!("transaction/{name}")).unwrap();
        let place = |name, y| Placed {
            node: node(name),
            frame: Frame { middle: Point::new(100.0, y), width: 80.0, height: 40.0 },
        };
        let nodes = vec![place("rent", 50.0), place("car", 150.0), place("late", 250.0)];
        let layout = Layout { is_narrow: false, width: 200.0, height: 300.0, zoom: 1.0, nodes };
        let frame = around(&["rent", "car", "gift"].map(node), &layout).unwrap();
        assert_eq!((frame.top(), frame.bottom()), (20.0, 196.0));
        assert_eq!((frame.left(), frame.right()), (50.0, 150.0));
        assert_eq!(around(&[node("gift")], &layout), None);
    }
}
