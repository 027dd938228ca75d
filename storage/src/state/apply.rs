//! Carries out committed entries: rules over an overlay, files in line with it, then all rows in one batch (C5).

use super::local::{LocalRows, Redo, Spot};
use super::overlay::Overlay;
use super::project::{Projection, Touches};
use super::view::{encode_applied, io_error};
use super::{ApplyItem, ReadView, Shared, held};
use crate::key::{self, Meta};
use crate::limits;
use crate::log::add;
use crate::rows::{Batch, Column, Sync};
use bytes::Bytes;
use model::mailbox::maildir;
use model::{BodyHash, Outcome, Refusal, Reply, Touch};
use std::collections::{HashMap, HashSet};
use std::io;
use std::panic::{AssertUnwindSafe, catch_unwind};
use std::time::{Duration, Instant};

/// Applies items that are durable in the log; on an error none of them from the failing batch on is visible.
pub fn apply(shared: &Shared, items: Vec<ApplyItem>) -> io::Result<Vec<Outcome>> {
    shared.recovered()?;
    let mut outcomes = Vec::with_capacity(items.len());
    let mut rest = items.as_slice();
    while let Some(first) = rest.first() {
        let repeated = shared.meta.lock().repeat_until.is_some_and(|until| first.index <= until);
        // What a crash or an error left half done is repeated one by one: only the same steps in the same order are sure
        // to pass through every name that may be on disk.
        let (batch, behind) = if repeated { rest.split_at(1) } else { (rest, [].as_slice()) };
        let before = {
            // Stays so on an error or a panic: what was half done is then repeated thoroughly.
            let mut meta = shared.meta.lock();
            let last = batch.last().map(|item| item.index);
            let doubtful = meta.repeat_until.max(last);
            std::mem::replace(&mut meta.repeat_until, doubtful)
        };
        let began = Instant::now();
        let applied = catch_unwind(AssertUnwindSafe(|| apply_batch(shared, batch, repeated)));
        shared.core.metrics.apply.observe(began.elapsed());
        let applied = applied.unwrap_or_else(|panic| Err(io::Error::other(format!("panic: {}", said(&*panic)))));
        if applied.as_ref().is_err_and(|error| waits_for_space(shared, error)) {
            continue;
        }
        outcomes.extend(applied.map_err(|error| at_entry(batch, &error))?);
        shared.meta.lock().repeat_until = before;
        rest = behind;
    }
    Ok(outcomes)
}

/// On a full disk a lone replica waits a moment and tries again: it would fail again as often as it is rebuilt, and while it runs it
/// serves reads.
fn waits_for_space(shared: &Shared, error: &io::Error) -> bool {
    let is_full = matches!(error.kind(), io::ErrorKind::StorageFull | io::ErrorKind::QuotaExceeded);
    let waits = is_full && shared.log.is_patient() && shared.core.rows.may_wait();
    if waits {
        std::thread::park_timeout(Duration::from_millis(limits::SPACE_EVERY_MS));
    }
    waits
}

/// The error with the entries that met it. A repetition goes entry by entry and names the one.
fn at_entry(batch: &[ApplyItem], error: &io::Error) -> io::Error {
    let place = match batch {
        [only] => format!("entry {}", only.index),
        [first, .., last] => format!("entries {} to {}", first.index, last.index),
        [] => "no entry".to_owned(),
    };
    io::Error::new(error.kind(), format!("{place}: {error}"))
}

fn said(panic: &(dyn std::any::Any + Send)) -> &str {
    let text = panic.downcast_ref::<String>().map(String::as_str);
    text.or_else(|| panic.downcast_ref::<&str>().copied()).unwrap_or("without a message")
}

fn apply_batch(shared: &Shared, items: &[ApplyItem], thorough: bool) -> io::Result<Vec<Outcome>> {
    let last = check(shared, items)?;
    let core = &shared.core;
    let _files = core.files.read();
    let generation = shared.generation();
    let mut overlay = Overlay::new(&*core.rows, key::generation(shared.group, generation));
    let (outcomes, inline, named) = decide(shared, items, &mut overlay)?;
    #[cfg(test)]
    rows_before_files(shared, &overlay, last)?;
    let local = LocalRows::new(&*core.rows, shared.group, generation);
    let mut projection = Projection::new(shared, &overlay, local, thorough, last.index);
    projection.inline = inline;
    if thorough {
        projection.unsure_bodies = named;
    }
    let is_witness = core.is_witness();
    let holds = is_witness.then(|| held::hold_entries(shared, items, &mut projection)).transpose()?;
    let touches: Touches = match is_witness {
        true => outcomes.iter().flat_map(|outcome| &outcome.touched).map(|touch| (touch.clone(), Vec::new())).collect(),
        false => touches(shared, &outcomes, thorough, &mut projection.local)?,
    };
    projection.run(&touches)?;
    let (mut local, redo, deferred) = (projection.local, projection.redo, projection.deferred);
    let flags = |outcome: &Outcome| outcome.touched.iter().any(|touch| matches!(touch, Touch::Flags(..)));
    let renames = !thorough && !is_witness && outcomes.iter().any(flags);
    let mut batch = std::mem::take(&mut local.batch);
    drop(local);
    overlay.write_to(&mut batch);
    let membership = items.iter().rev().find_map(|item| item.membership.clone());
    finish(shared, batch, &redo, last, membership, renames, holds)?;
    note_deferred(shared, deferred);
    // The records need their staged bodies no more; their staged names go after the next sync of files.
    core.bodies.forget(shared.group, items.first().map_or(0, |first| first.index), last.index);
    add(&core.metrics.applied, items.len() as u64);
    Ok(outcomes)
}

