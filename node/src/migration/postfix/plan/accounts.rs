//! Accounts: from Dovecot's passwd-files and from the system's users.

use super::super::change::Change;
use super::super::parse::doveconf::{Block, expand};
use super::super::parse::users::{self, Shadow};
use super::{Planner, mailboxes};
use mail_api::admin::ImportItem;
use mail_operations::admin::check_alone;
use model::directory::row::Credentials;
use node_server::accounts_file::passwd;
use std::collections::{BTreeSet, HashMap};

/// The owner of an account, as Dovecot knows them.
#[derive(Default)]
pub(super) struct User {
    pub address: String,
    pub login: String,
    pub home: Option<String>,
    /// In place of `mail_location`.
    pub location: Option<String>,
    pub is_system: bool,
    /// Of a system user.
    pub uid: Option<u32>,
}

pub(super) fn plan(planner: &mut Planner<'_>, existing: &BTreeSet<String>) -> Vec<User> {
    let dovecot = &planner.host.dovecot;
    let (mut passdbs, mut denied, mut found) = (Vec::new(), BTreeSet::<String>::new(), Vec::new());
    for passdb in dovecot.all("passdb").into_iter().filter(|passdb| passdb.get("master") != Some("yes")) {
        if passdb.get("deny") == Some("yes") {
            denied.extend(file_users(planner, passdb).into_iter().map(|(_, user)| user.item.address));
        } else {
            passdbs.push(passdb);
        }
    }
    let denied: BTreeSet<String> = denied.iter().map(|login| planner.domains.address(login)).collect();
    let mut details: HashMap<String, passwd::User> = HashMap::new();
    // Backwards, so that the first one decides.
    for userdb in dovecot.all("userdb").into_iter().rev() {
        details.extend(file_users(planner, userdb).into_iter().map(|(_, user)| (user.item.address.clone(), user)));
    }
    for passdb in &passdbs {
        for (place, entry) in file_users(planner, passdb) {
            let (login, detail) = (entry.item.address.clone(), details.get(&entry.item.address).unwrap_or(&entry));
            let address = planner.domains.address(&login);
            let disabled = entry.item.disabled || denied.contains(&address);
            if add(planner, &place, ImportItem { address: address.clone(), disabled, ..entry.item.clone() }) {
                if let Some(quota) = detail.quota.or(entry.quota) {
                    planner.carry(&place, Change::Quota { of: address.clone(), quota });
                }
                for name in entry.skipped.iter().chain(&detail.skipped).collect::<BTreeSet<_>>() {
                    let effect = passwd::effect_of_skipping(name);
                    planner.not_carried(&place, format!("{address}: the extra field {name} has no equivalent{effect}"));
                }
                let (home, location) = (detail.home.clone(), detail.mail.clone());
                found.push(User { address, login, home, location, is_system: false, uid: None });
            }
        }
    }
    let uses = |drivers: &[&str]| passdbs.iter().any(|passdb| drivers.contains(&passdb.driver()));
    let has_database = uses(&["sql", "ldap"]);
    let may_clash = has_database && !planner.domains.has_system_users;
    found.extend(system_users(planner, uses(&["pam", "shadow", "passwd"]), may_clash, &denied));
    if has_database {
        for address in existing {
            if !planner.domains.is_local(address) {
                let how = "if that is in a database, export it as that parameter's line says";
                let reason = format!("its mail is not read, since virtual_mailbox_domains lacks its domain; {how}");
                planner.not_carried(address, reason);
            } else if planner.accounts.insert(address.clone()) {
                found.push(User { address: address.clone(), login: address.clone(), ..User::default() });
            }
        }
    }
    found
}

/// Whether it becomes an account.
fn add(planner: &mut Planner<'_>, place: &str, mut item: ImportItem) -> bool {
    let remark = if item.hash.is_none() { "without a password" } else { "" };
    item.hash.get_or_insert_with(|| Credentials::external("").argon2);
    let address = item.address.clone();
    match check_alone(&item) {
        Err(reason) => planner.error(place, format!("{address}: {reason}")),
        Ok(_) if !planner.domains.is_local(&address) => {
            planner.not_carried(place, format!("{address}: Postfix has no such domain, or lists it in a database"));
        }
        Ok(_) if !planner.accounts.insert(address.clone()) => {
            planner.not_carried(place, format!("{address}: an earlier user has this address"));
        }
        Ok(_) => {
            planner.carry_noting(place, Change::Account(item), remark);
            return true;
        }
    }
    false
}

