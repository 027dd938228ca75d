//! `domain …`

use super::arguments::Listing;
use super::exit::{Exit, Failure};
use super::identity::DkimCommand;
use super::run::done;
use super::{address, identity, listing};
use clap::Subcommand;
use mail::directory::normalise_domain;
use mail_api::admin::{RouteItem, command};
use node_server::admin::Client;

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

pub fn run(client: &mut Client, command: DomainCommand) -> Result<Exit, Failure> {
    match command {
        DomainCommand::Add { name } => {
            let exit = done(client, command::DomainAdd { name: name.clone() })?;
            warn_of_route(client, &name);
            Ok(exit)
        }
        DomainCommand::Remove { name } => done(client, command::DomainRemove { name }),
        DomainCommand::Alias { domain, target, off: _ } => {
            let exit = address::change(client, command::DomainAlias { domain: domain.clone(), target })?;
            warn_of_route(client, &domain);
            Ok(exit)
        }
        DomainCommand::Dkim(command) => identity::dkim(client, command),
        DomainCommand::List(how) => {
            let items = client.list(command::DomainList, |item| item.name.clone())?;
            listing::domains(&items, how)
        }
    }
}

/// The domain has been added, so a table that cannot be read does not fail the command.
fn warn_of_route(client: &mut Client, typed: &str) {
    let (Ok(added), Ok(routes)) = (normalise_domain(typed), client.call(command::RouteList)) else { return };
    let is_about = |item: &&RouteItem| item.pattern.rsplit('@').next() == Some(added.as_str());
    routes.rules.iter().filter(is_about).flat_map(|item| &item.notes).for_each(|note| address::warn(note));
}
