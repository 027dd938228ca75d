//! An import into folders without other mail may keep the UIDs and the UIDVALIDITY of the source ([`model::mailbox::kept_uids`]). Where that
//! is not possible, messages get new ones.

use super::intake::{Intake, Pass};
use super::record::{digest, hash};
use super::source::{Digest, Item, Source, Stop, Taken};
use model::limits::KEPT_UIDS_RESERVED;
use model::mailbox::name::INBOX;
use node_server::admin::{Adopt, FolderItem, TransferRequest};
use node_server::limits::{IMPORT_POP3_IDS_AT_ONCE, IMPORT_POP3_IDS_MAX};
use protocols_imap::pop3::may_keep_id;
use std::collections::{BTreeMap, HashMap, HashSet};

impl Intake {
    /// Copies messages under their UIDs and takes over the UIDVALIDITY. Returns the messages that are left.
    /// The `old` ones are not copied.
    pub(super) fn copy_with_uids(
        &mut self,
        source: &mut dyn Source,
        at: usize,
        here: &FolderItem,
        items: Vec<Item>,
        old: &[Item],
    ) -> Result<Vec<Item>, Stop> {
        let Some((uidvalidity, uidnext_there)) = source.uids() else {
            self.say(here, "the source has no UIDs");
            return Ok(items);
        };
        if here.uidvalidity == uidvalidity {
            return Ok(items);
        }
        // The pass below would copy it again, unless a record has taken it out of the items.
        if self.record.misses_moved(here) {
            self.say(here, "mail has been moved out of the folder");
            return Ok(items);
        }
        let Some(earlier) = self.count_earlier(source, at, here, &items, old)? else {
            self.say(here, "the folder already contains other mail");
            return Ok(items);
        };
        // UIDs below were copied by an earlier run, or cannot be given any more.
        let (mut wanted, mut left): (Vec<Item>, Vec<Item>) =
            items.into_iter().partition(|item| item.uid.is_some_and(|uid| uid >= here.uidnext));
        let (before, offered) = (self.report.copied, wanted.len());
        let Some(copied) = self.copy_at(source, at, here, &wanted)? else {
            let effect = "after new mail, mail clients will download this folder again";
            self.progress.line(&format!("{}: the mailbox is full, or new mail has arrived; {effect}", here.name));
            // The next pass does not look for these among the folder's messages, and would copy them again.
            self.record.retry(&mut wanted);
            self.met_again = (self.report.copied - before).saturating_sub((offered - wanted.len()) as u64);
            left.extend(wanted);
            return Ok(left);
        };
        let folders = self.node.folders()?;
        let uidnext = folders.iter().find(|folder| folder.id == here.id).map_or(0, |folder| folder.uidnext);
        // Before the UIDVALIDITY: a run that finds it adopted has nothing left to do.
        if here.name == INBOX && self.record.brought.is_none() {
            for ids in usable(source.pop3_ids(), uidvalidity, uidnext).chunks(IMPORT_POP3_IDS_AT_ONCE) {
                self.node.call(&TransferRequest::KeepPop3Ids { folder: here.id, uidvalidity, ids: ids.to_vec() })?;
            }
        }
        let adopt = Adopt { folder: here.id, messages: earlier + copied, uidnext, uidvalidity, uidnext_there };
        match self.node.call(&TransferRequest::Adopt(adopt)) {
            Err(error) if error.is_refusal() => self.say(here, "its UIDVALIDITY cannot be preserved"),
            done => drop(done?),
        }
        Ok(left)
    }

    /// After each run of `import postfix`, gives the inbox's `items` their old POP3 `ids`, whatever UIDs they have here.
    pub(super) fn keep_pop3_ids(&mut self, ids: &[(u32, String)], items: &[Item]) -> Result<(), Stop> {
        let Some(brought) = self.record.brought.as_mut().filter(|_| !items.is_empty()) else { return Ok(()) };
        let Some(inbox) = self.node.folders()?.into_iter().find(|here| here.name == INBOX) else { return Ok(()) };
        let FolderItem { id: folder, uidvalidity, .. } = inbox;

        let earlier = brought.pop3_ids(uidvalidity).cloned().unwrap_or_default();
        let (by_uid_there, mut all) = (BTreeMap::from_iter(ids.iter().cloned()), earlier.clone());
        let pairs = brought.inbox_uids(&mut self.node, folder, items)?;
        let taken: HashSet<u32> = pairs.iter().map(|(_, here)| *here).collect();
        for (there, here) in pairs {
            // Mail from after the first run lies above the reserved UIDs, and no message here gets one of those.
            let is_reserved = there <= KEPT_UIDS_RESERVED && here > KEPT_UIDS_RESERVED && !taken.contains(&there);
            let is_free = |id: &&String| {
                may_keep_id(id, uidvalidity) || is_reserved && **id == format!("{there:08x}{uidvalidity:08x}")
            };
            all.extend(by_uid_there.get(&there).filter(is_free).map(|id| (here, id.clone())));
        }
        let mut seen = HashSet::new();
        let all = Vec::from_iter(all.into_iter().filter(|(_, id)| seen.insert(id.clone())).take(IMPORT_POP3_IDS_MAX));
        if all.iter().map(|(uid, id)| (uid, id)).eq(&earlier) {
            return Ok(());
        }

        // All of them: a chunk replaces an earlier one that begins with the same UID.
        for ids in all.chunks(IMPORT_POP3_IDS_AT_ONCE) {
            self.node.call(&TransferRequest::KeepPop3Ids { folder, uidvalidity, ids: ids.to_vec() })?;
        }
        brought.confirm_pop3_ids(uidvalidity, all.into_iter().collect())
    }

