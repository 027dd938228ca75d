//! Puts the missing mail of one account back into the running cluster, under new UIDs. It only adds to folders,
//! and reads everything once before it changes anything. What it adds can no longer be undeleted.

use super::account_end::End;
use super::account_history::{Folder, Message, Owner, Source};
use super::account_holder::Fate;
use super::account_objects::{recreate, restore_first_folders, restore_objects};
use super::account_plan::Plan;
use super::account_resources::Resources;
use super::account_scripts::Redirects;
use super::dry_run::DryRun;
use super::point::{Findings, RestorePoint};
use crate::backup::error::{BackupError, Result};
use crate::backup::format::{PackReader, Repository};
use crate::limits::ADMIN_PROPOSE_TIMEOUT;
use bytes::Bytes;
use cluster::ReadView;
use cluster::runtime::Waiter;
use mail_api::admin::{AccountRestore, RestoreReport, RestoredObjects};
use mail_core::accounts::Account;
use mail_core::directory::{Directory, login_name};
use mail_core::replication::propose::propose_in_directory;
use mail_core::replication::reading::read_until;
use mail_flow::undelete::{DeletedMail, other_person, wake_timeless};
use mail_mailbox::Mailboxes;
use model::directory::row::AccountRow;
use model::directory::{DirectoryCommand, holders};
use model::mailbox::dav::Transaction;
use model::mailbox::journal::Kind;
use model::mailbox::muting::mutes;
use model::mailbox::{MailboxCommand, row, view};
use model::{AccountId, Flags, FolderId, GroupId, Read, ReadError, Reply};
use protocols_base::retention;
use protocols_base::store::StoreError;
use protocols_imap::store::FlagNames;
use std::collections::BTreeSet;
use storage::Store;

/// The running cluster, for blocking code.
pub struct Live<'a> {
    pub mailboxes: &'a Mailboxes,
    pub directory: &'a Directory,
    /// With it, nothing in the cluster may change.
    pub dry_run: Option<&'a dyn DryRun>,
}

impl Live<'_> {
    pub fn wait<T, E: Into<BackupError>>(&self, future: impl Future<Output = Result<T, E>>) -> Result<T> {
        Waiter::here().wait(future)?.map_err(Into::into)
    }

    pub fn read(&self, group: GroupId) -> Result<ReadView> {
        self.wait(read_until(&self.mailboxes.proposer().cluster, group, ADMIN_PROPOSE_TIMEOUT))
    }

    /// Reads the directory with all that [`Self::change_directory`] has changed.
    pub fn with_directory<T>(&self, read: impl FnOnce(&dyn Read) -> Result<T, ReadError>) -> Result<T> {
        Ok(match self.dry_run {
            Some(dry_run) => dry_run.directory().with_rows(read)?,
            None => read(&self.read(GroupId::DIRECTORY)?)?,
        })
    }

    pub fn change_directory(&self, command: DirectoryCommand) -> Result<Reply> {
        if let Some(dry_run) = self.dry_run {
            return Ok(dry_run.change_directory(&command)?);
        }
        let proposer = self.mailboxes.proposer();
        let operation = proposer.operation();
        self.wait(propose_in_directory(&proposer.cluster, operation, command))
    }

    pub fn change(&self, account: &Account, command: MailboxCommand) -> Result<Reply, StoreError> {
        Waiter::here().wait(self.mailboxes.change(account, command)).unwrap_or(Err(StoreError::Unavailable))
    }

    pub fn commit(&self, account: &Account, transaction: Transaction, large: Vec<Bytes>) -> Result<(), StoreError> {
        let committed = Waiter::here().wait(mail_flow::dav::commit(self.mailboxes, account, transaction, large));
        committed.unwrap_or(Err(StoreError::Unavailable)).map(drop)
    }
}

