//! Puts back what this node set aside when a replica was replaced (I19). Runs on every node, leader or not.

mod damaged;
mod outvoted;
mod twin;
mod waiting;

pub use waiting::{QUEUE, assign, waiting};

use crate::limits::ADMIN_PROPOSE_TIMEOUT;
use crate::limits::jobs::{SALVAGE_INTERVAL, SALVAGE_RETRY_WAIT};
use crate::undelete::{DeletedMail, wake_timeless};
use cluster::history::Fence;
use cluster::runtime::{blocking, blocking_with, timeout};
use damaged::Damaged;
use faults::Fault;
use mail_core::accounts::{Account, Proposer};
use mail_core::directory::login_name;
use mail_core::hold_reason::hold_salvaged;
use mail_core::replication::propose::propose_until;
use mail_core::runner::JobHandle;
use mail_mailbox::upkeep::sharing_hints;
use model::directory::import::{NewAccount, substitute_address, successor, was_contested, was_kept};
use model::directory::members::MemberCommand;
use model::directory::{DirectoryCommand, rename, view};
use model::mailbox::email::EmailId;
use model::mailbox::muting::mutes;
use model::mailbox::salvage::Salvaged;
use model::mailbox::sharing::Acl;
use model::mailbox::{MailboxCommand, lookup, row};
use model::queue::QueueCommand;
use model::queue::row::{Progress, QueueRecipient};
use model::salvage::{Lost, Owner, settles_row, spare_operation, split_mark};
use model::{AccountId, Command, GroupId, Imported, OperationId, Read, ReadError, Refusal, Reply};
use protocols_jmap::scheduled;
use std::collections::BTreeSet;
use storage::salvage::Record;

type Result<T> = std::result::Result<T, Box<dyn std::error::Error + Send + Sync>>;

/// Never returns.
pub(super) async fn run(proposer: Proposer, job: JobHandle) {
    if faults::planted(Fault::SalvageSkipped) {
        return;
    }
    let salvage = Salvage(proposer);
    let mut needs_hints = false;
    loop {
        let mut outcome = salvage.pass(&mut needs_hints).await;
        if needs_hints {
            let restored = sharing_hints::restore_all(&salvage.0).await;
            needs_hints = restored.is_err();
            outcome = outcome.and(restored);
        }
        let wait = if outcome.is_ok() { SALVAGE_INTERVAL } else { SALVAGE_RETRY_WAIT };
        job.report(outcome);
        if let Err(error) = salvage.drop_committed().await {
            tracing::debug!(%error, "truncated messages are not checked yet, will retry");
        }
        let _ = timeout(wait, salvage.0.cluster.replica_replaced()).await;
    }
}

struct Salvage(Proposer);

