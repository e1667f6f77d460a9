//! Cubic Bézier curves, used for message paths.

use super::frame::Point;

/// A cubic Bézier curve: the start point, two control points, and the end point.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Curve(pub [Point; 4]);

impl Curve {
    /// The point at parameter `t`, from 0 to 1.
    pub fn at(&self, t: f64) -> Point {
        let [a, b, c, d] = self.0;
        let s = 1.0 - t;
        let mix = |a: f64, b: f64, c: f64, d: f64| {
            s * s * s * a + 3.0 * s * s * t * b + 3.0 * s * t * t * c + t * t * t * d
        };
        Point::new(mix(a.x, b.x, c.x, d.x), mix(a.y, b.y, c.y, d.y))
    }

    /// SVG path data for the curve from 0 to `t`, split with de Casteljau's algorithm.
    pub fn path_until(&self, t: f64) -> String {
        let [a, b, c, d] = self.0;
        let mix = |p: Point, q: Point| Point::new(p.x + (q.x - p.x) * t, p.y + (q.y - p.y) * t);
        let (ab, bc, cd) = (mix(a, b), mix(b, c), mix(c, d));
        let (abc, bcd) = (mix(ab, bc), mix(bc, cd));
        let end = mix(abc, bcd);
        format!(
            "M{:.1} {:.1}C{:.1} {:.1} {:.1} {:.1} {:.1} {:.1}",
            a.x, a.y, ab.x, ab.y, abc.x, abc.y, end.x, end.y
        )
    }

    /// The direction of the tangent at `t`, in degrees.
    pub fn angle(&self, t: f64) -> f64 {
        let (p, q) = (self.at((t - 0.02).max(0.0)), self.at((t + 0.02).min(1.0)));
        (q.y - p.y).atan2(q.x - p.x).to_degrees()
    }
}
