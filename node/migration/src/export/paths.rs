//! Gives each folder a path of its own that is as close to its name as the format allows.

use super::super::folder_list::{FolderList, PERSONAL};
use super::super::mbox::decode_name;
use super::ExportFormat;
use model::mailbox::name::{INBOX, SEPARATOR};
use node_server::admin::FolderItem;
use node_server::limits::{EXPORT_NAME_BYTES_MAX, EXPORT_SHORT_NAME_CHARACTERS, MBOX_DEPTH_MAX};
use protocols_imap::mailbox_name;
use std::collections::{HashMap, HashSet};

/// Stems by the names of their folders. A stem is a path without Maildir's leading dot or the extension `.mbox`.
pub type Stems = HashMap<String, String>;

/// Folders keep the paths that they have in the list of an earlier export, and no other folder gets one of these.
pub fn assign(folders: &[FolderItem], earlier: &FolderList, format: ExportFormat) -> Stems {
    let known = earlier.iter().filter_map(|(path, name)| Some((name.clone(), format.stem_of(path)?.to_owned())));
    let mut taken: HashSet<String> = known.clone().map(|(_, stem)| folded(&stem)).collect();
    let mut stems: Stems = known.collect();
    let mut new: Vec<&FolderItem> = folders.iter().filter(|folder| !stems.contains_key(&folder.name)).collect();
    // Parents first, and `v1_2` before `v1.2`.
    new.sort_by_cached_key(|it| (it.name.matches(SEPARATOR).count(), format.usual_stem(&it.name) != it.name, it.id));
    for folder in new {
        let wanted = wanted(&folder.name, &stems, format);
        let (mut stem, mut number) = (wanted.clone(), folder.id);
        while !taken.insert(folded(&stem)) {
            stem = format!("{wanted}-{number}");
            number += 1;
        }
        stems.insert(folder.name.clone(), stem);
    }
    stems
}

/// Below its parent. A name that is too long there is shortened, and if that is not enough, moved to the top.
fn wanted(name: &str, stems: &Stems, format: ExportFormat) -> String {
    let (parent, level) = name.rsplit_once(SEPARATOR).map_or((None, name), |(parent, level)| (Some(parent), level));
    let parent = parent.map(|parent| stems.get(parent).cloned().unwrap_or_else(|| format.usual_stem(parent)));
    let prefix = parent.map_or(String::new(), |parent| parent + format.separator());
    let short = format.level(&level.chars().take(EXPORT_SHORT_NAME_CHARACTERS).collect::<String>());
    let fits = |stem: &String| {
        stem.split('/').count() <= MBOX_DEPTH_MAX && stem.split('/').all(|name| name.len() <= EXPORT_NAME_BYTES_MAX)
    };
    let candidates = [format!("{prefix}{}", format.level(level)), format!("{prefix}{short}")];
    candidates.into_iter().find(fits).unwrap_or(short)
}

/// Equal for stems that the import, or a file system of macOS or Windows, does not distinguish.
fn folded(stem: &str) -> String {
    stem.split('/').map(|name| decode_name(name.as_bytes()).to_lowercase()).collect::<Vec<_>>().join("/")
}

impl ExportFormat {
    pub(super) fn path_of(self, stem: &str) -> String {
        match self {
            ExportFormat::Maildir if stem == INBOX => String::new(),
            ExportFormat::Maildir => format!(".{stem}"),
            ExportFormat::Mbox => format!("{stem}.mbox"),
        }
    }

    /// `None` for a path of the other format.
    fn stem_of(self, path: &str) -> Option<&str> {
        match self {
            ExportFormat::Maildir if path.is_empty() => Some(INBOX),
            ExportFormat::Maildir => path.strip_prefix('.'),
            ExportFormat::Mbox => {
                path.strip_suffix(".mbox").filter(|_| path.split('/').all(|name| !name.starts_with('.')))
            }
        }
    }

    /// Whether other programs read this name from the stem.
    pub(super) fn shows_name(self, stem: &str, name: &str) -> bool {
        let written = |level| mailbox_name::encode(level, self == ExportFormat::Mbox);
        name.split(SEPARATOR).map(written).eq(stem.split(self.separator()))
    }

    fn usual_stem(self, name: &str) -> String {
        name.split(SEPARATOR).map(|level| self.level(level)).collect::<Vec<_>>().join(self.separator())
    }

    fn separator(self) -> &'static str {
        if self == ExportFormat::Maildir { "." } else { "/" }
    }

    fn level(self, level: &str) -> String {
        if self == ExportFormat::Maildir {
            return mailbox_name::encode(level, false).replace('.', "_");
        }
        // A leading dot hides a file, a directory must not be named like one of the files, and zip splits at `\`.
        let read = folded(level);
        let start = if read.starts_with('.') { "_" } else { "" };
        let is_reserved = read == PERSONAL || [".mbox", ".part", ".json"].iter().any(|it| read.ends_with(it));
        let end = if is_reserved { "_" } else { "" };
        format!("{start}{}{end}", level.replace('\\', "_"))
    }
}
