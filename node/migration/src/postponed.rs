//! Ends a run with the messages that [`super::record::History`] has postponed: names those that were moved at the
//! source, and brings those that were copied there.

use super::intake::{Intake, Pass};
use super::names::Target;
use super::record::{Postponed, mark};
use super::report::Report;
use super::source::{Source, SourceFolder, Stop};
use node_server::admin::FolderItem;

impl Intake {
    /// After the last of the source's `folders`, which have gone into `targets`.
    pub(super) fn copy_postponed(
        &mut self,
        source: &mut dyn Source,
        folders: &[SourceFolder],
        targets: &[Target],
    ) -> Result<(), Stop> {
        let Some(history) = &mut self.record.history else { return Ok(()) };
        let (moved, copied) = history.decide();

        for (at, (folder, target)) in folders.iter().zip(targets).enumerate() {
            if let count @ 1.. = moved.iter().filter(|it| it.at == at).count() {
                let text = "messages moved into this folder at the source, and not copied again without --again";
                self.report.note(&target.name, format!("{text}: {count}"));
            }
            if let Some(owed) = copied.chunk_by(|left, right| left.at == right.at).find(|it| it[0].at == at) {
                self.copy_owed(source, at, (folder, target), owed)?;
            }
        }
        Ok(())
    }

    fn copy_owed(
        &mut self,
        source: &mut dyn Source,
        at: usize,
        (folder, target): (&SourceFolder, &Target),
        owed: &[Postponed],
    ) -> Result<(), Stop> {
        let here = self.place(folder, target)?;
        self.record.enter_again(&mut self.node, &FolderItem { name: target.name.clone(), ..here.clone() })?;
        let marks = self.record.history.as_mut().map(|history| history.enter_again(owed)).unwrap_or_default();
        let (present, before) = (self.report.already_there, self.report.copied);

        // The first pass has reported the problems of the listing.
        let mut items = source.items(at, &mut Report::default())?;
        let pass = Pass { folder: here.id, keeps_uids: false };
        while !items.is_empty() {
            items.retain(|item| marks.contains(&mark(item)));
            source.read(at, &items, &mut |item, offer| self.take(pass, item, offer))?;
            items = source.more_items(at)?;
        }
        self.settle()?;

        // The first pass has counted them as present.
        let copied = self.report.copied - before;
        self.report.already_there = present.saturating_sub(copied);
        self.progress.line(&format!("{}: {copied} more copied, which other folders have too", here.name));
        Ok(())
    }
}
