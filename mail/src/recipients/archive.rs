//! The copies that `archive:` rules add to a message.

use super::{Policy, Resolved};
use crate::directory::routing::Action;
use model::directory::view::Target;
use protocols::address::Address;
use protocols::smtp::{Notify, Recipient, Reply};
use std::collections::BTreeSet;

impl Policy<'_> {
    /// The further recipients of a message. Rules match its sender, its recipients and the mailboxes that they lead
    /// to. The sender gets no report about these.
    ///
    /// # Errors
    /// As [`Self::owns`].
    pub fn archive_copies(&self, sender: Option<&Address>, recipients: &[Resolved]) -> Result<Vec<Resolved>, Reply> {
        let routing = self.directory.routing();
        if !routing.has_archive() {
            return Ok(Vec::new());
        }
        let named = sender.into_iter().chain(recipients.iter().map(|to| &to.recipient.address));
        let reached = recipients.iter().flat_map(|to| &to.targets).map(|target| match target {
            Target::Account { address, .. } | Target::Outside(address) => address.clone(),
        });
        let rules = named.map(ToString::to_string).chain(reached).flat_map(|address| routing.archive_rules(&address));
        let archives = BTreeSet::from_iter(rules.filter_map(|rule| match &rule.action {
            Action::Archive(address) => Some(address),
            _ => None,
        }));
        let copy = |address: Address| {
            let mut targets = self.targets_of_own_mail(&address)?;
            if targets.is_empty() {
                // The queue logs that it leads nowhere.
                targets.push(Target::Outside(address.to_string()));
            }
            Ok(Resolved { recipient: Recipient { notify: Some(Notify::NEVER), ..Recipient::new(address) }, targets })
        };
        archives.into_iter().filter_map(|address| Address::parse(address).ok()).map(copy).collect()
    }
}
