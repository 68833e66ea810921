//! Simulation of whole clusters.
//!
//! A run consists of nodes, links, disks and devices, whose events come in an order that the seed determines. At the end
//! all failures are repaired, and `verify` checks the invariants of `ARCHITECTURE.md`.
//!
//! Each seed has a plain run. Every third seed also has a *moderated* one, with more groups and the events of `moderation`.
//! Every fourth seed also has one with `readers` of the log, and every fifth a *troubled* one, with the events of `trouble`.
//! Every seventh has one with `imports`, and every sixth one with `contacts`.
//!
//! * `SIM_SEED=n` replays one run.
//! * `SIM_RUNS=n` sets the number of runs, 2,000 by default. `SIM_FIRST=n` sets the first seed.

mod amendments;
mod contacts;
mod device;
mod files;
mod imports;
mod mallory;
mod moderation;
mod node;
mod readers;
mod rng;
mod scenarios;
mod trouble;
mod users;
mod verify;
mod watch;
mod world;

use crate::replica::Fault;
use world::{Failure, World};

fn run(seed: u64, fault: Option<Fault>) -> Result<(), Failure> {
    run_in(World::new(seed, fault))
}

fn run_moderated(seed: u64, fault: Option<Fault>) -> Result<(), Failure> {
    let mut world = World::new(seed, fault);
    world.moderated = true;
    run_in(world).map_err(|why| format!("moderated: {why}"))
}

fn run_with_readers(seed: u64, fault: Option<Fault>) -> Result<(), Failure> {
    let mut world = World::new(seed, fault);
    world.readers = Some(readers::Readers::new(seed, fault));
    run_in(world).map_err(|why| format!("with readers: {why}"))
}

fn run_troubled(seed: u64, fault: Option<Fault>) -> Result<(), Failure> {
    let mut world = World::new(seed, fault);
    world.troubled = true;
    world.moderated = seed.is_multiple_of(2);
    world.readers = (!world.moderated).then(|| readers::Readers::new(seed, fault));
    run_in(world).map_err(|why| format!("troubled: {why}"))
}

fn run_with_imports(seed: u64, fault: Option<Fault>) -> Result<(), Failure> {
    let mut world = World::new(seed, fault);
    world.importing = true;
    world.moderated = !seed.is_multiple_of(3);
    world.readers = (!world.moderated).then(|| readers::Readers::new(seed, fault));
    run_in(world).map_err(|why| format!("with imports: {why}"))
}

fn run_with_contacts(seed: u64, fault: Option<Fault>) -> Result<(), Failure> {
    let mut world = World::new(seed, fault);
    world.has_contacts = true;
    run_in(world).map_err(|why| format!("with contacts: {why}"))
}

fn run_in(mut world: World) -> Result<(), Failure> {
    let steps = [150, 300, 500][world.rng.below(3)];
    for _ in 0..steps {
        world.step(false)?;
    }
    if world.troubled {
        world.verify_revocations()?;
    }
    for _ in 0..40 {
        world.step(true)?;
    }
    world.settle()?;
    // Users without a session leave the chatrooms.
    world.now = world.now.plus(60_000_000);
    world.settle()?;
    if world.moderated {
        world.refill()?;
    }
    verify::verify(&world)?;
    if world.has_contacts {
        world.verify_contacts()?;
    }
    if world.readers.is_some() { world.verify_readers() } else { Ok(()) }
}

fn setting(name: &str) -> Option<u64> {
    #[expect(clippy::disallowed_methods, reason = "selects the runs, not their course")]
    let text = std::env::var(name).ok()?;
    Some(text.parse().unwrap_or_else(|_| panic!("{name} is not a number")))
}

/// Seeds of faults that were fixed.
const FIXED: [u64; 9] =
    [3_006_502, 20_029_344, 30_073_333, 40_085_292, 40_098_806, 20_112_203, 60_016_396, 60_139_150, 14_957];

#[test]
fn clusters_satisfy_the_invariants() {
    check_seeds(run, 1, &FIXED);
}

#[test]
fn clusters_satisfy_the_invariants_with_moderation() {
    // In this run, a catch-up obeys a clear that is then lost with a disk.
    check_seeds(run_moderated, 3, &[7_775]);
}

