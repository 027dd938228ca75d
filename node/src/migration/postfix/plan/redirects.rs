//! Aliases, forwardings and catch-alls. Postfix asks `virtual`, then `aliases`, then `.forward`; an entry that names
//! its own address passes the mail on to the next of these.

use super::super::super::aliases;
use super::super::change::Change;
use super::super::parse::table::{Entry, Table, words};
use super::Planner;
use super::accounts::User;
use mail_api::admin::Forwarding;
use std::collections::BTreeMap;

const NO_PIPES: &str =
    "mailnode runs no commands and writes no files; use Sieve, or a route to the program's LMTP port";

/// By address: the place of the entry, and its targets. Without targets, the mail is discarded.
type Redirects = BTreeMap<String, (String, Vec<String>)>;

pub(super) fn plan(planner: &mut Planner<'_>, users: &[User]) {
    let mut all = Redirects::new();
    for entry in planner.table("virtual_alias_maps") {
        virtual_entry(planner, &mut all, &entry);
    }
    for word in words(&planner.host.postconf.get("alias_maps")) {
        match Table::of(word) {
            Table::Text(path) => aliases_file(planner, &mut all, path, users),
            Table::Other("nis") => planner.not_carried("alias_maps", "aliases in NIS, if there are any, are not read"),
            _ => {
                for entry in planner.one_table("alias_maps", word) {
                    virtual_entry(planner, &mut all, &entry);
                }
            }
        }
    }
    let root = planner.domains.address("root");
    let homes =
        users.iter().filter(|user| user.is_system).filter_map(|user| Some((&user.address, user.home.as_deref()?)));
    for (address, home) in homes.chain([(&root, "/root")]) {
        forward_file(planner, &mut all, address, home);
    }
    replace_root(planner, &mut all, &root);
    for (address, (place, targets)) in all {
        carry(planner, &place, address, targets);
    }
}

fn add(planner: &mut Planner<'_>, all: &mut Redirects, place: &str, address: String, targets: Vec<String>) {
    match all.get_mut(&address) {
        Some((earlier, known)) if known.contains(&address) => {
            known.retain(|target| *target != address && !targets.contains(target));
            known.extend(targets);
            *earlier = format!("{earlier}, {place}");
        }
        Some((earlier, _)) => planner.not_needed(place, format!("{address}: {earlier} decides")),
        None => {
            all.insert(address, (place.to_owned(), targets));
        }
    }
}

fn virtual_entry(planner: &mut Planner<'_>, all: &mut Redirects, entry: &Entry) {
    let Entry { place, key, value } = entry;
    if planner.domains.local.contains(&planner.domains.domain(key)) && key.contains('.') {
        return;
    }
    let (address, typed) = (planner.domains.address(key), words(value));
    let targets: Vec<String> = typed.iter().map(|target| planner.domains.target(target)).collect();
    let domain = address.strip_prefix('@').map(str::to_owned);
    match (domain, targets.as_slice()) {
        (_, []) => planner.error(place, format!("{key} has no target")),
        _ if key == "*" || !planner.domains.is_local(&address) => {
            planner
                .not_carried(place, format!("{key} is not in a local domain, and other addresses are not rewritten"));
        }
        (Some(_), [target]) if *target == address => planner.not_needed(place, format!("{key} leads to itself")),
        (Some(domain), [target]) => match target.strip_prefix('@') {
            Some(other) if planner.domains.is_local(other) => {
                planner.carry(place, Change::DomainAlias { domain, target: other.to_owned() });
            }
            Some(_) => planner.not_carried(place, "only a local domain can have an alias; use a relay: route"),
            None => {
                let change = Change::CatchAll { domain, target: target.clone() };
                planner.carry_noting(place, change, "accounts and aliases come first");
            }
        },
        (Some(_), _) => planner.not_carried(place, "a catch-all has one target; give it an alias that has them all"),
        (None, _) => {
            // virtual(5): `@otherdomain` is the same user there.
            let user = address.rsplit_once('@').map_or("", |(user, _)| user);
            let complete =
                |target: &String| if target.starts_with('@') { format!("{user}{target}") } else { target.clone() };
            let targets = targets.iter().map(complete).collect();
            add(planner, all, place, address, targets);
        }
    }
}

