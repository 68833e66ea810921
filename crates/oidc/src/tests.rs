//! Sign-ins at a mock provider on loopback, through the public interface.

mod flow;
mod mock;
mod signer;
mod tolerance;
mod verification;
