//! ManageSieve (RFC 5804) without IO: the bytes of a client and the answers of a driver go in, [`Event`]s come out. Scripts are
//! behind the trait [`Scripts`]; what they mean is not known here.
//!
//! A driver loops: offer what the socket brought to [`Session::handle_input`], then call [`Session::poll`] until it returns `None`,
//! doing what each event asks. An event that wants an answer stops the session until it has it.

mod command;
mod config;
mod event;
mod response;
mod scripts;
mod session;

pub use config::Config;
pub use event::{CloseReason, Event, Refusal};
pub use scripts::{Reply, Request, Script, ScriptError, Scripts, carry_out};
pub use session::Session;
