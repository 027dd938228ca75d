//! The milter protocol, version 6, from the mail server's side: what content filters such as rspamd and clamav-milter are asked, and
//! what they answer. There is no RFC; the reference is libmilter of Sendmail 8.17 (`include/libmilter/mfdef.h`).

mod answer;
mod client;
mod edit;
mod header;
mod packet;

pub use answer::{Answer, Broken, Change, EnvelopeChange};
pub use client::{Filter, Step};
pub use edit::{as_counted, edit};
pub use header::HeaderFields;
