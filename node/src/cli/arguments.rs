//! Flags and commands, with their help.

mod access;
mod cluster;
mod group;
mod mail;
mod queue;
mod quota;
mod sieve;

pub use access::{AppPasswordCommand, PasskeyCommand, SecondFactorCommand, SessionCommand};
pub use cluster::{ClusterCommand, NodeCommand, ShardCommand, TokenCommand};
pub use group::GroupCommand;
pub use mail::{ExportArguments, ImapArguments, ImportCommand, ImportOptions, PlaceOptions};
pub use queue::{Meant, QueueCommand};
pub use quota::QuotaCommand;
pub use sieve::{GlobalCommand, SieveCommand};

use crate::config::Settings;
use clap::{Args, Parser, Subcommand};
use clap_complete::Shell;
use std::path::PathBuf;

const AFTER_HELP: &str = "\
Examples:
  mailnode                                       start a node with everything in ./mailnode-data
  mailnode --hostname mail.example.org           the same, for example.org
  mailnode domain add example.net                make a second domain local
  mailnode account add ann@example.org           asks for the password
  mailnode account list --json                   for scripts
  mailnode status --watch                        state of node and cluster
  mailnode token create                          invite a node; prints the command for it
  mailnode --join mail.example.org:7025 --token T     the second node

Exit codes:
  0 done   1 refused   2 wrong usage or configuration   3 no node runs there, or it does not answer
  4 the node cannot do it now   5 the node could not start   6 the node was removed from the cluster";

const IMPORT_HELP: &str = "\
CSV has a header line that names its columns, in any order: address, name, password or hash, aliases, admin.
JSON lines have the same names. Hashes are in Dovecot's notation, such as {SSHA512}... or {BLF-CRYPT}...;
aliases are separated by spaces or semicolons, in JSON they are an array.

Everything is checked before anything is written. Wrong lines are named and left out; accounts that exist are
left as they are, so the same command continues an import that was cut short.

Examples:
  mailnode account import accounts.csv --dry-run
  mailnode account import accounts.jsonl";

/// A whole replicated mail service in one binary. Without a command it runs a node; commands talk to a running one.
#[derive(Debug, Parser)]
#[command(name = "mailnode", version, after_help = AFTER_HELP, subcommand_help_heading = "Commands")]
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
    /// Local domains
    #[command(subcommand)]
    Domain(DomainCommand),
    /// Print the DNS records that a domain needs, as a zone file
    #[command(
        after_help = "With --check the exit code is 1 when a record is missing or wrong.\nExamples:\n  mailnode dns example.org\n  mailnode dns example.org --check"
    )]
    Dns {
        /// A local domain
        domain: String,
        /// Compare them with what the DNS has now, and print those that are missing or wrong
        #[arg(long)]
        check: bool,
        /// How they are shown
        #[command(flatten)]
        listing: Listing,
    },
    /// Mailboxes and their passwords
    #[command(subcommand)]
    Account(AccountCommand),
    /// Groups of accounts that users share mailboxes with
    #[command(subcommand)]
    Group(GroupCommand),
    /// Limits on what accounts may store
    #[command(subcommand)]
    Quota(QuotaCommand),
    /// Copy mail from another server or from files into a mailbox
    #[command(subcommand)]
    Import(ImportCommand),
    /// Copy a mailbox into files
    #[command(after_help = mail::EXPORT_HELP)]
    Export(ExportArguments),
    /// Pages on which somebody is logged in
    #[command(subcommand)]
    Session(SessionCommand),
    /// Passwords for mail programs
    #[command(subcommand)]
    AppPassword(AppPasswordCommand),
    /// Keys of devices that log in to the webmail page without a password
    #[command(subcommand)]
    Passkey(PasskeyCommand),
    /// One-time passwords beside the password
    #[command(subcommand)]
    SecondFactor(SecondFactorCommand),
    /// Addresses whose mail goes to other addresses
    #[command(subcommand)]
    Alias(AliasCommand),
    /// Where mail to unknown addresses of a domain goes
    #[command(
        after_help = "Examples:\n  mailnode catch-all example.org ann@example.org\n  mailnode catch-all example.org --off"
    )]
    CatchAll {
        /// A local domain
        domain: String,
        /// An address, local or not
        #[arg(required_unless_present = "off")]
        target: Option<String>,
        /// Refuse such mail again
        #[arg(long, conflicts_with = "target")]
        off: bool,
    },
    /// State of node and cluster, and which nodes the cluster can lose
    Status {
        /// How it is shown
        #[command(flatten)]
        listing: Listing,
        /// Show it again every two seconds
        #[arg(long)]
        watch: bool,
    },
    /// Invitations for new nodes
    #[command(subcommand)]
    Token(TokenCommand),
    /// The nodes of the cluster
    #[command(subcommand)]
    Node(NodeCommand),
    /// Shard placement
    #[command(subcommand)]
    Shard(ShardCommand),
    /// Show what happened to a message on its way through all nodes
    #[command(
        after_help = "Examples:\n  mailnode trace 019b3c5e7d2a4f6b8c0d1e2f3a4b5c6d\n  mailnode trace ann@example.org\n\n\
        The id is in Received, in the reply to the client, and in the log. Nodes remember two weeks."
    )]
    Trace {
        /// A message's id, or an address for its latest messages
        about: String,
        /// How it is shown
        #[command(flatten)]
        listing: Listing,
    },
    /// Outbound queue
    #[command(subcommand)]
    Queue(QueueCommand),
    /// Sieve scripts: errors, and what they do with a message
    #[command(subcommand)]
    Sieve(SieveCommand),
    /// Reports of other mail hosts on the domains here
    #[command(subcommand)]
    Reports(ReportsCommand),
    /// Disaster recovery (last resort)
    #[command(subcommand)]
    Cluster(ClusterCommand),
    /// Write shell completions to standard output
    #[command(after_help = "Example:\n  mailnode completions bash > /etc/bash_completion.d/mailnode")]
    Completions {
        /// For which shell
        shell: Shell,
    },
}

