//! Requests to servers that clients or senders of mail name: to public addresses only, each on a connection of its own.
//! The operator's webhook and the server of an import may be on any network.
//!
//! ```text
//! destination: addresses that may be connected to → request: one exchange → foreign: redirects, bounds; text: neither redirects nor much
//! ```

mod destination;
mod feed;
mod foreign;
mod login;
mod request;
mod text;
mod token;
mod webhook;
mod webhook_format;

pub use destination::{Destinations, NoAddress};
pub use foreign::{Failure, Foreign};
pub use login::{Answer, Login, NoAnswer, Question};
pub use request::{Response, authorities, connect, exchange, send, tls, tls_trusting, with_advice};
pub use token::{NoToken, Token};
pub use webhook::Webhook;
