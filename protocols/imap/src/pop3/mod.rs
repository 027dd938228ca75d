//! POP3 (RFC 1939) without IO: the bytes of a client and the answers of a driver go in, [`Event`]s come out. It must not know
//! sockets, clocks, the directory or storage, and never holds a message.
//!
//! A driver loops: call [`Session::poll`] until it returns `None`, doing what each event asks and answering those that want an
//! answer; then, while [`Session::wants_input`], read from the socket and hand the bytes to [`Session::handle_input`].

mod command;
mod config;
mod event;
mod maildrop;
mod session;
mod text;

pub use config::Config;
pub use event::{CloseReason, Event, Refusal, Retrieval};
pub use maildrop::{Maildrop, Message, may_keep_id};
pub use session::Session;
