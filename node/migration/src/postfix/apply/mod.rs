//! Makes the changes of a plan that the cluster lacks. It replaces only what an earlier run has written.

mod compare_addresses;
mod compare_mail;
mod held;
mod identity;
mod ledger;
mod mail;
mod make;
mod mentions;
mod old_mail;
mod rerun;
mod standing;

pub use self::mail::ScriptImporter;

use super::change::Change;
use super::plan::{FolderSettings, Plan, Step, UNKNOWN_NAME};
use super::report::{Findings, Status};
use crate::{Stop, inherited, print_line};
use compare_addresses::OldAddresses;
use held::Held;
use identity::{Doubt, Renames};
use ledger::Ledger;
use mail_api::admin::{AccountItem, AliasItem, DomainItem, QuotaItem, SettingItem, command};
use node_server::admin::{Client, ClientError};
use standing::Standing;
use std::collections::{BTreeMap, BTreeSet};
use std::path::{Path, PathBuf};

/// What a run does.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Mode {
    /// Makes the changes, and compares the result with the old host.
    Import,
    /// Says what it would change.
    DryRun,
    /// Only compares.
    Check,
}

/// A running node, and what its cluster has.
pub struct Node {
    data: PathBuf,
    client: Client,
    ledger: Ledger,
    domains: Vec<DomainItem>,
    /// Until [`Self::recognise`] has sorted them.
    listed: Vec<AccountItem>,
    /// Those from before this run.
    accounts: BTreeSet<String>,
    /// Those of them that may not log in.
    disabled: BTreeSet<String>,
    /// Those of them that may be somebody else's than the old host's user, and why.
    refused: BTreeMap<String, Doubt>,
    held: Held,
    /// Those of the plan.
    owners: BTreeMap<String, Option<u32>>,
    /// Imported, and removed here since.
    removed: BTreeSet<String>,
    renames: Renames,
    /// Those of this run, even of a dry one.
    new_accounts: BTreeSet<String>,
    aliases: BTreeMap<String, AliasItem>,
    quotas: Vec<QuotaItem>,
    settings: Vec<SettingItem>,
    adds_nothing: bool,
    /// The addresses and domains whose entries stay as they are here.
    kept: BTreeSet<String>,
    folders: FolderSettings,
}

impl Node {
    /// Reads the cluster's state through `client`, a connection to the node of `data`.
    ///
    /// # Errors
    /// When the node does not answer, or the list of earlier imports is unreadable.
    pub fn read(data: &Path, mut client: Client) -> Result<Node, Stop> {
        let accounts = client.list(command::AccountList, |item| item.address.clone())?;
        let aliases = client.list(command::AliasList, |item| item.address.clone())?;
        Ok(Node {
            data: data.to_owned(),
            ledger: Ledger::read(data).map_err(|error| Stop::Source(error.to_string()))?,
            domains: client.list(command::DomainList, |item| item.name.clone())?,
            accounts: accounts.iter().map(|item| item.address.clone()).collect(),
            listed: accounts,
            disabled: BTreeSet::new(),
            refused: BTreeMap::new(),
            held: Held::default(),
            owners: BTreeMap::new(),
            removed: BTreeSet::new(),
            renames: Renames::default(),
            new_accounts: BTreeSet::new(),
            aliases: aliases.into_iter().map(|item| (item.address.clone(), item)).collect(),
            quotas: client.call(command::QuotaList)?,
            settings: client.call(command::SettingsList)?,
            adds_nothing: false,
            kept: BTreeSet::new(),
            folders: FolderSettings::default(),
            client,
        })
    }

    /// The addresses of its accounts.
    pub fn accounts(&self) -> &BTreeSet<String> {
        &self.accounts
    }

    /// After [`Self::recognise`], carries out the plan. The report is also valid when the node went away.
    pub fn apply(mut self, mut plan: Plan, mode: Mode, scripts: ScriptImporter) -> (Findings, Result<(), Stop>) {
        let is_dry_run = mode != Mode::Import;
        self.ledger.origin.clone_from(&plan.origin);
        let withdrawn = self.recorded(is_dry_run, |node| {
            node.note_ids()?;
            node.withdraw(&mut plan, is_dry_run)
        });
        self.held = self.hold(&plan.steps);
        self.folders = std::mem::take(&mut plan.folders);
        let census = (plan.has_mail && mode != Mode::DryRun).then(|| self.count_old_mail(&plan));
        let addresses = OldAddresses::take(&mut plan);
        let Plan { steps, mut findings, .. } = plan;
        if mode == Mode::Check {
            self.check_logins(&steps, &mut findings);
        }
        let steps = if mode == Mode::Check { &[] } else { &steps[..] };
        let mut stages = steps.chunk_by(|left, right| left.change.rank() == right.change.rank());
        let done = withdrawn.and_then(|()| {
            stages.try_for_each(|stage| {
                self.recorded(is_dry_run, |node| node.stage(stage, is_dry_run, scripts, &mut findings))
            })
        });
        let done =
            done.and_then(|()| census.map_or(Ok(()), |census| Ok(self.compare_mail(census, mode, &mut findings)?)));
        // After a run that was told to add nothing, every address would differ.
        let compares = mode != Mode::DryRun && !self.adds_nothing;
        let done = done.and_then(|()| match compares {
            true => self.recorded(true, |node| node.compare_addresses(&addresses, mode, &mut findings)),
            false => Ok(()),
        });
        (findings, done)
    }

