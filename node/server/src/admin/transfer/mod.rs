//! Mail that an operator copies into or out of one mailbox, over a connection of the admin socket. Requests and replies are frames of JSON;
//! the bytes of a message are pieces with a length of four bytes, big endian, before each.
//!
//! ```text
//! Append {…} → piece … → 0             the message is complete
//!              piece … → 0xFFFFFFFF    it is given up
//! Settle     → Settled(count)          everything before is stored
//! Store {…}  → bytes → Stored {…}    events or cards, whose sizes the request has
//! Read {…}   → Done → piece … → 0
//!                     piece … → 0xFFFFFFFF → error    the rest cannot be read
//! ```

mod calendars;
mod client;
mod connections;
mod history;
mod listing;
mod personal;
mod rows;
mod server;

pub use client::TransferClient;
pub use connections::Connections;
pub use server::Transfers;

/// Ends a message.
const END: u32 = 0;
/// Gives a message up: what was sent of it is dropped.
const GIVEN_UP: u32 = u32::MAX;
