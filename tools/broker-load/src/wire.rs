//! What the protocols of all brokers have in common.

/// What a packet of a server means.
#[derive(Debug, PartialEq, Eq)]
pub(super) enum Packet<'a> {
    /// The client is connected and subscribed.
    Ready,
    /// The oldest unacknowledged message was accepted.
    Accepted,
    /// The text of a message.
    Message(&'a [u8]),
    /// Anything else.
    Other,
}

/// The encoding of a protocol, for one connection.
pub(super) trait Wire {
    /// Writes the first packets. A receiver subscribes to the topic.
    fn greet(&mut self, topic: u64, receives: bool, out: &mut Vec<u8>);

    /// Writes a message.
    fn publish(&mut self, topic: u64, text: &[u8], out: &mut Vec<u8>);

    /// Parses the first packet of `bytes`, which are not empty, and writes the response that it needs to
    /// `out`. Returns the packet and its length, or `None` if it is incomplete.
    fn parse<'a>(
        &mut self,
        bytes: &'a [u8],
        out: &mut Vec<u8>,
    ) -> anyhow::Result<Option<(Packet<'a>, usize)>>;
}
