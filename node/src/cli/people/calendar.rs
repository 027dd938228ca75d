//! `calendar …`

use crate::cli::arguments::Listing;
use crate::cli::exit::{Exit, Failure};
use crate::cli::listing;
use crate::cli::run::done;
use clap::builder::{PossibleValuesParser, TypedValueParser};
use clap::{Args, Subcommand};
use mail_api::admin::{CollectionItem, CollectionKind, CollectionRights, command};
use node_server::admin::Client;
use node_server::terminal::Destructive;

const SHARE_HELP: &str = "\
Each right includes those before it. Guests see private events only as busy.

Examples:
  mailnode calendar share ann@example.org Work bob@example.org --rights write
  mailnode calendar share office@example.org contacts group:sales --rights read --address-book";

const PUBLISH_HELP: &str = "\
Anyone with the link can read the calendar, with private events as busy. The link is not shown
again, and it replaces the calendar's previous one.

Example:
  mailnode calendar publish office@example.org Holidays";

/// `calendar …`
#[derive(Debug, Subcommand)]
pub enum CalendarCommand {
    /// List an account's calendars and address books, and who may use them
    List {
        /// Account address
        address: String,
        /// How it is shown
        #[command(flatten)]
        listing: Listing,
    },
    /// Give an account or a group rights on a calendar or an address book
    #[command(after_help = SHARE_HELP)]
    Share {
        /// What is shared with whom
        #[command(flatten)]
        grant: Grant,
        /// What the grantee may do; replaces its earlier rights
        #[arg(long, value_parser = rights_parser())]
        rights: CollectionRights,
    },
    /// Revoke a grant immediately; rights through a group or `anyone` stay
    #[command(add = Destructive)]
    Unshare(Grant),
    /// Create a secret, read-only link to a calendar and print it
    #[command(after_help = PUBLISH_HELP)]
    Publish(Named),
    /// Revoke a calendar's link
    #[command(add = Destructive)]
    Unpublish(Named),
}

/// A collection of an account.
#[derive(Debug, Args)]
pub struct Named {
    /// Account address of the owner
    address: String,
    /// Name or ID from `calendar list`
    name: String,
}

/// A collection and somebody else.
#[derive(Debug, Args)]
pub struct Grant {
    /// The collection
    #[command(flatten)]
    named: Named,
    /// Account address, group:NAME, or anyone for all accounts of the domain or its tenant
    grantee: String,
    /// NAME is an address book
    #[arg(long)]
    address_book: bool,
}

pub fn run(client: &mut Client, command: CalendarCommand) -> Result<Exit, Failure> {
    match command {
        CalendarCommand::List { address, listing: how } => {
            let titles = ["KIND", "NAME", "ID", "ITEMS", "PUBLISHED", "SHARED WITH"];
            listing::show(&client.call(command::CalendarList { address })?, how, &titles, row)
        }
        CalendarCommand::Share { grant, rights } => share(client, grant, Some(rights)),
        CalendarCommand::Unshare(grant) => share(client, grant, None),
        CalendarCommand::Publish(Named { address, name }) => {
            let link = client.call(command::CalendarPublish { address, name })?;
            eprintln!("Anyone with this link can read the calendar. It is not shown again:");
            // Alone on standard output, for scripts.
            listing::print(&format!("{}\n", link.url))
        }
        CalendarCommand::Unpublish(Named { address, name }) => {
            done(client, command::CalendarUnpublish { address, name })
        }
    }
}

fn share(client: &mut Client, grant: Grant, rights: Option<CollectionRights>) -> Result<Exit, Failure> {
    let Grant { named: Named { address, name }, grantee, address_book } = grant;
    let kind = if address_book { CollectionKind::AddressBook } else { CollectionKind::Calendar };
    done(client, command::CalendarShare { address, kind, name, grantee, rights })
}

fn row(item: &CollectionItem) -> Vec<String> {
    let grants = Vec::from_iter(item.grants.iter().map(|grant| format!("{} ({})", grant.grantee, grant.rights)));
    let published = if item.published { "yes" } else { "no" }.to_owned();
    vec![
        item.kind.to_string(),
        item.name.clone(),
        item.id.clone(),
        item.count.to_string(),
        published,
        grants.join(", "),
    ]
}

fn rights_parser() -> impl TypedValueParser<Value = CollectionRights> {
    PossibleValuesParser::new(["free-busy", "read", "write", "share"])
        .try_map(|name| serde_json::from_value::<CollectionRights>(name.into()))
}
