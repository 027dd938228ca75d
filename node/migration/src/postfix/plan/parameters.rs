//! Gives a line to each parameter of main.cf that has none yet, and to what master.cf adds.

use super::super::parse::master::Service;
use super::super::parse::table::words;
use super::super::report::Status::{self, NotCarried, NotNeeded};
use super::verdicts::{POSTFIX, SUBMISSION, find, verdict};
use super::{Host, Planner, dkim};
use std::collections::HashSet;

/// Read from master.cf as well, or without effect there.
const READ_EVERYWHERE: [&str; 4] =
    ["header_checks", "smtp_header_checks", "smtpd_sender_login_maps", "milter_default_action"];

/// They can make an address valid that no table of the import has.
const ACCEPT_RECIPIENTS: [&str; 5] =
    ["luser_relay", "fallback_transport", "canonical_maps", "recipient_canonical_maps", "local_recipient_maps"];

pub(super) fn account_for_the_rest(planner: &mut Planner<'_>) {
    let (host, plan) = (planner.host, &planner.plan);
    let places = plan.steps.iter().map(|step| &step.place).chain(plan.findings.lines.iter().map(|line| &line.place));
    let covered: HashSet<String> = places.cloned().collect();
    for name in host.postconf.names().filter(|name| !covered.contains(*name)) {
        let (status, text) = parameter(host, name, &host.postconf.get(name));
        planner.plan.findings.add(status, name, text);
        if status == NotCarried && ACCEPT_RECIPIENTS.contains(&name) {
            planner.plan.findings.unchecked(format!("the addresses that only {name} accepted"));
        }
    }

    for service in &planner.services {
        if service.is_network && !service.is_submission() && !matches!(service.port(), "smtp" | "25") {
            let text = format!("nothing listens on {} any more; point its clients at port 25 or 587", service.name);
            planner.plan.findings.add(NotCarried, &service.place, text);
            continue;
        }

        let mut harmless = Vec::new();
        for (name, value) in service.overrides() {
            match overridden(host, service, name, &host.postconf.expand(value)) {
                (NotNeeded, _) => harmless.push(name),
                (status, text) => planner.plan.findings.add(status, &service.place, format!("{name}: {text}")),
            }
        }
        if !harmless.is_empty() {
            let text = format!("built in, or listed on their own: {}", harmless.join(", "));
            planner.plan.findings.add(NotNeeded, &service.place, text);
        }
    }
}

fn parameter(host: &Host, name: &str, value: &str) -> (Status, &'static str) {
    let is_built_in = |address: &&str| dkim::built_in(host, address).is_some();
    let is_read = |table: &&str| {
        let read = ["alias_maps", "virtual_alias_maps", "virtual_mailbox_maps"].map(|name| host.postconf.get(name));
        table.ends_with("unix:passwd.byname") || read.iter().any(|list| words(list).contains(table))
    };
    match name {
        "mailbox_command" if value.contains("dovecot") => (NotNeeded, "mailnode delivers itself"),
        "local_recipient_maps" if !words(value).iter().all(is_read) => {
            (NotCarried, "mail for users that only this table has is refused; use `mailnode account add`")
        }
        "smtpd_milters" | "non_smtpd_milters"
            if value == host.postconf.get("smtpd_milters") || words(value).iter().all(is_built_in) =>
        {
            (NotNeeded, "see smtpd_milters; mailnode signs its own mail")
        }
        _ => verdict(POSTFIX, name, value),
    }
}

fn overridden(host: &Host, service: &Service, name: &str, value: &str) -> (Status, &'static str) {
    let is_read = READ_EVERYWHERE.contains(&name) || name.ends_with("_restrictions");
    if is_read || value == host.postconf.get(name) {
        return (NotNeeded, "");
    }
    if let Some(found) = find(SUBMISSION, name, value).filter(|_| service.is_submission()) {
        return found;
    }

    // The rules for these assume that the import has read the value, which it does only in main.cf.
    let is_table = name.ends_with("_maps") || name.ends_with("_domains") || name.starts_with("my");
    match parameter(host, name, value) {
        (NotNeeded, _) if is_table => {
            (NotCarried, "this service now follows the value of main.cf; check whether its clients rely on their own")
        }
        found => found,
    }
}