pub fn restore_account(repository: &Repository, live: Live<'_>, request: &AccountRestore) -> Result<RestoreReport> {
    let (mailboxes, address) = (live.mailboxes, login_name(&request.address));
    let point = RestorePoint::find(repository, request.options)?;
    let mut source = Source::new(repository, point, request.options.at.is_some())?;
    let existing = current_owner(&live.read(GroupId::DIRECTORY)?, &address)?;
    let from = request.from.as_deref().map(login_name);
    if from.is_some() && existing.is_none() {
        return Err(BackupError::Refused(format!("{address}: no such account; --from needs one to restore into")));
    }
    let named = from.as_ref().unwrap_or(&address);
    let Some(owner) = find_owner(&live, &mut source, named, existing.as_ref(), from.is_some())? else {
        return Ok(source.point.finish(RestoreReport::default()));
    };
    let fate = Fate::of(&live.read(GroupId::DIRECTORY)?, &owner, existing.as_ref())?;
    if from.is_none() {
        fate.check(&address, existing.is_some())?;
    }
    let is_same_person = existing.is_none() || matches!(fate, Fate::Same);
    if !is_same_person {
        let (id, then) = (owner.id.0, &owner.row.address);
        source.point.findings.notes.add(format!("{address} gets the mail of another account: {then} with the id {id}"));
    }
    let existing = existing.map(|(id, row)| Account::of(id, row));
    let mut plan = Plan::new(repository, mailboxes.proposer().cluster.bodies().missing().into_iter().collect());
    let has_folders = existing.as_ref().map(|account| plan.exclude(&live.read(account.shard)?, account.id));
    let has_folders = has_folders.transpose()?.unwrap_or_default();
    source.mail(repository, &owner, |mail, objects, replay| plan.add(&owner, &mail, objects, replay))?;
    let findings = &mut source.point.findings;
    let wanted: BTreeSet<String> = plan.folders.iter().map(|(folder, _)| folder.name.clone()).collect();
    let resources = find_resources(&live, &plan, (owner.id, existing.as_ref()), findings)?;
    plan.add_files(&resources.files);
    let mut report = RestoreReport {
        accounts: u64::from(existing.is_none()),
        folders: wanted.difference(&has_folders).count() as u64,
        messages: plan.check_bodies(findings)?,
        ..RestoreReport::default()
    };

    let end = existing.is_none().then(|| End::find(repository, &live.read(GroupId::DIRECTORY)?, &owner)).transpose()?;
    let own = plan.last.as_ref().filter(|_| is_same_person);
    let redirects = own.map(|saved| Redirects::find(live.directory, (saved, owner.id), end.as_ref())).transpose()?;

    let is_real = live.dry_run.is_none();
    if is_real {
        repair(&plan, mailboxes.proposer().cluster.store(), findings)?;
    }
    let created = end.map(|end| recreate(&live, &owner, &end, findings)).transpose()?;
    let (created, password) = created.unzip();
    report.password = password.flatten();
    let account = created.or(existing).ok_or(StoreError::Internal)?;
    if let Some(link) =
        live.with_directory(|rows| holders::continuation(rows, &account.address, owner.id, account.id))?
    {
        live.change_directory(link)?;
    }
    if is_real {
        restore_mail(&plan, &live, (owner.id, &account), &has_folders, findings)?;
    }

    if let Some(saved) = &plan.last {
        let objects = restore_objects(&live, (&saved.rows, owner.id), &account, redirects.as_ref(), findings)?;
        let (events, cards) = match is_real {
            true => resources.restore(&live, (saved, owner.id), &account, findings).map_err(resumable)?,
            false => (resources.events, resources.contacts),
        };
        report.object_kinds = RestoredObjects { contacts: objects.contacts + cards, ..objects };
        (report.objects, report.events) = (report.object_kinds.total(), events);
    }
    if is_same_person && is_real {
        owner.spam.restore(&live, account.id, findings).map_err(resumable)?;
    } else if !is_same_person && !owner.spam.is_empty() {
        findings.notes.add(other_person::left_out("spam samples, and allowed and blocked senders"));
    }
    Ok(source.point.finish(report))
}

/// `had` names the folders that the account had before.
fn restore_mail(
    plan: &Plan,
    live: &Live<'_>,
    (former, account): (AccountId, &Account),
    had: &BTreeSet<String>,
    findings: &mut Findings,
) -> Result<()> {
    let proposer = live.mailboxes.proposer();
    live.wait(proposer.create_account(account))?;
    if let Some(saved) = &plan.last {
        restore_first_folders(live, (&saved.rows, former), account, findings).map_err(resumable)?;
    }

    let filled = restore_folders(plan, live, account, had);
    let woken = live.wait(wake_timeless(proposer, account, plan.waiting.clone()));
    filled.and(woken).map_err(resumable)
}

