//! Where the changes of a dry run go. Those of the directory are applied by the model, as on a replica, to an overlay.
//! Shards have no overlay: a command skips its proposals to them, and edits the account's [`Holdings`] instead.

use super::holdings::{ByAccount, Holdings};
use super::rows::Rows;
use crate::admin::Services;
use cluster::Clock;
use mail_core::directory::{Directory, DirectorySource};
use mail_core::settings::Settings;
use model::directory::DirectoryCommand;
use model::txn::Txn;
use model::{AccountId, Outcome, Read, ReadError, Reply};
use parking_lot::Mutex;
use std::sync::Arc;

/// The state that a dry run changes.
pub struct Rehearsal {
    rows: Changing,
    directory: Directory,
    settings: Settings,
    holdings: Mutex<ByAccount>,
    clock: Arc<dyn Clock>,
}

#[derive(Clone)]
struct Changing(Arc<Mutex<Rows>>);

impl DirectorySource for Changing {
    fn rows(&self) -> Result<Box<dyn Read + '_>, ReadError> {
        Ok(Box::new(self.0.lock().clone()))
    }
}

impl Rehearsal {
    pub(super) fn new(services: &Services, rows: Rows, holdings: ByAccount) -> Rehearsal {
        let rows = Changing(Arc::new(Mutex::new(rows)));
        let directory = Directory::new(rows.clone());
        let settings = Settings::new(directory.clone(), services.settings.overrides().clone());
        let directory = directory.routed_by(settings.live(|values| Arc::clone(&values.routing)));
        Rehearsal { rows, directory, settings, holdings: Mutex::new(holdings), clock: Arc::clone(&services.clock) }
    }

    /// With every change so far.
    pub fn directory(&self) -> &Directory {
        &self.directory
    }

    /// Those of [`Self::directory`].
    pub fn settings(&self) -> &Settings {
        &self.settings
    }

    /// A refusal is a reply.
    ///
    /// # Errors
    /// When a row cannot be read.
    pub fn apply(&self, command: &DirectoryCommand) -> Result<Reply, ReadError> {
        self.write(|txn| model::directory::apply(txn, self.clock.now(), command, &mut Outcome::default()))
    }

    /// `change` must read through its argument only.
    ///
    /// # Errors
    /// That of `change`, whose writes are then dropped.
    pub fn write<T>(&self, change: impl FnOnce(&mut dyn Txn) -> Result<T, ReadError>) -> Result<T, ReadError> {
        let outcome = self.rows.0.lock().write(change);
        self.directory.forget_answers();
        outcome
    }

    /// For a subject of the watch, or an account that the dry run has created.
    pub fn edit(&self, account: AccountId, edit: impl FnOnce(&mut Holdings)) {
        edit(Arc::make_mut(self.holdings.lock().entry(account).or_default()));
    }

    pub(super) fn outcome(&self) -> (Rows, ByAccount) {
        (self.rows.0.lock().clone(), self.holdings.lock().clone())
    }
}
