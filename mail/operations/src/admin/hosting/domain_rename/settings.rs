//! Moves the routes and the cluster's other settings that name a domain. Each step is a revision in their history.

use super::plan::{Change, Changes, Obstacles, Rename};
use crate::admin::addresses::archives::is_covered;
use crate::admin::settings::plan;
use mail_api::admin::{SettingTexts, SettingsRevision};
use mail_core::directory::routing::{Action, Pattern, Rule};
use mail_core::directory::{normalise_address, normalise_domain};
use mail_core::settings::stored::Stored;
use model::directory::{DirectoryCommand, domain_of, view};
use model::{Read, ReadError};
use std::collections::BTreeSet;

pub const ROUTE: &str = "route";
const DEFAULT_DOMAIN: &str = "default-domain";
const MASTER_USER: &str = "master-user";
const MASKED_ADDRESSES: &str = "masked-addresses";
const ALERT_TO: &str = "alert-to";
/// These two stay: their addresses are published.
const PUBLISHED: [&str; 2] = ["report-address", "spam-trap"];

/// Whether a setting other than `route` names a domain, or one of its addresses.
pub fn names(setting: &str, items: &[String], domain: &str) -> bool {
    let named = |item: &String| match setting {
        DEFAULT_DOMAIN => normalise_domain(item).ok(),
        MASKED_ADDRESSES => item.split_once('=').and_then(|(name, _)| normalise_domain(name).ok()),
        _ if [MASTER_USER, ALERT_TO].contains(&setting) || PUBLISHED.contains(&setting) => {
            normalise_address(item).ok().map(|address| domain_of(&address).to_owned())
        }
        _ => None,
    };
    items.iter().any(|item| named(item).as_deref() == Some(domain))
}

/// The change that stores what `edit` makes of the values; none if they stay the same.
fn edited(rename: &Rename, rows: &dyn Read, edit: impl FnOnce(&mut SettingTexts) -> Result<(), ReadError>) -> Changes {
    let stored = Stored::read_all(rows)?;
    let mut values = stored.values.clone();
    edit(&mut values)?;
    if values == stored.values {
        return Ok(Vec::new());
    }

    for items in values.values_mut() {
        let mut seen = BTreeSet::new();
        items.retain(|item| seen.insert(item.clone()));
    }
    let (revision, changes) = (stored.revision + 1, plan::changes(&stored.values, &values));
    let swaps = stored.swaps(rows, values, SettingsRevision { revision, changes, ..rename.author.clone() })?;
    Ok(vec![Change::new("the settings", DirectoryCommand::SwapSettings { swaps })])
}

fn rules(values: &SettingTexts) -> Vec<Rule> {
    values.get(ROUTE).into_iter().flatten().filter_map(|item| item.parse().ok()).collect()
}

/// Whether a rule for a domain also holds for the domain's aliases.
fn covers_mirrors(rule: &Rule) -> bool {
    matches!(rule.action, Action::From(_) | Action::HideClient | Action::Archive(..))
}

/// The same rule for the new name.
pub fn counterpart(rename: &Rename, rule: &Rule) -> Option<Rule> {
    let pattern = match (&rule.pattern, &rule.action) {
        // Its pattern names hosts.
        (_, Action::ByExchange(_)) | (Pattern::Subdomains(_) | Pattern::Any, _) => return None,
        (Pattern::Address(address), _) => Pattern::Address(rename.counterpart(address)?),
        (Pattern::Domain(domain), _) => Pattern::Domain(rename.counterpart(domain)?),
    };
    Some(Rule { pattern, action: rule.action.clone() })
}

/// The rules with which the new name is archived as the old one is by a rule for `*.PARENT`.
pub fn lost_archives(rename: &Rename, rules: &[Rule]) -> Vec<Rule> {
    let matching = |domain: &str| {
        let patterns = Pattern::matching_hosts(&[domain.to_owned()]);
        let is_archive = |rule: &&Rule| matches!(rule.action, Action::Archive(..));
        Vec::from_iter(rules.iter().filter(is_archive).filter(|rule| patterns.contains(&rule.pattern)).cloned())
    };
    let (before, after) = (matching(&rename.old), matching(&rename.new));

    let lost = before.into_iter().filter(|it| matches!(it.pattern, Pattern::Subdomains(_)) && !is_covered(it, &after));
    lost.map(|Rule { action, .. }| Rule { pattern: Pattern::Domain(rename.new.clone()), action }).collect()
}

