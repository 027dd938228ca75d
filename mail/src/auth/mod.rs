//! Authentication: passwords, sessions and passkeys, and the throttling of failed logins.

mod directory_writer;
mod gate;
mod login_error;
pub mod logins;
pub mod passkeys;
pub mod passwords;
mod ticket;

pub use directory_writer::ByProposal;
pub use gate::Gate;
