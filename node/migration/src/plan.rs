//! The name that each folder of a source gets here, before anything is copied.

use super::names::{Target, avoid_snoozed, exact_targets, is_all_below_inbox, is_in_inbox};
use super::names::{prefixed_targets, targets, was_prefix_kept};
use super::placements::Placements;
use super::report::Report;
use super::source::{Source, SourceFolder, Stop};
use node_server::admin::{FolderItem, TransferClient};
use std::collections::HashSet;

/// A folder as `--dry-run` shows it.
#[derive(Debug, PartialEq, serde::Serialize)]
pub struct Surveyed {
    /// Its name in the mailbox.
    pub folder: String,
    /// Messages of the source.
    pub messages: u64,
    /// About how many bytes they have.
    pub bytes: u64,
}

/// What an operator wants of an import.
#[derive(Clone, Debug, Default)]
pub struct Wishes {
    /// Folders without other mail get the UIDs of the source.
    pub keep_uids: bool,
    /// A folder that everything goes into.
    pub below: Option<String>,
    /// What an earlier run has brought comes again if it was deleted or cleared here, or moved at the source.
    pub again: bool,
}

/// Lists what the source has, also if the mailbox has it too.
///
/// # Errors
/// When the source or the node is gone.
pub fn survey(
    source: &mut dyn Source,
    node: &mut TransferClient,
    wishes: &Wishes,
    mut placements: Placements,
    report: &mut Report,
) -> Result<Vec<Surveyed>, Stop> {
    let folders = source.folders(report)?;
    let mut all = Vec::new();
    let targets = plan(source, &folders, &node.folders()?, wishes, &mut placements, report);
    for (at, target) in targets.into_iter().enumerate() {
        let (messages, bytes) = source.totals(at, report)?;
        all.push(Surveyed { folder: target.name, messages, bytes });
    }
    Ok(all)
}

/// Where each folder goes. Reports those that get another name.
pub fn plan(
    source: &dyn Source,
    folders: &[SourceFolder],
    here: &[FolderItem],
    wishes: &Wishes,
    placements: &mut Placements,
    report: &mut Report,
) -> Vec<Target> {
    let below = wishes.below.as_deref();
    // Releases up to 0.13 kept the prefix if the server had shared folders, and a rerun must continue where they began.
    let keeps_prefix =
        !source.may_prefix_inbox() || source.has_foreign_folders() && was_prefix_kept(folders, here, below);
    let mut targets = if source.has_exact_names() {
        exact_targets(folders, below)
    } else if keeps_prefix {
        prefixed_targets(folders, here, below)
    } else {
        targets(folders, here, below)
    };
    avoid_snoozed(&mut targets);
    placements.restore(folders, here, &mut targets);

    let has_prefix = !source.has_exact_names() && !keeps_prefix && is_all_below_inbox(folders);
    if has_prefix && folders.iter().any(|folder| is_in_inbox(folder) && folder.levels.len() > 1) {
        report.note("INBOX", "all folders of the user begin with this name; here they have no such prefix");
    }
    let mut noted = HashSet::new();
    for (folder, target) in folders.iter().zip(&targets) {
        let name = folder.levels.join("/");
        let short =
            name.split_once('/').filter(|_| has_prefix && is_in_inbox(folder)).map_or(name.as_str(), |(_, rest)| rest);
        let expected = wishes.below.as_ref().map_or_else(|| short.to_owned(), |below| format!("{below}/{short}"));
        if !expected.eq_ignore_ascii_case(&target.name) && noted.insert(name.clone()) {
            report.note(name, format!("this folder is named {} here", target.name));
        }
    }
    targets
}
