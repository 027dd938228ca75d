//! What was imported into an account. An import is run again and again while the old server is still in use, and
//! meanwhile users read, move and delete their mail here. A message that came into INBOX on Monday and is in Tax on
//! Tuesday must not come again, while a second copy that the source has gained must.
//!
//! [`Record`] decides that for every source, and [`Record::judge`] gives its verdict on a message. It draws on:
//!
//! | Fact | Module | Stored |
//! |---|---|---|
//! | the hashes in the folder | [`known`] | in the mailbox itself |
//! | the first folder of each message | [`replicated`] | with the account |
//! | which messages may be incomplete | [`tails`] | with the account |
//! | source key and hash, by server and user | [`downloads`] | on this node, as a cache |
//! | source key and hash, also of mail deleted since | [`brought`] | on this node, for `import postfix` |
//! | folder, hash and labels, also of mail deleted since | [`history`] | with the account, for the other imports |
//!
//! Bytes that differ are always copied. Afterwards [`reconcile`] removes what proves to be a cut copy.
//!
//! A run calls [`Record::open`]; for each folder [`Record::enter`], [`Record::split`], [`Record::select`],
//! [`Record::judge`] for each message that it reads, and [`Record::finish_folder`]; and at last [`Record::finish`].

mod beginnings;
mod brought;
mod digest;
mod downloads;
mod growth;
mod history;
mod known;
mod reconcile;
mod replace;
mod replicated;
mod tails;

pub use brought::{Brought, Comparison};
pub use digest::{Hashing, digest, hash, short};
pub use downloads::Hashes;
pub use growth::MboxStore;
pub use history::{History, Postponed, mark};
pub use replicated::key_of;

use super::names::{self, Target};
use super::report::Report;
use super::source::{Digest, Item, Role, SourceFolder, Stop};
use growth::Growth;
use known::{Known, Origin};
use mail_mailbox::import::first_folders::FolderKey;
use mail_mailbox::limits::FLAGS_PER_ENTRY;
use model::UidSet;
use model::mailbox::name::is_within;
use node_server::admin::{FolderItem, Labels, MessageItem, TransferClient, TransferRequest};
use reconcile::{Compared, Scope};
use replace::{Repair, Run};
use replicated::Replicated;
use std::collections::HashSet;

/// See the module.
#[derive(Default)]
pub struct Record {
    pub replicated: Replicated,
    /// For `import postfix`.
    pub brought: Option<Brought>,
    /// For the other imports.
    pub history: Option<History>,
    /// If the source is one.
    pub mbox: Option<MboxStore>,
    /// The folder that is being filled.
    pub folder: Folder,
    /// Of the source's messages so far. `None` if the run does not compare the whole account with them.
    at_source: Option<HashSet<Digest>>,
    run: Run,
}

/// The record of one folder of the source.
#[derive(Default)]
pub struct Folder {
    /// The first folder of the messages that are copied.
    pub key: FolderKey,
    pub known: Known,
    /// In an mbox store.
    pub growth: Option<Growth>,
    /// Whether it has every message of the source (`\All`), most of which are in other folders.
    is_all: bool,
    /// Its number in [`Brought`].
    number: u32,
    /// How many messages [`Brought`] had before this folder.
    brought_before: usize,
}

/// Whether a message of the source is here already.
#[derive(Clone, Copy, PartialEq)]
pub enum Verdict {
    /// It must be copied.
    New,
    /// The folder has it, or it was moved from there.
    Present,
    /// An earlier run has copied it, whatever became of it. [`History`] may yet ask for it in a second pass.
    Brought,
    /// It came to its place at the source during this run. Only the next can tell whether it was moved or copied there.
    Undecided,
}

impl Record {
    /// Begins a run, in an account with these folders.
    pub fn open(&mut self, node: &mut TransferClient, folders: &[FolderItem]) -> Result<(), Stop> {
        self.replicated = Replicated::check(node, folders)?;
        let has_mail = folders.iter().any(|folder| folder.messages > 0);
        self.at_source = (has_mail && self.mbox.is_none()).then(HashSet::new);
        Ok(())
    }

