//! Who gets the Junk digests of an account. Delivery asks too: mail that was listed to former targets must be listed
//! again, so a full mailbox may not evict it.
//!
//! No script runs when a digest or a list of held spam is delivered, so the scripts that redirect all mail are followed
//! beforehand.

use super::{Forwarding, Scripts};
use crate::delivery::commit::{Content, unread};
use crate::recipients::Resolved;
use mail_core::accounts::{Account, account_of};
use mail_junk::spam::SpamFilter;
use model::directory::view::Target;
use model::{AccountId, GroupId, MessageId};
use protocols_smtp::{Mail, Reply};
use std::collections::BTreeSet;
use std::sync::Arc;

/// Who gets the digests of an account. Without recipients, its inbox does.
pub struct DigestRoute(pub Vec<Resolved>);

impl DigestRoute {
    /// The fingerprint while no target takes digests. That of targets is odd.
    pub const NOWHERE: u64 = 2;

    /// Changes with the targets; 0 for the inbox.
    pub fn fingerprint(&self) -> u64 {
        if self.0.is_empty() { 0 } else { fingerprint(self.0.iter().flat_map(|to| &to.targets)) | 1 }
    }

    /// The local targets.
    pub fn accounts(&self) -> Vec<AccountId> {
        Vec::from_iter(self.0.iter().flat_map(|to| &to.targets).filter_map(account_of))
    }
}

impl Forwarding<'_> {
    /// Found without the digest's text, which senders have written in part. `None` if a list refuses digests, or no
    /// target would read them.
    pub async fn digest_route(&self, owner: &Account) -> Result<Option<DigestRoute>, Reply> {
        let (id, mail) = (MessageId::new(self.shards.clock.now(), [0; 10]), Mail::default());
        match self.onward(owner, (id, &mail), &blank(), Scripts::Unconditional).await {
            Ok(None) => Ok(Some(DigestRoute(Vec::new()))),
            Ok(Some(onward)) => {
                let mut recipients = Vec::from_iter(onward.into_iter().map(|way| way.to));
                for to in &mut recipients {
                    to.targets = self.readers(Some(owner.id), std::mem::take(&mut to.targets)).await?;
                }
                recipients.retain(|to| !to.targets.is_empty());
                if recipients.is_empty() {
                    tracing::warn!(account = owner.address, "no target takes a Junk digest; its mail is kept");
                    return Ok(None);
                }
                Ok(Some(DigestRoute(recipients)))
            }
            Err(reply) if reply.is_permanent() => {
                tracing::warn!(account = owner.address, %reply, "a Junk digest cannot be forwarded; its mail is kept");
                Ok(None)
            }
            Err(reply) => Err(reply),
        }
    }

    /// Whether the targets have changed since the account's last digest, and the job has not recorded that yet. True
    /// if it cannot be known, which keeps more.
    pub async fn have_links_ended(&self, filter: Option<&SpamFilter>, shard: GroupId, account: AccountId) -> bool {
        let Some(filter) = filter else { return false };
        let Ok(recorded) = filter.recorded_route(shard, account).await else { return true };
        let Some(recorded) = recorded else { return false };
        let Ok(Some(row)) = filter.node.directory.account_by_id(account) else { return true };
        let owner = Account { id: account, shard, address: row.address };
        let Ok(route) = self.digest_route(&owner).await else { return true };
        route.map_or(DigestRoute::NOWHERE, |route| route.fingerprint()) != recorded
    }
}

/// A message that says nothing.
pub fn blank() -> Content {
    Content::Written(Arc::new(b"Subject: Junk\r\n\r\n".to_vec()))
}

/// A hash of the addresses of `targets`, in any order.
pub fn fingerprint<'a>(targets: impl IntoIterator<Item = &'a Target>) -> u64 {
    let addresses = BTreeSet::from_iter(targets.into_iter().map(|target| target.address()));
    let mut bytes = [0; 8];
    blake3::Hasher::new().update(&model::codec::encode(&addresses)).finalize_xof().fill(&mut bytes);
    u64::from_be_bytes(bytes)
}

impl Forwarding<'_> {
    /// Leaves out disabled accounts. `origin` has passed the message on to `targets`.
    pub async fn readers(&self, origin: Option<AccountId>, targets: Vec<Target>) -> Result<Vec<Target>, Reply> {
        let Some(filters) = self.filters else { return Ok(targets) };
        let (now, mail, content) = (self.shards.clock.now(), Mail::default(), blank());
        let (id, policy) = (MessageId::new(now, [0; 10]), filters.policy(now));
        let (mut readers, mut seen) = (BTreeSet::<Target>::new(), BTreeSet::<Target>::new());
        let mut open: Vec<(Target, Vec<AccountId>)> =
            targets.into_iter().map(|target| (target, Vec::from_iter(origin))).collect();
        while let Some((target, mut passed)) = open.pop() {
            if !seen.insert(target.clone()) {
                continue;
            }
            let Target::Account { account, .. } = target else {
                readers.insert(target);
                continue;
            };
            let row = policy.directory.account_by_id(account).map_err(unread)?;
            let Some(row) = row.filter(|row| row.enabled) else { continue };
            let holder = Account { id: account, shard: row.shard, address: row.address };
            let next: Vec<Target> = match self.onward(&holder, (id, &mail), &content, Scripts::Unconditional).await {
                Ok(Some(onward)) => onward.into_iter().flat_map(|way| way.to.targets).collect(),
                Ok(None) => {
                    readers.insert(target);
                    continue;
                }
                Err(reply) if reply.is_permanent() => continue,
                Err(reply) => return Err(reply),
            };
            passed.push(account);
            for to in next {
                // A loop leaves the mail here.
                if matches!(&to, Target::Account { account, .. } if passed.contains(account)) {
                    readers.insert(target.clone());
                } else {
                    open.push((to, passed.clone()));
                }
            }
        }
        Ok(Vec::from_iter(readers))
    }
}
