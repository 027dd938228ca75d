//! Flags and commands, with their help.

mod access;
mod address;
pub mod auth;
mod backup;
mod certificate;
mod cluster;
mod group;
mod mail;
mod password_link;
mod personal;
mod queue;
mod quota;
mod roles;
mod send_as;
mod settings;
mod setup;
mod sieve;
pub mod spam;
mod undelete;

pub use access::{AppPasswordCommand, PasskeyCommand, SecondFactorCommand, SessionCommand};
pub use address::{AccountAddressCommand, AliasCommand, MemberCommand, Members, VacationArguments};
pub use backup::{AccessOptions, BackupCommand, Inspected, RestoreArguments};
pub use certificate::CertificateCommand;
pub use cluster::{ClusterCommand, NodeCommand, ShardCommand, TokenCommand};
pub use group::GroupCommand;
pub use mail::{ExportArguments, ImapAccountsArguments, ImapOptions, ImportCommand, ImportOptions, PlaceOptions};
pub use password_link::PasswordLinkArguments;
pub use personal::{ImportKind, PersonalImport};
pub use queue::{Meant, QueueCommand};
pub use quota::QuotaCommand;
pub use roles::{ApiTokenCommand, AuditArguments, RoleArguments};
pub use send_as::{FromCheckMode, SendAsCommand};
pub use settings::{ChangeOptions, SettingsCommand};
pub use setup::{AlertCommand, DoctorArguments, SetupArguments};
pub use sieve::{GlobalCommand, SieveCommand};
pub use undelete::UndeleteArguments;

use clap::{Args, Parser, Subcommand};
use clap_complete::Shell;
use node_server::accounts_file::FileFormat;
use node_server::config::Settings;
use std::path::PathBuf;

/// `packaging/deb` looks for the remark.
const VERSION: &str = if web::HAS_PAGE {
    env!("CARGO_PKG_VERSION")
} else {
    concat!(env!("CARGO_PKG_VERSION"), " (without the webmail page)")
};

const AFTER_HELP: &str = "\
Options can also be set in the environment (--port-offset as MAILNODE_PORT_OFFSET)
or in the file given with --config (as port-offset). Mail policy is better set for
all nodes with `mailnode settings set`; an option overrides that on its node.

Examples:
  mailnode setup                                 set up a new server, step by step
  mailnode                                       start a node with its data in ./mailnode-data
  mailnode --hostname mail.example.org           start a node for example.org
  mailnode domain add example.net                add a second domain
  mailnode account add ann@example.org           create an account (prompts for a password)
  mailnode account list --json                   list accounts as JSON
  mailnode status --watch                        monitor node and cluster status
  mailnode token create                          print a join command for a new node
  mailnode --join HOST:7025 --token-file FILE    join a cluster

Exit codes:
  0  success
  1  request rejected
  2  invalid usage or configuration
  3  node not running or not responding
  4  temporary failure, try again later
  5  node failed to start
  6  node was removed from the cluster";

const IMPORT_HELP: &str = "\
CSV needs a header line, and may use commas, semicolons or tabs.
Columns, in any order: address, name, password or hash, aliases, admin, disabled, send_as.
JSON Lines and JSON arrays use the same field names. Other columns are reported and skipped.
Hashes use Dovecot's notation, such as {SSHA512}... or {BLF-CRYPT}...
Aliases and send-as entries are separated by spaces, commas or semicolons, or are JSON arrays.

The whole file is validated first. Invalid lines are reported and skipped.
Existing accounts are not changed, so running the command again resumes an interrupted import.

Examples:
  mailnode account import accounts.csv --dry-run
  mailnode account import accounts.jsonl";

/// A replicated mail server in one binary. Without a command, starts a node. Commands manage a running node.
#[derive(Debug, Parser)]
#[command(name = "mailnode", version = VERSION, after_help = AFTER_HELP, subcommand_help_heading = "Commands")]
#[command(disable_help_subcommand = true)]
pub struct Arguments {
    /// What belongs to this machine.
    #[command(flatten)]
    pub settings: Settings,
    /// What to do with a running node.
    #[command(subcommand)]
    pub command: Option<Command>,
}

