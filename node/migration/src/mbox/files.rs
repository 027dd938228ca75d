//! Lists the files at a path, and recognises mail files by name and first bytes.

use super::super::names::decode_level;
use super::super::owner::Owner;
use super::super::report::Report;
use super::archive::{self, Format};
use node_server::admin::Labels;
use node_server::limits::{MBOX_DEPTH_MAX, MBOX_HEAD_BYTES};
use protocols_base::mbox::starts_like_mbox;
use rustix::fs::{Mode, OFlags};
use std::fs::{self, File};
use std::io::{self, Read};
use std::ops::Range;
use std::os::unix::ffi::OsStrExt;
use std::os::unix::fs::{FileExt, MetadataExt};
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::time::SystemTime;
use unicode_normalization::UnicodeNormalization;

/// A file in a directory or archive.
pub struct MailFile {
    /// Names it in the report.
    pub place: String,
    /// Its path below the directory or within the archive. Empty for a file that is imported alone.
    pub names: Vec<String>,
    pub kind: Kind,
    pub content: Content,
    /// Of its one message, if another file records that.
    pub state: Option<State>,
}

#[derive(Clone)]
pub struct State {
    pub labels: Labels,
    /// When it arrived, UTC seconds.
    pub date: i64,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Kind {
    Mbox,
    /// An `.eml` file, or a numbered one as in MH.
    Message,
    Contacts,
    Calendar,
    Empty,
    Archive,
    Other,
}

pub enum Content {
    /// The file as it was listed. Mail that is appended later waits for the next run. With `modified`, each read
    /// fails after any other change.
    Disk { path: PathBuf, inode: (u64, u64), size: u64, modified: Option<SystemTime>, owner: Option<Owner> },
    /// A range of the temporary file into which an archive was unpacked.
    Unpacked(Arc<File>, Range<u64>),
    /// Why it is not read.
    Unread(String),
}

pub const TAKEOUT: &str = "Takeout";
pub const NOT_REGULAR: &str = "not a regular file; links are not followed";

impl MailFile {
    pub fn open(&self) -> io::Result<(File, Range<u64>)> {
        match &self.content {
            Content::Unread(reason) => Err(io::Error::other(reason.clone())),
            Content::Unpacked(file, range) => Ok((file.try_clone()?, range.clone())),
            Content::Disk { path, inode, size, owner, .. } => {
                // Its owner may have put a link or a pipe in its place.
                let flags = OFlags::RDONLY | OFlags::NONBLOCK | OFlags::CLOEXEC;
                let file = File::from(rustix::fs::open(path, flags, Mode::empty())?);
                let file = if let Some(owner) = owner { owner.admit(file)? } else { file };
                let now = file.metadata()?;
                if (now.dev(), now.ino()) != *inode {
                    return Err(io::Error::other("the file was replaced during the import"));
                }
                Ok((file, 0..*size))
            }
        }
    }

    /// At most so many bytes.
    pub fn read_start(&self, bytes_max: u64) -> io::Result<Vec<u8>> {
        let (file, range) = self.open()?;
        let mut start = vec![0; (range.end - range.start).min(bytes_max) as usize];
        file.read_exact_at(&mut start, range.start)?;
        Ok(start)
    }

    pub fn is_mail(&self) -> bool {
        matches!(self.kind, Kind::Mbox | Kind::Message)
    }