/// C4 and the order of the log; returns the last item.
fn check<'a>(shared: &Shared, items: &'a [ApplyItem]) -> io::Result<&'a ApplyItem> {
    let refuse = |why: String| io::Error::new(io::ErrorKind::InvalidInput, format!("{}: {why}", shared.group));
    let mut before = shared.meta.lock().applied.as_ref().map(|(index, _)| *index);
    for item in items {
        if before.is_some_and(|before| item.index != before + 1) {
            return Err(refuse(format!("entry {} does not follow the last applied entry", item.index)));
        }
        before = Some(item.index);
    }
    let last = items.last().ok_or_else(|| refuse("nothing to apply".into()))?;
    if shared.log.durable_index() < Some(last.index) {
        return Err(refuse(format!("entry {} is not durable on this node", last.index)));
    }
    Ok(last)
}

/// Outcomes, the bodies that the entries carry, and all that they name.
type Decided = (Vec<Outcome>, HashMap<BodyHash, Bytes>, HashSet<BodyHash>);

fn decide(shared: &Shared, items: &[ApplyItem], overlay: &mut Overlay<'_>) -> io::Result<Decided> {
    let mut outcomes = Vec::with_capacity(items.len());
    let (mut inline, mut named) = (HashMap::new(), HashSet::new());
    let skipped = shared.meta.lock().skipped.clone();
    for item in items {
        let Some(entry) = &item.entry else {
            outcomes.push(Outcome::default());
            continue;
        };
        if skipped.contains(&item.index) {
            tracing::warn!(group = %shared.group, entry = item.index, "skipping log entry at the operator's request");
            outcomes.push(Outcome { reply: Reply::Refused(Refusal::Cannot), ..Outcome::default() });
            continue;
        }
        outcomes.push(model::apply(overlay, shared.group, item.index, entry).map_err(io_error)?);
        for body in entry.command.bodies() {
            named.insert(body.hash);
            if let Some(bytes) = &body.inline {
                inline.insert(body.hash, bytes.clone());
            }
        }
    }
    Ok((outcomes, inline, named))
}

/// What must be in line before the rows are visible, with names that a crash may have left; flags are noted for later, unless
/// all must be sure now.
fn touches(shared: &Shared, outcomes: &[Outcome], thorough: bool, local: &mut LocalRows<'_>) -> io::Result<Touches> {
    let is_unsure = thorough || shared.meta.lock().renames_unsure;
    let before = match is_unsure {
        true => Some(ReadView::new(shared.group, shared.core.rows.snapshot())?),
        false => None,
    };
    let mut touches = Touches::new();
    for touch in outcomes.iter().flat_map(|outcome| &outcome.touched) {
        let mut names = Vec::new();
        if let (Some(before), Touch::Message(account, folder, uid) | Touch::Flags(account, folder, uid)) =
            (&before, touch)
        {
            names = unsure_names(before, local, (*account, *folder, *uid))?;
        }
        match touch {
            Touch::Flags(account, folder, uid) if !thorough => local.add_rename((*account, *folder, *uid), &names),
            touch => touches.entry(touch.clone()).or_default().extend(names),
        }
    }
    Ok(touches)
}

/// Names beside the noted one that a message with a rename due may have: see `GroupMeta::renames_unsure`.
fn unsure_names(before: &ReadView, local: &LocalRows<'_>, spot: Spot) -> io::Result<Vec<String>> {
    let Some(mut names) = local.rename(spot)? else { return Ok(Vec::new()) };
    let file = maildir::message_file(before, spot.0, spot.1, spot.2).map_err(io_error)?;
    names.extend(file.map(|file| format!("{}:2,{}", file.base, file.flags)));
    names.sort();
    names.dedup();
    Ok(names)
}

fn finish(
    shared: &Shared,
    mut batch: Batch,
    redo: &[Redo],
    last: &ApplyItem,
    membership: Option<Bytes>,
    renames: bool,
    holds: Option<held::Pending>,
) -> io::Result<()> {
    let group = shared.group;
    batch.put(Column::RaftMeta, key::meta(group, Meta::Applied), encode_applied(last.index, &last.position));
    if let Some(membership) = &membership {
        batch.put(Column::RaftMeta, key::meta(group, Meta::Membership), membership.to_vec());
    }
    shared.write_with_redo(batch, redo, Sync::No)?;
    if let Some(holds) = holds {
        holds.written(shared);
    }
    let mut meta = shared.meta.lock();
    meta.applied = Some((last.index, last.position.clone()));
    meta.renames |= renames;
    if membership.is_some() {
        meta.membership = membership;
    }
    Ok(())
}

/// Names that are new among those not in line are tried again soon.
fn note_deferred(shared: &Shared, deferred: u64) {
    let mut meta = shared.meta.lock();
    if deferred > meta.deferred {
        (meta.deferred_rounds, meta.deferred_wait) = (0, 0);
    }
    meta.deferred = deferred;
}

/// The fault of writing rows before their files, for the test that must notice it.
#[cfg(test)]
fn rows_before_files(shared: &Shared, overlay: &Overlay<'_>, last: &ApplyItem) -> io::Result<()> {
    if !crate::sim::mutants::ROWS_BEFORE_FILES.get() {
        return Ok(());
    }
    let mut batch = Batch::default();
    overlay.clone_to(&mut batch);
    batch.put(Column::RaftMeta, key::meta(shared.group, Meta::Applied), encode_applied(last.index, &last.position));
    shared.core.rows.write(batch, Sync::Yes)
}
