//! Sieve scripts that ran before or after a user's own, or in its place, and differ from user to user.
//!
//! A control panel keeps each user's filters and forwarding in `sieve_before = /var/vmail/%d/%n/.rules.sieve`. An
//! account has one active script here, and a global one would apply one user's rules to all. So the accounts are named.

use super::super::parse::doveconf::{Block, expand};
use super::accounts::User;
use super::{Planner, mailboxes};

const HOW: &str = "join them with each user's own script, and use `mailnode import sieve`";

/// Whether a setting or a userdb field of Dovecot 2.3 names scripts besides the user's own.
pub(super) fn is_extra(name: &str) -> bool {
    ["sieve_before", "sieve_after", "sieve_default"].iter().any(|it| name.starts_with(it)) && !name.ends_with("_name")
}

/// A relative path is below the user's home, and a dict or LDAP is asked with the user's name.
pub(super) fn is_per_user(location: &str) -> bool {
    !location.is_empty() && (location.contains('%') || !path(location).starts_with('/'))
}

/// Of such a section `sieve_script` of Dovecot 2.4, in the notation of 2.3.
pub(super) fn per_user_location(script: &Block) -> Option<String> {
    let location = format!("{}:{}", script.get("driver").unwrap_or("file"), script.get("path").unwrap_or_default());
    (script.get("type").is_some_and(|kind| kind != "personal") && is_per_user(&location)).then_some(location)
}

/// Names the accounts that have something at the location, or may have.
pub(super) fn report(planner: &mut Planner<'_>, users: &[User], place: &str, location: &str) {
    let (host, path) = (planner.host, path(location));
    let is_file = !path.contains(':');
    let template = if path.starts_with(['/', '~', '%']) { path.to_owned() } else { format!("~/{path}") };
    let may_have = |user: &&User| {
        let own = expand(&template, &user.login, mailboxes::home(host, user).as_deref()).filter(|_| is_file);
        own.is_none_or(|path| host.files.has_content(&path).unwrap_or(true))
    };

    let owners = Vec::from_iter(users.iter().filter(may_have).map(|user| user.address.clone()));
    if owners.is_empty() {
        return planner.not_needed(place, "no account has such a script");
    }
    let owners = mailboxes::some_of(&owners);
    planner
        .widens(place, format!("filters, forwardings and vacation replies in these scripts end for {owners}; {HOW}"));
}

fn path(location: &str) -> &str {
    location.trim_start_matches("file:").split(';').next().unwrap_or_default()
}