    pub fn name(&self) -> &str {
        self.names.last().map_or("", String::as_str)
    }
}

impl Kind {
    pub fn of(name: &str, head: &[u8]) -> Kind {
        match extension(name).as_str() {
            _ if Format::of(head).is_some() => Kind::Archive,
            "eml" => Kind::Message,
            "mbox" | "mbx" => Kind::Mbox,
            _ if name == "mbox" || starts_like_mbox(head) => Kind::Mbox,
            _ if head.starts_with(b"BEGIN:VCARD") => Kind::Contacts,
            _ if head.starts_with(b"BEGIN:VCALENDAR") || head.starts_with(b"BEGIN:VJOURNAL") => Kind::Calendar,
            _ if is_number(name) && starts_with_field(head) => Kind::Message,
            _ if head.is_empty() => Kind::Empty,
            _ => Kind::Other,
        }
    }
}

fn starts_with_field(head: &[u8]) -> bool {
    let name = head.iter().take_while(|byte| byte.is_ascii_alphanumeric() || b"-_".contains(byte)).count();
    name > 0 && head.get(name) == Some(&b':')
}

pub fn is_number(text: &str) -> bool {
    !text.is_empty() && text.bytes().all(|byte| byte.is_ascii_digit())
}

/// In lower case; empty if the name has none.
pub fn extension(name: &str) -> String {
    name.rsplit_once('.').map_or(String::new(), |(_, extension)| extension.to_ascii_lowercase())
}

/// Dovecot writes names in modified UTF-7, and macOS decomposes accents. Other names are read as Windows-1252.
pub fn decode_name(name: &[u8]) -> String {
    if str::from_utf8(name).is_err() {
        return protocols_base::text::western(name).into_owned();
    }
    decode_level(name).nfc().collect()
}

pub fn read_head(from: impl Read) -> io::Result<Vec<u8>> {
    let mut head = Vec::new();
    from.take(MBOX_HEAD_BYTES).read_to_end(&mut head)?;
    Ok(head)
}

/// The file itself, or all files of a directory or archive.
pub fn list(path: &Path, owner: Option<Owner>, report: &mut Report) -> io::Result<Vec<MailFile>> {
    let (metadata, mut files) = (path.metadata()?, Vec::new());
    if metadata.is_dir() {
        // A folder of Apple Mail has its name only here, and Takeout is known by its name.
        let name = decode_name(path.canonicalize()?.file_name().unwrap_or_default().as_bytes());
        let is_apple = extension(&name) == "mbox" && path.join("mbox").is_file();
        walk(path, (is_apple || name == TAKEOUT).then_some(name).as_slice(), owner, &mut files)?;
        return Ok(files);
    }
    let file = owner.map_or_else(|| File::open(path), |owner| owner.open(path))?;
    if let Some(format) = Format::of(&read_head(file)?) {
        if owner.is_some() {
            return Err(io::Error::other("an archive; use `mailnode import mbox`"));
        }
        return archive::unpack(path, format, report);
    }
    let subfolders = format!("{}.sbd", path.display());
    if Path::new(&subfolders).is_dir() {
        report.leave_out(subfolders, "subfolders; import the directory above to include them");
    }
    Ok(vec![on_disk(path, Vec::new(), &metadata, owner)])
}

fn walk(directory: &Path, parents: &[String], owner: Option<Owner>, files: &mut Vec<MailFile>) -> io::Result<()> {
    if parents.len() > MBOX_DEPTH_MAX {
        return Err(io::Error::other("nested too deeply"));
    }
    for entry in fs::read_dir(directory)? {
        let entry = entry?;
        let (path, names) = (entry.path(), [parents, &[decode_name(entry.file_name().as_bytes())]].concat());
        let listed = entry.metadata().and_then(|metadata| {
            if metadata.is_dir() {
                return walk(&path, &names, owner, files);
            }
            let file = metadata.is_file().then(|| on_disk(&path, names.clone(), &metadata, owner));
            file.map(|file| files.push(file)).ok_or_else(|| io::Error::other(NOT_REGULAR))
        });
        if let Err(error) = listed {
            let (place, content) = (path.display().to_string(), Content::Unread(error.to_string()));
            files.push(MailFile { place, names, kind: Kind::Other, content, state: None });
        }
    }
    Ok(())
}

fn on_disk(path: &Path, names: Vec<String>, metadata: &fs::Metadata, owner: Option<Owner>) -> MailFile {
    let inode = (metadata.dev(), metadata.ino());
    let content = Content::Disk { path: path.to_owned(), inode, size: metadata.len(), modified: None, owner };
    let mut file = MailFile { place: path.display().to_string(), names, kind: Kind::Other, content, state: None };
    match file.open().and_then(|(opened, _)| read_head(opened)) {
        Ok(head) => file.kind = Kind::of(&path.file_name().unwrap_or_default().to_string_lossy(), &head),
        Err(error) => file.content = Content::Unread(error.to_string()),
    }
    file
}

#[cfg(test)]
mod tests {
    #[test]
    fn names_are_read_in_each_encoding() {
        for name in [&b"B\xfcro"[..], b"B&APw-ro", "Bu\u{308}ro".as_bytes()] {
            assert_eq!(super::decode_name(name), "Büro");
        }
    }
}
