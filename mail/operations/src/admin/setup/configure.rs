//! The steps that add what is missing and leave what exists.

use super::default_domain;
use crate::admin::arguments::existing_domain;
use crate::admin::hosting::domains;
use crate::admin::people::accounts;
use crate::admin::{Admin, settings, unreadable};
use crate::doctor::{WELL_KNOWN_LISTS, WELL_KNOWN_SERVER};
use mail_api::admin::{AcmeOptions, AdminError, SettingTexts, SettingsEdit, SetupAdministrator, SetupDomain};
use model::directory::view;
use protocols_base::address::is_at_or_below;

pub(super) async fn domain(admin: &Admin, name: Option<&str>) -> Result<SetupDomain, AdminError> {
    let name = match name {
        Some(name) => existing_domain(admin, name)?,
        None => nearest_domain(admin).await?,
    };
    let is_added = admin.with_rows(|rows| view::domain(rows, &name))?.is_none();
    if is_added {
        domains::add(admin, &name).await?;
    }
    let has_others = public_domains(admin).await?.iter().any(|other| *other != name);
    Ok(SetupDomain { name, is_added, has_others })
}

pub(super) async fn nearest_domain(admin: &Admin) -> Result<String, AdminError> {
    let hostname = &admin.services.hostname;
    let nearest = public_domains(admin).await?.into_iter().min_by_key(|name| !is_at_or_below(hostname, name));
    Ok(nearest.unwrap_or_else(|| default_domain(hostname)))
}

async fn public_domains(admin: &Admin) -> Result<Vec<String>, AdminError> {
    let names = admin.read_directory(view::domains).await?.into_iter().map(|(name, _)| name);
    Ok(names.filter(|name| name.contains('.')).collect())
}

pub(super) async fn administrator(
    admin: &Admin,
    address: &str,
    password: Option<String>,
    is_unclaimed: bool,
) -> Result<SetupAdministrator, AdminError> {
    let generated = match admin.services.directory.account(address).map_err(unreadable)? {
        None => accounts::add(admin, address, password, true, None).await?,
        Some(_) if is_unclaimed => accounts::set_password(admin, address, password).await?,
        Some(_) => return Ok(SetupAdministrator { is_unchanged: true, generated: None }),
    };
    Ok(SetupAdministrator { is_unchanged: false, generated })
}

pub(super) async fn outside_checks(admin: &Admin, enabled: bool) -> Result<(), AdminError> {
    let items = settings::list(admin).await?;
    let mut values = SettingTexts::new();
    for (name, hosts) in [("check-smtp", &[WELL_KNOWN_SERVER][..]), ("check-dnsbl", &WELL_KNOWN_LISTS)] {
        let (old, new) = if enabled { (&[][..], hosts) } else { (hosts, &[][..]) };
        if items.iter().any(|item| item.name == name && item.value == old) {
            values.insert(name.to_owned(), new.iter().map(ToString::to_string).collect());
        }
    }
    if !values.is_empty() {
        settings::change(admin, SettingsEdit { values, ..SettingsEdit::default() }).await?;
    }
    Ok(())
}

pub(super) async fn acme(admin: &Admin, options: AcmeOptions) -> Result<Option<String>, AdminError> {
    if has_own_certificate(admin) || admin.services.acme.status().await?.is_some() {
        return Ok(None);
    }
    Ok(Some(admin.services.acme.turn_on(options, false).await?.directory))
}

pub(super) fn has_own_certificate(admin: &Admin) -> bool {
    admin.services.local_node.certificate().is_some_and(|local| !local.self_signed)
}