impl Salvage {
    /// Sets `needs_hints` when an account returns: the rights that name it may have outlived their hints.
    async fn pass(&self, needs_hints: &mut bool) -> Result<()> {
        let cluster = &self.0.cluster;
        let is_directory_replaced = || cluster.history().fenced.get(&GroupId::DIRECTORY) != Some(&Fence::Diverged);
        let was_directory_replaced = is_directory_replaced();
        let records =
            blocking_with(cluster.store(), |store| store.prune_salvage().and_then(|()| store.salvage_records()))
                .await?;
        let mut left = records.iter().filter(|record| record.is_message).count() as u64;
        cluster.record_salvage(0, left);
        if records.is_empty() {
            return Ok(());
        }
        // Its records come first, and say whose mail the others are.
        if !was_directory_replaced || !is_directory_replaced() {
            return Err("the directory is being replaced".into());
        }
        let mut has_new_backup = false;
        let (mut waiting, mut damaged) = (BTreeSet::new(), Damaged::default());
        let mut result = Ok(());
        for record in records {
            let reading = record.clone();
            let lost = blocking_with(cluster.store(), move |store| reading.read(store)).await?;
            // Accounts keep their ids only in this order.
            let is_ordered = matches!(lost, Lost::Account { .. });
            let owner = match &lost {
                Lost::Submission(owner, _, value) if waiting.contains(&owner.id) && !scheduled::is_cancelled(value) => {
                    continue;
                }
                // No scheduled mail waits for an event or a contact.
                Lost::Mailbox(_, item) if item.is_resource() => None,
                Lost::Mailbox(owner, _) | Lost::Submission(owner, ..) => Some(owner.id),
                // Scheduled mail would be cancelled without its Email, and could not be without its submission.
                Lost::Queued { message, submitter: Some(id), .. } if message.row.was_held() && waiting.contains(id) => {
                    continue;
                }
                Lost::Entries | Lost::Account { .. } | Lost::Queued { .. } | Lost::Reaped(..) => None,
                Lost::Placement(_) | Lost::Removal(_) => None,
            };
            let is_done = self.put_back(&record, lost.clone(), &mut has_new_backup, &mut damaged).await;
            waiting.extend(owner.filter(|_| !matches!(is_done, Ok(true))));
            match is_done {
                Ok(true) => {
                    *needs_hints |= matches!(lost, Lost::Account { .. } | Lost::Removal(_));
                    let returned = u64::from(record.is_message);
                    blocking_with(cluster.store(), move |store| record.remove(store)).await?;
                    left -= returned;
                    cluster.record_salvage(returned, left);
                }
                Ok(false) => {}
                Err(error) if is_ordered => return Err(error),
                Err(error) => result = Err(error),
            }
        }
        result
    }

    /// Removes the files of truncated entries whose retry has been committed.
    async fn drop_committed(&self) -> Result<()> {
        let store = self.0.cluster.store();
        for file in blocking_with(store, |store| store.truncated_messages()).await? {
            let key = model::key::operation(file.operation);
            if self.read(file.group, move |rows| rows.get(&key)).await?.is_some() {
                blocking_with(store, move |store| file.remove(store)).await?;
            }
        }
        Ok(())
    }

    /// Returns whether the record is done with; otherwise it waits for an operator.
    async fn put_back(
        &self,
        record: &Record,
        lost: Lost,
        has_new_backup: &mut bool,
        damaged: &mut Damaged,
    ) -> Result<bool> {
        match lost.clone() {
            // An operator has deleted its file.
            _ if !record.is_message && lost.is_content() => Ok(true),
            Lost::Entries if *has_new_backup => Ok(true),
            Lost::Entries => {
                self.restart_backup().await?;
                *has_new_backup = true;
                Ok(true)
            }
            Lost::Placement(_) if faults::planted(Fault::JoinUndone) => Ok(true),
            Lost::Placement(placement) => {
                // Refused if another outvoted node was first.
                self.change_directory(DirectoryCommand::Members(MemberCommand::Salvage(placement))).await?;
                Ok(true)
            }
            Lost::Removal(owner) => {
                let id = owner.id;
                let Some(account) = self.resolve(record, owner).await? else { return Ok(false) };
                // Under a new id it has no retained mail: that is found when its shard is replaced.
                if account.id == id {
                    DeletedMail::of(self.0.clone(), &account).undo_removal(&account).await?;
                }
                self.mail(record, &lost, &account, Salvaged::Counters { uidvalidity: 0 }, damaged).await
            }
            Lost::Account { id, account, enabled } => self.account(id, account, enabled).await,
            Lost::Mailbox(_, Salvaged::Counters { .. }) if faults::planted(Fault::DivergedUidsKept) => Ok(true),
            Lost::Mailbox(owner, item) => {
                let Some(account) = self.resolve(record, owner.clone()).await? else { return Ok(false) };
                if account.id != owner.id && matches!(item, Salvaged::Counters { .. }) {
                    // What this node has derived from the lost account must not pass for that of the id's holder.
                    let command = MailboxCommand::Salvage { account: owner.id, item: item.clone().into() };
                    self.propose(owner.shard, self.0.operation(), Command::Mailbox(command)).await?;
                }
                self.mail(record, &lost, &account, item, damaged).await
            }
            Lost::Reaped(..) if record.is_adopted() => Ok(false),
            Lost::Reaped(id, item) => match self.resolve_id(id).await? {
                Some(account) => self.mail(record, &lost, &account, item, damaged).await,
                None => Ok(false),
            },
            Lost::Submission(owner, id, value) => {
                let Some(account) = self.resolve(record, owner).await? else { return Ok(false) };
                let change = move |rows: &dyn Read| scheduled::salvage(rows, account.id, id, value);
                if let Some(command) = self.read(account.shard, change).await? {
                    self.0.carry_out(&account, self.0.operation(), command).await?;
                }
                Ok(true)
            }
            Lost::Queued { shard, mut message, by, submitter, is_doubtful } => {
                if is_doubtful {
                    hold_salvaged(&mut message.row);
                }
                // It was not tried while it was missing.
                let row = &mut message.row;
                row.expires_at = row.expires_at.saturating_add(self.0.clock.now().saturating_sub(row.accepted_at));
                row.recipients = self.with_successors(std::mem::take(&mut row.recipients)).await?;
                let submitter = match submitter {
                    Some(id) => self.submitter(id, message.row.sender.clone()).await?,
                    None => None,
                };
                let id = message.message;
                let messages = vec![message];
                let command = Command::Queue(match (by, submitter) {
                    (Some(by), _) => QueueCommand::EnqueueBy { by, messages },
                    (None, Some(account)) => QueueCommand::EnqueueFrom { account, small: false, messages },
                    (None, None) => QueueCommand::Enqueue(messages),
                });
                if !self.stage(record, &lost).await? {
                    return Ok(false);
                }
                let _hold = self.0.cluster.hold(&command);
                self.propose(shard, split_mark(id), Command::Queue(QueueCommand::Enqueue(Vec::new()))).await?;
                let mut reply = self.propose(shard, id, command.clone()).await?;
                if !settles_row(&reply) {
                    reply = self.propose(shard, spare_operation(id), command).await?;
                }
                Ok(reply == Reply::Done)
            }
        }
    }

