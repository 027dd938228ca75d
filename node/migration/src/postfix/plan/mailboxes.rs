//! Finds the mail and the Sieve scripts of each user.

use super::super::change::{Change, Store};
use super::super::parse::doveconf::expand;
use super::super::parse::table::Entry;
use super::accounts::{Answer, User};
use super::{Host, Login, Planner};
use std::collections::{BTreeMap, BTreeSet, HashMap};
use std::path::PathBuf;

/// Accounts that one line names: enough to notice a wrong path.
const NAMED_MAX: usize = 20;

/// Returns the entries of `virtual_mailbox_maps` that are aliases, in the form of `virtual_alias_maps`.
pub(super) fn plan(planner: &mut Planner<'_>, users: &[User]) -> Vec<Entry> {
    let host = planner.host;
    let (listed, aliases) = mailbox_table(planner);
    let mut all = Vec::new();
    for user in users {
        let of_dovecot = of_dovecot(host, user);
        let exists = |(store, path): &(Store, String)| match store {
            Store::Mbox => host.files.has_content(path).unwrap_or(true),
            _ => host.files.may_exist(path),
        };
        let is_known = user.answer != Answer::Unknown;
        let has_store = is_known && of_dovecot.as_ref().map_or(true, |all| all.iter().any(exists));
        planner.plan.logins.push(Login {
            address: user.address.clone(),
            login: user.login.clone(),
            is_known,
            has_store,
        });

        // Dovecot counts it, so the comparison reports it as missing until it has come by IMAP.
        let readable = of_dovecot.map(|all| if is_encrypted(host) { Vec::new() } else { all });
        let mut stores = readable.unwrap_or_else(|reason| {
            let how = "use `mailnode import imap-accounts`, or give the homes with --home";
            let text = match user.answer {
                Answer::Unknown => {
                    format!("Dovecot does not know this login; if it is a disabled user with mail, {how}")
                }
                _ => format!("its mail is left behind: {reason}; {how}"),
            };
            planner.not_carried(&user.address, text);
            Vec::new()
        });
        stores.extend(of_postfix(host, user));
        stores.extend(listed.get(&user.address).map(|path| by_last_slash(path)));
        all.push(stores);
    }
    drop_stores_of_others(planner, users, &mut all);

    let mut empty = Vec::new();
    for (user, mut stores) in users.iter().zip(all) {
        stores.extend(scripts(host, user).into_iter().map(|path| (Store::Sieve, path)));
        if !carry(planner, user, stores) {
            empty.push(user.address.clone());
        }
    }

    let text = format!("no mail was found for {}", some_of(&empty));
    if is_encrypted(host) {
        let how = "copy it with `mailnode import imap-accounts --keep-uids`, then run the import again";
        planner.not_carried("accounts", format!("their mail is encrypted, so only Dovecot can read it; {how}"));
    } else if !users.is_empty() && empty.len() == users.len() && host.doveadm.is_none() {
        planner.error(
            "accounts",
            format!("{text}; start Dovecot, which knows where it is, or give the homes with --home"),
        );
    } else if !empty.is_empty() {
        planner.not_carried("accounts", format!("{text}; if there is some, use `mailnode import maildir`"));
    }
    aliases
}

/// By the plugin `mail_crypt`, as in mailcow.
fn is_encrypted(host: &Host) -> bool {
    let key = host.dovecot.within("plugin", "mail_crypt_global_public_key");
    key.or(host.dovecot.get("crypt_global_public_key_file")).is_some()
}

pub(super) fn some_of(addresses: &[String]) -> String {
    let first = addresses[..addresses.len().min(NAMED_MAX)].join(", ");
    match addresses.len().saturating_sub(NAMED_MAX) {
        0 => first,
        more => format!("{first} and {more} more"),
    }
}

