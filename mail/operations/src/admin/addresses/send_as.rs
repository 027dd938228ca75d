//! Sender addresses of accounts besides their own, and the mode of the `From` check.

use crate::admin::Admin;
use crate::admin::arguments::address;
use crate::admin::errors::explained;
use crate::admin::people::accounts::existing;
use mail_api::admin::{AdminError, ErrorCode};
use mail_api::execute;
use mail_core::directory::{local_domain, normalise_new_address};
use mail_flow::recipients::Policy;
use model::directory::send_as::{self, FromCheck};
use model::directory::{DirectoryCommand, aliases, registry, view};
use model::limits::SEND_AS_PER_ACCOUNT_MAX;
use model::{Feature, Refusal};
use std::collections::BTreeSet;

execute! { admin: Admin;
    AccountSendAs { address, senders, add } => change(admin, &address, &senders, add).await,
    AccountSendAsLists { address } => lists(admin, &address).await,
    AliasSendAs { address, allowed } => switch(admin, &address, allowed).await,
    FromCheck { enforce } => from_check(admin, enforce).await,
}

async fn change(admin: &Admin, name: &str, senders: &[String], add: bool) -> Result<(), AdminError> {
    let grants = Vec::from_iter(parse_grants(senders).map_err(AdminError::refused)?);
    let (account, _) = existing(admin, name)?;
    let listed = admin.read_directory(move |rows| send_as::grants(rows, account)).await?;
    let (present, absent): (Vec<_>, Vec<_>) = grants.iter().cloned().partition(|grant| listed.contains(grant));
    let have_left = !add && crate::admin::people::departures::have_left(admin, &account.0.to_string(), &absent)?;
    let grants = if have_left { present } else { grants };
    let missing = grants.iter().find(|grant| !listed.contains(*grant)).map_or("a sender", String::as_str);
    let unlisted = AdminError::not_found(format!("{missing} is not on the account's list, nothing removed"))
        .remedy("see: mailnode account send-as list; for the right of a member, see: mailnode alias send-as --help");
    let (add, remove) = if add { (grants, Vec::new()) } else { (Vec::new(), grants) };
    let reply = admin.try_to_change_directory(DirectoryCommand::SendAs { account, add, remove }).await?;
    explained(reply, name, &[(Refusal::Limit, AdminError::refused(too_many())), (Refusal::NotFound, unlisted)])?;
    if have_left {
        crate::admin::people::departures::unmark(admin, &account.0.to_string(), &absent).await
    } else {
        Ok(())
    }
}

async fn lists(admin: &Admin, name: &str) -> Result<Vec<String>, AdminError> {
    let (account, _) = existing(admin, name)?;
    let (directory, now) = (admin.services.directory.clone(), admin.services.clock.now());
    admin.read_directory(move |_| Policy { directory: &directory, hostname: "", now }.lists_to_send_as(account)).await
}

async fn switch(admin: &Admin, name: &str, allowed: Option<bool>) -> Result<bool, AdminError> {
    let alias = address(admin, name)?;
    if admin.with_rows(|rows| view::alias(rows, &alias))?.is_none() {
        return Err(AdminError::not_found("no such alias")
            .code(ErrorCode::NoAlias)
            .see("mailnode alias list")
            .about(name));
    }
    let Some(allowed) = allowed else { return admin.with_rows(|rows| aliases::lends_address(rows, &alias)) };

    admin.needs_format(Feature::EndingAccess, "changing who may send as an alias").await?;
    admin.change_directory(aliases::lend_address(&alias, allowed)).await?;
    Ok(allowed)
}

async fn from_check(admin: &Admin, enforce: Option<bool>) -> Result<String, AdminError> {
    let mode = match enforce {
        None => admin.with_rows(FromCheck::read)?,
        Some(enforce) => {
            let mode = if enforce { FromCheck::Enforce } else { FromCheck::Log };
            crate::admin::settings::set_row(admin, registry::FROM_CHECK, mode.as_str().to_owned()).await?;
            mode
        }
    };
    Ok(mode.as_str().to_owned())
}

/// Addresses and domains as typed, in the form in which the directory stores them.
pub(in crate::admin) fn parse_grants(senders: &[String]) -> Result<BTreeSet<String>, String> {
    let parse = |text: &String| match text.as_str() {
        send_as::ANY => Ok(text.clone()),
        _ => parse_grant(text).map_err(|reason| format!("{text:?}: {reason}")),
    };
    let grants: BTreeSet<String> = senders.iter().map(parse).collect::<Result<_, _>>()?;
    if grants.len() > SEND_AS_PER_ACCOUNT_MAX { Err(too_many()) } else { Ok(grants) }
}

pub(in crate::admin) fn parse_grant(text: &str) -> Result<String, String> {
    // Without its `@`, a mistyped address would grant a whole domain.
    let (local, domain) = text.rsplit_once('@').ok_or("expected an address, or @DOMAIN for a whole domain")?;
    if local.is_empty() {
        return local_domain(domain).map(|domain| format!("@{domain}")).map_err(|error| error.to_string());
    }
    let address = normalise_new_address(text).map_err(|error| error.to_string())?;
    // Spaces and semicolons separate the grants in an exported CSV file.
    if local.contains('@') || address.contains(|letter: char| letter.is_whitespace() || "*;,\"<>".contains(letter)) {
        return Err(format!("expected one plain address, or @{domain} for the whole domain"));
    }
    Ok(address)
}

fn too_many() -> String {
    format!("an account can have at most {SEND_AS_PER_ACCOUNT_MAX} send-as entries; use @DOMAIN for a whole domain")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn grants_are_normalised_or_rejected() {
        for (typed, stored) in [
            ("Scan@Example.ORG", "scan@example.org"),
            ("@Example.org", "@example.org"),
            ("@xn--bcher-kva.example", "@b\u{fc}cher.example"),
        ] {
            assert_eq!(parse_grant(typed).as_deref(), Ok(stored));
        }
        for typed in ["", "@", "a@", "*@example.org", "*.example.org", "Ann <a@example.org>", "a@x.org,b@x.org"] {
            assert!(parse_grant(typed).is_err(), "{typed}");
        }
        assert!(parse_grants(&["*".to_owned()]).is_ok_and(|grants| grants.contains(send_as::ANY)));
        for typed in ["*", "scanner", "example.org", "a@@example.org"] {
            assert!(parse_grant(typed).is_err(), "{typed}");
        }
    }
}
