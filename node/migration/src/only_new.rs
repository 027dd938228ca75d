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
        let Some(brought) = &mut self.record.brought else { return self.place(folder, target).map(Some) };
        let number = brought.folder(&folder.levels);
        let (id, was_subscribed) = brought.target(number);
        if let Some(id) = id.filter(|_| target.name != INBOX)
            && !brought.has_news(number)
            && let here = self.node.folders()?
            && self.follow(target, id, &here).is_none()
        {
            return Ok(None);
        }

        let subscribed = folder.subscribed && !was_subscribed;
        let mut here = self.prepare(&SourceFolder { subscribed, ..folder.clone() }, target, id)?;
        if folder.subscribed && id.is_some_and(|id| id != here.id) {
            here = self.prepare(folder, target, id)?;
        }
        if let Some(brought) = &mut self.record.brought {
            brought.set_target(number, here.id, folder.subscribed);
        }
        Ok(Some(here))
    }
}
