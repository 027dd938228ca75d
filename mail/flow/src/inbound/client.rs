//! Who brings a message. This decides which checks apply to it, whatever the port.

use model::AccountId;

/// The client of a transaction.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Client {
    /// Another machine that has not logged in.
    Stranger,
    /// A stranger behind a balancer that does not name it. The address is the balancer's, so it is never a gateway.
    Unnamed,
    /// This machine, without a proxy between. It has a stranger's rights, and may use the machine's names.
    Loopback,
    /// A delivery agent that speaks LMTP.
    Agent,
    /// An address in a trusted network that has not logged in.
    Trusted,
    /// The sendmail command, run by this uid.
    Sendmail(u32),
    /// An account that has logged in.
    User(AccountId),
}

impl Client {
    /// The account that has logged in.
    pub fn account(self) -> Option<AccountId> {
        if let Client::User(account) = self { Some(account) } else { None }
    }

    /// The Unix user who ran sendmail.
    pub fn uid(self) -> Option<u32> {
        if let Client::Sendmail(uid) = self { Some(uid) } else { None }
    }

    /// Whether it is another machine without any rights.
    pub fn is_stranger(self) -> bool {
        matches!(self, Client::Stranger | Client::Unnamed)
    }

    /// Whether it relays without a login, with any sender.
    pub fn is_trusted(self) -> bool {
        matches!(self, Client::Trusted | Client::Sendmail(_))
    }

    /// Whether its mail is the site's own: relayed, completed, and neither screened nor judged as spam.
    pub fn is_submitting(self) -> bool {
        self.is_trusted() || self.account().is_some()
    }

    /// Whether `root@localhost` and the like mean the default domain.
    pub fn knows_machine(self) -> bool {
        self.is_submitting() || self == Client::Loopback
    }
}
