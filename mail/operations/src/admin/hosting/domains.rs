//! Domains, their catch-all addresses, domain aliases, and certificates.

use super::domain_removal;
use crate::admin::addresses::aliases::redirected;
use crate::admin::arguments::{existing_domain, new_domain, target_address};
use crate::admin::effects::Watch;
use crate::admin::errors::{about, explained, no_domain, unreadable};
use crate::admin::paging::page_of;
use crate::admin::{Admin, inventory};
use mail_api::admin::{AddressChange, AdminError, Caller, ChangeReport, DomainItem, Note, Page};
use mail_api::execute;
use model::directory::row::DomainRow;
use model::directory::{DirectoryCommand, domain_aliases, domain_of, tenants, view};
use model::{Read, ReadError, Refusal};

execute! { admin: Admin, caller: Caller;
    DomainAdd { name } => add(admin, &name).await,
    DomainRemove { name, with_effects } => match with_effects {
        true => watched_removal(admin, caller, &name, false).await.map(Some),
        false => remove(admin, &name).await.map(|()| None),
    },
    DomainRemoveDryRun { name } => watched_removal(admin, caller, &name, true).await,
    DomainList(page) => list(admin, page).await,
    CatchAll { domain, target } => set_catch_all(admin, &domain, target.as_deref()).await,
    DomainAlias { domain, target } => watched_alias(admin, caller, (&domain, target.as_deref()), false).await,
    DomainAliasDryRun { domain, target } => watched_alias(admin, caller, (&domain, target.as_deref()), true).await,
    CertificateOn { options, reset } => admin.services.acme.turn_on(*options, reset).await,
    CertificateOff => admin.services.acme.turn_off().await.map(|()| None),
    CertificateList { from } => admin.services.acme.list(from, admin.services.local_node.certificate()).await,
    CertificateRenew { names, all, new_key } => admin.services.acme.renew(&names, all, new_key).await,
}

pub(in crate::admin) async fn add(admin: &Admin, name: &str) -> Result<(), AdminError> {
    let added = new_domain(name)?;
    admin.catch_up().await?;
    if !admin.services.directory.is_local_domain(&added).map_err(unreadable)? {
        domain_removal::prepare(admin, &added).await?;
    }
    // Before the domain, so that none of its mail leaves unsigned. Keys that a failure leaves behind serve the next try.
    if !admin.is_rehearsal() {
        admin.services.dkim_keys.ensure(&added).await.map_err(AdminError::unavailable)?;
    }
    admin.change_directory(DirectoryCommand::AddDomain { name: added }).await.map_err(about(name))?;
    Ok(())
}

async fn watched_removal(
    admin: &Admin,
    caller: &Caller,
    name: &str,
    dry_run: bool,
) -> Result<ChangeReport, AdminError> {
    let warnings = inventory::outliving_domain(admin, name).await?;
    let watch = Watch::begin(admin, caller, &[], dry_run).await?;
    remove(watch.acting(admin), name).await?;
    Ok(ChangeReport { change: AddressChange { warnings, ..AddressChange::default() }, effects: watch.finish().await })
}

pub(in crate::admin) async fn remove(admin: &Admin, name: &str) -> Result<(), AdminError> {
    let removed = existing_domain(admin, name)?;
    let sources = admin.services.sources.all().map_err(unreadable)?;
    if let Some(source) = sources.iter().find(|source| source.domains.contains(&removed)) {
        let remedy = "remove that source, or change its domains";
        return Err(AdminError::refused(format!("{name}: still has the login source {}", source.name)).remedy(remedy));
    }
    let routing = admin.services.directory.routing();
    let archives = admin.read_directory(move |rows| routing.archive_names(rows)).await?;
    if let Some(address) = archives.iter().find(|address| domain_of(address) == removed)
        && admin.services.directory.is_local_domain(&removed).map_err(unreadable)?
    {
        let text = format!("{name}: archive copies go to {address}, and would leave for another server");
        let remedy = "change the archive rule, or the alias or forwarding that leads there; see: mailnode route list";
        return Err(AdminError::refused(text).remedy(remedy));
    }
    let routing = admin.services.directory.routing();
    if let Some(rule) = routing.rules().iter().find(|rule| domain_removal::takes_users_mail(rule, &removed))
        && admin.services.directory.is_local_domain(&removed).map_err(unreadable)?
    {
        let text = format!("{name}: still has the route {rule}, which would apply to its next owner");
        return Err(AdminError::refused(text).remedy(format!("remove it first: mailnode route remove {rule}")));
    }
    let reply = admin.try_to_change_directory(DirectoryCommand::RemoveDomain { name: removed.clone() }).await?;
    let in_use = AdminError::refused("still has accounts or aliases, or another domain is an alias of it").remedy(
        "remove them first; if the addresses move to another server, keep them in other domains' lists with: \
         mailnode account remove ADDRESS --keep-references",
    );
    explained(reply, name, &[(Refusal::NotFound, no_domain()), (Refusal::Cannot, in_use)])?;
    domain_removal::release(admin, &removed).await?;
    if !admin.is_rehearsal() {
        admin.services.dkim_keys.forget(&removed).await.map_err(AdminError::unavailable)?;
    }
    Ok(())
}

