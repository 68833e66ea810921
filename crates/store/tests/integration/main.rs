//! Tests of the embedded store on disk, and of the store in a database.

mod backup;
mod conformance;
mod every_file;
mod extended {
    mod damage;
}
mod kill;
mod postgres;
mod postgres_cache;
mod postgres_operations;
mod postgres_pooler;
mod postgres_upgrade;
mod purge;
mod readers;
mod scale;
mod support;
mod trim;
