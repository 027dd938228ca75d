//! From the stored values and an edit to checked new values, and the difference between the two. Pure.

use mail::settings::stored::{Stored, normalised};
use mail::settings::{Definition, TABLE, Values, find, parse, relay};
use mail_api::admin::{SECRET_MASK, SettingChange, SettingTexts, SettingsEdit};
use model::directory::registry::UNDELETE_RETENTION;
use std::collections::BTreeSet;

/// The new values, or why the edit is refused.
pub(super) fn edited(stored: &Stored, edit: &SettingsEdit) -> Result<SettingTexts, String> {
    let old = &stored.values;
    let mut new = old.clone();
    // An export by this release lacks the settings of a later one.
    new.retain(|name, _| !edit.replace || find(name).is_none());
    for (name, given) in &edit.values {
        let setting = find(name).ok_or_else(|| format!("unknown setting {name:?}; see: mailnode settings list"))?;
        let mut given = unmasked(setting, given, items(old, name))?;
        setting.check(&given).map_err(|reason| match given.concat().as_str() {
            "" | "never" | "none" => format!("{reason}; for the default, run: mailnode settings unset {name}"),
            _ => reason,
        })?;
        // A DNS list that is named twice would count twice.
        let mut seen = BTreeSet::new();
        given.retain(|item| seen.insert(item.clone()));
        new.insert(name.clone(), given.into_iter().map(|item| normalised(setting, item)).collect());
    }
    new.retain(|_, items| !items.is_empty());
    Values::checked(&stored.with_defaults(&new))?;
    if !edit.confirmed && !edit.dry_run {
        if edit.values.is_empty() && new != *old {
            return Err("no settings are given, so all would be unset; confirm with --yes".to_owned());
        }
        if retention_seconds(&new) < retention_seconds(old) {
            return Err("a shorter undelete-retention erases older deleted mail; confirm with --yes".to_owned());
        }
        if let Some(host) = heir_of_login(old, &new, edit) {
            return Err(format!(
                "the stored relay-login would be sent to {host}; unset it first, change both with `settings apply`, \
                 or confirm with --yes"
            ));
        }
    }
    Ok(new)
}

/// The new relay, if it would get the password that was given for another host.
fn heir_of_login(old: &SettingTexts, new: &SettingTexts, edit: &SettingsEdit) -> Option<String> {
    let is_kept = new.get("relay-login")? != items(&edit.values, "relay-login");
    let host = relay::named_in(new)?.host;
    (is_kept && host != relay::named_in(old)?.host).then_some(host)
}

/// In the order of the table, without secrets.
pub(super) fn changes(old: &SettingTexts, new: &SettingTexts) -> Vec<SettingChange> {
    let change = |setting: &Definition| {
        let (old, new) = (items(old, setting.name), items(new, setting.name));
        let (removed, added) = (without(old, new), without(new, old));
        let is_reordered = removed.is_empty() && added.is_empty();
        let (removed, added) = if is_reordered { (old, new) } else { (&removed[..], &added[..]) };
        let name = setting.name.to_owned();
        (old != new).then(|| SettingChange { name, removed: setting.shown(removed), added: setting.shown(added) })
    };
    TABLE.iter().filter_map(change).collect()
}

/// Empty when the setting is unset.
pub(super) fn items<'a>(texts: &'a SettingTexts, name: &str) -> &'a [String] {
    texts.get(name).map_or(&[], Vec::as_slice)
}

fn without(items: &[String], others: &[String]) -> Vec<String> {
    let others = BTreeSet::from_iter(others);
    items.iter().filter(|item| !others.contains(item)).cloned().collect()
}

/// Replaces each masked item by the stored one that it stands for.
fn unmasked(setting: &Definition, given: &[String], stored: &[String]) -> Result<Vec<String>, String> {
    let mut stored = stored.to_vec();
    let unmask = |item: &String| {
        // A login may contain any text.
        if !item.contains(SECRET_MASK) || item.contains('\n') {
            return Ok(item.clone());
        }
        let place = stored.iter().position(|stored| setting.masked(stored) == *item);
        let (name, shown) = (setting.name, setting.masked(item));
        let missing = || format!("{name} = {shown:?}: this cluster has no such secret; give the real value");
        place.map(|place| stored.remove(place)).ok_or_else(missing)
    };
    given.iter().map(unmask).collect()
}

fn retention_seconds(texts: &SettingTexts) -> Option<u64> {
    let given = items(texts, UNDELETE_RETENTION.as_str()).first().map(String::as_str);
    parse::retention(given.or(find(UNDELETE_RETENTION.as_str())?.default)?).ok()
}
