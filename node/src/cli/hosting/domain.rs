//! `domain …`

use super::identity;
use super::identity::DkimCommand;
use crate::cli::arguments::Listing;
use crate::cli::effects::{self, ChangeOptions};
use crate::cli::exit::{Exit, Failure};
use crate::cli::people::address;
use crate::cli::run::done;
use crate::cli::{consent, listing};
use clap::Subcommand;
use mail_api::admin::{RouteItem, command};
use mail_core::directory::normalise_domain;
use node_server::admin::Client;
use node_server::terminal::Destructive;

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
        #[arg(long, conflicts_with = "target", add = Destructive)]
        off: bool,
        /// Rehearsal, confirmation and output format
        #[command(flatten)]
        options: ChangeOptions,
    },
    /// Move a domain's accounts, aliases and rules to a new name; the old one goes on receiving
    Rename(super::domain_rename::RenameArguments),
    /// List local domains
    List(Listing),
    /// Show or set the tenant of a domain, which confines sharing
    Tenant(super::tenant::TenantArguments),
    /// Show or set whether a domain's users see their colleagues
    Directory(super::tenant::DirectoryArguments),
    /// Show or set the most accounts and bytes that a domain may have
    Cap(super::tenant::CapArguments),
    /// Show or set the name, logo and colour of webmail, for a domain or the site
    Brand(super::brand::BrandArguments),
    /// Show what a domain has and what names it, and what its removal does to each
    Show {
        /// Domain name
        name: String,
        /// Output format
        #[command(flatten)]
        listing: Listing,
    },
    /// Export and import
    #[command(flatten)]
    File(super::domain_file::DomainFileCommand),
    /// Manage DKIM signing keys
    #[command(subcommand)]
    Dkim(DkimCommand),
    /// Remove a domain that has no accounts or aliases
    #[command(add = Destructive)]
    Remove {
        /// Domain name
        name: String,
        /// Rehearsal, confirmation and output format
        #[command(flatten)]
        options: ChangeOptions,
    },
}

pub fn run(client: &mut Client, command: DomainCommand) -> Result<Exit, Failure> {
    match command {
        DomainCommand::Add { name } => {
            let exit = done(client, command::DomainAdd { name: name.clone() })?;
            warn_of_route(client, &name);
            crate::cli::inventory::warn_of_domain_references(client, &name);
            Ok(exit)
        }
        DomainCommand::Remove { name, options } => remove(client, name, &options),
        DomainCommand::Alias { domain, target, options, .. } => alias(client, domain, target, &options),
        DomainCommand::Rename(arguments) => super::domain_rename::run(client, arguments),
        DomainCommand::Tenant(arguments) => super::tenant::tenant(client, arguments),
        DomainCommand::Directory(arguments) => super::tenant::directory(client, arguments),
        DomainCommand::Cap(arguments) => super::tenant::cap(client, arguments),
        DomainCommand::Brand(arguments) => super::brand::run(client, arguments),
        DomainCommand::Show { name, listing } => crate::cli::inventory::show_domain(client, name, listing),
        DomainCommand::File(command) => super::domain_file::run(client, command),
        DomainCommand::Dkim(command) => identity::dkim(client, command),
        DomainCommand::List(how) => {
            let items = client.list(command::DomainList, |item| item.name.clone())?;
            listing::domains(&items, how)
        }
    }
}

fn remove(client: &mut Client, name: String, options: &ChangeOptions) -> Result<Exit, Failure> {
    if options.dry_run.dry_run {
        return effects::print(&client.call(command::DomainRemoveDryRun { name })?, true, options.listing);
    }
    consent::require_unless_retained(client, options.consent, &name)?;
    consent::ask_about(options.consent, || crate::cli::losses::domain(client, &name))?;
    let report = client.call(command::DomainRemove { name, with_effects: true })?;
    effects::print(&report.unwrap_or_default(), false, options.listing)
}

fn alias(
    client: &mut Client,
    domain: String,
    target: Option<String>,
    options: &ChangeOptions,
) -> Result<Exit, Failure> {
    let rehearsal = command::DomainAliasDryRun { domain: domain.clone(), target: target.clone() };
    if options.dry_run.dry_run {
        return effects::print(&client.call(rehearsal)?, true, options.listing);
    }

    let plan = effects::rehearse(client, options.consent, rehearsal)?.map(|plan| plan.effects);
    let heading = match &target {
        None => Some(format!("{domain} will lose the addresses of its target; mail to them will be rejected.")),
        Some(main) => plan
            .as_ref()
            .filter(|plan| effects::is_surprising(plan))
            .map(|_| format!("{domain} will be an alias of {main}.")),
    };
    if let Some(heading) = heading {
        consent::ask(options.consent, &(heading + &effects::question(&plan.unwrap_or_default())))?;
    }

    let report = client.call(command::DomainAlias { domain: domain.clone(), target })?;
    let exit = effects::print(&report, false, options.listing)?;
    warn_of_route(client, &domain);
    Ok(exit)
}

/// The domain has been added, so a table that cannot be read does not fail the command.
fn warn_of_route(client: &mut Client, typed: &str) {
    let (Ok(added), Ok(routes)) = (normalise_domain(typed), client.call(command::RouteList)) else { return };
    let is_about = |item: &&RouteItem| item.pattern.rsplit('@').next() == Some(added.as_str());
    routes.rules.iter().filter(is_about).flat_map(|item| &item.notes).for_each(|note| address::warn(note));
}
