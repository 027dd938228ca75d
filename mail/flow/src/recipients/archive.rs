//! The copies that `archive:` rules add to a message.

use super::policy::unreadable;
use super::{Policy, Resolved, Sender};
use crate::limits::queue::ARCHIVED_RECIPIENTS_BYTES_MAX;
use mail_core::directory::Resolution;
use mail_core::directory::routing::{Action, Direction, Rule};
use model::ReadError;
use model::directory::view::{NoTarget, Target};
use model::queue::row::QueueRecipient;
use protocols_base::address::Address;
use protocols_smtp::{Notify, OriginalRecipient, Recipient, Reply};
use std::collections::BTreeMap;

/// The address type of a copy's original recipient, which is the archive. No client can give it, since the types in
/// ORCPT are parsed to lower case. A queue row keeps it, also when the rule is removed.
pub const ARCHIVE_COPY: &str = "Archive";

/// Whether a rule has added this recipient of a queue row.
pub fn is_archive_copy(kept: &QueueRecipient) -> bool {
    let original = kept.original.as_ref().and_then(|original| original.split_once(';'));
    original.is_some_and(|(address_type, _)| address_type == ARCHIVE_COPY)
}

impl Resolved {
    /// The recipient that a rule adds.
    pub fn archive_copy(address: Address, targets: Vec<Target>) -> Resolved {
        let original = OriginalRecipient { address_type: ARCHIVE_COPY.to_owned(), address: address.to_string() };
        Resolved::new(Recipient { address, notify: Some(Notify::NEVER), original: Some(original) }, targets)
    }

    /// Whether a rule has added it.
    pub fn is_archive_copy(&self) -> bool {
        self.recipient.original.as_ref().is_some_and(|original| original.address_type == ARCHIVE_COPY)
    }
}

impl Policy<'_> {
    /// The further recipients of a message. The sender gets no report about these.
    ///
    /// # Errors
    /// As [`Self::owns`].
    pub fn archive_copies(&self, sender: Sender<'_>, recipients: &[Resolved]) -> Result<Vec<Resolved>, Reply> {
        let (routing, mut copies) = (self.directory.routing(), Vec::new());
        let mut room = ARCHIVED_RECIPIENTS_BYTES_MAX;
        for archive in self.archives(sender, recipients)?.into_keys() {
            let Ok(address) = Address::parse(&archive) else { continue };
            let found = self.directory.with_rows(|rows| routing.archive_targets(rows, &archive));
            let targets = match found.map_err(|error| unreadable(&error))? {
                Ok(targets) => targets,
                Err(NoTarget::NotLocal) => self.targets_of_own_mail(&address)?,
                Err(NoTarget::Unknown | NoTarget::Loop) => Vec::new(),
            };
            if targets.is_empty() {
                tracing::warn!(%archive, "no archive copy of a message: the archive address leads nowhere");
                continue;
            }

            let elsewhere = targets.iter().filter(|target| !target.is_local()).count();
            let covered = if elsewhere == 0 { Vec::new() } else { self.covered_by(&archive, sender, recipients)? };
            let (count, mut archived) = (covered.len(), Vec::new());
            for address in covered {
                let Some(left) = room.checked_sub((address.len() + 1) * elsewhere) else {
                    let named = archived.len();
                    tracing::warn!(%archive, named, count, "an archive copy names only the first recipients");
                    break;
                };
                room = left;
                archived.push(address);
            }
            copies.push(Resolved { archived, ..Resolved::archive_copy(address, targets) });
        }
        Ok(copies)
    }

    /// The addresses of RCPT that an archive may learn: all if its rule matches the sender, else those that its rules
    /// match. The others may be of another tenant.
    fn covered_by(&self, archive: &str, sender: Sender<'_>, recipients: &[Resolved]) -> Result<Vec<String>, Reply> {
        let has_sender = self.archives(sender, &[])?.contains_key(archive);
        let nobody = Sender { account: None, address: None, is_trusted: false };

        let mut covered = Vec::new();
        for to in recipients {
            if has_sender || self.archives(nobody, std::slice::from_ref(to))?.contains_key(archive) {
                covered.push(to.recipient.address.to_string());
            }
        }
        Ok(covered)
    }

    /// The archives of a message, each with one of its rules. These match the sender and its account, or the
    /// recipients and the mailboxes that they lead to, or both.
    ///
    /// # Errors
    /// As [`Self::owns`].
    pub fn archives(&self, sender: Sender<'_>, recipients: &[Resolved]) -> Result<BTreeMap<String, Rule>, Reply> {
        let mut archives = BTreeMap::new();
        if !self.directory.routing().has_archive() {
            return Ok(archives);
        }
        let named = recipients.iter().map(|to| to.recipient.address.to_string());
        let reached = recipients.iter().flat_map(|to| &to.targets).map(|target| target.address().to_owned());
        let submitter = sender.account.map(|account| self.directory.account_by_id(account)).transpose();
        let submitter = submitter.map_err(|error: ReadError| unreadable(&error))?.flatten().map(|row| row.address);
        let owner = self.owner_of(sender)?;
        let senders = sender.address.map(ToString::to_string).into_iter().chain(submitter).chain(owner);
        let senders = senders.map(|address| (Direction::From, address));
        for (side, address) in senders.chain(named.chain(reached).map(|address| (Direction::To, address))) {
            for rule in self.directory.archive_rules(&address).map_err(|error| unreadable(&error))? {
                if let Action::Archive(direction, archive) = &rule.action
                    && direction.covers(side)
                {
                    archives.entry(archive.clone()).or_insert_with(|| rule.clone());
                }
            }
        }
        Ok(archives)
    }

    /// The one account that the sender of an own client names, also as an alias.
    fn owner_of(&self, sender: Sender<'_>) -> Result<Option<String>, Reply> {
        let Some(address) = sender.address.filter(|_| sender.may_relay()) else { return Ok(None) };
        let Resolution::Targets(targets) = self.resolve(address)? else { return Ok(None) };
        let [Target::Account { address: owner, .. }] = &*targets else { return Ok(None) };
        Ok(self.caught(address)?.is_none().then(|| owner.clone()))
    }
}
