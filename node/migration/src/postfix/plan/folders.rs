//! What Dovecot's configuration adds to the files of a store: the special uses of folders, and the form of POP3 ids.

use super::super::change::{Change, Store};
use super::super::parse::doveconf::Block;
use super::super::report::Status;
use super::Planner;
use crate::maildir::UidlFormat;
use node_server::admin::FolderUse;

const PLACE: &str = "dovecot pop3_uidl_format";
const AGAIN: &str = "POP3 clients that leave mail on the server will download it once more";
const SAVE: &str = "to avoid that, set `pop3_save_uidl = yes` in Dovecot, let each client connect, and import again";

/// The same for all logins.
#[derive(Clone, Default)]
pub struct FolderSettings {
    /// Names without the namespace's prefix.
    pub uses: Vec<(String, FolderUse)>,
    pub serves_pop3: bool,
    /// `None` without POP3, or if the ids cannot be computed.
    pub uidl_format: Option<UidlFormat>,
    /// The prefixes of the namespaces with the user's own mail.
    pub own_prefixes: Vec<String>,
    /// Those of shared, public and virtual namespaces, and of aliases.
    pub other_prefixes: Vec<String>,
    /// Settings, as `NAME=VALUE`, that keep Dovecot's programs from expunging mail, from opening that of others,
    /// and from recording a login.
    pub overrides: Vec<String>,
}

/// After the stores are planned.
pub(super) fn plan(planner: &mut Planner<'_>) {
    for namespace in planner.host.dovecot.all("namespace") {
        add_namespace(planner, namespace);
    }
    if planner.plan.folders.own_prefixes.is_empty() {
        planner.plan.folders.own_prefixes.push(String::new());
    }
    pop3_ids(planner);

    // Each version ignores or refuses the other's notation.
    let is_2_4 = planner.host.dovecot.get("dovecot_config_version").is_some();
    let no_last_login = if is_2_4 { "mail_plugins/last_login=no" } else { "plugin/last_login_dict=" };
    planner.plan.folders.overrides.push(no_last_login.to_owned());
}

fn add_namespace(planner: &mut Planner<'_>, namespace: &Block) {
    let is_virtual =
        ["location", "mail_driver"].iter().filter_map(|it| namespace.get(it)).any(|it| it.starts_with("virtual"));
    let is_private = namespace.get("type").is_none_or(|kind| kind == "private");
    let is_own = is_private && !is_virtual && namespace.get("alias_for").is_none();
    let prefix = namespace.get("prefix").unwrap_or_default();
    let (settings, path) = (&mut planner.plan.folders, format!("namespace/{}", namespace.name));

    if is_own {
        settings.own_prefixes.push(prefix.to_owned());
    } else {
        // A shared namespace has variables in its prefix.
        settings.other_prefixes.extend(prefix.split('%').next().filter(|it| !it.is_empty()).map(str::to_owned));
        settings.overrides.extend((!namespace.name.is_empty()).then(|| format!("{path}/disabled=yes")));
    }

    for mailbox in namespace.all("mailbox") {
        for name in ["autoexpunge", "autoexpunge_max_mails"] {
            if mailbox.get(name).is_some() && !namespace.name.is_empty() {
                planner.plan.folders.overrides.push(format!("{path}/mailbox/{}/{name}=0", mailbox.name));
            }
        }
        for attribute in mailbox.get("special_use").filter(|_| is_own).unwrap_or_default().split_whitespace() {
            special_use(planner, &mailbox.name, attribute);
        }
    }
}

fn special_use(planner: &mut Planner<'_>, name: &str, attribute: &str) {
    let place = format!("dovecot mailbox {name} special_use");
    let (role, here) = match attribute.to_ascii_lowercase().as_str() {
        "\\archive" => (FolderUse::Archive, "Archive"),
        "\\drafts" => (FolderUse::Drafts, "Drafts"),
        "\\junk" => (FolderUse::Junk, "Junk"),
        "\\sent" => (FolderUse::Sent, "Sent"),
        "\\trash" => (FolderUse::Trash, "Trash"),
        _ => {
            let effect = "clients show an ordinary folder; users who need it choose it in their client";
            return planner.not_carried(&place, format!("no folder has the use {attribute} here, so {effect}"));
        }
    };

    planner.plan.folders.uses.push((name.to_owned(), role));
    if name == here {
        planner.not_needed(&place, format!("{name} has the use {attribute} here too"));
    } else {
        let text = format!("{name} becomes the account's {attribute} folder, unless another with that use has mail");
        planner.plan.findings.add(Status::NotNeeded, &place, text);
    }
}

fn pop3_ids(planner: &mut Planner<'_>) {
    let dovecot = &planner.host.dovecot;
    let section = dovecot.all("protocol").into_iter().find(|section| section.name == "pop3");
    let set = section.and_then(|it| it.get("pop3_uidl_format")).or(dovecot.get("pop3_uidl_format"));
    if !serves_pop3(dovecot) {
        if set.is_some() {
            planner.not_needed(PLACE, "the host does not serve POP3");
        }
        return;
    }

    let text = set.unwrap_or(UidlFormat::DEFAULT);
    let format = UidlFormat::parse(text);
    let has_mbox = planner.plan.steps.iter().any(|step| matches!(step.change, Change::Mail { store: Store::Mbox, .. }));
    if has_mbox {
        let advice = "to avoid that, convert it to Maildir with `doveadm sync` and `pop3_save_uidl = yes` first";
        planner.not_carried(PLACE, format!("mail in mbox files gets new ids, so {AGAIN}; {advice}"));
    }
    if format.is_none() {
        planner.not_carried(PLACE, format!("ids of the form {text} cannot be computed, so {AGAIN}; {SAVE}"));
    } else if set.is_some() {
        planner.not_needed(PLACE, format!("messages in a Maildir keep their POP3 ids of the form {text}"));
    }

    planner.plan.folders.serves_pop3 = true;
    planner.plan.folders.uidl_format = format;
}

/// The default has POP3 in 2.3, and nothing in 2.4.
fn serves_pop3(dovecot: &Block) -> bool {
    match (dovecot.get("protocols"), dovecot.all("protocols").first()) {
        (Some(list), _) => list.split([' ', ',']).any(|name| name == "pop3"),
        (None, Some(section)) => section.get("pop3") == Some("yes"),
        (None, None) => {
            let is_set = |name: &str| dovecot.settings.iter().any(|(known, _)| known == name);
            !dovecot.blocks.is_empty() && !is_set("protocols") && !is_set("dovecot_config_version")
        }
    }
}
