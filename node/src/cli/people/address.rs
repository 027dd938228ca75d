//! `alias …`, and `account rename`, `name`, `forward`, `vacation` and `retention`.

use super::import::about;
use super::retention::{self, RetentionArguments};
use crate::cli::arguments::{Consent, Listing};
use crate::cli::effects::{self, DryRun};
use crate::cli::exit::{Exit, Failure};
use crate::cli::listing;
use crate::cli::time::{parse_end, parse_start};
use clap::{Args, Subcommand};
use mail_api::admin::{AddressChange, ChangeReport, Command, Forwarding, Note, Vacation, command};
use mail_core::time::rfc3339;
use model::UnixMillis;
use node_server::admin::{Client, some_of};
use node_server::terminal::printable::printable;
use node_server::terminal::{Destructive, table};
use node_server::text_file;
use std::io;
use std::path::PathBuf;

const SENDERS_HELP: &str = "\
Senders:
  anyone     no restriction (the default)
  members    those who get the list's mail
  accounts   every account of this cluster
  ADDRESS    one address; an alias stands for its members
  @DOMAIN    every address of a domain

Senders of local domains must log in. Those of other domains must not fail SPF.

Example:
  mailnode alias senders all@example.org board@example.org @partner.example";

const RENAME_HELP: &str = "\
Mail, passwords, rights and sessions stay. The user name is the new address from now on,
so it must be changed in mail programs. In another domain, other shares may apply;
a terminal is then asked first. A rename that would end archiving is refused.

Example:
  mailnode account rename ann.lee@example.org ann.berg@example.org";

const VACATION_HELP: &str = "\
The user sees and can change the same reply in the webmail.
While a reply is on, options that you leave out keep their values.

Examples:
  mailnode account vacation ann@example.org --text 'Back on Monday.' --until 2027-01-31
  mailnode account vacation ann@example.org --off";

/// `alias …`
#[derive(Debug, Subcommand)]
pub enum AliasCommand {
    /// Create an alias; one with several targets is a list
    #[command(after_help = "Example:\n  mailnode alias add sales@example.org ann@example.org bob@example.net")]
    Add {
        /// Alias address
        address: String,
        /// Target addresses, or group:NAME
        #[arg(required = true)]
        targets: Vec<String>,
        /// Replace the targets of an existing alias
        #[arg(long, add = Destructive)]
        replace: bool,
    },
    /// Add or remove single members of a list
    #[command(subcommand)]
    Member(MemberCommand),
    /// Set who may write to a list
    #[command(after_help = SENDERS_HELP)]
    Senders {
        /// Alias address
        address: String,
        /// All who may write
        #[arg(required = true)]
        senders: Vec<String>,
    },
    /// Show or set whether the members of an alias may send as it
    SendAs(super::send_as::AliasSendAs),
    /// List aliases
    List(Listing),
    /// Remove an alias
    #[command(add = Destructive)]
    Remove {
        /// Alias address
        address: String,
        /// Confirmation
        #[command(flatten)]
        consent: Consent,
    },
}

/// `alias member …`
#[derive(Debug, Subcommand)]
pub enum MemberCommand {
    /// Add members and keep the others
    Add(Members),
    /// Remove members and keep the others
    #[command(add = Destructive)]
    Remove(Members),
}

/// Some members of an alias.
#[derive(Debug, Args)]
pub struct Members {
    /// Alias address
    pub address: String,
    /// Local or remote addresses, or group:NAME
    #[arg(required = true)]
    pub members: Vec<String>,
}

