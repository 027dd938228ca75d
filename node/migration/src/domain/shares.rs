//! Imports the shares of an account's folders, calendars and address books. These must have been imported before.

use super::import::Import;
use super::{ANYONE, Account, CollectionShare, pages};
use mail_api::admin::{CollectionItem, FolderShare, command};
use mail_operations::admin::dav_service;
use node_server::admin::ClientError;
use std::collections::BTreeMap;

/// Whether it is the one that every account has.
pub(super) fn is_default(collection: &CollectionItem) -> bool {
    collection.id == dav_service(collection.kind).default_id()
}

impl Import<'_> {
    /// A folder's denials come first. Without one of them its grants would give more than they did, so none is made.
    pub(super) fn folder_shares(&mut self, account: &Account) -> Result<(), ClientError> {
        let address = &account.address;
        let mut folders = BTreeMap::<&str, Vec<&FolderShare>>::new();
        account.folder_shares.iter().for_each(|share| folders.entry(&share.folder).or_default().push(share));
        if folders.is_empty() {
            return Ok(());
        }

        let here = pages(self.client, |from| command::FolderShareList { address: address.clone(), from })?;
        for (folder, shares) in folders {
            let mut denials = shares.iter().filter(|share| !share.denied.is_empty());
            let mut is_safe = true;
            while is_safe && let Some(share) = denials.next() {
                is_safe = self.folder_denial(address, share, &here)?;
            }
            if !is_safe {
                let reason = "its shares were not imported, because one of its denials was not";
                self.report.problem(format!("{address} folder {folder}"), reason);
                continue;
            }
            for share in shares.into_iter().filter(|share| !share.allowed.is_empty()) {
                self.folder_grant(address, share, &here)?;
            }
        }
        Ok(())
    }

    /// Sets only what the entry denies, and returns whether that holds.
    fn folder_denial(&mut self, address: &str, share: &FolderShare, here: &[FolderShare]) -> Result<bool, ClientError> {
        let (place, present) = (place_of(address, share), entry(here, share).map(|entry| &entry.denied));
        if share.grantee != ANYONE && !self.admit(&place, self.audience.check_grantee(&share.grantee)) {
            return Ok(false);
        }
        if !self.is_unset(&place, present, &share.denied) {
            return Ok(present == Some(&share.denied));
        }

        let share = FolderShare { allowed: String::new(), ..share.clone() };
        Ok(self.change(&place, command::FolderShareSet { address: address.to_owned(), share })?.is_some())
    }

    fn folder_grant(&mut self, address: &str, share: &FolderShare, here: &[FolderShare]) -> Result<(), ClientError> {
        let place = place_of(address, share);
        let is_only_denial = |entry: &&FolderShare| entry.allowed.is_empty() && entry.denied == share.denied;
        let present = entry(here, share).filter(|entry| !is_only_denial(entry));
        if self.is_unset(&place, present, share) && self.admit(&place, self.audience.check_grantee(&share.grantee)) {
            self.change(&place, command::FolderShareSet { address: address.to_owned(), share: share.clone() })?;
        }
        Ok(())
    }

    pub(super) fn collection_shares(&mut self, account: &Account) -> Result<(), ClientError> {
        let address = &account.address;
        if account.collection_shares.is_empty() {
            return Ok(());
        }

        let here = self.client.call(command::CalendarList { address: address.clone() })?;
        for CollectionShare { kind, name, grantee, rights } in &account.collection_shares {
            let place = format!("{address} {kind} {} for {grantee}", name.as_deref().unwrap_or("(default)"));
            let is_meant =
                |it: &&CollectionItem| it.kind == *kind && (!is_default(it)).then_some(&it.name) == name.as_ref();
            let collection = match Vec::from_iter(here.iter().filter(is_meant)).as_slice() {
                [only] => *only,
                [] => {
                    self.report.problem(place, format!("no such {kind}; import it first"));
                    continue;
                }
                _ => {
                    self.report.problem(place, "several have this name; see: mailnode calendar share");
                    continue;
                }
            };

            let present = collection.grants.iter().find(|grant| grant.grantee == *grantee).map(|grant| grant.rights);
            if self.is_unset(&place, present, *rights) && self.admit(&place, self.audience.check_grantee(grantee)) {
                let (address, name, grantee) = (address.clone(), collection.id.clone(), grantee.clone());
                let share = command::CalendarShare { address, kind: *kind, name, grantee, rights: Some(*rights) };
                self.change(&place, share)?;
            }
        }
        Ok(())
    }
}

fn entry<'a>(here: &'a [FolderShare], share: &FolderShare) -> Option<&'a FolderShare> {
    here.iter().find(|entry| entry.folder == share.folder && entry.grantee == share.grantee)
}

fn place_of(address: &str, share: &FolderShare) -> String {
    format!("{address} folder {} for {}", share.folder, share.grantee)
}
