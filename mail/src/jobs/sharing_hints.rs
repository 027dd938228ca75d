//! Restores the hints of existing rights ([`crate::mailbox::sharing`]). A restore or a quorum recovery can roll back a
//! guest's shard or the directory without the owner's shard. Racing a revocation leaves at most a spare hint.

use crate::accounts::Proposer;
use crate::limits::PROPOSAL_DEADLINE;
use crate::replication::propose::propose_until;
use crate::runner::Outcome;
use bytes::Bytes;
use cluster::runtime::blocking;
use model::directory::registry::{self, SettingKey};
use model::directory::{DirectoryCommand, view};
use model::mailbox::MailboxCommand;
use model::mailbox::journal::Kind;
use model::mailbox::object::{self, ObjectAction, ObjectChange, ObjectChanges};
use model::mailbox::sharing::{Grantee, acls};
use model::txn::scan_prefix;
use model::{AccountId, Command, GroupId, Read, ReadError, key};
use std::collections::BTreeSet;
use std::ops::ControlFlow;

/// Covers the owners in one shard. One hint's failure does not stop the others.
pub(super) async fn round(proposer: &Proposer, shard: GroupId) -> Outcome {
    let rows = proposer.cluster.read(shard).await?;
    let granted = blocking(move || grants(&rows)).await??;
    let mut outcome: Outcome = Ok(());
    for (owner, grantee) in granted {
        let restored = restore(proposer, owner, grantee).await;
        outcome = outcome.and(restored);
    }
    outcome
}

/// Each owner with each grantee that has a right.
fn grants(rows: &dyn Read) -> Result<BTreeSet<(AccountId, Grantee)>, ReadError> {
    let (mut owners, mut found) = (Vec::new(), BTreeSet::new());
    scan_prefix(rows, b"A", &mut |row, _| {
        owners.extend(key::number_at(row, 1).map(AccountId));
        ControlFlow::Continue(())
    })?;
    for owner in owners {
        for (_, acl) in acls(rows, owner)? {
            found.extend(acl.0.keys().filter(|grantee| acl.allows(grantee)).map(|grantee| (owner, grantee.clone())));
        }
    }
    Ok(found)
}

async fn restore(proposer: &Proposer, owner: AccountId, grantee: Grantee) -> Outcome {
    if shard_of(proposer, owner).await?.is_none() {
        return Ok(());
    }
    let name = match grantee {
        Grantee::Account(guest) => return restore_in_account(proposer, owner, guest).await,
        Grantee::Anyone => registry::SHARED_WITH_ANYONE.of(owner),
        Grantee::Group(name) => registry::shared_with_group(&name).of(owner),
    };
    restore_in_directory(proposer, name).await
}

/// `None` for a removed account.
async fn shard_of(
    proposer: &Proposer,
    account: AccountId,
) -> Result<Option<GroupId>, Box<dyn std::error::Error + Send + Sync>> {
    let directory = proposer.cluster.read(GroupId::DIRECTORY).await?;
    let row = blocking(move || view::account(&directory, account)).await??;
    Ok(row.map(|row| row.shard))
}

async fn restore_in_account(proposer: &Proposer, owner: AccountId, guest: AccountId) -> Outcome {
    let Some(shard) = shard_of(proposer, guest).await? else { return Ok(()) };
    let (kind, id) = (Kind::SHARED_BY, owner.0.to_be_bytes());
    let rows = proposer.cluster.read(shard).await?;
    let hint = blocking(move || object::object(&rows, guest, kind, &id)).await??;
    if hint.is_none() {
        let changes = vec![ObjectChange { id: id.to_vec(), action: ObjectAction::Create(Bytes::new()) }];
        let changes = ObjectChanges { kind, if_in_state: None, changes };
        proposer.propose(shard, MailboxCommand::Objects { account: guest, changes }).await?;
    }
    Ok(())
}

async fn restore_in_directory(proposer: &Proposer, name: SettingKey) -> Outcome {
    let (directory, wanted) = (proposer.cluster.read(GroupId::DIRECTORY).await?, name.clone());
    let hint = blocking(move || view::setting(&directory, &wanted)).await??;
    if hint.is_none() {
        let operation = proposer.operation();
        let version = u128::from_be_bytes(operation.0).to_string();
        let command = Command::Directory(DirectoryCommand::SetSetting { name, value: Some(version.into()) });
        propose_until(&proposer.cluster, GroupId::DIRECTORY, operation, command, PROPOSAL_DEADLINE).await?;
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::mailbox::sample::Sample;
    use model::codec;
    use model::mailbox::Rules;
    use model::mailbox::sharing::{Acl, Grant, Rights};

    #[test]
    fn only_a_grantee_with_a_right_needs_a_hint() {
        let (mut sample, mut acl) = (Sample::by(Rules::Format5), Acl::default());
        let account = sample.account;
        acl.set(Grantee::Anyone, Grant { allowed: Rights::LOOKUP, denied: Rights::NONE });
        acl.set(Grantee::Account(AccountId(77)), Grant { allowed: Rights::NONE, denied: Rights::READ });
        let action = ObjectAction::Create(Bytes::from(codec::encode(&acl)));
        let changes = vec![ObjectChange { id: 1_u64.to_be_bytes().to_vec(), action }];
        let changes = ObjectChanges { kind: Kind::ACL, if_in_state: None, changes };
        sample.apply(MailboxCommand::Objects { account, changes });
        assert_eq!(grants(sample.rows()).unwrap(), BTreeSet::from([(account, Grantee::Anyone)]));
    }
}
