//! `relayhost`, relays by sender, and the logins for next hops. No line names a user or a password.

use super::super::change::Change;
use super::super::parse::hop;
use super::super::parse::table::Entry;
use super::Planner;
use std::collections::{BTreeMap, BTreeSet};

/// `smtp_sasl_password_maps`
pub(super) struct Logins {
    entries: Vec<Entry>,
    used: BTreeSet<String>,
    /// The login of each `HOST:PORT` that routes use.
    of_hosts: BTreeMap<String, Option<String>>,
}

impl Logins {
    pub fn read(planner: &mut Planner<'_>) -> Logins {
        let is_on = planner.host.postconf.is_on("smtp_sasl_auth_enable");
        let entries = if is_on { planner.table("smtp_sasl_password_maps") } else { Vec::new() };
        Logins { entries, used: BTreeSet::new(), of_hosts: BTreeMap::new() }
    }

    /// The entry for a sender, or else for a next hop as it was typed, or its host.
    fn find(&self, sender: Option<&str>, next_hop: &str) -> Option<Entry> {
        let next_hop = next_hop.to_lowercase();
        let host = next_hop.trim_start_matches('[').split([']', ':']).next().unwrap_or_default();
        let domain = sender.and_then(|sender| sender.get(sender.rfind('@')?..));
        let keys = [sender, domain, Some(host), Some(next_hop.as_str()), Some("*")];
        keys.into_iter().flatten().find_map(|key| self.entries.iter().find(|entry| entry.key == key)).cloned()
    }

    /// Carries a route to an SMTP host, with its login. `matching` is what precedes the `=`.
    pub fn route(
        &mut self,
        planner: &mut Planner<'_>,
        place: &str,
        matching: &str,
        next_hop: &str,
        sender: Option<&str>,
    ) {
        let (host, remark) = match hop::smtp(next_hop) {
            Ok(found) => found,
            Err(reason) => return planner.not_carried(place, reason),
        };
        let entry = self.find(sender, next_hop);
        let login = entry.as_ref().map(two_lines);
        match self.of_hosts.insert(host.clone(), login.clone()) {
            Some(earlier) if earlier != login => {
                let reason =
                    format!("{matching}: an earlier route has another login at {host}, and a host has only one");
                self.of_hosts.insert(host, earlier);
                return planner.not_carried(place, reason);
            }
            Some(_) => {}
            None => {
                if let Some(entry) = &entry {
                    planner.set(&entry.place, "route-login", format!("{host}={}", two_lines(entry)), "");
                }
            }
        }
        self.used.extend(entry.map(|entry| entry.key));
        planner.set(place, "route", format!("{matching}={host}"), remark);
    }

    pub fn report_unused(self, planner: &mut Planner<'_>) {
        for entry in self.entries.iter().filter(|entry| !self.used.contains(&entry.key)) {
            planner.not_carried(&entry.place, "no next hop that carries over uses this login");
        }
    }
}

fn two_lines(entry: &Entry) -> String {
    entry.value.replacen(':', "\n", 1)
}

/// Returns `relayhost` as it was typed, if there is one.
pub(super) fn plan(planner: &mut Planner<'_>, logins: &mut Logins) -> Option<String> {
    let postconf = &planner.host.postconf;
    let has_own_logins = postconf.is_on("smtp_sender_dependent_authentication");
    for Entry { place, key, value } in planner.table("sender_dependent_relayhost_maps") {
        if value.eq_ignore_ascii_case("dunno") || key == "<>" {
            planner.not_carried(&place, format!("{key}: give it a next hop with `mailnode route add from:…`"));
        } else {
            let matching = format!("from:{}", key.trim_start_matches('@'));
            logins.route(planner, &place, &matching, &value, has_own_logins.then_some(key.as_str()));
        }
    }
    let next_hop = Some(postconf.get("relayhost")).filter(|next_hop| !next_hop.is_empty())?;
    match hop::smtp(&next_hop) {
        Err(reason) => planner.not_carried("relayhost", reason),
        Ok((relay, remark)) => {
            planner.set("relayhost", "relay", relay.as_str(), remark);
            if let Some(entry) = logins.find(None, &next_hop) {
                planner.carry(&entry.place, Change::RelayLogin { relay, login: two_lines(&entry) });
                logins.used.insert(entry.key);
            }
        }
    }
    Some(next_hop)
}
