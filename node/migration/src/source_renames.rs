//! Between two runs, the user renames Proj to Clients on the old server. Its mail is in Proj here, and a new folder
//! Clients would split it. So a new folder of the source continues one that has vanished there, if it has its mail.

use super::intake::Intake;
use super::names::{Target, may_be_renamed};
use super::record::{hash, key_of};
use super::report::Report;
use super::source::{Digest, Role, Source, SourceFolder, Stop, Taken};
use node_server::admin::FolderItem;
use node_server::limits::IMPORT_RENAME_SAMPLE;
use std::cmp::Reverse;

impl Intake {
    /// Tells the history which of the source's `folders` had another name there. The account has the folders `here`.
    pub(super) fn find_renamed(
        &mut self,
        source: &mut dyn Source,
        (folders, targets): (&[SourceFolder], &[Target]),
        here: &[FolderItem],
    ) -> Result<(), Stop> {
        let Some(history) = &mut self.record.history else { return Ok(()) };
        let keys = Vec::from_iter(targets.iter().map(|target| key_of(&target.name, target.special_use)));
        let mut vanished = history.vanished(&keys);

        // An earlier run may have found the rename, or the user has repeated it here.
        let mut unknown = Vec::new();
        for (at, ((folder, target), &key)) in folders.iter().zip(targets).zip(&keys).enumerate() {
            let namesake = here.iter().find(|it| it.name == target.name);
            match history.placed(key).or(namesake.map(|it| it.id)) {
                Some(id) => {
                    if let Some(former) = vanished.extract_if(.., |it| it.id == id).max_by_key(|it| it.messages) {
                        history.add_renamed(key, former.key);
                    }
                }
                None if folder.role == Some(Role::All) || !may_be_renamed(target, here) => {}
                None => unknown.push((at, key)),
            }
        }
        if vanished.is_empty() {
            return Ok(());
        }

        let mut samples = Vec::new();
        for (at, key) in unknown {
            samples.push((key, self.sample(source, at)?));
        }

        let Some(history) = &mut self.record.history else { return Ok(()) };
        let mut candidates = Vec::new();
        for (key, sample) in &samples {
            // A renamed folder begins with its old mail, and has more of that than of other folders' mail.
            let Some(&first) = sample.first() else { continue };
            let known = sample.iter().filter(|hash| history.has_recorded_anywhere(**hash)).count();
            for &former in vanished.iter().filter(|former| history.has_recorded(first, former.key)) {
                let shared = sample.iter().filter(|hash| history.has_recorded(**hash, former.key)).count();
                if 2 * shared > known {
                    candidates.push((shared, *key, former));
                }
            }
        }

        // A folder may have been copied too, or merged with another.
        candidates.sort_by_key(|(shared, ..)| Reverse(*shared));
        while let Some(&(_, key, former)) = candidates.first() {
            history.add_renamed(key, former.key);
            candidates.retain(|(_, other, its_former)| *other != key && its_former.id != former.id);
        }
        Ok(())
    }

    /// The hashes of a folder's oldest messages. The pass that copies reports those that cannot be read.
    fn sample(&mut self, source: &mut dyn Source, at: usize) -> Result<Vec<Digest>, Stop> {
        let mut unreported = Report::default();
        let mut items = source.items(at, &mut unreported)?;
        items.truncate(IMPORT_RENAME_SAMPLE);

        let mut hashes = Vec::new();
        source.read(at, &items, &mut |_, offer| {
            match offer.body.map(hash) {
                Ok(Ok(hash)) => hashes.push(hash),
                Ok(Err(error)) => return Ok(Taken::Broken(error)),
                Err(_) => {}
            }
            self.keep_alive().map(|()| Taken::Done)
        })?;
        source.report_left_out(at, &mut unreported);
        Ok(hashes)
    }
}
