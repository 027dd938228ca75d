//! The `smtpd_*_restrictions`: rejected senders and recipients, DNS lists, and what is built in.

use super::super::change::Change;
use super::super::parse::table::{Entry, words};
use super::super::report::Status;
use super::Planner;

pub(super) const STAGES: [&str; 7] = ["client", "helo", "sender", "relay", "recipient", "data", "end_of_data"];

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

/// One restriction of a list.
struct Check<'a> {
    name: &'a str,
    argument: &'a str,
    /// Whether an earlier `permit_sasl_authenticated` spares logins.
    spares_logins: bool,
    /// Whether an earlier restriction may spare some networks or senders.
    spares_others: bool,
    /// Whether a later restriction, which `OK` skipped, becomes a setting that refuses hosts.
    precedes_host_check: bool,
}

pub(super) fn plan(planner: &mut Planner<'_>) {
    let postconf = &planner.host.postconf;
    let (names, mut known) = (STAGES.map(|stage| format!("smtpd_{stage}_restrictions")), Vec::new());
    for place in names.iter().filter(|name| postconf.is_set(name)) {
        let list = postconf.get(place);
        let (built_in, others): (Vec<_>, Vec<_>) =
            checks(&list).into_iter().partition(|it| BUILT_IN.contains(&it.name));
        for check in &others {
            known.push((check.shown(), check.spares_logins));
            restriction(planner, place, check);
        }
        if !built_in.is_empty() {
            let names = Vec::from_iter(built_in.iter().map(|check| check.name));
            planner.not_needed(place, format!("built in: {}", names.join(", ")));
        }
    }

    for service in
        planner.services.iter().filter(|it| it.is_submission() || matches!(it.port(), "smtp" | "smtpd" | "25"))
    {
        for (_, list) in service.overrides().filter(|(name, _)| names.iter().any(|known| known == name)) {
            for check in checks(&postconf.expand(list)) {
                let needs_login = check.name == "reject" && check.spares_logins && service.is_submission();
                if !needs_login
                    && !BUILT_IN.contains(&check.name)
                    && !known.contains(&(check.shown(), check.spares_logins))
                {
                    let text = format!(
                        "{}: mail that it refused on this port now passes; see `mailnode route add --help`",
                        check.shown()
                    );
                    let status = if check.only_permits() { Status::NotCarried } else { Status::Unsafe };
                    planner.plan.findings.add(status, &service.place, text);
                }
            }
        }
    }
}

impl Check<'_> {
    fn only_permits(&self) -> bool {
        self.name.starts_with("permit_")
    }

    /// Only with a table's name: a zone may hold a subscriber's key.
    fn shown(&self) -> String {
        if self.name.starts_with("check_") { format!("{} {}", self.name, self.argument) } else { self.name.to_owned() }
    }
}

/// Leaves out what `warn_if_reject` only logged.
fn checks(list: &str) -> Vec<Check<'_>> {
    let (mut rest, mut checks, mut only_warns) = (words(list).into_iter(), Vec::<Check<'_>>::new(), false);
    while let Some(name) = rest.next() {
        let has_argument = name.starts_with("check_")
            || ["_rbl", "_rhsbl", "_dnswl", "_rhswl", "sleep"].iter().any(|part| name.contains(part));
        let argument = if has_argument { rest.next().unwrap_or_default() } else { "" };
        if std::mem::replace(&mut only_warns, name == "warn_if_reject") || only_warns {
            continue;
        }

        let follows = |permit: &str| checks.iter().any(|check| check.name == permit);
        checks.push(Check {
            name,
            argument,
            spares_logins: follows("permit_sasl_authenticated"),
            spares_others: ["permit_mynetworks", "check_client_access", "check_sender_access"].into_iter().any(follows),
            precedes_host_check: rest
                .as_slice()
                .iter()
                .any(|it| matches!(*it, "reject_rbl_client" | "reject_unknown_client_hostname")),
        });
    }
    checks
}

