//! Everything that hangs on an account or a domain, and what each operation does with it.
//!
//! A new feature adds a line to [`Holding`] or [`DomainHolding`]. The operations match on these without a wildcard, and
//! a test fails for a setting key, an object kind or a table that belongs to none.

mod account;
pub mod departure;
mod domain;
pub mod homes;
#[cfg(test)]
mod tests;
pub mod ties;

pub use account::{Decisions, Disable, Export, Holding, Removal, Rename, Return, Synchronised};
pub use domain::{DomainHolding, DomainRemoval};
