use std::collections::{BTreeMap, BTreeSet};

use rand_xoshiro::SplitMix64;
use rand_xoshiro::rand_core::{Rng as _, SeedableRng as _};

use super::*;

#[test]
fn seeded_operations_give_what_a_b_tree_gives() {
    let mut random = SplitMix64::seed_from_u64(1);
    let (mut map, mut tree) = (SortedMap::new(), BTreeMap::new());
    let (mut set, mut tree_set) = (SortedSet::new(), BTreeSet::new());
    for value in 0..2_000_u64 {
        let key = random.next_u64() % 24;
        match random.next_u64() % 3 {
            0 => {
                assert_eq!(map.insert(key, value), tree.insert(key, value));
                assert_eq!(set.insert(key), tree_set.insert(key));
            }
            1 => {
                assert_eq!(map.remove(&key), tree.remove(&key));
                assert_eq!(set.remove(&key), tree_set.remove(&key));
            }
            _ => assert_eq!(map.entry(key).or_insert(value), tree.entry(key).or_insert(value)),
        }
        let key = random.next_u64() % 24;
        assert_eq!((map.get(&key), set.contains(&key)), (tree.get(&key), tree_set.contains(&key)));
        assert_eq!(map.floor(&key), tree.range(..=key).next_back());
        assert!(map.iter().eq(&tree) && set.iter().eq(&tree_set));
    }
    let (own, other) = (serde_json::json!([map, set]), serde_json::json!([tree, tree_set]));
    assert_eq!(own, other);
}

#[test]
fn unsorted_input_is_sorted_and_its_last_duplicate_wins() {
    let text = r#"[{"b":1,"a":2,"b":3},[2,1,2]]"#;
    let read: (SortedMap<String, u8>, SortedSet<u8>) = serde_json::from_str(text).unwrap();
    assert_eq!(serde_json::to_string(&read).unwrap(), r#"[{"a":2,"b":3},[1,2]]"#);
}