fn restriction(planner: &mut Planner<'_>, place: &str, check: &Check<'_>) {
    let Check { name, argument, .. } = *check;
    let (zone, filter) = argument.split_once('=').unwrap_or((argument, ""));
    // Other lists also answer for hosts that they vouch for.
    let is_whole_list = filter.is_empty() || zone.contains("spamhaus");
    match name {
        "check_sender_access" => {
            for entry in planner.entries(place, argument) {
                sender_access(planner, &entry, check);
            }
        }
        "check_recipient_access" => {
            for entry in planner.entries(place, argument) {
                recipient_access(planner, &entry, check);
            }
        }
        "reject_rbl_client" if is_whole_list => planner.set(place, "dnsbl", zone, ""),
        "reject_rbl_client" => {
            planner.widens(place, format!("{name} with a filter: its hosts get through; set `dnsbl` to ZONE:CODES"))
        }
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
                _ if name.contains("_rhsbl") => "the setting `uribl` scores the domains of links and senders",
                _ => "the spam filter or a milter can judge it",
            };
            let text = format!("{}: mail that it refused may pass; {instead}", check.shown());
            planner.lost(!check.only_permits(), place, text);
        }
    }
}

/// The first word of an access(5) value, with one spelling for `ok` and for `reject`.
fn action(value: &str) -> String {
    match value.split_whitespace().next().unwrap_or_default().to_lowercase().as_str() {
        "permit" => "ok".to_owned(),
        code if code.len() == 3 && code.starts_with('5') => "reject".to_owned(),
        other => other.to_owned(),
    }
}

fn recipient_access(planner: &mut Planner<'_>, entry: &Entry, check: &Check<'_>) {
    let Entry { place, key, value } = entry;
    let (address, action) = (planner.domains.address(key), action(value));
    let is_address = key.contains('@') && !key.ends_with('@');
    let is_in_use = || {
        let is_alias = |change: &Change| matches!(change, Change::Alias { address: known, .. } if *known == address);
        planner.accounts.contains(&address) || planner.plan.steps.iter().any(|step| is_alias(&step.change))
    };
    let spares_own = check.spares_logins || check.spares_others;

    let text = match action.as_str() {
        "ok" | "dunno" => format!("{key} is now checked as every other recipient is; no route exempts it"),
        // A route would also refuse own clients.
        "reject" if is_address && spares_own && (is_in_use() || !planner.domains.is_local(&address)) => format!(
            "{key} was refused only to strangers, and now accepts their mail; use `mailnode alias senders`, \
             or refuse everybody with: mailnode route add {address}=reject"
        ),
        "reject" if is_address => {
            let remark = if spares_own { "now also for own clients, and via aliases" } else { "now also via aliases" };
            return planner.set(place, "route", format!("{address}=reject"), remark);
        }
        _ => format!("{key} now accepts mail, without {action}; `mailnode route add ADDRESS=reject` refuses it"),
    };
    planner.lost(!matches!(action.as_str(), "ok" | "dunno"), place, text);
}

fn sender_access(planner: &mut Planner<'_>, entry: &Entry, check: &Check<'_>) {
    let Entry { place, key, value } = entry;
    let old = action(value);
    let action = match old.as_str() {
        "ok" | "dunno" => "accept",
        "reject" => "reject",
        other => {
            let text = format!("{key}: its mail now passes without {other}; a `from:` route can reject it");
            return planner.widens(place, text);
        }
    };
    if key.ends_with('@') || key == "<>" {
        return planner.lost(
            action == "reject",
            place,
            format!("{key} is now checked as every other sender is; `from:` routes take no such key"),
        );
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

    let is_own = key == "*" || planner.domains.is_local(key.trim_start_matches('.'));
    if old == "reject" && is_own && !check.spares_logins {
        let how = "`mailnode account disable` stops that, but also the user's other logins";
        planner.widens(place, format!("{key} can send again, as the route spares own clients; {how}"));
    } else if old == "ok" && check.precedes_host_check {
        let how = "if its host is refused, use the setting `dnswl`, or score the list as ZONE=POINTS";
        planner.not_carried(place, format!("{key} no longer overrides DNS lists or `require-reverse-dns`; {how}"));
    }
}
