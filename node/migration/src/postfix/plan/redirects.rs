//! Aliases, forwardings and catch-alls. Postfix asks `virtual`, then `aliases`, then `.forward`; an entry that names
//! its own address passes the mail on to the next of these.

use super::super::super::aliases;
use super::super::change::Change;
use super::super::parse::table::{Entry, Table, words};
use super::Planner;
use super::accounts::User;
use super::domains::Domains;
use super::expected::{self, End};
use mail_api::admin::Forwarding;
use std::collections::{BTreeMap, BTreeSet};

const NO_PIPES: &str =
    "mailnode runs no commands and writes no files; use Sieve, or a route to the program's LMTP port";

/// By address: the place of the entry, and its targets. Without targets, the mail is discarded.
type Redirects = BTreeMap<String, (String, Vec<String>)>;

pub(super) fn read_virtual_table(planner: &mut Planner<'_>) -> Vec<Entry> {
    let mut entries = planner.table("virtual_alias_maps");
    for entry in &mut entries {
        // Virtualmin writes a Unix user with an @ in its name so.
        entry.value = entry.value.replace("\\@", "@");
        planner.old.virtuals.insert(entry.key.clone(), words(&entry.value).into_iter().map(str::to_owned).collect());
    }
    entries
}

pub(super) fn plan(planner: &mut Planner<'_>, users: &[User], virtuals: Vec<Entry>) {
    let mut all = Redirects::new();
    virtual_table(planner, &mut all, virtuals);
    let is_forwarded = |user: &&User| {
        user.is_system && all.get(&user.address).is_some_and(|(_, to)| to.iter().any(|it| *it != user.address))
    };
    let forwarded: BTreeSet<String> = users.iter().filter(is_forwarded).map(|user| user.address.clone()).collect();
    for word in words(&planner.host.postconf.get("alias_maps")) {
        match Table::of(word) {
            Table::Text(path) if planner.host.files.may_exist(path) || planner.in_index(word).is_none() => {
                aliases_file(planner, &mut all, path, users, &forwarded);
            }
            Table::Other("nis") => planner.not_carried("alias_maps", "aliases in NIS, if there are any, are not read"),
            _ => {
                for entry in planner.one_table("alias_maps", word) {
                    let targets = words(&entry.value).into_iter().map(|target| target.trim_matches('"'));
                    let (programs, targets): (Vec<_>, Vec<_>) = targets.partition(|it| it.starts_with(['|', '/', ':']));
                    let written = programs.iter().map(|_| "|").chain(targets.iter().copied()).map(str::to_owned);
                    planner.old.aliases.entry(entry.key.clone()).or_insert(written.collect());
                    if !programs.is_empty() {
                        planner.not_carried(&entry.place, format!("{}: {NO_PIPES}", entry.key));
                    }
                    if !targets.is_empty() {
                        virtual_entry(planner, &mut all, &Entry { value: targets.join(" "), ..entry.clone() });
                    }
                }
            }
        }
    }
    let root = planner.domains.address("root");
    let homes = users.iter().filter_map(|user| Some((&user.address, user.system_home.as_deref()?)));
    for (address, home) in homes.chain([(&root, "/root")]) {
        forward_file(planner, &mut all, address, home);
    }
    for (twin, account) in &planner.domains.twins {
        all.entry(twin.clone()).or_insert_with(|| (twin.clone(), vec![account.clone()]));
    }
    keep_local_names(planner, &mut all);
    replace_root(planner, &mut all, &root);
    let is_outside = |target: &String| !planner.domains.is_local(target);
    if planner.host.postconf.get("recipient_delimiter") == "+" && all.values().any(|(_, to)| to.iter().any(is_outside))
    {
        planner.not_carried("propagate_unmatched_extensions", "a +tag is not passed on to targets at other servers");
    }
    for (address, (place, targets)) in all {
        carry(planner, &place, address, targets);
    }
}

