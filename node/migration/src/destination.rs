//! Finds, or creates, the folder here for a folder of the source. Between two runs its user may have renamed it,
//! deleted it or unsubscribed from it, and a rerun undoes none of that.

use super::intake::Intake;
use super::names::Target;
use super::record::{hash, key_of};
use super::report::Report;
use super::source::{Role, Source, SourceFolder, Stop, Taken};
use node_server::admin::{FolderItem, TransferRequest};

impl Intake {
    /// The folder here. `None` if it was deleted and the source has nothing new for it; its mail is then counted.
    pub(super) fn destination(
        &mut self,
        source: &mut dyn Source,
        at: usize,
        (folder, target): (&SourceFolder, &Target),
    ) -> Result<Option<FolderItem>, Stop> {
        let folders = self.node.folders()?;
        let renames = self.earlier.follow(&folders);
        let name = renames.name(&target.name);
        let is_lost = self.earlier.id(&target.name).is_some() && !renames.has_found(&target.name);
        let is_missing = folders.iter().all(|here| here.name != name);

        let has_news = self.record.brought.as_mut().map(|brought| {
            let number = brought.folder(&folder.levels);
            brought.has_news(number)
        });
        let skipped = match has_news {
            Some(false) if is_lost => Some(source.totals(at, &mut self.report)?.0),
            None if is_lost && is_missing && !self.wishes.again && folder.role != Some(Role::All) => {
                self.count_if_unchanged(source, at, target)?
            }
            _ => None,
        };
        if let Some(messages) = skipped {
            self.report.already_there += messages;
            self.progress.advance(messages, 0);
            return Ok(None);
        }

        if name != target.name {
            self.report.note(&target.name, format!("after a rename, this folder is {name} here"));
        }
        self.prepare(folder, target, name, folders).map(Some)
    }

    /// The number of messages of a folder, if earlier runs have brought them all. One that cannot be read may be new.
    fn count_if_unchanged(&mut self, source: &mut dyn Source, at: usize, target: &Target) -> Result<Option<u64>, Stop> {
        self.record.enter_deleted(at, target);
        let (mut listing, mut messages, mut has_news) = (Report::default(), 0, false);
        let mut items = source.items(at, &mut listing)?;
        while !items.is_empty() && !has_news {
            messages += items.len() as u64;
            for (item, hash) in items.iter().filter_map(|item| Some((item, item.hash?))) {
                has_news |= self.record.is_new(item, hash);
            }
            items.retain(|item| item.hash.is_none());
            source.read(at, &items, &mut |item, offer| {
                match offer.body.map(hash) {
                    Ok(Ok(hash)) => has_news |= self.record.is_new(item, hash),
                    Ok(Err(error)) => return Ok(Taken::Broken(error)),
                    Err(_) => has_news = true,
                }
                self.keep_alive().map(|()| Taken::Done)
            })?;
            items = source.more_items(at)?;
        }
        source.report_left_out(at, &mut listing);

        if has_news || listing.problem_count > 0 {
            if let Some(history) = &mut self.record.history {
                history.repeat();
            }
            return Ok(None);
        }
        self.report.note(&target.name, "this folder was deleted or moved away here, and returns only with new mail");
        self.record.report_kept_out(&mut self.report, &target.name);
        Ok(Some(messages))
    }

    /// The folder here, which is created also if it was deleted.
    pub(super) fn place(&mut self, folder: &SourceFolder, target: &Target) -> Result<FolderItem, Stop> {
        let folders = self.node.folders()?;
        let name = self.earlier.follow(&folders).name(&target.name);
        self.prepare(folder, target, name, folders)
    }

    /// Records that the one of `folders` with this `name` takes the source's `folder`.
    fn prepare(
        &mut self,
        folder: &SourceFolder,
        target: &Target,
        name: String,
        folders: Vec<FolderItem>,
    ) -> Result<FolderItem, Stop> {
        let here = match folders.into_iter().find(|here| here.name == name) {
            Some(here) => here,
            None => self.create(&Target { name, ..*target })?,
        };
        if folder.subscribed && !here.subscribed && !self.record.has_subscribed(here.id) {
            self.node.call(&TransferRequest::Subscribe { name: here.name.clone() })?;
        }

        if let Some(brought) = &mut self.record.brought {
            let number = brought.folder(&folder.levels);
            brought.set_target(number, here.id, folder.subscribed);
        }
        if let Some(history) = &mut self.record.history {
            if folder.subscribed {
                history.add_subscribed(here.id);
            }
            history.add_placed(key_of(&target.name, target.special_use), here.id);
            history.save(&mut self.node)?;
        }
        Ok(here)
    }

    fn create(&mut self, target: &Target) -> Result<FolderItem, Stop> {
        let (name, special_use) = (target.name.clone(), target.special_use);
        model::mailbox::name::check_new(&name)
            .map_err(|reason| Stop::Source(format!("cannot create the folder {name:?}: {reason}")))?;
        self.node.call(&TransferRequest::Create { name, special_use })?;

        let created = self.node.folders()?.into_iter().find(|here| here.name == target.name);
        created.ok_or_else(|| Stop::Source(format!("{} was removed during the import", target.name)))
    }
}
