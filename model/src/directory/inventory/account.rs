//! The table of what hangs on an account.

/// What becomes of a holding while its account is disabled, by hand or by its login source.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Disable {
    /// It works as before.
    Stays,
    /// It has no effect until the account is enabled.
    Suspended,
    /// It works as before, which may surprise, so the command names it.
    Named,
}

/// What the removal of its account does to a holding.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Removal {
    /// The entry that removes the account deletes it. Replicas must agree on this (I3): a change needs a new format.
    Erased,
    /// It goes by the account's id, which is never assigned again, or is deleted with the mailboxes.
    Ends,
    /// It is kept with the mail for the undelete period.
    Retained,
    /// It is a [`super::ties::Tie`]: the account is taken out of it, and that is recorded for undelete.
    Leaves,
    /// It outlives the account, and the command names it.
    Named,
}

/// What a new address does to a holding.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Rename {
    /// It goes by the account's id.
    Kept,
    /// It is rewritten to the new address.
    Follows,
    /// It keeps the old address, and the command names it.
    Named,
}

/// Whether a removed account has a holding again after an undelete, or a restore from a backup.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Return {
    Returns,
    Lost,
    /// The removal has not touched it.
    Remained,
}

/// Which export has a holding.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Export {
    /// `account export`.
    Accounts,
    /// `export`.
    Mailbox,
    /// `domain export`.
    Domain,
    Omitted,
}

/// Whether a login source changes a holding. A source disables and renames accounts, and never removes one.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Synchronised {
    Managed,
    Untouched,
}

/// One line of the table.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Decisions {
    pub disable: Disable,
    pub removal: Removal,
    pub rename: Rename,
    pub undelete: Return,
    pub restore: Return,
    pub export: Export,
    pub sync: Synchronised,
}