/// Everything that is done to a running node.
#[derive(Debug, Subcommand)]
pub enum Command {
    /// Set up this server: domain, first account, DNS records and certificate
    #[command(after_help = setup::SETUP_HELP)]
    Setup(Box<SetupArguments>),
    /// Check what decides whether mail will arrive, and say what to do
    #[command(after_help = "Also works when the node is not running. The exit code is 1 when there is a problem.")]
    Doctor(DoctorArguments),
    /// Manage local domains
    #[command(subcommand)]
    Domain(DomainCommand),
    /// Print the DNS records that a domain needs, as a zone file
    #[command(
        after_help = "With --check the exit code is 1 when a record is missing or wrong.\nExamples:\n  mailnode dns example.org\n  mailnode dns example.org --check"
    )]
    Dns {
        /// Local domain
        domain: String,
        /// Query DNS and print only the records that are missing or wrong
        #[arg(long)]
        check: bool,
        /// How they are shown
        #[command(flatten)]
        listing: Listing,
    },
    /// Manage accounts and passwords
    #[command(subcommand)]
    Account(AccountCommand),
    /// Manage login sources: PAM, LDAP and OpenID Connect
    #[command(subcommand)]
    Auth(auth::AuthCommand),
    /// Manage groups for mailbox sharing
    #[command(subcommand)]
    Group(GroupCommand),
    /// Manage storage quotas
    #[command(subcommand)]
    Quota(QuotaCommand),
    /// Restore, list or erase deleted messages, folders and accounts
    #[command(after_help = undelete::HELP)]
    Undelete(UndeleteArguments),
    /// Import mail, Sieve scripts, contacts or identities
    #[command(subcommand)]
    Import(ImportKind),
    /// Export an account's mail as Maildir or mbox
    #[command(after_help = mail::EXPORT_HELP)]
    Export(ExportArguments),
    /// Manage webmail sessions
    #[command(subcommand)]
    Session(SessionCommand),
    /// Manage app passwords for mail clients
    #[command(subcommand)]
    AppPassword(AppPasswordCommand),
    /// Manage passkeys for webmail login
    #[command(subcommand)]
    Passkey(PasskeyCommand),
    /// Manage two-factor authentication (TOTP)
    #[command(subcommand)]
    SecondFactor(SecondFactorCommand),
    /// Manage aliases
    #[command(subcommand)]
    Alias(AliasCommand),
    /// Set or remove a domain's catch-all address
    #[command(
        after_help = "Examples:\n  mailnode catch-all example.org ann@example.org\n  mailnode catch-all example.org --off"
    )]
    CatchAll {
        /// Local domain
        domain: String,
        /// Local or remote address that receives mail for unknown recipients
        #[arg(required_unless_present = "off")]
        target: Option<String>,
        /// Remove the catch-all and reject unknown recipients
        #[arg(long, conflicts_with = "target")]
        off: bool,
    },
    /// Check all stored mail on all nodes now, and repair damage
    #[command(after_help = "The exit code is 1 when damage remains, and 4 when something could not be checked.\n\
        The nodes continue when the command is interrupted.")]
    Verify(Listing),
    /// Show node status, cluster status and fault tolerance
    Status {
        /// How it is shown
        #[command(flatten)]
        listing: Listing,
        /// Refresh every two seconds
        #[arg(long)]
        watch: bool,
        /// List the background jobs of this node instead
        #[arg(long, conflicts_with = "watch")]
        jobs: bool,
    },
    /// Manage the settings that all nodes share
    #[command(subcommand)]
    Settings(SettingsCommand),
    /// Manage the continuous backup
    #[command(subcommand)]
    Backup(BackupCommand),
    /// Restore everything, or one account, from a backup
    #[command(after_help = backup::RESTORE_HELP)]
    Restore(RestoreArguments),
    /// Manage TLS certificates and ACME
    #[command(subcommand)]
    Certificate(CertificateCommand),
    /// List or test alerts
    #[command(subcommand)]
    Alert(AlertCommand),
    /// Manage tokens for the HTTP API
    #[command(subcommand)]
    ApiToken(ApiTokenCommand),
    /// Show who changed what, newest first
    Audit(AuditArguments),
    /// Manage join tokens for new nodes
    #[command(subcommand)]
    Token(TokenCommand),
    /// Manage cluster nodes
    #[command(subcommand)]
    Node(NodeCommand),
    /// Manage shard placement
    #[command(subcommand)]
    Shard(ShardCommand),
    /// Show what happened to delivered and refused mail, across all nodes
    #[command(
        after_help = "Examples:\n  mailnode trace 019b3c5e7d2a4f6b8c0d1e2f3a4b5c6d\n  mailnode trace ann@example.org\n  \
        mailnode trace 192.0.2.7\n\n\
        The ID appears in the Received header, the SMTP reply and the log. History is kept for two weeks."
    )]
    Trace {
        /// ID or Message-ID header, or an address, domain, IP address or EHLO name to show its recent mail
        #[arg(value_name = "ID_OR_ADDRESS")]
        about: String,
        /// How it is shown
        #[command(flatten)]
        listing: Listing,
    },
    /// Manage the outbound queue
    #[command(subcommand)]
    Queue(QueueCommand),
    /// Check, test and manage Sieve scripts
    #[command(subcommand)]
    Sieve(SieveCommand),
    /// Inspect and train the spam filter, and manage its lists
    #[command(subcommand)]
    Spam(spam::SpamCommand),
    /// Show DMARC and TLS reports received from other servers
    #[command(subcommand)]
    Reports(ReportsCommand),
    /// Disaster recovery (last resort)
    #[command(subcommand)]
    Cluster(ClusterCommand),
    /// Check system passwords for a node; started by systemd or by the node
    #[command(after_help = "Without systemd, as root:\n  mailnode pam-helper --listen /run/mailnode-pam.socket")]
    PamHelper(node_server::sources::pam::helper::HelperFlags),
    /// Write shell completions to standard output
    #[command(after_help = "Example:\n  mailnode completions bash > /etc/bash_completion.d/mailnode")]
    Completions {
        /// Shell to generate completions for
        shell: Shell,
    },
}

