//! Accounts: from Dovecot's passwd-files and from the system's users. Where Dovecot runs, it says who each login is
//! and where its mail lies.

use super::super::change::Change;
use super::super::parse::doveconf::{Block, expand};
use super::super::parse::users::{self, Shadow};
use super::dovecot::enforces_quota;
use super::{Planner, mailboxes, scripts, twins};
use mail_api::admin::ImportItem;
use mail_operations::admin::check_alone;
use model::directory::row::Credentials;
use node_server::accounts_file::passwd::{self, Quota};
use std::collections::{BTreeSet, HashMap};

/// The passdb drivers whose users and passwords can be read, and `static`, which has none.
const OF_FILES: [&str; 5] = ["passwd-file", "pam", "shadow", "passwd", "static"];

/// The owner of an account, as Dovecot knows them.
#[derive(Default)]
pub(super) struct User {
    pub address: String,
    pub login: String,
    pub home: Option<String>,
    /// In `/etc/passwd`, which Postfix goes by. Dovecot may have another.
    pub system_home: Option<String>,
    /// In place of `mail_location`.
    pub location: Option<String>,
    pub is_system: bool,
    /// Of a system user.
    pub uid: Option<u32>,
    /// Further names of the same user.
    pub other_logins: Vec<String>,
    pub answer: Answer,
}

/// What `doveadm` has said about a login.
#[derive(Clone, Copy, Default, PartialEq, Eq)]
pub(super) enum Answer {
    #[default]
    NotAsked,
    /// Its home and location are Dovecot's own.
    Known,
    /// As for a disabled user.
    Unknown,
}

/// A login that may become an account.
#[derive(Default)]
pub(super) struct Candidate {
    pub place: String,
    pub user: User,
    /// `None` for an account that the node has already.
    item: Option<ImportItem>,
    /// If Dovecot changes the login's name.
    pub real_name: Option<String>,
    quota: Option<Quota>,
    /// Extra fields of a passwd-file or userdb that have no equivalent.
    skipped: BTreeSet<String>,
}

/// `listed` are the logins that Dovecot lists.
pub(super) fn plan(planner: &mut Planner<'_>, existing: &BTreeSet<String>, listed: &[String]) -> Vec<User> {
    let mut candidates = candidates(planner, existing, listed);
    candidates.iter_mut().for_each(|candidate| ask_dovecot(planner, candidate));
    twins::merge(planner, &mut candidates);
    note_short_logins(planner);

    let mut users = Vec::new();
    for Candidate { place, user, item, quota, skipped, .. } in candidates {
        let address = &user.address;
        let is_account = match item {
            Some(item) => add(planner, &place, item),
            None => planner.accounts.insert(address.clone()),
        };
        if !is_account {
            continue;
        }

        if let Some(quota) = quota.filter(|_| enforces_quota(&planner.host.dovecot)) {
            planner.carry(&place, Change::Quota { of: address.clone(), quota });
        }
        for name in skipped {
            let effect = passwd::effect_of_skipping(&name);
            let is_unsafe = passwd::limits_networks(&name) || scripts::is_extra(name.trim_start_matches("userdb_"));
            planner.lost(is_unsafe, &place, format!("{address}: the extra field {name} has no equivalent{effect}"));
        }
        users.push(user);
    }
    users
}

fn ask_dovecot(planner: &mut Planner<'_>, candidate: &mut Candidate) {
    let Some(doveadm) = &planner.host.doveadm else { return };
    let user = &mut candidate.user;
    let fields = match doveadm.user(&user.login) {
        Ok(Some(fields)) => fields,
        Ok(None) => return user.answer = Answer::Unknown,
        Err(error) => return planner.error(&user.address, format!("Dovecot cannot look it up: {error}")),
    };
    let field =
        |name: &str| fields.iter().find(|(known, it)| known == name && !it.is_empty()).map(|(_, it)| it.clone());

    // Dovecot 2.4 has a setting for each part of the location.
    let setting = |name: &str| field(name).or_else(|| planner.host.dovecot.get(name).map(str::to_owned));
    let inbox = setting("mail_inbox_path").map(|path| format!(":INBOX={path}")).unwrap_or_default();
    let driver = setting("mail_driver").unwrap_or_else(|| "maildir".to_owned());
    user.location = field("mail").or_else(|| Some(format!("{driver}:{}{inbox}", field("mail_path")?)));
    user.home = field("home").or(user.home.take());
    user.answer = Answer::Known;

    let extra_scripts = fields.iter().filter(|(name, it)| scripts::is_extra(name) && !it.is_empty());
    candidate.skipped.extend(extra_scripts.map(|(name, _)| format!("userdb_{name}")));
    candidate.real_name = field("user");
    candidate.quota =
        fields.iter().fold(candidate.quota, |known, (name, it)| Quota::with_field(known, name, it).or(known));
}

