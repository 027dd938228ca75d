//! `account …`

use super::address::AccountAddressCommand;
use super::password_link::PasswordLinkArguments;
use super::roles::RoleArguments;
use super::send_as::{FromCheckMode, SendAsCommand};
use super::{account_removal, address};
use crate::cli::arguments::{Listing, PasswordSource};
use crate::cli::effects::{self, DryRun};
use crate::cli::exit::{Exit, Failure};
use crate::cli::listing;
use crate::cli::run::{done, given, weakness};
use crate::cli::time::parse_validity;
use clap::Subcommand;
use mail_api::admin::{Command, command};
use mail_logins::auth::passwords::strength::Weak;
use node_server::accounts_file::FileFormat;
use node_server::admin::Client;
use node_server::terminal::Destructive;
use std::path::PathBuf;

const IMPORT_HELP: &str = "\
CSV needs a header line, and may use commas, semicolons or tabs.
Columns, in any order: address, name, password or hash, aliases, admin, disabled, send_as.
JSON Lines and JSON arrays use the same field names. Other columns are reported and skipped.
Hashes use Dovecot's notation, such as {SSHA512}... or {BLF-CRYPT}...
Aliases and send-as entries are separated by spaces, commas or semicolons, or are JSON arrays.

The whole file is validated first. Invalid lines are reported and skipped.
A warning names each new administrator, and each alias or send-as entry outside its account's domain.
Existing accounts are not changed, so running the command again resumes an interrupted import.

Examples:
  mailnode account import accounts.csv --dry-run
  mailnode account import accounts.jsonl";

const EXPORT_HELP: &str = "\
With --domain, the admin mark and the aliases and send-as entries in other domains are left out and named.
Second factors are not exported, so an account that has one is exported as disabled.

Examples:
  mailnode account export accounts.csv
  mailnode account export accounts.csv --domain example.org --domain example.com";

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
    #[command(after_help = "Closes sessions and connections, and removes the app passwords, passkeys and API tokens.")]
    Password {
        /// Account address
        address: String,
        /// How the new one is given
        #[command(flatten)]
        password: PasswordSource,
        /// Keep the app passwords, passkeys and API tokens
        #[arg(long)]
        keep_credentials: bool,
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
        #[arg(long, value_name = "TIME", default_value = "1h", value_parser = parse_validity)]
        valid: u64,
    },
    /// List accounts with their usage and last login
    List {
        /// Order: the largest first, or the longest unused first
        #[arg(long, value_name = "ORDER", default_value = "address", value_parser = listing::account_order())]
        sort: mail_api::admin::AccountOrder,
        /// Output format
        #[command(flatten)]
        listing: Listing,
    },
    /// Show one account, and everything that it has or that names it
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
        after_help = "The mode applies to the whole cluster. Envelope senders and JMAP are always checked.\nA third mode is set with `mailnode settings set from-check sender`.\nExample:\n  mailnode account from-check enforce"
    )]
    FromCheck {
        /// New mode; without it, the current mode is printed
        mode: Option<FromCheckMode>,
        /// Output format
        #[command(flatten)]
        listing: Listing,
    },
    /// Disable logins and close the account's sessions; it still receives mail
    #[command(add = Destructive)]
    Disable {
        /// Account address
        address: String,
    },
    /// End a person's access, stop their rules, and hand the mailbox to a colleague
    #[command(after_help = super::leaver::LEAVE_HELP, add = Destructive)]
    Leave(super::leaver::LeaveArguments),
    /// Enable logins for a disabled account
    Enable {
        /// Account address
        address: String,
        /// Rehearsal
        #[command(flatten)]
        dry_run: DryRun,
        /// Output format
        #[command(flatten)]
        listing: Listing,
    },
    /// Mark an account as shared, so that users with access see its mailboxes under Shared/
    #[command(
        after_help = "Grant access with the IMAP command SETACL.\nExample:\n  mailnode account share info@example.org"
    )]
    Share {
        /// Account address
        address: String,
        /// Show its mailboxes under Other Users/ again
        #[arg(long, add = Destructive)]
        off: bool,
    },
    /// Remove an account, all its mail, and aliases that have no other target
    #[command(after_help = "The mail can be restored or erased for good with: mailnode undelete")]
    #[command(add = Destructive)]
    Remove(account_removal::RemovalArguments),
    /// Create accounts from CSV, JSON or Dovecot's passwd-file
    #[command(after_help = IMPORT_HELP)]
    Import {
        /// File to read, or - for standard input
        file: PathBuf,
        /// File format [default: detected from the content]
        #[arg(long)]
        format: Option<FileFormat>,
        /// Code page of a file that is not UTF-8, such as windows-1250 or shift_jis [default: guessed]
        #[arg(long, value_name = "NAME", value_parser = crate::cli::transfer::encoding::parse)]
        encoding: Option<&'static encoding_rs::Encoding>,
        /// Accept lines without a password; such accounts log in by `account password-link` or a login source
        #[arg(long)]
        without_passwords: bool,
        /// Validate the file without creating accounts
        #[arg(long)]
        dry_run: bool,
        /// How the report is shown
        #[command(flatten)]
        listing: Listing,
    },
    /// Export accounts and password hashes in the format of `account import`
    #[command(after_help = EXPORT_HELP)]
    Export {
        /// File to write, readable only by its owner [default: standard output]
        file: Option<PathBuf>,
        /// File format [default: detected from the file name]
        #[arg(long)]
        format: Option<FileFormat>,
        /// Export only the accounts of this domain; can be repeated
        #[arg(long = "domain", value_name = "DOMAIN")]
        domains: Vec<String>,
        /// Overwrite the file if it exists
        #[arg(long, add = Destructive)]
        force: bool,
    },
}