/// The users of a passdb or userdb that is a passwd-file, each with its place.
fn file_users(planner: &mut Planner<'_>, database: &Block) -> Vec<(String, passwd::User)> {
    if database.driver() != "passwd-file" {
        return Vec::new();
    }
    let dovecot = &planner.host.dovecot;
    let argument = database.get("args").and_then(|args| args.split_whitespace().last());
    let template =
        argument.or(database.get("passwd_file_path")).or(dovecot.get("passwd_file_path")).unwrap_or_default();
    let scheme = database.field("scheme").or(database.get("default_password_scheme"));
    let scheme = scheme.or(dovecot.get("passdb_default_password_scheme")).unwrap_or("CRYPT");
    let has_variable = template.contains('%');
    let domains = if has_variable { planner.domains.local.clone() } else { BTreeSet::from([String::new()]) };
    let (mut all, mut is_found) = (Vec::new(), false);
    for domain in domains {
        let Some(path) = expand(template, &format!("@{domain}"), None) else { continue };
        if has_variable && !planner.host.files.may_exist(&path) {
            continue;
        }
        is_found = true;
        for mut user in passwd::users(&planner.read(&path).unwrap_or_default(), scheme) {
            if has_variable && !user.item.address.contains('@') {
                user.item.address = format!("{}@{domain}", user.item.address);
            }
            all.push((format!("{path}:{}", user.line), user));
        }
    }
    if !is_found {
        planner.error(&database.place(), format!("{template} exists for no local domain"));
    }
    all
}

/// `may_clash` if their addresses may be those of other people in SQL or LDAP.
fn system_users(planner: &mut Planner<'_>, can_log_in: bool, may_clash: bool, denied: &BTreeSet<String>) -> Vec<User> {
    let host = planner.host;
    let definitions = if host.files.may_exist("/etc/login.defs") { planner.read("/etc/login.defs") } else { None };
    let uids = users::uids(&definitions.unwrap_or_default());
    let shadow = if can_log_in { planner.read("/etc/shadow") } else { Some(String::new()) };
    // A later run would not add the passwords to accounts that were created without them.
    let Some(shadow) = shadow.map(|text| users::shadow(&text, host.today)) else { return Vec::new() };
    let mut found = Vec::new();
    for system in users::passwd(&planner.read("/etc/passwd").unwrap_or_default()) {
        let (place, address) = (format!("/etc/passwd:{}", system.line), planner.domains.address(&system.name));
        let Shadow { hash, is_locked } = shadow.get(&system.name).cloned().unwrap_or_default();
        let forwards = host.files.may_exist(&format!("{}/.forward", system.home));
        let (login, home) = (system.name, Some(system.home));
        let user =
            User { address: address.clone(), login, home, location: None, is_system: true, uid: Some(system.uid) };
        let (has_mail, is_person) = (mailboxes::has_mail(host, &user), uids.contains(&system.uid));
        let is_used = is_person && (hash.is_some() || has_mail || forwards);
        if is_used && may_clash {
            let how = "use `mailnode account add` and `mailnode import maildir` or `mailnode import mbox`";
            planner.not_carried(&place, format!("{address} may be somebody else in the database; {how}"));
        } else if is_used {
            let disabled = is_locked || denied.contains(&address);
            let item = ImportItem { address, name: system.full_name, hash, disabled, ..ImportItem::default() };
            if add(planner, &place, item) {
                found.push(user);
            }
        } else if has_mail {
            let how = "copy its mail to an account with `mailnode import maildir` or `mailnode import mbox`";
            planner.not_carried(&place, format!("{} is a system account; {how}", user.login));
        } else if is_person {
            planner.not_carried(&place, format!("{} has neither mail nor a password for Dovecot", user.login));
        }
    }
    found
}
