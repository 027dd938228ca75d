//! The steps of a command: a [`Step`] after each thing it waited for, and [`Finish`] at its end. Knows no command.

use std::borrow::Cow;

use crate::core::Core;
use crate::limits::imap::COMMAND_BYTES_MAX;
use crate::mailbox_name::BadName;
use crate::parser::cursor::ParseError;
use crate::store::{Limit, Reply, Request, StoreError};
use model::directory::quota::Quota;
use protocols_base::amount::quota_text;
use protocols_base::sasl::{Failure, Password};

/// What happens next in a command.
pub(crate) enum Step {
    /// The command is over.
    Finish(Finish),
    /// Ask the store, then go on.
    Call(Request, Box<dyn Running>),
    /// There is more to write when what waits has been taken.
    More(Box<dyn Running>),
    /// There is more to compute, but others should have their turn.
    Yield(Box<dyn Running>),
    /// Run a SASL exchange.
    Authenticate { mechanism: String, initial: Option<Vec<u8>> },
    /// Check a name and password.
    Login { username: String, password: Password },
    /// Refuse a login whose name or password cannot be one.
    RefuseLogin { username: String, failure: Failure },
    /// Idle until DONE.
    Idle,
    /// Finish, then do the TLS handshake.
    StartTls(Finish),
    /// Finish, then compress.
    Compress(Finish),
    /// Finish, then compress no more.
    Decompress(Finish),
    /// Finish, then close.
    Close(Finish),
    /// Finish, then send BYE with this reason and close. Clients stop reading at a BYE that they did not ask for.
    Goodbye(Finish, String),
}

/// A command that waits.
pub(crate) trait Running: Send {
    /// The store has answered.
    fn reply(self: Box<Self>, _core: &mut Core, _reply: Result<Reply, StoreError>) -> Step {
        Step::Finish(Finish::internal())
    }

    /// What was written has been taken, or others had their turn.
    fn resume(self: Box<Self>, _core: &mut Core) -> Step {
        Step::Finish(Finish::internal())
    }
}

/// Whether the client may learn of changes of the mailbox before the tagged response.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum News {
    /// No (RFC 9051 section 7.5.1: sequence numbers must not move during FETCH, STORE, SEARCH).
    Hold,
    /// If there are any.
    IfAny,
    /// If there are any, and the command has just stored flags.
    AfterStore,
    /// Ask the store in any case.
    Ask,
    /// Ask, and put HIGHESTMODSEQ into the tagged response if the client tracks it (RFC 7162 section 3.1.2.2).
    AskWithModSeq,
}

/// The end of a command.
#[derive(Clone, Debug)]
pub(crate) struct Finish {
    pub status: &'static str,
    /// Response code with its brackets, or empty.
    pub code: Cow<'static, str>,
    pub text: Cow<'static, str>,
    pub news: News,
}

impl Finish {
    pub fn ok(text: &'static str) -> Self {
        Self { status: "OK", code: "".into(), text: text.into(), news: News::IfAny }
    }

    pub fn no(code: &'static str, text: &'static str) -> Self {
        Self { status: "NO", code: code.into(), text: text.into(), news: News::IfAny }
    }

    pub fn bad(text: &'static str) -> Self {
        Self { status: "BAD", code: "".into(), text: text.into(), news: News::Hold }
    }

    /// The command may have taken effect (I8). Neither OK nor NO would be true, so the connection ends without them.
    fn unknown() -> Self {
        let text = "The outcome of the command is unknown, reconnect and check".into();
        Self { status: "BYE", code: "[UNAVAILABLE]".into(), text, news: News::Hold }
    }

    /// A command that cannot be parsed.
    pub fn unparsed(error: ParseError) -> Self {
        match error {
            ParseError::Syntax(text) => Self::bad(text),
            ParseError::Exceeded(limit) => Self::bad("").with_text(limit),
            ParseError::Unstorable(limit) => Self::exceeded(limit),
            ParseError::BadMailboxName => Self::undecodable_name(),
            ParseError::BadSpecialUse => Self::refused(StoreError::UseAttribute),
        }
    }

    pub fn command_too_long() -> Self {
        Self::bad("").with_text(Limit::new(COMMAND_BYTES_MAX, "bytes in a command"))
    }

    pub fn exceeded(limit: Limit) -> Self {
        Self::no("[LIMIT]", "").with_text(limit)
    }

    fn quota_exceeded(quota: Quota) -> Self {
        Self::no("[OVERQUOTA]", "").with_text(format!("Quota exceeded: at most {}", quota_text(quota)))
    }

    /// RFC 9586 section 3: sequence numbers are not allowed any more.
    pub fn uid_required() -> Self {
        Self::bad("Message numbers are not allowed with UIDONLY").with_code("[UIDREQUIRED]")
    }

    /// The store answered with something that is no answer to the request.
    pub fn internal() -> Self {
        Self::refused(StoreError::Internal)
    }

