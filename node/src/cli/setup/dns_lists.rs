//! The DNS lists of a new site: none, unless a flag or the operator chooses them.

use super::plan::Plan;
use super::questions::offer;
use crate::cli::exit::Failure;
use crate::cli::flow::spam::dns_lists::{KeyFile, ids, or_all};
use crate::cli::listing::print;
use crate::cli::operation::doctor;
use crate::cli::people::address::warn;
use crate::cli::people::password;
use clap::Args;
use mail_api::admin::{DnsListChoice, DnsListState, SettingTexts, command};
use mail_operations::admin::suggested_lists::{self, SUGGESTED};
use std::io::{self, IsTerminal};

/// The flags of `setup` about DNS lists.
#[derive(Debug, Args)]
pub struct DnsListFlags {
    /// Let the spam filter ask the suggested DNS lists, or the named ones, under their terms
    #[arg(long, value_name = "LIST", num_args = 0.., value_delimiter = ',', value_parser = ids())]
    dns_lists: Option<Vec<String>>,
    /// The key of Spamhaus
    #[command(flatten)]
    key: KeyFile,
}

impl DnsListFlags {
    /// `None` leaves the lists as they are. A choice that names none is one of all.
    pub fn choice(&self, may_ask: bool) -> io::Result<Option<DnsListChoice>> {
        let spamhaus_key = self.key.read()?;
        match (&self.dns_lists, &spamhaus_key) {
            (Some(on), _) => checked(on.clone(), spamhaus_key).map(Some),
            (None, Some(_)) => Err(io::Error::other("--spamhaus-key requires --dns-lists")),
            (None, None) if may_ask && io::stdin().is_terminal() => ask(),
            (None, None) => Ok(None),
        }
    }
}

/// Finds a wrong key before setup changes anything.
fn checked(on: Vec<String>, spamhaus_key: Option<String>) -> io::Result<DnsListChoice> {
    let choice = DnsListChoice { on, off: Vec::new(), spamhaus_key };
    let mut trial = choice.clone();
    if trial.on.is_empty() {
        trial.on.extend(SUGGESTED.iter().map(|list| list.id.to_owned()));
    }
    suggested_lists::chosen(&SettingTexts::new(), &trial).map_err(io::Error::other)?;
    Ok(choice)
}

fn ask() -> io::Result<Option<DnsListChoice>> {
    eprintln!("DNS lists help the spam filter, and learn which hosts and domains your mail comes from and links to:");
    for list in &SUGGESTED {
        eprintln!("  {:14}{}", list.name, list.terms);
    }
    if !offer("Use them, under these terms?")? {
        return Ok(None);
    }

    loop {
        let key = password::existing("Your Spamhaus key, if you have one (not shown): ")?;
        match checked(Vec::new(), Some(key).filter(|key| !key.trim().is_empty())) {
            Ok(choice) => return Ok(Some(choice)),
            Err(error) => eprintln!("{error}"),
        }
    }
}

/// Stores the choice, and says of each list whether it answers.
pub fn configure(plan: &Plan) -> Result<(), Failure> {
    let Some(mut choice) = plan.dns_lists.clone() else { return Ok(()) };
    choice.on = or_all(&plan.config.data, choice.on)?;
    let lists = plan.call(command::SpamChooseDnsLists(choice))?;

    let used = lists.suggested.iter().filter(|list| list.state != DnsListState::Off);
    print(&format!("The spam filter asks {}.\n", Vec::from_iter(used.map(|list| list.name.as_str())).join(", ")))?;
    lists.warnings.iter().for_each(|warning| warn(warning));
    doctor::print(&plan.call(command::SpamTestDnsLists)?).map(drop)
}