macro_rules! holdings {
    ($(
        $(#[$doc:meta])* $holding:ident $name:literal:
        $disable:ident $removal:ident $rename:ident $undelete:ident $restore:ident $export:ident $sync:ident;
    )+) => {
        /// A kind of thing that an account has, or that names it.
        #[derive(Clone, Copy, Debug, PartialEq, Eq)]
        pub enum Holding {
            $($(#[$doc])* $holding,)+
        }

        impl Holding {
            /// In the order in which they are shown.
            pub const ALL: &[Holding] = &[$(Holding::$holding),+];

            /// As the API and the manual call it.
            pub fn name(self) -> &'static str {
                match self {
                    $(Holding::$holding => $name,)+
                }
            }

            pub fn decisions(self) -> Decisions {
                match self {
                    $(Holding::$holding => Decisions {
                        disable: Disable::$disable,
                        removal: Removal::$removal,
                        rename: Rename::$rename,
                        undelete: Return::$undelete,
                        restore: Return::$restore,
                        export: Export::$export,
                        sync: Synchronised::$sync,
                    },)+
                }
            }
        }
    };
}

holdings! {
    //                                    disable   removal  rename  undelete restore  export   sync
    Password "password":                  Suspended Erased   Kept    Lost     Lost     Accounts Managed;
    SecondFactor "second-factor":         Stays     Erased   Kept    Lost     Lost     Omitted  Untouched;
    Session "session":                    Suspended Erased   Kept    Lost     Lost     Omitted  Managed;
    AppPassword "app-password":           Suspended Erased   Kept    Lost     Lost     Omitted  Untouched;
    Passkey "passkey":                    Suspended Ends     Kept    Lost     Lost     Omitted  Untouched;
    PasswordLink "password-link":         Suspended Erased   Kept    Lost     Lost     Omitted  Managed;
    SourceLink "source-link":             Stays     Erased   Kept    Lost     Lost     Omitted  Managed;
    Role "role":                          Suspended Erased   Kept    Lost     Lost     Accounts Untouched;
    /// One that it has created. It works only while the account could use its role.
    ApiToken "api-token":                 Suspended Ends     Kept    Lost     Lost     Omitted  Untouched;
    /// An open alias that leads to it alone.
    Alias "alias":                        Stays     Leaves   Follows Returns  Lost     Accounts Managed;
    /// Its address stays reserved for ever.
    MaskedAddress "masked-address":       Stays     Retained Kept    Returns  Returns  Mailbox  Untouched;
    ListMember "list-member":             Stays     Leaves   Follows Returns  Lost     Domain   Untouched;
    ListSender "list-sender":             Stays     Leaves   Follows Returns  Lost     Domain   Untouched;
    CatchAll "catch-all":                 Stays     Leaves   Follows Returns  Lost     Domain   Untouched;
    /// The forwarding of another account leads to it.
    ForwardTarget "forward-target":       Stays     Leaves   Follows Returns  Lost     Domain   Untouched;
    /// Another account may send as it. That account's mail program still has the old address after a rename.
    SendAsByOthers "send-as-by-others":   Stays     Leaves   Named   Returns  Lost     Accounts Untouched;
    Group "group":                        Stays     Leaves   Kept    Returns  Lost     Domain   Managed;
    /// A route or an archive rule that names its address.
    Route "route":                        Stays     Named    Named   Remained Remained Omitted  Untouched;
    /// A script of another account sends to its address. Only that script's owner edits it.
    RedirectTarget "redirect-target":     Stays     Named    Named   Remained Remained Omitted  Untouched;
    SendAs "send-as":                     Suspended Erased   Kept    Lost     Lost     Accounts Untouched;
    /// Set by an administrator.
    Forwarding "forwarding":              Named     Erased   Kept    Lost     Lost     Domain   Untouched;
    Quota "quota":                        Stays     Ends     Kept    Lost     Lost     Domain   Managed;
    SharedMark "shared-mark":             Stays     Ends     Kept    Lost     Lost     Domain   Untouched;
    SendingHold "sending-hold":           Stays     Erased   Kept    Lost     Lost     Omitted  Untouched;
    /// Samples, correspondents, and its allow and block list.
    SpamData "spam-data":                 Stays     Erased   Kept    Lost     Returns  Omitted  Untouched;
    Script "script":                      Stays     Retained Kept    Returns  Returns  Mailbox  Untouched;
    /// A target of a script outside the site.
    Redirect "redirect":                  Suspended Retained Kept    Returns  Returns  Mailbox  Untouched;
    Vacation "vacation":                  Stays     Retained Kept    Returns  Returns  Domain   Untouched;
    Contacts "contacts":                  Stays     Retained Kept    Returns  Returns  Mailbox  Untouched;
    Calendars "calendars":                Stays     Retained Kept    Returns  Returns  Mailbox  Untouched;
    Identities "identities":              Stays     Retained Kept    Returns  Returns  Mailbox  Untouched;
    /// Saved searches and the webmail's settings.
    Preferences "preferences":            Stays     Retained Kept    Returns  Returns  Omitted  Untouched;
    /// What is noted about its folders and messages, and its last login.
    State "state":                        Stays     Ends     Kept    Lost     Lost     Omitted  Untouched;
    PushSubscription "push-subscription": Suspended Ends     Kept    Lost     Lost     Omitted  Untouched;
    ShareGiven "share-given":             Stays     Ends     Kept    Lost     Lost     Domain   Untouched;
    /// The secret link of a published calendar.
    CalendarLink "calendar-link":         Suspended Ends     Kept    Lost     Lost     Omitted  Untouched;
    ShareReceived "share-received":       Suspended Ends     Kept    Lost     Lost     Domain   Untouched;
    ScheduledMail "scheduled-mail":       Suspended Ends     Kept    Lost     Lost     Omitted  Untouched;
    /// What it has sent, and the queue still tries to deliver.
    QueuedMail "queued-mail":             Stays     Named    Kept    Remained Remained Omitted  Untouched;
}

impl Holding {
    /// Whether it names an address and not an account, so that a new account can find it there already.
    pub fn goes_by_address(self) -> bool {
        self.decisions().rename != Rename::Kept
    }

    /// Whether a restore from a backup gives it back to an account that was removed.
    pub fn is_restored(self) -> bool {
        self.decisions().restore == Return::Returns
    }
}
