//! One answer to "what changes?" for every command that alters who gets or reads mail.
//!
//! No command describes its own effects. A [`Watch`] pins the state before it, takes the state after it, and compares
//! the facts that hold in each. For a dry run the same command runs in a [`Rehearsal`], on an overlay of the directory.
//!
//! ```text
//! directory ─┬──────────────── State ─┐
//!            └─► command ───── State ─┴─► compare ─► words ─► Effects
//! shards ─► Holdings, for both
//! ```

mod compare;
mod fact;
mod holdings;
mod rehearsal;
mod rows;
mod state;
#[cfg(test)]
mod tests;
mod words;

pub use holdings::Holdings;
pub use rehearsal::Rehearsal;

use super::errors::{blocking, transient, unreadable};
use super::{Admin, Services};
use compare::{Audience, Comparison};
use fact::{Fact, Tense};
use holdings::ByAccount;
use mail_api::admin::{AdminError, Caller, Effects, Note};
use mail_core::directory::Directory;
use model::{AccountId, GroupId};
use rows::Rows;
use state::State;
use std::collections::BTreeMap;
use std::sync::Arc;

/// Observes one command.
pub struct Watch {
    services: Services,
    audience: Audience,
    /// The addresses of the accounts whose holdings the command may change, as typed.
    subjects: Vec<String>,
    before: Rows,
    /// Those of `subjects` that exist, with their shards.
    accounts: BTreeMap<AccountId, GroupId>,
    holdings: ByAccount,
    /// Executes a dry run.
    stand_in: Option<Admin>,
}

impl Watch {
    /// `subjects` are the accounts that the command is about. They need not exist yet.
    ///
    /// # Errors
    /// When the directory cannot be read. A shard that is down only makes the effects incomplete.
    pub async fn begin(admin: &Admin, caller: &Caller, subjects: &[&str], dry_run: bool) -> Result<Watch, AdminError> {
        let services = admin.services.clone();
        let subjects = Vec::from_iter(subjects.iter().map(|name| (*name).to_owned()));
        let before = pin(&services)?;
        let accounts = find(&services.directory, &subjects)?;
        let holdings = holdings::of_accounts(&services, &accounts).await;

        let stand_in = dry_run.then(|| admin.in_rehearsal(Rehearsal::new(&services, before.clone(), holdings.clone())));
        Ok(Watch { services, audience: Audience::of(caller), subjects, before, accounts, holdings, stand_in })
    }

    /// What the command must run on: `admin`, or in a dry run its stand-in.
    pub fn acting<'a>(&'a self, admin: &'a Admin) -> &'a Admin {
        self.stand_in.as_ref().unwrap_or(admin)
    }

    /// `None` unless this is a dry run.
    pub fn rehearsal(&self) -> Option<&Arc<Rehearsal>> {
        self.stand_in.as_ref().and_then(Admin::rehearsal)
    }

    /// The change is made, so a failure here only makes the effects incomplete.
    pub async fn finish(self) -> Effects {
        self.finish_with_warnings(&[]).await.0
    }

    /// Also warns of what others keep of the subjects' mail, and of mail that nobody reads. The `colleagues` are meant
    /// to read it.
    pub async fn finish_with_warnings(self, colleagues: &[String]) -> (Effects, Vec<Note>) {
        let (mut facts, is_complete) = Box::pin(self.compare()).await.unwrap_or_else(|error| {
            tracing::warn!(%error, "failed to find the effects of an admin command");
            (Vec::new(), false)
        });
        facts.retain(|(tense, fact)| *tense != Tense::Stays || !fact.is_reading_by(colleagues));

        let describe = move || Ok((words::effects(&facts, is_complete), words::warnings(&facts)));
        blocking(describe).await.unwrap_or_default()
    }

    /// Also returns whether these are all.
    async fn compare(self) -> Result<(Vec<(Tense, Fact)>, bool), AdminError> {
        let (after, mut accounts, changed) = self.outcome().await?;
        let Watch { services, audience, before, holdings, .. } = self;
        let (others, mut is_complete) = holdings::of_site(&services).await;

        // What could be read in only one state counts as unchanged.
        let (mut earlier, mut later) = (others.clone(), others);
        earlier.extend(changed.clone().into_iter().chain(holdings.clone()));
        later.extend(holdings.into_iter().chain(changed.clone()));
        is_complete &= self.accounts.keys().all(|account| changed.contains_key(account));
        accounts.extend(self.accounts.keys());

        let (now, overrides) = (services.clock.now(), services.settings.overrides().clone());
        blocking(move || {
            let before = State::read(before, &overrides, earlier, now)?;
            let after = State::read(after, &overrides, later, now)?;
            let (facts, is_whole) = Comparison::new(&before, &after, &accounts, &audience).run();
            Ok((facts, is_complete && is_whole))
        })
        .await
    }

    /// The directory after the command, the subjects in it, and the holdings that may have changed.
    async fn outcome(&self) -> Result<(Rows, Vec<AccountId>, ByAccount), AdminError> {
        if let Some(rehearsal) = self.rehearsal() {
            let accounts = find(rehearsal.directory(), &self.subjects)?;
            let (rows, holdings) = rehearsal.outcome();
            return Ok((rows, accounts.into_keys().collect(), holdings));
        }

        let Services { directory, cluster, .. } = &self.services;
        directory.catch_up_for_change(cluster).await.map_err(transient)?;
        let rows = pin(&self.services)?;
        let mut accounts = find(directory, &self.subjects)?;
        accounts.extend(&self.accounts);
        let holdings = holdings::of_accounts(&self.services, &accounts).await;
        Ok((rows, accounts.into_keys().collect(), holdings))
    }
}

fn pin(services: &Services) -> Result<Rows, AdminError> {
    let state = services.cluster.directory_state();
    let view = services.cluster.read_stale(GroupId::DIRECTORY).map_err(transient)?;
    Ok(Rows::new(view, state))
}

fn find(directory: &Directory, addresses: &[String]) -> Result<BTreeMap<AccountId, GroupId>, AdminError> {
    let mut found = BTreeMap::new();
    for address in addresses {
        found.extend(directory.account(address).map_err(unreadable)?.map(|(id, row)| (id, row.shard)));
    }
    Ok(found)
}
