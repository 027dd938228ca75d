//! Aliases, forwardings and catch-alls. Postfix asks `virtual`, then `aliases`, then `.forward`; an entry that names
//! its own address passes the mail on to the next of these.

use super::super::super::aliases;
use super::super::change::Change;
use super::super::parse::table::{Entry, Table, words};
use super::Planner;
use super::accounts::User;
use super::domains::Domains;
use mail_api::admin::Forwarding;
use std::collections::{BTreeMap, BTreeSet};

const NO_PIPES: &str =
    "mailnode runs no commands and writes no files; use Sieve, or a route to the program's LMTP port";

/// By address: the place of the entry, and its targets. Without targets, the mail is discarded.
type Redirects = BTreeMap<String, (String, Vec<String>)>;

pub(super) fn plan(planner: &mut Planner<'_>, users: &[User]) {
    let mut all = Redirects::new();
    virtual_table(planner, &mut all);
    let is_forwarded = |user: &&User| {
        user.is_system && all.get(&user.address).is_some_and(|(_, to)| to.iter().any(|it| *it != user.address))
    };
    let forwarded: BTreeSet<String> = users.iter().filter(is_forwarded).map(|user| user.address.clone()).collect();
    for word in words(&planner.host.postconf.get("alias_maps")) {
        match Table::of(word) {
            Table::Text(path) => aliases_file(planner, &mut all, path, users, &forwarded),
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

fn virtual_table(planner: &mut Planner<'_>, all: &mut Redirects) {
    let mut entries = planner.table("virtual_alias_maps");
    // virtual(5) asks for the whole address, then for the user. The machine's names did not mean the default domain.
    let is_machines = |domains: &Domains, key: &str| key.rsplit_once('@').is_some_and(|it| domains.is_collapsed(it.1));
    entries.sort_by_key(|entry| (is_machines(&planner.domains, &entry.key), !entry.key.contains('@')));
    for entry in entries {
        let (Entry { place, key, .. }, address) = (&entry, planner.domains.address(&entry.key));
        let is_taken = all.contains_key(&address) || planner.accounts.contains(&address) || key.starts_with('@');
        if is_taken && is_machines(&planner.domains, key) {
            planner.not_carried(place, format!("{key} means {address} here, whose mail this entry did not get"));
        } else if let Some((earlier, _)) = all.get(&address) {
            planner.not_needed(place, format!("{address}: {earlier} decides"));
        } else {
            virtual_entry(planner, all, &entry);
        }
    }
    // Postfix chose the transport after this table. Here the route of an address would come first.
    let is_replaced = |address: &str| all.get(address).is_some_and(|(_, to)| to.iter().all(|it| it != address));
    for step in std::mem::take(&mut planner.plan.steps) {
        match &step.change {
            Change::Setting { name: "route", item } if item.split_once('=').is_some_and(|it| is_replaced(it.0)) => {
                planner.not_needed(&step.place, format!("{}: virtual_alias_maps decides", step.change));
            }
            _ => planner.plan.steps.push(step),
        }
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

/// `forwarded` are the system users that the virtual table redirects.
fn aliases_file(
    planner: &mut Planner<'_>,
    all: &mut Redirects,
    path: &str,
    users: &[User],
    forwarded: &BTreeSet<String>,
) {
    let file = match aliases::read(&planner.host.files.locate(path)) {
        Ok(file) => file,
        Err(error) => return planner.error(path, format!("cannot be read: {error}")),
    };
    if !planner.domains.has_system_users && !file.entries.is_empty() {
        let domain = planner.domains.default.clone();
        planner.not_carried(path, format!("its names now also get mail at {domain}, and come before a catch-all"));
    }
    for skipped in &file.skipped {
        let name = skipped.text.split(':').next().unwrap_or_default().trim();
        planner.plan.skipped.insert(planner.domains.address(name));
        planner.not_carried(&format!("{path}:{}", skipped.line), format!("{}: {}", skipped.text, skipped.reason));
    }
    for entry in &file.entries {
        let (place, address) = (format!("{path}:{}", entry.line), planner.domains.address(&entry.name));
        let is_virtual = |user: &User| user.address == address && !user.is_system;
        if !planner.domains.has_system_users && users.iter().any(is_virtual) {
            planner.not_needed(&place, format!("{address} is an account, to which this file did not apply"));
        } else if entry.discards || !entry.targets.is_empty() {
            let targets = entry.targets.iter().map(|target| planner.domains.target(target.trim_start_matches('\\')));
            let targets: Vec<String> = targets.collect();
            for target in targets.iter().filter(|target| forwarded.contains(*target) && **target != address) {
                let text = format!("mail to {address} follows the forwarding of {target} here; Postfix did not");
                planner.not_carried(&place, text);
            }
            add(planner, all, &place, address, targets);
        }
    }
}

fn forward_file(planner: &mut Planner<'_>, all: &mut Redirects, address: &str, home: &str) {
    let (path, files) = (format!("{home}/.forward"), &planner.host.files);
    if !files.may_exist(&path) {
        return;
    }
    let text = match files.own_text(home, &path) {
        Ok(Some(text)) => text,
        Ok(None) => return planner.not_carried(&path, "everybody may write to it, or it links to another user's file"),
        Err(error) => return planner.error(&path, format!("cannot be read: {error}")),
    };
    let (mut targets, mut discards) = (Vec::new(), false);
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
    let catch_alls = planner.plan.steps.iter_mut().filter_map(|step| match &mut step.change {
        Change::CatchAll { target, .. } => Some(target),
        _ => None,
    });
    let targets = all.values_mut().flat_map(|(_, targets)| targets).chain(catch_alls);
    for target in targets.filter(|target| target.as_str() == root) {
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
