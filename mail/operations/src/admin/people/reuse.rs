//! Keeps a new account from inheriting the mail of an address's former holder (I23).
//!
//! Bob's script redirects to `ann@example.org`, and Ann is removed. Lists and forwardings lose her, but a script is its
//! owner's text, and an archive may be required. So the address is refused to a new account while either names it.

use crate::admin::Admin;
use crate::admin::addresses::redirects;
use crate::admin::errors::unreadable;
use mail_api::admin::{AdminError, Caller, RoleName};
use mail_core::directory::references;
use mail_core::directory::routing::Action;
use model::directory::{domain_of, view};
use model::{Read, ReadError};
use std::collections::BTreeMap;

/// For a normalised address.
pub(in crate::admin) async fn check(admin: &Admin, caller: &Caller, address: &str) -> Result<(), AdminError> {
    let found = obstacles(admin, caller, vec![address.to_owned()]).await?.pop_first();
    found.map_or(Ok(()), |(address, reason)| Err(AdminError::refused(reason).about(address)))
}

/// Why no new account can have some of these normalised addresses, in words that `caller` may see.
pub(in crate::admin) async fn obstacles(
    admin: &Admin,
    caller: &Caller,
    addresses: Vec<String>,
) -> Result<BTreeMap<String, String>, AdminError> {
    let reused = admin.read_directory(move |rows| formerly_held(rows, addresses)).await?;
    let mut found = BTreeMap::new();

    for (address, owner, script) in redirects::in_use(admin, &reused).await? {
        let reason = match caller.domains().is_none_or(|own| own.iter().any(|name| name == domain_of(&owner))) {
            true => format!(
                "the script {script:?} of {owner} still sends mail to its former holder; have that changed, or run: \
                 mailnode sieve deactivate {owner}"
            ),
            false => "a script in another domain still sends mail to its former holder".to_owned(),
        };
        found.entry(address).or_insert(reason);
    }

    // Other roles are refused such an address before the command runs, and may not read the rules.
    let routing = admin.services.directory.routing();
    for address in reused.into_iter().filter(|_| caller.role.name == RoleName::Admin) {
        let directory = &admin.services.directory;
        for rule in directory.with_rows(|rows| references::rules(rows, &routing, &address)).map_err(unreadable)? {
            if matches!(rule.action, Action::Archive(..)) && admin.with_rows(|rows| rule.self_copier(rows))?.is_none() {
                let remedy =
                    format!("remove it, and add it again afterwards if it is meant: mailnode route remove {rule}");
                found.insert(address.clone(), format!("an archive rule still names its former holder; {remedy}"));
            }
        }
    }
    Ok(found)
}

fn formerly_held(rows: &dyn Read, addresses: Vec<String>) -> Result<Vec<String>, ReadError> {
    let mut found = Vec::new();
    for address in addresses {
        if view::is_removed(rows, &address)? {
            found.push(address);
        }
    }
    Ok(found)
}
