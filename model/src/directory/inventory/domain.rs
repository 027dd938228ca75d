//! The table of what hangs on a domain. A domain cannot be disabled, and only a whole cluster's backup has it.

/// What the removal of its domain does to a holding.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum DomainRemoval {
    /// The removal is refused while it exists.
    Blocks,
    Ends,
    /// It returns if the domain is added again within the undelete period.
    Retained,
    /// It stays, because it also has a meaning for a domain that is hosted elsewhere.
    Stays,
}

macro_rules! holdings {
    ($($(#[$doc:meta])* $holding:ident $name:literal: $removal:ident;)+) => {
        /// A kind of thing that a domain has, or that names it.
        #[derive(Clone, Copy, Debug, PartialEq, Eq)]
        pub enum DomainHolding {
            $($(#[$doc])* $holding,)+
        }

        impl DomainHolding {
            /// In the order in which they are shown.
            pub const ALL: &[DomainHolding] = &[$(DomainHolding::$holding),+];

            /// As the API calls it.
            pub fn name(self) -> &'static str {
                match self {
                    $(DomainHolding::$holding => $name,)+
                }
            }

            pub fn removal(self) -> DomainRemoval {
                match self {
                    $(DomainHolding::$holding => DomainRemoval::$removal,)+
                }
            }
        }
    };
}

holdings! {
    Accounts "accounts": Blocks;
    Aliases "aliases": Blocks;
    /// Another domain is an alias of it.
    AliasDomain "alias-domain": Blocks;
    LoginSource "login-source": Blocks;
    /// An archive rule or a relay for its users' mail, which would apply to the next customer of that name.
    UsersRoute "users-route": Blocks;
    /// It is an alias of another domain.
    AliasOf "alias-of": Ends;
    CatchAll "catch-all": Ends;
    DkimKeys "dkim-keys": Retained;
    Quota "quota": Ends;
    /// Its tenant and its cap.
    Tenancy "tenancy": Ends;
    /// Its name, logo and colour in webmail.
    Brand "brand": Ends;
    SpamList "spam-list": Ends;
    /// Which of its DNS records have been seen right.
    DnsHistory "dns-history": Ends;
    /// It leaves the role, and a role without another domain ends.
    Role "role": Ends;
    /// As `Role`.
    ApiToken "api-token": Ends;
    /// Their mail is retained, and only an administrator of the site can undelete it if the domain is added again.
    RemovedAccounts "removed-accounts": Stays;
    /// Of accounts that were renamed into another domain. They are refused until the domain is local again.
    MaskedAddresses "masked-addresses": Stays;
    Route "route": Stays;
    /// Another setting of the cluster names it, or one of its addresses.
    Setting "setting": Stays;
    /// An alias, catch-all, forwarding or send-as grant of another domain, or a script, names one of its addresses.
    Reference "reference": Stays;
}
