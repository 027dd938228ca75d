//! Renames a domain: what hangs on it moves to the new name, and the old name becomes an alias of that.
//!
//! [`plan`] has the steps. They are rehearsed on a copy of the rows first, so a refused rename changes nothing.

mod addresses;
mod domain;
mod plan;
mod rights;
mod settings;
#[cfg(test)]
mod tests;

pub(in crate::admin) use settings::names as setting_names;

use super::domains;
use crate::admin::Admin;
use crate::admin::addresses::redirects;
use crate::admin::arguments::{existing_domain, new_domain};
use crate::admin::effects::Watch;
use crate::admin::errors::{blocking, interrupted, no_domain, refusal_words, unreadable};
use crate::limits::admin::{RENAME_CHANGES_AT_ONCE, RENAME_OBSTACLES_SHOWN_MAX};
use futures::{StreamExt, TryStreamExt, stream};
use mail_api::admin::{AdminError, Caller, DomainRenamed, SettingsRevision, command};
use mail_api::execute;
use mail_core::accounts::{Account, renamed};
use mail_core::directory::normalise_domain;
use mail_core::directory::routing::{Action, Hop};
use mail_core::replication::audit::AuditScope;
use mail_core::time::rfc3339;
use mail_core::units::count;
use model::directory::rename::former_owner;
use model::directory::{domain_aliases, masks, view};
use model::overlay::Overlay;
use model::{Read, ReadError, Reply};
use plan::{Change, Rename};
use std::sync::Arc;

execute! { admin: Admin, caller: Caller;
    DomainRename { old, new, dry_run } => run(admin, caller, (&old, &new), dry_run).await,
}

async fn run(admin: &Admin, caller: &Caller, typed: (&str, &str), dry_run: bool) -> Result<DomainRenamed, AdminError> {
    let rename = Arc::new(parse(admin, typed)?);
    let own_routes = admin.services.settings.overrides().0.get(settings::ROUTE);
    let missing = own_routes.map(|(_, items)| settings::missing_archives(&rename, items)).unwrap_or_default();
    if !missing.is_empty() {
        return Err(refusal(&rename, missing));
    }

    let (planned, now) = (Arc::clone(&rename), admin.services.clock.now());
    let rehearse = move |rows: &dyn Read| Ok((planned.rehearse(&mut Overlay::new(rows), now)?, notes(&planned, rows)?));
    let (moved, mut warnings) = admin.read_directory(rehearse).await?;
    let moved = moved.map_err(|obstacles| refusal(&rename, obstacles))?;
    warnings.extend(local_notes(admin, &rename));

    let watch = Watch::begin(admin, caller, &[], dry_run).await?;
    let mut dns = Vec::new();
    if let Some(rehearsal) = watch.rehearsal().cloned() {
        let planned = Arc::clone(&rename);
        let rehearsed = blocking(move || rehearsal.write(|rows| planned.rehearse(rows, now))).await?;
        rehearsed.map_err(|obstacles| refusal(&rename, obstacles))?;
    } else {
        if admin.with_rows(|rows| view::domain(rows, &rename.new))?.is_none() {
            domains::add(admin, &rename.new).await?;
        }
        move_rows(admin, &rename).await.map_err(unfinished)?;
        update_shards(admin, &rename).await?;
        let records = command::DnsRecords { domain: rename.new.clone(), check: false };
        dns = admin.services.local_node.execute(admin, records).await.unwrap_or_else(|error| {
            warnings.push(format!("its DNS records cannot be listed ({error}); see: mailnode dns {}", rename.new));
            Vec::new()
        });
    }
    let scripts = redirects::warnings(watch.acting(admin), &[format!("@{}", rename.old)], "still").await;
    warnings.extend(scripts.into_iter().map(|note| note.text));

    Ok(DomainRenamed {
        old: rename.old.clone(),
        new: rename.new.clone(),
        accounts: moved.accounts,
        aliases: moved.aliases,
        others: moved.others(),
        dns,
        warnings,
        effects: watch.finish().await,
    })
}

fn parse(admin: &Admin, (typed_old, typed_new): (&str, &str)) -> Result<Rename, AdminError> {
    let (old, new) = (existing_domain(admin, typed_old)?, new_domain(typed_new)?);
    if admin.with_rows(|rows| view::domain(rows, &old))?.is_none() {
        return Err(no_domain().about(typed_old));
    }
    if old == new {
        return Err(AdminError::refused(format!("{typed_new}: the domain has this name already")));
    }

    let default = admin.services.directory.default_domain().map_err(unreadable)?;
    let is_default = default.is_some_and(|name| normalise_domain(&name).is_ok_and(|name| name == old));
    let author = SettingsRevision {
        revision: 0,
        time: rfc3339(admin.services.clock.now()),
        node: admin.services.cluster.status().node_name,
        actor: AuditScope::current().map(|scope| scope.row.record.actor.clone()),
        changes: Vec::new(),
    };
    Ok(Rename { old, new, is_default, author })
}

