//! Reads each holding of a domain.

use super::{counted, phrase};
use crate::admin::Admin;
use crate::admin::addresses::redirects;
use crate::admin::arguments::existing_domain;
use crate::admin::errors::{no_domain, unreadable};
use crate::admin::hosting::{domain_removal, domain_rename};
use crate::admin::paging::fitting;
use mail_api::admin::{AdminError, Inventory, InventoryItem, Note};
use mail_core::directory::references::words_for;
use mail_core::directory::routing::{Action, Pattern, Rule};
use mail_core::health::fault_tolerance::some_of;
use mail_core::settings::stored::Stored;
use model::directory::inventory::homes::{self, Home};
use model::directory::inventory::{DomainHolding, DomainRemoval};
use model::directory::quota::Scope;
use model::directory::{domain_aliases, domain_of, registry, spam, undelete, view};
use model::{Read, ReadError, UnixMillis};

/// What names a domain outside the directory's rows.
struct Elsewhere {
    sources: Vec<Note>,
    users_routes: Vec<Note>,
    routes: Vec<Note>,
    /// This node's own.
    settings: Vec<Note>,
    scripts: Vec<Note>,
}

pub(super) async fn show(admin: &Admin, name: &str) -> Result<Inventory, AdminError> {
    let domain = existing_domain(admin, name)?;
    if !admin.services.directory.is_local_domain(&domain).map_err(unreadable)? {
        return Err(no_domain().about(name));
    }
    let mut sources = Vec::new();
    for source in admin.services.sources.all().map_err(unreadable)?.iter() {
        sources.extend(phrase(source.domains.contains(&domain), &format!("the login source {}", source.name)));
    }
    let routing = admin.services.directory.routing();
    let rules = routing.rules().iter().filter(|rule| is_about(rule, &domain));
    let (of_users, others): (Vec<_>, Vec<_>) = rules.partition(|rule| domain_removal::takes_users_mail(rule, &domain));
    let notes = |rules: Vec<&Rule>| rules.iter().map(|rule| Note::for_admins(format!("the route {rule}"))).collect();
    let (users_routes, routes) = (notes(of_users), notes(others));
    let own = admin.services.settings.overrides().0.iter();
    let own = own.filter(|(name, (_, items))| domain_rename::setting_names(name, items, &domain));
    let settings = own.map(|(name, (source, _))| Note::for_admins(format!("this node's {name} ({source})"))).collect();
    let scripts = redirects::references(admin, &[format!("@{domain}")]).await;

    let elsewhere = Elsewhere { sources, users_routes, routes, settings, scripts };
    let list = move |rows: &dyn Read| {
        let mut items = Vec::new();
        for &holding in DomainHolding::ALL {
            items.extend(read(rows, &domain, holding, &elsewhere)?.into_iter().map(|text| item(holding, text)));
        }
        Ok(Inventory { items: fitting(items), warnings: Vec::new() })
    };
    admin.read_directory(list).await
}

/// Warnings of what the domain's removal leaves behind.
pub(in crate::admin) async fn outliving(admin: &Admin, name: &str) -> Result<Vec<Note>, AdminError> {
    use DomainHolding::*;
    let (items, mut warnings) = (show(admin, name).await?.items, Vec::new());
    for &holding in DomainHolding::ALL.iter().filter(|holding| holding.removal() == DomainRemoval::Stays) {
        let own = items.iter().filter(|item| item.kind == holding.name());
        let texts = Vec::from_iter(own.map(|item| item.text.text.clone()));
        if texts.is_empty() {
            continue;
        }

        let what = some_of(&texts);
        warnings.push(Note::for_admins(match holding {
            RemovedAccounts => format!(
                "if {name} is added again, an administrator can undelete {what}; to erase one, run: \
                 mailnode undelete ADDRESS --purge"
            ),
            Reference => format!(
                "{name} is still named by {what}; once it is removed, mail for its addresses leaves for another server"
            ),
            Setting => format!("{name} is still named by {what}; see: mailnode settings list"),
            _ => format!("{name} is still named by {what}"),
        }));
    }
    Ok(warnings)
}

fn is_about(rule: &Rule, domain: &str) -> bool {
    let is_matched = match &rule.pattern {
        Pattern::Address(address) => domain_of(address) == domain,
        Pattern::Domain(name) => name == domain,
        Pattern::Subdomains(_) | Pattern::Any => false,
    };
    is_matched || matches!(&rule.action, Action::Archive(_, archive) if domain_of(archive) == domain)
}