/// Here the other names of `mydestination` are aliases of the default domain. So `help@int.example.org` would follow
/// the virtual table's `help@example.org`, which Postfix did not apply to it. It gets an entry of its own.
fn keep_local_names(planner: &Planner<'_>, all: &mut Redirects) {
    let domains = &planner.domains;
    let others = Vec::from_iter(domains.destinations.iter().filter(|it| domains.domain(it) != domains.default));
    for name in planner.old.virtuals.keys().filter_map(|key| key.strip_suffix(&format!("@{}", domains.default))) {
        let shadowing = expected::ends(planner, &domains.address(name));
        for domain in &others {
            let address = format!("{name}@{domain}");
            let ends = expected::ends(planner, &address);
            if name.is_empty() || ends == shadowing || all.contains_key(&address) {
                continue;
            }
            let targets = Vec::from_iter(ends.into_iter().filter_map(|end| match end {
                End::Mailbox(to) | End::Outside(to) => Some(to),
                End::Postmaster => Some(domains.address("root")),
                End::Program => None,
            }));
            if !targets.is_empty() {
                all.insert(address, ("alias_maps".to_owned(), targets));
            }
        }
    }
}

fn virtual_table(planner: &mut Planner<'_>, all: &mut Redirects, mut entries: Vec<Entry>) {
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
    let targets: Vec<String> = typed.iter().map(|target| target_of(planner, &address, target)).collect();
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
                planner.carry_noting(place, change, "accounts and aliases come first; it may send as the rest");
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

/// A target in `mydestination` passes the mail on to the local user of that name. If that is the entry's own address
/// here, as for `help@example.org help@int.example.org`, the entry names itself.
fn target_of(planner: &Planner<'_>, address: &str, typed: &str) -> String {
    let (domains, target) = (&planner.domains, planner.domains.target(typed));
    let (name, domain) = target.rsplit_once('@').unwrap_or_default();
    let is_passed_on = domains.destinations.contains(domain) && !planner.old.virtuals.contains_key(&target);
    if is_passed_on && domains.target(&domains.address(name)) == address { address.to_owned() } else { target }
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
    let earlier = BTreeSet::from_iter(planner.old.aliases.keys().cloned());
    for skipped in &file.skipped {
        let name = skipped.text.split(':').next().unwrap_or_default().trim();
        planner.plan.skipped.insert(planner.domains.address(name));
        let is_repeat = file.entries.iter().any(|it| it.name.eq_ignore_ascii_case(name) && it.line != skipped.line);
        if !is_repeat && !name.contains(char::is_whitespace) {
            planner.old.aliases.entry(name.to_lowercase()).or_default().push("|".to_owned());
        }
        planner.not_carried(&format!("{path}:{}", skipped.line), format!("{}: {}", skipped.text, skipped.reason));
    }
    for entry in &file.entries {
        let (place, address) = (format!("{path}:{}", entry.line), planner.domains.address(&entry.name));
        let name = entry.name.to_lowercase();
        if !earlier.contains(&name) {
            planner.old.aliases.entry(name).or_default().extend(entry.targets.iter().cloned());
        }
        let is_virtual = |user: &User| user.address == address && !user.is_system;
        if !planner.domains.has_system_users && users.iter().any(is_virtual) {
            planner.not_needed(&place, format!("{address} is an account, to which this file did not apply"));
        } else if entry.discards || !entry.targets.is_empty() {
            let targets = entry.targets.iter().map(|target| target_of(planner, &address, target));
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
                target_of(planner, address, word)
            };
            // The line above names a command, and its mail stays in the mailbox.
            let written = if word.starts_with(['|', '/', '~', ':']) {
                address.split('@').next().unwrap_or_default()
            } else {
                word
            };
            planner.old.forwards.entry(address.to_owned()).or_default().push(written.to_owned());
            if !targets.contains(&target) {
                targets.push(target);
            }
        }
    }
    if discards || !targets.is_empty() {
        planner.old.forwards.entry(address.to_owned()).or_default();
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