fn refusal(Rename { old, new, .. }: &Rename, mut obstacles: Vec<String>) -> AdminError {
    let omitted = obstacles.len().saturating_sub(RENAME_OBSTACLES_SHOWN_MAX);
    obstacles.truncate(RENAME_OBSTACLES_SHOWN_MAX);
    obstacles.extend((omitted > 0).then(|| format!("and {omitted} more")));
    AdminError::refused(format!("{old} cannot become {new}, and nothing was changed:\n  {}", obstacles.join("\n  ")))
}

fn unfinished(error: AdminError) -> AdminError {
    let text = format!("the rename is incomplete, but all addresses receive mail: {}", error.text);
    AdminError::unavailable(text).remedy("repeat the command")
}

/// Each step is planned just before it is made, so that it overwrites as little as possible of what others change.
async fn move_rows(admin: &Admin, rename: &Arc<Rename>) -> Result<(), AdminError> {
    admin.catch_up().await?;
    for step in plan::steps() {
        let rename = Arc::clone(rename);
        let changes = admin.read_directory(move |rows| (step.plan)(&rename, rows)).await?;
        if !changes.is_empty() {
            let changes = stream::iter(changes).map(Ok);
            changes.try_for_each_concurrent(RENAME_CHANGES_AT_ONCE, |change| make(admin, change)).await?;
            admin.catch_up().await?;
        }
    }

    let rename = Arc::clone(rename);
    if !admin.read_directory(move |rows| rename.is_complete(rows)).await? {
        return Err(AdminError::unavailable("the domain was changed meanwhile"));
    }
    Ok(())
}

async fn make(admin: &Admin, Change { subject, commands }: Change) -> Result<(), AdminError> {
    for command in commands {
        if let Reply::Refused(refusal) = admin.try_to_change_directory(command).await? {
            return Err(AdminError::unavailable(format!("{subject}: {}", refusal_words(refusal))));
        }
    }
    Ok(())
}

/// For all accounts of the new domain, since an interrupted run may have moved any of them.
async fn update_shards(admin: &Admin, rename: &Rename) -> Result<(), AdminError> {
    let (proposer, Rename { old, new, .. }) = (admin.services.mailboxes.proposer(), rename);
    renamed::move_domain_subscriptions(proposer, old, new).await.map_err(interrupted)?;

    let domain = new.clone();
    let accounts = admin.read_directory(move |rows| addresses::accounts_in(rows, &domain)).await?;
    let reset = |(id, row)| async move {
        let account = Account::of(id, row);
        renamed::reset_identity(proposer, &account, &rename.former(&account.address)).await
    };
    stream::iter(accounts).map(Ok).try_for_each_concurrent(RENAME_CHANGES_AT_ONCE, reset).await.map_err(interrupted)
}

/// What the operator may not expect, by the rows before the rename.
fn notes(rename: &Rename, rows: &dyn Read) -> Result<Vec<String>, ReadError> {
    let (Rename { old, new, .. }, mut notes) = (rename, Vec::new());
    let mut own = 0;
    for (account, row) in addresses::accounts_in(rows, new)? {
        own += u64::from(former_owner(rows, &rename.former(&row.address))? != Some(account));
    }
    if own > 0 && domain_aliases::target(rows, old)?.is_none() {
        let accounts = count(own, "account", "accounts");
        notes.push(format!("{new} already has {accounts}: the administrators and rules of each domain apply to both"));
    }

    let mut masked = 0;
    for mask in masks::in_domain(rows, old)? {
        masked += u64::from(mask.mailbox(rows)?.is_some());
    }
    if masked > 0 {
        let masks = count(masked, "masked address", "masked addresses");
        notes.push(format!("{old} keeps {masks}, which would end if it were removed"));
    }

    for source in mail_logins::sources::configured(rows)? {
        if !source.has_passwords() && source.domains.contains(old) {
            notes.push(format!("{} finds new users by their addresses: change them there to {new}", source.name));
        }
    }
    Ok(notes)
}

/// What the rename cannot change: other servers, and this node's own settings.
fn local_notes(admin: &Admin, rename: &Rename) -> Vec<String> {
    let mut notes = Vec::new();
    for rule in admin.services.directory.routing().rules() {
        let Some(new) = settings::counterpart(rename, rule) else { continue };
        if matches!(rule.action, Action::To(Hop::Host(_)) | Action::Relay(Hop::Host(_))) {
            notes.push(format!("the server of the route {new} must accept addresses of {}", rename.new));
        }
    }

    for (name, (source, items)) in &admin.services.settings.overrides().0 {
        let is_routed = |item: &String| item.parse().is_ok_and(|rule| settings::counterpart(rename, &rule).is_some());
        if settings::names(name, items, &rename.old) || (*name == settings::ROUTE && items.iter().any(is_routed)) {
            notes.push(format!("this node's own {name} ({source}) still names {}: change it by hand", rename.old));
        }
    }
    notes
}