/// `reports …`
#[derive(Debug, Subcommand)]
pub enum ReportsCommand {
    /// Show the latest reports on DMARC and TLS that arrived for --report-address on any node
    #[command(after_help = "Example:\n  mailnode reports list --domain example.org")]
    List {
        /// Only those on this domain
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
    /// Show the keys of a domain with the records that publish them
    List {
        /// A local domain
        domain: String,
        /// How it is shown
        #[command(flatten)]
        listing: Listing,
    },
    /// Make new keys; the old ones sign until the new records are known everywhere
    #[command(
        after_help = "Publish the new records at once; those of the old keys stay until the list says so.\nExample:\n  mailnode domain dkim rotate example.org --after 2d"
    )]
    Rotate {
        /// A local domain
        domain: String,
        /// When the new keys begin to sign, such as 30m, 1h or 2d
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
    /// Make a domain local
    Add {
        /// Its name, such as example.org
        name: String,
    },
    /// Show local domains
    List(Listing),
    /// Keys that sign the mail of a domain
    #[command(subcommand)]
    Dkim(DkimCommand),
    /// A domain without accounts and aliases stops being local
    Remove {
        /// Its name
        name: String,
    },
}

/// `account …`
#[derive(Debug, Subcommand)]
pub enum AccountCommand {
    /// Make an account
    #[command(
        after_help = "Examples:\n  mailnode account add ann@example.org\n  echo secret | mailnode account add ann@example.org --password-stdin"
    )]
    Add {
        /// Its address
        address: String,
        /// How its password is given
        #[command(flatten)]
        password: PasswordSource,
        /// May administer
        #[arg(long)]
        admin: bool,
    },
    /// Change a password
    #[command(
        after_help = "Sessions and connections that logged in with the old one end. App passwords and passkeys stay valid; see:\n  mailnode app-password remove --help\n  mailnode passkey remove --help"
    )]
    Password {
        /// Whose
        address: String,
        /// How the new one is given
        #[command(flatten)]
        password: PasswordSource,
    },
    /// Print a temporary password that opens a mailbox by IMAP on this node, to copy mail
    #[command(
        after_help = "The owner's password stays as it is. Nothing can be sent with the temporary one; a restart of the node ends it.\nExample:\n  mailnode account access ann@example.org --valid 2d"
    )]
    Access {
        /// Whose
        address: String,
        /// How long it is valid, such as 30m, 1h or 2d
        #[arg(long, value_name = "TIME", default_value = "1h", value_parser = cluster::parse_validity)]
        valid: u64,
    },
    /// Show accounts
    List(Listing),
    /// Refuse logins to an account and end its sessions; it still receives mail
    Disable {
        /// Its address
        address: String,
    },
    /// Allow logins again
    Enable {
        /// Its address
        address: String,
    },
    /// List mailboxes of an account that belongs to no person under Shared/ for those who may use them
    #[command(
        after_help = "SETACL of IMAP says who may use them.\nExample:\n  mailnode account share info@example.org"
    )]
    Share {
        /// Its address
        address: String,
        /// List them under Other Users/ again
        #[arg(long)]
        off: bool,
    },
    /// Remove an account, all its mail and the aliases that lead to it alone
    Remove {
        /// Its address
        address: String,
        /// Confirmation
        #[command(flatten)]
        consent: Consent,
        /// Return when its mail is removed from disk
        #[arg(long)]
        wait: bool,
    },
    /// Make accounts from a file of another server
    #[command(after_help = IMPORT_HELP)]
    Import {
        /// The file; - is standard input
        file: PathBuf,
        /// csv or jsonl; without it the name of the file or its first byte decides
        #[arg(long)]
        format: Option<FileFormat>,
        /// Check everything, write nothing
        #[arg(long)]
        dry_run: bool,
        /// How the report is shown
        #[command(flatten)]
        listing: Listing,
    },
    /// Write accounts with their password hashes to a file that `account import` reads
    #[command(after_help = "Example:\n  mailnode account export accounts.csv")]
    Export {
        /// The file, made readable for its owner only; without it standard output
        file: Option<PathBuf>,
        /// csv or jsonl; without it the name of the file decides
        #[arg(long)]
        format: Option<FileFormat>,
        /// Replace the file if it exists
        #[arg(long)]
        force: bool,
    },
}

/// The form of a file of accounts.
#[derive(Clone, Copy, Debug, PartialEq, Eq, clap::ValueEnum)]
pub enum FileFormat {
    /// RFC 4180, with a header line
    Csv,
    /// One JSON object per line
    Jsonl,
}

/// Where a password comes from: standard input, a question on the terminal, or the node makes one and it is printed.
#[derive(Debug, Args)]
pub struct PasswordSource {
    /// Read the password from the first line of standard input
    #[arg(long)]
    pub password_stdin: bool,
    /// Let the node make a password and print it
    #[arg(long, conflicts_with = "password_stdin")]
    pub generate: bool,
}

/// `alias …`
#[derive(Debug, Subcommand)]
pub enum AliasCommand {
    /// Make or replace an alias
    #[command(after_help = "Example:\n  mailnode alias add sales@example.org ann@example.org bob@example.net")]
    Add {
        /// Its address
        address: String,
        /// Where its mail goes
        #[arg(required = true)]
        targets: Vec<String>,
    },
    /// Show aliases
    List(Listing),
    /// Remove an alias
    Remove {
        /// Its address
        address: String,
    },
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
    /// As JSON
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