/// With `%n`, Dovecot ignores the domain of a login.
fn note_short_logins(planner: &mut Planner<'_>) {
    let format = planner.host.dovecot.get("auth_username_format").unwrap_or_default();
    let domains = &planner.domains;
    let others = Vec::from_iter(domains.local.iter().filter(|domain| **domain != domains.default).cloned());
    if (format.ends_with('n') || format.contains("username")) && !format.contains('@') && !others.is_empty() {
        let (others, default) = (others.join(", "), &domains.default);
        let text = format!("logins at {others} fail now; users log in as NAME or NAME@{default}");
        planner.not_carried("dovecot auth_username_format", text);
    }
}

fn candidates(planner: &mut Planner<'_>, existing: &BTreeSet<String>, listed: &[String]) -> Vec<Candidate> {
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
    let realm = dovecot.get("auth_default_realm").or(dovecot.get("auth_default_domain"));
    for passdb in &passdbs {
        for (place, entry) in file_users(planner, passdb) {
            let (name, detail) = (&entry.item.address, details.get(&entry.item.address).unwrap_or(&entry));
            let login = realm.filter(|_| !name.contains('@')).map_or(name.clone(), |realm| format!("{name}@{realm}"));
            let address = planner.domains.address(if planner.domains.is_local(&login) { &login } else { name });
            let disabled = entry.item.disabled || denied.contains(&address);
            found.push(Candidate {
                place,
                item: Some(ImportItem { address: address.clone(), disabled, ..entry.item.clone() }),
                user: User {
                    address,
                    login,
                    home: detail.home.clone(),
                    location: detail.mail.clone(),
                    ..User::default()
                },
                real_name: None,
                quota: detail.quota.or(entry.quota),
                skipped: entry.skipped.iter().chain(&detail.skipped).cloned().collect(),
            });
        }
    }

    let uses = |drivers: &[&str]| passdbs.iter().any(|passdb| drivers.contains(&passdb.driver()));
    let has_database = passdbs.iter().any(|passdb| !OF_FILES.contains(&passdb.driver()));
    let may_clash = has_database && !planner.domains.has_system_users;
    found.extend(system_users(planner, uses(&["pam", "shadow", "passwd"]), may_clash, &denied));
    if has_database {
        let known = BTreeSet::from_iter(found.iter().map(|candidate| candidate.user.address.clone()));
        found.extend(database_users(planner, &(existing - &known)));

        let has_no_account = |address: &String| !existing.contains(address) && !known.contains(address);
        let logins = listed.iter().filter(|login| login.contains('@') && planner.domains.is_local(login));
        let missing = Vec::from_iter(logins.map(|login| planner.domains.address(login)).filter(has_no_account));
        if !missing.is_empty() {
            let how = "their passwords cannot be read, so import the accounts first, as the line of the passdb says";
            planner.error("accounts", format!("no account here for {}; {how}", mailboxes::some_of(&missing)));
        }
    }
    found
}

/// The node's accounts stand in for the users of a database.
fn database_users(planner: &mut Planner<'_>, existing: &BTreeSet<String>) -> Vec<Candidate> {
    let mut found = Vec::new();
    for address in existing {
        if planner.domains.is_local(address) {
            let user = User { address: address.clone(), login: address.clone(), ..User::default() };
            found.push(Candidate { place: address.clone(), user, ..Candidate::default() });
        } else {
            let how = "if that is in a database, see that parameter's line";
            planner.not_carried(
                address,
                format!("its mail is not read, since virtual_mailbox_domains lacks its domain; {how}"),
            );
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
fn system_users(
    planner: &mut Planner<'_>,
    can_log_in: bool,
    may_clash: bool,
    denied: &BTreeSet<String>,
) -> Vec<Candidate> {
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
        let user = User {
            address: address.clone(),
            login,
            system_home: home.clone(),
            home,
            is_system: true,
            uid: Some(system.uid),
            ..User::default()
        };
        let (has_mail, is_person) = (mailboxes::has_mail(host, &user), uids.contains(&system.uid));
        planner.people.extend((is_person && !may_clash).then(|| user.login.to_lowercase()));
        let is_used = is_person && (hash.is_some() || has_mail || forwards);
        if is_used && may_clash {
            let how = "use `mailnode account add` and `mailnode import maildir` or `mailnode import mbox`";
            planner.not_carried(&place, format!("{address} may be somebody else in the database; {how}"));
        } else if is_used {
            let disabled = is_locked || denied.contains(&address);
            let item = ImportItem { address, name: system.full_name, hash, disabled, ..ImportItem::default() };
            found.push(Candidate { place, user, item: Some(item), ..Candidate::default() });
        } else if has_mail {
            let how = "copy its mail to an account with `mailnode import maildir` or `mailnode import mbox`";
            planner.not_carried(&place, format!("{} is a system account; {how}", user.login));
        } else if is_person {
            planner.not_carried(&place, format!("{} has neither mail nor a password for Dovecot", user.login));
        }
    }
    found
}