/// `reports …`
#[derive(Debug, Subcommand)]
pub enum ReportsCommand {
    /// List recent DMARC and TLS reports received at --report-address on any node
    #[command(after_help = "Example:\n  mailnode reports list --domain example.org")]
    List {
        /// Show only reports about this domain
        #[arg(long)]
        domain: Option<String>,
        /// How they are shown
        #[command(flatten)]
        listing: Listing,
    },
}

/// `domain dkim …`
#[derive(Debug, Subcommand)]
pub enum DkimCommand {
    /// List a domain's DKIM keys and their DNS records
    List {
        /// Local domain
        domain: String,
        /// How it is shown
        #[command(flatten)]
        listing: Listing,
    },
    /// Generate new keys; the old keys keep signing while the new DNS records propagate
    #[command(
        after_help = "Publish the new records right away. Keep the old ones until `dkim list` says they can be removed.\nExample:\n  mailnode domain dkim rotate example.org --after 2d"
    )]
    Rotate {
        /// Local domain
        domain: String,
        /// Delay before the new keys start signing, such as 30m, 1h or 2d
        #[arg(long, value_name = "TIME", default_value = "2d", value_parser = cluster::parse_validity)]
        after: u64,
        /// How they are shown
        #[command(flatten)]
        listing: Listing,
    },
}

/// `domain …`
#[derive(Debug, Subcommand)]
pub enum DomainCommand {
    /// Add a domain
    Add {
        /// Domain name, such as example.org
        name: String,
    },
    /// Give a domain all addresses of another one, and add it if it is new
    #[command(after_help = "Example:\n  mailnode domain alias example.net example.org\n  mailnode dns example.net")]
    Alias {
        /// The domain that becomes an alias
        domain: String,
        /// The local domain that has the accounts
        #[arg(required_unless_present = "off")]
        target: Option<String>,
        /// Make it an independent domain again
        #[arg(long, conflicts_with = "target")]
        off: bool,
    },
    /// List local domains
    List(Listing),
    /// Manage DKIM signing keys
    #[command(subcommand)]
    Dkim(DkimCommand),
    /// Remove a domain that has no accounts or aliases
    Remove {
        /// Domain name
        name: String,
    },
}

