//! Metrics with one sample for each other node.

use super::{
    Metrics,
    types::{Render, Text, escaped},
};
use parking_lot::Mutex;
use std::{
    collections::{BTreeMap, BTreeSet},
    sync::{
        Arc,
        atomic::{AtomicU64, Ordering::Relaxed},
    },
    time::Duration,
};

/// Metrics with the same name and different values of the label `peer`. [`Metrics::set_peers`] limits their number.
#[derive(Debug, Default)]
pub struct PerPeer<T>(Mutex<BTreeMap<String, Arc<T>>>);

impl<T: Default> PerPeer<T> {
    /// The metric of this peer.
    pub fn get(&self, peer: &str) -> Arc<T> {
        self.0.lock().entry(peer.to_owned()).or_default().clone()
    }

    fn set_peers(&self, peers: &BTreeSet<&str>) {
        self.0.lock().retain(|peer, _| peers.contains(peer.as_str()));
        peers.iter().for_each(|peer| drop(self.get(peer)));
    }
}

impl<T: Render> Render for PerPeer<T> {
    const TYPE: &'static str = T::TYPE;

    fn samples(&self, text: &mut Text, name: &str, _labels: &str) {
        for (peer, metric) in &*self.0.lock() {
            metric.samples(text, name, &format!("{{peer=\"{}\"}}", escaped(peer)));
        }
    }
}

/// A gauge for a duration.
#[derive(Debug, Default)]
pub struct Seconds(AtomicU64);

impl Seconds {
    /// Sets the value.
    pub fn set(&self, value: Duration) {
        self.0.store(u64::try_from(value.as_micros()).unwrap_or(u64::MAX), Relaxed);
    }
}

impl Render for Seconds {
    const TYPE: &'static str = "gauge";

    fn samples(&self, text: &mut Text, name: &str, labels: &str) {
        text.sample(name, labels, self.0.load(Relaxed) as f64 / 1e6);
    }
}

impl Metrics {
    /// Adds the metrics of new peers with the value 0, and removes those of all nodes that are not among `peers`.
    pub fn set_peers(&self, peers: &BTreeSet<&str>) {
        for metric in [&self.link_up, &self.link_relayed, &self.link_backlog_items] {
            metric.set_peers(peers);
        }
        for metric in [&self.link_rtt, &self.link_backlog] {
            metric.set_peers(peers);
        }
        for metric in [
            &self.link_sent_packets,
            &self.link_lost_packets,
            &self.link_sent_bytes,
            &self.link_received_bytes,
        ] {
            metric.set_peers(peers);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_metrics_of_a_peer_start_at_zero_and_end_with_it() {
        let metrics = Metrics::default();
        metrics.set_peers(&["a", "gone"].into());
        metrics.link_sent_packets.get("a").add(5);
        metrics.link_rtt.get("a").set(Duration::from_millis(160));
        metrics.set_peers(&["a"].into());
        let text = metrics.render();
        for line in [
            "hongyan_link_sent_packets_total{peer=\"a\"} 5",
            "hongyan_link_lost_packets_total{peer=\"a\"} 0",
            "hongyan_link_rtt_seconds{peer=\"a\"} 0.16",
            "hongyan_mesh_links_refused_total{reason=\"clock\"} 0",
        ] {
            assert!(text.lines().any(|l| l == line), "no line {line} in\n{text}");
        }
        assert!(!text.contains("\"gone\""), "{text}");
    }
}