    async fn mail(
        &self,
        record: &Record,
        lost: &Lost,
        account: &Account,
        mut item: Salvaged,
        damaged: &mut Damaged,
    ) -> Result<bool> {
        if !self.stage(record, lost).await? {
            // A sound copy may have returned from another node.
            let (id, email) = (account.id, lost.body().map(|body| EmailId::of(&body.hash)));
            let find = move |rows: &dyn Read| email.map_or(Ok(None), |email| lookup::email(rows, id, email));
            return Ok(self.read(account.shard, find).await?.is_some());
        }
        if damaged.holds_back(&self.0, lost).await? {
            return Ok(false);
        }
        // The ids of folders and MODSEQs mean nothing in another account.
        if matches!(lost, Lost::Mailbox(Owner { id, .. }, _) | Lost::Reaped(id, _) if *id != account.id) {
            match &mut item {
                Salvaged::Message { origin, .. } => origin.folder = row::NO_FOLDER,
                Salvaged::Resource { replaces, shared_until, .. } => (*replaces, *shared_until) = (None, 0),
                _ => {}
            }
        }
        if let Salvaged::Message { acl, .. } | Salvaged::Deleted(_, _, _, acl) = &mut item {
            *acl = self.uncontested(std::mem::take(acl)).await?;
        }
        if let Salvaged::Message { message, .. } = &mut item {
            // Its thread may be unmuted in this history.
            message.keywords.retain(|name| !mutes(name));
        }
        let resource = match &item {
            Salvaged::Resource { item, is_deleted: false, .. } => Some(item.clone()),
            _ => None,
        };
        let email = lost.body().filter(|_| !item.is_resource()).map(|body| EmailId::of(&body.hash));
        for item in self.examined(account, item).await? {
            // Refused if a queue has delivered the message meanwhile. The next pass examines that copy.
            let command = MailboxCommand::Salvage { account: account.id, item: item.into() };
            self.0.carry_out(account, self.0.operation(), command).await?;
        }
        wake_timeless(&self.0, account, BTreeSet::from_iter(email)).await?;
        match resource {
            Some(item) => self.report_if_outvoted(account, item).await,
            None => Ok(true),
        }
    }

