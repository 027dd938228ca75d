//! The POP3 ids that imports have given to messages of the inbox here. The node cannot list them for the command line.

use super::super::digest::digest;
use super::{Brought, Index, name};
use crate::source::{Item, Stop};
use model::mailbox::name::INBOX;
use node_server::admin::TransferClient;
use std::collections::BTreeMap;

impl Brought {
    /// For the `items` of the source's inbox that the `inbox` here has: the UID there and the UID here.
    pub fn inbox_uids(
        &mut self,
        node: &mut TransferClient,
        inbox: u64,
        items: &[Item],
    ) -> Result<Vec<(u32, u32)>, Stop> {
        let mut here = Index::default();
        node.messages(inbox, |item, _| here.0.extend(digest(&item).map(|hash| (hash, item.uid as usize))))?;

        let folder = self.folder(&[INBOX.to_owned()]);
        let hashes = BTreeMap::from_iter(self.entries.iter().map(|entry| (entry.name, entry.hash)));
        let pair = |item: &Item| Some((item.uid?, here.take(*hashes.get(&name(folder, item.id?))?)? as u32));
        Ok(items.iter().filter_map(pair).collect())
    }

    /// By UID here.
    pub fn pop3_ids(&self, uidvalidity: u32) -> Option<&BTreeMap<u32, String>> {
        self.head.pop3_ids.get(&uidvalidity)
    }

    /// The id that the node serves.
    pub fn pop3_id(&self, uidvalidity: u32, uid: u32) -> String {
        let kept = self.pop3_ids(uidvalidity).and_then(|ids| ids.get(&uid));
        kept.cloned().unwrap_or_else(|| format!("{uid:08x}{uidvalidity:08x}"))
    }

    /// The node has stored them.
    pub fn confirm_pop3_ids(&mut self, uidvalidity: u32, ids: BTreeMap<u32, String>) -> Result<(), Stop> {
        self.head.pop3_ids = BTreeMap::from([(uidvalidity, ids)]);
        self.is_changed = true;
        self.save()
    }
}
