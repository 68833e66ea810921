//! Hongyan's links between nodes: QUIC, certificates and membership.