    /// After [`Self::open`], with the places of the source's folders. `below` is a folder that takes all of them.
    pub fn aim(&mut self, targets: &[Target], here: &[FolderItem], below: Option<&str>) {
        let Some(history) = &mut self.history else { return };
        let key = |target: &Target| {
            let existing = here.iter().find(|it| it.name == target.name);
            key_of(&target.name, existing.map_or(target.special_use, |it| it.special_use))
        };

        // Mail that leaves Junk or Trash at the source counts as new, or it would expire here although its user has taken
        // it out. So does mail below them: mail programs delete a folder by moving it there.
        let planned = targets.iter().filter(|it| names::expires(it.special_use)).map(|it| &it.name);
        let tops = Vec::from_iter(names::expiring(here).map(|it| &it.name).chain(planned));
        let lasting = targets.iter().filter(|target| !tops.iter().any(|top| is_within(&target.name, top)));

        // A server has usually lost its name to the new one by the last run, so only mbox stores are told apart.
        let store = self.mbox.as_ref().map(|store| store.path().display().to_string()).unwrap_or_default();
        let source = format!("{}\n{store}", below.unwrap_or_default());
        history.open(&source, &Vec::from_iter(lasting.map(key)), &self.replicated);
    }

    /// The id of the folder that the last run has filled for this one.
    pub fn filled(&mut self, source: &SourceFolder, target: &Target, here: &[FolderItem]) -> Option<u64> {
        let Some(brought) = &mut self.brought else {
            return self.history.as_ref()?.placed(key_of(&target.name, target.special_use));
        };
        let number = brought.folder(&source.levels);
        brought.target(number).or_else(|| brought.renamed_from(number).filter(|_| names::may_be_renamed(target, here)))
    }

    /// Whether an earlier run has subscribed to the folder with this `id`, from which its user may have unsubscribed.
    pub fn has_subscribed(&self, id: u64) -> bool {
        self.brought.as_ref().is_some_and(|brought| brought.has_subscribed(id))
            || self.history.as_ref().is_some_and(|history| history.has_subscribed(id))
    }

    /// Begins the second pass over a folder that goes into `here`.
    pub fn enter_again(&mut self, node: &mut TransferClient, here: &FolderItem) -> Result<(), Stop> {
        self.folder = Folder { key: self.first_key(replicated::key(here)), ..Folder::default() };
        // For the folder's keywords.
        Ok(node.messages(here.id, |item, labels| self.folder.known.add(&item, labels))?)
    }

    /// Begins the source's folder `at`, which goes into `here`. Until [`Self::select`], `here` counts as empty.
    pub fn enter(&mut self, at: usize, source: &SourceFolder, here: &FolderItem) {
        self.run.first_uids.entry(here.id).or_insert(here.uidnext);

        let key = self.first_key(replicated::key(here));
        self.folder = Folder {
            key,
            known: Known::default(),
            growth: self.mbox.as_mut().map(|store| store.enter(&source.levels, key)),
            is_all: source.role == Some(Role::All),
            number: self.brought.as_mut().map_or(0, |brought| brought.folder(&source.levels)),
            brought_before: self.brought.as_ref().map_or(0, Brought::count),
        };
        if let Some(history) = &mut self.history {
            history.enter(at, key, self.folder.is_all);
        }
    }

    /// Begins to compare a folder that has none here any more, without copying anything.
    pub fn enter_deleted(&mut self, at: usize, target: &Target) {
        let key = self.first_key(key_of(&target.name, target.special_use));
        self.folder = Folder { key, ..Folder::default() };
        self.folder.known.add_moved(self.replicated.hashes(key));
        if let Some(history) = &mut self.history {
            history.enter(at, key, false);
        }
    }

    /// After [`Self::enter_deleted`]: whether no run has brought this message.
    pub fn is_new(&mut self, item: &Item, hash: Digest) -> bool {
        self.add_at_source([hash]);
        !claim(&mut self.folder.known, self.history.as_mut(), hash, &item.labels)
            && !self.history.as_mut().is_some_and(|history| history.keeps_out(item, hash))
    }

    /// Takes out the items that were [`Verdict::Brought`] under their id, and so need not be read. These then have
    /// their hash, and only the labels that they have gained at the source.
    pub fn split(&mut self, items: &mut Vec<Item>) -> Vec<Item> {
        let Some(brought) = &mut self.brought else { return Vec::new() };
        let was_brought = |item: &mut Item| {
            let Some((hash, gained)) = item.id.and_then(|id| brought.claim(self.folder.number, id, &item.labels))
            else {
                return false;
            };
            item.hash = Some(hash);
            item.labels = gained;
            true
        };
        items.extract_if(.., was_brought).collect()
    }

