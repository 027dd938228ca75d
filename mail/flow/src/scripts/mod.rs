//! Sieve scripts of accounts: how they are kept and changed, and what they decide about new mail. Mail is neither stored nor sent here.

mod account;
mod before;
mod compiled;
mod decision;
mod edits;
pub mod failures;
mod filtered;
pub mod global;
pub mod memory;
mod owner;
mod redirected;
mod refusal;
pub mod stored;
pub mod targets;
mod vacation;
mod wanted;

pub use account::AccountScripts;
pub use account::add_kinds;
pub use before::Ruling;
pub use decision::{Arrival, Copy, Decision, Filters, Sorted, is_spam};
pub use refusal::refusal;
pub use vacation::has_vacation_reply;