/// The path of each account in `virtual_mailbox_maps`, and the other keys with an account's path, as aliases. Postfix
/// ignores the values unless virtual(8) delivers.
fn mailbox_table(planner: &mut Planner<'_>) -> (BTreeMap<String, String>, Vec<Entry>) {
    let postconf = &planner.host.postconf;
    let has_paths = matches!(postconf.get("virtual_transport").trim_end_matches(':'), "" | "virtual");
    let mut entries = planner.table("virtual_mailbox_maps");
    entries.retain(|entry| entry.key != "*" && !planner.domains.local.contains(&entry.key));
    let is_account = |entry: &Entry| planner.accounts.contains(&planner.domains.address(&entry.key));
    let (accounts, others): (Vec<_>, Vec<_>) = entries.into_iter().partition(is_account);

    let (mut listed, mut owners, mut aliases) = (BTreeMap::new(), HashMap::new(), Vec::new());
    for Entry { place, key, value } in accounts {
        let address = planner.domains.address(&key);
        planner.not_needed(&place, format!("{address} is an account"));
        if has_paths {
            listed.insert(address.clone(), format!("{}/{value}", postconf.get("virtual_mailbox_base")));
            owners.entry(value).or_insert(address);
        }
    }

    for entry in others {
        let owner = owners.get(&entry.value).cloned();
        let (address, targets) = (planner.domains.address(&entry.key), planner.old.virtuals.get(&entry.key));
        let is_redirected = targets.is_some();
        // Set-ups with catch-alls make each mailbox its own alias.
        let gets_mail = targets.is_none_or(|all| all.iter().any(|to| to.eq_ignore_ascii_case(&entry.key)));
        if gets_mail && (owner.is_some() || !entry.key.starts_with('@')) {
            planner
                .old
                .mailboxes
                .insert(entry.key.clone(), owner.clone().unwrap_or_else(|| planner.domains.target(&address)));
        }
        match owner {
            _ if is_redirected => planner.not_needed(&entry.place, format!("{address}: virtual_alias_maps decides")),
            Some(value) => aliases.push(Entry { value, ..entry }),
            None if planner.domains.twins.contains_key(&address) => {}
            None => {
                let text = format!(
                    "{} has no login in Dovecot, so its mail is refused; use `mailnode account add`",
                    entry.key
                );
                planner.not_carried(&entry.place, text);
            }
        }
    }
    (listed, aliases)
}

/// No account gets a store that is, or contains, that of another. Of several that have one path, it stays with the
/// only one whose name is in it.
fn drop_stores_of_others(planner: &mut Planner<'_>, users: &[User], all: &mut [Vec<(Store, String)>]) {
    let real = |place: &str| planner.host.files.locate(place).canonicalize().ok();
    let mut claims = BTreeMap::<PathBuf, BTreeSet<usize>>::new();
    for (index, stores) in all.iter().enumerate() {
        for path in stores.iter().filter_map(|(_, place)| real(place)) {
            claims.entry(path).or_default().insert(index);
        }
    }

    let other_owner = |index: usize, path: &PathBuf| {
        let is_named = |user: &&usize| {
            let names = [users[**user].login.as_str(), users[**user].address.split('@').next().unwrap_or_default()];
            path.iter().any(|part| names.iter().any(|name| part == *name))
        };
        let is_sole_name = claims.get(path).is_some_and(|all| all.iter().filter(is_named).eq([&index]));
        let within = claims.range(path.clone()..).take_while(|(other, _)| other.starts_with(path));
        let mut others = within.filter(|(other, _)| *other != path || !is_sole_name).flat_map(|(_, all)| all);
        others.find(|other| **other != index).map(|other| &users[*other].address)
    };

    let mut refused = Vec::new();
    for (index, stores) in all.iter_mut().enumerate() {
        stores.retain(|(_, place)| {
            let owner = real(place).and_then(|path| other_owner(index, &path));
            refused.extend(owner.map(|owner| (place.clone(), &users[index].address, owner)));
            owner.is_none()
        });
    }
    for (place, address, owner) in refused {
        let how = "to share mail, use `mailnode account share`";
        planner.error(&place, format!("not read for {address}, since it holds the mail of {owner}; {how}"));
    }
}

