use super::*;
use hongyan_core::{
    log::{ItemId, Series, Vector},
    replica::Source,
};
use parking_lot::Mutex;

/// A link that accepts a limited number of chunks.
#[derive(Default)]
struct Narrow {
    room: Mutex<usize>,
    /// This lane is always full.
    full: Mutex<Option<Lane>>,
    sent: Mutex<Vec<Bytes>>,
    closed: Mutex<Vec<u64>>,
}

impl Links for Narrow {
    fn send(&self, _to: NodeId, _generation: u64, lane: Lane, frame: Bytes) -> Result<(), Unsent> {
        let mut room = self.room.lock();
        if *room == 0 || *self.full.lock() == Some(lane) {
            return Err(Unsent::Full);
        }
        *room -= 1;
        self.sent.lock().push(frame);
        Ok(())
    }
    fn close(&self, _to: NodeId, generation: u64, _why: &str) {
        self.closed.lock().push(generation);
    }
}

fn small(n: u32) -> Frame {
    Frame::WantPresence(NodeId(n))
}

fn bulk(n: u32) -> Frame {
    of_stream(1, n)
}

fn of_stream(stream: u64, n: u32) -> Frame {
    let mut skipped = Vector::new();
    skipped.add(ItemId { series: Series { node: NodeId(n), epoch: 1, facts: false }, number: 1 });
    Frame::Log { source: Source::Others, stream, items: Vec::new(), skipped }
}

#[test]
fn waiting_chunks_of_a_replaced_stream_are_dropped() {
    let narrow = Arc::new(Narrow::default());
    let mut peers = Peers::new(Some(narrow.clone()));
    let peer = NodeId(7);
    peers.up(peer, 3);
    for frame in [of_stream(1, 1), small(1), of_stream(1, 2), of_stream(2, 3), of_stream(2, 4)] {
        peers.send(peer, &frame);
        assert!(peers.flush());
    }
    *narrow.room.lock() = 9;
    assert!(!peers.flush());
    let mut sent = Vec::new();
    narrow.sent.lock().iter().for_each(|chunk| read_chunk(chunk, &mut sent).unwrap());
    assert_eq!((sent, peers.all[&peer].bytes), (vec![small(1), of_stream(2, 3), of_stream(2, 4)], 0));
}

#[test]
fn chunks_wait_in_order_while_the_link_is_full() {
    let narrow = Arc::new(Narrow::default());
    *narrow.room.lock() = 1;
    let mut peers = Peers::new(Some(narrow.clone()));
    let peer = NodeId(7);
    let frame = |n| Frame::WantPresence(NodeId(n));
    peers.send(peer, &frame(0)); // there is no link
    peers.up(peer, 3);
    for turn in 0..4 {
        (1..=2).for_each(|n| peers.send(peer, &frame(2 * turn + n)));
        assert_eq!(peers.flush(), turn > 0);
    }
    *narrow.room.lock() = 2;
    assert!(peers.flush());
    *narrow.room.lock() = 9;
    peers.send(peer, &frame(9));
    assert!(!peers.flush());
    let chunks = narrow.sent.lock().clone();
    let mut sent = Vec::new();
    chunks.iter().for_each(|chunk| read_chunk(chunk, &mut sent).unwrap());
    assert_eq!((chunks.len(), sent), (5, (1..=9).map(frame).collect::<Vec<_>>()));
    assert!(narrow.closed.lock().is_empty());
}

#[test]
fn each_lane_has_its_own_chunk_and_large_chunks_are_sent_early() {
    let narrow = Arc::new(Narrow::default());
    *narrow.room.lock() = 99;
    let mut peers = Peers::new(Some(narrow.clone()));
    let peer = NodeId(7);
    peers.up(peer, 3);
    let bulk = bulk(1);
    assert_ne!(bulk.lane(), small(0).lane());
    for n in 0..3 {
        peers.send(peer, &small(n));
        peers.send(peer, &bulk);
    }
    assert!(narrow.sent.lock().is_empty());
    assert!(!peers.flush() && narrow.sent.lock().len() == 2);
    while narrow.sent.lock().len() == 2 {
        peers.send(peer, &small(u32::MAX));
    }
    assert!(narrow.sent.lock()[2].len() >= CHUNK_BYTES);
    assert!(read_chunk(&[0xFF; 9], &mut Vec::new()).is_err());
}

#[test]
fn a_full_lane_does_not_delay_the_others() {
    let narrow = Arc::new(Narrow::default());
    (*narrow.room.lock(), *narrow.full.lock()) = (99, Some(Lane::Bulk));
    let mut peers = Peers::new(Some(narrow.clone()));
    let peer = NodeId(7);
    peers.up(peer, 3);
    let sent = || {
        let mut sent = Vec::new();
        narrow.sent.lock().drain(..).for_each(|chunk| read_chunk(&chunk, &mut sent).unwrap());
        sent
    };
    for n in 0..2 {
        peers.send(peer, &bulk(n));
        peers.send(peer, &small(n));
        assert!(peers.flush(), "the bulk chunk waits");
        assert_eq!(sent(), [small(n)]);
    }
    *narrow.full.lock() = None;
    assert!(!peers.flush());
    assert_eq!(sent(), [0, 1].map(bulk));
}

#[test]
fn chunks_for_an_ended_link_are_not_sent_on_the_next_one() {
    let narrow = Arc::new(Narrow::default());
    let mut peers = Peers::new(Some(narrow.clone()));
    let peer = NodeId(7);
    peers.up(peer, 3);
    peers.send(peer, &small(1));
    peers.flush();
    peers.send(peer, &small(2));
    assert!(peers.down(peer, 3) && !peers.down(peer, 3));
    assert!(!peers.up(peer, 4) && peers.is_current(peer, 4) && !peers.is_current(peer, 3));
    *narrow.room.lock() = 9;
    assert!(!peers.flush() && narrow.sent.lock().is_empty());
}
