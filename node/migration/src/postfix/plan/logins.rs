//! Logins that are not an account's address, as when an SQL query accepts `bkeller` for `ben@firm.example`.
//!
//! A query cannot list what it accepts. So the names are those that Dovecot lists, and those in the table of senders.

use super::Planner;
use super::accounts::User;
use super::senders::Grant;
use std::collections::{BTreeMap, BTreeSet};

/// `listed` are the logins that Dovecot lists.
pub(super) fn plan(planner: &mut Planner<'_>, users: &[User], listed: &[String], grants: &[Grant]) {
    // With the place that names each, and the accounts whose addresses it may send as.
    let mut logins = BTreeMap::<&str, (&str, BTreeSet<&String>)>::new();
    for Grant { place, login, sender } in grants {
        let (_, senders) = logins.entry(login).or_insert((place, BTreeSet::new()));
        senders.extend(planner.accounts.contains(sender).then_some(sender));
    }
    for login in listed {
        logins.entry(login).or_insert(("accounts", BTreeSet::new()));
    }

    // These have a line already.
    let twins = BTreeSet::from_iter(users.iter().flat_map(|user| &user.other_logins).map(String::as_str));
    for (login, (place, senders)) in logins {
        if twins.contains(login) || planner.accounts.contains(&planner.domains.address(login)) {
            continue;
        }
        let only_sender = senders.first().copied().filter(|_| senders.len() == 1);
        if let Some(address) = by_dovecot(planner, users, login).or(only_sender) {
            planner.not_carried(place, format!("the login {login} ends; use {address}"));
        }
    }
}

/// The one account that has the login's real name or its home.
fn by_dovecot<'a>(planner: &Planner<'_>, users: &'a [User], login: &str) -> Option<&'a String> {
    let fields = planner.host.doveadm.as_ref()?.user(login).ok()??;
    let field = |name: &str| fields.iter().find(|(known, it)| known == name && !it.is_empty()).map(|(_, it)| it);
    let (name, home) = (field("user").map(|name| planner.domains.address(name)), field("home"));

    let is_same = |user: &&User| name.as_ref() == Some(&user.address) || home.is_some() && home == user.home.as_ref();
    let mut same = users.iter().filter(is_same);
    same.next().filter(|_| same.next().is_none()).map(|user| &user.address)
}
