//! Decides which saved messages an account lacks.

use super::account_history::{Folder, Mail, Message, Owner};
use super::point::Findings;
use super::replay::{Locations, Replay};
use crate::backup::error::{BackupError, Result};
use crate::backup::format::{GroupObjects, Location, PackReader, Repository};
use mail_flow::undelete::is_snoozed_folder;
use model::mailbox::email::EmailId;
use model::mailbox::journal::Kind;
use model::mailbox::object::object;
use model::mailbox::{row, view};
use model::{AccountId, BodyHash, FolderId, Read, Txn, codec, key};
use protocols_base::retention::choice;
use protocols_jmap::{reminder, snooze};
use std::collections::BTreeSet;
use storage::rows::Scratch;
use storage::snapshot::scan;

/// What is to be restored.
pub struct Plan {
    /// The copies that the account has, or gets from a newer chain.
    present: Copies,
    pub folders: Vec<(Folder, GroupObjects)>,
    /// The former id of each.
    folder_ids: Vec<FolderId>,
    /// A [`Message`] with its location, by its place in `folders` and its former UID.
    messages: Scratch,
    /// The hashes of those that cannot be read.
    lost: Scratch,
    /// The bodies of which this node has no sound copy.
    damaged: BTreeSet<BodyHash>,
    /// Those of them that the account has in the backup.
    pub repairs: Vec<(Location, GroupObjects)>,
    /// The last state in which the account existed.
    pub last: Option<Saved>,
    /// The snoozed Emails and those with a reminder that this run or an interrupted one may leave without their time.
    pub waiting: BTreeSet<EmailId>,
}

/// One state of a shard, and where its bodies are.
pub struct Saved {
    pub rows: Scratch,
    pub locations: Locations,
    pub objects: GroupObjects,
}

/// Counts the copies of each message, in one folder and in [`ANY_FOLDER`].
struct Copies(Scratch);

const ANY_FOLDER: &str = "";

impl Copies {
    fn count(&self, hash: BodyHash, folder: &str) -> Result<u64> {
        Ok(self.0.get(&[&hash.0, folder.as_bytes()].concat())?.and_then(|count| key::number_at(&count, 0)).unwrap_or(0))
    }

    fn add(&mut self, hash: BodyHash, folder: &str) -> Result<()> {
        for folder in [folder, ANY_FOLDER] {
            let count = self.count(hash, folder)? + 1;
            self.0.put(&[&hash.0, folder.as_bytes()].concat(), &count.to_be_bytes());
        }
        Ok(())
    }
}

impl Plan {
    pub fn new(repository: &Repository, damaged: BTreeSet<BodyHash>) -> Plan {
        let (present, messages, lost) = (Copies(repository.scratch()), repository.scratch(), repository.scratch());
        let (folders, folder_ids, waiting) = (Vec::new(), Vec::new(), BTreeSet::new());
        Plan { present, folders, folder_ids, messages, lost, damaged, repairs: Vec::new(), last: None, waiting }
    }

    /// Counts the messages that the account has, and returns the names of its folders.
    pub fn exclude(&mut self, rows: &dyn Read, account: AccountId) -> Result<BTreeSet<String>> {
        let folders = view::folders(rows, account)?;
        for folder in &folders {
            scan(rows, &key::in_folder(b'M', account, folder.id), |_, value| {
                self.present.add(codec::decode::<row::MessageRow>(value)?.hash, &folder.row.name)
            })?;
        }
        Ok(folders.into_iter().map(|folder| folder.row.name).collect())
    }

