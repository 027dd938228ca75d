//! Lists the mailboxes that others share with a user, under the names and ids that IMAP gives them.

use super::reading::{self, Freshness, RowRead, Rows};
use super::views;
use mail_core::accounts::Account;
use mail_core::delegation::Target;
use mail_core::quota::read_directory;
pub(super) use mail_mailbox::sharing::namespace;
use mail_mailbox::{Mailboxes, unread};
use model::directory::groups;
use model::mailbox::row;
use model::mailbox::sharing::{Rights, acls};
use model::{AccountId, FolderId, GroupId, Read, ReadError};
use protocols_base::store::StoreError;
use protocols_imap::mailbox_name::{OTHER_USERS, is_below, of_other_user};
use protocols_imap::store::MailboxInfo;
use serde::{Deserialize, Serialize};
use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

/// Bits of a mailbox's own id in [`shown_id`]: both counters start at 1, or near the Unix time of a recovery.
const FOLDER_BITS: u32 = 32;

/// The id by which other users know a mailbox of `owner`. It contains the owner's id, so that no two mailboxes of one
/// user have the same.
pub fn shown_id(owner: AccountId, folder: FolderId) -> FolderId {
    FolderId(owner.0 << FOLDER_BITS | folder.0)
}

/// Owner and id of a mailbox of another user; `None` for the user's own.
pub fn owner_and_id(shown: FolderId) -> Option<(AccountId, FolderId)> {
    let owner = shown.0 >> FOLDER_BITS;
    (owner > 0).then_some((AccountId(owner), FolderId(shown.0 & u64::from(u32::MAX))))
}

/// As [`Self::groups_of`], or without a quorum those that are known here. Says whether they may be out of date.
pub(super) async fn groups_or_stale(
    mailboxes: &Mailboxes,
    user: AccountId,
    patience: Option<Duration>,
) -> Result<(BTreeSet<String>, bool), StoreError> {
    let here = read_directory(&mailboxes.proposer.cluster).and_then(|directory| groups::groups_of(&directory, user));
    let here = here.map_err(broken)?;
    if here.is_empty() {
        // Most users are in none. One who has just joined a group sees its mailboxes a moment later.
        return Ok((here, false));
    }
    let (view, is_stale) = mailboxes.view_or_stale(GroupId::DIRECTORY, patience).await?;
    Ok((groups::groups_of(&view, user).map_err(|error| unread(&view, &error))?, is_stale))
}

/// Stands for all mailboxes of an owner that cannot be read.
pub(super) fn stand_in(mailboxes: &Mailboxes, owner: &Account) -> MailboxInfo {
    MailboxInfo::unavailable(format!("{}{}", namespace(mailboxes, owner.id).unwrap_or(OTHER_USERS), owner.address))
}

/// The mailboxes of `owners` that `user` may look up. Says whether the answer may be out of date or incomplete,
/// which it is without a quorum. Only current rows can say that an owner shares nothing; otherwise it is listed as
/// its [`Self::stand_in`].
pub(super) async fn shared_with(
    mailboxes: &Mailboxes,
    (user, groups): (AccountId, BTreeSet<String>),
    owners: Vec<Account>,
    patience: Duration,
) -> (Vec<MailboxInfo>, bool) {
    let (mut all, mut reads, mut is_stale) = (Vec::new(), Vec::new(), false);
    let mut by_shard: BTreeMap<(GroupId, BTreeSet<String>), Vec<Account>> = BTreeMap::new();
    for owner in owners {
        let Ok(groups) = mailboxes.groups_at(owner.id, user, &groups) else {
            is_stale = true;
            all.push(stand_in(mailboxes, &owner));
            continue;
        };
        by_shard.entry((owner.shard, groups)).or_default().push(owner);
    }
    let mut stand_ins: Vec<Vec<MailboxInfo>> = Vec::new();
    for ((shard, groups), owners) in by_shard {
        let roots: Vec<MailboxInfo> = owners.iter().map(|owner| stand_in(mailboxes, owner)).collect();
        let named = owners.into_iter().map(|owner| Ok((namespace(mailboxes, owner.id)?.to_owned(), owner)));
        let Ok(owners) = named.collect::<Result<Vec<_>, ReadError>>() else {
            is_stale = true;
            all.extend(roots);
            continue;
        };
        stand_ins.push(roots);
        reads.push((Target { shard, account: user }, SharedWith { owners, user, groups }));
    }
    let results = reading::each(mailboxes, Freshness::OrStale(Some(patience)), reads).await;
    for (result, roots) in results.into_iter().zip(stand_ins) {
        let (found, stale) = result.unwrap_or((Vec::new(), true));
        let is_unknown = |root: &MailboxInfo| stale && !found.iter().any(|info| is_below(&info.name, &root.name));
        all.extend(roots.into_iter().filter(is_unknown));
        all.extend(found);
        is_stale |= stale;
    }
    (all, is_stale)
}

/// The mailboxes that owners of one shard share with a user.
#[derive(Serialize, Deserialize)]
pub(super) struct SharedWith {
    /// Each with its namespace.
    owners: Vec<(String, Account)>,
    user: AccountId,
    groups: BTreeSet<String>,
}

impl RowRead for SharedWith {
    const KIND: &'static str = "imap.shared";
    type Answer = Vec<MailboxInfo>;

