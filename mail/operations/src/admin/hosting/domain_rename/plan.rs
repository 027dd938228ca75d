//! The steps of a domain's rename, in their order. Pure: each step reads the rows and returns what is still to change.
//!
//! Nothing records the progress. After any entry, every address of the old domain leads where it did, and planning again
//! gives the rest.

use super::{addresses, domain, rights, settings};
use crate::admin::errors::refusal_words;
use mail_api::admin::SettingsRevision;
use model::directory::inventory::DomainHolding;
use model::directory::{self, DirectoryCommand, masks, view};
use model::{Outcome, Read, ReadError, Reply, Txn, UnixMillis};

/// One rename. Both names are normalised.
pub struct Rename {
    pub old: String,
    pub new: String,
    /// Whether names without a domain mean the old one.
    pub is_default: bool,
    /// Who changes the settings, and when; without a number and changes.
    pub author: SettingsRevision,
}

/// Commands that are proposed in order. The changes of one step do not depend on each other.
pub struct Change {
    /// For an error.
    pub subject: String,
    pub commands: Vec<DirectoryCommand>,
}

pub type Changes = Result<Vec<Change>, ReadError>;

/// Why the rename is refused, one sentence each.
pub type Obstacles = Result<Vec<String>, ReadError>;

/// What a step may rely on.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Phase {
    /// The new domain gets what must hold for an account from the moment that it arrives.
    Prepare,
    /// Every address begins to exist in the new domain. An account leaves an alias behind.
    Move,
    /// What names an old address names the new one.
    Follow,
    /// The old domain becomes an alias of the new one.
    Mirror,
    /// The old domain gives up what it now has through the new one.
    Clear,
}

#[derive(Clone, Copy)]
pub struct Step {
    pub holding: DomainHolding,
    pub phase: Phase,
    pub plan: Planner,
}

type Planner = fn(&Rename, &dyn Read) -> Changes;

fn steps_of(holding: DomainHolding) -> &'static [(Phase, Planner)] {
    use DomainHolding::*;
    use Phase::*;
    match holding {
        Accounts => &[(Move, addresses::move_accounts)],
        Aliases => &[(Move, addresses::copy_aliases), (Clear, addresses::clear_aliases)],
        RemovedAccounts => &[(Follow, addresses::move_removed)],
        Reference => &[(Prepare, rights::extend_senders), (Follow, addresses::update_references)],
        AliasDomain => &[(Mirror, domain::mirror)],
        LoginSource => &[(Prepare, rights::extend_sources)],
        CatchAll => &[(Follow, domain::copy_catch_all), (Clear, domain::clear_catch_all)],
        Quota => &[(Prepare, domain::copy_quota), (Clear, domain::clear_quota)],
        Tenancy => &[(Prepare, domain::copy_tenancy), (Follow, domain::copy_cap), (Clear, domain::clear_tenancy)],
        Brand => &[(Prepare, domain::copy_brand), (Clear, domain::clear_brand)],
        SpamList => &[(Prepare, domain::copy_spam_list)],
        Role => &[(Prepare, rights::extend_roles)],
        ApiToken => &[(Prepare, rights::extend_tokens)],
        Route => &[(Prepare, settings::copy_routes), (Clear, settings::clear_routes)],
        Setting => &[(Prepare, settings::copy), (Follow, settings::move_default), (Clear, settings::clear)],
        // They move with the other routes.
        UsersRoute => &[],
        // An alias of a third domain has nothing to move, and is refused.
        AliasOf => &[],
        // Each name has records of its own in the DNS. The new one gets its keys when it is added.
        DkimKeys | DnsHistory => &[],
        // Their correspondents know no other address.
        MaskedAddresses => &[],
    }
}

pub fn steps() -> Vec<Step> {
    let of = |&holding| steps_of(holding).iter().map(move |&(phase, plan)| Step { holding, phase, plan });
    let mut all = Vec::from_iter(DomainHolding::ALL.iter().flat_map(of));
    all.sort_by_key(|step| step.phase);
    all
}

impl Change {
    pub fn new(subject: impl Into<String>, command: DirectoryCommand) -> Change {
        Change { subject: subject.into(), commands: vec![command] }
    }
}

