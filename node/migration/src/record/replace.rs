//! Removes one of two copies that [`super::reconcile`] has found to be one message. The user may have flagged the cut
//! copy and filed it in Tax, so the copy that stays gets its flags and its place. The removal comes last, so an
//! interruption leaves both copies.

use super::super::labels;
use super::super::report::Report;
use super::super::source::Stop;
use super::known::Origin;
use mail_api::admin::TransferReply;
use model::Flags;
use node_server::admin::{ClientError, FolderItem, FolderUse, Labels, MessageItem, TransferClient, TransferRequest};
use std::collections::{HashMap, HashSet};

const REPLACED: &str = "an earlier run brought this message cut short; the whole one has replaced that copy";
const KEPT: &str = "an earlier run brought this message cut short, and the whole one cannot take its place";

/// A message of the mailbox.
#[derive(Clone)]
pub struct Stored<'a> {
    pub folder: &'a FolderItem,
    pub item: MessageItem,
    pub labels: Labels,
    pub origin: Origin,
}

/// What this run has stored.
#[derive(Default)]
pub struct Run {
    /// By folder: the UIDNEXT before the run stored anything there.
    pub first_uids: HashMap<u64, u32>,
    /// The folder and UID of each message that has replaced a cut copy.
    replacements: HashSet<(u64, u32)>,
}

impl Run {
    /// Whether this run has stored it and it has replaced nothing, so that nobody would miss it in its folder.
    pub fn is_spare(&self, Stored { folder, item, .. }: &Stored<'_>) -> bool {
        self.first_uids.get(&folder.id).is_some_and(|first| item.uid >= *first)
            && !self.replacements.contains(&(folder.id, item.uid))
    }
}

/// Changes the mailbox, when the node has stored all that was sent.
pub struct Repair<'a> {
    pub node: &'a mut TransferClient,
    pub report: &'a mut Report,
    pub run: &'a mut Run,
}

impl Repair<'_> {
    /// Puts the whole message where the cut copy is, unless mail expires there. `whole` follows it if it moves.
    pub fn replace<'a>(&mut self, cut: &mut Stored<'a>, whole: &mut Stored<'a>) -> Result<(), Stop> {
        // The next expunge would remove the only copy.
        if labels::is_deleted(&whole.labels) && !labels::is_deleted(&cut.labels) {
            return Ok(());
        }

        let mut copy;
        let mut kept = whole;
        let expires = matches!(cut.folder.special_use, Some(FolderUse::Trash | FolderUse::Junk));
        if cut.folder.id != kept.folder.id && !expires {
            let remove = self.run.is_spare(kept);
            let request =
                TransferRequest::Copy { folder: kept.folder.id, uid: kept.item.uid, to: cut.folder.id, remove };
            let uid = match self.node.call(&request) {
                Ok(TransferReply::Copied(uid)) => uid,
                Ok(_) => {
                    return Err(ClientError::unexpected().into());
                }
                Err(error) if error.is_refusal() => {
                    self.report.problem(cut.place(), format!("{KEPT}: {error}"));
                    return Ok(());
                }
                Err(error) => return Err(error.into()),
            };
            if !remove {
                copy = kept.clone();
                kept = &mut copy;
            }
            kept.folder = cut.folder;
            kept.item.uid = uid;
        }

        self.remove(cut, kept)?;
        self.run.replacements.insert((kept.folder.id, kept.item.uid));
        self.report.note(kept.place(), REPLACED);
        Ok(())
    }

    /// Removes a copy that this run has stored. `kept` then stands for that message of the source, and for no other.
    pub fn take_back(&mut self, double: &mut Stored<'_>, kept: &mut Stored<'_>) -> Result<(), Stop> {
        self.remove(double, kept)?;
        kept.origin = Origin::Resolved;

        self.report.copied = self.report.copied.saturating_sub(1);
        self.report.bytes = self.report.bytes.saturating_sub(double.item.size);
        self.report.already_there += 1;
        Ok(())
    }

    fn remove(&mut self, double: &mut Stored<'_>, kept: &mut Stored<'_>) -> Result<(), Stop> {
        if let Some(labels) = labels::missing(&double.labels, &kept.labels) {
            kept.labels.flags |= labels.flags;
            kept.labels.keywords.extend(labels.keywords.iter().cloned());
            self.add_flags(kept, labels)?;
        }

        let mut deleted = Labels::default();
        labels::set(&mut deleted, Flags::DELETED);
        self.add_flags(double, deleted)?;
        self.node.call(&TransferRequest::Expunge { folder: double.folder.id, uid: double.item.uid })?;
        double.origin = Origin::Resolved;
        Ok(())
    }

    fn add_flags(&mut self, Stored { folder, item, .. }: &Stored<'_>, labels: Labels) -> Result<(), ClientError> {
        self.node
            .call(&TransferRequest::AddFlags { folder: folder.id, uids: vec![(item.uid, item.uid)], labels })
            .map(drop)
    }
}

impl Stored<'_> {
    /// Names it in the report.
    fn place(&self) -> String {
        format!("{}, UID {} here", self.folder.name, self.item.uid)
    }
}