/// Whether mail lies at a path that Dovecot derives from the login's own name.
pub(super) fn has_own_mail(host: &Host, user: &User) -> bool {
    let name = user.login.split('@').next().unwrap_or_default();
    let is_own = |path: &str| path.split('/').any(|part| part == name || part == user.login);
    let has = |path: &str, folder: &str| host.files.has_content(&format!("{path}/{folder}")).unwrap_or(false);
    let stores = of_dovecot(host, user).unwrap_or_default();
    stores.iter().any(|(_, path)| is_own(path) && (has(path, "cur") || has(path, "new")))
}

pub(super) fn has_mail(host: &Host, user: &User) -> bool {
    let mut stores = of_dovecot(host, user).unwrap_or_default().into_iter().chain(of_postfix(host, user));
    // The home of a daemon may be `/`, or hold the mail of others.
    let is_own = |store: Store, path: &str| store != Store::Maildir || host.files.may_exist(&format!("{path}/cur"));
    stores.any(|(store, path)| is_own(store, &path) && host.files.has_content(&path).unwrap_or(false))
}

/// Whether there is mail among the stores.
fn carry(planner: &mut Planner<'_>, user: &User, stores: Vec<(Store, String)>) -> bool {
    let (host, mut taken, mut has_mail) = (planner.host, Vec::new(), false);
    let home = home(host, user);
    for (store, place) in stores {
        let path = host.files.locate(&place);
        // An inbox within the mail directory is read with it.
        let is_within = |(kind, known): &(Store, PathBuf)| *kind == store && path.starts_with(known);
        if store != Store::Sieve && taken.iter().any(is_within) {
            continue;
        }
        let own_path = || host.files.own_path(home.as_deref(), user.uid, &place);
        match host.files.has_content(&place).and_then(|has_content| has_content.then(own_path).transpose()) {
            Ok(None) => {}
            Err(error) => planner.error(&place, format!("cannot be read: {error}")),
            Ok(Some(None)) => planner.error(&place, "belongs or links to another user, and is not read"),
            Ok(Some(Some((real, owner)))) => {
                has_mail |= store != Store::Sieve;
                let remark = if store == Store::Mbox { "mbox files get new UIDs" } else { "" };
                let change = Change::Mail { address: user.address.clone(), store, path: real, owner };
                planner.carry_noting(&place, change, remark);
            }
        }
        taken.push((store, path));
    }
    has_mail
}

/// Dovecot's own answer, or else what its configuration and the operator say.
pub(super) fn home(host: &Host, user: &User) -> Option<String> {
    if user.answer == Answer::Known {
        return user.home.clone();
    }
    let userdbs = host.dovecot.all("userdb");
    let expanded = |template: &str| expand(template, &user.login, None);
    let overrides = userdbs.iter().filter_map(|userdb| userdb.get("override_fields")).flat_map(str::split_whitespace);
    let overriding = overrides.filter_map(|field| field.strip_prefix("home=")).find_map(expanded);
    let usual =
        || host.home.as_deref().or(userdbs.iter().find_map(|it| it.field("home"))).or(host.dovecot.get("mail_home"));
    overriding.or_else(|| user.home.clone()).or_else(|| expanded(usual()?))
}

