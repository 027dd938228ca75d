//! `smtp_tls_policy_maps` and `smtp_tls_security_level` as `tls:` routes.
//!
//! Postfix's keys are next hops, but a route names recipients. `[relay.example]:587 secure` therefore becomes a route
//! for each pattern that leads to this host, and `bank.example secure` only if that domain's mail goes by MX.

use super::super::change::Change;
use super::super::parse::hop;
use super::super::parse::table::{Entry, words};
use super::Planner;
use std::collections::BTreeMap;

const LEVEL: &str = "smtp_tls_security_level";

pub(super) fn plan(planner: &mut Planner<'_>) {
    let (hops, usual) = (next_hops(planner), planner.host.postconf.get(LEVEL));
    let mut policies = BTreeMap::new();
    for Entry { place, key, value } in planner.table("smtp_tls_policy_maps") {
        let host = hop::smtp(&key).map(|(host, _)| host).ok();
        let domain = if key.starts_with('.') { format!("*{key}") } else { key.clone() };
        let mut patterns = Vec::from_iter(hops.iter().filter(|(_, to)| Some(*to) == host.as_ref()).map(|it| it.0));
        let way = hops.get(&domain).or(hops.get("*"));
        if key == "*" || !key.contains(['[', ':']) && way.is_none_or(|way| way == "mx") {
            patterns.push(&domain);
        }

        if patterns.is_empty() {
            let how = "if mail that goes there must have TLS, use `mailnode route add tls:PATTERN=verified`";
            let text = format!("{key} is the next hop of no recipient here, so it has no rule; {how}");
            planner.lost(level(&value) != "optional" || is_dane(&value), &place, text);
        }
        policies.extend(patterns.into_iter().map(|pattern| (pattern.clone(), (place.clone(), value.clone()))));
    }

    // The relay's policy did not cover mail with a next hop of its own.
    if hops.contains_key("*") && policies.contains_key("*") {
        for pattern in hops.keys() {
            policies.entry(pattern.clone()).or_insert_with(|| (LEVEL.to_owned(), usual.clone()));
        }
    } else if level(&usual) != "optional" || is_dane(&usual) {
        policies.entry("*".to_owned()).or_insert_with(|| (LEVEL.to_owned(), usual.clone()));
    }

    let has_wide_demand = policies.iter().any(|(pattern, (_, it))| pattern.starts_with('*') && level(it) != "optional");
    for (pattern, (place, policy)) in &policies {
        if level(policy) != "optional" || has_wide_demand && pattern != "*" {
            planner.set(place, "route", format!("tls:{pattern}={}", level(policy)), "");
        } else if !is_dane(policy) {
            planner.not_needed(place, format!("{pattern}: TLS is used where it is offered"));
        }
        if let Some(text) = weakness(policy, hops.get(pattern).is_some_and(|way| way != "mx")) {
            planner.widens(place, format!("{pattern}: {text}"));
        }
    }
}

/// `HOST:PORT` or `mx` for each pattern of recipients that has a route. The relay has the pattern `*`.
fn next_hops(planner: &Planner<'_>) -> BTreeMap<String, String> {
    let hops = planner.plan.steps.iter().filter_map(|step| match &step.change {
        Change::Setting { name: "relay", item } => Some(("*", item.as_str())),
        Change::Setting { name: "route", item } => item.trim_start_matches("relay:").split_once('='),
        _ => None,
    });
    let is_smtp = |way: &str| way == "mx" || way.contains(':') && !way.starts_with("lmtp:");
    let hops = hops.filter(|(pattern, way)| !pattern.contains(':') && is_smtp(way));
    hops.map(|(pattern, way)| (pattern.to_owned(), way.to_owned())).collect()
}

fn level(policy: &str) -> &'static str {
    match words(&policy.to_lowercase()).first().copied() {
        None | Some("none" | "may" | "dane") => "optional",
        Some("verify" | "secure") => "verified",
        Some(_) => "encrypted",
    }
}

fn is_dane(policy: &str) -> bool {
    policy.to_lowercase().starts_with("dane")
}

/// What Postfix checked and the route does not.
fn weakness(policy: &str, has_fixed_host: bool) -> Option<&'static str> {
    match words(&policy.to_lowercase()).as_slice() {
        ["dane", ..] => Some("TLSA records are not checked until you run: mailnode settings set dane true"),
        ["dane-only", ..] => Some("any certificate passes; the setting `dane` checks TLSA records, if there are any"),
        ["fingerprint", ..] => Some("any certificate passes; if the host has a public one, make the route `verified`"),
        ["secure"] if !has_fixed_host => Some(
            "the certificate must name the MX host, not the domain, so a forged MX record passes; \
             to prevent that, name the host with `mailnode route add DOMAIN=HOST:25`",
        ),
        ["verify" | "secure" | "encrypt", _, ..] => Some(
            "attributes such as match= and protocols= are dropped, and a verified certificate must name the host \
             itself; if mail waits, `mailnode queue show` names the cause",
        ),
        _ => None,
    }
}
