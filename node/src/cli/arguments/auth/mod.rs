//! `auth`

pub mod ldap;
pub mod oidc;
pub mod pam;

use super::{Consent, Listing};
use clap::{Args, Subcommand};

const ADD_HELP: &str = "\
The source is tried first, and stored only if it works.

Examples:
  mailnode auth add pam --domain example.org
  mailnode auth add ldap --help";

const TEST_HELP: &str = "\
Changes nothing here, but the source may count a wrong password.
The exit code is 1 when the login would be rejected, and 4 when the source is unavailable.";

const SYNC_HELP: &str = "\
The node continues when the command is interrupted. The exit code is 1 when the run has stopped
because too many users or aliases have vanished, and 4 when the source is unavailable.";

/// `auth …`
#[derive(Debug, Subcommand)]
pub enum AuthCommand {
    /// Add a login source for some domains
    #[command(subcommand, after_help = ADD_HELP)]
    Add(Box<SourceKind>),
    /// Change a login source; options that are not given keep their values
    #[command(subcommand)]
    Set(Box<SourceKind>),
    /// List login sources and their last synchronisation
    List(Listing),
    /// Show the options of a login source
    Show {
        /// Name of the source
        name: String,
        /// How it is shown
        #[command(flatten)]
        listing: Listing,
    },
    /// Remove a login source; its accounts and their mail stay
    Remove {
        /// Name of the source
        name: String,
        /// Whether it asks
        #[command(flatten)]
        consent: Consent,
    },
    /// Show each step of a login, and the cause of a failure
    #[command(after_help = TEST_HELP)]
    Test {
        /// Address that logs in
        address: String,
        /// Read a password to check from standard input, instead of asking on the terminal
        #[arg(long)]
        password_stdin: bool,
        /// How it is shown
        #[command(flatten)]
        listing: Listing,
    },
    /// Copy the users of PAM or LDAP to accounts now
    #[command(after_help = SYNC_HELP)]
    Sync {
        /// Name of the source [default: all]
        name: Option<String>,
        /// Only show what would change
        #[arg(long)]
        dry_run: bool,
        /// Disable the accounts of vanished users even if they are many
        #[arg(long, requires = "name")]
        force: bool,
        /// How it is shown
        #[command(flatten)]
        listing: Listing,
    },
    /// Link an account to the PAM or LDAP user with its address; removes its local password
    Link {
        /// Address of the account
        address: String,
        /// Link it to this user of the OpenID provider instead, and keep its password
        #[arg(long)]
        subject: Option<String>,
    },
    /// Make a linked account a local one
    Unlink {
        /// Address of the account
        address: String,
        /// Remove only the link to this source [default: all]
        #[arg(long, value_name = "NAME")]
        source: Option<String>,
    },
}

/// The kind of a source, with its flags.
#[derive(Debug, Subcommand)]
pub enum SourceKind {
    /// The system's users, through PAM
    Pam(Box<SourceFlags<pam::PamFlags>>),
    /// LDAP or Active Directory
    Ldap(Box<SourceFlags<ldap::LdapFlags>>),
    /// Single sign-on with an OpenID provider
    Oidc(Box<SourceFlags<oidc::OidcFlags>>),
}

/// All flags of one kind.
#[derive(Debug, Args)]
pub struct SourceFlags<Own: Args> {
    /// Of every kind
    #[command(flatten)]
    pub common: CommonFlags,
    /// Of this kind
    #[command(flatten)]
    pub own: Own,
}

/// The flags that every kind has.
#[derive(Debug, Args)]
pub struct CommonFlags {
    /// Name of the source [default: its kind]
    #[arg(long)]
    pub name: Option<String>,
    /// Local domain whose users it has; repeat it to give all of them
    #[arg(long = "domain", value_name = "DOMAIN", value_delimiter = ',')]
    pub domains: Vec<String>,
    /// Take over existing accounts that have a user's address and no role
    #[arg(long, value_name = "BOOL", num_args = 0..=1, default_missing_value = "true", hide_possible_values = true)]
    pub adopt: Option<bool>,
    /// PAM and LDAP: time between synchronisations; 0 for only on request [default: 15m]
    #[arg(long, value_name = "DURATION", value_parser = seconds)]
    pub sync_interval: Option<u64>,
    /// PAM and LDAP: in an outage, accept a password that was right this recently [default: 0]
    #[arg(long, value_name = "DURATION", value_parser = seconds)]
    pub outage_grace: Option<u64>,
    /// Time limit of one login [default: 10s]
    #[arg(long, value_name = "DURATION", value_parser = seconds)]
    pub timeout: Option<u64>,
    /// Store the source without trying it
    #[arg(long)]
    pub no_probe: bool,
    /// How it is shown
    #[command(flatten)]
    pub listing: Listing,
}

fn seconds(text: &str) -> Result<u64, &'static str> {
    mail::units::seconds(text).ok_or("expected 0, or a duration such as 30s, 15m or 8h")
}
