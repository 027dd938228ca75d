//! The command for each change. Renamed accounts get their current addresses here.

use super::super::change::Change;
use super::super::plan::Step;
use super::Node;
use mail_api::admin::{AdminError, ImportOutcome, SettingsEdit, command};
use node_server::admin::ClientError;
use std::io;

impl Node {
    /// Whether the steps, which have one rank, are of a setting.
    pub(super) fn add_to_setting(&mut self, steps: &[&Step]) -> Result<bool, ClientError> {
        // Postfix has followed the forwarding of an archive too.
        let confirmed = steps.iter().all(|step| step.change.is_archive_rule());
        let mut edit = SettingsEdit { confirmed, ..SettingsEdit::default() };
        self.settings = self.client.call(command::SettingsList)?;
        for step in steps {
            let (name, item) = match self.renames.change(&step.change) {
                Change::Setting { name, item } => (name, item),
                Change::RelayLogin { login, .. } => ("relay-login", login),
                _ => return Ok(false),
            };
            let stored = self.settings.iter().find(|known| known.name == name && known.is_list);
            let stored = || stored.map(|known| known.cluster.clone()).unwrap_or_default();
            edit.values.entry(name.to_owned()).or_insert_with(stored).push(item);
        }
        if !edit.values.is_empty() {
            self.client.call(command::SettingsChange(edit))?;
            self.settings = self.client.call(command::SettingsList)?;
        }
        Ok(true)
    }

    pub(super) fn make(&mut self, step: &Step) -> Result<(), ClientError> {
        let client = &mut self.client;
        match &self.renames.change(&step.change) {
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
