//! Dovecot's default quota, and a line for each of its settings and sections. No line repeats a value but a path.

use super::super::change::Change;
use super::super::parse::doveconf::Block;
use super::super::parse::table::words;
use super::super::report::Status::{self, NotCarried, NotNeeded, Unsafe};
use super::accounts::User;
use super::verdicts::{DOVECOT, verdict};
use super::{Planner, Step, scripts};
use mail_core::units;
use node_server::accounts_file::passwd::Quota;

/// Another module gives these their lines.
const OF_FOLDERS: [&str; 3] = ["pop3_uidl_format", "special_use", "mailbox_special_use"];
/// Sections whose settings mean what they do at the top, for some connections.
const FILTERS: [&str; 3] = ["protocol", "remote", "local"];
const USUAL_PORTS: [&str; 8] = ["0", "110", "143", "465", "587", "993", "995", "4190"];

pub(super) fn plan(planner: &mut Planner<'_>, users: &[User]) {
    let mut quota = None;
    walk(planner, users, &planner.host.dovecot, "dovecot", &mut quota);
    if quota.is_none_or(|quota| quota == Quota::default()) {
        drop_quotas_without_limit(planner);
    }

    match quota {
        Some(quota) if enforces_quota(&planner.host.dovecot) => {
            planner.carry("dovecot quota", Change::Quota { of: "default".to_owned(), quota });
        }
        Some(_) => planner.not_needed("dovecot quota", "it was never enforced: no mail_plugins has quota"),
        None => {}
    }
}

/// They are exceptions only where the old host has a default limit. Otherwise they would override a later one here.
fn drop_quotas_without_limit(planner: &mut Planner<'_>) {
    for step in std::mem::take(&mut planner.plan.steps) {
        match step {
            Step { place, change: Change::Quota { of, quota }, .. } if quota == Quota::default() => {
                planner.not_needed(&place, format!("{of} had no limit, and needs no quota of its own"));
                planner.plan.unlimited.insert(of);
            }
            step => planner.plan.steps.push(step),
        }
    }
}

/// Whether any protocol loads the quota plugin.
pub(super) fn enforces_quota(block: &Block) -> bool {
    let is_listed = block.get("mail_plugins").is_some_and(|list| words(list).contains(&"quota"));
    is_listed || block.within("mail_plugins", "quota") == Some("yes") || block.blocks.iter().any(enforces_quota)
}

fn walk(planner: &mut Planner<'_>, users: &[User], block: &Block, place: &str, quota: &mut Option<Quota>) {
    for (name, value) in block.settings.iter().filter(|(name, _)| !OF_FOLDERS.contains(&name.as_str())) {
        if scripts::is_extra(name) && scripts::is_per_user(value) {
            scripts::report(planner, users, &format!("{place} {name}"), value);
            continue;
        }

        let is_short = block.kind == "quota" && !name.starts_with("quota_");
        let name = if is_short { format!("quota_{name}") } else { name.clone() };
        let (status, text) = match Quota::with_field(*quota, &name, value) {
            Some(changed) => {
                *quota = Some(changed);
                (NotNeeded, "see dovecot quota")
            }
            None if name.starts_with("quota") && !enforces_quota(&planner.host.dovecot) => {
                (NotNeeded, "no mail_plugins has quota")
            }
            None => verdict(DOVECOT, &name, value),
        };
        planner.plan.findings.add(status, &format!("{place} {name}"), text);
    }

    for inner in &block.blocks {
        let own_place = inner.place().replacen("dovecot", place, 1);
        if inner.kind == "passdb"
            && let Some(text) = restriction(planner, inner)
        {
            planner.widens(&own_place, text);
        }

        match inner.kind.as_str() {
            "plugin" => walk(planner, users, inner, place, quota),
            kind if kind == "quota" || FILTERS.contains(&kind) => {
                planner.not_needed(&own_place, "its settings are listed on their own");
                walk(planner, users, inner, &own_place, quota);
            }
            "namespace" if inner.get("inbox") == Some("yes") || inner.name == "inbox" => {
                inbox(planner, inner, &own_place);
            }
            "sieve_script" if let Some(location) = scripts::per_user_location(inner) => {
                scripts::report(planner, users, &own_place, &location);
            }
            "userdb" if planner.host.doveadm.is_some() => {
                planner.not_needed(&own_place, "Dovecot was asked for each login's home and quota");
            }
            _ => {
                let (status, text) = section(inner);
                planner.plan.findings.add(status, &own_place, text);
            }
        }
    }
}