/// The mail directory, then the inbox if it is elsewhere.
fn of_dovecot(host: &Host, user: &User) -> Result<Vec<(Store, String)>, String> {
    let dovecot = &host.dovecot;
    let home = home(host, user);
    let of_userdb = dovecot.all("userdb").into_iter().find_map(|userdb| userdb.field("mail"));
    let of_namespace = dovecot.all("namespace").into_iter().filter(|it| it.get("inbox") == Some("yes"));
    let location = of_namespace.filter_map(|it| it.get("location")).next().or(user.location.as_deref()).or(of_userdb);
    let (driver, paths) = match location.or(dovecot.get("mail_location")) {
        Some(location) => {
            let mut parts = location.split(':');
            let (driver, root) = (parts.next().unwrap_or_default(), parts.next());
            (driver, [root, parts.find_map(|part| part.strip_prefix("INBOX="))])
        }
        None => {
            // Without a setting, Dovecot looks for these two.
            let has_maildir = home.as_ref().is_some_and(|home| host.files.may_exist(&format!("{home}/Maildir")));
            let (driver, root) = if has_maildir { ("maildir", "~/Maildir") } else { ("mbox", "~/mail") };
            let root = dovecot.get("mail_path").or(home.as_ref().map(|_| root));
            let driver = dovecot.get("mail_driver").or(dovecot.get("mail_path").map(|_| "maildir")).unwrap_or(driver);
            (driver, [root, dovecot.get("mail_inbox_path")])
        }
    };
    let store = match driver {
        "maildir" => Store::Maildir,
        "mbox" => Store::Mbox,
        _ => return Err(format!("mail in the format {driver} cannot be read")),
    };
    let store_at = |template: &str| match expand(template, &user.login, home.as_deref()) {
        Some(path) => Ok((store, path)),
        None => Err(format!("the mail's path cannot be derived from {template}")),
    };
    paths.into_iter().flatten().filter(|path| path.starts_with(['/', '~', '%'])).map(store_at).collect()
}

/// Where local(8) delivers. Dovecot need not have looked there.
fn of_postfix(host: &Host, user: &User) -> Vec<(Store, String)> {
    let Some(home) = &user.system_home else { return Vec::new() };
    let (mailbox, spool) = (host.postconf.get("home_mailbox"), host.postconf.get("mail_spool_directory"));
    let slash = if spool.ends_with('/') { "/" } else { "" };
    let in_home = (!mailbox.is_empty()).then(|| format!("{home}/{mailbox}"));
    let spools = [&user.login].into_iter().chain(&user.other_logins).map(|login| format!("{spool}/{login}{slash}"));
    in_home.into_iter().chain(spools).map(|path| by_last_slash(&path)).collect()
}

fn by_last_slash(path: &str) -> (Store, String) {
    (if path.ends_with('/') { Store::Maildir } else { Store::Mbox }, path.to_owned())
}

/// The directory of scripts, and the active one if that directory's importer would not find it.
fn scripts(host: &Host, user: &User) -> Vec<String> {
    let dovecot = &host.dovecot;
    let personal = dovecot.all("sieve_script").into_iter().find(|it| it.get("type").is_none_or(|it| it == "personal"));
    let (directory, active) = match (personal, dovecot.within("plugin", "sieve")) {
        (Some(script), _) => (script.get("path"), script.get("active_path")),
        (None, Some(location)) => match location.trim_start_matches("file:").split_once(";active=") {
            Some((directory, active)) => (Some(directory), active.split(';').next()),
            None if location.ends_with(".sieve") => {
                (dovecot.within("plugin", "sieve_dir"), Some(location.trim_start_matches("file:")))
            }
            None => (Some(location.trim_start_matches("file:")), None),
        },
        (None, None) => (None, None),
    };
    let home = home(host, user);
    let paths = [directory.unwrap_or("~/sieve"), active.unwrap_or("~/.dovecot.sieve")];
    let [directory, active] = paths.map(|path| expand(path, &user.login, home.as_deref()));
    let is_found_anyway = |active: &String| {
        let beside = active.strip_suffix(".dovecot.sieve").map(|home| format!("{home}sieve"));
        beside == directory && host.files.locate(active).is_symlink()
    };
    let active = active.filter(|active| !is_found_anyway(active));
    directory.into_iter().chain(active).collect()
}
