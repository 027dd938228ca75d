//! Puts the missing mail of one account back into the running cluster, under new UIDs. It only adds, and reads
//! everything once before it changes anything.

use super::account_history::{Folder, Mail, Message, Owner, Source};
use super::account_objects::{recreate, restore_objects};
use super::point::{Findings, RestorePoint};
use super::replay::Replay;
use crate::accounts::Account;
use crate::backup::error::{BackupError, Result};
use crate::backup::format::{GroupObjects, Location, PackReader, Repository};
use crate::directory::login_name;
use crate::limits::ADMIN_PROPOSE_TIMEOUT;
use crate::mailbox::Mailboxes;
use crate::replication::reading::read_until;
use crate::time::rfc3339_millis;
use cluster::ReadView;
use cluster::runtime::Waiter;
use mail_api::admin::{AccountRestore, RestoreReport};
use model::directory::row::AccountRow;
use model::mailbox::{MailboxCommand, row, view};
use model::{AccountId, Flags, FolderId, GroupId, Read, Reply, Txn, codec, key};
use protocols::imap::store::{FlagNames, StoreError};
use std::collections::BTreeSet;
use storage::rows::Scratch;
use storage::snapshot::scan;

/// The running cluster, for blocking code.
pub struct Live<'a>(pub &'a Mailboxes);

impl Live<'_> {
    pub fn wait<T, E: Into<BackupError>>(&self, future: impl Future<Output = Result<T, E>>) -> Result<T> {
        Waiter::here().wait(future)?.map_err(Into::into)
    }

    pub fn read(&self, group: GroupId) -> Result<ReadView> {
        self.wait(read_until(&self.0.proposer().cluster, group, ADMIN_PROPOSE_TIMEOUT))
    }

    pub fn change(&self, account: &Account, command: MailboxCommand) -> Result<Reply, StoreError> {
        Waiter::here().wait(self.0.change(account, command)).unwrap_or(Err(StoreError::Unavailable))
    }
}

/// What is to be restored.
struct Plan {
    /// The hashes of messages that the account has, or gets from a newer chain.
    present: Scratch,
    folders: Vec<(Folder, GroupObjects)>,
    /// A [`Message`] with its location, by its place in `folders` and its former UID.
    messages: Scratch,
    /// The hashes of those that cannot be read.
    lost: Scratch,
    /// The last state in which the account existed.
    last_rows: Option<Scratch>,
}

pub fn restore_account(
    repository: &Repository,
    mailboxes: &Mailboxes,
    request: &AccountRestore,
) -> Result<RestoreReport> {
    let (live, address) = (Live(mailboxes), login_name(&request.address));
    let point = RestorePoint::find(repository, request.options)?;
    let mut source = Source::new(repository, point, request.options.at.is_some())?;
    let existing = model::directory::view::account_by_address(&live.read(GroupId::DIRECTORY)?, &address)?;
    let present = existing.clone().filter(|_| request.options.at.is_none());
    let Some(owner) = find_owner(&mut source, &address, present)? else {
        return Ok(source.point.finish(RestoreReport::default()));
    };
    let existing = existing.map(|(id, row)| Account { id, shard: row.shard, address: row.address });
    let (present, messages) = (repository.scratch(), repository.scratch());
    let mut plan = Plan { present, folders: Vec::new(), messages, lost: repository.scratch(), last_rows: None };
    let has_folders = existing.as_ref().map(|account| plan.exclude(&live, account)).transpose()?.unwrap_or_default();
    source.mail(repository, &owner, |mail, objects, replay| plan.add(&owner, &mail, objects, replay))?;
    let findings = &mut source.point.findings;
    let wanted: BTreeSet<String> = plan.folders.iter().map(|(folder, _)| folder.name.clone()).collect();
    let mut report = RestoreReport {
        accounts: u64::from(existing.is_none()),
        folders: wanted.difference(&has_folders).count() as u64,
        messages: plan.check_bodies(findings)?,
        ..RestoreReport::default()
    };
    if !request.dry_run {
        let account = existing.map_or_else(|| recreate(&live, &owner, findings), Ok)?;
        live.wait(mailboxes.proposer().create_account(&account))?;
        (0..plan.folders.len())
            .try_for_each(|number| plan.restore_folder(&live, &account, number))
            .map_err(resumable)?;
        if let Some(rows) = &plan.last_rows {
            report.objects = restore_objects(&live, (rows, owner.id), &account, findings)?;
        }
    }
    Ok(source.point.finish(report))
}

/// `None` when the backup has only other accounts than the `present` one. The mail of an earlier owner of the address
/// is restored only when the administrator names its time.
fn find_owner(source: &mut Source, address: &str, present: Option<(AccountId, AccountRow)>) -> Result<Option<Owner>> {
    let mut owners = source.owners(address)?.into_iter().peekable();
    let is_saved = |saved: &Owner| {
        present.as_ref().is_none_or(|(id, row)| (*id, row.created_at) == (saved.id, saved.row.created_at))
    };
    let unknown = || BackupError::Refused(format!("{address}: no such account in the backup at that time"));
    owners.peek().ok_or_else(unknown)?;
    let owner = owners.next_if(is_saved);
    for until in owners.map(|earlier| rfc3339_millis(earlier.until)) {
        source.point.findings.notes.add(format!("an earlier account had this address; for its mail, add --at {until}"));
    }
    Ok(owner)
}

