//! An import with a record ([`super::brought`]) copies only what is new at the source, and follows folders that were
//! renamed here. What the user has moved or deleted here stays so.

use super::brought::Brought;
use super::intake::Intake;
use super::names::Target;
use super::report::Report;
use super::source::{Digest, Item, Source, SourceFolder, Stop};
use model::mailbox::name::INBOX;
use node_server::admin::{FolderItem, Labels};

/// The record, and the number in it of the folder that is being copied.
pub(super) struct Recording {
    pub brought: Brought,
    pub folder: u32,
}

/// A message that was brought before: its hash, and the labels that it has gained at the source.
pub(super) type Earlier = (Digest, Labels);

impl Intake {
    /// As [`Self::run`], after a [`super::brought::Comparison`] of all the account's sources.
    pub(super) fn run_recorded(mut self, source: &mut dyn Source, brought: &mut Brought) -> (Report, Result<(), Stop>) {
        self.recording = Some(Recording { brought: std::mem::take(brought), folder: 0 });
        let done = self.copy_folders(source);
        self.progress.finish();
        if let Some(recording) = self.recording {
            *brought = recording.brought;
            brought.forget_unconfirmed();
        }
        let noted = source.unfinished().map_or(Ok(()), |files| brought.note_unfinished(files));
        (self.report, done.and(noted))
    }

    /// The folder here. `None` if it was deleted, and the source has nothing new for it.
    pub(super) fn destination(&mut self, folder: &SourceFolder, target: &Target) -> Result<Option<FolderItem>, Stop> {
        let Some(recording) = &mut self.recording else { return self.prepare(folder, target).map(Some) };
        let number = recording.brought.folder(&folder.levels);
        recording.folder = number;
        let (id, was_subscribed) = recording.brought.target(number);
        let mut target = target.clone();
        // Renaming the inbox moves only its mail (RFC 9051 section 6.3.6).
        if let Some(id) = id.filter(|_| target.name != INBOX) {
            match self.node.folders()?.into_iter().find(|here| here.id == id) {
                Some(here) => target.name = here.name,
                None if recording.brought.has_news(number) => {}
                None => return Ok(None),
            }
        }
        let subscribed = folder.subscribed && !was_subscribed;
        let mut here = self.prepare(&SourceFolder { subscribed, ..folder.clone() }, &target)?;
        if folder.subscribed && id.is_some_and(|id| id != here.id) {
            here = self.prepare(folder, &target)?;
        }
        if let Some(recording) = &mut self.recording {
            recording.brought.set_target(number, here.id, folder.subscribed);
        }
        Ok(Some(here))
    }

    /// `id` is that of the item, or else the hash of its bytes.
    pub(super) fn earlier(&mut self, id: Digest, item: &Item) -> Option<Earlier> {
        let recording = self.recording.as_mut()?;
        recording.brought.claim(recording.folder, id, &item.labels)
    }

    /// The items that may be new, and those that the record knows without their being read.
    pub(super) fn split(&mut self, mut items: Vec<Item>) -> (Vec<Item>, Vec<(Item, Earlier)>) {
        let mut old = Vec::new();
        items.retain_mut(|item| {
            let Some(earlier) = item.id.and_then(|id| self.earlier(id, item)) else { return true };
            old.push((std::mem::take(item), earlier));
            false
        });
        (items, old)
    }
}
