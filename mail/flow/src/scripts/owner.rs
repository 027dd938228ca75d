//! What a running script may ask of its account, from the rows of its shard and the directory.

use super::memory::{Entry, Query, Recall, recall};
use super::stored::{StoredScript, scripts};
use super::targets::stays_here;
use crate::recipients::Policy;
use mail_core::masks;
use mail_mailbox::annotations;
use mail_mailbox::contacts::{self, ContactIndex};
use mail_mailbox::import::foreign_names::Folders;
use model::directory::registry;
use model::mailbox::name::{canonical, is_within};
use model::mailbox::role::imply_snoozed;
use model::mailbox::row::SpecialUse;
use model::mailbox::view;
use model::mailbox::view::folder_id;
use model::{AccountId, FolderId, Read, ReadError};
use protocols_base::address::Address;
use protocols_dav::context::profile;
use protocols_imap::attributes;
use protocols_jmap::contacts::each;
use protocols_jmap::ids::parse_mailbox;
use protocols_sieve::{Account, Library, Mailbox};
use std::io;

/// The account that a message arrives for.
pub struct Owner<'a> {
    pub rows: &'a dyn Read,
    pub account: AccountId,
    pub policy: Policy<'a>,
    pub query: Query,
    /// Only a trusted clock can answer a `duplicate` test that has run.
    pub is_in_doubt: bool,
    pub contacts: &'a ContactIndex,
    /// The setting `sieve-redirects`.
    pub redirects_max: usize,
    /// The place of the account's own script among those that run.
    pub own_script: Option<usize>,
    /// Read for the first `include`.
    pub scripts: Option<Vec<(Vec<u8>, StoredScript)>>,
}

impl Owner<'_> {
    /// The name of the folder that a script means, when it is there.
    pub fn folder(&self, wanted: &Mailbox) -> Result<Option<String>, ReadError> {
        if let Some(special_use) = wanted.special_use.as_deref().and_then(special_use)
            && let Some(folder) = self.special(special_use)?
        {
            return Ok(Some(folder.row.name));
        }
        if let Some(id) = wanted.id.as_deref().and_then(parse_mailbox)
            && let Some(name) = name_by_id(self.rows, self.account, id)?
        {
            return Ok(Some(name));
        }
        self.named(&wanted.name)
    }

    /// The folder that IMAP and JMAP show with this role.
    fn special(&self, role: SpecialUse) -> Result<Option<view::FolderView>, ReadError> {
        if role != SpecialUse::Snoozed {
            return view::special(self.rows, self.account, Some(role));
        }
        let mut folders = view::folders(self.rows, self.account)?;
        imply_snoozed(&mut folders);
        Ok(folders.into_iter().find(|folder| folder.row.special_use == Some(role)))
    }

    /// The folder of this name, or else the one that an import has made of it.
    fn named(&self, name: &str) -> Result<Option<String>, ReadError> {
        if folder_id(self.rows, self.account, name)?.is_some() {
            return Ok(canonical(name));
        }
        Ok(Folders::read(self.rows, self.account)?.find(name))
    }

    /// The name under which `:create` makes a folder.
    pub fn new_folder(&self, name: &str) -> Result<String, ReadError> {
        Ok(Folders::read(self.rows, self.account)?.new_name(name))
    }
}

