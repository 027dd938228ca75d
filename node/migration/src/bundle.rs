//! The files of a directory or a ZIP archive, for imports that read each file whole.

use super::report::Report;
use node_server::text_file;
use std::fs::{self, File};
use std::io::{self, BufReader, Read};
use std::path::{Path, PathBuf};
use zeroize::Zeroizing;
use zip::ZipArchive;

/// See the module.
pub struct Bundle {
    /// Relative paths with `/` between levels. Those of an archive's directories end with it.
    names: Vec<String>,
    store: Store,
}

enum Store {
    Directory(PathBuf),
    Zip(ZipArchive<BufReader<File>>),
}

/// A file of a [`Bundle`].
pub struct Member {
    /// Its relative path, with `/` between levels.
    pub name: String,
    index: usize,
}

impl Bundle {
    /// `None` for any other path. Directories that cannot be listed are in the report.
    ///
    /// # Errors
    /// When the file is unreadable, or a damaged archive.
    pub fn open(path: &Path, report: &mut Report) -> io::Result<Option<Bundle>> {
        if path.is_dir() {
            return Ok(Some(Bundle { names: list(path, report), store: Store::Directory(path.to_owned()) }));
        }
        // A pipe can be read only once.
        if !path.is_file() {
            return Ok(None);
        }
        let mut head = Vec::new();
        File::open(path)?.take(4).read_to_end(&mut head)?;
        if !is_zip(&head) {
            return Ok(None);
        }

        let zip = ZipArchive::new(BufReader::new(File::open(path)?))?;
        let names = zip.file_names().map(|name| Ok(name?.replace('\\', "/"))).collect::<io::Result<_>>()?;
        Ok(Some(Bundle { names, store: Store::Zip(zip) }))
    }

    /// The files that are not hidden and that `is_wanted` accepts by their paths, and all others.
    pub fn partition(&self, is_wanted: impl Fn(&Path) -> bool) -> (Vec<Member>, Vec<Member>) {
        // macOS keeps extended attributes in `._NAME`, and Radicale a cache in a hidden directory. KMail's layout has
        // each folder in `.NAME.directory`.
        let is_hidden = |part: &str| part.starts_with('.') && part != "." && !part.ends_with(".directory");
        let files = self.names.iter().enumerate().filter(|(_, name)| !name.ends_with('/'));
        let members = files.map(|(index, name)| Member { name: name.clone(), index });
        members.partition(|member| !member.name.split('/').any(is_hidden) && is_wanted(Path::new(&member.name)))
    }

    /// # Errors
    /// When the file is unreadable, a link, or too large.
    pub fn read(&mut self, member: &Member, bytes_max: u64) -> io::Result<Zeroizing<Vec<u8>>> {
        match &mut self.store {
            Store::Zip(zip) => text_file::bytes(zip.by_index(member.index)?, bytes_max),
            Store::Directory(root) => {
                let path = root.join(&member.name);
                if !path.symlink_metadata()?.is_file() {
                    return Err(io::Error::other("not a regular file"));
                }
                text_file::file_bytes(File::open(path)?, bytes_max)
            }
        }
    }

    /// Whether a file is in the Drive of a Google Takeout, where cards and events may be anybody's.
    pub fn is_in_drive(path: &Path) -> bool {
        path.to_string_lossy().contains("Takeout/Drive/")
    }

    /// For a file that was expected to be text.
    ///
    /// # Errors
    /// When it begins like a ZIP or gzip file.
    pub fn refuse_archive(bytes: &[u8]) -> io::Result<()> {
        if is_zip(bytes) || bytes.starts_with(&[0x1f, 0x8b]) {
            return Err(io::Error::other("this is an archive; unpack it first"));
        }
        Ok(())
    }
}

fn is_zip(head: &[u8]) -> bool {
    matches!(head, [b'P', b'K', 3, 4, ..] | [b'P', b'K', 5, 6, ..])
}

/// The relative paths of all files below a directory, sorted. Links are not followed.
fn list(root: &Path, report: &mut Report) -> Vec<String> {
    let (mut names, mut open) = (Vec::new(), vec![String::new()]);
    while let Some(prefix) = open.pop() {
        let directory = root.join(&prefix);
        let listed = fs::read_dir(&directory).and_then(|mut entries| {
            entries.try_for_each(|entry| {
                let entry = entry?;
                let name = format!("{prefix}{}", entry.file_name().to_string_lossy());
                if entry.file_type()?.is_dir() {
                    open.push(name + "/");
                } else {
                    names.push(name);
                }
                Ok(())
            })
        });
        if let Err(error) = listed {
            report.problem(directory.display().to_string(), error.to_string());
        }
    }
    names.sort();
    names
}