fn inbox(planner: &mut Planner<'_>, namespace: &Block, place: &str) {
    let separator = namespace.get("separator").unwrap_or("/");
    if namespace.get("prefix").is_some() || separator != "/" {
        let text = "folder names change: they have no prefix, and / separates them; clear the IMAP path prefix in \
                    clients, and check the folders in their filters and in Sieve scripts";
        planner.not_carried(place, text);
    } else {
        planner.not_needed(place, "folders keep their names, with / between levels");
    }

    let mailboxes = namespace.all("mailbox");
    for mailbox in &mailboxes {
        let place = format!("{place} mailbox {}", mailbox.name);
        for (name, value) in mailbox.settings.iter().filter(|(name, _)| !OF_FOLDERS.contains(&name.as_str())) {
            match (name.trim_start_matches("mailbox_"), units::seconds(&value.replace(' ', ""))) {
                ("auto" | "comment", _) | ("autoexpunge", Some(0)) => {}
                ("autoexpunge", Some(seconds)) if !mailbox.name.contains(['*', '?']) => {
                    // A special use that several folders have would also empty the others.
                    let is_only =
                        |role: &&str| mailboxes.iter().filter(|it| it.get("special_use") == Some(role)).count() == 1;
                    let role = mailbox.get("special_use").filter(is_only);
                    let folder = role.map_or_else(|| mailbox.name.replace(separator, "/"), str::to_owned);
                    let item = format!("{folder}={}", units::duration_text(seconds));
                    planner.set(&place, "folder-retention", item, "counted from the import; flagged mail stays");
                }
                _ => {
                    let (status, text) = verdict(DOVECOT, name, value);
                    planner.plan.findings.add(status, &place, format!("{name}: {text}"));
                }
            }
        }
    }
}

/// Whom a passdb has kept out, beyond what the lines of a passwd-file say.
fn restriction(planner: &Planner<'_>, passdb: &Block) -> Option<&'static str> {
    if passdb.get("deny") == Some("yes") && passdb.driver() != "passwd-file" {
        return Some("the users that it denies cannot be listed, and can log in again; use `mailnode account disable`");
    }

    // Dovecot 2.3 has the query in a file, and 2.4 in the section.
    let file = passdb.get("args").filter(|_| matches!(passdb.driver(), "sql" | "ldap"));
    let queries = file.and_then(|path| planner.host.files.text(path).ok()).unwrap_or_default();
    let lines = queries.lines().filter(|line| !line.trim_start().starts_with('#'));
    let settings = passdb.blocks.iter().chain([passdb]).flat_map(|block| &block.settings);
    let mut texts = lines.chain(settings.flat_map(|(name, value)| [name.as_str(), value.as_str()]));
    let names_networks = texts.any(|text| text.contains("allow_nets") || text.contains("allow_real_nets"));
    names_networks.then_some("allow_nets has no equivalent; access gets wider: passwords now work from every network")
}

fn section(block: &Block) -> (Status, &'static str) {
    match (block.kind.as_str(), block.driver()) {
        ("passdb", _) if block.get("master") == Some("yes") => {
            (NotCarried, "create an account for each master user, and name it in the setting `master-user`")
        }
        ("passdb", "pam" | "shadow" | "passwd") => (
            NotNeeded,
            "the users of /etc/passwd come with their passwords; for others, or to follow later changes, \
             use `mailnode auth add pam --adopt`",
        ),
        ("passdb" | "userdb", "passwd-file") | ("userdb", "passwd" | "static" | "prefetch") => {
            (NotNeeded, "its users are listed on their own")
        }
        ("passdb", "sql") => (
            NotCarried,
            "passwords in SQL are not read; unless the accounts are here, run `mariadb --batch --raw DATABASE -e \
             'SELECT username, password AS hash, active FROM mailbox' | mailnode account import -`, then this import \
             with --merge-all",
        ),
        ("passdb", "ldap") => (
            NotCarried,
            "passwords in LDAP are not read; unless the accounts are here, run `mailnode auth add ldap` and \
             `mailnode auth sync`, then this import with --merge-all",
        ),
        ("passdb", _) => (NotCarried, "its users cannot be listed; use `mailnode account import`"),
        ("userdb", _) => {
            (NotCarried, "homes and quotas in it are not read; use `mailnode import maildir` and `mailnode quota set`")
        }
        ("namespace", _) => {
            (NotCarried, "its mail is not read; import it into an account, and use `mailnode account share`")
        }
        ("sieve_script", _) if block.get("type").is_some_and(|kind| kind != "personal") => {
            (Unsafe, "this script no longer runs; use `mailnode sieve global set`")
        }
        ("sieve_script", _) => (NotNeeded, "the users' scripts are listed on their own"),
        ("service", _) => service(block),
        (kind, _) => {
            // Dovecot 2.4 writes a list as a section of `ITEM = yes`.
            let items = block.settings.iter().filter(|(_, value)| value == "yes").map(|(name, _)| name.as_str());
            verdict(DOVECOT, kind, &Vec::from_iter(items).join(" "))
        }
    }
}

fn service(block: &Block) -> (Status, &'static str) {
    let mut ports = block.blocks.iter().filter_map(|listener| listener.get("port"));
    if block.name.ends_with("-login") && ports.any(|port| !USUAL_PORTS.contains(&port)) {
        (NotCarried, "clients on its unusual port cannot connect; set them to the standard one")
    } else if block.get("executable").is_some_and(|command| command.contains("script-login")) {
        (Unsafe, "this script no longer runs at login; check whether it refused users or changed their settings")
    } else {
        (NotNeeded, "it concerns how Dovecot itself works")
    }
}