pub fn run(client: &mut Client, command: AccountCommand) -> Result<Exit, Failure> {
    match command {
        AccountCommand::Add { address, password, admin } => {
            let password = given(&address, &password)?;
            let weakness = weakness(&address, password.as_deref());
            let show = command::AccountShow { address: address.clone() };
            let add = command::AccountAdd { address: address.clone(), password, admin };
            let exit = with_password(client, add, weakness)?;
            crate::cli::inventory::warn_of_references(client, &address);
            // The account exists, whether or not this can be read.
            for note in client.call(show).map(|account| account.warnings).unwrap_or_default() {
                address::warn(&note.text);
            }
            Ok(exit)
        }
        AccountCommand::Password { address, password, keep_credentials } => {
            let password = given(&address, &password)?;
            let weakness = weakness(&address, password.as_deref());
            let reset = command::AccountPassword { address, password, keep_credentials };
            super::roles::naming_revoked_tokens(client, |client| with_password(client, reset, weakness))
        }
        AccountCommand::Role(arguments) => super::roles::set(client, arguments),
        AccountCommand::PasswordLink(arguments) => super::password_link::run(client, arguments),
        AccountCommand::Access { address, valid } => {
            let password = client.call(command::AccountAccess { address, valid_seconds: valid })?;
            // Alone on its line, for scripts.
            listing::print(&format!("{password}\n"))
        }
        // They are carried out before this is called.
        AccountCommand::Import { .. } | AccountCommand::Export { .. } | AccountCommand::Leave(_) => Ok(Exit::Done),
        AccountCommand::Disable { address } => {
            let report = client.call(command::AccountEnable { address, enabled: false })?.unwrap_or_default();
            address::print_change(&report.change)
        }
        AccountCommand::Enable { address, dry_run: DryRun { dry_run }, listing: how } => {
            let report = match dry_run {
                true => client.call(command::AccountEnableDryRun { address, enabled: true })?,
                false => client.call(command::AccountEnable { address, enabled: true })?.unwrap_or_default(),
            };
            effects::print(&report, dry_run, how)
        }
        AccountCommand::Share { address, off } => done(client, command::AccountShare { address, shared: !off }),
        AccountCommand::Remove(arguments) => account_removal::run(client, arguments),
        AccountCommand::Show { address, listing } => super::send_as::show_account(client, address, listing),
        AccountCommand::Address(command) => address::account(client, command),
        AccountCommand::SendAs(command) => super::send_as::run(client, command),
        AccountCommand::FromCheck { mode, listing } => super::send_as::from_check(client, mode, listing),
        AccountCommand::List { sort, listing: how } => {
            let mut items = client.list(command::AccountList, |item| item.address.clone())?;
            items.sort_by_cached_key(|item| sort.rank(item));
            listing::accounts(&items, how)
        }
    }
}

fn with_password(
    client: &mut Client,
    command: impl Command<Reply = Option<String>>,
    weakness: Option<Weak>,
) -> Result<Exit, Failure> {
    if let Some(password) = client.call(command)? {
        println!("password: {password}");
    }
    if let Some(weak) = weakness {
        eprintln!("mailnode: warning: weak password accepted ({weak})");
    }
    Ok(Exit::Done)
}
