//! Restores the hints of existing rights ([`crate::sharing`]). A restore or a quorum recovery can roll back a
//! guest's shard or the directory without the owner's shard. Racing a revocation leaves at most a spare hint.
//!
//! A recovery or a cluster's restore restarts the node. Histories diverge only while a node is absent, and meet when it
//! is back. So a scan follows each change of [`Signs`], and more follow at doubling pauses while other nodes settle.
//! A salvage can return an account at any time, and calls [`restore_all`].

use crate::sharing::{DAV_HINTS, FOLDER_HINTS};
use cluster::history::HistoryReport;
use cluster::runtime::{Instant, blocking};
use cluster::{Cluster, ReadView};
use mail_core::accounts::Proposer;
use mail_core::runner::Outcome;
use model::mailbox::journal::Kind;
use model::mailbox::object;
use model::mailbox::sharing::{Grantee, acls};
use model::txn::scan_prefix;
use model::{AccountId, GroupId, NodeId, Read, ReadError, key};
use std::collections::BTreeSet;
use std::ops::ControlFlow;
use std::time::Duration;

/// The job's state for one shard and term.
#[derive(Clone)]
pub struct Hints {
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
    pub fn new(proposer: Proposer, pause_max: Duration) -> Hints {
        Hints { proposer, pause_max, last: None }
    }

    /// Covers the owners in one shard, if a scan is due.
    pub async fn round(&mut self, shard: GroupId) -> Outcome {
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
pub async fn restore_all(proposer: &Proposer) -> Outcome {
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
    for (hints, grants) in [(FOLDER_HINTS, granted.folders), (DAV_HINTS, granted.collections)] {
        for (owner, grantee) in grants {
            let restored = hints.ensure(proposer, owner, grantee).await;
            outcome = outcome.and(restored);
        }
    }
    outcome
}

/// Each owner with each grantee that has a right.
#[derive(Default)]
struct Grants {
    folders: BTreeSet<(AccountId, Grantee)>,
    /// Calendars and address books.
    collections: BTreeSet<(AccountId, Grantee)>,
}

fn grants(rows: &dyn Read) -> Result<Grants, ReadError> {
    let (mut owners, mut found) = (Vec::new(), Grants::default());
    scan_prefix(rows, b"A", &mut |row, _| {
        owners.extend(key::number_at(row, 1).map(AccountId));
        ControlFlow::Continue(())
    })?;
    for owner in owners {
        for (_, acl) in acls(rows, owner)? {
            let allowed = acl.0.keys().filter(|grantee| acl.allows(grantee));
            found.folders.extend(allowed.map(|grantee| (owner, grantee.clone())));
        }
        for (_, row) in object::objects(rows, owner, Kind::DAV_SHARING, None, usize::MAX)? {
            found
                .collections
                .extend(protocols_dav::sharing::readers(&row.value).into_iter().map(|grantee| (owner, grantee)));
        }
    }
    Ok(found)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::sample::Sample;
    use bytes::Bytes;
    use model::codec;
    use model::mailbox::object::{ObjectAction, ObjectChange, ObjectChanges};
    use model::mailbox::sharing::{Acl, Grant, Rights};
    use model::mailbox::{MailboxCommand, Rules};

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
        assert_eq!(grants(sample.rows()).unwrap().folders, BTreeSet::from([(account, Grantee::Anyone)]));
    }
}
