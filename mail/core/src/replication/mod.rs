//! How services use the replicated groups: proposing and reading with retries, following changes.

pub mod audit;
pub mod following;
pub mod format;
pub mod index;
pub mod object_news;
mod pause;
pub mod propose;
pub mod reading;
pub mod rules;