    /// Whether mail was moved out of `here` that [`Self::judge`] takes for new until [`Self::select`] has run.
    pub fn misses_moved(&self, here: &FolderItem) -> bool {
        self.brought.is_none() && self.replicated.hashes(self.folder.key).count() as u64 > here.messages
    }

    /// The node has refused some of the `items` that were sent. Keeps those that must be offered again.
    pub fn retry(&mut self, items: &mut Vec<Item>) {
        if let Some(history) = &mut self.history {
            history.repeat();
        }
        if let Some(brought) = &mut self.brought {
            brought.forget_sent();
            brought.remove_recorded_after(self.folder.brought_before, self.folder.number, items);
        }
    }

    /// Lists `here`, and returns the items that must be read; the others are there. `old` is from [`Self::split`].
    pub fn select(
        &mut self,
        node: &mut TransferClient,
        here: &FolderItem,
        items: Vec<Item>,
        old: &[Item],
    ) -> Result<Vec<Item>, Stop> {
        let mut known = Known::new(here.messages);
        if self.folder.is_all {
            for folder in node.folders()? {
                let is_here = folder.id == here.id;
                node.messages(folder.id, |item, labels| {
                    known.add(&item, if is_here { labels } else { Labels::default() })
                })?;
            }
        } else {
            node.messages(here.id, |item, labels| known.add(&item, labels))?;
            known.add_moved(self.replicated.hashes(self.folder.key));
        }

        // These come first, so that a new copy of one of them is not taken for it.
        for item in old {
            let hash = item.hash.unwrap_or_default();
            self.add_at_source([hash]);
            known.claim(&hash, &item.labels);
        }
        for hash in self.brought.iter().flat_map(|brought| brought.hashes_after(self.folder.brought_before)) {
            known.claim(hash, &Labels::default());
        }

        // Dropped keywords are reported when a message is read.
        let mut unread = items;
        unread.retain(|item| {
            let hash = item.hash.filter(|_| known.admit(&item.labels).1.is_empty());
            !hash.is_some_and(|hash| claim(&mut known, self.history.as_mut(), hash, &item.labels))
        });
        if let Some(history) = &mut self.history {
            // One with dropped keywords was not looked for yet.
            let kept_out = unread.extract_if(.., |item| {
                item.hash.is_some_and(|hash| known.admit(&item.labels).1.is_empty() && history.keeps_out(item, hash))
            });
            let hashes = Vec::from_iter(kept_out.filter_map(|item| item.hash));
            self.add_at_source(hashes);
        }

        self.folder.known = known;
        Ok(unread)
    }

    /// For a message that was read to its end. Each copy here answers for one message of the source.
    pub fn judge(&mut self, item: &Item, size: u64, hash: Digest) -> Verdict {
        self.add_at_source([hash]);
        if let Some(is_owed) =
            self.history.as_mut().and_then(|history| history.takes_owed(hash, &self.folder.known.admit(&item.labels).0))
        {
            return if is_owed { Verdict::New } else { Verdict::Brought };
        }

        let Folder { known, growth, number, .. } = &mut self.folder;
        if let Some(growth) = growth {
            growth.meet(&self.replicated.tails, hash);
        }

        let id = item.id.unwrap_or(hash);
        if let Some(brought) = &mut self.brought {
            if let Some((_, gained)) = brought.claim(*number, id, &item.labels) {
                known.claim(&hash, &gained);
                return Verdict::Brought;
            }
            if brought.may_have_moved(*number, (id, hash)) {
                return Verdict::Undecided;
            }
        }

        let is_there = claim(known, self.history.as_mut(), hash, &item.labels);
        if let Some(brought) = &mut self.brought {
            brought.add(*number, (id, hash), &item.labels, is_there);
        }
        if is_there {
            return Verdict::Present;
        }
        if let Some(history) = &mut self.history {
            if history.keeps_out(item, hash) {
                return Verdict::Brought;
            }
            history.add_sent(hash, &known.admit(&item.labels).0);
        }
        if let Some(growth) = growth {
            growth.add_copied(size, item);
        }
        Verdict::New
    }