/// A part of `account …`
#[derive(Debug, Subcommand)]
pub enum AccountAddressCommand {
    /// Change an account's address; the old one stays as an alias
    #[command(after_help = RENAME_HELP)]
    Rename {
        /// Account address
        address: String,
        /// New address, in any local domain
        new_address: String,
        /// Rename it even if an archive rule of its domain then no longer covers it
        #[arg(long, add = Destructive)]
        end_archiving: bool,
        /// Rehearsal
        #[command(flatten)]
        dry_run: DryRun,
        /// Confirmation
        #[command(flatten)]
        consent: Consent,
        /// Output format
        #[command(flatten)]
        listing: Listing,
    },
    /// Set an account's display name
    #[command(after_help = "Example:\n  mailnode account name ann@example.org 'Ann Berg'")]
    Name {
        /// Account address
        address: String,
        /// Display name; empty for none
        name: String,
    },
    /// Forward an account's mail, and keep a copy unless --no-copy is given
    #[command(after_help = "Example:\n  mailnode account forward ann@example.org bob@example.org ann@example.net")]
    Forward {
        /// Account address
        address: String,
        /// Local or remote addresses
        #[arg(required_unless_present = "off")]
        targets: Vec<String>,
        /// Do not deliver to the account itself; its filters and vacation reply do not run
        #[arg(long)]
        no_copy: bool,
        /// Stop forwarding
        #[arg(long, conflicts_with_all = ["targets", "no_copy"], add = Destructive)]
        off: bool,
    },
    /// Show, set or turn off an account's vacation reply
    #[command(after_help = VACATION_HELP)]
    Vacation(VacationArguments),
    /// Show or set how long an account's folders keep their mail
    #[command(after_help = retention::HELP)]
    Retention(RetentionArguments),
}

/// `account vacation`
#[derive(Debug, Args)]
pub struct VacationArguments {
    /// Account address
    pub address: String,
    /// Turn the reply on, with this text
    #[arg(long, group = "reply")]
    pub text: Option<String>,
    /// Turn the reply on, with the text of this file
    #[arg(long, group = "reply")]
    pub file: Option<PathBuf>,
    /// Subject [default: that of the incoming message]
    #[arg(long)]
    pub subject: Option<String>,
    /// First day, or a local time such as "2027-01-15 12:00" [default: now]
    #[arg(long, value_name = "DATE", value_parser = parse_start)]
    pub from: Option<UnixMillis>,
    /// Last day, or a local time [default: no end]
    #[arg(long, value_name = "DATE", value_parser = parse_end)]
    pub until: Option<UnixMillis>,
    /// Turn the reply off and keep its text
    #[arg(long, conflicts_with_all = ["reply", "subject", "from", "until"], add = Destructive)]
    pub off: bool,
    /// Output format
    #[command(flatten)]
    pub listing: Listing,
}

pub fn alias(client: &mut Client, command: AliasCommand) -> Result<Exit, Failure> {
    let members = |Members { address, members }, add| command::AliasMembers { address, members, add };
    match command {
        AliasCommand::Add { address, targets, replace: true } => change(client, command::AliasAdd { address, targets }),
        AliasCommand::Add { address, targets, .. } => change(client, command::AliasCreate { address, targets }),
        AliasCommand::Remove { address, consent } => {
            crate::cli::consent::ask_about(consent, || crate::cli::losses::alias(client, &address))?;
            let AddressChange { replaced, warnings, .. } = client.call(command::AliasRemove { address })?;
            warnings.iter().for_each(|warning| warn(&warning.text));
            // All members of a list, so that a mistake can be undone.
            if replaced.len() > 1 {
                listing::print(&format!("had the members: {}\n", replaced.join(" ")))
            } else {
                Ok(Exit::Done)
            }
        }
        AliasCommand::Member(MemberCommand::Add(which)) => change(client, members(which, true)),
        AliasCommand::Member(MemberCommand::Remove(which)) => change(client, members(which, false)),
        AliasCommand::Senders { address, senders } => change(client, command::AliasSenders { address, senders }),
        AliasCommand::SendAs(which) => super::send_as::of_alias(client, which),
        AliasCommand::List(how) => {
            let items = client.list(command::AliasList, |item| item.address.clone())?;
            let exit = listing::aliases(&items, how);
            for item in items.iter().filter(|item| !how.json && !item.dead_ends.is_empty()) {
                warn(&format!("{} has targets that lead nowhere: {}", item.address, some_of(&item.dead_ends)));
            }
            exit
        }
    }
}