impl Rename {
    /// The new form of the old domain, of `@domain` or of an address in it; `None` for any other name.
    pub fn counterpart(&self, name: &str) -> Option<String> {
        let local = name.strip_suffix(&self.old).filter(|local| local.is_empty() || local.ends_with('@'))?;
        Some(format!("{local}{}", self.new))
    }

    /// As [`Self::counterpart`]; any other name is returned as it is.
    pub fn renamed(&self, name: &str) -> String {
        self.counterpart(name).unwrap_or_else(|| name.to_owned())
    }

    /// The old form of an address of the new domain.
    pub fn former(&self, address: &str) -> String {
        format!("{}{}", address.strip_suffix(&self.new).unwrap_or(address), self.old)
    }

    /// What a row that names `entry` is to name. A mask, a removed address and one on another server keep their names.
    pub fn followed(&self, rows: &dyn Read, entry: &str) -> Result<String, ReadError> {
        match self.counterpart(entry) {
            Some(new) if view::named_by(rows, entry)?.is_some() && masks::named_by(rows, entry)?.is_none() => Ok(new),
            _ => Ok(entry.to_owned()),
        }
    }

    /// [`Self::followed`] of each, without repetitions.
    pub fn all_followed(&self, rows: &dyn Read, entries: &[String]) -> Result<Vec<String>, ReadError> {
        let mut all = entries.iter().map(|entry| self.followed(rows, entry)).collect::<Result<Vec<_>, _>>()?;
        let mut seen = std::collections::BTreeSet::new();
        all.retain(|entry| seen.insert(entry.clone()));
        Ok(all)
    }

    pub fn obstacles(&self, rows: &dyn Read) -> Obstacles {
        let checks = [domain::obstacles, rights::obstacles, settings::obstacles, addresses::obstacles];
        Ok(checks.iter().map(|check| check(self, rows)).collect::<Result<Vec<_>, _>>()?.concat())
    }

    /// Makes the whole rename in `rows`, so that a limit that it would pass is known before anything changes.
    pub fn rehearse(&self, rows: &mut dyn Txn, now: UnixMillis) -> Result<Result<Moved, Vec<String>>, ReadError> {
        let obstacles = self.obstacles(rows)?;
        if !obstacles.is_empty() {
            return Ok(Err(obstacles));
        }

        // Refused if it exists.
        let add = DirectoryCommand::AddDomain { name: self.new.clone() };
        directory::apply(rows, now, &add, &mut Outcome::default())?;

        let mut moved = Moved::default();
        for step in steps() {
            let (changes, mut refused) = ((step.plan)(self, rows)?, Vec::new());
            moved.count(step, changes.len());
            for Change { subject, commands } in changes {
                for command in commands {
                    if let Reply::Refused(refusal) = directory::apply(rows, now, &command, &mut Outcome::default())? {
                        refused.push(format!("{subject}: {}", refusal_words(refusal)));
                        break;
                    }
                }
            }
            if !refused.is_empty() {
                return Ok(Err(refused));
            }
        }
        Ok(Ok(moved))
    }

    /// Whether no step has anything left to change.
    pub fn is_complete(&self, rows: &dyn Read) -> Result<bool, ReadError> {
        for step in steps() {
            if !(step.plan)(self, rows)?.is_empty() {
                return Ok(false);
            }
        }
        Ok(true)
    }
}

/// What one run changes.
#[derive(Debug, Default)]
pub struct Moved {
    pub accounts: u64,
    pub aliases: u64,
    holdings: Vec<DomainHolding>,
}

impl Moved {
    fn count(&mut self, step: Step, changes: usize) {
        match (step.holding, step.phase) {
            (DomainHolding::Accounts, _) => self.accounts += changes as u64,
            (DomainHolding::Aliases, Phase::Move) => self.aliases += changes as u64,
            (DomainHolding::Aliases | DomainHolding::AliasDomain, _) => {}
            (holding, _) => self.holdings.extend((changes > 0).then_some(holding)),
        }
    }

    /// The names of the holdings besides accounts, aliases and domain aliases.
    pub fn others(&self) -> Vec<String> {
        let changed = DomainHolding::ALL.iter().filter(|holding| self.holdings.contains(holding));
        changed.map(|holding| holding.name().to_owned()).collect()
    }
}
