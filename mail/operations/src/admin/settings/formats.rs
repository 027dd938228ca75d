//! Finds the changes of settings that nodes of earlier releases would ignore, and so bounce or misroute mail. Pure.

use mail_api::admin::SettingChange;
use mail_core::directory::routing::{OauthClient, Rule};
use model::Feature;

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

const SINCE_FORMAT_20: [&str; 3] = ["relay-spf", "relay-provider", "dkim-sign"];

/// The change that needs the latest format, with its feature and in words. Removing is always possible.
pub(super) fn latest_needed(changes: &[SettingChange]) -> Option<(Feature, String)> {
    let added = changes.iter().flat_map(|change| change.added.iter().map(|item| (change.name.as_str(), item)));
    added.filter_map(|(name, item)| needed(name, item)).min_by_key(|(feature, _)| std::cmp::Reverse(feature.since()))
}

fn needed(name: &str, item: &str) -> Option<(Feature, String)> {
    match name {
        "route" => Some((item.parse::<Rule>().ok()?.feature()?, format!("adding the route {item}"))),
        "uribl" if item.contains(':') => Some((Feature::SickNodes, "choosing codes in uribl".to_owned())),
        "dnsbl" if item.contains(':') || item.contains("=-") => {
            Some((Feature::RelayRules, "choosing codes or negative points in dnsbl".to_owned()))
        }
        // Earlier releases cannot read its third line.
        "relay-login" | "route-login" if item.ends_with(&OauthClient::masked_login()) => {
            Some((Feature::RelayOauth, format!("using OAuth in {name}")))
        }
        _ if SINCE_FORMAT_19.contains(&name) => Some((Feature::SickNodes, format!("setting {name}"))),
        _ if SINCE_FORMAT_20.contains(&name) => Some((Feature::RelayRules, format!("setting {name}"))),
        _ => None,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn needs(name: &str, added: &str) -> bool {
        format_of(name, added).is_some()
    }

    fn format_of(name: &str, added: &str) -> Option<u32> {
        let added = added.split_whitespace().map(str::to_owned).collect();
        let change = SettingChange { name: name.to_owned(), removed: Vec::new(), added };
        latest_needed(&[change]).map(|(feature, _)| feature.since())
    }

    #[test]
    fn only_a_login_with_oauth_needs_a_format() {
        for (name, login) in [("relay-login", "ann\npw"), ("route-login", "a.test:25=ann\npw")] {
            let needed = |item: &str| format_of(name, &mail_core::settings::find(name).unwrap().masked(item));
            assert_eq!([needed(login), needed(&format!("{login}\noauth a.test 1"))], [None, Some(21)]);
        }
    }

    #[test]
    fn only_what_earlier_releases_lack_needs_the_format() {
        assert!(!needs("route", "a.test=x.test:25 *.b.test=lmtp:x.test:24") && !needs("greylist", "true"));
        for rule in ["relay:a.test=x.test:25", "ann@a.test=x.test:25", "a.test=mx", "from:a.test=reject"] {
            assert!(needs("route", &format!("b.test=x.test:25 {rule}")), "{rule}");
        }
        assert!(needs("uribl", "a.test:bit2") && !needs("uribl", "a.test=2"));
        let of_hosts = ["a.test=2", "a.test:2-3", "a.test=-2"].map(|item| format_of("dnsbl", item));
        assert_eq!(of_hosts, [None, Some(20), Some(20)]);
        for rule in ["tls:a.test=verified", "mx:*.a.test=x.test:25", "ann@a.test=reject"] {
            assert_eq!(format_of("route", &format!("a.test=mx {rule}")), Some(20), "{rule}");
        }
        for name in SINCE_FORMAT_19.into_iter().chain(SINCE_FORMAT_20) {
            assert!(mail_core::settings::find(name).is_some() && needs(name, "x") && !needs(name, ""), "{name}");
        }
    }
}
