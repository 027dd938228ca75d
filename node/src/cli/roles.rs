//! `account role`, `api-token` and `audit`: who may administer, and what they did.

use super::arguments::{ApiTokenCommand, AuditArguments, RoleArguments};
use super::exit::{Exit, Failure};
use super::listing::{json, print, show};
use super::run::unexpected;
use mail_api::admin::{self as api, ApiTokenItem, AuditItem, AuditQuery, Role};
use node_server::admin::{AdminCommand, AdminReply, Client, some_of};

pub fn set(client: &mut Client, arguments: RoleArguments) -> Result<Exit, Failure> {
    let RoleArguments { address, role, domains, remove } = arguments;
    let role = role.filter(|_| !remove).map(|name| Role { name, domains });
    super::address::change(client, AdminCommand::AccountRole { address, role })
}

pub fn api_token(client: &mut Client, command: ApiTokenCommand) -> Result<Exit, Failure> {
    let mut call = |command| match client.call(AdminCommand::ApiToken(command))? {
        AdminReply::ApiTokens(items) => Ok(items),
        AdminReply::Done => Ok(Vec::new()),
        _ => Err(unexpected()),
    };
    match command {
        ApiTokenCommand::Create { name, role, domains, valid, listing } => {
            let (role, valid_seconds) = (Role { name: role, domains }, valid.as_secs());
            let item =
                call(api::ApiTokenCommand::Create { name, role, valid_seconds })?.pop().ok_or_else(unexpected)?;
            if listing.json {
                return json(&item);
            }
            eprintln!("valid until {}; the token is not shown again", item.expires);
            print(&(item.secret.ok_or_else(unexpected)? + "\n"))
        }
        ApiTokenCommand::List(how) => {
            let row = |item: &ApiTokenItem| {
                vec![item.name.clone(), item.expires.clone(), item.created_by.clone(), item.role.to_string()]
            };
            show(&call(api::ApiTokenCommand::List)?, how, &["NAME", "EXPIRES", "CREATED BY", "ROLE"], row)
        }
        ApiTokenCommand::Revoke { name } => call(api::ApiTokenCommand::Revoke { name }).map(|_| Exit::Done),
    }
}

pub fn audit(client: &mut Client, arguments: &AuditArguments) -> Result<Exit, Failure> {
    let (mut items, mut cursor) = (Vec::new(), None);
    while items.len() < arguments.limit {
        let query = AuditQuery { search: arguments.search.clone(), cursor, limit: arguments.limit - items.len() };
        let AdminReply::Audit(page) = client.call(AdminCommand::Audit(query))? else { return Err(unexpected()) };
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
