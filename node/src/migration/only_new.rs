//! An import with a record ([`Brought`]) copies only what is new at the source, and follows folders that were
//! renamed here. What the user has moved or deleted here stays so.

use super::intake::Intake;
use super::names::Target;
use super::record::Brought;
use super::report::Report;
use super::source::{Source, SourceFolder, Stop};
use model::mailbox::name::INBOX;
use node_server::admin::FolderItem;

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

    /// The folder here. `None` if it was deleted, and the source has nothing new for it.
    pub(super) fn destination(&mut self, folder: &SourceFolder, target: &Target) -> Result<Option<FolderItem>, Stop> {
        let Some(brought) = &mut self.record.brought else { return self.prepare(folder, target).map(Some) };
        let number = brought.folder(&folder.levels);
        let (id, was_subscribed) = brought.target(number);
        let mut target = target.clone();
        // Renaming the inbox moves only its mail (RFC 9051 section 6.3.6).
        if let Some(id) = id.filter(|_| target.name != INBOX) {
            match self.node.folders()?.into_iter().find(|here| here.id == id) {
                Some(here) => target.name = here.name,
                None if brought.has_news(number) => {}
                None => return Ok(None),
            }
        }
        let subscribed = folder.subscribed && !was_subscribed;
        let mut here = self.prepare(&SourceFolder { subscribed, ..folder.clone() }, &target)?;
        if folder.subscribed && id.is_some_and(|id| id != here.id) {
            here = self.prepare(folder, &target)?;
        }
        if let Some(brought) = &mut self.record.brought {
            brought.set_target(number, here.id, folder.subscribed);
        }
        Ok(Some(here))
    }
}