    pub fn add(&mut self, owner: &Owner, mail: &Mail, objects: &GroupObjects, replay: Replay) -> Result<()> {
        let mut folders = Vec::from_iter(&mail.folders);
        // Parents first, or they would be created without their special use.
        folders.sort_by_key(|(_, folder)| &folder.name);
        let mut saved = Copies(objects.repository.scratch());
        scan(&mail.messages, &[], |_, value| {
            let message: Message = codec::decode(value)?;
            if mail.is_deleted(&message) {
                Ok(())
            } else {
                saved.add(message.hash, &mail.folders[&message.folder].name)
            }
        })?;
        for (id, folder) in folders {
            let (number, mut is_wanted) = (self.folders.len(), !folder.is_deleted && self.last.is_none());
            scan::<BackupError>(&mail.messages, &key::in_folder(b'M', owner.id, *id), |key, value| {
                let message: Message = codec::decode(value)?;
                let location = replay.locations.get(&message.hash)?;
                let repair = location.filter(|location| self.damaged.remove(&location.hash));
                self.repairs.extend(repair.map(|location| (location, objects.clone())));
                let email = EmailId::of(&message.hash);
                let is_snoozed = is_snoozed_folder(&folder.name, folder.special_use);
                let is_awaiting = message.keywords.iter().any(|name| name.eq_ignore_ascii_case(reminder::AWAITING));
                let times =
                    [is_snoozed.then(|| snooze::object_id(email)), is_awaiting.then(|| reminder::object_id(email))];
                for time in times.into_iter().flatten() {
                    // What had no time, such as imported mail, stays where it was.
                    if mail.is_deleted(&message) || object(&replay.rows, owner.id, Kind::SNOOZE, &time)?.is_some() {
                        self.waiting.insert(email);
                    }
                }
                if self.lacks(&saved, message.hash, (!mail.is_deleted(&message)).then_some(&folder.name))? {
                    self.present.add(message.hash, &folder.name)?;
                    self.messages.put(&[&number.to_be_bytes(), key].concat(), &codec::encode(&(message, location)));
                    is_wanted = true;
                }
                Ok(())
            })?;
            let retention = choice(&replay.rows, owner.id, *id)?.or(folder.retention);
            self.folders.extend(is_wanted.then(|| (Folder { retention, ..folder.clone() }, objects.clone())));
            self.folder_ids.extend(is_wanted.then_some(*id));
        }
        if !mail.folders.is_empty() {
            self.last.get_or_insert(Saved { rows: replay.rows, locations: replay.locations, objects: objects.clone() });
        }
        Ok(())
    }

    /// Notes which of these files of the last state are damaged here.
    pub fn add_files(&mut self, files: &[Location]) {
        let Some(saved) = &self.last else { return };
        let damaged = files.iter().filter(|location| self.damaged.remove(&location.hash));
        self.repairs.extend(damaged.map(|location| (*location, saved.objects.clone())));
    }

    /// A copy that its folder lacks was moved, unless the whole account has fewer too. One that was deleted during the
    /// chain has no `folder`, and returns only if there is no other.
    fn lacks(&self, saved: &Copies, hash: BodyHash, folder: Option<&str>) -> Result<bool> {
        let (has, had) = (self.present.count(hash, ANY_FOLDER)?, saved.count(hash, ANY_FOLDER)?);
        let Some(folder) = folder else { return Ok(has + had == 0) };
        Ok(has < had && self.present.count(hash, folder)? < saved.count(hash, folder)?)
    }

    /// The places in `folders`, with one reader for those of each generation. Small folders share a pack, which is read
    /// only once if they come in the order in which a snapshot saves them.
    pub fn by_pack(&self) -> Vec<(PackReader, Vec<usize>)> {
        let numbers = Vec::from_iter(0..self.folders.len());
        let objects = |number: usize| &self.folders[number].1;
        let generations = numbers.chunk_by(|one, next| objects(*one).generation == objects(*next).generation);
        let with_reader = |numbers: &[usize]| {
            let mut numbers = numbers.to_vec();
            numbers.sort_by_key(|number| self.folder_ids[*number]);
            (PackReader::new(objects(numbers[0])), numbers)
        };
        generations.map(with_reader).collect()
    }

    /// Reads every body, and returns the number of messages that can be restored.
    pub fn check_bodies(&mut self, findings: &mut Findings) -> Result<u64> {
        let mut sound = 0;
        for (mut packs, numbers) in self.by_pack() {
            for number in numbers {
                sound += self.check_folder(number, &mut packs, findings)?;
            }
        }
        Ok(sound)
    }

    fn check_folder(&mut self, number: usize, packs: &mut PackReader, findings: &mut Findings) -> Result<u64> {
        let (folder, mut sound) = (&self.folders[number].0, 0);
        scan::<BackupError>(&self.messages, &number.to_be_bytes(), |_, value| {
            let (message, location): (Message, Option<Location>) = codec::decode(value)?;
            let read = location.map(|location| findings.survive(packs.read(location, |_| Ok(()))));
            if read.transpose()?.flatten().is_some() {
                sound += 1;
            } else {
                self.lost.put(&message.hash.0, &[]);
                let received = mail_core::time::rfc3339(message.internal_date.max(0) as u64 * 1000);
                let id = EmailId::of(&message.hash);
                findings.problems.add(format!("message {id} of {received} in {} is lost", folder.name));
            }
            Ok(())
        })?;
        Ok(sound)
    }

    /// Visits the readable messages of the folder at a place in `folders`, in their former order.
    pub fn each_message(&self, folder: usize, mut visit: impl FnMut(Message, Location) -> Result<()>) -> Result<()> {
        scan(&self.messages, &folder.to_be_bytes(), |_, value| match codec::decode::<(Message, _)>(value)? {
            (message, Some(location)) if self.lost.get(&message.hash.0)?.is_none() => visit(message, location),
            _ => Ok(()),
        })
    }
}
