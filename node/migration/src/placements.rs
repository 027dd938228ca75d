//! Where earlier runs have put the folders of an account, in a file of the data directory.
//!
//! A folder's place depends on the others: `Sent Messages` is the sent folder until the source also has `Sent`. The old
//! server stays in use between runs, and a folder that changed its place would be copied a second time.

use super::names::Target;
use super::progress::print_line;
use super::record::short;
use super::source::{Source, SourceFolder};
use node_server::admin::FolderItem;
use node_server::limits::IMPORT_FILE_BYTES_MAX;
use node_server::state_file;
use std::collections::BTreeMap;
use std::io;
use std::path::{Path, PathBuf};

/// See the module. The default remembers nothing.
#[derive(Default)]
pub struct Placements {
    /// The data directory and the file's name.
    file: Option<(PathBuf, String)>,
    /// By the levels of the name at the source.
    targets: BTreeMap<Vec<String>, Target>,
}

impl Placements {
    /// Those of imports into the account of `address`, or into its folder `below`. Which server or directory `source`
    /// is plays no part: at the last run, the old server has usually lost its name to the new one.
    pub fn read(data: &Path, address: &str, source: &dyn Source, below: Option<&str>) -> Placements {
        if !source.is_in_use() {
            return Placements::default();
        }
        let import = format!("{}\n{}", address.to_lowercase(), below.unwrap_or_default());
        let name =
            format!("import-folders.{}", data_encoding::HEXLOWER.encode(&short(blake3::hash(import.as_bytes()))));
        let targets = load(data, &name).inspect_err(|error| warn(&name, error)).unwrap_or_default();
        Placements { file: Some((data.to_owned(), name)), targets }
    }

    /// Gives the `folders` that have had a place that one again. An account without mail starts afresh.
    pub(super) fn restore(&mut self, folders: &[SourceFolder], here: &[FolderItem], targets: &mut [Target]) {
        if here.iter().all(|folder| folder.messages == 0) {
            self.targets.clear();
        }
        for (folder, target) in folders.iter().zip(targets) {
            let earlier = self.targets.entry(folder.levels.clone()).or_insert_with(|| target.clone());
            // The user may have renamed a folder with a special use.
            let by_use = here.iter().find(|it| it.special_use.is_some() && it.special_use == earlier.special_use);
            *target = Target { name: by_use.map_or(&earlier.name, |it| &it.name).clone(), ..*earlier };
        }
    }

    /// Writes the file. After a failure, the import continues without it.
    pub(super) fn save(&self) {
        let Some((data, name)) = &self.file else { return };
        let bytes = serde_json::to_vec(&Vec::from_iter(&self.targets)).map_err(io::Error::from);
        if let Err(error) = bytes.and_then(|bytes| state_file::replace_durably(data, name, &bytes)) {
            warn(name, &error);
        }
    }
}

fn load(data: &Path, name: &str) -> io::Result<BTreeMap<Vec<String>, Target>> {
    let Some(bytes) = state_file::read(data, name, IMPORT_FILE_BYTES_MAX)? else { return Ok(BTreeMap::new()) };
    Ok(BTreeMap::from_iter(serde_json::from_slice::<Vec<_>>(&bytes)?))
}

fn warn(name: &str, error: &io::Error) {
    print_line(&format!("note: {name}: {error}; without this file, a rerun may put a folder elsewhere"));
}