    /// The store has refused, or has given another answer than the one asked for.
    pub fn failed(reply: Result<Reply, StoreError>) -> Self {
        reply.map_or_else(Self::refused, |_| Self::internal())
    }

    /// The response codes of RFC 5530.
    pub fn refused(error: StoreError) -> Self {
        match error {
            StoreError::NonExistent => Self::no("[NONEXISTENT]", "Mailbox does not exist"),
            StoreError::AlreadyExists => Self::no("[ALREADYEXISTS]", "Mailbox already exists"),
            StoreError::OverQuota => Self::no("[OVERQUOTA]", "Quota exceeded"),
            StoreError::Limit => Self::no("[LIMIT]", "Server limit reached"),
            StoreError::Exceeded(limit) => Self::exceeded(limit),
            StoreError::QuotaExceeded(quota) => Self::quota_exceeded(quota),
            StoreError::AccessRevoked => Self::no("[NOPERM]", "The right to read the selected mailbox was revoked"),
            StoreError::NameTooLong => Self::bad_name(BadName::TooLong),
            StoreError::Gone => Self::no("[EXPUNGEISSUED]", "Some of the messages no longer exist"),
            StoreError::TooBig => Self::no("[TOOBIG]", "Message is too large"),
            StoreError::Cannot => Self::no("[CANNOT]", "Operation not possible"),
            StoreError::NotPermitted => Self::no("[NOPERM]", "Permission denied"),
            StoreError::Disabled => Self::no("[CONTACTADMIN]", "This account is disabled, contact your administrator"),
            // An ALERT is shown to people (RFC 9051 section 7.1).
            StoreError::AppPassword => Self::no("[ALERT]", "This account requires an app password for mail clients"),
            StoreError::UseAttribute => Self::no("[USEATTR]", "Special use not allowed for this mailbox"),
            StoreError::DiskFull => Self::no("[UNAVAILABLE]", "Server disk is full, try again later"),
            StoreError::Unknown => Self::unknown(),
            StoreError::Incomplete => Self::no("", "Only a part of the command was carried out, check the mailbox"),
            StoreError::Unavailable => Self::no("[UNAVAILABLE]", "Temporarily unavailable, try again"),
            StoreError::NoQuorum => {
                Self::no("[UNAVAILABLE]", "Other mail servers are unreachable: mail is read-only, try again later")
            }
            StoreError::Internal | StoreError::Stale => Self::no("[SERVERBUG]", "Internal error"),
        }
    }

    /// The octets of a mailbox name are neither modified UTF-7 nor UTF-8.
    pub fn undecodable_name() -> Self {
        Self::no("[CANNOT]", "Mailbox name is not valid")
    }

    /// Why there can be no mailbox with a name.
    pub fn bad_name(bad: BadName) -> Self {
        let code = match bad {
            BadName::Invalid | BadName::Reserved => "[CANNOT]",
            BadName::TooLong | BadName::LevelTooLong => "[LIMIT]",
        };
        Self::no(code, "").with_text(format!("Invalid mailbox name: {bad}"))
    }

    /// [`Finish::refused`] for commands that put messages into a mailbox (RFC 9051 section 7.1, TRYCREATE).
    pub fn refused_target(error: StoreError) -> Self {
        match error {
            StoreError::NonExistent => Self::no("[TRYCREATE]", "Mailbox does not exist"),
            error => Self::refused(error),
        }
    }

    pub fn with_code(mut self, code: impl Into<Cow<'static, str>>) -> Self {
        self.code = code.into();
        self
    }

    pub fn with_text(mut self, text: impl std::fmt::Display) -> Self {
        self.text = text.to_string().into();
        self
    }

    pub fn news(mut self, news: News) -> Self {
        self.news = news;
        self
    }
}

impl From<Finish> for Step {
    fn from(finish: Finish) -> Self {
        Step::Finish(finish)
    }
}

/// A command whose rest is one function of the store's answer.
struct Then<F>(F);

impl<F: FnOnce(&mut Core, Result<Reply, StoreError>) -> Step + Send> Running for Then<F> {
    fn reply(self: Box<Self>, core: &mut Core, reply: Result<Reply, StoreError>) -> Step {
        (self.0)(core, reply)
    }
}

/// Asks the store and goes on with `then`.
pub(crate) fn call(
    request: Request,
    then: impl FnOnce(&mut Core, Result<Reply, StoreError>) -> Step + Send + 'static,
) -> Step {
    Step::Call(request, Box::new(Then(then)))
}

/// Asks the store for something that has no answer but that it is done.
pub(super) fn call_done(request: Request, done: Finish, refused: fn(StoreError) -> Finish) -> Step {
    call(request, move |_, reply| match reply {
        Ok(_) => done.into(),
        Err(error) => refused(error).into(),
    })
}
