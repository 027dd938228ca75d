//! Finds the changes of settings that nodes before format 19 would ignore, and so bounce or misroute mail. Pure.

use mail::directory::routing::Rule;
use mail_api::admin::SettingChange;

const SINCE_FORMAT_19: [&str; 10] = [
    "gateway-network",
    "junk-digest",
    "folder-retention",
    "trusted-network",
    "smtp-auth",
    "sendmail-user",
    "default-domain",
    "master-user",
    "daily-summary",
    "leader-zone",
];

/// The first such change, in words. Removing is always possible.
pub(super) fn needing_format_19(changes: &[SettingChange]) -> Option<String> {
    changes.iter().find_map(|SettingChange { name, added, .. }| {
        if name == "route" {
            let is_new = |item: &&String| item.parse::<Rule>().is_ok_and(|rule| !rule.is_released_form());
            return added.iter().find(is_new).map(|item| format!("adding the route {item}"));
        }
        if name == "uribl" && added.iter().any(|item| item.contains(':')) {
            return Some("choosing codes in uribl".to_owned());
        }
        (SINCE_FORMAT_19.contains(&name.as_str()) && !added.is_empty()).then(|| format!("setting {name}"))
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    fn needs(name: &str, added: &str) -> bool {
        let added = added.split_whitespace().map(str::to_owned).collect();
        needing_format_19(&[SettingChange { name: name.to_owned(), removed: Vec::new(), added }]).is_some()
    }

    #[test]
    fn only_what_earlier_releases_lack_needs_the_format() {
        assert!(!needs("route", "a.test=x.test:25 *.b.test=lmtp:x.test:24") && !needs("greylist", "true"));
        for rule in ["relay:a.test=x.test:25", "ann@a.test=x.test:25", "a.test=mx", "from:a.test=reject"] {
            assert!(needs("route", &format!("b.test=x.test:25 {rule}")), "{rule}");
        }
        assert!(needs("uribl", "a.test:bit2") && !needs("uribl", "a.test=2"));
        for name in SINCE_FORMAT_19 {
            assert!(mail::settings::find(name).is_some() && needs(name, "x") && !needs(name, ""), "{name}");
        }
    }
}