fn item(holding: DomainHolding, text: Note) -> InventoryItem {
    let on_removal = match holding.removal() {
        DomainRemoval::Blocks => "blocks",
        DomainRemoval::Ends => "ends",
        DomainRemoval::Retained => "retained",
        DomainRemoval::Stays => "stays",
    };
    InventoryItem { kind: holding.name().to_owned(), text, on_removal: on_removal.to_owned() }
}

fn read(
    rows: &dyn Read,
    domain: &str,
    holding: DomainHolding,
    Elsewhere { sources, users_routes, routes, settings, scripts }: &Elsewhere,
) -> Result<Vec<Note>, ReadError> {
    use DomainHolding::*;
    let about = |words: &str, name: String| Note::new(format!("{words} {name}"), &[&name]);
    let has = |name: registry::SettingKey| view::setting(rows, &name).map(|value| value.is_some());
    Ok(match holding {
        Accounts => counted(view::count_accounts(rows, Some(domain))?, "account", "accounts"),
        Aliases => {
            let count = view::aliases(rows)?.iter().filter(|(alias, _)| domain_of(alias) == domain).count();
            counted(count as u64, "alias", "aliases")
        }
        AliasDomain => {
            domain_aliases::of(rows, domain)?.into_iter().map(|name| about("the alias domain", name)).collect()
        }
        LoginSource => sources.clone(),
        AliasOf => Vec::from_iter(domain_aliases::target(rows, domain)?.map(|main| about("the addresses of", main))),
        CatchAll => {
            let target = view::domain(rows, domain)?.and_then(|row| row.catch_all);
            Vec::from_iter(target.map(|target| about("the catch-all address", target)))
        }
        DkimKeys => phrase(has(registry::DKIM_KEYS.of(domain))?, "DKIM keys"),
        Quota => phrase(Scope::Domain(domain).read(rows)?.is_some(), "a quota for each account"),
        Tenancy => {
            let tenant = phrase(has(registry::TENANT.of(domain))?, "a place in a tenant");
            let cap = phrase(has(registry::DOMAIN_CAP.of(domain))?, "a cap on accounts or bytes");
            [tenant, cap, phrase(has(registry::DOMAIN_HIDDEN.of(domain))?, "a directory that is off")].concat()
        }
        Brand => phrase(has(registry::BRAND.of(domain))?, "a name, logo or colour in webmail"),
        SpamList => {
            let count = spam::list(rows, &spam::Scope::Domain(domain.to_owned()))?.len() as u64;
            counted(count, "allowed or blocked sender", "allowed or blocked senders")
        }
        DnsHistory => Vec::new(),
        Role => {
            let holders = domain_removal::administrators(rows, domain)?.into_iter();
            holders.map(|holder| about("the domain administrator", holder.address)).collect()
        }
        ApiToken => {
            let tokens = domain_removal::tokens(rows, domain)?.into_iter();
            tokens.map(|name| Note::for_admins(format!("the API token {name}"))).collect()
        }
        RemovedAccounts => {
            let all = undelete::retired_before(rows, UnixMillis::MAX)?.into_iter().map(|removed| removed.address);
            let own = all.filter(|address| domain_of(address) == domain);
            own.map(|address| about("the removed account", address)).collect()
        }
        MaskedAddresses => {
            let mut count = 0;
            for mask in model::directory::masks::in_domain(rows, domain)? {
                count += u64::from(mask.mailbox(rows)?.is_some());
            }
            counted(
                count,
                "masked address (refused without the domain)",
                "masked addresses (refused without the domain)",
            )
        }
        UsersRoute => users_routes.clone(),
        Route => routes.clone(),
        Setting => {
            let all = Stored::read(rows)?.values.into_iter();
            let naming = all.filter(|(name, items)| domain_rename::setting_names(name, items, domain));
            naming.map(|(name, _)| Note::for_admins(format!("the setting {name}"))).chain(settings.clone()).collect()
        }
        Reference => [references(rows, domain)?, scripts.clone()].concat(),
    })
}

/// The rows of other domains that name an address of `domain`.
fn references(rows: &dyn Read, domain: &str) -> Result<Vec<Note>, ReadError> {
    let mut found = Vec::new();
    let mut check = |words: &str, home: &str, names: &[String]| {
        if home.rsplit('@').next() != Some(domain) && names.iter().any(|name| domain_of(name) == domain) {
            found.push(Note::new(format!("{words} {home}"), &[home]));
        }
    };
    homes::scan(rows, &mut |home, entries| {
        let words = if let Home::Alias(_) = home { "the alias" } else { words_for(&home) };
        check(words, &home.name(rows)?.unwrap_or_default(), &entries);
        Ok(())
    })?;
    Ok(found)
}
