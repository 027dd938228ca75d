//! Finds the mail and the Sieve scripts of each user.

use super::super::change::{Change, Store};
use super::super::parse::doveconf::{Block, expand};
use super::accounts::User;
use super::{Host, Planner};
use std::collections::BTreeMap;

/// Accounts without mail that the report names: enough to notice a wrong path.
const EMPTY_NAMED_MAX: usize = 20;

pub(super) fn plan(planner: &mut Planner<'_>, users: &[User]) {
    let host = planner.host;
    let mut listed = BTreeMap::new();
    for entry in planner.table("virtual_mailbox_maps") {
        let address = planner.domains.address(&entry.key);
        if planner.accounts.contains(&address) {
            planner.not_needed(&entry.place, format!("{address} is an account"));
            listed.insert(address, format!("{}/{}", host.postconf.get("virtual_mailbox_base"), entry.value));
        } else if !planner.domains.local.contains(&entry.key) {
            planner.not_carried(
                &entry.place,
                format!("{} has no login in Dovecot; use `mailnode account add`", entry.key),
            );
        }
    }
    let mut empty = Vec::new();
    for user in users {
        let mut stores: Vec<(Store, String)> = Vec::new();
        match of_dovecot(host, user) {
            Ok(found) => stores.extend(found),
            Err(reason) => planner.not_carried(&user.address, format!("{reason}; use `mailnode import imap-accounts`")),
        }
        stores.extend(of_postfix(host, user));
        stores.extend(listed.get(&user.address).map(|path| by_last_slash(path)));
        stores.extend(scripts(host, user).into_iter().map(|path| (Store::Sieve, path)));
        if !carry(planner, user, stores) {
            empty.push(user.address.as_str());
        }
    }
    if !empty.is_empty() {
        let more = empty.len().saturating_sub(EMPTY_NAMED_MAX);
        empty.truncate(EMPTY_NAMED_MAX);
        let more = if more == 0 { String::new() } else { format!(" and {more} more") };
        let how = "if there is some, use `mailnode import maildir`";
        planner.not_carried("accounts", format!("no mail was found for {}{more}; {how}", empty.join(", ")));
    }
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
    let home = home(&host.dovecot, user);
    for (store, place) in stores {
        let path = host.files.locate(&place);
        // An inbox within the mail directory is read with it.
        let is_within = |(kind, known): &(Store, std::path::PathBuf)| *kind == store && path.starts_with(known);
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

fn home(dovecot: &Block, user: &User) -> Option<String> {
    let of_userdb = || dovecot.all("userdb").into_iter().find_map(|userdb| userdb.field("home"));
    user.home.clone().or_else(|| expand(of_userdb().or(dovecot.get("mail_home"))?, &user.login, None))
}

/// The mail directory, then the inbox if it is elsewhere.
fn of_dovecot(host: &Host, user: &User) -> Result<Vec<(Store, String)>, String> {
    let dovecot = &host.dovecot;
    let home = home(dovecot, user);
    let of_userdb = dovecot.all("userdb").into_iter().find_map(|userdb| userdb.field("mail"));
    let location = user.location.as_deref().or(of_userdb).or(dovecot.within("namespace", "location").filter(|_| {
        dovecot.all("namespace").iter().all(|it| it.get("location").is_none() || it.get("inbox") == Some("yes"))
    }));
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
    let Some(home) = user.home.as_ref().filter(|_| user.is_system) else { return Vec::new() };
    let (mailbox, spool) = (host.postconf.get("home_mailbox"), host.postconf.get("mail_spool_directory"));
    let slash = if spool.ends_with('/') { "/" } else { "" };
    let in_home = (!mailbox.is_empty()).then(|| format!("{home}/{mailbox}"));
    in_home.into_iter().chain([format!("{spool}/{}{slash}", user.login)]).map(|path| by_last_slash(&path)).collect()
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
    let home = home(dovecot, user);
    let paths = [directory.unwrap_or("~/sieve"), active.unwrap_or("~/.dovecot.sieve")];
    let [directory, active] = paths.map(|path| expand(path, &user.login, home.as_deref()));
    let is_found_anyway = |active: &String| {
        let beside = active.strip_suffix(".dovecot.sieve").map(|home| format!("{home}sieve"));
        beside == directory && host.files.locate(active).is_symlink()
    };
    let active = active.filter(|active| !is_found_anyway(active));
    directory.into_iter().chain(active).collect()
}