    /// An empty list if `acl` names an id that is another account's in this history.
    async fn uncontested(&self, acl: Acl) -> Result<Acl> {
        if acl.accounts().next().is_none() {
            return Ok(acl);
        }
        self.read(GroupId::DIRECTORY, move |rows| {
            let mut is_contested = false;
            for id in acl.accounts() {
                is_contested |= was_contested(rows, id)?;
            }
            Ok(if is_contested { Acl::default() } else { acl })
        })
        .await
    }

    /// A salvaged account may have a new id, and its old one be another's.
    async fn with_successors(&self, mut recipients: Vec<QueueRecipient>) -> Result<Vec<QueueRecipient>> {
        self.read(GroupId::DIRECTORY, move |rows| {
            let follow = |id: AccountId, address: &str| -> std::result::Result<AccountId, ReadError> {
                let plain = view::split_subaddress(address).0;
                Ok(successor(rows, id, address)?.or(successor(rows, id, &plain)?).unwrap_or(id))
            };
            for QueueRecipient { address, progress, .. } in &mut recipients {
                if let Progress::PendingFor(id)
                | Progress::PendingVia(id, _)
                | Progress::PendingAs { account: Some(id), .. }
                | Progress::PendingOnce { account: Some(id), .. } = progress
                {
                    *id = follow(*id, address.as_str())?;
                }
                if let Progress::PendingHandover(Some(others)) = progress {
                    for (id, address) in &mut others.accounts {
                        *id = follow(*id, address.as_str())?;
                    }
                }
            }
            Ok(recipients)
        })
        .await
    }

    /// Of an id that two accounts had, only the sender's address tells which one it was.
    async fn submitter(&self, id: AccountId, sender: String) -> Result<Option<AccountId>> {
        self.read(GroupId::DIRECTORY, move |rows| {
            let sender = login_name(&sender);
            for address in [sender.clone(), view::split_subaddress(&sender).0] {
                if let Some(successor) = successor(rows, id, &address)? {
                    return Ok(Some(successor));
                }
                if view::account_id(rows, &address)? == Some(id) {
                    return Ok(Some(id));
                }
            }
            Ok((!was_contested(rows, id)?).then_some(id))
        })
        .await
    }

    async fn stage(&self, record: &Record, lost: &Lost) -> Result<bool> {
        let Some(hash) = lost.body().filter(|body| body.inline.is_none()).map(|body| body.hash) else {
            return Ok(true);
        };
        let record = record.clone();
        Ok(blocking_with(self.0.cluster.store(), move |store| record.stage(store, hash)).await?)
    }

    /// A generation holds one history. One restart serves all groups, so it waits for the last.
    async fn restart_backup(&self) -> Result<()> {
        if self.0.cluster.history().fenced.values().any(|fence| *fence == Fence::Diverged) {
            return Err("further replicas are being replaced".into());
        }
        let now = self.0.clock.now();
        match self.read(GroupId::DIRECTORY, move |rows| mail_core::backup_settings::next_generation(rows, now)).await? {
            Some(command) => self.change_directory(command).await.map(drop),
            None => Ok(()),
        }
    }

    /// An account whose address is taken returns disabled, under another: the two may be different people.
    async fn account(&self, id: AccountId, account: NewAccount, enabled: bool) -> Result<bool> {
        let owner = Owner { shard: account.shard, id, address: account.address.clone() };
        let address = &owner.address;
        let salvage = |account, enabled| {
            self.change_directory(DirectoryCommand::SalvageAccount { id, address: address.clone(), account, enabled })
        };
        let mut reply = salvage(account.clone(), enabled).await?;
        let successor = self.successor(&owner).await?.ok_or("the salvaged account has no id")?;
        if reply == Reply::Imported(vec![Imported::Refused(Refusal::Exists)]) {
            let instead = substitute_address(successor, address);
            tracing::warn!(address, instead, "the address of a salvaged account is taken");
            reply = salvage(NewAccount { address: instead, name: address.clone(), ..account }, false).await?;
        }
        if successor != id {
            self.guard_mailboxes(&owner).await?;
        }
        Ok(reply == Reply::Imported(vec![Imported::Made(successor)]))
    }