fn aliases_file(planner: &mut Planner<'_>, all: &mut Redirects, path: &str, users: &[User]) {
    let file = match aliases::read(&planner.host.files.locate(path)) {
        Ok(file) => file,
        Err(error) => return planner.error(path, format!("cannot be read: {error}")),
    };
    for skipped in &file.skipped {
        planner.not_carried(&format!("{path}:{}", skipped.line), format!("{}: {}", skipped.text, skipped.reason));
    }
    for entry in &file.entries {
        let (place, address) = (format!("{path}:{}", entry.line), planner.domains.address(&entry.name));
        let is_virtual = |user: &User| user.address == address && !user.is_system;
        if !planner.domains.has_system_users && users.iter().any(is_virtual) {
            planner.not_needed(&place, format!("{address} is an account, to which this file did not apply"));
        } else if entry.discards || !entry.targets.is_empty() {
            let targets = entry.targets.iter().map(|target| planner.domains.target(target.trim_start_matches('\\')));
            let targets = targets.collect();
            add(planner, all, &place, address, targets);
        }
    }
}

fn forward_file(planner: &mut Planner<'_>, all: &mut Redirects, address: &str, home: &str) {
    let (path, files) = (format!("{home}/.forward"), &planner.host.files);
    if !files.may_exist(&path) {
        return;
    }
    if files.leaves_home(home, &path) {
        return planner.error(&path, "links to the files of another user, and is not followed");
    }
    let (text, mut targets, mut discards) = (planner.read(&path).unwrap_or_default(), Vec::new(), false);
    for (number, line) in (1_usize..).zip(text.lines()).filter(|(_, line)| !line.trim_start().starts_with('#')) {
        let is_command = line.trim_start().starts_with('|');
        let mut typed = if is_command { vec![line.trim()] } else { words(line) };
        // The other words belong to display names.
        if !is_command && line.contains('<') {
            typed.retain(|word| word.contains(['@', '\\', '|', '/']));
        }
        for word in typed.into_iter().map(|word| word.trim_matches(['"', '\\', '<', '>'])) {
            let target = if word == "/dev/null" {
                discards = true;
                continue;
            } else if word.starts_with(['|', '/', '~', ':']) {
                planner.not_carried(&format!("{path}:{number}"), format!("{NO_PIPES}; the mailbox gets this mail"));
                address.to_owned()
            } else {
                planner.domains.target(word)
            };
            if !targets.contains(&target) {
                targets.push(target);
            }
        }
    }
    if discards || !targets.is_empty() {
        add(planner, all, &path, address.to_owned(), targets);
    }
}

/// root has no account. If nothing redirects its mail, what leads to it goes to the postmaster.
fn replace_root(planner: &mut Planner<'_>, all: &mut Redirects, root: &str) {
    let is_redirected =
        all.get(root).is_some_and(|(_, targets)| targets.is_empty() || targets.iter().any(|it| it != root));
    if is_redirected || planner.accounts.contains(root) {
        return;
    }
    let postmaster = planner.domains.address("postmaster");
    for target in all.values_mut().flat_map(|(_, targets)| targets).filter(|target| target.as_str() == root) {
        target.clone_from(&postmaster);
    }
}

fn carry(planner: &mut Planner<'_>, place: &str, address: String, mut targets: Vec<String>) {
    if targets.is_empty() {
        return planner.set(place, "route", format!("{address}=discard"), "");
    }
    let (keeps_copy, is_account) = (targets.contains(&address), planner.accounts.contains(&address));
    targets.retain(|target| *target != address);
    if targets.is_empty() && address.starts_with("postmaster@") && !is_account {
        planner.not_needed(place, format!("{address} goes to the oldest administrator, since root has no account"));
    } else if targets.is_empty() {
        planner.not_needed(place, format!("{address} leads to itself"));
    } else if is_account {
        planner.carry(place, Change::Forward { address, forward: Forwarding { targets, keeps_copy } });
    } else if keeps_copy && !address.starts_with("root@") && !address.starts_with("postmaster@") {
        // An alias would take the name of an account that is still to come from SQL or LDAP.
        let how = "create the account, then use `mailnode account forward`";
        planner.not_carried(place, format!("{address} keeps a copy, but is no account; {how}"));
    } else {
        planner.carry(place, Change::Alias { address, targets });
    }
}
