//! Generates anonymous names for attendees.

use super::AttendeeId;

const ADJECTIVES: [&str; 32] = [
    "calm", "quick", "bright", "quiet", "bold", "kind", "wise", "merry", "brave", "gentle", "keen",
    "lucky", "sunny", "swift", "tidy", "warm", "witty", "clever", "eager", "fair", "happy",
    "jolly", "lively", "noble", "patient", "proud", "ready", "steady", "sure", "tall", "young",
    "early",
];
const ANIMALS: [&str; 32] = [
    "heron", "otter", "finch", "badger", "crane", "hare", "owl", "seal", "robin", "lynx", "swan",
    "beaver", "falcon", "marten", "plover", "stork", "tern", "viper", "wren", "bison", "dolphin",
    "eagle", "ferret", "goose", "ibis", "jay", "kestrel", "lark", "moose", "newt", "panda",
    "quail",
];

/// An attendee's nickname, such as `calm heron`. Unique within a room: once every name has been
/// used, a number follows it.
pub fn name_of(attendee: AttendeeId) -> String {
    let number = attendee.saturating_sub(1) as usize;
    let adjective = number % ADJECTIVES.len();
    let animal = (number / ADJECTIVES.len() + number) % ANIMALS.len();
    let name = format!("{} {}", ADJECTIVES[adjective], ANIMALS[animal]);
    match number / (ADJECTIVES.len() * ANIMALS.len()) {
        0 => name,
        n_earlier => format!("{name} {}", n_earlier + 1),
    }
}