fn resumable(error: BackupError) -> BackupError {
    BackupError::Unavailable(format!("the restore is incomplete: {error}; run the command again to continue"))
}

impl Plan {
    /// Notes the messages that the account has, wherever they are by now, and returns the names of its folders.
    fn exclude(&mut self, live: &Live<'_>, account: &Account) -> Result<BTreeSet<String>> {
        let rows = live.read(account.shard)?;
        let folders = view::folders(&rows, account.id)?;
        for folder in &folders {
            scan::<BackupError>(&rows, &key::in_folder(b'M', account.id, folder.id), |_, value| {
                self.present.put(&codec::decode::<row::MessageRow>(value)?.hash.0, &[]);
                Ok(())
            })?;
        }
        Ok(folders.into_iter().map(|folder| folder.row.name).collect())
    }

    fn add(&mut self, owner: &Owner, mail: &Mail, objects: &GroupObjects, replay: Replay) -> Result<()> {
        let (chain, mut folders) = (self.folders.len().to_be_bytes(), Vec::from_iter(&mail.folders));
        let deleted = mail.deleted_copies(objects.repository.scratch())?;
        // Parents first, or they would be created without their special use.
        folders.sort_by_key(|(_, folder)| &folder.name);
        for (id, folder) in folders {
            let number = self.folders.len().to_be_bytes();
            let mut is_wanted = !folder.is_deleted && self.last_rows.is_none();
            scan::<BackupError>(&mail.messages, &key::in_folder(b'M', owner.id, *id), |key, value| {
                let message: Message = codec::decode(value)?;
                let is_best = !mail.is_deleted(&message) || deleted.get(&message.hash.0)?.as_deref() == Some(key);
                // One chain may have it in several folders.
                if is_best && self.present.get(&message.hash.0)?.is_none_or(|mark| mark == chain) {
                    self.present.put(&message.hash.0, &chain);
                    let location = replay.locations.get(&message.hash)?;
                    self.messages.put(&[&number, key].concat(), &codec::encode(&(message, location)));
                    is_wanted = true;
                }
                Ok(())
            })?;
            self.folders.extend(is_wanted.then(|| (folder.clone(), objects.clone())));
        }
        if !mail.folders.is_empty() {
            self.last_rows.get_or_insert(replay.rows);
        }
        Ok(())
    }

    /// Returns the number of messages that can be read.
    fn check_bodies(&mut self, findings: &mut Findings) -> Result<u64> {
        let mut sound = 0;
        for (number, (folder, objects)) in self.folders.iter().enumerate() {
            let mut packs = PackReader::new(objects);
            each_message(&self.messages, number, |message, location| {
                let read = location.map(|location| findings.survive(packs.read(location, |_| Ok(()))));
                if read.transpose()?.flatten().is_some() {
                    sound += 1;
                } else {
                    self.lost.put(&message.hash.0, &[]);
                    let received = crate::time::rfc3339(message.internal_date.max(0) as u64 * 1000);
                    let id = model::mailbox::email::EmailId::of(&message.hash);
                    findings.problems.add(format!("message {id} of {received} in {} is lost", folder.name));
                }
                Ok(())
            })?;
        }
        Ok(sound)
    }

    fn restore_folder(&self, live: &Live<'_>, account: &Account, number: usize) -> Result<()> {
        let (folder, objects) = &self.folders[number];
        let mut filling = live.0.fill(account, ensure_folder(live, account, folder)?);
        let mut packs = PackReader::new(objects);
        each_message(&self.messages, number, |Message { hash, flags, keywords, internal_date, .. }, location| {
            let (Some(location), None) = (location, self.lost.get(&hash.0)?) else { return Ok(()) };
            // With `\Deleted` the next EXPUNGE would remove it again.
            let system = Flags(flags.0 & Flags::SYSTEM.0 & !Flags::DELETED.0);
            filling.start(FlagNames { system, keywords }, Some(internal_date), None)?;
            packs.read(location, |piece| Ok(Waiter::here().wait(filling.chunk(piece))?))?;
            live.wait(filling.end())
        })?;
        live.wait(filling.settle()).map(drop)
    }
}

fn each_message(
    planned: &Scratch,
    folder: usize,
    mut visit: impl FnMut(Message, Option<Location>) -> Result<()>,
) -> Result<()> {
    scan(planned, &folder.to_be_bytes(), |_, value| {
        let (message, location) = codec::decode(value)?;
        visit(message, location)
    })
}

fn ensure_folder(live: &Live<'_>, owner: &Account, folder: &Folder) -> Result<FolderId> {
    let (account, name) = (owner.id, folder.name.clone());
    if let Some(id) = view::folder_id(&live.read(owner.shard)?, account, &name)? {
        return Ok(id);
    }
    let create =
        |special_use| live.change(owner, MailboxCommand::CreateFolder { account, name: name.clone(), special_use });
    // Another folder may have the special use by now.
    let Reply::Folder { folder, .. } = create(folder.special_use).or_else(|_| create(None))? else {
        return Err(StoreError::Internal.into());
    };
    live.change(owner, MailboxCommand::Subscribe { account, name, on: true })?;
    Ok(folder)
}