/// None while the cluster cannot store them.
fn find_resources(
    live: &Live<'_>,
    plan: &Plan,
    (former, existing): (AccountId, Option<&Account>),
    findings: &mut Findings,
) -> Result<Resources> {
    let Some(saved) = &plan.last else { return Ok(Resources::default()) };
    match existing {
        Some(account) => Resources::find(saved, former, (&live.read(account.shard)?, account.id), findings),
        None => Resources::find(saved, former, (&saved.objects.repository.scratch(), former), findings),
    }
}

/// The account that has the address, or had it until it was renamed.
fn current_owner(directory: &dyn Read, address: &str) -> Result<Option<(AccountId, AccountRow)>> {
    use model::directory::{rename, view};
    let Some(id) = view::account_id(directory, address)?.or(rename::former_owner(directory, address)?) else {
        return Ok(None);
    };
    Ok(view::account(directory, id)?.map(|row| (id, row)))
}

/// `None` when the backup has only other accounts than the one that has the address now. The mail of an earlier owner
/// of the address is restored only when the administrator names its time.
fn find_owner(
    live: &Live<'_>,
    source: &mut Source,
    address: &str,
    receiver: Option<&(AccountId, AccountRow)>,
    has_from: bool,
) -> Result<Option<Owner>> {
    let current = current_owner(&live.read(GroupId::DIRECTORY)?, address)?;
    let mut owners = source.owners(address, current.as_ref())?.into_iter().peekable();
    let present = current.filter(|_| !source.is_one_moment());
    let is_saved = |saved: &Owner| {
        present.as_ref().is_none_or(|(id, row)| (*id, row.created_at) == (saved.id, saved.row.created_at))
    };
    let unknown = || BackupError::Refused(format!("{address}: no such account in the backup at that time"));
    owners.peek().ok_or_else(unknown)?;
    let owner = owners.next_if(is_saved);
    for earlier in owners {
        let fate = Fate::of(&live.read(GroupId::DIRECTORY)?, &earlier, receiver)?;
        source.point.findings.notes.add(fate.advice(&earlier, address, has_from));
    }
    Ok(owner)
}

fn resumable(error: BackupError) -> BackupError {
    BackupError::Unavailable(format!(
        "the restore is incomplete: {error}; fix that, then run the command again to continue"
    ))
}

/// Replaces bodies that the account still names, but that are damaged here.
fn repair(plan: &Plan, store: &Store, findings: &mut Findings) -> Result<()> {
    let mut staged = Vec::new();
    for repairs in plan.repairs.chunk_by(|(_, one), (_, next)| one.generation == next.generation) {
        let mut packs = PackReader::new(&repairs[0].1);
        for (location, _) in repairs {
            let mut body = store.bodies().stage();
            if findings.survive(packs.read(*location, |piece| Ok(body.write(piece)?)))?.is_some() {
                staged.push(body.finish_as_file()?);
            }
        }
    }
    if !staged.is_empty() {
        store.repair_bodies(&staged)?;
        findings.notes.add(format!("damaged messages repaired: {}", staged.len()));
    }
    Ok(())
}

/// Creates the folders in the order of the plan, and fills them in that of their packs.
fn restore_folders(plan: &Plan, live: &Live<'_>, account: &Account, had: &BTreeSet<String>) -> Result<()> {
    let ids = plan.folders.iter().map(|(folder, _)| prepare_folder(live, account, folder, had));
    let ids = ids.collect::<Result<Vec<_>>>()?;

    for (mut packs, numbers) in plan.by_pack() {
        for number in numbers {
            fill_folder(plan, live, (account, ids[number]), number, &mut packs)?;
        }
    }
    Ok(())
}

/// The folders that the account `had` keep their retention. No choice may exist before all nodes know choices (I3).
fn prepare_folder(live: &Live<'_>, account: &Account, folder: &Folder, had: &BTreeSet<String>) -> Result<FolderId> {
    let id = ensure_folder(&live.read(account.shard)?, account.id, folder, |command| live.change(account, command))?;
    let change = retention::change(&live.read(account.shard)?, account.id, id, folder.retention)?;
    if let Some(change) = change.filter(|_| folder.retention.is_some() && !had.contains(&folder.name)) {
        live.wait(live.mailboxes.change_objects(account, Kind::RETENTION, vec![change]))?;
    }
    Ok(id)
}

