//! `session`, `app-password`, `passkey` and `second-factor`.

use crate::cli::arguments::{Consent, Listing};
use crate::cli::exit::{Exit, Failure};
use crate::cli::run::done;
use crate::cli::{consent, listing, losses};
use clap::Subcommand;
use mail_api::admin::command;
use node_server::admin::{AccessItem, Client};
use node_server::terminal::Destructive;

/// `session …`
#[derive(Debug, Subcommand)]
pub enum SessionCommand {
    /// List an account's webmail sessions
    List {
        /// Account address
        address: String,
        /// How it is shown
        #[command(flatten)]
        listing: Listing,
    },
    /// Revoke a session on all nodes
    #[command(
        after_help = "Examples:\n  mailnode session revoke ann@example.org 17\n  mailnode session revoke ann@example.org --all"
    )]
    #[command(add = Destructive)]
    Revoke {
        /// Account address
        address: String,
        /// Session ID from `session list`
        #[arg(required_unless_present = "all")]
        id: Option<u64>,
        /// Revoke all sessions of the account
        #[arg(long, conflicts_with = "id", add = Destructive)]
        all: bool,
    },
}

/// `app-password …`
#[derive(Debug, Subcommand)]
pub enum AppPasswordCommand {
    /// Generate an app password and print it
    #[command(
        after_help = "Example:\n  mailnode app-password add ann@example.org \"Ann's phone\" --protocol imap --protocol submission"
    )]
    Add {
        /// Account address
        address: String,
        /// Label, such as the name of the device
        name: String,
        /// Restrict to imap, pop3, submission, managesieve, jmap or dav; may be repeated [default: all]
        #[arg(long = "protocol", value_name = "PROTOCOL")]
        protocols: Vec<String>,
    },
    /// List app passwords and when they were last used
    List {
        /// Account address
        address: String,
        /// How it is shown
        #[command(flatten)]
        listing: Listing,
    },
    /// Remove an app password and close the connections that use it
    #[command(add = Destructive)]
    Remove {
        /// Account address
        address: String,
        /// App password ID from `app-password list`
        #[arg(required_unless_present = "all")]
        id: Option<u64>,
        /// Remove all app passwords of the account
        #[arg(long, conflicts_with = "id", add = Destructive)]
        all: bool,
        /// Confirmation
        #[command(flatten)]
        consent: Consent,
    },
}

/// `passkey …`
#[derive(Debug, Subcommand)]
pub enum PasskeyCommand {
    /// List passkeys and when they were last used
    List {
        /// Account address
        address: String,
        /// How it is shown
        #[command(flatten)]
        listing: Listing,
    },
    /// Remove a passkey and revoke the sessions opened with it
    #[command(add = Destructive)]
    Remove {
        /// Account address
        address: String,
        /// Passkey ID from `passkey list`
        id: u64,
        /// Confirmation
        #[command(flatten)]
        consent: Consent,
    },
}

/// `second-factor …`
#[derive(Debug, Subcommand)]
pub enum SecondFactorCommand {
    /// Require a one-time code for webmail login; mail clients then need app passwords
    #[command(
        after_help = "Prints the secret for an authenticator app, and recovery codes. Replaces any existing second factor,\nrevokes all sessions and closes connections that logged in with the password."
    )]
    #[command(add = Destructive)]
    On {
        /// Account address
        address: String,
        /// Confirmation
        #[command(flatten)]
        consent: Consent,
    },
    /// Turn off two-factor authentication
    #[command(add = Destructive)]
    Off {
        /// Account address
        address: String,
        /// Confirmation
        #[command(flatten)]
        consent: Consent,
    },
}

pub fn session(client: &mut Client, command: SessionCommand) -> Result<Exit, Failure> {
    match command {
        SessionCommand::List { address, listing: how } => list(client, address, "session", how),
        SessionCommand::Revoke { address, id: Some(id), all: _ } => done(client, command::AccessRemove { address, id }),
        SessionCommand::Revoke { address, id: None, all: _ } => done(client, command::SessionsEnd { address }),
    }
}

pub fn app_password(client: &mut Client, command: AppPasswordCommand) -> Result<Exit, Failure> {
    match command {
        AppPasswordCommand::Add { address, name, protocols } => {
            let password = client.call(command::AppPasswordAdd { address, name, protocols })?;
            // Alone on its line, for scripts.
            listing::print(&format!("{password}\n"))
        }
        AppPasswordCommand::List { address, listing: how } => list(client, address, "app-password", how),
        AppPasswordCommand::Remove { address, id, all: _, consent } => {
            consent::ask_about(consent, || losses::app_passwords(client, &address, id))?;
            let ids = match id {
                Some(id) => vec![id],
                None => items(client, address.clone(), "app-password")?.iter().map(|item| item.id).collect(),
            };
            for id in ids {
                client.call(command::AccessRemove { address: address.clone(), id })?;
            }
            Ok(Exit::Done)
        }
    }
}

pub fn passkey(client: &mut Client, command: PasskeyCommand) -> Result<Exit, Failure> {
    match command {
        PasskeyCommand::List { address, listing: how } => list(client, address, "passkey", how),
        PasskeyCommand::Remove { address, id, consent } => {
            consent::ask(
                consent,
                &format!("Passkey {id} of {address} will be removed, with the sessions it has opened."),
            )?;
            done(client, command::PasskeyRemove { address, id })
        }
    }
}

pub fn second_factor(client: &mut Client, command: SecondFactorCommand) -> Result<Exit, Failure> {
    let address = match command {
        SecondFactorCommand::On { address, consent } => {
            let loss = "An existing second factor is replaced, and mail programs will need app passwords.";
            let consequence = format!("{address} will be logged out. {loss}");
            let replaces = consent::is_unattended(consent)
                && client.call(command::AccountShow { address: address.clone() })?.second_factor;
            if replaces { consent::require(consent, &consequence) } else { consent::ask(consent, &consequence) }?;
            address
        }
        SecondFactorCommand::Off { address, consent } => {
            let loss = "will lose the second factor and the recovery codes; the password alone will log in";
            consent::require(consent, &format!("{address} {loss}."))?;
            return done(client, command::SecondFactorRemove { address });
        }
    };
    let factor = client.call(command::SecondFactorSet { address })?;
    let codes = factor.recovery_codes.join("\n  ");
    listing::print(&format!(
        "URI for the authenticator app:\n  {}\n\
         secret for manual entry:\n  {}\n\
         recovery codes (single use):\n  {codes}\n",
        factor.uri, factor.secret
    ))
}

fn list(client: &mut Client, address: String, kind: &str, how: Listing) -> Result<Exit, Failure> {
    listing::accesses(&items(client, address, kind)?, how)
}

fn items(client: &mut Client, address: String, kind: &str) -> Result<Vec<AccessItem>, Failure> {
    let mut items = match kind {
        "passkey" => client.call(command::PasskeyList { address })?,
        _ => client.call(command::AccessList { address })?,
    };
    items.retain(|item: &AccessItem| item.kind == kind);
    Ok(items)
}
