//! `spam dns-lists …`

use crate::cli::arguments::Listing;
use crate::cli::exit::{Exit, Failure};
use crate::cli::listing::{json, print};
use crate::cli::operation::doctor;
use crate::cli::people::address::warn;
use crate::cli::run::call;
use clap::builder::PossibleValuesParser;
use clap::{Args, Subcommand};
use mail_api::admin::{DnsListChoice, DnsListState, DnsLists, SuggestedDnsList, command};
use mail_operations::admin::suggested_lists;
use node_server::terminal::{Destructive, table};
use node_server::text_file;
use std::io;
use std::path::{Path, PathBuf};

/// `spam dns-lists …`
#[derive(Debug, Subcommand)]
pub enum DnsListsCommand {
    /// Show the suggested lists with their terms, and your own entries
    Show(Listing),
    /// Switch suggested lists on, and test them
    On {
        /// The lists [default: all without an entry of your own; a change of the key adds none to those that are on]
        #[arg(value_name = "LIST", value_parser = ids())]
        lists: Vec<String>,
        /// The key of Spamhaus
        #[command(flatten)]
        key: KeyFile,
        /// Ask the public zones of Spamhaus again
        #[arg(long, conflicts_with = "spamhaus_key")]
        no_spamhaus_key: bool,
        /// Output format
        #[command(flatten)]
        listing: Listing,
    },
    /// Switch suggested lists off
    #[command(add = Destructive)]
    Off {
        /// The lists [default: all that are on]
        #[arg(value_name = "LIST", value_parser = ids())]
        lists: Vec<String>,
        /// Output format
        #[command(flatten)]
        listing: Listing,
    },
    /// Test whether the lists in use answer through this node's resolver
    Test(Listing),
}

/// A key is not taken as an argument, which other users of the machine can see.
#[derive(Debug, Args)]
pub struct KeyFile {
    /// File with your key of the Spamhaus Data Query Service
    #[arg(long, value_name = "FILE")]
    spamhaus_key: Option<PathBuf>,
}

impl KeyFile {
    pub fn read(&self) -> io::Result<Option<String>> {
        let Some(path) = &self.spamhaus_key else { return Ok(None) };
        // The path is left out: it may be the key itself.
        let unreadable = |kind| io::Error::other(format!("--spamhaus-key: expected a file with the key ({kind})"));
        let text = text_file::read(path).map_err(|error| unreadable(error.kind()))?;
        match text.as_str().trim() {
            "" => Err(io::Error::other("--spamhaus-key: the file is empty")),
            key => Ok(Some(key.to_owned())),
        }
    }
}

/// Parses the id of a suggested list.
pub fn ids() -> PossibleValuesParser {
    PossibleValuesParser::new(suggested_lists::ids())
}

pub fn run(data: &Path, command: DnsListsCommand) -> Result<Exit, Failure> {
    match command {
        DnsListsCommand::Show(how) => show(&call(data, command::SpamDnsLists)?, how),
        DnsListsCommand::On { lists, key, no_spamhaus_key, listing: how } => {
            let spamhaus_key = if no_spamhaus_key { Some(String::new()) } else { key.read()? };
            let only_changes_key = lists.is_empty() && spamhaus_key.is_some() && is_any_on(data)?;
            let on = if only_changes_key { lists } else { or_all(data, lists)? };
            let choice = DnsListChoice { on, off: Vec::new(), spamhaus_key };
            let chosen = call(data, command::SpamChooseDnsLists(choice))?;
            show(&chosen, how)?;
            if !how.json {
                print("\n")?;
                doctor::print(&call(data, command::SpamTestDnsLists)?)?;
            }
            Ok(Exit::Done)
        }
        DnsListsCommand::Off { lists, listing: how } => {
            let choice = DnsListChoice { off: or_all(data, lists)?, ..DnsListChoice::default() };
            show(&call(data, command::SpamChooseDnsLists(choice))?, how)
        }
        DnsListsCommand::Test(how) => {
            let findings = call(data, command::SpamTestDnsLists)?;
            match findings.as_slice() {
                _ if how.json => json(&findings),
                [] => print("no DNS list is in use; see: mailnode spam dns-lists show\n"),
                _ => doctor::print(&findings),
            }?;
            Ok(if findings.iter().any(doctor::is_problem) { Exit::Refused } else { Exit::Done })
        }
    }
}

/// Without `ids`, those of all lists for which the operator has no entry of their own.
pub fn or_all(data: &Path, ids: Vec<String>) -> Result<Vec<String>, Failure> {
    if !ids.is_empty() {
        return Ok(ids);
    }
    let all = call(data, command::SpamDnsLists)?.suggested.into_iter();
    Ok(all.filter(|list| list.state != DnsListState::Own).map(|list| list.id).collect())
}

fn is_any_on(data: &Path) -> Result<bool, Failure> {
    Ok(call(data, command::SpamDnsLists)?.suggested.iter().any(|list| list.state == DnsListState::On))
}

fn show(lists: &DnsLists, how: Listing) -> Result<Exit, Failure> {
    if how.json {
        return json(lists);
    }

    let mut rows = vec![["LIST", "STATE", "POINTS", "CONTENT AND TERMS"].map(str::to_owned).to_vec()];
    for list in &lists.suggested {
        let points = Vec::from_iter(list.points.iter().map(i32::to_string)).join(" or ");
        let content = format!("{}: {}", list.name, list.lists);
        rows.push(vec![list.id.clone(), state(list, lists.has_spamhaus_key).to_owned(), points, content]);
        rows.push(vec![String::new(), String::new(), String::new(), list.terms.clone()]);
    }
    let own: String = lists.own.iter().map(|entry| format!("your own: {entry}\n")).collect();
    print(&(table(&rows) + &own))?;

    lists.warnings.iter().for_each(|warning| warn(warning));
    Ok(Exit::Done)
}

fn state(list: &SuggestedDnsList, has_key: bool) -> &'static str {
    match list.state {
        DnsListState::On if has_key && list.takes_key => "on, with key",
        DnsListState::On => "on",
        DnsListState::Off => "off",
        DnsListState::Own => "your own",
    }
}
