//! Mail as programs write it: `tests/mail`, the folder `MAILNODE_MORE_MAIL`, and a seeded sample of the SpamAssassin corpus
//! when `MAILNODE_CORPUS` names its `data` folder. `MAILNODE_CORPUS_MESSAGES` sets the size of the sample.

use std::path::{Path, PathBuf};
use std::{env, fs};

/// A message with CRLF line ends.
pub struct Mail {
    /// The name of its file.
    pub name: String,
    /// Without the separator line of mbox.
    pub bytes: Vec<u8>,
}

/// The messages, always in the same order; of the corpus `sample` by default.
///
/// # Panics
/// When a file cannot be read, or `MAILNODE_CORPUS` names no corpus.
pub fn real_mail(sample: usize) -> Vec<Mail> {
    let tests = Path::new(env!("CARGO_MANIFEST_DIR"));
    let mut paths = files(&tests.join("mail"), "eml");
    if let Some(folder) = env::var_os("MAILNODE_MORE_MAIL").filter(|folder| !folder.is_empty()) {
        let more = files(Path::new(&folder), "eml");
        assert!(!more.is_empty(), "MAILNODE_MORE_MAIL has no messages");
        paths.extend(more);
    }
    if let Some(corpus) = env::var_os("MAILNODE_CORPUS").filter(|folder| !folder.is_empty()) {
        let groups = fs::read_dir(corpus).expect("MAILNODE_CORPUS is a folder").flatten();
        let mut all: Vec<PathBuf> = groups.flat_map(|group| files(&group.path(), "txt")).collect();
        assert!(!all.is_empty(), "MAILNODE_CORPUS has no messages");
        all.sort_by_cached_key(|path| *blake3::hash(name(path).as_bytes()).as_bytes());
        all.truncate(env::var("MAILNODE_CORPUS_MESSAGES").map_or(sample, |count| count.parse().expect("a number")));
        paths.extend(all);
    }
    paths.iter().map(|path| read(path)).collect()
}

fn files(folder: &Path, extension: &str) -> Vec<PathBuf> {
    let paths = fs::read_dir(folder).into_iter().flatten().flatten().map(|entry| entry.path());
    let mut paths: Vec<PathBuf> = paths.filter(|path| path.extension().is_some_and(|its| its == extension)).collect();
    paths.sort();
    paths
}

fn name(path: &Path) -> String {
    path.file_name().unwrap_or_default().to_string_lossy().into_owned()
}

fn read(path: &Path) -> Mail {
    let (file, mut bytes) = (fs::read(path).expect("a message can be read"), Vec::new());
    for line in file.split_inclusive(|octet| *octet == b'\n').skip(usize::from(file.starts_with(b"From "))) {
        let line = line.strip_suffix(b"\n").unwrap_or(line);
        bytes.extend_from_slice(line.strip_suffix(b"\r").unwrap_or(line));
        bytes.extend_from_slice(b"\r\n");
    }
    Mail { name: name(path), bytes }
}
