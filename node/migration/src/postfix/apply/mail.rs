//! Has the importers of mail and Sieve scripts copy the stores of one account, and adds their reports to that of the
//! import.

use super::super::change::{Change, Store};
use super::super::plan::Step;
use super::super::report::{Findings, Status};
use super::Node;
use crate::maildir::UidlFormat;
use crate::record::{Brought, Comparison};
use crate::source::Unfinished;
use crate::{ImportLock, Intake, MaildirSource, MboxSource, Owner, Report, Source, Stop, Wishes, open_for_import};
use node_server::admin::{ClientError, FolderUse, TransferClient};
use std::collections::BTreeSet;
use std::path::Path;

/// Imports the Sieve scripts at a path, as far as they are the owner's. The set has what earlier runs have done.
pub type ScriptImporter = fn(&mut TransferClient, &Path, Owner, &mut BTreeSet<String>, &mut Report) -> Result<(), Stop>;

impl Node {
    /// For steps of [`Change::Mail`] that have one account. Fails only if the node is gone.
    pub(super) fn copy_mail(
        &self,
        steps: &[&Step],
        scripts: ScriptImporter,
        findings: &mut Findings,
    ) -> Result<(), ClientError> {
        let Some(former) = steps.first().and_then(|step| step.change.account()) else { return Ok(()) };
        let address = self.renames.current(former);
        let id = self.ledger.owner(former).0.ok_or_else(|| Stop::Source("the account was removed".to_owned()));
        let steps = Vec::from_iter(steps.iter().map(|step| self.renames.step(step)));
        let read = id.and_then(|id| {
            let lock = ImportLock::take(&self.data, &address)?;
            let mut brought = Brought::read(&self.data, id)?;
            if brought.is_new() {
                brought.adopt(&mut open_for_import(&self.data, &address)?)?;
            }
            Ok((lock, brought, expiring(open_for_import(&self.data, &address)?)?))
        });
        let (_lock, mut brought, expiring) = match read {
            Ok(read) => read,
            Err(Stop::Node(error)) if !error.is_refusal() => return Err(error),
            Err(stop) => {
                for step in &steps {
                    findings.add(Status::Error, &step.place, format!("{}: {stop}", step.change));
                }
                return Ok(());
            }
        };
        let unfinished = brought.unfinished().clone();
        let mut comparison = Comparison::new(&mut brought).rescuing_from(expiring);
        let listed = Vec::from_iter(steps.iter().map(|step| visit(step, &unfinished, |it| comparison.list(it))));
        let compared = Vec::from_iter(steps.iter().map(|step| visit(step, &unfinished, |it| comparison.add(it))));
        for (from, to, count) in comparison.finish().moves() {
            let text = format!("moved from {from} to {to} on the old host after an import, but not here: {count}");
            findings.add(Status::NotCarried, &address, text);
        }

        for ((step, listed), compared) in steps.iter().zip(listed).zip(compared) {
            let Change::Mail { store, path, owner, .. } = &step.change else { continue };
            let mut report = Report::default();
            let mut copy = || -> Result<(), Stop> {
                let mut node = open_for_import(&self.data, &address)?;
                if *store == Store::Sieve {
                    return brought.with_scripts(|done| scripts(&mut node, path, *owner, done, &mut report));
                }
                let mut source = open(*store, path, *owner, &unfinished, self.folders.uidl_format.clone())?;
                let wishes = Wishes { keep_uids: *store == Store::Maildir, ..Wishes::default() };
                let intake = Intake::new(node, wishes).with_uses(&self.folders.uses);
                let intake = if *store == Store::Mbox { intake.following_growth(path) } else { intake };
                let (copied, done) = intake.named(&address).run_recorded(source.as_mut(), &mut brought);
                report = copied;
                done
            };
            // Without a comparison, only messages with unknown bytes are copied.
            match copy().and(listed).and(compared) {
                Err(Stop::Node(error)) if !error.is_refusal() => return Err(error),
                Err(stop) => findings.add(Status::Error, &step.place, format!("{}: {stop}", step.change)),
                Ok(()) => {
                    let status = if report.copied == 0 { Status::Present } else { Status::Carried };
                    findings.add(status, &step.place, format!("{}: {}", step.text(), report.summary_without_size()));
                }
            }
            add_details(&address, *store, &report, findings);
        }
        Ok(())
    }
}

/// The ids of Junk and Trash.
fn expiring(mut node: TransferClient) -> Result<Vec<u64>, Stop> {
    let folders = node.folders()?.into_iter();
    Ok(folders
        .filter(|it| matches!(it.special_use, Some(FolderUse::Junk | FolderUse::Trash)))
        .map(|it| it.id)
        .collect())
}

/// Does nothing for Sieve scripts.
fn visit(
    step: &Step,
    unfinished: &Unfinished,
    work: impl FnOnce(&mut dyn Source) -> Result<(), Stop>,
) -> Result<(), Stop> {
    let Change::Mail { store: store @ (Store::Maildir | Store::Mbox), path, owner, .. } = &step.change else {
        return Ok(());
    };
    let mut source = open(*store, path, *owner, unfinished, None)?;
    work(source.as_mut())
}

pub(super) fn open(
    store: Store,
    path: &Path,
    owner: Owner,
    unfinished: &Unfinished,
    uidl_format: Option<UidlFormat>,
) -> Result<Box<dyn Source>, Stop> {
    if store == Store::Maildir {
        return Ok(Box::new(MaildirSource::open_owned(path, owner)?.with_uidl_format(uidl_format)));
    }
    let source = MboxSource::open(path, path.is_file().then(|| "INBOX".to_owned()), None)?;
    Ok(Box::new(source.owned_by(owner).live(unfinished.clone())))
}

fn add_details(address: &str, store: Store, report: &Report, findings: &mut Findings) {
    // A script that the node refuses needs an extension that it lacks, or was edited here.
    let of_problems = if store == Store::Sieve { Status::NotCarried } else { Status::Error };
    let lists =
        [(of_problems, &report.problems), (Status::NotCarried, &report.left_out), (Status::NotNeeded, &report.notes)];
    for (status, problems) in lists {
        for problem in problems {
            findings.add(status, &problem.place, format!("{address}: {}", problem.reason));
        }
    }
}
