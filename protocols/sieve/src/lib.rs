//! The compiler and interpreter of Sieve.
//! No sockets, tasks, clocks, randomness or storage: time and random bytes are arguments.
#![forbid(unsafe_code)]

pub mod limits;
pub mod sieve;
