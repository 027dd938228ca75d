//! The mail protocols as machines and codecs, bytes in and bytes out: re-exports the crates in the folders beside `src`.
//! None of them knows sockets, tasks, clocks, randomness, storage or the cluster: time and random bytes are arguments.
#![forbid(unsafe_code)]

pub use protocols_auth::{authentication, dkim, mta_sts, reports, tlsa};
pub use protocols_base::store::{Indexed, Limit, StoreError};
pub use protocols_base::{address, amount, mbox, mime, passkey, sasl, script_name, text, x509};
pub use protocols_dav::dav;
pub use protocols_ical::ical;
pub use protocols_imap::{imap, managesieve, pop3};
pub use protocols_jmap::{calendars, invitation, jmap, unpack, vcard};
pub use protocols_sieve::sieve;
pub use protocols_smtp::{milter, smtp};

/// Every bound of the protocol machines, one module per protocol (invariant I9).
pub mod limits {
    pub use protocols_auth::limits::*;
    pub use protocols_base::limits::*;
    pub use protocols_dav::limits::*;
    pub use protocols_ical::limits::*;
    pub use protocols_imap::limits::*;
    pub use protocols_jmap::limits::*;
    pub use protocols_sieve::limits::*;
    pub use protocols_smtp::limits::*;
}
