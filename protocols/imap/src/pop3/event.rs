//! What a session asks of its driver and what the driver answers. Types only.

use model::{Uid, UidSet};
use protocols_base::sasl::Denial;
use protocols_base::sasl::exchange::Question;
use protocols_base::store::Limit;

/// What the driver has to do next. The session stops until an event that names a method is answered by it.
#[derive(Debug, PartialEq, Eq)]
pub enum Event {
    /// Send these bytes to the client, in order.
    Write(Vec<u8>),
    /// Everything before is sent in plain; now do the TLS handshake. Answer with `tls_started`, or close the connection.
    StartTls,
    /// A login needs this. Answer with `answer_login`.
    Login(Question),
    /// The client proved to be this user. Answer with `open_maildrop`.
    OpenMaildrop {
        /// The user name as the client wrote it.
        username: String,
    },
    /// Answer with `refuse_message`, or hand the message over by `send_message` and `end_message`.
    Retrieve(Retrieval),
    /// QUIT: delete and mark messages. Answer with `answer_update` when the change is durable (I1).
    Update {
        /// Messages that the client deleted.
        deleted: UidSet,
        /// Messages that it retrieved and left here.
        retrieved: UidSet,
    },
    /// Close the connection. Nothing follows.
    Close(CloseReason),
}

/// A message that the client wants.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Retrieval {
    /// Its UID.
    pub uid: Uid,
    /// Its place in the maildrop, from 0: clients mostly go on with the next one.
    pub index: usize,
}

/// Why the driver cannot do what a command asks.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Refusal {
    /// The account may not log in so.
    Denied(Denial),
    /// There is no such account any more.
    NoAccount,
    /// The account has all the sessions it may have.
    TooManySessions(Limit),
    /// The message was deleted by another session.
    Gone,
    /// Not now: no quorum, no answer in time, or an outcome that is unknown (I8, I10).
    Unavailable,
}

/// Why the connection is closed.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum CloseReason {
    /// The client said QUIT.
    Quit,
    /// The client went away.
    EndOfInput,
    /// The driver said `shutdown`.
    Shutdown,
    /// The driver said `timeout`.
    Timeout,
    /// Bad commands or failed logins are over their bound.
    TooManyErrors,
    /// A line is over its bound.
    LineTooLong,
    /// The client speaks HTTP.
    Http,
}
