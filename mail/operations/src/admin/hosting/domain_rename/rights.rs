//! Extends roles, tokens, send-as grants, lists' senders and login sources to a domain's new name. They keep the old
//! one: it is still local, and mail programs go on sending from it.

use super::addresses::accounts_in;
use super::plan::{Change, Changes, Obstacles, Rename};
use crate::admin::hosting::domain_removal;
use mail_api::admin::{Source, SourceOptions};
use mail_logins::auth::api_tokens::TokenRow;
use mail_logins::sources::configured;
use mail_logins::sources::sync::{is_withheld, withheld_aliases};
use model::directory::DirectoryCommand::*;
use model::directory::inventory::homes::{self, Home};
use model::directory::links::{self, LinkKind, Standing};
use model::directory::roles::Role;
use model::directory::settings::Swap;
use model::directory::{aliases, domain_of, registry, view};
use model::{Read, ReadError};
use std::collections::BTreeSet;

pub fn extend_roles(rename: &Rename, rows: &dyn Read) -> Changes {
    let mut changes = Vec::new();
    for mut holder in domain_removal::administrators(rows, &rename.old)? {
        if !holder.domains.contains(&rename.new) {
            holder.domains.push(rename.new.clone());
            holder.domains.sort();
            let command = SetRole { account: holder.account, role: Some(Role::DomainAdmin(holder.domains)) };
            changes.push(Change::new(format!("the role of {}", holder.address), command));
        }
    }
    Ok(changes)
}

pub fn extend_tokens(rename: &Rename, rows: &dyn Read) -> Changes {
    let mut changes = Vec::new();
    for (name, stored) in registry::API_TOKEN.all(rows)? {
        let mut token = TokenRow::parse(&stored)?;
        let domains = &mut token.role.domains;
        if domains.contains(&rename.old) && !domains.contains(&rename.new) {
            domains.push(rename.new.clone());
            domains.sort();
            let swap =
                Swap::new(registry::API_TOKEN.of(&name), Some(stored), Some(serde_json::json!(token).to_string()));
            changes.push(Change::new(format!("the API token {name}"), SwapSettings { swaps: vec![swap] }));
        }
    }
    Ok(changes)
}

/// Grants are compared as they are written. Of a list's senders only `@domain` is; its addresses follow later.
pub fn extend_senders(rename: &Rename, rows: &dyn Read) -> Changes {
    let mut changes = Vec::new();
    homes::scan(rows, &mut |home, entries| {
        let lacking =
            || entries.iter().filter_map(|entry| rename.counterpart(entry)).filter(|new| !entries.contains(new));
        match &home {
            Home::Grants(account) => {
                let add = Vec::from_iter(lacking());
                if let Some(holder) = home.name(rows)?.filter(|_| !add.is_empty()) {
                    let command = SendAs { account: *account, add, remove: Vec::new() };
                    changes.push(Change::new(format!("the send-as grants of {holder}"), command));
                }
            }
            Home::Senders(list) => {
                if let Some(domain) = lacking().find(|new| new.starts_with('@'))
                    && let Some(mut senders) = aliases::senders(rows, list)?
                {
                    senders.listed.insert(domain);
                    let command = RestrictAlias { address: list.clone(), senders: Some(senders) };
                    changes.push(Change::new(format!("the senders of {list}"), command));
                }
            }
            Home::Alias(_) | Home::CatchAll(_) | Home::Forward(_) => {}
        }
        Ok(())
    })?;
    Ok(changes)
}

/// PAM has no addresses of its own: its users get theirs in the source's first domain.
fn follows_rename(source: &Source, rename: &Rename) -> bool {
    matches!(source.options, SourceOptions::Pam(_)) && source.domains.first() == Some(&rename.old)
}

pub fn extend_sources(rename: &Rename, rows: &dyn Read) -> Changes {
    let mut swaps = Vec::new();
    for mut source in configured(rows)? {
        if follows_rename(&source, rename) {
            source.domains.retain(|domain| rename.renamed(domain) != rename.new);
            source.domains.insert(0, rename.new.clone());
        } else if source.domains.contains(&rename.old) && !source.domains.contains(&rename.new) {
            source.domains.push(rename.new.clone());
        } else {
            continue;
        }
        let name = registry::AUTH_SOURCE.of(&source.name);
        let stored = view::setting(rows, &name)?;
        swaps.push(Swap::new(name, stored, Some(serde_json::json!(source).to_string())));
    }
    if swaps.is_empty() {
        return Ok(Vec::new());
    }

    let revision = view::setting(rows, &registry::AUTH_REVISION)?;
    let next = revision.as_ref().and_then(|text| text.parse::<u64>().ok()).unwrap_or(0) + 1;
    swaps.push(Swap::new(registry::AUTH_REVISION, revision, Some(next.to_string())));
    Ok(vec![Change::new(format!("the login sources of {}", rename.old), SwapSettings { swaps })])
}

pub fn obstacles(rename: &Rename, rows: &dyn Read) -> Obstacles {
    let (Rename { old, new, .. }, mut found) = (rename, Vec::new());
    let sources = configured(rows)?;
    for source in sources.iter().filter(|source| source.domains.contains(old)) {
        let name = &source.name;
        let is_rival = |other: &&Source| other.name != *name && other.has_passwords() == source.has_passwords();
        if let Some(other) = sources.iter().filter(is_rival).find(|other| other.domains.contains(new)) {
            found.push(format!("they have different login sources, {name} and {}", other.name));
        } else if !follows_rename(source, rename)
            && let Some(address) = still_given(rename, rows, source)?
        {
            found.push(format!(
                "the login source {name} gives out addresses such as {address}, and would bring them back; give it the \
                 domain {new} (mailnode auth set), change its users' addresses, and run: mailnode auth sync {name}"
            ));
        }
    }

    let mut withheld = BTreeSet::from_iter(registry::AUTH_WITHHELD.all(rows)?.into_keys());
    if !withheld.is_empty() {
        withheld.retain(|address| rename.renamed(domain_of(address)) == *new);
        for (account, _) in accounts_in(rows, old)? {
            withheld.extend(withheld_aliases(rows, account)?);
        }
    }
    for address in withheld {
        if is_withheld(rows, &address)? {
            found.push(format!("a login source withholds {address} for a new user; see: mailnode doctor"));
        }
    }
    Ok(found)
}

/// An address of the old domain that a source of passwords gives to a user, and whose new form it does not.
fn still_given(rename: &Rename, rows: &dyn Read, source: &Source) -> Result<Option<String>, ReadError> {
    for (_, account) in links::accounts(rows, LinkKind::Password, &source.name)? {
        let link = links::of(rows, account, LinkKind::Password)?.filter(|link| link.standing != Standing::Vanished);
        let (Some(link), Some(row)) = (link, view::account(rows, account)?) else { continue };
        if domain_of(&row.address) == rename.old {
            return Ok(Some(row.address));
        }

        let is_given = |new: String| new == row.address || link.managed.aliases.contains(&new);
        if let Some(alias) = link.managed.aliases.iter().find(|alias| !rename.counterpart(alias).is_none_or(is_given)) {
            return Ok(Some(alias.clone()));
        }
    }
    Ok(None)
}
