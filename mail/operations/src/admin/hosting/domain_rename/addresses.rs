//! Moves a domain's accounts, aliases and removed accounts, and updates the rows that name them.

use super::plan::{Change, Changes, Obstacles, Rename};
use model::directory::DirectoryCommand::*;
use model::directory::aliases::{self, Senders};
use model::directory::forward::{self, Forward};
use model::directory::inventory::departure;
use model::directory::inventory::homes::{self, Home};
use model::directory::inventory::ties::Tie;
use model::directory::row::AccountRow;
use model::directory::{domain_of, undelete, view};
use model::{AccountId, Read, ReadError, UnixMillis};
use std::collections::BTreeSet;

/// An alias of the old domain.
struct Alias {
    old: String,
    new: String,
    targets: Vec<String>,
    senders: Option<Senders>,
    progress: Progress,
}

/// What is at an alias's new address.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Progress {
    /// Nothing, or an alias for the old address alone.
    Absent,
    /// An equal alias, or the only target of this one.
    Arrived,
    /// Nothing, and this alias leads only there.
    DeadEnd,
    Taken,
}

pub fn accounts_in(rows: &dyn Read, domain: &str) -> Result<Vec<(AccountId, AccountRow)>, ReadError> {
    Ok(view::accounts(rows)?.into_iter().filter(|(_, row)| domain_of(&row.address) == domain).collect())
}

fn old_aliases(rename: &Rename, rows: &dyn Read) -> Result<Vec<Alias>, ReadError> {
    let mut found = Vec::new();
    for (old, row) in view::aliases(rows)? {
        let Some(new) = rename.counterpart(&old) else { continue };
        let senders = aliases::senders(rows, &old)?;
        let alias = Alias { old, new, targets: row.targets, senders, progress: Progress::Absent };
        found.push(Alias { progress: progress(rename, rows, &alias)?, ..alias });
    }
    Ok(found)
}

fn progress(rename: &Rename, rows: &dyn Read, alias: &Alias) -> Result<Progress, ReadError> {
    let only_passes_on = alias.targets == [alias.new.as_str()] && alias.senders.is_none();
    let Some(other) = view::alias(rows, &alias.new)? else {
        return Ok(match (view::account_id(rows, &alias.new)?, only_passes_on) {
            (None, false) => Progress::Absent,
            (None, true) => Progress::DeadEnd,
            (Some(_), false) => Progress::Taken,
            (Some(_), true) => Progress::Arrived,
        });
    };

    let renamed = |entries: &[String]| BTreeSet::from_iter(entries.iter().map(|entry| rename.renamed(entry)));
    let comparable = |senders: &Option<Senders>| {
        senders.clone().map(|senders| Senders { listed: renamed(&Vec::from_iter(senders.listed)), ..senders })
    };
    let other_senders = aliases::senders(rows, &alias.new)?;
    let has_same_senders = comparable(&other_senders) == comparable(&alias.senders);
    let leads_back = other.targets == [alias.old.as_str()];
    Ok(if has_same_senders && renamed(&other.targets) == renamed(&alias.targets) {
        Progress::Arrived
    } else if leads_back && (has_same_senders || other_senders.is_none()) {
        Progress::Absent
    } else if only_passes_on {
        Progress::Arrived
    } else {
        Progress::Taken
    })
}

pub fn obstacles(rename: &Rename, rows: &dyn Read) -> Obstacles {
    let mut found = Vec::new();
    for (_, AccountRow { address: old, .. }) in accounts_in(rows, &rename.old)? {
        let new = rename.renamed(&old);
        let is_other_alias = view::alias(rows, &new)?.is_some_and(|alias| alias.targets != [old.as_str()]);
        if is_other_alias || view::account_id(rows, &new)?.is_some() {
            found.push(format!("both {old} and {new} exist"));
        }
    }

    for Alias { old, new, progress, .. } in old_aliases(rename, rows)? {
        match progress {
            Progress::Taken => found.push(format!("both {old} and {new} exist")),
            Progress::DeadEnd => found.push(format!("{old} leads only to {new}, which is no account or alias here")),
            Progress::Absent | Progress::Arrived => {}
        }
    }
    Ok(found)
}

pub fn move_accounts(rename: &Rename, rows: &dyn Read) -> Changes {
    let change = |(_, AccountRow { address: old, .. })| {
        let new = rename.renamed(&old);
        Change::new(new.clone(), RenameAccount { old, new })
    };
    Ok(accounts_in(rows, &rename.old)?.into_iter().map(change).collect())
}