fn fill_folder(
    plan: &Plan,
    live: &Live<'_>,
    (account, id): (&Account, FolderId),
    number: usize,
    packs: &mut PackReader,
) -> Result<()> {
    let first = row::folder(&live.read(account.shard)?, account.id, id)?.map(|row| row.uidnext);
    let mut filling = live.mailboxes.fill(account, id);
    let sent = plan.each_message(number, |Message { flags, mut keywords, internal_date, .. }, location| {
        // Its thread may have been unmuted since.
        keywords.retain(|name| !mutes(name));
        // With `\Deleted` the next EXPUNGE would remove it again.
        let system = Flags(flags.0 & Flags::SYSTEM.0 & !Flags::DELETED.0);
        filling.start(FlagNames { system, keywords }, Some(internal_date), None)?;
        packs.read(location, |piece| Ok(Waiter::here().wait(filling.chunk(piece))?))?;
        live.wait(filling.end())
    });
    // Also after an error, so that the next restore sees all that this one added.
    let settled = live.wait(filling.settle()).map(drop);
    let deleted = DeletedMail::of(live.mailboxes.proposer().clone(), account);
    let forgotten = first.map_or(Ok(()), |first| live.wait(deleted.forget_returned(id, first)));
    sent.and(settled).and(forgotten)
}

fn ensure_folder(
    rows: &dyn Read,
    account: AccountId,
    folder: &Folder,
    mut change: impl FnMut(MailboxCommand) -> Result<Reply, StoreError>,
) -> Result<FolderId> {
    let Folder { name, special_use, sort_order, .. } = folder;
    if let Some(id) = view::folder_id(rows, account, name)? {
        return Ok(id);
    }
    let mut create = |special_use| change(MailboxCommand::CreateFolder { account, name: name.clone(), special_use });
    let created = match create(*special_use) {
        // Another folder has the special use by now.
        Err(StoreError::Cannot | StoreError::UseAttribute) => create(None),
        created => created,
    };
    let Reply::Folder { folder, .. } = created? else { return Err(StoreError::Internal.into()) };
    if sort_order.is_some() {
        let sort_order = *sort_order;
        change(MailboxCommand::ConfigureFolder { account, name: name.clone(), special_use: None, sort_order })?;
    }
    change(MailboxCommand::Subscribe { account, name: name.clone(), on: true })?;
    Ok(folder)
}

#[cfg(test)]
mod tests {
    use super::*;
    use model::mailbox::row::SpecialUse;
    use model::memory::MemoryTxn;

    const SENT: Option<SpecialUse> = Some(SpecialUse::Sent);

    /// Restores Sent while the first command fails. Returns the outcome, and the role of each folder asked for.
    fn restore_sent(error: StoreError) -> (Result<FolderId>, Vec<Option<SpecialUse>>) {
        let folder =
            Folder { name: "Sent".into(), special_use: SENT, sort_order: None, retention: None, is_deleted: false };
        let mut error = Some(error);
        let mut roles = Vec::new();
        let outcome = ensure_folder(&MemoryTxn::new(), AccountId(1), &folder, |command| {
            if let MailboxCommand::CreateFolder { special_use, .. } = command {
                roles.push(special_use);
            }
            error.take().map_or(Ok(Reply::Folder { folder: FolderId(7), uidvalidity: 1 }), Err)
        });
        (outcome, roles)
    }

    #[test]
    fn a_timeout_does_not_restore_sent_as_a_plain_folder() {
        let (outcome, roles) = restore_sent(StoreError::Unavailable);
        assert!(matches!(outcome, Err(BackupError::Unavailable(_))));
        assert_eq!(roles, [SENT]);
    }

    #[test]
    fn a_folder_whose_role_is_refused_is_restored_without_it() {
        for refusal in [StoreError::Cannot, StoreError::UseAttribute] {
            let (outcome, roles) = restore_sent(refusal);
            assert_eq!(outcome.unwrap(), FolderId(7));
            assert_eq!(roles, [SENT, None]);
        }
    }
}
