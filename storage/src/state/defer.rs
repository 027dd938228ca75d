//! Names on disk that cannot be brought in line with their rows: an entry does not fail for them. Each is noted with its
//! error, and the background thread tries again until the cause is gone.
//!
//! A name is a projection (I4): rows and bodies serve without it. The number of names of a body says whether it is needed,
//! so no body of the node is removed while a name is noted here.

use super::local::{Deferred, LocalRows, Redo};
use super::project::{Projection, Touches};
use super::view::io_error;
use super::{Core, Shared};
use crate::key::{self, Local};
use crate::limits::{DEFERRED_NAMES_SHOWN, DEFERRED_ROUNDS_MAX};
use crate::rows::{Column, Sync};
use model::mailbox::maildir;
use model::{GroupId, Touch, codec};
use std::io;
use std::ops::ControlFlow;
use std::sync::Arc;

/// Names of a group that are not in line with its rows.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct DeferredNames {
    /// How many.
    pub count: u64,
    /// Some of them, each with its error.
    pub some: Vec<(String, String)>,
}

/// Whether an error is about a name. Errors of bodies and rows are not: without these nothing can be served.
pub fn is_of_name(error: &io::Error) -> bool {
    use io::ErrorKind::*;
    // The simulated disk has no numbers of an operating system.
    let simulated =
        [NotFound, AlreadyExists, DirectoryNotEmpty, IsADirectory, NotADirectory, InvalidInput, TooManyLinks];
    error.raw_os_error().is_some() || simulated.contains(&error.kind())
}

/// Names noted by the last run of this process.
pub fn count(core: &Core, group: GroupId) -> io::Result<u64> {
    let mut count = 0;
    scan(core, group, &mut |_| {
        count += 1;
        ControlFlow::Continue(())
    })?;
    Ok(count)
}

/// For an operator.
pub fn look(shared: &Shared) -> io::Result<DeferredNames> {
    let mut names = DeferredNames { count: shared.meta.lock().deferred, some: Vec::new() };
    scan(&shared.core, shared.group, &mut |deferred| {
        names.some.push((described(&deferred.redo), deferred.reason));
        if names.some.len() < DEFERRED_NAMES_SHOWN { ControlFlow::Continue(()) } else { ControlFlow::Break(()) }
    })?;
    Ok(names)
}

fn described(redo: &Redo) -> String {
    match redo {
        Redo::Account(account, _) => format!("directory of account {}", account.0),
        Redo::Folder(account, folder, _) => format!("directory of folder {} of account {}", folder.0, account.0),
        Redo::Message(account, folder, uid, _) => {
            format!("file of message {uid} in folder {} of account {}", folder.0, account.0)
        }
        Redo::Queue(message) => format!("body reference of queued message or upload {}", message.to_hex()),
        Redo::Body(hash) => format!("body {}", hash.to_hex()),
    }
}

fn scan(core: &Core, group: GroupId, visit: &mut dyn FnMut(Deferred) -> ControlFlow<()>) -> io::Result<()> {
    let range = key::under(key::local(group, Local::Deferred));
    let mut problem = None;
    core.rows.scan(Column::Local, &range.start..&range.end, &mut |_, value| match codec::decode(value) {
        Ok(deferred) => visit(deferred),
        Err(error) => {
            problem = Some(io_error(error));
            ControlFlow::Break(())
        }
    })?;
    problem.map_or(Ok(()), Err)
}

/// One round of the background: tries again on the group's apply thread when it is time.
pub fn tend(shared: &Arc<Shared>) {
    {
        let mut meta = shared.meta.lock();
        if meta.deferred == 0 || meta.retrying {
            return;
        }
        if meta.deferred_rounds > 0 {
            meta.deferred_rounds -= 1;
            return;
        }
        meta.deferred_wait = (meta.deferred_wait * 2).clamp(1, DEFERRED_ROUNDS_MAX);
        meta.deferred_rounds = meta.deferred_wait;
        meta.retrying = true;
    }
    let again = shared.clone();
    shared.executor.run(Box::new(move || {
        let tried = retry(&again);
        again.meta.lock().retrying = false;
        if let Err(error) = tried {
            tracing::error!(group = %again.group, %error, "failed to reconcile files with the database");
        }
    }));
}

/// Brings every name that is noted in line, as far as that is possible now. Runs on the group's apply thread.
pub fn retry(shared: &Shared) -> io::Result<()> {
    shared.recovered()?;
    let before = shared.meta.lock().deferred;
    if before == 0 {
        return Ok(());
    }
    let core = &shared.core;
    let mut touches = Touches::new();
    scan(core, shared.group, &mut |deferred| {
        touches.extend(deferred.redo.touch().map(|touch| (touch, deferred.redo.names().to_vec())));
        ControlFlow::Continue(())
    })?;
    let _files = core.files.read();
    repeat(shared, |projection| projection.run(&touches))?;
    let mut meta = shared.meta.lock();
    if meta.deferred == 0 {
        meta.deferred_wait = 0;
        meta.deferred_rounds = 0;
        tracing::info!(group = %shared.group, names = before, "all files match the database again");
    }
    Ok(())
}

