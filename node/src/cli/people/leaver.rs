//! `account leave`, and the commands about an account's Sieve scripts.

use super::address::warn;
use crate::cli::arguments::{Consent, Listing};
use crate::cli::exit::{Exit, Failure};
use crate::cli::run::{call, done};
use crate::cli::{consent, effects, listing};
use clap::{Args, Subcommand};
use mail_api::admin::{LeaveStep, UserScriptItem, command};
use node_server::admin::Client;
use node_server::terminal::Destructive;
use std::path::Path;

pub const LEAVE_HELP: &str = "\
Disables the account, removes its role, sessions, app passwords, passkeys and password link,
revokes the API tokens that it created, deactivates its Sieve script, and stops forwarding to
outside addresses. Scheduled mail is held. The account keeps its mail and still receives mail.
`account enable` ends the hand-over and the reply. Repeat the command if it is interrupted.

Example:
  mailnode account leave ann@example.org --hand-to bob@example.org --reply 'Please write to bob@example.org.'";

/// `account leave …`
#[derive(Debug, Args)]
pub struct LeaveArguments {
    /// Account address
    address: String,
    /// Share all its folders and calendars with this account
    #[arg(long, value_name = "COLLEAGUE")]
    hand_to: Option<String>,
    /// Stop sharing its folders, calendars and address books with this account
    #[arg(long, value_name = "COLLEAGUE", add = Destructive)]
    take_from: Option<String>,
    /// Answer new mail with this text
    #[arg(long, value_name = "TEXT")]
    reply: Option<String>,
    /// Go on forwarding its mail to outside addresses
    #[arg(long, add = Destructive)]
    keep_forwarding: bool,
    /// Cancel the future meetings that it organises, by mail to their attendees
    #[arg(long, add = Destructive)]
    cancel_meetings: bool,
    /// Show what would be done, and change nothing
    #[arg(long)]
    dry_run: bool,
    /// Confirmation
    #[command(flatten)]
    consent: Consent,
    /// Output format
    #[command(flatten)]
    listing: Listing,
}

/// The part of `sieve …` that is about the scripts of one account.
#[derive(Debug, Subcommand)]
pub enum UserScriptCommand {
    /// List an account's scripts, and where they send mail
    List {
        /// Account address
        address: String,
        /// Output format
        #[command(flatten)]
        listing: Listing,
    },
    /// Print a script of an account
    Show {
        /// Account address
        address: String,
        /// Script name [default: the active script]
        name: Option<String>,
    },
    /// Deactivate an account's script without deleting it
    #[command(add = Destructive)]
    Deactivate {
        /// Account address
        address: String,
    },
}

pub fn leave(data: &Path, arguments: LeaveArguments) -> Result<Exit, Failure> {
    let LeaveArguments {
        address,
        hand_to,
        take_from,
        reply,
        keep_forwarding,
        cancel_meetings,
        dry_run,
        consent,
        listing: how,
    } = arguments;
    let request =
        command::AccountLeave { address, hand_to, take_from, reply, keep_forwarding, cancel_meetings, dry_run };
    if !dry_run && consent::is_asked(consent) {
        let plan = call(data, command::AccountLeave { dry_run: true, ..request.clone() })?;
        if !plan.steps.is_empty() {
            let steps = steps("This will:", &plan.steps);
            consent::ask(consent, &format!("{}{}", steps.trim_end(), effects::question(&plan.effects)))?;
        }
    }
    if !dry_run && cancel_meetings {
        consent::require_for_cancellations(consent, &request.address)?;
    }
    let report = call(data, request)?;
    if how.json {
        return listing::json(&report);
    }
    let text = match report.steps.is_empty() {
        true => "Nothing is left to do.\n".to_owned(),
        false => steps(if dry_run { "This would:" } else { "Done:" }, &report.steps),
    };
    let exit = listing::print(&(text + &effects::text(&report.effects, dry_run)))?;
    report.warnings.iter().for_each(|note| warn(&note.text));
    Ok(exit)
}

/// Empty without steps.
pub fn steps(title: &str, steps: &[LeaveStep]) -> String {
    effects::indented(title, steps.iter().map(|step| &step.text))
}

pub fn scripts(client: &mut Client, command: UserScriptCommand) -> Result<Exit, Failure> {
    match command {
        UserScriptCommand::List { address, listing: how } => {
            let items = client.call(command::UserScriptList { address })?;
            listing::show(&items, how, &["NAME", "STATE", "SENDS OUTSIDE", "SENDS HERE"], row)
        }
        UserScriptCommand::Show { address, name } => {
            listing::print_file(&client.call(command::UserScriptShow { address, name })?.text)
        }
        UserScriptCommand::Deactivate { address } => done(client, command::UserScriptDeactivate { address }),
    }
}

fn row(item: &UserScriptItem) -> Vec<String> {
    let state = match (item.active, item.in_use) {
        (true, _) => "active",
        (false, true) => "included",
        (false, false) => "inactive",
    };
    let outside = item.outside_targets.iter().map(String::as_str).chain(item.computed_targets.then_some("(computed)"));
    vec![item.name.clone(), state.to_owned(), Vec::from_iter(outside).join(" "), item.local_targets.join(" ")]
}