    /// A shard that has not diverged still has the mailboxes of `owner`, under an id that is now another account's.
    async fn guard_mailboxes(&self, owner: &Owner) -> Result<()> {
        let Owner { shard, id, ref address } = *owner;
        if !self.has_mailboxes(owner).await? {
            return Ok(());
        }
        let holder = self.read(GroupId::DIRECTORY, move |rows| view::account(rows, id)).await?;
        let holder = holder.filter(|holder| holder.shard == shard);
        let folders = self.read(shard, move |rows| model::mailbox::view::folders(rows, id)).await?;
        // UIDVALIDITY starts at the time of creation.
        let created = folders.iter().map(|folder| u64::from(folder.row.uidvalidity)).min();
        if holder.as_ref().is_some_and(|holder| holder.address == *address && created >= Some(holder.created_at / 1000))
        {
            return Ok(());
        }
        tracing::error!(address, %shard, "the mail of a salvaged account is only in its Maildir; import it from there");
        if let Some(holder) = holder {
            tracing::error!(address = holder.address, "account disabled: it has the mailboxes of another");
            self.change_directory(DirectoryCommand::SetEnabled { address: holder.address, enabled: false }).await?;
        }
        Ok(())
    }

    async fn successor(&self, owner: &Owner) -> Result<Option<AccountId>> {
        let owner = owner.clone();
        self.read(GroupId::DIRECTORY, move |rows| successor(rows, owner.id, &owner.address)).await
    }

    /// The account that gets the mail of `owner`. Its address alone never decides: another person may have it now.
    async fn resolve(&self, record: &Record, owner: Owner) -> Result<Option<Account>> {
        let trusts_id = !record.is_adopted();
        let successor = self.successor(&owner).await?;
        if successor.is_none() && self.has_mailboxes(&owner).await? {
            return Ok(Some(Account { id: owner.id, shard: owner.shard, address: owner.address }));
        }
        self.read(GroupId::DIRECTORY, move |rows| {
            let id = successor.unwrap_or(owner.id);
            let Some(row) = view::account(rows, id)? else { return Ok(None) };
            let is_same = successor.is_some()
                || row.address == owner.address
                || (trusts_id && was_kept(rows, id)?)
                || rename::former_owner(rows, &owner.address)? == Some(id);
            Ok(is_same.then_some(Account::of(id, row)))
        })
        .await
    }

    /// The account `id`, unless both histories have assigned that id.
    async fn resolve_id(&self, id: AccountId) -> Result<Option<Account>> {
        self.read(GroupId::DIRECTORY, move |rows| {
            let row = if was_contested(rows, id)? { None } else { view::account(rows, id)? };
            Ok(row.map(|row| Account::of(id, row)))
        })
        .await
    }

    async fn has_mailboxes(&self, owner: &Owner) -> Result<bool> {
        let id = owner.id;
        let row = self.read(owner.shard, move |rows| row::account(rows, id)).await?;
        Ok(row.is_some_and(|row| !row.removed && row.address == owner.address))
    }

    async fn read<T: Send + 'static>(
        &self,
        group: GroupId,
        look: impl FnOnce(&dyn Read) -> std::result::Result<T, ReadError> + Send + 'static,
    ) -> Result<T> {
        let rows = self.0.cluster.read(group).await?;
        Ok(blocking(move || look(&rows)).await??)
    }

    async fn change_directory(&self, command: DirectoryCommand) -> Result<Reply> {
        self.propose(GroupId::DIRECTORY, self.0.operation(), Command::Directory(command)).await
    }

    async fn propose(&self, group: GroupId, operation: OperationId, command: Command) -> Result<Reply> {
        let _hold = self.0.cluster.hold(&command);
        Ok(propose_until(&self.0.cluster, group, operation, command, ADMIN_PROPOSE_TIMEOUT).await?)
    }
}