async fn list(admin: &Admin, page: Page) -> Result<Vec<DomainItem>, AdminError> {
    let look = move |rows: &dyn Read| {
        let domains = page_of(view::domains(rows)?, &page, |(name, _)| name.as_str());
        let item = |(name, row): (String, DomainRow)| {
            let accounts = view::count_accounts(rows, Some(&name))?;
            let alias_of = domain_aliases::target(rows, &name)?;
            let dns_faults = mail_core::health::RecordFaults::summary(rows, &name)?;
            let tenant = tenants::of(rows, &name)?;
            Ok(DomainItem { name, catch_all: row.catch_all, accounts, alias_of, tenant, dns_faults })
        };
        domains.into_iter().map(item).collect::<Result<_, ReadError>>()
    };
    admin.read_directory(look).await
}

async fn set_catch_all(admin: &Admin, name: &str, target: Option<&str>) -> Result<AddressChange, AdminError> {
    let target = target.map(|target| target_address(admin, target)).transpose()?;
    let (domain, is_off) = (existing_domain(admin, name)?, target.is_none());
    let command = DirectoryCommand::SetCatchAll { domain: domain.clone(), target: target.clone() };
    let (reply, inherited) = admin.try_to_assign(command).await?;
    explained(reply, name, &[(Refusal::NotFound, no_domain())])?;
    let mut change = redirected(admin, Vec::new(), Vec::from_iter(target)).await?;
    change.warnings.extend(inherited);
    if is_off {
        change.warnings.extend(admin.read_directory(move |rows| inherited_catch_all(rows, &domain)).await?);
    } else {
        change.warnings.extend(crate::admin::addresses::aliases::foreign_lists(admin, &format!("@{domain}")).await?);
    }
    Ok(change)
}

/// A warning if `domain` is an alias of a domain with a catch-all.
fn inherited_catch_all(rows: &dyn Read, domain: &str) -> Result<Option<Note>, ReadError> {
    let Some(main) = domain_aliases::target(rows, domain)? else { return Ok(None) };
    let text = format!(
        "{domain} is an alias of {main}, whose catch-all still takes its mail; to end that, use: \
         mailnode catch-all {main} --off"
    );
    Ok(view::domain(rows, &main)?.and_then(|row| row.catch_all).map(|_| Note::new(text, &[domain, &main])))
}

async fn watched_alias(
    admin: &Admin,
    caller: &Caller,
    (name, target): (&str, Option<&str>),
    dry_run: bool,
) -> Result<ChangeReport, AdminError> {
    let watch = Watch::begin(admin, caller, &[], dry_run).await?;
    let change = set_alias(watch.acting(admin), name, target).await?;
    Ok(ChangeReport { change, effects: watch.finish().await })
}

async fn set_alias(admin: &Admin, name: &str, target: Option<&str>) -> Result<AddressChange, AdminError> {
    let (domain, directory) = (existing_domain(admin, name)?, &admin.services.directory);
    let target = target.map(|target| existing_domain(admin, target)).transpose()?;
    let target_of = |domain: &str| directory.with_rows(|rows| domain_aliases::target(rows, domain)).map_err(unreadable);
    // Checked here as well, so that a refused command adds no domain.
    if let Some(target) = &target {
        if !directory.is_local_domain(target).map_err(unreadable)? {
            return Err(no_domain().about(target).into_refused());
        }
        if let Some(main) = target_of(target)? {
            return Err(AdminError::refused(format!("{target} is itself an alias of {main}")));
        }
        if !directory.is_local_domain(&domain).map_err(unreadable)? {
            add(admin, name).await?;
            admin.catch_up().await?;
        }
    }
    let replaced = Vec::from_iter(target_of(&domain)?.filter(|old| Some(old) != target.as_ref()));
    let (reply, warnings) = admin.try_to_assign(DirectoryCommand::SetDomainAlias { domain, target }).await?;
    let chain = AdminError::refused("a domain cannot be an alias of itself, nor while it has aliases")
        .remedy("see: mailnode domain list");
    explained(reply, name, &[(Refusal::NotFound, no_domain()), (Refusal::Cannot, chain)])?;
    Ok(AddressChange { replaced, warnings, ..AddressChange::default() })
}
