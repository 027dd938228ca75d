//! Authentication: passwords, sessions and passkeys, and the throttling of failed logins.

mod directory_writer;
pub mod logins;
pub mod passkeys;
pub mod passwords;

pub use directory_writer::ByProposal;
