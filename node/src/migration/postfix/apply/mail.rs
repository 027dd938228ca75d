//! Has the importers of mail and Sieve scripts copy one store, and adds their report to that of the import.

use super::super::change::Store;
use super::super::plan::Step;
use super::super::report::{Findings, Status};
use crate::migration::{Intake, MaildirSource, MboxSource, Owner, Report, Source, Stop, Wishes};
use node_server::admin::{ClientError, TransferClient};
use std::path::Path;

/// Imports the Sieve scripts at a path, as far as they are the owner's.
pub type ScriptImporter = fn(&mut TransferClient, &Path, Owner, &mut Report) -> Result<(), Stop>;

/// Fails only if the node is gone.
pub(super) fn copy(
    data: &Path,
    step: &Step,
    (address, store, path, owner): (&str, Store, &Path, Owner),
    scripts: ScriptImporter,
    findings: &mut Findings,
) -> Result<(), ClientError> {
    let mut report = Report::default();
    let mut run = || -> Result<(), Stop> {
        let mut node = TransferClient::open(data, address)?;
        let mut source: Box<dyn Source> = match store {
            Store::Sieve => return scripts(&mut node, path, owner, &mut report),
            Store::Maildir => Box::new(MaildirSource::open_owned(path, owner)?),
            Store::Mbox => {
                Box::new(MboxSource::open(path, path.is_file().then(|| "INBOX".to_owned()), None)?.owned_by(owner))
            }
        };
        let wishes = Wishes { keep_uids: store == Store::Maildir, below: None };
        let (copied, done) = Intake::new(node, wishes).named(address).run(source.as_mut());
        report = copied;
        done
    };
    match run() {
        Err(Stop::Node(error)) if !error.is_refusal() => return Err(error),
        Err(stop) => findings.add(Status::Error, &step.place, format!("{}: {stop}", step.change)),
        Ok(()) => {
            let status = if report.copied == 0 { Status::Present } else { Status::Carried };
            findings.add(status, &step.place, format!("{}: {}", step.text(), report.summary_without_size()));
        }
    }
    // A script that the node refuses needs an extension that it lacks, or was edited here.
    let of_problems = if store == Store::Sieve { Status::NotCarried } else { Status::Error };
    let lists =
        [(of_problems, &report.problems), (Status::NotCarried, &report.left_out), (Status::NotNeeded, &report.notes)];
    for (status, problems) in lists {
        for problem in problems {
            findings.add(status, &problem.place, format!("{address}: {}", problem.reason));
        }
    }
    Ok(())
}
