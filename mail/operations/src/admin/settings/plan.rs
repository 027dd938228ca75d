//! From the stored values and an edit to checked new values, and the difference between the two. Pure.

use mail_api::admin::{AdminError, ErrorCode, SECRET_MASK, SettingChange, SettingTexts, SettingsEdit};
use mail_core::directory::routing::{Action, Rule};
use mail_core::settings::stored::{Stored, normalised};
use mail_core::settings::{Definition, TABLE, Values, find, parse, relay_in};
use model::UnixMillis;
use model::directory::registry::{JUNK_SINCE, UNDELETE_RETENTION};
use model::directory::settings::Swap;
use std::collections::BTreeSet;

/// The new values, or why the edit is refused.
pub(super) fn edited(stored: &Stored, edit: &SettingsEdit) -> Result<SettingTexts, AdminError> {
    let old = &stored.values;
    let mut new = old.clone();
    // An export by this release lacks the settings of a later one.
    new.retain(|name, _| !edit.replace || find(name).is_none());
    for (name, given) in &edit.values {
        let unknown = || AdminError::refused(format!("unknown setting {name:?}")).remedy("see: mailnode settings list");
        let setting = find(name).ok_or_else(unknown)?;
        let mut given = unmasked(setting, given, items(old, name)).map_err(AdminError::refused)?;
        setting.check(&given).map_err(|reason| match given.concat().as_str() {
            "" | "never" | "none" => {
                AdminError::refused(reason).remedy(format!("for the default, run: mailnode settings unset {name}"))
            }
            _ => AdminError::refused(reason),
        })?;
        // A DNS list that is named twice would count twice.
        let mut seen = BTreeSet::new();
        given.retain(|item| seen.insert(item.clone()));
        new.insert(name.clone(), given.into_iter().map(|item| normalised(setting, item)).collect());
    }
    new.retain(|_, items| !items.is_empty());
    Values::checked(&stored.with_defaults(&new)).map_err(AdminError::refused)?;
    if !edit.confirmed && !edit.dry_run {
        let unconfirmed = |code, cause: &str| Err(AdminError::refused(cause).code(code).remedy("confirm with --yes"));
        if edit.values.is_empty() && new != *old {
            return unconfirmed(ErrorCode::UnsetsAllSettings, "no settings are given, so all would be unset");
        }
        if is_shortened(UNDELETE_RETENTION.as_str(), old, &new) {
            return unconfirmed(ErrorCode::ShortensRetention, "a shorter undelete-retention erases older deleted mail");
        }
        if let Some(rule) = archive_rules(old).find(|rule| !archive_rules(&new).any(|kept| kept == *rule)) {
            return unconfirmed(ErrorCode::EndsArchive, &format!("this would end the archive rule {rule}"));
        }
        if let Some(host) = heir_of_login(old, &new, edit) {
            let error = AdminError::refused(format!("the stored relay-login would be sent to {host}"));
            let remedy = "unset it first, change both with `settings apply`, or confirm with --yes";
            return Err(error.code(ErrorCode::MovesRelayLogin).remedy(remedy));
        }
        if let Some(login) = displaced_login(old, &new).filter(|_| !edit.replace) {
            let error = AdminError::refused("route-login is one list, and a relay in use would lose its login");
            let remedy = format!("keep it by also naming '{login}', or confirm with --yes");
            return Err(error.code(ErrorCode::MovesRelayLogin).remedy(remedy));
        }
    }
    Ok(new)
}

/// Mail that passes while such a rule is missing never reaches the archive.
fn archive_rules(texts: &SettingTexts) -> impl Iterator<Item = Rule> {
    let rules = items(texts, "route").iter().filter_map(|item| item.parse::<Rule>().ok());
    rules.filter(|rule| matches!(rule.action, Action::Archive(..)))
}

