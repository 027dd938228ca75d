//! The `smtpd_*_restrictions`: rejected senders, DNS lists, and what is built in.

use super::super::parse::table::{Entry, words};
use super::Planner;

const STAGES: [&str; 7] = ["client", "helo", "sender", "relay", "recipient", "data", "end_of_data"];

const BUILT_IN: [&str; 13] = [
    "defer_unauth_destination",
    "permit",
    "permit_auth_destination",
    "permit_mynetworks",
    "permit_sasl_authenticated",
    "reject_authenticated_sender_login_mismatch",
    "reject_non_fqdn_recipient",
    "reject_non_fqdn_sender",
    "reject_sender_login_mismatch",
    "reject_unauth_destination",
    "reject_unauth_pipelining",
    "reject_unlisted_recipient",
    "reject_unverified_recipient",
];

pub(super) fn plan(planner: &mut Planner<'_>) {
    let postconf = &planner.host.postconf;
    for place in STAGES.map(|stage| format!("smtpd_{stage}_restrictions")).iter().filter(|name| postconf.is_set(name)) {
        let list = postconf.get(place);
        let (mut rest, mut built_in, mut only_warns) = (words(&list).into_iter(), Vec::new(), false);
        while let Some(name) = rest.next() {
            let has_argument = name.starts_with("check_")
                || ["_rbl", "_rhsbl", "_dnswl", "_rhswl", "sleep"].iter().any(|part| name.contains(part));
            let argument = if has_argument { rest.next().unwrap_or_default() } else { "" };
            if std::mem::replace(&mut only_warns, name == "warn_if_reject") {
                planner.not_needed(place, format!("{name} only logged a warning"));
            } else if BUILT_IN.contains(&name) {
                built_in.push(name);
            } else if !only_warns {
                restriction(planner, place, name, argument);
            }
        }
        if !built_in.is_empty() {
            planner.not_needed(place, format!("built in: {}", built_in.join(", ")));
        }
    }
}

fn restriction(planner: &mut Planner<'_>, place: &str, name: &str, argument: &str) {
    let (zone, filter) = argument.split_once('=').unwrap_or((argument, ""));
    // Other lists also answer for hosts that they vouch for.
    let is_whole_list = filter.is_empty() || zone.contains("spamhaus");
    match name {
        "check_sender_access" => {
            for entry in planner.entries(place, argument) {
                sender_access(planner, &entry);
            }
        }
        "check_recipient_access" => {
            planner.not_carried(place, format!("{name} {argument}: only unknown recipients are refused"));
            for entry in planner.entries(place, argument) {
                recipient_access(planner, &entry);
            }
        }
        "reject_rbl_client" if is_whole_list => planner.set(place, "dnsbl", zone, ""),
        "reject_rbl_client" => planner.not_carried(place, format!("{name} with a filter: `dnsbl` takes a whole list")),
        "permit_dnswl_client" => planner.set(place, "dnswl", zone, ""),
        "reject_unknown_client_hostname" => planner.set(place, "require-reverse-dns", "true", ""),
        _ => {
            let instead = match name {
                "check_policy_service" => {
                    "SPF and quotas are built in; see the settings `greylist` and `recipients-per-hour`"
                }
                "reject_unknown_reverse_client_hostname" => "the setting `require-reverse-dns` is stricter",
                "check_client_access" => "use `trusted-network` to allow hosts, and a firewall to block them",
                "reject" | "defer" => "mailnode takes mail for its domains from every host",
                _ if name.contains("_rhsbl") => "the setting `uribl` scores the domains of links",
                _ => "no equivalent; the spam filter or a milter can judge such mail",
            };
            // Only a table's name: a zone may hold a subscriber's key.
            let named = if name.starts_with("check_") { format!("{name} {argument}") } else { name.to_owned() };
            planner.not_carried(place, format!("{named}: {instead}"));
        }
    }
}

fn recipient_access(planner: &mut Planner<'_>, entry: &Entry) {
    let Entry { place, key, value } = entry;
    let action = value.split_whitespace().next().unwrap_or_default();
    if ["ok", "permit", "dunno"].contains(&action.to_lowercase().as_str()) {
        return planner.not_carried(place, format!("{key} is now checked as every other recipient is"));
    }
    let how = "remove the account, alias or catch-all that takes it, or use `mailnode alias senders`";
    planner.not_carried(place, format!("{key} now accepts mail, without {action}; to refuse it, {how}"));
}

fn sender_access(planner: &mut Planner<'_>, entry: &Entry) {
    let Entry { place, key, value } = entry;
    let action = match value.split_whitespace().next().unwrap_or_default().to_lowercase().as_str() {
        "ok" | "permit" | "dunno" => "accept",
        "reject" => "reject",
        code if code.len() == 3 && code.starts_with('5') => "reject",
        other => return planner.not_carried(place, format!("{key}: a route can reject or accept, but not {other}")),
    };
    if key.ends_with('@') || key == "<>" {
        return planner.not_carried(place, format!("{key}: a route matches an address, a domain or *.DOMAIN"));
    }
    // access(5): this parameter decides whether `DOMAIN` or `.DOMAIN` matches subdomains.
    let has_subdomains = planner.host.postconf.get("parent_domain_matches_subdomains").contains("smtpd_access_maps");
    let patterns = match key.starts_with('.') {
        true if has_subdomains => return planner.not_needed(place, format!("{key} matched nothing in Postfix")),
        true => vec![format!("*{key}")],
        false if has_subdomains && !key.contains(['@', '*']) => vec![key.clone(), format!("*.{key}")],
        false => vec![key.clone()],
    };
    for pattern in patterns {
        planner.set(place, "route", format!("from:{pattern}={action}"), "");
    }
}