/// The archive rules that a node's own `route` lacks for the new name. A rename cannot change that setting.
pub fn missing_archives(rename: &Rename, own: &[String]) -> Vec<String> {
    let rules = Vec::from_iter(own.iter().filter_map(|item| item.parse::<Rule>().ok()));
    let archives = rules.iter().filter(|rule| matches!(rule.action, Action::Archive(..)));
    let needed = archives.filter_map(|rule| counterpart(rename, rule)).chain(lost_archives(rename, &rules));
    let missing = needed.filter(|rule| !rules.contains(rule));
    missing.map(|rule| format!("archiving would end: this node's own route lacks {rule}")).collect()
}

pub fn obstacles(rename: &Rename, rows: &dyn Read) -> Obstacles {
    let (rules, mut found) = (rules(&Stored::read(rows)?.values), Vec::new());
    for rule in &rules {
        let Some(new) = counterpart(rename, rule) else { continue };
        let rivals = rules.iter().filter(|other| **other != new && other.conflicts_with(&new));
        found.extend(rivals.map(|other| format!("the routes {rule} and {other} conflict")));
    }
    Ok(found)
}

pub fn copy_routes(rename: &Rename, rows: &dyn Read) -> Changes {
    edited(rename, rows, |values| {
        let present = rules(values);
        for rule in present.iter().filter_map(|rule| counterpart(rename, rule)).chain(lost_archives(rename, &present)) {
            if !present.contains(&rule) {
                values.entry(ROUTE.to_owned()).or_default().push(rule.to_string());
            }
        }
        Ok(())
    })
}

/// Rules on recipients stay for the old name, since the next server may know no other.
pub fn clear_routes(rename: &Rename, rows: &dyn Read) -> Changes {
    edited(rename, rows, |values| {
        let present = rules(values);
        let Some(items) = values.get_mut(ROUTE) else { return Ok(()) };
        for item in std::mem::take(items) {
            match item.parse::<Rule>() {
                Ok(rule)
                    if covers_mirrors(&rule)
                        && counterpart(rename, &rule).is_some_and(|new| present.contains(&new)) => {}
                Ok(Rule { pattern, action: Action::Archive(direction, archive) })
                    if domain_of(&archive) == rename.old =>
                {
                    let action = Action::Archive(direction, rename.followed(rows, &archive)?);
                    items.push(Rule { pattern, action }.to_string());
                }
                _ => items.push(item),
            }
        }
        Ok(())
    })
}

pub fn copy(rename: &Rename, rows: &dyn Read) -> Changes {
    edited(rename, rows, |values| {
        if let Some(items) = values.get_mut(MASTER_USER) {
            for master in Vec::from_iter(items.iter().filter_map(|item| normalise_address(item).ok())) {
                // Without an account here, the right would go to another person at the new domain.
                if view::account_id(rows, &master)?.is_some() {
                    items.extend(rename.counterpart(&master).filter(|new| !items.contains(new)));
                }
            }
        }

        if let Some(items) = values.get_mut(MASKED_ADDRESSES)
            && !names(MASKED_ADDRESSES, items, &rename.new)
        {
            for item in items.clone() {
                if let Some((_, count)) = item.split_once('=')
                    && names(MASKED_ADDRESSES, std::slice::from_ref(&item), &rename.old)
                {
                    items.push(format!("{}={count}", rename.new));
                }
            }
        }
        Ok(())
    })
}

/// Also where the old domain is the default only as the oldest: the login `ann` would find no account.
pub fn move_default(rename: &Rename, rows: &dyn Read) -> Changes {
    edited(rename, rows, |values| {
        if rename.is_default {
            values.insert(DEFAULT_DOMAIN.to_owned(), vec![rename.new.clone()]);
        }
        Ok(())
    })
}

pub fn clear(rename: &Rename, rows: &dyn Read) -> Changes {
    edited(rename, rows, |values| {
        if let Some(items) = values.get_mut(MASTER_USER) {
            let all = items.clone();
            let new_form = |item: &str| normalise_address(item).ok().and_then(|master| rename.counterpart(&master));
            items.retain(|item| new_form(item).is_none_or(|new| !all.contains(&new)));
        }

        if let Some(items) = values.get_mut(MASKED_ADDRESSES)
            && names(MASKED_ADDRESSES, items, &rename.new)
        {
            items.retain(|item| !names(MASKED_ADDRESSES, std::slice::from_ref(item), &rename.old));
        }

        for item in values.get_mut(ALERT_TO).into_iter().flatten() {
            if let Some(address) = normalise_address(item).ok().filter(|address| domain_of(address) == rename.old) {
                *item = rename.followed(rows, &address)?;
            }
        }
        Ok(())
    })
}