/// The new relay, if it would get the password that was given for another host.
fn heir_of_login(old: &SettingTexts, new: &SettingTexts, edit: &SettingsEdit) -> Option<String> {
    let is_kept = new.get("relay-login")? != items(&edit.values, "relay-login");
    let host = relay_in(new)?.host;
    (is_kept && host != relay_in(old)?.host).then_some(host)
}

/// A route's login, masked, that is dropped while another is given. Nobody can read a password back.
fn displaced_login(old: &SettingTexts, new: &SettingTexts) -> Option<String> {
    let (before, after) = (items(old, "route-login"), items(new, "route-login"));
    if without(after, before).is_empty() {
        return None;
    }

    let host_of = |login: &str| parse::host_port(login.split_once('=')?.0).ok();
    let rules = Vec::from_iter(items(new, "route").iter().filter_map(|item| item.parse::<Rule>().ok()));
    let is_lost = |host: parse::HostPort| {
        rules.iter().filter_map(Rule::relay).any(|relay| relay.is_at(&host))
            && after.iter().all(|login| host_of(login).as_ref() != Some(&host))
    };
    let lost = before.iter().find(|login| host_of(login).is_some_and(is_lost))?;
    Some(find("route-login")?.masked(lost))
}

/// In the order of the table, without secrets.
pub(in crate::admin) fn changes(old: &SettingTexts, new: &SettingTexts) -> Vec<SettingChange> {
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

/// A shorter `junk-retention` counts from the change, as a folder's does, so that it removes nothing at once. `since` is
/// the row [`JUNK_SINCE`], which is missing while Junk does not expire.
pub(super) fn junk_restart(
    old: &SettingTexts,
    new: &SettingTexts,
    since: Option<String>,
    now: UnixMillis,
) -> Option<Swap> {
    (since.is_some() && is_shortened("junk-retention", old, new))
        .then(|| Swap::new(JUNK_SINCE, since, Some(now.to_string())))
}

fn is_shortened(name: &str, old: &SettingTexts, new: &SettingTexts) -> bool {
    let seconds = |texts: &SettingTexts| {
        let given = items(texts, name).first().map(String::as_str);
        parse::retention(given.or(find(name)?.default)?).ok()
    };
    seconds(new) < seconds(old)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_new_login_displaces_none_that_a_route_uses() {
        let texts = |hosts: &[&str], logins: &[&str]| {
            let routes = hosts.iter().map(|host| format!("{host}={host}:25")).collect();
            let logins = logins.iter().map(|login| (*login).to_owned()).collect();
            SettingTexts::from([("route".to_owned(), routes), ("route-login".to_owned(), logins)])
        };
        let (both, a, b) = (["a.test", "b.test"], "a.test:25=ann\npw", "b.test:25=bob\npw");
        let displaced = |hosts: &[&str], logins: &[&str]| displaced_login(&texts(&both, &[a]), &texts(hosts, logins));

        assert_eq!(displaced(&both, &[b]).as_deref(), Some("a.test:25=(secret)"));
        for logins in [&[a, b][..], &["a.test:25=ann\nnew"], &[]] {
            assert_eq!(displaced(&both, logins), None, "{logins:?}");
        }
        assert_eq!(displaced(&["b.test"], &[b]), None);
    }

    #[test]
    fn only_a_shorter_junk_retention_starts_its_time_again() {
        let texts = |time: Option<&str>| {
            SettingTexts::from_iter(time.map(|time| ("junk-retention".to_owned(), vec![time.to_owned()])))
        };
        let restart = |old, new| junk_restart(&texts(old), &texts(new), Some("1".to_owned()), 9);
        let expected = Some(Swap::new(JUNK_SINCE, Some("1".to_owned()), Some("9".to_owned())));
        assert!(restart(None, Some("7d")) == expected && restart(Some("90d"), None) == expected);
        assert!(restart(None, Some("90d")).is_none() && restart(Some("7d"), Some("1w")).is_none());
        assert!(junk_restart(&texts(None), &texts(Some("7d")), None, 9).is_none());
    }
}
