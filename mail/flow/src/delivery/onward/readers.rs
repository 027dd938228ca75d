//! Who gets a Junk digest or a list of held spam in the end. No script runs when one is delivered, so the scripts that
//! redirect all mail are followed beforehand.

use super::digest_route::blank;
use super::{Forwarding, Scripts};
use crate::delivery::commit::unread;
use mail_core::accounts::Account;
use model::directory::view::Target;
use model::{AccountId, MessageId};
use protocols::smtp::{Mail, Reply};
use std::collections::BTreeSet;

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