/// Brings things in line thoroughly, as they are in the rows now: those that `work` gives to the projection. The caller holds
/// `core.files`.
pub fn repeat<T>(shared: &Shared, work: impl FnOnce(&mut Projection<'_>) -> io::Result<T>) -> io::Result<T> {
    let core = &shared.core;
    let view = super::ReadView::new(shared.group, core.rows.snapshot())?;
    let index = view.applied()?.map_or(0, |(index, _)| index);
    let local = LocalRows::new(&*core.rows, shared.group, shared.generation());
    let mut projection = Projection::new(shared, &view, local, true, index);
    let done = work(&mut projection)?;
    let batch = std::mem::take(&mut projection.local.batch);
    shared.write_with_redo(batch, &projection.redo, Sync::No)?;
    shared.meta.lock().deferred = projection.deferred;
    Ok(done)
}

impl Projection<'_> {
    /// Brings one thing in line with `act`, which gets the names that it may have on disk. An error of its name is noted.
    pub(super) fn bring(
        &mut self,
        touch: &Touch,
        stale: &[String],
        act: impl FnOnce(&mut Self, &[String]) -> io::Result<()>,
    ) -> io::Result<()> {
        let Some(known) = self.known(touch)? else {
            return act(self, stale).or_else(|error| self.defer(touch, stale, error));
        };
        let stale = [stale, known.redo.names()].concat();
        let thorough = std::mem::replace(&mut self.thorough, true);
        let done = act(self, &stale);
        self.thorough = thorough;
        match done {
            Ok(()) => self.settle(touch, &known),
            Err(error) => self.defer(touch, &stale, error),
        }
    }

    /// What is noted of a thing; asks no row while nothing is noted.
    pub(super) fn known(&self, touch: &Touch) -> io::Result<Option<Deferred>> {
        if self.deferred == 0 { Ok(None) } else { self.local.deferred(touch) }
    }

    /// The name is in line, unless the directory that it is in is not.
    fn settle(&mut self, touch: &Touch, known: &Deferred) -> io::Result<()> {
        if let Touch::Message(account, folder, _) | Touch::Flags(account, folder, _) = touch
            && (self.known(&Touch::Folder(*account, *folder))?.is_some()
                || self.known(&Touch::Account(*account))?.is_some())
        {
            return Ok(());
        }
        self.local.set_deferred(touch, None);
        self.deferred = self.deferred.saturating_sub(1);
        if let Some(hash) = known.body {
            self.local.add_trash(self.index, hash);
        }
        Ok(())
    }

    /// Notes what could not be brought in line, and goes on as though it were.
    pub(super) fn defer(&mut self, touch: &Touch, stale: &[String], error: io::Error) -> io::Result<()> {
        let before = self.known(touch)?;
        if !is_of_name(&error) || (before.is_none() && self.deferred >= crate::limits::DEFERRED_NAMES_MAX) {
            return Err(error);
        }
        let (mut names, body) = self.take_as_done(touch)?;
        names.extend(stale.iter().cloned());
        names.extend(before.iter().flat_map(|before| before.redo.names().iter().cloned()));
        names.sort();
        names.dedup();
        let redo = Redo::of(touch, names);
        if before.is_none() {
            self.deferred += 1;
            let what = described(&redo);
            tracing::warn!(group = %self.group(), entry = self.index, what, %error, "file operation failed, will retry");
        }
        let noted = Deferred {
            body: body.or(before.as_ref().and_then(|before| before.body)),
            index: before.map_or(self.index, |before| before.index),
            reason: error.to_string(),
            redo: redo.clone(),
        };
        self.local.set_deferred(touch, Some(&noted));
        self.redo.push(redo);
        Ok(())
    }

    /// Makes the local rows say what the replicated rows ask for. Returns the names that may be on disk, and the body that a
    /// name is taken from.
    fn take_as_done(&mut self, touch: &Touch) -> io::Result<(Vec<String>, Option<model::BodyHash>)> {
        match touch {
            Touch::Account(account) => {
                let want = maildir::account_directory(self.desired, *account).map_err(io_error)?;
                let names = self.local.account(*account)?.into_iter().chain(want.clone()).collect();
                self.local.set_account(*account, want.as_deref());
                self.homes.clear();
                Ok((names, None))
            }
            Touch::Folder(account, folder) => {
                let want = maildir::folder_directory(self.desired, *account, *folder).map_err(io_error)?;
                let names = self.local.folder(*account, *folder)?.into_iter().chain(want.clone()).collect();
                self.local.set_folder(*account, *folder, want.as_deref());
                self.homes.remove(&(*account, *folder));
                Ok((names, None))
            }
            Touch::Message(account, folder, uid) | Touch::Flags(account, folder, uid) => {
                let spot = (*account, *folder, *uid);
                let have = self.local.message(spot)?;
                let want = self.wanted_file(spot)?;
                // The bytes must be in their place all the same (I2). One that is nowhere is noted as missing.
                want.as_ref().map(|want| self.place(&want.hash)).transpose()?;
                self.local.set_message(spot, want.as_ref());
                let gone = have.as_ref().filter(|_| want.is_none()).map(|have| have.hash);
                if let Some(hash) = gone {
                    self.local.remove_rename(spot);
                    self.local.drop_cache(spot);
                    self.local.add_trash(self.index, hash);
                }
                Ok((have.into_iter().chain(want).map(|file| file.name).collect(), gone))
            }
            Touch::Queue(message) => {
                let want = model::held_body::body_of(self.desired, *message).map_err(io_error)?.map(|(hash, _)| hash);
                want.as_ref().map(|hash| self.place(hash)).transpose()?;
                let gone = self.local.queue(*message)?.filter(|have| Some(*have) != want);
                if let Some(hash) = gone {
                    self.local.add_trash(self.index, hash);
                }
                self.local.set_queue(*message, want);
                Ok((Vec::new(), gone))
            }
        }
    }
}