impl Account for Owner<'_> {
    fn has_mailbox(&mut self, name: &str) -> io::Result<bool> {
        self.named(name).map(|found| found.is_some()).map_err(unread)
    }

    fn has_mailbox_id(&mut self, id: &str) -> io::Result<bool> {
        let Some(id) = parse_mailbox(id) else { return Ok(false) };
        name_by_id(self.rows, self.account, id).map(|name| name.is_some()).map_err(unread)
    }

    fn has_special_use(&mut self, mailbox: Option<&str>, attribute: &str) -> io::Result<bool> {
        let Some(wanted) = special_use(attribute) else { return Ok(false) };
        let Some(folder) = self.special(wanted).map_err(unread)? else {
            return Ok(false);
        };
        match mailbox {
            Some(name) => Ok(self.named(name).map_err(unread)? == Some(folder.row.name)),
            None => Ok(true),
        }
    }

    fn name(&mut self) -> io::Result<Option<String>> {
        let Some(row) = self.policy.directory.account_by_id(self.account).map_err(unread)? else { return Ok(None) };
        profile::name(self.rows, self.account, &row.address, &row.name).map_err(unread)
    }

    /// Not a mask: an answer to mail for the real address that has a mask in To would prove whose it is.
    fn owns(&mut self, address: &Address) -> io::Result<bool> {
        if masks::find(self.policy.directory, address).map_err(unread)?.is_some() {
            return Ok(false);
        }
        self.policy.owns(self.account, address).map_err(|reply| io::Error::other(reply.to_string()))
    }

    fn is_group(&mut self, address: &Address) -> io::Result<bool> {
        self.policy.is_group(address).map_err(|reply| io::Error::other(reply.to_string()))
    }

    fn is_duplicate(&mut self, key: &[u8; 32], seconds: u64) -> io::Result<bool> {
        let recalled = recall(self.rows, self.account, &Entry::new(*key, seconds), self.query).map_err(unread)?;
        self.is_in_doubt |= recalled == Recall::Doubtful;
        Ok(recalled == Recall::Known)
    }

    fn metadata(&mut self, mailbox: Option<&str>, entry: &str) -> io::Result<Option<String>> {
        let found = mailbox.map(|name| self.named(name)).transpose().map_err(unread)?.flatten();
        let metadata = annotations(self.rows, self.account, found.as_deref().or(mailbox)).map_err(unread)?;
        Ok(metadata.and_then(|all| all.get(entry).map(|value| String::from_utf8_lossy(value).into_owned())))
    }

    fn contacts(&mut self) -> io::Result<Vec<String>> {
        let mut addresses = Vec::new();
        each(self.rows, self.account, |_, card| addresses.extend(contacts::addresses(&card))).map_err(unread)?;
        Ok(addresses)
    }

    fn contact(&mut self, address: &str) -> io::Result<Option<String>> {
        self.contacts.find(self.rows, self.account, address).map_err(unread)
    }

    fn redirects_max(&self) -> usize {
        self.redirects_max
    }

    /// What the user of a disabled account has written sends nothing off the site. The administrator's scripts do.
    fn is_suspended(&mut self, to: Option<&Address>, script: usize, is_personal: bool) -> io::Result<bool> {
        if !is_personal && self.own_script != Some(script) {
            return Ok(false);
        }
        let directory = self.policy.directory;
        // A copy of the directory that lags may not have the account yet.
        let is_enabled = directory.account_by_id(self.account).map_err(unread)?.is_none_or(|row| row.enabled);
        match to {
            Some(to) if !is_enabled => Ok(!stays_here(directory, self.account, to).map_err(unread)?),
            _ => Ok(!is_enabled),
        }
    }

    fn script(&mut self, library: Library, name: &str) -> io::Result<Option<Vec<u8>>> {
        match library {
            Library::Personal => {
                if self.scripts.is_none() {
                    self.scripts = Some(scripts(self.rows, self.account).map_err(unread)?);
                }
                let found = self.scripts.iter().flatten().find(|(_, script)| script.name == name);
                Ok(found.map(|(_, script)| script.text.clone().into_bytes()))
            }
            Library::Global => {
                let text = self.policy.directory.setting(&registry::SIEVE_SCRIPT.of(name)).map_err(unread)?;
                Ok(text.map(String::into_bytes))
            }
        }
    }
}

/// A folder below Trash counts as missing: mail clients delete a folder by moving it there, and it keeps its id.
fn name_by_id(rows: &dyn Read, account: AccountId, id: FolderId) -> Result<Option<String>, ReadError> {
    let folders = view::folders(rows, account)?;
    let Some(folder) = folders.iter().find(|folder| folder.id == id) else { return Ok(None) };
    let is_deleted = folders.iter().any(|other| {
        other.row.special_use == Some(SpecialUse::Trash)
            && other.id != id
            && is_within(&folder.row.name, &other.row.name)
    });
    Ok((!is_deleted).then(|| folder.row.name.clone()))
}

fn unread(error: ReadError) -> io::Error {
    io::Error::other(error.to_string())
}

/// The special use that a script names by its attribute, such as `\Junk`.
pub(super) fn special_use(attribute: &str) -> Option<SpecialUse> {
    attribute.strip_prefix('\\').and_then(attributes::special_use)
}

#[cfg(test)]
mod tests {
    use super::*;
    use mail_mailbox::sample::Sample;
    use model::mailbox::MailboxCommand;

    #[test]
    fn an_id_follows_its_folder_but_not_into_the_trash() {
        let mut sample = Sample::new();
        let account = sample.account;
        sample.apply(MailboxCommand::CreateFolder { account, name: "Bills".into(), special_use: None });
        let [bills, trash] = ["Bills", "Trash"].map(|name| folder_id(sample.rows(), account, name).unwrap().unwrap());
        for (from, to, found) in [("Bills", "Trashy", Some("Trashy")), ("Trashy", "Trash/Bills", None)] {
            sample.apply(MailboxCommand::RenameFolder { account, from: from.into(), to: to.into() });
            assert_eq!(name_by_id(sample.rows(), account, bills).unwrap().as_deref(), found);
        }
        assert_eq!(name_by_id(sample.rows(), account, trash).unwrap().as_deref(), Some("Trash"));
    }
}
