//! `account role`, `api-token` and `audit`: who may administer, and what they did.

use crate::cli::arguments::{Consent, Listing};
use crate::cli::exit::{Exit, Failure};
use crate::cli::listing::{json, print, show};
use crate::cli::run::done;
use clap::builder::{PossibleValuesParser, TypedValueParser};
use clap::{Args, Subcommand};
use mail_api::admin::{ApiTokenItem, AuditItem, AuditQuery, Role, RoleName, command};
use node_server::admin::{Client, some_of};
use node_server::terminal::Destructive;
use std::time::Duration;

/// `account role`
#[derive(Debug, Args)]
#[command(after_help = "Examples:\n  mailnode account role ann@example.org help-desk\n  \
    mailnode account role ben@example.org domain-admin --domain example.org")]
pub struct RoleArguments {
    /// Account address
    pub address: String,
    /// New role
    #[arg(value_parser = role_name(), required_unless_present = "remove")]
    pub role: Option<RoleName>,
    /// Domain of a domain-admin; repeat for several
    #[arg(long = "domain", value_name = "DOMAIN", required_if_eq("role", "domain-admin"))]
    pub domains: Vec<String>,
    /// Make the account a plain user
    #[arg(long, conflicts_with_all = ["role", "domains"], add = Destructive)]
    pub remove: bool,
}

/// `api-token`
#[derive(Debug, Subcommand)]
pub enum ApiTokenCommand {
    /// Create a token and print it, once
    #[command(after_help = "Examples:\n  mailnode api-token create monitoring --role read-only\n  \
        mailnode api-token create shop --role domain-admin --domain shop.example --valid 30d")]
    Create {
        /// Name that identifies it in the audit log
        name: String,
        /// What it may do
        #[arg(long, value_parser = role_name())]
        role: RoleName,
        /// Domain of a domain-admin; repeat for several
        #[arg(long = "domain", value_name = "DOMAIN", required_if_eq("role", "domain-admin"))]
        domains: Vec<String>,
        /// Token lifetime, such as 12h, 30d or 2y
        #[arg(long, value_name = "TIME", default_value = "90d", value_parser = validity)]
        valid: Duration,
        /// How it is shown
        #[command(flatten)]
        listing: Listing,
    },
    /// List tokens, also expired ones
    List(Listing),
    /// Revoke a token on all nodes
    #[command(add = Destructive)]
    Revoke {
        /// Token name
        name: String,
        /// Confirmation
        #[command(flatten)]
        consent: Consent,
    },
}

/// `audit`
#[derive(Debug, Args)]
pub struct AuditArguments {
    /// Show only changes with this text in their actor, IP address or action
    pub search: Option<String>,
    /// Number of changes to show
    #[arg(long, value_name = "COUNT", default_value_t = 50)]
    pub limit: usize,
    /// How it is shown
    #[command(flatten)]
    pub listing: Listing,
}

/// Runs a `change` that may revoke API tokens, and warns of each, since a program may be using it.
pub fn naming_revoked_tokens(
    client: &mut Client,
    change: impl FnOnce(&mut Client) -> Result<Exit, Failure>,
) -> Result<Exit, Failure> {
    let before = client.call(command::ApiTokenList).unwrap_or_default();
    let exit = change(client)?;

    // The change is made, whether or not this can be read.
    if let Ok(after) = client.call(command::ApiTokenList) {
        for ApiTokenItem { name, .. } in before.iter().filter(|token| after.iter().all(|it| it.name != token.name)) {
            super::address::warn(&format!("its API token {name} was revoked; replace it if it is in use"));
        }
    }
    Ok(exit)
}

fn role_name() -> impl TypedValueParser<Value = RoleName> {
    PossibleValuesParser::new(["admin", "domain-admin", "help-desk", "read-only"])
        .try_map(|name| serde_json::from_value::<RoleName>(name.into()))
}

fn validity(text: &str) -> Result<std::time::Duration, &'static str> {
    mail_core::units::duration(text).ok_or("expected a duration such as 12h or 90d")
}

pub fn set(client: &mut Client, arguments: RoleArguments) -> Result<Exit, Failure> {
    let RoleArguments { address, role, domains, remove } = arguments;
    let role = role.filter(|_| !remove).map(|name| Role { name, domains });
    super::address::change(client, command::AccountRole { address, role })
}

pub fn api_token(client: &mut Client, command: ApiTokenCommand) -> Result<Exit, Failure> {
    match command {
        ApiTokenCommand::Create { name, role, domains, valid, listing } => {
            let (role, valid_seconds) = (Role { name: role, domains }, valid.as_secs());
            crate::cli::time::warn_if_short(
                "--valid",
                Some(valid_seconds),
                mail_core::units::plausible::DELAY_SECONDS_MIN,
            );
            let [item] = client.call(command::ApiTokenCreate { name, role, valid_seconds })?;
            if listing.json {
                return json(&item);
            }
            eprintln!("valid until {}; the token is not shown again", item.expires);
            print(&(item.secret.unwrap_or_default() + "\n"))
        }
        ApiTokenCommand::List(how) => {
            let row = |item: &ApiTokenItem| {
                let state = item.refusal.as_ref().map_or("valid".to_owned(), |reason| format!("refused: {reason}"));
                vec![item.name.clone(), item.expires.clone(), item.created_by.clone(), item.role.to_string(), state]
            };
            show(&client.call(command::ApiTokenList)?, how, &["NAME", "EXPIRES", "CREATED BY", "ROLE", "STATE"], row)
        }
        ApiTokenCommand::Revoke { name, consent } => {
            crate::cli::consent::ask(consent, &format!("Programs that use the token {name} will lose their access."))?;
            done(client, command::ApiTokenRevoke { name })
        }
    }
}

pub fn audit(client: &mut Client, arguments: &AuditArguments) -> Result<Exit, Failure> {
    let (mut items, mut cursor) = (Vec::new(), None);
    while items.len() < arguments.limit {
        let query = AuditQuery { search: arguments.search.clone(), cursor, limit: arguments.limit - items.len() };
        let page = client.call(command::Audit(query))?;
        if !page.unavailable.is_empty() {
            eprintln!("changes may be missing: no quorum in {}", some_of(&page.unavailable));
        }
        items.extend(page.items);
        cursor = page.next;
        if cursor.is_none() {
            break;
        }
    }
    let row = |item: &AuditItem| {
        let from = format!("{} {}", item.interface, item.peer.as_ref().unwrap_or(&item.node));
        let action = item.action.clone() + if item.unfinished { " (unfinished)" } else { "" };
        vec![item.time.clone(), item.actor.clone(), from, action]
    };
    show(&items, arguments.listing, &["TIME", "ACTOR", "FROM", "ACTION"], row)
}
