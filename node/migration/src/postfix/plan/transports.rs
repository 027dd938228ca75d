//! `transport_maps` and relay domains as routes.

use super::super::parse::hop;
use super::super::parse::table::Entry;
use super::Planner;
use super::relays::Logins;

/// What `TRANSPORT:NEXTHOP` does with mail.
#[derive(Clone, PartialEq)]
enum Way {
    /// What would happen without the entry.
    Usual,
    /// Delivery by Postfix or Dovecot.
    Mailbox,
    /// The next hop as it was typed.
    Smtp(String),
    Mx,
    /// A hop in the syntax of routes.
    Lmtp(String),
    Discard,
    Reject,
    Unsupported(String),
}

/// What a transport did with mail, for the comparison.
pub(super) enum Fate {
    /// The same as without it.
    Usual,
    /// Sent it to another server.
    Leaves,
    /// Gave it to a program.
    Program,
    /// Discarded or refused it.
    Nowhere,
}

pub(super) fn plan(planner: &mut Planner<'_>, logins: &mut Logins, relayhost: Option<&str>) {
    let postconf = &planner.host.postconf;
    for name in ["local_transport", "mailbox_transport", "virtual_transport"] {
        if postconf.is_set(name) && matches!(way(planner, &postconf.get(name)), Way::Mailbox | Way::Usual) {
            planner.not_needed(name, "mailnode delivers to its own mailboxes");
        }
    }
    let mut relayed = planner.items("relay_domains");
    relayed.retain(|(_, domain)| !planner.domains.is_local(domain));
    let mut entries = Vec::new();
    for entry in planner.table("transport_maps") {
        let way = way(planner, &entry.value);
        let fate = match way {
            Way::Usual | Way::Mailbox => Fate::Usual,
            Way::Smtp(_) | Way::Mx | Way::Lmtp(_) => Fate::Leaves,
            Way::Discard | Way::Reject => Fate::Nowhere,
            Way::Unsupported(_) => Fate::Program,
        };
        planner.old.transports.insert(entry.key.clone(), fate);
        entries.push((way, entry));
    }
    relay_domains(planner, logins, &relayed, &entries, relayhost);
    for (way, Entry { place, key, .. }) in &entries {
        let domain = key.rsplit('@').next().unwrap_or_default();
        let is_relayed = relayed.iter().any(|(_, known)| known == domain);
        if key == "*" {
            planner.not_carried(place, "for all mail, use: mailnode settings set relay HOST:PORT");
        } else if is_relayed && key.contains('@') {
            route(planner, logins, place, &format!("relay:{key}"), way);
        } else if *way == Way::Mx && planner.domains.is_local(key) {
            planner.not_carried(place, format!("{key} is local, so its route needs a host"));
        } else if *way == Way::Usual && entries.iter().any(|(way, wider)| leaves(way) && covers(&wider.key, key)) {
            planner.not_carried(place, format!("{key} follows a wider route; give it one with `mailnode route add`"));
        } else if !is_relayed || *way == Way::Usual {
            if leaves(way) && !key.contains('@') && planner.domains.is_local(key) {
                planner.not_carried(place, format!("the accounts and aliases of {key} come before its route"));
            }
            let matching = if key.contains('@') { planner.domains.address(key) } else { pattern(key) };
            route(planner, logins, place, &matching, way);
        }
    }
}

/// `relayed` has the place and name of each domain, and `entries` are those of `transport_maps`.
fn relay_domains(
    planner: &mut Planner<'_>,
    logins: &mut Logins,
    relayed: &[(String, String)],
    entries: &[(Way, Entry)],
    relayhost: Option<&str>,
) {
    let postconf = &planner.host.postconf;
    let is_listed = !postconf.get("relay_recipient_maps").is_empty();
    let recipients = planner.table("relay_recipient_maps");
    for entry in &recipients {
        if !relayed.iter().any(|(_, domain)| entry.key.ends_with(&format!("@{domain}"))) {
            planner.not_needed(&entry.place, format!("{} is in no relay domain", entry.key));
        }
    }
    let usual = match (way(planner, &postconf.get("relay_transport")), relayhost) {
        (Way::Mx, Some(next_hop)) => Way::Smtp(next_hop.to_owned()),
        (way, _) => way,
    };
    for (place, domain) in relayed {
        let is_in = |key: &str| key.rsplit_once('@').is_some_and(|(_, known)| known == domain);
        let own = entries.iter().find(|(way, entry)| entry.key == *domain && *way != Way::Usual);
        let (place, way) =
            own.map_or((place.clone(), &usual), |(way, entry)| (format!("{place}, {}", entry.place), way));
        let listed: Vec<&Entry> = recipients.iter().filter(|entry| is_in(&entry.key)).collect();
        let has_lists = entries.iter().any(|(way, entry)| matches!(way, Way::Lmtp(_)) && is_in(&entry.key));
        if own.is_none() && has_lists {
            // Mailman 3. The domain's MX is this host, so a route for all of it would loop.
            planner.not_needed(&place, format!("the addresses of {domain} have routes of their own"));
        } else if listed.is_empty() || listed.iter().any(|entry| entry.key.starts_with('@')) {
            if is_listed && listed.is_empty() {
                planner.not_needed(&place, format!("the recipients of {domain} are verified at its next hop"));
            }
            route(planner, logins, &place, &format!("relay:{}", pattern(domain)), way);
        } else {
            planner.not_needed(&place, format!("the recipients of {domain} are listed one by one"));
            for entry in listed.iter().filter(|entry| !entries.iter().any(|(_, known)| known.key == entry.key)) {
                route(planner, logins, &entry.place, &format!("relay:{}", entry.key), way);
            }
        }
    }
}