    fn say(&self, folder: &FolderItem, reason: &str) {
        self.progress.line(&format!("{}: {reason}, so mail clients will download this folder again", folder.name));
    }

    /// Messages that an earlier run has copied under their UIDs; `None` when the folder has any other.
    fn count_earlier(
        &mut self,
        source: &mut dyn Source,
        at: usize,
        here: &FolderItem,
        items: &[Item],
        old: &[Item],
    ) -> Result<Option<u64>, Stop> {
        let there: HashMap<u32, &Item> = items.iter().chain(old).filter_map(|item| Some((item.uid?, item))).collect();
        let (mut count, mut has_other) = (0, false);
        // The hashes here of messages that only look the same so far, by their numbers at the source.
        let mut unproven: HashMap<usize, Option<Digest>> = HashMap::new();
        self.node.messages(here.id, |stored, _| {
            count += 1;
            match there.get(&stored.uid).filter(|item| item.date == Some(stored.internal_date)) {
                Some(item) if item.hash.is_some() => has_other |= item.hash != digest(&stored),
                Some(item) if item.size.is_none_or(|size| size == stored.size) => {
                    unproven.insert(item.at, digest(&stored));
                }
                _ => has_other = true,
            }
        })?;
        if has_other {
            return Ok(None);
        }
        let unread: Vec<Item> = items.iter().filter(|item| unproven.contains_key(&item.at)).cloned().collect();
        source.read(at, &unread, &mut |item, offer| {
            match offer.body.map(hash) {
                Ok(Err(error)) => return Ok(Taken::Broken(error)),
                Ok(Ok(found)) if unproven.get(&item.at) == Some(&Some(found)) => {
                    unproven.remove(&item.at);
                }
                _ => {}
            }
            self.keep_alive().map(|()| Taken::Done)
        })?;
        Ok(unproven.is_empty().then_some(count))
    }

    /// Copies messages under their UIDs; how many. `None` when one of these is in use by now.
    fn copy_at(
        &mut self,
        source: &mut dyn Source,
        at: usize,
        here: &FolderItem,
        wanted: &[Item],
    ) -> Result<Option<u64>, Stop> {
        let pass = Pass { folder: here.id, keeps_uids: true };
        let (copied, problems) = (self.report.copied, self.report.problem_count);
        let done = source.read(at, wanted, &mut |item, offer| self.take(pass, item, offer));
        match done.and_then(|()| self.settle()) {
            Err(Stop::Node(error)) if error.is_refusal() => {
                // All of them are tried again.
                self.unsettled = Default::default();
                self.report.forget_problems_after(problems);
                Ok(None)
            }
            done => done.map(|()| Some(self.report.copied - copied)),
        }
    }
}

/// The POP3 ids that can be kept. A client skips a message whose id it knows, so no id may name a second message or a future one.
fn usable(ids: &[(u32, String)], uidvalidity: u32, uidnext: u32) -> Vec<(u32, String)> {
    let mut seen = HashSet::new();
    let usable = ids.iter().filter(|(uid, id)| *uid < uidnext && may_keep_id(id, uidvalidity) && seen.insert(id));
    usable.take(IMPORT_POP3_IDS_MAX).cloned().collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_pop3_id_is_kept_when_it_is_valid_and_can_name_no_other_message() {
        let ids = ["UID1-77", "UID1-77", "", "a\rb", &"x".repeat(71), "0001870900000009", "0000000900000007", "future"];
        let ids: Vec<(u32, String)> = (1..).zip(ids.map(str::to_owned)).collect();
        assert_eq!(usable(&ids, 9, 8), [ids[0].clone(), ids[6].clone()]);
    }
}
