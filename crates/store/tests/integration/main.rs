//! Tests of the embedded store on disk.

mod backup;
mod conformance;
mod damage;
mod kill;
mod postgres;
mod postgres_cache;
mod postgres_operations;
mod postgres_server;
mod readers;
mod support;
mod trim;
