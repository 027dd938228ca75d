//! Makes the changes of a plan that the cluster lacks. It never replaces anything.

mod ledger;
mod mail;
mod standing;

pub use self::mail::ScriptImporter;

use super::change::Change;
use super::plan::{Plan, Step};
use super::report::{Findings, Status};
use crate::migration::Stop;
use ledger::Ledger;
use mail_api::admin::{
    AdminError, AliasItem, DomainItem, ImportOutcome, QuotaItem, SettingItem, SettingsEdit, command,
};
use node_server::admin::{Client, ClientError};
use standing::Standing;
use std::collections::{BTreeMap, BTreeSet};
use std::io;
use std::path::{Path, PathBuf};

/// A running node, and what its cluster has.
pub struct Node {
    data: PathBuf,
    client: Client,
    ledger: Ledger,
    domains: Vec<DomainItem>,
    /// Those from before this run.
    accounts: BTreeSet<String>,
    /// Those of this run, even of a dry one.
    new_accounts: BTreeSet<String>,
    aliases: BTreeMap<String, AliasItem>,
    quotas: Vec<QuotaItem>,
    settings: Vec<SettingItem>,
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
            accounts: accounts.into_iter().map(|item| item.address).collect(),
            new_accounts: BTreeSet::new(),
            aliases: aliases.into_iter().map(|item| (item.address.clone(), item)).collect(),
            quotas: client.call(command::QuotaList)?,
            settings: client.call(command::SettingsList)?,
            client,
        })
    }

    /// The addresses of its accounts.
    pub fn accounts(&self) -> &BTreeSet<String> {
        &self.accounts
    }

    /// Carries out the plan, or with `is_dry_run` only compares. The report is also valid when the node went away.
    pub fn apply(mut self, plan: Plan, is_dry_run: bool, scripts: ScriptImporter) -> (Findings, Result<(), Stop>) {
        let Plan { steps, mut findings } = plan;
        let mut stages = steps.chunk_by(|left, right| left.change.rank() == right.change.rank());
        let done = stages.try_for_each(|stage| -> Result<(), Stop> {
            // The node closes a connection that is idle while files are read or mail is copied.
            self.client = Client::connect(&self.data)?;
            let done = self.stage(stage, is_dry_run, scripts, &mut findings);
            let saved = if is_dry_run { Ok(()) } else { self.ledger.save(&self.data) };
            done?;
            saved.map_err(|error| Stop::Source(format!("cannot write to {}: {error}", self.data.display())))
        });
        (findings, done)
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
            match self.standing(&step.change)? {
                Standing::New => new.push(step),
                Standing::Present => {
                    self.ledger.add(&step.change);
                    findings.add(Status::Present, &step.place, step.text());
                }
                Standing::Kept(reason) => findings.add(Status::Kept, &step.place, format!("{}: {reason}", step.change)),
            }
        }
        // One revision for a whole list. If that is refused, the items are tried singly, to name the wrong one.
        let is_made = is_dry_run || self.add_to_setting(&new).is_ok_and(|is_setting| is_setting);
        for step in new {
            let made = match &step.change {
                _ if is_made => Ok(()),
                Change::Mail { address, store, path } => {
                    mail::copy(&self.data, step, (address.as_str(), *store, path.as_path()), scripts, findings)?;
                    continue;
                }
                _ => self.make(step),
            };
            match made {
                Ok(()) => {
                    self.remember(&step.change, is_dry_run);
                    findings.add(Status::Carried, &step.place, step.text());
                }
                Err(error) if error.is_refusal() => {
                    findings.add(Status::Error, &step.place, format!("{}: {error}", step.change));
                }
                Err(error) => return Err(error),
            }
        }
        Ok(())
    }

    fn remember(&mut self, change: &Change, is_dry_run: bool) {
        self.ledger.add(change);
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

    /// Whether the steps, which have one rank, are of a setting.
    fn add_to_setting(&mut self, steps: &[&Step]) -> Result<bool, ClientError> {
        let mut edit = SettingsEdit::default();
        self.settings = self.client.call(command::SettingsList)?;
        for step in steps {
            let (name, item) = match &step.change {
                Change::Setting { name, item } => (*name, item),
                Change::RelayLogin { login, .. } => ("relay-login", login),
                _ => return Ok(false),
            };
            let stored = self.settings.iter().find(|known| known.name == name && known.is_list);
            let stored = || stored.map(|known| known.cluster.clone()).unwrap_or_default();
            edit.values.entry(name.to_owned()).or_insert_with(stored).push(item.clone());
        }
        if !edit.values.is_empty() {
            self.client.call(command::SettingsChange(edit))?;
            self.settings = self.client.call(command::SettingsList)?;
        }
        Ok(true)
    }

    fn make(&mut self, step: &Step) -> Result<(), ClientError> {
        let client = &mut self.client;
        match &step.change {
            Change::Domain(name) => client.call(command::DomainAdd { name: name.clone() }),
            Change::DomainAlias { domain, target } => {
                client.call(command::DomainAlias { domain: domain.clone(), target: Some(target.clone()) }).map(drop)
            }
            Change::DkimKey { domain, selector, kind, secret } => {
                let (domain, selector, kind) = (domain.clone(), selector.clone(), (*kind).to_owned());
                client.call(command::DkimImport { domain, selector, kind, secret: secret.clone() }).map(drop)
            }
            Change::Account(item) => {
                match client.call(command::AccountImport { accounts: vec![item.clone()] })?.pop() {
                    Some(ImportOutcome::Made | ImportOutcome::AlreadyThere) => Ok(()),
                    Some(ImportOutcome::Wrong(reason)) => Err(AdminError::refused(reason).into()),
                    None => Err(io::Error::other("unexpected reply from the node").into()),
                }
            }
            Change::Setting { .. } | Change::RelayLogin { .. } => self.add_to_setting(&[step]).map(drop),
            Change::Alias { address, targets } => {
                client.call(command::AliasAdd { address: address.clone(), targets: targets.clone() }).map(drop)
            }
            Change::Forward { address, forward } => client
                .call(command::AccountForward { address: address.clone(), forward: Some(forward.clone()) })
                .map(drop),
            Change::CatchAll { domain, target } => {
                client.call(command::CatchAll { domain: domain.clone(), target: Some(target.clone()) }).map(drop)
            }
            Change::SendAs { address, sender } => client.call(command::AccountSendAs {
                address: address.clone(),
                senders: vec![sender.clone()],
                add: true,
            }),
            Change::Quota { of, quota } => {
                client.call(command::QuotaSet { of: of.clone(), bytes: quota.bytes, messages: quota.messages })
            }
            // It has a report of its own.
            Change::Mail { .. } => Ok(()),
        }
    }
}