/// Whether it becomes a route.
fn leaves(way: &Way) -> bool {
    matches!(way, Way::Smtp(_) | Way::Mx | Way::Lmtp(_) | Way::Discard | Way::Reject)
}

/// Whether the key `wider` also matches what `key` does.
fn covers(wider: &str, key: &str) -> bool {
    key.strip_suffix(wider).is_some_and(|rest| rest.ends_with('@') || wider.starts_with('.'))
}

fn pattern(domain: &str) -> String {
    if domain.starts_with('.') { format!("*{domain}") } else { domain.to_owned() }
}

fn route(planner: &mut Planner<'_>, logins: &mut Logins, place: &str, matching: &str, way: &Way) {
    match way {
        Way::Usual => planner.not_needed(place, format!("{matching} takes the usual way")),
        Way::Mailbox if planner.domains.is_local(matching) => {
            planner.not_needed(place, format!("{matching}: mailnode delivers to its own mailboxes"));
        }
        Way::Mailbox => planner.not_carried(place, format!("{matching} has mailboxes; use `mailnode domain add`")),
        Way::Smtp(next_hop) => logins.route(planner, place, matching, next_hop, None),
        Way::Mx => planner.set(place, "route", format!("{matching}=mx"), ""),
        Way::Lmtp(hop) => planner.set(place, "route", format!("{matching}={hop}"), ""),
        Way::Discard => planner.set(place, "route", format!("{matching}=discard"), ""),
        Way::Reject => planner.set(place, "route", format!("{}=reject", matching.trim_start_matches("relay:")), ""),
        Way::Unsupported(reason) => planner.not_carried(place, format!("{matching}: {reason}")),
    }
}

fn way(planner: &Planner<'_>, value: &str) -> Way {
    let (name, next_hop) = value.split_once(':').unwrap_or((value, ""));
    let service = planner.services.iter().find(|service| service.name == name && !service.is_network);
    let runs_dovecot = service.is_some_and(|service| service.arguments.iter().any(|word| word.contains("dovecot")));
    match service.map_or(name, |service| service.program.as_str()) {
        "" if next_hop.is_empty() => Way::Usual,
        "smtp" | "relay" if next_hop.is_empty() => Way::Mx,
        "" | "smtp" | "relay" => Way::Smtp(next_hop.to_owned()),
        "local" | "virtual" => Way::Mailbox,
        "pipe" if runs_dovecot => Way::Mailbox,
        "lmtp" => match hop::lmtp(next_hop, &planner.host.postconf.get("queue_directory")) {
            Ok(hop) if is_dovecots(planner, &hop) => Way::Mailbox,
            Ok(hop) => Way::Lmtp(hop),
            Err(reason) => Way::Unsupported(reason),
        },
        "discard" => Way::Discard,
        "pipe" => Way::Unsupported("mailnode runs no commands; route to the program's LMTP or SMTP port".to_owned()),
        "error" => Way::Reject,
        _ => Way::Unsupported(format!("the transport {name} has no equivalent")),
    }
}

/// Whether an LMTP hop is this host's Dovecot, whose mailboxes move here.
fn is_dovecots(planner: &Planner<'_>, hop: &str) -> bool {
    let host = planner.host;
    let services = host.dovecot.all("service");
    let mut listeners = services.iter().filter(|service| service.name == "lmtp").flat_map(|service| &service.blocks);
    if let Some(path) = hop.strip_prefix("lmtp:unix:") {
        return path.contains("dovecot") || listeners.any(|listener| listener.name == path);
    }
    let (name, port) = hop.trim_start_matches("lmtp:").rsplit_once(':').unwrap_or_default();
    let is_listening = |listener: &super::Block| {
        let addresses = listener.get("address").or(listener.get("listen")).unwrap_or_default();
        let is_here = hop::is_loopback(name)
            || name.eq_ignore_ascii_case(&host.postconf.get("myhostname"))
            || addresses.split([' ', ',']).any(|address| address == name);
        is_here && listener.get("port") == Some(port)
    };
    listeners.any(is_listening) || hop::is_loopback(name) && port == "24"
}
