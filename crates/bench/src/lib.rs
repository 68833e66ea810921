//! Hongyan's load generator.
