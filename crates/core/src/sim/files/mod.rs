//! Simulation of the copies of files.
//!
//! Two to five nodes run a [`Keeper`](crate::files::Keeper) each. Nodes are killed, start again with an empty
//! or an old disk, lose links, fill up, and have copies damaged, while files are uploaded and deleted. Some
//! files are from a version without checksums. The log is a list of changes that each node
//! follows at its own pace.
//!
//! | | invariant |
//! | --- | --- |
//! | F1 | a file has two good copies, or a node reports it |
//! | F2 | when all failures are repaired, a file has exactly two good copies, if each of its blocks has survived somewhere |
//! | F3 | no node deletes one of the last two good copies, or the last damaged one |
//! | F4 | a checksum never changes, and is not taken from a copy that differs from another |
//! | F5 | a deleted file leaves all disks, and its checksum the store |
//! | F6 | a lost disk is replaced within seconds, and a restart causes no copies |
//! | F7 | a drain that succeeds leaves a copy of each file on a node that stays |

mod failures;
mod tasks;
mod verify;
mod world;

use super::{setting, world::Failure};
use crate::files::Fault;
use world::World;

fn run(seed: u64, fault: Option<Fault>) -> Result<(), Failure> {
    let mut world = World::new(seed, fault);
    for _ in 0..3 {
        for _ in 0..[30, 100, 300][world.rng.below(3)] {
            world.step()?;
        }
        world.verify_reports()?;
    }
    world.verify_recovery()?;
    world.verify_restarts()?;
    world.verify_full_disk()?;
    world.verify_drain()
}

#[test]
fn clusters_keep_their_files() {
    let first = setting("SIM_FIRST").unwrap_or(0);
    let seeds = match setting("SIM_SEED") {
        Some(seed) => seed..seed + 1,
        None => first..first + setting("SIM_RUNS").unwrap_or(500),
    };
    let describe = |seed| run(seed, None).err().map(|why| format!("SIM_SEED={seed}: {why}"));
    let failed: Vec<_> = seeds.filter_map(describe).take(10).collect();
    assert!(failed.is_empty(), "{}", failed.join("\n"));
}

#[test]
fn planted_faults_of_files_are_found() {
    let faults = [
        ("F6:", Fault::IgnoreRestart),
        ("F6:", Fault::NoRepairDelay),
        ("F2:", Fault::FirstNodeOnly),
        ("F3:", Fault::TrustReadings),
        ("F3:", Fault::IgnoreRank),
        ("F3:", Fault::DiscardDamaged),
        ("F4:", Fault::AdoptEarly),
        ("F4:", Fault::AdoptDisputed),
        ("F1:", Fault::NeverRead),
        ("F1:", Fault::HideSingle),
        ("F7:", Fault::CountLeaving),
        ("F5:", Fault::KeepRemoved),
    ];
    let is_found = |(invariant, fault): (&str, Fault)| {
        (0..1_000).any(|seed| run(seed, Some(fault)).is_err_and(|why| why.starts_with(invariant)))
    };
    let missed: Vec<_> = faults.into_iter().filter(|fault| !is_found(*fault)).collect();
    assert!(missed.is_empty(), "{missed:?}");
}
