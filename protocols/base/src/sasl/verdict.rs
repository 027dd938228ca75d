//! What a driver answers when a machine asks about a login. Types only.

use super::ScramKeys;

/// Why somebody with the right password is not logged in.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Denial {
    /// An administrator has disabled the account.
    Disabled,
    /// The account has a second factor: its own password is for pages, programs need an app password.
    AppPassword,
}

/// The driver's decision on a password.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum PasswordVerdict {
    /// It is right.
    Correct,
    /// It is wrong, or there is no such account.
    Wrong,
    /// It is right, but does not log in.
    Denied(Denial),
    /// It cannot be checked now.
    Unavailable,
}

/// The driver's answer to a question for SCRAM keys.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum ScramVerdict {
    /// The keys of the account.
    Keys(ScramKeys),
    /// The keys of an account that may not log in so; who proves to know its password hears so.
    Denied(ScramKeys, Denial),
    /// There is no such account, or it has no keys; the exchange fails at its end.
    Unknown,
    /// The directory cannot be asked now.
    Unavailable,
}
