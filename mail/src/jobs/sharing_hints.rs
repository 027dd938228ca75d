//! Restores the hints of existing rights ([`crate::mailbox::sharing`]). A restore or a quorum recovery can roll back a
//! guest's shard or the directory without the owner's shard. Racing a revocation leaves at most a spare hint.
//!
//! A recovery or a cluster's restore restarts the node. Histories diverge only while a node is absent, and meet when it
//! is back. So a scan follows each change of [`Signs`], and more follow at doubling pauses while other nodes settle.
//! A salvage can return an account at any time, and calls [`restore_all`].

use crate::accounts::{Account, Proposer};
use crate::limits::PROPOSAL_DEADLINE;
use crate::replication::propose::propose_until;
use crate::runner::Outcome;
use bytes::Bytes;
use cluster::history::HistoryReport;
use cluster::runtime::{Instant, blocking};
use cluster::{Cluster, ReadView};
use model::directory::registry::{self, SettingKey};
use model::directory::{DirectoryCommand, view};
use model::mailbox::MailboxCommand;
use model::mailbox::journal::Kind;
use model::mailbox::object::{self, ObjectAction, ObjectChange, ObjectChanges};
use model::mailbox::sharing::{Grantee, acls};
use model::txn::scan_prefix;
use model::{AccountId, Command, GroupId, NodeId, Read, ReadError, key};
use protocols::imap::store::StoreError;
use std::collections::BTreeSet;
use std::ops::ControlFlow;
use std::time::Duration;

/// The job's state for one shard and term.
#[derive(Clone)]
pub(super) struct Hints {
    proposer: Proposer,
    pause_max: Duration,
    last: Option<Scan>,
}

/// What a node sees of a rollback, its own or another's.
#[derive(Clone, Default, PartialEq, Eq)]
struct Signs {
    connected: BTreeSet<NodeId>,
    terms: BTreeSet<(GroupId, u64)>,
    history: HistoryReport,
}

/// A scan, and the signs before it.
#[derive(Clone)]
struct Scan {
    at: Instant,
    signs: Signs,
    changed_at: Instant,
}

impl Hints {
    pub(super) fn new(proposer: Proposer, pause_max: Duration) -> Hints {
        Hints { proposer, pause_max, last: None }
    }

    /// Covers the owners in one shard, if a scan is due.
    pub(super) async fn round(&mut self, shard: GroupId) -> Outcome {
        let cluster = &self.proposer.cluster;
        let scan = Scan::due(self.last.as_ref(), Signs::of(cluster), Instant::now(), self.pause_max);
        let Some(scan) = scan else { return Ok(()) };
        // After one barrier in its term, the leader's replica has every right that a rollback can have left.
        let rows = if self.last.is_some() { cluster.read_stale(shard)? } else { cluster.read(shard).await? };
        restore_shard(&self.proposer, rows).await?;
        self.last = Some(scan);
        Ok(())
    }
}

impl Signs {
    fn of(cluster: &Cluster) -> Signs {
        Signs {
            connected: cluster.peers().into_iter().filter(|peer| peer.connected).map(|peer| peer.node).collect(),
            terms: cluster.figures().into_iter().map(|figures| (figures.group, figures.term)).collect(),
            history: cluster.history(),
        }
    }
}

impl Scan {
    /// The scan to make now, if any.
    fn due(last: Option<&Scan>, signs: Signs, now: Instant, pause_max: Duration) -> Option<Scan> {
        let Some(last) = last.filter(|last| last.signs == signs) else {
            return Some(Scan { at: now, signs, changed_at: now });
        };
        let pause = (last.at - last.changed_at).min(pause_max);
        (now >= last.at + pause).then_some(Scan { at: now, signs, changed_at: last.changed_at })
    }
}

/// Covers the owners in all shards, whichever node leads them.
pub(super) async fn restore_all(proposer: &Proposer) -> Outcome {
    let mut outcome: Outcome = Ok(());
    for shard in proposer.cluster.shards() {
        let restored = match proposer.cluster.read(shard).await {
            Ok(rows) => restore_shard(proposer, rows).await,
            Err(error) => Err(error.into()),
        };
        outcome = outcome.and(restored);
    }
    outcome
}

/// One hint's failure does not stop the others.
async fn restore_shard(proposer: &Proposer, rows: ReadView) -> Outcome {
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
    if find_account(proposer, owner).await?.is_none() {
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
async fn find_account(
    proposer: &Proposer,
    id: AccountId,
) -> Result<Option<Account>, Box<dyn std::error::Error + Send + Sync>> {
    let directory = proposer.cluster.read(GroupId::DIRECTORY).await?;
    let row = blocking(move || view::account(&directory, id)).await??;
    Ok(row.map(|row| Account { id, shard: row.shard, address: row.address }))
}

async fn restore_in_account(proposer: &Proposer, owner: AccountId, guest: AccountId) -> Outcome {
    let Some(account) = find_account(proposer, guest).await? else { return Ok(()) };
    let (kind, id) = (Kind::SHARED_BY, owner.0.to_be_bytes());
    let rows = proposer.cluster.read(account.shard).await?;
    let hint = blocking(move || object::object(&rows, guest, kind, &id)).await??;
    if hint.is_none() {
        let changes = vec![ObjectChange { id: id.to_vec(), action: ObjectAction::Create(Bytes::new()) }];
        let changes = ObjectChanges { kind, if_in_state: None, changes };
        let command = MailboxCommand::Objects { account: guest, changes };
        // The shard may have lost the guest's mailboxes too. It refuses to create those of a removed account.
        match proposer.carry_out(&account, proposer.operation(), command).await {
            Ok(_) | Err(StoreError::NotPermitted) => {}
            Err(error) => return Err(error.into()),
        }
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
    fn a_returning_node_starts_scans_at_doubling_pauses() {
        let (start, mut last) = (Instant::now(), None);
        let mut scanned = Vec::new();
        for second in 0..=70 {
            let connected = BTreeSet::from_iter((second >= 50).then_some(NodeId(2)));
            let (signs, now) = (Signs { connected, ..Signs::default() }, start + Duration::from_secs(second));
            if let Some(scan) = Scan::due(last.as_ref(), signs, now, Duration::from_secs(10)) {
                last = Some(scan);
                scanned.push(second);
            }
        }
        assert_eq!(scanned, [0, 1, 2, 4, 8, 16, 26, 36, 46, 50, 51, 52, 54, 58, 66]);
    }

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
