//! Authentication: passwords, sessions, passkeys and single sign-on, and the throttling of failed logins.

pub mod api_tokens;
mod directory_writer;
mod gate;
mod login_error;
pub mod logins;
pub mod passkeys;
pub mod passwords;
mod single_sign_on;
mod ticket;

pub use directory_writer::ByProposal;
pub use gate::Gate;
pub use single_sign_on::SingleSignOn;

/// Begins every API token, so that secret scanners and logins can recognise one.
pub const API_TOKEN_PREFIX: &str = "mailnode_";
