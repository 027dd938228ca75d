//! The top-level commands with their help, and the flags that many share. Each group has its arguments in its own file.

use super::flow::queue::QueueCommand;
use super::flow::route::RouteCommand;
use super::flow::sieve::SieveCommand;
use super::flow::spam;
use super::hosting::certificate::CertificateCommand;
use super::hosting::domain::DomainCommand;
use super::operation::alert::AlertCommand;
use super::operation::backup::BackupCommand;
use super::operation::doctor::DoctorArguments;
use super::operation::members::{NodeCommand, ShardCommand, TokenCommand};
use super::operation::restore;
use super::operation::restore::RestoreArguments;
use super::people::access::{AppPasswordCommand, PasskeyCommand, SecondFactorCommand, SessionCommand};
use super::people::account::AccountCommand;
use super::people::address::AliasCommand;
use super::people::calendar::CalendarCommand;
use super::people::group::GroupCommand;
use super::people::quota::QuotaCommand;
use super::people::roles::{ApiTokenCommand, AuditArguments};
use super::people::undelete::UndeleteArguments;
use super::people::{auth, undelete};
use super::sendmail::SendmailCommand;
use super::settings::SettingsCommand;
use super::setup;
use super::setup::SetupArguments;
use super::transfer::mail;
use super::transfer::mail::ExportArguments;
use super::transfer::personal::ImportKind;
use clap::{Args, Parser, Subcommand};
use clap_complete::Shell;
use node_server::config::Settings;
use node_server::terminal::Destructive;
use std::path::PathBuf;

/// `packaging/deb` and `packaging/release` look for the remark.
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
    /// Set up this server: domain, first account, DNS and certificate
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
    /// List, share and publish calendars and address books
    #[command(subcommand)]
    Calendar(CalendarCommand),
    /// Manage storage quotas
    #[command(subcommand)]
    Quota(QuotaCommand),
    /// Restore, list or erase deleted messages, folders and accounts
    #[command(after_help = undelete::HELP)]
    Undelete(UndeleteArguments),
    /// Import mail, scripts, contacts, calendars or identities
    #[command(subcommand)]
    Import(ImportKind),
    /// Export an account's mail, scripts, contacts and calendars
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
        #[arg(long, conflicts_with = "target", add = Destructive)]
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
    #[command(after_help = restore::RESTORE_HELP)]
    Restore(RestoreArguments),
    /// Manage TLS certificates and ACME
    #[command(subcommand)]
    Certificate(CertificateCommand),
    /// Count all nodes' mail of the last 24 hours
    Summary(Listing),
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
    /// Show what happened to delivered and refused mail, on all nodes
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
    /// Manage the routing table, and explain where mail goes
    #[command(subcommand)]
    Route(RouteCommand),
    /// The commands of a mail transport agent
    #[command(flatten)]
    Sendmail(SendmailCommand),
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
    /// Check system passwords; started by systemd or by the node
    #[command(after_help = "Without systemd, as root:\n  mailnode pam-helper --listen /run/mailnode-pam.socket")]
    PamHelper(node_server::sources::pam::helper::HelperFlags),
    /// Write shell completions to standard output
    #[command(after_help = "Example:\n  mailnode completions bash > /etc/bash_completion.d/mailnode")]
    Completions {
        /// Shell to generate completions for
        shell: Shell,
    },
    /// Write the man pages of all commands to a directory
    #[command(after_help = "Example:\n  mailnode man-pages /usr/local/share/man")]
    ManPages {
        /// Directory that gets the subdirectories man1 and man8
        directory: PathBuf,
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

/// The answer to the question that a destructive command asks on a terminal. Scripts, whose standard input is no
/// terminal, are not asked.
#[derive(Clone, Copy, Debug, Args)]
pub struct Consent {
    /// Do not ask; without a terminal, needed for what cannot be undone
    #[arg(long, add = Destructive)]
    pub yes: bool,
}

/// How a listing is shown.
#[derive(Clone, Copy, Debug, Args)]
pub struct Listing {
    /// Output as JSON
    #[arg(long)]
    pub json: bool,
}

/// `cluster …`
#[derive(Debug, Subcommand)]
pub enum ClusterCommand {
    /// Replace the damaged database of a stopped node with new replicas from the other nodes
    #[command(after_help = "Stop the node first, and start it afterwards. Its old data is set aside, not deleted.\n\
        Example:\n  mailnode cluster rebuild --data /srv/mail")]
    #[command(add = Destructive)]
    Rebuild {
        /// Do not ask for confirmation
        #[arg(long, add = Destructive)]
        yes: bool,
    },
    /// Take over the mail that only another data directory of this cluster has
    #[command(
        after_help = "Run it on a running node, which must be able to write to DIRECTORY. Messages, queued mail \
        and accounts return.\nExample:\n  mailnode cluster salvage /var/lib/mailnode/old"
    )]
    #[command(add = Destructive)]
    Salvage {
        /// The data directory of a node that was given up
        directory: PathBuf,
        /// Whether to ask
        #[command(flatten)]
        consent: Consent,
    },
    /// List the salvaged mail on this node that has not returned, or put it into an account
    #[command(after_help = "Examples:\n  mailnode cluster set-aside\n  \
        mailnode cluster set-aside ann@example.org --into ann.old@example.org")]
    SetAside {
        /// An owner from the list
        #[arg(requires = "into")]
        owner: Option<String>,
        /// The account that gets this owner's mail
        #[arg(long, value_name = "ADDRESS", requires = "owner")]
        into: Option<String>,
        /// How it is shown
        #[command(flatten)]
        listing: Listing,
    },
    /// List the messages that have no sound copy on any node, or remove them
    #[command(after_help = super::operation::lost_mail::HELP)]
    LostMail(super::operation::lost_mail::LostMailArguments),
    /// Turn a stopped node into a single-node cluster after quorum is permanently lost
    #[command(
        after_help = "Stop the node first. The command lists possible data loss before it changes anything.\nIt refuses while most of the other nodes answer.\nExample:\n  mailnode cluster recover --data /srv/mail"
    )]
    #[command(add = Destructive)]
    Recover {
        /// Do not ask for confirmation
        #[arg(long, add = Destructive)]
        yes: bool,
    },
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
