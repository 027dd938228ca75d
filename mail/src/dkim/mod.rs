//! DKIM on the way out: the keys of local domains, and the signatures that messages get when they are sent. Stored bodies are never
//! signed: a message may be converted for its next host, and keys change while it waits.

mod keys;
mod signatures;
mod signing;

pub use keys::{DomainKey, KeyState, UNPUBLISHED, kept, read, states, store};
pub use signatures::Signatures;
pub use signing::SigningKeys;
