//! The clients' colors differ from each other, and from those of damage and faults, in each theme
//! and for each kind of color vision.

type Color = [f64; 3];
type Matrix = [Color; 3];

const TOKENS: &str = include_str!("../../../../assets/styles/10-tokens.css");
/// In Oklab, where black and white are 1 apart.
const DISTANCE_MIN: f64 = 0.08;

/// Acts on linear RGB. The values are from Machado, Oliveira and Fernandes (2009), at full severity.
const VISIONS: [(&str, Matrix); 4] = [
    ("full color vision", [[1.0, 0.0, 0.0], [0.0, 1.0, 0.0], [0.0, 0.0, 1.0]]),
    ("protanopia", [[0.152, 1.053, -0.205], [0.115, 0.786, 0.099], [-0.004, -0.048, 1.052]]),
    ("deuteranopia", [[0.367, 0.861, -0.228], [0.280, 0.673, 0.047], [-0.012, 0.043, 0.969]]),
    ("tritanopia", [[1.256, -0.077, -0.179], [-0.078, 0.931, 0.148], [0.005, 0.691, 0.304]]),
];
const TO_CONES: Matrix = [[0.412, 0.536, 0.051], [0.212, 0.681, 0.107], [0.088, 0.282, 0.630]];
const TO_OKLAB: Matrix = [[0.210, 0.794, -0.004], [1.978, -2.429, 0.451], [0.026, 0.783, -0.809]];

fn times(matrix: Matrix, color: Color) -> Color {
    matrix.map(|row| row.iter().zip(color).map(|(a, b)| a * b).sum())
}

/// A token's color in Oklab. `theme` counts its definitions.
fn seen(token: &str, theme: usize, vision: Matrix) -> Color {
    let hex = TOKENS.split(&format!("--{token}: #")).nth(theme + 1).unwrap();
    let srgb =
        [0, 2, 4].map(|at| f64::from(u8::from_str_radix(&hex[at..at + 2], 16).unwrap()) / 255.0);
    let linear =
        srgb.map(|c| if c <= 0.04045 { c / 12.92 } else { ((c + 0.055) / 1.055).powf(2.4) });
    let cones = times(TO_CONES, times(vision, linear).map(|c| c.clamp(0.0, 1.0)));
    times(TO_OKLAB, cones.map(f64::cbrt))
}

#[test]
fn clients_differ_from_each_other_and_from_damage_and_faults() {
    let tokens = ["client-0", "client-1", "client-2", "red", "plum"];
    let pairs = (0..3).flat_map(|a| (a + 1..tokens.len()).map(move |b| [tokens[a], tokens[b]]));
    for pair in pairs {
        for (theme, (name, vision)) in (0..3).flat_map(|theme| VISIONS.map(|it| (theme, it))) {
            let [a, b] = pair.map(|token| seen(token, theme, vision));
            let distance = a.iter().zip(b).map(|(a, b)| (a - b).powi(2)).sum::<f64>().sqrt();
            assert!(distance >= DISTANCE_MIN, "{pair:?} in theme {theme} with {name}: {distance}");
        }
    }
}
