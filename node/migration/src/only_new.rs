//! An import with a record ([`Brought`]) copies only what is new at the source, and follows folders that were
//! renamed here. What the user has moved or deleted here stays so.

use super::intake::Intake;
use super::record::Brought;
use super::report::Report;
use super::source::{Source, Stop};

impl Intake {
    /// As [`Self::run`], after a [`super::record::Comparison`] of all the account's sources.
    pub(super) fn run_recorded(mut self, source: &mut dyn Source, brought: &mut Brought) -> (Report, Result<(), Stop>) {
        self.record.brought = Some(std::mem::take(brought));
        let done = self.copy_folders(source);
        self.progress.finish();
        *brought = self.record.brought.unwrap_or_default();
        brought.forget_unconfirmed();
        let noted = source.unfinished().map_or(Ok(()), |files| brought.note_unfinished(files));
        (self.report, done.and(noted))
    }
}
