//! Archive copies, the addresses that accounts may send as, and header checks.

use super::super::change::Change;
use super::super::parse::table::{Entry, Table, logical_lines, words};
use super::{Planner, mailboxes};
use std::collections::HashSet;

const USE_SIEVE: &str = "mail that this check matched now passes unchanged; use a global Sieve script or a milter";

/// One login of an entry in `smtpd_sender_login_maps`.
pub(super) struct Grant {
    pub place: String,
    /// As it is written.
    pub login: String,
    /// An address, `@DOMAIN` or `*`.
    pub sender: String,
}

pub(super) fn plan(planner: &mut Planner<'_>) -> Vec<Grant> {
    archive(planner);
    let mut grants = Vec::new();
    for list in lists(planner, &["smtpd_sender_login_maps"]) {
        for entry in planner.entries("smtpd_sender_login_maps", &list) {
            send_as(planner, &entry, &mut grants);
        }
    }
    sender_check(planner, &grants);

    for list in lists(planner, &["header_checks", "smtp_header_checks"]) {
        for word in words(&list) {
            match Table::of(word) {
                Table::Patterns(path) if !path.starts_with('{') => header_checks(planner, path),
                _ => planner.widens("header_checks", USE_SIEVE),
            }
        }
    }
    grants
}

/// The different values of these parameters in main.cf and master.cf.
fn lists(planner: &Planner<'_>, names: &[&str]) -> Vec<String> {
    let postconf = &planner.host.postconf;
    let overrides = planner.services.iter().flat_map(|service| service.overrides());
    let overrides = overrides.filter(|(name, _)| names.contains(name)).map(|(_, value)| postconf.expand(value));
    let mut lists: Vec<String> = names.iter().map(|name| postconf.get(name)).chain(overrides).collect();
    lists.sort();
    lists.dedup();
    lists
}

/// Postfix checks at most the envelope sender, and only on request.
fn sender_check(planner: &mut Planner<'_>, grants: &[Grant]) {
    if !lists(planner, &["smtpd_sasl_auth_enable"]).iter().any(|value| value.eq_ignore_ascii_case("yes")) {
        return;
    }

    let names = super::restrictions::STAGES.map(|stage| format!("smtpd_{stage}_restrictions"));
    let restrictions = lists(planner, &names.each_ref().map(String::as_str));
    let was_checked = restrictions.iter().any(|list| list.contains("sender_login_mismatch"));
    let before = if was_checked { "any From header" } else { "any sender" };
    let text = format!(
        "a login could use {before}, and now gets 553 except for its own addresses and aliases; \
         allow others with `mailnode account send-as add`"
    );
    planner.not_carried("smtpd_sender_login_maps", text);

    let opened = if was_checked { without_grant(planner, grants) } else { Vec::new() };
    if !opened.is_empty() {
        let text = "accounts may now send as the aliases that lead to them, which Postfix refused for";
        planner.widens("smtpd_sender_login_maps", format!("{text} {}", mailboxes::some_of(&opened)));
    }
}

/// The aliases and catch-alls that lead to an account which could not send as them.
fn without_grant(planner: &Planner<'_>, grants: &[Grant]) -> Vec<String> {
    let granted: HashSet<_> =
        grants.iter().map(|it| (it.sender.as_str(), planner.domains.address(&it.login))).collect();
    let lacks = |sender: &str, target: &String| {
        let keys = [sender, &sender[sender.rfind('@').unwrap_or(0)..], "*"];
        planner.accounts.contains(target) && !keys.into_iter().any(|key| granted.contains(&(key, target.clone())))
    };

    let senders = planner.plan.steps.iter().filter_map(|step| match &step.change {
        Change::Alias { address, targets } => Some((address.clone(), targets.as_slice())),
        Change::CatchAll { domain, target } => Some((format!("@{domain}"), std::slice::from_ref(target))),
        _ => None,
    });
    senders.filter(|(sender, targets)| targets.iter().any(|target| lacks(sender, target))).map(|it| it.0).collect()
}

fn archive(planner: &mut Planner<'_>) {
    let always = planner.host.postconf.get("always_bcc");
    if !always.is_empty() {
        let item = format!("archive:*={}", planner.domains.target(&always));
        planner.set("always_bcc", "route", item, "");
    }
    for (name, prefix) in [("sender_bcc_maps", "archive-from"), ("recipient_bcc_maps", "archive-to")] {
        let (entries, domains) = (planner.table(name), &planner.domains);
        let rules = Vec::from_iter(entries.into_iter().map(|Entry { place, key, value }| {
            let matching = if key == "*" { key } else { domains.address(&key) };
            (place, matching, domains.target(&value))
        }));
        for (place, matching, target) in &rules {
            // Postfix takes one entry for an address, but archive rules add up.
            let is_wide = matching == "*" || matching.starts_with('@');
            let has_exception = is_wide
                && rules.iter().any(|(_, other, to)| to != target && other.ends_with(matching.trim_start_matches('*')));
            let item = format!("{prefix}:{}={target}", matching.trim_start_matches('@'));
            if has_exception {
                let reason = "it would also copy the addresses that have an entry of their own";
                planner.widens(place, format!("{reason}; if that is right: mailnode route add '{item}'"));
            } else {
                let remark = if prefix == "archive-to" { "now also mail that comes through an alias" } else { "" };
                planner.set(place, "route", item, remark);
            }
        }
    }
}

fn send_as(planner: &mut Planner<'_>, entry: &Entry, grants: &mut Vec<Grant>) {
    let sender = if entry.key == "*" { entry.key.clone() } else { planner.domains.address(&entry.key) };
    for login in words(&entry.value) {
        grants.push(Grant { place: entry.place.clone(), login: login.to_owned(), sender: sender.clone() });
        let address = planner.domains.address(login);
        if address == sender {
            planner.not_needed(&entry.place, format!("{address} may send as itself"));
        } else if is_caught_for(planner, &sender, &address) {
            planner.not_needed(&entry.place, format!("{address} has the catch-all, so it may send as {sender}"));
        } else if planner.accounts.contains(&address) {
            planner.carry(&entry.place, Change::SendAs { address, sender: sender.clone() });
        } else {
            planner.not_carried(&entry.place, format!("{login} is no account, so it cannot send as {sender}"));
        }
    }
}

/// Whether `sender` is a whole domain whose catch-all leads to the account. A grant would add the addresses of others,
/// for which Postfix has found entries of their own.
fn is_caught_for(planner: &Planner<'_>, sender: &str, account: &str) -> bool {
    let is_its = |change: &Change| matches!(change, Change::CatchAll { domain, target } if sender.strip_prefix('@') == Some(domain) && target == account);
    planner.plan.steps.iter().any(|step| is_its(&step.change))
}

fn header_checks(planner: &mut Planner<'_>, path: &str) {
    for (number, line) in logical_lines(&planner.read(path).unwrap_or_default()) {
        let (place, lower) = (format!("{path}:{number}"), line.to_lowercase());
        let start = lower.trim_start_matches(['/', '^', '(']).trim_start_matches("\\s*");
        let is_removed = lower.split_whitespace().any(|word| matches!(word, "ignore" | "strip" | "replace"));
        if start.starts_with("received") && !start.starts_with("received-") && is_removed {
            planner.set(&place, "route", "from:*=hide-client", "");
        } else if !lower.starts_with("if ") && lower != "endif" {
            planner.widens(&place, USE_SIEVE);
        }
    }
}
