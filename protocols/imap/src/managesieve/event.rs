//! What a session asks of its driver and what the driver answers. Types only.

use super::scripts::Request;
use protocols_base::sasl::Denial;
use protocols_base::sasl::exchange::Question;
use protocols_base::store::Limit;

/// What the driver has to do next.
#[derive(Debug, PartialEq, Eq)]
pub enum Event {
    /// Send these bytes to the client, in order.
    Write(Vec<u8>),
    /// Everything before is sent in plain; now do the TLS handshake. Answer with `tls_started`, or close the connection.
    StartTls,
    /// A login needs this. Answer with `answer_login`.
    Login(Question),
    /// The client proved to be this user. Answer with `open_account`.
    OpenAccount {
        /// The user name as the client wrote it.
        username: String,
    },
    /// Carry this out with the account's scripts ([`super::carry_out`]) and answer with `reply`.
    Call(Request),
    /// The session has left its account. No answer.
    LeaveAccount,
    /// Close the connection. Nothing follows.
    Close(CloseReason),
}

/// Why a client that proved its name may not use its scripts.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Refusal {
    /// The credentials are wrong, or there is no such account any more.
    Credentials,
    /// The account may not log in so.
    Denied(Denial),
    /// The session was that of another account before.
    AnotherAccount,
    /// The account has all the sessions it may have.
    TooManySessions(Limit),
    /// Not now.
    Unavailable,
}

/// Why the connection is closed.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum CloseReason {
    /// The client said LOGOUT.
    Logout,
    /// The driver said `shutdown`.
    Shutdown,
    /// The driver said `timeout`.
    Timeout,
    /// Bad commands or failed logins are over their bound.
    TooManyErrors,
    /// A literal or a line is so large that it is not read.
    TooLarge,
    /// The client speaks HTTP.
    Http,
    /// A change may have been made, so neither OK nor NO would be true.
    UnknownOutcome,
}
