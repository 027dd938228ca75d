//! An account that is merged may have mail of the source already, as after a restore, and its user may have moved it.
//! So a record begins with the account's messages, which the comparison matches by their bytes.

use super::super::digest::digest;
use super::{Brought, Entry, marks};
use crate::migration::source::{Digest, Stop};
use model::mailbox::name::SEPARATOR;
use node_server::admin::{Labels, TransferClient};

/// The name of an adopted message until it is found at the source.
pub(super) const UNNAMED: Digest = [0; 12];

impl Brought {
    /// Whether no run has recorded a folder.
    pub fn is_new(&self) -> bool {
        self.head.folders.is_empty()
    }

    /// Records the messages of all folders here.
    pub fn adopt(&mut self, node: &mut TransferClient) -> Result<(), Stop> {
        for here in node.folders()?.into_iter().filter(|here| here.messages > 0) {
            let folder = self.folder(&Vec::from_iter(here.name.split(SEPARATOR).map(str::to_owned)));
            node.messages(here.id, |item, _| {
                if let Some(hash) = digest(&item) {
                    self.adopt_one(folder, hash);
                }
            })?;
        }
        Ok(())
    }

    /// Without flags, so that it gets those of the source.
    pub(super) fn adopt_one(&mut self, folder: u32, hash: Digest) {
        self.entries.push(Entry { hash, name: UNNAMED, folder, marks: marks(&Labels::default()) });
        self.is_changed = true;
    }
}
