//! Names after a crash: brings every name that a redo row of an earlier run lists in line with its row, in the background.
//!
//! Rows and bodies serve without names (I4), so a group does not wait for them. A round on the group's apply thread handles
//! a bounded number of names; later entries run between the rounds and need not know: they leave no name that the
//! remaining redo rows or their own do not list. A redo row is removed once its names are in line and synced, so a second
//! crash continues here. No body of the node is removed meanwhile: its number of names may be wrong.

use super::local::{Redo, decode_redo};
use super::project::Touches;
use super::{Shared, defer};
use crate::Done;
use crate::executor::Executor;
use crate::key::{self, Local, number_at};
use crate::limits::RENAMES_PER_ROUND;
use crate::rows::Column;
use model::{AccountId, BodyHash, FolderId, Touch};
use std::collections::BTreeSet;
use std::io;
use std::ops::{ControlFlow, Range};
use std::sync::Arc;

/// Changes of files that earlier runs of the process noted and did not sync. What is done is taken away from the front.
#[derive(Clone, Default)]
pub struct Unsettled {
    /// Accounts and folders, with every name they may have. They come first, together: folders may take each other's names.
    places: Arc<Touches>,
    /// The folders among them, whose messages are linked again.
    folders: FoldersToFill,
    /// Serial numbers of the redo rows whose messages are not in line yet.
    serials: Range<u64>,
    /// The first of these rows, once it is read, and how many of its changes are in line.
    row: Option<Arc<Vec<Redo>>>,
    done: usize,
}

#[derive(Clone, Default)]
struct FoldersToFill {
    folders: Arc<Vec<(AccountId, FolderId)>>,
    /// How many of them are filled.
    filled: usize,
    /// Where the next one's rows go on; `None` is at the first.
    next: Option<Vec<u8>>,
}

/// What the redo rows say at the start.
#[derive(Default)]
pub struct Found {
    pub unsettled: Unsettled,
    /// Bodies whose files may be torn or lost.
    pub bodies: BTreeSet<BodyHash>,
}

/// Reads the redo rows that the node left when it stopped.
pub fn find(shared: &Shared) -> io::Result<Found> {
    let (mut found, mut places, mut problem) = (Found::default(), Touches::new(), None);
    let range = key::under(key::local(shared.group, Local::Redo));
    let mut serials: Option<Range<u64>> = None;
    shared.core.rows.scan(Column::Local, &range.start..&range.end, &mut |key, value| {
        let (Some(serial), Ok(row)) = (number_at(key, key::LOCAL_BYTES), decode_redo(value)) else {
            problem = Some(io::Error::new(io::ErrorKind::InvalidData, "corrupt redo record"));
            return ControlFlow::Break(());
        };
        serials = Some(serials.as_ref().map_or(serial, |serials| serials.start)..serial + 1);
        for redo in row {
            match (redo.touch(), &redo) {
                (Some(touch @ (Touch::Account(_) | Touch::Folder(..))), redo) => {
                    places.entry(touch).or_default().extend_from_slice(redo.names());
                }
                (_, Redo::Body(hash)) => drop(found.bodies.insert(*hash)),
                _ => {}
            }
        }
        ControlFlow::Continue(())
    })?;
    found.unsettled =
        Unsettled { places: Arc::new(places), serials: serials.unwrap_or_default(), ..Default::default() };
    problem.map_or(Ok(found), Err)
}