    /// Saves the ledger, also after work that has failed.
    fn recorded(
        &mut self,
        is_dry_run: bool,
        work: impl FnOnce(&mut Node) -> Result<(), ClientError>,
    ) -> Result<(), Stop> {
        // The node closes a connection that is idle while files are read or mail is copied.
        self.client = Client::connect(&self.data)?;
        let done = work(self);
        let saved = if is_dry_run || self.adds_nothing { Ok(()) } else { self.ledger.save(&self.data) };
        done?;
        saved.map_err(|error| Stop::Source(format!("cannot write to {}: {error}", self.data.display())))
    }

    /// Steps of one rank.
    fn stage(
        &mut self,
        steps: &[Step],
        is_dry_run: bool,
        scripts: ScriptImporter,
        findings: &mut Findings,
    ) -> Result<(), ClientError> {
        let mut new = Vec::new();
        for step in steps {
            if let Change::Account(item) = &step.change
                && self.accounts.contains(&item.address)
                && !self.refused.contains_key(&item.address)
            {
                self.revisit(step, item, is_dry_run, findings)?;
                continue;
            }
            let here = self.renames.step(step);
            match self.standing(&step.change)? {
                Standing::New | Standing::Outdated => new.push(step),
                Standing::NotCarried(reason) => {
                    findings.add(Status::NotCarried, &step.place, format!("{}: {reason}", here.change))
                }
                Standing::Stale(written) => {
                    findings.add(Status::NotCarried, &step.place, mentions::stale(&here.change, &written))
                }
                Standing::Failed(reason) => {
                    self.note_failed(&step.change);
                    findings.add(Status::Error, &step.place, format!("{}: {reason}", here.change))
                }
                Standing::Present => {
                    self.ledger.add(&step.change, &self.renames);
                    findings.add(Status::Present, &step.place, here.text());
                }
                Standing::Kept(reason) => {
                    self.kept.extend(match &step.change {
                        Change::CatchAll { domain, .. } => Some(format!("{UNKNOWN_NAME}@{domain}")),
                        change => change.subject(),
                    });
                    findings.add(Status::Kept, &step.place, format!("{}: {reason}", here.change));
                }
            }
        }
        if !is_dry_run && new.iter().any(|step| matches!(step.change, Change::Mail { .. })) {
            let mut accounts = new.chunk_by(|left, right| left.change.account() == right.change.account());
            return accounts.try_for_each(|stores| self.copy_mail(stores, scripts, findings));
        }
        let addresses = new.iter().flat_map(|step| match self.renames.change(&step.change) {
            Change::Account(item) => item.addresses(),
            Change::Alias { address, .. } => vec![address],
            _ => Vec::new(),
        });
        let addresses = Vec::from_iter(addresses);
        for warning in inherited(&mut self.client, &addresses)? {
            print_line(&format!("warning: {warning}"));
        }
        // One revision for a whole list. If that is refused, the items are tried singly, to name the wrong one.
        let is_made = is_dry_run || self.add_to_setting(&new).is_ok_and(|is_setting| is_setting);
        for step in new {
            let here = self.renames.step(step);
            let made = if is_made { Ok(()) } else { self.make(step) };
            match made {
                Ok(()) => {
                    self.remember(&step.change, is_dry_run);
                    findings.add(Status::Carried, &step.place, here.text());
                }
                Err(error) if error.is_refusal() => {
                    self.note_failed(&step.change);
                    findings.add(Status::Error, &step.place, format!("{}: {error}", here.change));
                }
                Err(error) => return Err(error),
            }
        }
        if steps.iter().any(|step| matches!(step.change, Change::Account(_))) { self.note_ids() } else { Ok(()) }
    }

    fn remember(&mut self, change: &Change, is_dry_run: bool) {
        self.ledger.add(change, &self.renames);
        match change {
            Change::Account(item) => {
                self.new_accounts.insert(item.address.clone());
            }
            // For the logins that follow.
            Change::Setting { name, item } if is_dry_run => {
                if let Some(known) = self.settings.iter_mut().find(|known| known.name == *name) {
                    known.value.push(item.clone());
                }
            }
            _ => {}
        }
    }
}
