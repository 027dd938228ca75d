//! From the stored settings and typed rules to an edit of the settings. Pure.

use mail_api::admin::{AdminError, SettingTexts, SettingsEdit, masked_rule};
use mail_core::directory::routing::{Action, Endpoint, Hop, Relay, Rule, relay_name};

/// A stored item, and its rule unless only a later release understands it.
type Item = (String, Option<Rule>);

pub(super) fn add(old: &SettingTexts, typed: &[String], replace: bool) -> Result<SettingsEdit, AdminError> {
    let (mut items, mut added) = (stored(old), Vec::<Rule>::new());
    for text in typed {
        let rule: Rule = text.trim().parse().map_err(|reason| wrong(text, reason))?;
        let conflicts = |other: &Rule| *other != rule && other.conflicts_with(&rule);
        if let Some(other) = added.iter().find(|other| conflicts(other)) {
            return Err(AdminError::refused(format!("{rule} and {other} conflict; give only one of them")));
        }
        if !replace && let Some(other) = rules(&items).find(|other| conflicts(other)) {
            let error = AdminError::exists(format!("{rule} conflicts with the rule {other}"));
            return Err(error.remedy("to replace that, add --replace"));
        }
        items.retain(|(_, other)| !other.as_ref().is_some_and(conflicts));
        if !rules(&items).any(|other| *other == rule) {
            items.push((rule.to_string(), Some(rule.clone())));
        }
        added.push(rule);
    }
    Ok(edit(old, items))
}

pub(super) fn remove(old: &SettingTexts, typed: &[String]) -> Result<SettingsEdit, AdminError> {
    let (present, mut items) = (stored(old), stored(old));
    for text in typed.iter().map(|text| text.trim()) {
        let whole = text.parse::<Rule>().ok();
        // Any action that is valid for the match will do.
        let matched: Option<Rule> =
            ["mx", "optional", "archive@example.org"].iter().find_map(|action| format!("{text}={action}").parse().ok());
        let is_meant = |(item, rule): &Item| match (rule, &whole, &matched) {
            (Some(rule), Some(whole), _) => rule == whole,
            (Some(rule), None, Some(matched)) => has_same_match(rule, matched),
            _ => item == text,
        };
        if !present.iter().any(is_meant) {
            let error = AdminError::not_found("no such rule, nothing removed").about(masked_rule(text));
            return Err(error.see("mailnode route list"));
        }
        items.retain(|item| !is_meant(item));
    }
    Ok(edit(old, items))
}

fn wrong(text: &str, reason: String) -> AdminError {
    AdminError::refused(format!("{:?}: {reason}", masked_rule(text))).remedy("see: mailnode route add --help")
}

fn stored(texts: &SettingTexts) -> Vec<Item> {
    texts.get("route").into_iter().flatten().map(|item| (item.clone(), item.parse().ok())).collect()
}

fn rules(items: &[Item]) -> impl Iterator<Item = &Rule> {
    items.iter().filter_map(|(_, rule)| rule.as_ref())
}

/// Whether two rules are written alike before their `=`.
fn has_same_match(one: &Rule, other: &Rule) -> bool {
    let prefix = |rule: &Rule| match rule.action {
        Action::To(_) => "",
        Action::Relay(_) => "relay",
        Action::ByExchange(_) => "mx",
        Action::Tls(_) => "tls",
        Action::From(_) | Action::Reject | Action::Accept | Action::HideClient => "from",
        Action::Archive(direction, _) => direction.prefix(),
    };
    one.pattern == other.pattern && prefix(one) == prefix(other)
}

/// Also drops the logins of hosts that no rule names any more, because the settings allow no unused login.
fn edit(old: &SettingTexts, items: Vec<Item>) -> SettingsEdit {
    let is_named = |host: String| {
        rules(&items).any(|rule| match rule.hop() {
            Some(Hop::Host(Relay { address: Endpoint::Tcp(address), .. })) => address.to_string() == host,
            _ => false,
        })
    };
    let is_used =
        |login: &&String| login.split_once('=').and_then(|(host, _)| relay_name(host).ok()).is_none_or(is_named);
    let logins = old.get("route-login").map_or(&[][..], Vec::as_slice);
    let used: Vec<String> = logins.iter().filter(is_used).cloned().collect();
    let mut values = SettingTexts::new();
    if used.len() < logins.len() {
        values.insert("route-login".to_owned(), used);
    }
    values.insert("route".to_owned(), items.into_iter().map(|(item, _)| item).collect());
    // The command has named each rule that goes.
    SettingsEdit { values, confirmed: true, ..SettingsEdit::default() }
}

#[cfg(test)]
mod tests {
    use super::*;
    use mail_api::admin::ErrorKind;

    fn words(text: &str) -> Vec<String> {
        text.split_whitespace().map(str::to_owned).collect()
    }

    fn table(rules: &str) -> SettingTexts {
        [("route".to_owned(), words(rules))].into()
    }

    #[test]
    fn adding_is_idempotent_and_replaces_only_on_request() {
        let old = table("A.test=[x.test]:25");
        assert_eq!(add(&old, &words("a.test=x.test:25"), false).unwrap().values, old);
        let other = words("a.test=y.test:25");
        assert_eq!(add(&old, &other, false).err().unwrap().kind, ErrorKind::Exists);
        assert_eq!(add(&old, &other, true).unwrap().values, table("a.test=y.test:25"));
        assert!(add(&old, &words("b.test=x.test:25 b.test=mx"), true).is_err());
    }

    #[test]
    fn a_match_removes_all_its_rules_and_no_others() {
        let old = table("a.test=mx from:a.test=mx from:a.test=hide-client archive:a.test=all@b.test");
        let left = |typed| remove(&old, &words(typed)).map(|edit| edit.values);
        assert_eq!(left("from:A.test archive:a.test"), Ok(table("a.test=mx")));
        assert_eq!(left("a.test from:a.test=mx archive:a.test"), Ok(table("from:a.test=hide-client")));
        for missing in ["relay:a.test", "a.test=x.test:25", "a.test b.test", "="] {
            assert_eq!(left(missing).unwrap_err().kind, ErrorKind::NotFound, "{missing}");
        }
    }

    #[test]
    fn a_match_removes_the_archive_rules_of_its_own_direction() {
        let old = table("archive:*=a@b.test archive-from:*=a@b.test archive-to:*=a@b.test");
        let left = |typed| remove(&old, &words(typed)).unwrap().values;
        assert_eq!(left("archive:* archive-to:*"), table("archive-from:*=a@b.test"));
        assert_eq!(left("archive-from:*"), table("archive:*=a@b.test archive-to:*=a@b.test"));
    }

    #[test]
    fn a_login_goes_with_the_last_rule_of_its_host() {
        let mut old = table("a.test=x.test:25 from:b.test=x.test:25");
        old.insert("route-login".to_owned(), vec!["x.test:25=ann\nsecret".to_owned()]);
        let logins = |typed| remove(&old, &words(typed)).unwrap().values.remove("route-login");
        assert_eq!((logins("a.test"), logins("a.test from:b.test")), (None, Some(Vec::new())));
    }
}
