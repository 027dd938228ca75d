//! Decides whether saved Sieve scripts return active. They do unless that resumes a redirect that was ended later.

use super::account_end::End;
use super::account_plan::Saved;
use crate::backup::error::Result;
use mail_core::directory::Directory;
use mail_flow::scripts::targets;
use model::{AccountId, Read};
use std::collections::BTreeSet;

/// Where the saved scripts of an account send mail.
pub struct Redirects {
    all: BTreeSet<String>,
    /// Those that its last scripts lack.
    ended: BTreeSet<String>,
}

impl Redirects {
    /// `end` is `None` for an account that exists. That gets scripts only if it has none, so all have ended.
    pub fn find(directory: &Directory, (saved, former): (&Saved, AccountId), end: Option<&End>) -> Result<Redirects> {
        let all = in_use(&saved.rows, directory, former)?;
        let last = match end.filter(|_| !all.is_empty()) {
            Some(end) => end.scripts(&saved.objects.repository, |rows, id| in_use(rows, directory, id))?,
            None => None,
        };
        Ok(Redirects { ended: &all - &last.unwrap_or_default(), all })
    }

    pub fn may_be_active(&self) -> bool {
        self.ended.is_empty()
    }

    /// For an account that gets the scripts.
    pub fn note(&self) -> Option<String> {
        let list = |targets: &BTreeSet<String>| Vec::from_iter(targets.iter().cloned()).join(", ");
        if self.may_be_active() {
            return (!self.all.is_empty()).then(|| format!("its filters send mail to {} again", list(&self.all)));
        }
        Some(format!(
            "its filters are inactive, because they send mail to {}, which was ended later; its user can activate \
             them by ManageSieve or JMAP; see: mailnode sieve list",
            list(&self.ended)
        ))
    }
}

fn in_use(shard: &dyn Read, directory: &Directory, account: AccountId) -> Result<BTreeSet<String>> {
    let mut found = BTreeSet::new();
    for script in targets::of(shard, directory, account)?.into_iter().filter(|script| script.is_in_use) {
        found.extend(script.has_computed.then(|| "addresses that they compute".to_owned()));
        found.extend(script.outside.into_iter().chain(script.local));
    }
    Ok(found)
}
