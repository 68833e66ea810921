//! A map of bounded size.

use std::{collections::HashMap, hash::Hash};

/// Keeps at least the `SIZE` entries that were written last, and at most twice as many.
pub(super) struct RecentMap<K, V, const SIZE: usize> {
    new: HashMap<K, V>,
    old: HashMap<K, V>,
}

impl<K, V, const SIZE: usize> Default for RecentMap<K, V, SIZE> {
    fn default() -> Self {
        Self { new: HashMap::new(), old: HashMap::new() }
    }
}

impl<K: Hash + Eq, V: Default, const SIZE: usize> RecentMap<K, V, SIZE> {
    pub fn get(&self, key: &K) -> Option<&V> {
        self.new.get(key).or_else(|| self.old.get(key))
    }

    /// The value of `key`, or a default that is added for it.
    pub fn entry(&mut self, key: K) -> &mut V {
        let earlier = self.old.remove(&key);
        if self.new.len() >= SIZE && !self.new.contains_key(&key) {
            self.old = std::mem::take(&mut self.new);
        }
        self.new.entry(key).or_insert_with(|| earlier.unwrap_or_default())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_entry_in_use_outlives_newer_ones() {
        let mut map = RecentMap::<u32, u32, 3>::default();
        for key in 1..100 {
            *map.entry(0) += 1;
            map.entry(key);
            assert!(map.new.len() + map.old.len() <= 6);
        }
        assert_eq!([0, 1, 98, 99].map(|key| map.get(&key).copied()), [Some(99), None, Some(0), Some(0)]);
    }
}