/// `account …`
#[derive(Debug, Subcommand)]
pub enum AccountCommand {
    /// Create an account
    #[command(
        after_help = "Examples:\n  mailnode account add ann@example.org\n  echo 'correct horse battery' | mailnode account add ann@example.org --password-stdin"
    )]
    Add {
        /// Account address
        address: String,
        /// How its password is given
        #[command(flatten)]
        password: PasswordSource,
        /// Make the account an administrator, with all rights in the admin console
        #[arg(long)]
        admin: bool,
    },
    /// Change an account's password
    #[command(
        after_help = "Closes sessions and connections that used the old password.\nApp passwords and passkeys stay valid; see:\n  mailnode app-password remove --help\n  mailnode passkey remove --help"
    )]
    Password {
        /// Account address
        address: String,
        /// How the new one is given
        #[command(flatten)]
        password: PasswordSource,
    },
    /// Set what an account may do in the admin console
    Role(RoleArguments),
    /// Print a link that lets the user choose a new password, once
    PasswordLink(PasswordLinkArguments),
    /// Print a temporary password for IMAP access to an account on this node, for migration
    #[command(
        after_help = "The account's own password is unchanged.\nThe temporary one cannot send mail and expires when the node restarts.\nExample:\n  mailnode account access ann@example.org --valid 2d"
    )]
    Access {
        /// Account address
        address: String,
        /// Password lifetime, such as 30m, 1h or 2d
        #[arg(long, value_name = "TIME", default_value = "1h", value_parser = cluster::parse_validity)]
        valid: u64,
    },
    /// List accounts
    List(Listing),
    /// Show one account
    Show {
        /// Account address
        address: String,
        /// Output format
        #[command(flatten)]
        listing: Listing,
    },
    /// Names, forwarding and the vacation reply
    #[command(flatten)]
    Address(AccountAddressCommand),
    /// Manage additional sender addresses of an account
    #[command(subcommand)]
    SendAs(SendAsCommand),
    /// Show or set how SMTP submission treats a From address that the account may not use
    #[command(
        after_help = "The mode applies to the whole cluster. Envelope senders and JMAP are always checked.\nExample:\n  mailnode account from-check enforce"
    )]
    FromCheck {
        /// New mode; without it, the current mode is printed
        mode: Option<FromCheckMode>,
        /// Output format
        #[command(flatten)]
        listing: Listing,
    },
    /// Disable logins and close the account's sessions; it still receives mail
    Disable {
        /// Account address
        address: String,
    },
    /// Enable logins for a disabled account
    Enable {
        /// Account address
        address: String,
    },
    /// Mark an account as shared, so that users with access see its mailboxes under Shared/
    #[command(
        after_help = "Grant access with the IMAP command SETACL.\nExample:\n  mailnode account share info@example.org"
    )]
    Share {
        /// Account address
        address: String,
        /// Show its mailboxes under Other Users/ again
        #[arg(long)]
        off: bool,
    },
    /// Remove an account, all its mail, and aliases that have no other target
    #[command(after_help = "The mail can be restored or erased for good with: mailnode undelete")]
    Remove {
        /// Account address
        address: String,
        /// Confirmation
        #[command(flatten)]
        consent: Consent,
        /// Wait until the mail has been deleted from disk
        #[arg(long)]
        wait: bool,
    },
    /// Create accounts from CSV, JSON or Dovecot's passwd-file
    #[command(after_help = IMPORT_HELP)]
    Import {
        /// File to read, or - for standard input
        file: PathBuf,
        /// File format [default: detected from the content]
        #[arg(long)]
        format: Option<FileFormat>,
        /// Validate the file without creating accounts
        #[arg(long)]
        dry_run: bool,
        /// How the report is shown
        #[command(flatten)]
        listing: Listing,
    },
    /// Export accounts and password hashes in the format of `account import`
    #[command(after_help = "Example:\n  mailnode account export accounts.csv")]
    Export {
        /// File to write, readable only by its owner [default: standard output]
        file: Option<PathBuf>,
        /// File format [default: detected from the file name]
        #[arg(long)]
        format: Option<FileFormat>,
        /// Overwrite the file if it exists
        #[arg(long)]
        force: bool,
    },
}

/// Where a password comes from: standard input, a question on the terminal, or the node makes one and it is printed.
#[derive(Debug, Args)]
pub struct PasswordSource {
    /// Read the password from the first line of standard input
    #[arg(long)]
    pub password_stdin: bool,
    /// Generate a password and print it
    #[arg(long, conflicts_with = "password_stdin")]
    pub generate: bool,
}

/// The answer to the question that a command asks on a terminal before it does what cannot be undone. Scripts, whose
/// standard input is no terminal, are not asked.
#[derive(Clone, Copy, Debug, Args)]
pub struct Consent {
    /// Do not ask for confirmation on a terminal
    #[arg(long)]
    pub yes: bool,
}

/// How a listing is shown.
#[derive(Clone, Copy, Debug, Args)]
pub struct Listing {
    /// Output as JSON
    #[arg(long)]
    pub json: bool,
}

#[cfg(test)]
mod tests {
    use super::*;
    use clap::CommandFactory;

    #[test]
    fn the_definition_is_sound() {
        Arguments::command().debug_assert();
    }

    #[test]
    fn data_may_stand_before_and_after_the_command() {
        for line in [["mailnode", "--data", "/d", "status"], ["mailnode", "status", "--data", "/d"]] {
            let arguments = Arguments::try_parse_from(line).unwrap();
            assert_eq!(arguments.settings.data.as_deref(), Some(std::path::Path::new("/d")));
            assert!(matches!(arguments.command, Some(Command::Status { .. })));
        }
    }

    #[test]
    fn wrong_lines_are_refused_with_the_nearest_word() {
        let error = Arguments::try_parse_from(["mailnode", "--hostnam", "x"]).unwrap_err().to_string();
        assert!(error.contains("--hostname"), "{error}");
        let error = Arguments::try_parse_from(["mailnode", "acount", "list"]).unwrap_err().to_string();
        assert!(error.contains("account"), "{error}");
        for line in [
            &["mailnode", "catch-all", "d"][..],
            &["mailnode", "alias", "add", "a@b"],
            &["mailnode", "--port-offset", "x"],
            &["mailnode", "shard", "move", "0", "a", "b"],
            &["mailnode", "token", "create", "--valid", "soon"],
        ] {
            assert_eq!(Arguments::try_parse_from(line).unwrap_err().exit_code(), 2);
        }
    }
}