    fn read(self, Rows { from, .. }: Rows<'_>) -> Result<Self::Answer, ReadError> {
        let mut all = Vec::new();
        for (namespace, owner) in self.owners {
            all.extend(shared_by(from, &(namespace.as_str(), owner), (self.user, &self.groups))?);
        }
        Ok(all)
    }
}

fn broken(error: ReadError) -> StoreError {
    mail_mailbox::broken(&error)
}

/// The user's mailboxes with those of others, which may be subscribed to by their names.
pub(super) fn merged(own: Vec<MailboxInfo>, others: Vec<MailboxInfo>) -> Vec<MailboxInfo> {
    let (foreign, mut all): (Vec<_>, Vec<_>) = own.into_iter().partition(|info| of_other_user(&info.name).is_some());
    let mut subscribed: BTreeSet<String> =
        foreign.into_iter().filter(|info| info.subscribed).map(|info| info.name).collect();
    let unavailable: Vec<String> =
        others.iter().filter(|info| info.is_unavailable()).map(|info| format!("{}/", info.name)).collect();
    all.extend(others.into_iter().map(|info| MailboxInfo { subscribed: subscribed.remove(&info.name), ..info }));
    for name in subscribed {
        let no_select = unavailable.iter().any(|root| name.starts_with(root.as_str()));
        all.push(MailboxInfo { no_select, rights: Rights::NONE, ..views::subscribed_name(name) });
    }
    all
}

pub(super) fn shared_by(
    from: &dyn Read,
    (namespace, owner): &(&str, Account),
    (user, groups): (AccountId, &BTreeSet<String>),
) -> Result<Vec<MailboxInfo>, ReadError> {
    let mut shared = Vec::new();
    for (folder, acl) in acls(from, owner.id)? {
        let rights = acl.rights_of(user, groups);
        if !rights.contains(Rights::LOOKUP) || views::is_gone(from, owner.id, folder)? {
            continue;
        }
        shared.extend(row::folder(from, owner.id, folder)?.map(|row| MailboxInfo {
            name: format!("{namespace}{}/{}", owner.address, row.name),
            folder: Some(shown_id(owner.id, folder)),
            subscribed: false,
            no_select: false,
            special_use: None,
            rights,
        }));
    }
    Ok(shared)
}

#[cfg(test)]
mod tests {
    use super::*;
    use mail_mailbox::metadata::id;
    use mail_mailbox::sample::Sample;
    use model::codec;
    use model::mailbox::MailboxCommand;
    use model::mailbox::journal::Kind;
    use model::mailbox::object::{ObjectAction, ObjectChange, ObjectChanges};
    use model::mailbox::sharing::{Acl, Grant, Grantee};

    const BOB: AccountId = AccountId(77);

    fn share(sample: &mut Sample, name: &str, rights: Rights) -> FolderId {
        let folder = views::folder_id(sample.rows(), sample.account, name).unwrap().unwrap();
        let mut acl = Acl::default();
        acl.set(Grantee::Account(BOB), Grant { allowed: rights, denied: Rights::NONE });
        let action = ObjectAction::Create(codec::encode(&acl).into());
        let changes = vec![ObjectChange { id: id(folder), action }];
        let changes = ObjectChanges { kind: Kind::ACL, if_in_state: None, changes };
        sample.apply(MailboxCommand::Objects { account: sample.account, changes });
        folder
    }

    #[test]
    fn rights_follow_a_renamed_mailbox_and_end_with_a_deleted_one() {
        let mut sample = Sample::by(model::mailbox::Rules::Format5);
        let account = sample.account;
        let owner = (OTHER_USERS, Account { id: account, shard: GroupId(1), address: "ann@example.org".into() });
        let names = |sample: &Sample, user| -> Vec<String> {
            shared_by(sample.rows(), &owner, (user, &BTreeSet::new()))
                .unwrap()
                .into_iter()
                .map(|info| info.name)
                .collect()
        };
        sample.apply(MailboxCommand::CreateFolder { account, name: "a".into(), special_use: None });
        let folder = share(&mut sample, "a", Rights::LOOKUP | Rights::READ);
        share(&mut sample, "Sent", Rights::READ);
        assert_eq!(names(&sample, BOB), ["Other Users/ann@example.org/a"], "Sent cannot be looked up");
        assert!(names(&sample, AccountId(78)).is_empty());
        sample.apply(MailboxCommand::RenameFolder { account, from: "a".into(), to: "b".into() });
        let shown = shared_by(sample.rows(), &owner, (BOB, &BTreeSet::new())).unwrap();
        assert_eq!(shown[0].name, "Other Users/ann@example.org/b");
        assert_eq!(owner_and_id(shown[0].folder.unwrap()), Some((account, folder)));
        sample.apply(MailboxCommand::DeleteFolder { account, name: "b".into() });
        sample.apply(MailboxCommand::CreateFolder { account, name: "b".into(), special_use: None });
        assert!(names(&sample, BOB).is_empty());
    }

    #[test]
    fn own_mailboxes_keep_their_ids() {
        assert_eq!(owner_and_id(FolderId(7)), None);
        assert_eq!(owner_and_id(shown_id(BOB, FolderId(7))), Some((BOB, FolderId(7))));
    }
}
