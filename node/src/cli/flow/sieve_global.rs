//! `sieve global …`

use super::sieve::{read_source, warn};
use crate::cli::arguments::{Consent, Listing};
use crate::cli::exit::{Exit, Failure};
use crate::cli::listing::{json, print, print_file};
use crate::cli::run::done;
use clap::Subcommand;
use mail_api::admin::command;
use mail_flow::scripts::global::GLOBAL_SCRIPT_BYTES_MAX;
use node_server::admin::Client;
use node_server::terminal::Destructive;
use protocols_sieve::compile_new;
use protocols_sieve::limits::sieve::REDIRECTS_DEFAULT;
use std::collections::BTreeMap;
use std::io;
use std::path::PathBuf;

pub const GLOBAL_HELP: &str = "\
The scripts named `before` and `after` run for every message,
before and after the recipient's own script.
Other scripts run only when included: include :global \"NAME\";";

/// `sieve global …`
#[derive(Debug, Subcommand)]
pub enum GlobalCommand {
    /// Create or replace a global script
    #[command(after_help = "Example:\n  mailnode sieve global set before rules.sieve")]
    Set {
        /// Script name
        name: String,
        /// Script file
        script: PathBuf,
    },
    /// List global scripts
    List(Listing),
    /// Print a global script
    Show {
        /// Script name
        name: String,
    },
    /// Remove a global script
    #[command(add = Destructive)]
    Remove {
        /// Script name
        name: String,
        /// Confirmation
        #[command(flatten)]
        consent: Consent,
    },
}

pub fn run(client: &mut Client, command: GlobalCommand) -> Result<Exit, Failure> {
    match command {
        GlobalCommand::Set { name, script } => {
            let source = read_source(&script, GLOBAL_SCRIPT_BYTES_MAX as u64)?;
            let text = String::from_utf8(source).map_err(io::Error::other)?;
            let warnings = compile_new(text.as_bytes(), redirects_max(client)).map(|script| script.warnings());
            let loses_mail = ["before", "after"].contains(&name.as_str()) && only_discards(&text);
            let exit = done(client, command::SieveSet { name, text: Some(text) })?;
            if loses_mail {
                crate::cli::people::address::warn(
                    "this script discards every message that reaches it, for all accounts",
                );
            }
            warn(&script, &warnings.unwrap_or_default());
            Ok(exit)
        }
        GlobalCommand::Remove { name, consent } => {
            crate::cli::consent::require(
                consent,
                &format!("The global script {name} will be deleted; no copy is kept."),
            )?;
            done(client, command::SieveSet { name, text: None })
        }
        GlobalCommand::List(Listing { json: true }) => json(&scripts(client)?),
        GlobalCommand::List(_) => print(&scripts(client)?.into_keys().map(|name| name + "\n").collect::<String>()),
        GlobalCommand::Show { name } => match scripts(client)?.remove(&name) {
            Some(text) => print_file(&text),
            None => Err(Failure::Local(io::Error::new(io::ErrorKind::NotFound, format!("{name}: no such script")))),
        },
    }
}

/// Recognises only the plainest case: `discard` is the first command.
fn only_discards(text: &str) -> bool {
    let code: String = text.lines().filter_map(|line| line.split('#').next()).collect();
    let first = code.split(';').map(str::trim).find(|command| !command.starts_with("require"));
    first.is_some_and(|command| command.eq_ignore_ascii_case("discard"))
}

fn scripts(client: &mut Client) -> Result<BTreeMap<String, String>, Failure> {
    Ok(client.call(command::SieveList)?)
}

/// Only a warning depends on it.
fn redirects_max(client: &mut Client) -> usize {
    let setting = client.call(command::SettingsList).into_iter().flatten().find(|item| item.name == "sieve-redirects");
    setting.and_then(|item| item.value.first()?.parse().ok()).unwrap_or(REDIRECTS_DEFAULT)
}