/// The copy's targets follow with all other references.
pub fn copy_aliases(rename: &Rename, rows: &dyn Read) -> Changes {
    let absent = old_aliases(rename, rows)?.into_iter().filter(|alias| alias.progress == Progress::Absent);
    Ok(absent.map(|Alias { old, new, .. }| Change::new(new.clone(), CopyAlias { old, new })).collect())
}

/// Also removes the aliases that the accounts have left behind.
pub fn clear_aliases(rename: &Rename, rows: &dyn Read) -> Changes {
    let arrived = old_aliases(rename, rows)?.into_iter().filter(|alias| alias.progress == Progress::Arrived);
    Ok(arrived.map(|alias| Change::new(alias.old.clone(), RemoveAlias { address: alias.old })).collect())
}

/// One entry for each row, however many of the domain's addresses it names.
pub fn update_references(rename: &Rename, rows: &dyn Read) -> Changes {
    let mut changes = Vec::new();
    homes::scan(rows, &mut |home, entries| {
        let mut remove = Vec::new();
        for entry in &entries {
            remove.extend((rename.followed(rows, entry)? != *entry).then(|| entry.clone()));
        }
        let Some(subject) = home.name(rows)?.filter(|_| !remove.is_empty()) else { return Ok(()) };

        let command = match home {
            // The old domain's own rows are copied, and then removed.
            Home::Alias(_) | Home::Senders(_) | Home::CatchAll(_) if rename.counterpart(&subject).is_some() => None,
            Home::Alias(address) => {
                Some(ChangeMembers { address, add: remove.iter().map(|entry| rename.renamed(entry)).collect(), remove })
            }
            Home::Senders(address) => {
                let listed = BTreeSet::from_iter(rename.all_followed(rows, &entries)?);
                let senders = aliases::senders(rows, &address)?.map(|old| Senders { listed, ..old });
                Some(RestrictAlias { address, senders })
            }
            Home::CatchAll(domain) => Some(SetCatchAll { domain, target: rename.all_followed(rows, &entries)?.pop() }),
            Home::Forward(account) => {
                let targets = rename.all_followed(rows, &entries)?;
                Some(SetForward { account, forward: forward::of(rows, account)?.map(|old| Forward { targets, ..old }) })
            }
            // They keep the old addresses beside the new ones.
            Home::Grants(_) => None,
        };
        changes.extend(command.map(|command| Change::new(subject, command)));
        Ok(())
    })?;
    Ok(changes)
}

/// An undelete then brings an account back at the new domain, and into the lists that have moved.
pub fn move_removed(rename: &Rename, rows: &dyn Read) -> Changes {
    let mut changes = Vec::new();
    for retired in undelete::retired_before(rows, UnixMillis::MAX)? {
        let (account, mut commands) = (retired.account, Vec::new());
        for tie in departure::recorded(rows, account)? {
            commands.extend(departure::rewrite(account, &tie, &moved_tie(rename, rows, tie.clone())?));
        }
        if let Some(new) = rename.counterpart(&retired.address) {
            commands.push(RenameRetired { address: retired.address.clone(), account, new });
        }
        changes.extend((!commands.is_empty()).then_some(Change { subject: retired.address, commands }));
    }

    let commands = departure::rename_marks(rows, &|name| rename.renamed(name))?;
    changes.extend((!commands.is_empty()).then(|| Change { subject: rename.old.clone(), commands }));
    Ok(changes)
}

fn moved_tie(rename: &Rename, rows: &dyn Read, tie: Tie) -> Result<Tie, ReadError> {
    let all = |names: &[String]| Vec::from_iter(BTreeSet::from_iter(names.iter().map(|name| rename.renamed(name))));
    let moved = |names: Vec<String>| {
        if names.iter().any(|name| rename.counterpart(name).is_some()) { all(&names) } else { names }
    };
    Ok(match tie {
        Tie::Alias { alias, names } => Tie::Alias { alias: rename.renamed(&alias), names: moved(names) },
        Tie::Member { list, names } => Tie::Member { list: rename.renamed(&list), names: moved(names) },
        Tie::Sender { list, names } => Tie::Sender { list: rename.renamed(&list), names: moved(names) },
        Tie::CatchAll { domain, name } => {
            Tie::CatchAll { domain: rename.renamed(&domain), name: rename.renamed(&name) }
        }
        Tie::Forward { owner, names, whole } => {
            let own = |target: &String| if names.contains(target) { rename.renamed(target) } else { target.clone() };
            let targets = rename.all_followed(rows, &Vec::from_iter(whole.targets.iter().map(own)))?;
            Tie::Forward { owner, names: moved(names), whole: Forward { targets, ..whole } }
        }
        Tie::Grant { holder, names } => Tie::Grant { holder, names: moved(names) },
        group @ Tie::Group { .. } => group,
    })
}
