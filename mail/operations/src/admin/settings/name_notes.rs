//! Warns of settings that name an unsuitable domain or account. Pure.

use mail_api::admin::SettingChange;
use mail_core::directory::{normalise_address, normalise_domain};
use model::directory::{domain_aliases, roles, view};
use model::{Read, ReadError};

/// The notes on the values that `changes` add.
pub(super) fn of_changes(rows: &dyn Read, changes: &[SettingChange]) -> Result<Vec<String>, ReadError> {
    let added = changes.iter().flat_map(|change| change.added.iter().map(move |value| (&change.name, value)));
    added.filter_map(|(setting, value)| note(rows, setting, value).transpose()).collect()
}

fn note(rows: &dyn Read, setting: &str, value: &str) -> Result<Option<String>, ReadError> {
    match setting {
        "default-domain" => {
            let Ok(domain) = normalise_domain(value) else { return Ok(None) };
            if view::domain(rows, &domain)?.is_none() {
                return Ok(Some(format!("default-domain has no effect until {value} is a local domain")));
            }
            let main = domain_aliases::target(rows, &domain)?;
            Ok(main.map(|main| format!("default-domain: {value} is only an alias of {main}")))
        }
        "master-user" => {
            let Ok(address) = normalise_address(value) else { return Ok(None) };
            let role = view::account_id(rows, &address)?.map(|account| roles::of(rows, account)).transpose()?;
            let is_admin = matches!(role, Some(Some(roles::Role::Admin)));
            Ok((!is_admin).then(|| format!("master-user: {value} is not an account with the role admin")))
        }
        _ => Ok(None),
    }
}