    /// Counts the messages of the current folder that its user has moved or deleted.
    pub fn report_kept_out(&self, report: &mut Report, folder: &str) {
        // `import postfix` does not name moved mail: neither does it name deleted mail, which stays away too.
        let moved = self.folder.known.moved();
        if moved > 0 && self.brought.is_none() {
            report.moved += moved;
            report.note(folder, format!("messages moved to other folders here, and not copied again: {moved}"));
        }
        if let Some(deleted @ 1..) = self.history.as_ref().map(History::deleted) {
            report.deleted += deleted;
            report.note(folder, format!("messages deleted here, and not copied again without --again: {deleted}"));
        }
    }

    /// Reconciles a folder, when the node has stored its messages. `here` is from before they were sent.
    pub fn finish_folder(
        &mut self,
        node: &mut TransferClient,
        report: &mut Report,
        here: &FolderItem,
    ) -> Result<(), Stop> {
        self.report_kept_out(report, &here.name);
        let Folder { known, growth, is_all, .. } = std::mem::take(&mut self.folder);
        self.add_at_source(known.claimed());

        let mut repair = Repair { node, report, run: &mut self.run };
        let has_moved = known.has_unclaimed_moved();
        let has_unclaimed = has_moved || here.messages > 0 && known.has_unclaimed();
        if has_unclaimed && growth.as_ref().is_none_or(Growth::has_copied) {
            // A moved message matters only beside a new one.
            let mut folders = repair.node.folders()?;
            let has_new = folders.iter().any(|folder| folder.id == here.id && folder.uidnext > here.uidnext);
            folders.retain(|folder| folder.id == here.id || has_moved && has_new);

            let scope = Scope { folders: &folders, origin: &|folder, item| known.origin(here, folder, item) };
            match &growth {
                Some(growth) => repair.report_unrecorded(&scope, growth)?,
                None => repair.remove_doubles(&scope, Compared::Folder)?,
            }
        }

        // Flags that the source has by now, in parts that others on the shard do not notice.
        for (labels, uids) in known.lacking().filter(|_| !is_all) {
            for uids in uids.chunks(FLAGS_PER_ENTRY) {
                let uids = uids.iter().copied().collect::<UidSet>().ranges().to_vec();
                repair.node.call(&TransferRequest::AddFlags { folder: here.id, uids, labels: labels.clone() })?;
            }
        }
        if let Some(history) = &mut self.history {
            history.confirm_flags();
            history.save(repair.node)?;
        }

        if let Some(growth) = &growth {
            repair.replace_tails(here.id, growth, &mut self.replicated)?;
        }
        self.brought.as_mut().map_or(Ok(()), Brought::confirm_flags)
    }

    /// Reconciles the whole account, when all folders of the source have been copied.
    pub fn finish(&mut self, node: &mut TransferClient, report: &mut Report) -> Result<(), Stop> {
        let Some(at_source) = &self.at_source else { return Ok(()) };
        let origin = |_: &FolderItem, item: &MessageItem| {
            let is_at_source = digest(item).is_some_and(|hash| at_source.contains(&hash));
            Some(if is_at_source { Origin::Matched } else { Origin::Unmatched })
        };

        let folders = node.folders()?;
        let scope = Scope { folders: &folders, origin: &origin };
        Repair { node, report, run: &mut self.run }.remove_doubles(&scope, Compared::Source)
    }

    fn first_key(&self, key: FolderKey) -> FolderKey {
        self.history.as_ref().map_or(key, |history| history.first_key(key))
    }

    fn add_at_source(&mut self, hashes: impl IntoIterator<Item = Digest>) {
        if let Some(at_source) = &mut self.at_source {
            at_source.extend(hashes);
        }
    }
}

/// As [`Known::claim`], but the copy gets no label that an earlier run has given to it.
fn claim(known: &mut Known, history: Option<&mut History>, hash: Digest, labels: &Labels) -> bool {
    let Some(history) = history else { return known.claim(&hash, labels) };

    let gained = history.gained(hash, &known.admit(labels).0);
    let moved = known.moved();
    let is_there = known.claim(&hash, &gained);
    if is_there {
        // A copy in another folder gets none.
        history.add_present(hash, &if known.moved() == moved { gained } else { Labels::default() });
    }
    is_there
}