/// Brings the next names in line; whether there may be more. Runs on the group's apply thread.
pub fn round(shared: &Shared) -> io::Result<bool> {
    let Some(mut unsettled) = shared.meta.lock().unsettled.clone() else { return Ok(false) };
    let _files = shared.core.files.read();
    let mut finished = Vec::new();
    if !unsettled.places.is_empty() {
        let places = std::mem::take(&mut unsettled.places);
        unsettled.folders.folders = Arc::new(defer::repeat(shared, |projection| {
            projection.fills_later = true;
            projection.run(&places)?;
            Ok(std::mem::take(&mut projection.unfilled))
        })?);
    } else {
        let mut touches = unsettled.folders.next(shared)?;
        if touches.is_empty() {
            (touches, finished) = unsettled.next(shared)?;
        }
        if !touches.is_empty() {
            defer::repeat(shared, |projection| projection.run(&touches))?;
        }
    }
    let is_over = unsettled.serials.is_empty();
    let mut meta = shared.meta.lock();
    meta.removed.extend(finished);
    meta.unsettled = (!is_over).then_some(unsettled);
    if is_over {
        tracing::info!(group = %shared.group, "finished reconciling files after a crash");
    }
    Ok(!is_over)
}

impl FoldersToFill {
    /// Takes the next messages; none when every folder is filled.
    fn next(&mut self, shared: &Shared) -> io::Result<Touches> {
        let mut touches = Touches::new();
        while let Some(&(account, folder)) = self.folders.get(self.filled)
            && touches.len() < RENAMES_PER_ROUND
        {
            let range = key::under(key::messages_on_disk(shared.group, account, folder));
            let start = self.next.take().unwrap_or(range.start);
            shared.core.rows.scan(Column::Local, &start..&range.end, &mut |key, _| {
                if touches.len() == RENAMES_PER_ROUND {
                    self.next = Some(key.to_vec());
                    return ControlFlow::Break(());
                }
                let spot = key::message_of(key);
                touches.extend(spot.map(|(account, folder, uid)| (Touch::Message(account, folder, uid), Vec::new())));
                ControlFlow::Continue(())
            })?;
            self.filled += usize::from(self.next.is_none());
        }
        Ok(touches)
    }
}

impl Unsettled {
    /// Serial numbers of the redo rows that are left.
    pub fn serials(&self) -> &Range<u64> {
        &self.serials
    }

    /// Takes the next messages of redo rows, with the keys of the rows that hold no more.
    fn next(&mut self, shared: &Shared) -> io::Result<(Touches, Vec<Vec<u8>>)> {
        let (mut touches, mut finished) = (Touches::new(), Vec::new());
        while touches.len() < RENAMES_PER_ROUND && !self.serials.is_empty() {
            let Some(row) = &self.row else {
                self.read(shared)?;
                continue;
            };
            let Some(redo) = row.get(self.done) else {
                finished.push(key::redo(shared.group, self.serials.start));
                self.serials.start += 1;
                self.row = None;
                continue;
            };
            self.done += 1;
            if let Some(touch @ (Touch::Message(..) | Touch::Queue(_))) = redo.touch() {
                touches.entry(touch).or_default().extend_from_slice(redo.names());
            }
        }
        Ok((touches, finished))
    }

    /// Reads the first redo row that is left.
    fn read(&mut self, shared: &Shared) -> io::Result<()> {
        let range = key::redo(shared.group, self.serials.start)..key::redo(shared.group, self.serials.end);
        let mut found = None;
        shared.core.rows.scan(Column::Local, &range.start..&range.end, &mut |key, value| {
            found = number_at(key, key::LOCAL_BYTES).map(|serial| (serial, decode_redo(value)));
            ControlFlow::Break(())
        })?;
        match found {
            Some((serial, row)) => (self.serials.start, self.row, self.done) = (serial, Some(Arc::new(row?)), 0),
            None => self.serials.start = self.serials.end,
        }
        Ok(())
    }
}

/// Calls `then` on the group's apply thread once every name that a redo row lists is in line after a crash, or with the
/// error that keeps one from it. Entries may be applied between the rounds.
pub fn when_settled(shared: &Arc<Shared>, then: Done<()>) {
    let again = shared.clone();
    shared.executor.run(Box::new(move || {
        let mut more = again.recovered().and_then(|()| round(&again));
        while matches!((&more, &*again.executor), (Ok(true), Executor::Inline)) {
            more = round(&again);
        }
        match more {
            Ok(true) => when_settled(&again, then),
            Ok(false) => then(Ok(())),
            Err(error) => then(Err(error)),
        }
    }));
}
