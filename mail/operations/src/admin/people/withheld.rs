//! What other commands do about an address that a login source withholds for a new user.

use crate::admin::Admin;
use mail_api::admin::{AddressChange, AdminError, Note};
use mail_logins::sources::sync::{is_withheld, way_out, withheld_aliases, withheld_by};
use model::directory::{DirectoryCommand, domain_of, registry, send_as, view};
use model::{AccountId, Read};

/// The remedy, if the address is withheld.
pub(in crate::admin) fn remedy(admin: &Admin, address: &str) -> Result<Option<String>, AdminError> {
    let read = |rows: &dyn Read| is_withheld(rows, address)?.then(|| way_out(rows, address)).transpose();
    admin.with_rows(read)
}

pub(in crate::admin) fn refusal(address: &str) -> AdminError {
    AdminError::refused(format!("{address}: a login source withholds this address for a new user"))
}

/// After an operator has given the address away, perhaps to its former holder.
pub(in crate::admin) async fn end(admin: &Admin, address: &str) -> Result<Option<Note>, AdminError> {
    let name = registry::AUTH_WITHHELD.of(address);
    if admin.with_rows(|rows| view::setting(rows, &name))?.is_none() {
        return Ok(None);
    }
    admin.set_setting(name, None).await?;
    let text = format!("{address} is no longer withheld: the mail that has waited for it is delivered");
    Ok(Some(Note::new(text, &[address])))
}

/// Ends the withholding of an account's own address, without asking the source or changing a link. `None` for any other
/// address.
pub(in crate::admin) async fn give_back(admin: &Admin, address: &str) -> Result<Option<AddressChange>, AdminError> {
    let account = admin.with_rows(|rows| view::account_id(rows, address))?;
    if account.is_none() || remedy(admin, address)?.is_none() {
        return Ok(None);
    }
    let mut warnings = Vec::from_iter(end(admin, address).await?);
    let text = format!("a run withholds {address} again if its account is linked and another user has the address");
    warnings.push(Note::new(text, &[address]));
    Ok(Some(AddressChange { warnings, ..AddressChange::default() }))
}

/// Removes the [`withheld_aliases`] of an account, with their send-as grants. They stay withheld.
pub(in crate::admin) async fn remove_aliases(admin: &Admin, account: AccountId) -> Result<Vec<String>, AdminError> {
    let aliases = admin.read_directory(move |rows| withheld_aliases(rows, account)).await?;
    for alias in &aliases {
        let sender = alias.clone();
        // Each change is refused only if it has been made already.
        for grant in admin.read_directory(move |rows| send_as::naming(rows, &sender)).await? {
            admin.try_to_change_directory(grant.revocation()).await?;
        }
        admin.try_to_change_directory(DirectoryCommand::RemoveAlias { address: alias.clone() }).await?;
        admin.catch_up().await?;
    }
    Ok(aliases)
}

/// A source withholds only in its domains, so it must keep those where a former holder would get the mail.
pub(in crate::admin) async fn check_domains(admin: &Admin, source: &str, kept: &[String]) -> Result<(), AdminError> {
    let name = source.to_owned();
    let all = admin.read_directory(move |rows| withheld_by(rows, &name)).await?;
    for address in all.iter().filter(|address| kept.iter().all(|domain| domain != domain_of(address))) {
        if let Some(remedy) = remedy(admin, address)? {
            return Err(refusal(address).remedy(format!("decide first who gets it; {remedy}")));
        }
    }
    Ok(())
}
