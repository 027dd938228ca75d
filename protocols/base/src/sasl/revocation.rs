//! Why a login has stopped being valid while its connection is open (I18), in the words that every protocol sends to the client.

/// What has happened to the account, or to the credential with which the client logged in.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Revocation {
    /// An administrator has disabled the account.
    AccountDisabled,
    /// The account does not exist any more.
    AccountRemoved,
    /// The account has a new password.
    PasswordChanged,
    /// The account has got a second factor.
    SecondFactor,
    /// The app password was removed.
    AppPasswordRemoved,
    /// The session that the token belongs to was logged out or revoked, or has expired.
    SessionEnded,
    /// An operator's temporary password has expired or was replaced.
    TemporaryPasswordEnded,
    /// An OpenID provider's token has expired, or the account is no longer linked to that provider.
    AccessTokenEnded,
    /// The master user who opened the account has lost that right, or the credential.
    MasterLoginEnded,
}

impl Revocation {
    /// For the user and the log: ASCII, and short enough for the close frame of a WebSocket (123 bytes).
    pub fn text(self) -> &'static str {
        match self {
            Revocation::AccountDisabled => "This account is disabled",
            Revocation::AccountRemoved => "This account was removed",
            Revocation::PasswordChanged => "The password was changed",
            Revocation::SecondFactor => "Two-factor authentication was enabled; mail clients need an app password",
            Revocation::AppPasswordRemoved => "The app password was removed",
            Revocation::SessionEnded => "The session was revoked or has expired",
            Revocation::TemporaryPasswordEnded => "The temporary password has expired or was replaced",
            Revocation::AccessTokenEnded => "The access token has expired or was revoked",
            Revocation::MasterLoginEnded => "The master user's login was revoked",
        }
    }
}