pub fn account(client: &mut Client, command: AccountAddressCommand) -> Result<Exit, Failure> {
    match command {
        AccountAddressCommand::Rename {
            address: old,
            new_address: new,
            end_archiving,
            dry_run,
            consent,
            listing: how,
        } => rename(client, command::AccountRenameDryRun { old, new, end_archiving }, dry_run, consent, how),
        AccountAddressCommand::Name { address, name } => change(client, command::AccountName { address, name }),
        AccountAddressCommand::Forward { address, targets, no_copy, off } => {
            let forward = (!off).then_some(Forwarding { targets, keeps_copy: !no_copy });
            change(client, command::AccountForward { address, forward })
        }
        AccountAddressCommand::Vacation(arguments) => vacation(client, arguments),
        AccountAddressCommand::Retention(arguments) => retention::run(client, arguments),
    }
}

fn rename(
    client: &mut Client,
    rehearsal: command::AccountRenameDryRun,
    DryRun { dry_run }: DryRun,
    consent: Consent,
    how: Listing,
) -> Result<Exit, Failure> {
    if dry_run {
        return effects::print(&client.call(rehearsal)?, true, how);
    }
    let command::AccountRenameDryRun { old, new, end_archiving } = rehearsal.clone();
    if let Some(ChangeReport { effects, .. }) = effects::rehearse(client, consent, rehearsal)?
        && effects::is_surprising(&effects)
    {
        crate::cli::consent::ask(consent, &format!("{old} will become {new}.{}", effects::question(&effects)))?;
    }

    let note = format!("{old} is now an alias; mail programs must log in as {new}\n");
    let exit = effects::print(&client.call(command::AccountRename { old, new, end_archiving })?, false, how)?;
    if how.json { Ok(exit) } else { listing::print(&note) }
}

/// Sends a command, and prints what else it has changed.
pub fn change(client: &mut Client, command: impl Command<Reply: Into<Option<AddressChange>>>) -> Result<Exit, Failure> {
    print_change(&client.call(command)?.into().unwrap_or_default())
}

pub fn print_change(AddressChange { replaced, updated, warnings }: &AddressChange) -> Result<Exit, Failure> {
    if !replaced.is_empty() {
        // All of them, so that a mistake can be undone.
        listing::print(&format!("replaced: {}\n", replaced.join(" ")))?;
    }
    if !updated.is_empty() {
        listing::print(&format!("also updated: {}\n", some_notes(updated)))?;
    }
    warnings.iter().for_each(|warning| warn(&warning.text));
    Ok(Exit::Done)
}

pub fn some_notes(notes: &[Note]) -> String {
    some_of(&Vec::from_iter(notes.iter().map(|note| note.text.clone())))
}

pub(in crate::cli) fn warn(text: &str) {
    eprintln!("mailnode: warning: {}", printable(text));
}

fn vacation(client: &mut Client, arguments: VacationArguments) -> Result<Exit, Failure> {
    let VacationArguments { address, text, file, subject, from, until, off, listing: how } = arguments;
    let (text, from, until) = (file.map(read).transpose()?.or(text), from.map(rfc3339), until.map(rfc3339));
    let account = command::AccountShow { address: address.clone() };
    let is_change = [&text, &from, &until, &subject].iter().any(|option| option.is_some());
    let reply = match is_change.then_some(Vacation { enabled: true, from, until, subject, text }) {
        None if !off => client.call(command::VacationShow { address })?,
        vacation => client.call(command::VacationSet { address, vacation })?,
    };

    if reply.enabled && client.call(account)?.forward.is_some_and(|forward| !forward.keeps_copy) {
        warn("no reply is sent while the account is forwarded without a copy");
    }
    if how.json {
        return listing::json(&reply);
    }
    let state = Some(if reply.enabled { "on" } else { "off" }.to_owned());
    let rows = [("vacation", state), ("from", reply.from), ("until", reply.until), ("subject", reply.subject)];
    let rows: Vec<_> = rows.into_iter().filter_map(|(label, value)| Some(vec![label.to_owned(), value?])).collect();
    let text = reply.text.map(|text| format!("\n{}\n", text.trim_end().replace("\r\n", "\n")));
    listing::print(&(table(&rows) + &text.unwrap_or_default()))
}

fn read(path: PathBuf) -> io::Result<String> {
    let text = text_file::read(&path).map_err(|error| about(&path, &error))?;
    if let Some(doubt) = text.doubt() {
        warn(&format!("{}: {doubt}; check the text", path.display()));
    }
    Ok(text.as_str().to_owned())
}
