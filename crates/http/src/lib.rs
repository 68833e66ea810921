//! Hongyan's client for outgoing HTTP requests.