#[test]
fn clusters_satisfy_the_invariants_with_readers() {
    check_seeds(run_with_readers, 4, &[]);
}

#[test]
fn clusters_satisfy_the_invariants_in_trouble() {
    check_seeds(run_troubled, 5, &[195, 1_080]);
}

#[test]
fn clusters_satisfy_the_invariants_with_imports() {
    check_seeds(run_with_imports, 7, &[]);
}

#[test]
fn clusters_satisfy_the_invariants_with_contacts() {
    check_seeds(run_with_contacts, 6, &[2_778]);
}

#[test]
fn a_planted_fault_of_imports_is_found() {
    assert!((0..1_000).any(|seed| run_with_imports(seed, Some(Fault::DeliverImported)).is_err()));
}

#[test]
fn planted_faults_of_nodes_in_trouble_are_found() {
    let faults = [Fault::StaleFrames, Fault::NoFactStream, Fault::NeverSuspend];
    let is_found = |fault| (0..2_000).any(|seed| run_troubled(seed, Some(fault)).is_err());
    let missed: Vec<_> = faults.into_iter().filter(|fault| !is_found(*fault)).collect();
    assert!(missed.is_empty(), "{missed:?}");
}

#[test]
fn planted_faults_of_readers_are_found() {
    let faults = [Fault::EagerPosition, Fault::NoSuccessor, Fault::ImpatientRetention];
    let is_found = |fault| (0..1_000).any(|seed| run_with_readers(seed, Some(fault)).is_err());
    let missed: Vec<_> = faults.into_iter().filter(|fault| !is_found(*fault)).collect();
    assert!(missed.is_empty(), "{missed:?}");
}

/// Runs every `step`-th seed, and the `fixed` ones.
fn check_seeds(run: fn(u64, Option<Fault>) -> Result<(), Failure>, step: usize, fixed: &[u64]) {
    if let Some(seed) = setting("SIM_SEED") {
        run(seed, None).unwrap();
        return;
    }
    let first = setting("SIM_FIRST").unwrap_or(0);
    let failed: Vec<_> = (first..first + setting("SIM_RUNS").unwrap_or(2_000))
        .step_by(step)
        .chain(fixed.iter().copied())
        .filter_map(|seed| Some((seed, run(seed, None).err()?)))
        .take(10)
        .collect();
    let list: Vec<_> = failed.iter().map(|(seed, why)| format!("SIM_SEED={seed}: {why}")).collect();
    assert!(failed.is_empty(), "{}", list.join("\n"));
}

/// Every rule has a fault that breaks it. If the simulator does not find one, it does not check the rule.
#[test]
fn planted_faults_are_found() {
    let faults = [
        Fault::OwnStreamOnly,
        Fault::KeepEpoch,
        Fault::TrustDisk,
        Fault::AnswerEarly,
        Fault::ContinueNumbers,
        Fault::NewestCheckpoint,
        Fault::ForgetKnown,
        Fault::EagerPage,
        Fault::OwnFactsOnly,
        Fault::CommonNumbers,
        Fault::ArrivalOrder,
        Fault::SilentRooms,
        Fault::DirectedToAll,
        Fault::ForgetLate,
        Fault::StoreAgain,
        Fault::IgnoreOthers,
        Fault::TrustExtension,
    ];
    // Some faults show in one of 500 runs.
    let is_found = |fault| (0..10_000).any(|seed| run(seed, Some(fault)).is_err());
    let missed: Vec<_> = faults.into_iter().filter(|fault| !is_found(*fault)).collect();
    assert!(missed.is_empty(), "{missed:?}");
}

#[test]
fn planted_faults_of_moderation_are_found() {
    let faults = [
        Fault::StatusToAll,
        Fault::LostFacts,
        Fault::KeepPermission,
        Fault::AmendmentToAll,
        Fault::KeepSessions,
    ];
    let is_found = |fault| (0..10_000).any(|seed| run_moderated(seed, Some(fault)).is_err());
    let missed: Vec<_> = faults.into_iter().filter(|fault| !is_found(*fault)).collect();
    assert!(missed.is_empty(), "{missed:?}");
}
